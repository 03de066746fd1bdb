package crcache

import (
	"fmt"
	"reflect"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"

	"millrace/test/util/require"
	"millrace/wire"
)

type withData[D any] struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata"`

	Data D `json:"data"`
}

func (w *withData[D]) DeepCopyObject() runtime.Object { return new(*w) }

// serial decodes to another value each time.
type serial int

var lastSerial serial

func (s *serial) UnmarshalJSON([]byte) error {
	lastSerial++
	*s = lastSerial
	return nil
}

func TestObjectIsPinnedOnlyIfBytesCannotRepresentIt(t *testing.T) {
	strip, large := cache.TransformStripManagedFields(), fmt.Sprintf(`{"k":%q}`, strings.Repeat("v", 1000))
	for _, c := range []struct {
		value      any
		transform  toolscache.TransformFunc
		data, want string
	}{
		{corev1.ConfigMap{}, nil, `{}`, "received"},
		{corev1.ConfigMap{}, strip, large, "smaller"},
		{corev1.ConfigMap{}, strip, `{}`, "pinned"},
		{withData[any]{}, nil, large, "received"},
		{withData[struct{}]{}, nil, large, "smaller"},
		{withData[serial]{}, nil, `1`, "pinned"},
	} {
		received, err := wire.Scan(wire.JSON, fmt.Appendf(nil, `{"metadata":{"name":"a","managedFields":[{"manager":"m"}]},"data":%s,"x":1}`, c.data))
		require.NoError(t, err)
		o, err := codec{form: typedForm, goType: reflect.TypeOf(c.value)}.prepare(received, c.transform)
		require.NoError(t, err)
		is := map[string]bool{"pinned": o.isPinned(), "received": o.bytes == received, "smaller": o.bytes != nil && o.bytes.Size() < received.Size()}
		if !is[c.want] {
			t.Errorf("%T with the data %.10s: got %v, want %s", c.value, c.data, is, c.want)
		}
	}
}
