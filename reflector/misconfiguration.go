package reflector

import (
	"errors"

	"k8s.io/apimachinery/pkg/runtime"

	"millrace/wire"
)

// checker is an optional method of a Sink that validates an object without storing it.
type checker interface{ Check(o *wire.Object) error }

// samplePod is an empty Pod in protobuf. A path that cannot be stripped from a Pod
// cannot be stripped from any kind.
func samplePod() (*wire.Object, error) {
	envelope := runtime.Unknown{TypeMeta: runtime.TypeMeta{APIVersion: "v1", Kind: "Pod"}, Raw: []byte{}}
	raw, err := envelope.Marshal()
	if err != nil {
		return nil, err
	}
	return wire.Scan(wire.Protobuf, append([]byte("k8s\x00"), raw...))
}

// checkSink tests the sink with a sample object. It is used when a protobuf list is empty.
func (r *Reflector) checkSink() {
	if sink, ok := r.sink.(checker); ok {
		if o, err := samplePod(); err == nil {
			r.stopIfMisconfigured(sink.Check(o))
		}
	}
}

// stopIfMisconfigured ends Run if err shows that the sink will reject every object.
func (r *Reflector) stopIfMisconfigured(err error) {
	if errors.Is(err, wire.ErrPath) || errors.Is(err, wire.ErrNoUnmarshal) {
		r.fatalErr.CompareAndSwap(nil, &err)
		r.stop()
	}
}
