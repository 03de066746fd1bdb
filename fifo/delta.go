package fifo

import (
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/wire"
)

// DeltaType is the kind of change that a Delta describes.
type DeltaType uint8

const (
	// Added is a new object. If it reuses the key of a known object, a Deleted precedes it.
	Added DeltaType = iota + 1
	// Updated is a new version of a known object.
	Updated
	// Deleted is the deletion of the object with Delta.UID.
	Deleted
	// Sync replays a cached object during a resync.
	Sync
	// Bookmark has no object. It only advances Entry.ResourceVersion.
	Bookmark
)

// String returns the name of the type, for logs.
func (t DeltaType) String() string {
	switch t {
	case Added:
		return "Added"
	case Updated:
		return "Updated"
	case Deleted:
		return "Deleted"
	case Sync:
		return "Sync"
	case Bookmark:
		return "Bookmark"
	default:
		return "none"
	}
}

// Delta is one change to an object that the consumer has not applied yet.
type Delta struct {
	Type DeltaType

	// Object is the new version for Added and Updated, and the last version for Deleted. It is nil
	// for Sync and Bookmark, and for a tombstone if no version was queued.
	Object *wire.Object

	// UID is the object's UID. For Deleted, it is the UID of the object that was removed.
	UID types.UID

	// FinalStateUnknown marks a tombstone: a deletion inferred from a missing key or a changed UID.
	// Object is then an older version, or nil.
	FinalStateUnknown bool

	// Initial is true for an Added or Updated delta from the initial list, and never for Deleted.
	Initial bool

	// Merged counts the additional changes that were merged into this delta.
	Merged int

	// Received is when the first change in this delta arrived.
	Received time.Time
}

// Entry holds the pending deltas of one key: at most a Deleted, an Added and an Updated, in that
// order, or a single Sync or Bookmark. A Bookmark has an empty key.
type Entry struct {
	Key    types.NamespacedName
	Deltas []Delta

	// ResourceVersion is the version that the consumer is up to date with once it has applied this
	// entry. It is empty until the initial list is complete.
	ResourceVersion string
}

// incomingChange is a change that has not been merged into an entry yet.
type incomingChange struct {
	object          *wire.Object // nil for a deletion that was inferred, not observed
	fromInitialList bool         // true if the object came from the initial list
	receivedAt      time.Time
}

func (f *FIFO) newChangeLocked(o *wire.Object) incomingChange {
	return incomingChange{object: o, fromInitialList: f.initialListPending && f.notYetListed != nil, receivedAt: time.Now()}
}

func earlierTime(a, b time.Time) time.Time {
	if b.Before(a) {
		return b
	}
	return a
}
