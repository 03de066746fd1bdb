package wire_test

import (
	"runtime"
	"strings"
	"testing"
	"weak"

	"millrace/wire"
)

// The copy that Cut returns shares parsed metadata with the original object. That must not keep the original in memory.
func TestOriginalObjectCanBeGarbageCollectedAfterFieldsAreStripped(t *testing.T) {
	two := strings.Replace(pod, `"ownerReferences":[`, `"ownerReferences":[{"kind":"Job","name":"j","uid":"u"},`, 1)
	for _, raw := range []string{pod, two, `{"metadata":{"name":"a","managedFields":[]}}`} {
		o := scan(t, raw)
		before := weak.Make(o)
		o = cut(t, o, wire.Path{"metadata", "managedFields"})
		runtime.GC()
		if before.Value() != nil {
			t.Errorf("with %d owners, the stripped copy keeps the original alive", len(o.Owners()))
		}
		runtime.KeepAlive(o)
	}
}
