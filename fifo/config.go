package fifo

import "millrace/wire"

// Config is what may be chosen. The zero value works.
type Config struct {
	// Transform makes the object that is kept of the one that came in; default:
	// the same. It is called by the producer, without a lock, before anybody
	// else can see the object: once for each state that is news, and for the
	// last state of a deleted one. It must not change key, UID or
	// resourceVersion, and the same object must give the same result. The object
	// is lent (see wire.Event); so may the result be.
	Transform func(*wire.Object) (*wire.Object, error)

	// Crowd is how many entries of the first list may wait before Room waits. Default
	// 512: a few megabytes, and work for the consumer until the next piece comes from
	// the network.
	Crowd int

	// Trace is told what happens; default: nobody is.
	Trace Trace
}

// Trace is a set of hooks, each of them optional.
type Trace struct {
	// Done follows each entry that was processed, in the consumer's goroutine,
	// with the lock released. What waited longest in it waited since the first
	// delta's Received.
	Done func(Entry)
}
