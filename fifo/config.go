package fifo

import "millrace/wire"

// Config configures a FIFO. The zero value is valid.
type Config struct {
	// Transform, if set, rewrites each new version of an object, and the last version of a deleted
	// object, before it is queued. It must be deterministic and must not change the key, UID or
	// resourceVersion. Its argument is borrowed (see wire.Event), and its result may be borrowed
	// too.
	Transform func(*wire.Object) (*wire.Object, error)

	// MaxInitialBacklog is the queue length at which Room blocks during the initial list. The default, 512,
	// takes a few megabytes and keeps the consumer busy between network reads.
	MaxInitialBacklog int

	Trace Trace
}

// Trace holds optional hooks for metrics and debugging.
type Trace struct {
	// Done is called after each entry is processed, on the consumer's goroutine, without the lock.
	Done func(Entry)
}
