package indexer

import (
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/wire"
)

// ChangeType is the kind of event that a Change describes.
type ChangeType uint8

const (
	// Created means that an object was added to the cache.
	Created ChangeType = iota + 1
	// Updated means that an object has a new version, or was replayed by a resync.
	Updated
	// Deleted means that an object was removed from the cache.
	Deleted
	// Generic is an event from a source other than the API server. The indexer never emits it.
	Generic
)

// String returns "create", "update", "delete" or "generic".
func (t ChangeType) String() string {
	switch t {
	case Created:
		return "create"
	case Updated:
		return "update"
	case Deleted:
		return "delete"
	case Generic:
		return "generic"
	default:
		return "none"
	}
}

// Change is the event that handlers receive after the cache has been updated. An object that was
// recreated under the same name produces a Deleted and then a Created.
type Change struct {
	Type ChangeType
	Key  types.NamespacedName

	// Old and New are the object before and after the change. Old is nil for Created, and New is
	// nil for Deleted. They are equal in a resync. For Deleted, Old comes from the DELETED event if
	// there was one, and otherwise from the cache.
	Old, New *wire.Object

	// Initial is true if the object came from the initial list.
	Initial bool
	// Resync is true if a resync replayed a cached object that has not changed.
	Resync bool
	// FinalStateUnknown marks a tombstone: the deletion was inferred, so Old may be stale.
	FinalStateUnknown bool
	// Merged counts the additional changes that were merged into this one.
	Merged int
	// Received is when the earliest merged change arrived. It is zero for a deletion that the
	// indexer inferred from a changed UID.
	Received time.Time
}

// Object returns New, or Old if the object was deleted.
func (c Change) Object() *wire.Object {
	if c.New != nil {
		return c.New
	}
	return c.Old
}
