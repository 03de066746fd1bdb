package fifo

import (
	"errors"
	"fmt"

	"millrace/wire"
)

var errIdentityChanged = errors.New("the transform changed key, UID or resourceVersion")

// callTransform turns a panic in the transform into an error. Otherwise one bad object would crash
// the process again after every restart.
func (f *FIFO) callTransform(o *wire.Object) (transformed *wire.Object, err error) {
	defer func() {
		if v := recover(); v != nil {
			transformed, err = nil, fmt.Errorf("panic: %v", v)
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
