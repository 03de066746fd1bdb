package fifo

import (
	"k8s.io/apimachinery/pkg/types"

	"millrace/wire"
)

// Found takes an object that was asked for by its key, as it is where the stream
// stands: its own resourceVersion may be long past, so it does not say how far
// the stream has come. Never between Begin and the end of a list. See Add.
func (f *FIFO) Found(o *wire.Object) error { return f.take(o, "") }

// Gone takes the answer that there is no such object where the stream stands.
func (f *FIFO) Gone(key types.NamespacedName) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if !f.closed {
		f.removeLocked(key, nil)
	}
}

// Keep takes one object of a list that could not be read, by its key. It is
// there, so the list does not delete it; that is all there is to know of it,
// and the consumer has it as it was. Between lists it says nothing.
func (f *FIFO) Keep(key types.NamespacedName) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.showLocked(key)
}
