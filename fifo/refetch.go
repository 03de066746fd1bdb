package fifo

import (
	"k8s.io/apimachinery/pkg/types"

	"millrace/wire"
)

// Found queues an object that the reflector refetched by key. The object's resourceVersion may be
// old, so it does not advance the stream's version. Do not call Found during a list. See Add.
func (f *FIFO) Found(o *wire.Object) error { return f.upsert(o, "") }

// Gone queues a tombstone for a key that the reflector refetched and did not find.
func (f *FIFO) Gone(key types.NamespacedName) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if !f.closed {
		f.queueDeletionLocked(key, nil)
	}
}

// Keep records that the current list contains key, although its object could not be parsed. Commit
// then does not delete the cached version. A key without a name may be any object, so Commit then
// deletes nothing. Keep has no effect between lists.
func (f *FIFO) Keep(key types.NamespacedName) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.markListedLocked(key)
	if key.Name == "" {
		clear(f.notYetListed)
	}
}
