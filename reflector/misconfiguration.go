package reflector

import (
	"errors"

	"k8s.io/apimachinery/pkg/runtime"

	"millrace/wire"
)

// objectChecker is an optional interface of a Sink. Check validates an object without storing it.
type objectChecker interface{ Check(o *wire.Object) error }

// samplePod returns an empty Pod in protobuf, to test the sink's transform. It works for any
// resource, because a field path that wire cannot strip from a Pod cannot be stripped from any
// kind.
func samplePod() (*wire.Object, error) {
	envelope := runtime.Unknown{TypeMeta: runtime.TypeMeta{APIVersion: "v1", Kind: "Pod"}, Raw: []byte{}}
	raw, err := envelope.Marshal()
	if err != nil {
		return nil, err
	}
	return wire.Scan(wire.Protobuf, append([]byte("k8s\x00"), raw...))
}

// checkSinkWithSamplePod runs the sink's transform on a sample Pod. If a protobuf list is empty, no
// real object would show that the transform cannot handle protobuf.
func (r *Reflector) checkSinkWithSamplePod() {
	if sink, ok := r.sink.(objectChecker); ok {
		if o, err := samplePod(); err == nil {
			r.stopIfMisconfigured(sink.Check(o))
		}
	}
}

// stopIfMisconfigured ends Run if err shows that the sink will reject every object.
func (r *Reflector) stopIfMisconfigured(err error) {
	if errors.Is(err, wire.ErrPath) || errors.Is(err, wire.ErrNoUnmarshal) {
		r.fatalErr.CompareAndSwap(nil, &err)
		r.cancelRun()
	}
}
