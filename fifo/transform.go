package fifo

import (
	"errors"
	"fmt"

	"millrace/wire"
)

// errIdentity is the fault of a transform that makes another object.
var errIdentity = errors.New("the transform changed key, UID or resourceVersion")

// transform makes the object that is kept, which is this queue's own: the one
// that came in is lent by whoever reads the stream.
func (f *FIFO) transform(o *wire.Object) (*wire.Object, error) {
	if f.cfg.Transform == nil {
		return o.Own(), nil
	}
	kept, err := f.try(o)
	if err == nil && (kept == nil || kept.Key() != o.Key() || stateOf(kept) != stateOf(o)) {
		err = errIdentity
	}
	if err != nil {
		return nil, fmt.Errorf("transform %s: %w", o.Key(), err)
	}
	return kept.Own(), nil
}

// try calls the transform. That it panics over an object is that object's loss, and
// not the process's: it would be listed again after every restart.
func (f *FIFO) try(o *wire.Object) (kept *wire.Object, err error) {
	defer func() {
		if v := recover(); v != nil {
			kept, err = nil, fmt.Errorf("panic: %v", v)
		}
	}()
	return f.cfg.Transform(o)
}

// Check runs the transform on an object and returns its error. It queues nothing.
// A reflector uses it to find a transform that cannot work before any object exists.
func (f *FIFO) Check(o *wire.Object) error {
	_, err := f.transform(o)
	return err
}
