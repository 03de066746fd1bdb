package reconcile

import "time"

// PoolConfig of a Pool. Its zero value works.
type PoolConfig struct {
	// Workers is how many keys are reconciled at once. Default: 8, since a
	// reconcile spends its time waiting for the API server, not computing.
	Workers int
	// Timeout of one reconcile. Default: 3 minutes: its few API calls find their
	// time even where each takes half a minute. With one minute a server with such
	// a latency was asked for ever and never got to do anything: a reconcile that
	// is cut begins with asking what is there. A call without an answer is given
	// up by its client, and earlier. Negative: none. It ends the Func's ctx; a Func
	// that does not look at its ctx cannot be stopped.
	Timeout time.Duration
	// DrainTimeout is how long reconciles in hand may go on after Run's ctx has
	// ended; then their ctx ends too. Default: 25 s, what is left of the 30 s
	// that Kubernetes gives a pod to stop. Negative: none.
	DrainTimeout time.Duration
	// Sources that have to be synced before the first reconcile.
	Sources []Source
	// Gate that each reconcile has to pass. Default: none.
	Gate *Gate
	// GateTimeout bounds the wait at the Gate. Default: 10 s, while a watch
	// that is well shows a write after some milliseconds.
	GateTimeout time.Duration
	// Trouble tells errors of the server's from the key's, and the pause that
	// the server asks for. Default: ServerTrouble.
	Trouble func(error) (retryAfter time.Duration, trouble bool)
	// TroubleCeiling is the longest backoff after the server's errors and after
	// waits at the Gate in vain. Default: 30 s: who has failed through a long
	// outage should not sleep for a quarter of an hour after its end.
	TroubleCeiling time.Duration
	// ReleaseGap is the pace at which keys that back off because of the server
	// are let go when it is well again: one in each gap, at most. Default: 4 ms,
	// so that 500 keys are back after two seconds.
	ReleaseGap time.Duration
	// Trace gets the pool's news. Default: nobody.
	Trace Trace
}

func (c PoolConfig) withDefaults() PoolConfig {
	if c.Workers <= 0 {
		c.Workers = 8
	}
	if c.Timeout == 0 {
		c.Timeout = 3 * time.Minute
	}
	if c.DrainTimeout == 0 {
		c.DrainTimeout = 25 * time.Second
	}
	if c.Gate == nil {
		c.Gate = NewGate()
	}
	if c.GateTimeout <= 0 {
		c.GateTimeout = 10 * time.Second
	}
	if c.Trouble == nil {
		c.Trouble = ServerTrouble
	}
	if c.TroubleCeiling <= 0 {
		c.TroubleCeiling = 30 * time.Second
	}
	if c.ReleaseGap <= 0 {
		c.ReleaseGap = 4 * time.Millisecond
	}
	return c
}
