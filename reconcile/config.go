package reconcile

import (
	"cmp"
	"time"
)

// DefaultWorkers is the default of [PoolConfig.Workers].
const DefaultWorkers = 8

// PoolConfig configures a Pool. The zero value is valid.
type PoolConfig struct {
	// Workers is the maximum number of concurrent reconciles. Default: 8, because a reconcile
	// mostly waits for the API server.
	Workers int
	// Timeout cancels the context of a reconcile that runs too long. Negative disables it. Default:
	// 3 minutes, so that a reconcile completes even if each API call takes 30 seconds.
	Timeout time.Duration
	// DrainTimeout is how long reconciles in flight may continue after Run's context ends. Negative
	// interrupts them immediately. Default: 25s, within a pod's 30s grace period.
	DrainTimeout time.Duration
	// Sources lists the caches that must be synced before the first reconcile.
	Sources []Source
	// Gate delays a reconcile until the caches reflect the key's own writes. It is optional.
	Gate *Gate
	// GateTimeout limits how long a worker waits for the caches to reflect a key's writes. Default:
	// 10s.
	GateTimeout time.Duration
	// Trouble reports whether an error comes from an unhealthy API server, and returns its
	// Retry-After. Default: ServerTrouble.
	Trouble func(error) (retryAfter time.Duration, trouble bool)
	// TroubleCeiling is the maximum backoff after a server error or a Gate timeout, so that keys
	// recover soon after a long outage. Default: 30s.
	TroubleCeiling time.Duration
	// ReleaseGap spaces out the early retries after the API server recovers from an outage.
	// Default: 4ms, or 500 keys in two seconds.
	ReleaseGap time.Duration
	// ThrottleHotLoops delays a key that keeps triggering itself more than once per second, through
	// its own writes or RequeueAfter, and a key that keeps panicking. Set it if no correct reconcile
	// does that ten times in a row. Default: false, because polling and step-by-step progress do.
	ThrottleHotLoops bool
	// Trace holds optional hooks for metrics and debugging.
	Trace Trace
}

func (c PoolConfig) withDefaults() PoolConfig {
	if c.Workers <= 0 {
		c.Workers = DefaultWorkers
	}
	c.Timeout = cmp.Or(c.Timeout, 3*time.Minute)
	c.DrainTimeout = cmp.Or(c.DrainTimeout, 25*time.Second)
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
