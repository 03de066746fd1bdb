package reflector

import (
	"k8s.io/apimachinery/pkg/types"

	"millrace/wire"
)

// Sink receives the objects and events that a Reflector reads. The FIFO implements it. Only Resync
// may be called concurrently with other methods.
//
// A list is Begin, any number of Item and Keep calls, and then Commit or Abort. A streaming list
// includes concurrent changes, so it may repeat an object (the later version wins) or call Delete.
//
// Objects are borrowed until the method returns (see wire.Event). To keep an object, call its Own
// method; its key, UID and resourceVersion are safe to keep.
//
// An error means that the sink rejected the object. The reflector quarantines the key and
// continues. A rejected Item still exists, so Commit must not delete it.
type Sink interface {
	// Begin starts a list. Lists never overlap.
	Begin()
	// Item delivers one object of the list.
	Item(*wire.Object) error
	// Keep reports a listed object that could not be parsed, so that Commit does not delete it. If
	// even the name is unreadable, key.Name is empty. The object may then be any unlisted one, so
	// Commit should delete none of them. The reflector lists again.
	Keep(key types.NamespacedName)
	// Commit ends a list that is complete as of resourceVersion. Unlisted objects no longer exist.
	Commit(resourceVersion string)
	// Abort ends an incomplete list. Its items are valid, but nothing may be deleted.
	Abort()

	// Add, Update and Delete deliver watch events, which may repeat after a reconnect.
	Add(*wire.Object) error
	Update(*wire.Object) error
	// Delete receives the object's last state, with the resourceVersion of the deletion.
	Delete(*wire.Object) error
	// Bookmark reports that every change up to resourceVersion has been delivered.
	Bookmark(resourceVersion string)

	// Found and Gone deliver the result of refetching a quarantined key, as of the watch's current
	// resourceVersion. The object's own version may be older. They are never called during a list.
	Found(*wire.Object) error
	Gone(key types.NamespacedName)

	// Resync requests a replay of the cache to the handlers. It repairs no missed event.
	Resync()
}
