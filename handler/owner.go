package handler

import (
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"millrace/indexer"
	"millrace/predicate"
	"millrace/wire"
)

// EnqueueOwner returns a handler that enqueues the object's current and previous owners of the
// given kind, in the object's namespace. A change is urgent if it is a deletion or passes an urgent predicate.
//
// An owner reference does not state the owner's scope, so use EnqueueClusterOwner for a
// cluster-scoped kind. The owner's Indexer logs an error if it is asked for a key of the wrong scope.
func EnqueueOwner(source string, kind schema.GroupKind, q Queue, urgent ...predicate.Func) func(indexer.Change) {
	return enqueueOwners(source, kind, q, urgent, keyInSameNamespace)
}

// EnqueueClusterOwner is like EnqueueOwner for a cluster-scoped kind, such as Node. It enqueues keys
// without a namespace.
func EnqueueClusterOwner(source string, kind schema.GroupKind, q Queue, urgent ...predicate.Func) func(indexer.Change) {
	return enqueueOwners(source, kind, q, urgent, keyWithoutNamespace)
}

func enqueueOwners(source string, kind schema.GroupKind, q Queue, urgent []predicate.Func,
	ownerKey func(child types.NamespacedName, name string) types.NamespacedName) func(indexer.Change) {
	e := changeEnqueuer{source, q, predicate.Or(append(urgent, isDeletion)...)}
	return func(c indexer.Change) {
		after, before := ownersOf(c.New), ownersOf(c.Old)
		for i, o := range after {
			if hasGroupKind(o, kind) && !containsOwner(after[:i], kind, o.Name) {
				e.enqueue(ownerKey(c.Key, o.Name), c.Key.Name, c)
			}
		}
		for i, o := range before {
			if hasGroupKind(o, kind) && !containsOwner(before[:i], kind, o.Name) && !containsOwner(after, kind, o.Name) {
				e.enqueue(ownerKey(c.Key, o.Name), c.Key.Name, c)
			}
		}
	}
}

func isDeletion(c indexer.Change) bool { return c.Type == indexer.Deleted }

func keyInSameNamespace(key types.NamespacedName, name string) types.NamespacedName {
	key.Name = name
	return key
}

func keyWithoutNamespace(_ types.NamespacedName, name string) types.NamespacedName {
	return types.NamespacedName{Name: name}
}

func ownersOf(o *wire.Object) []wire.Owner {
	if o == nil {
		return nil
	}
	return o.Owners()
}

// containsOwner reports whether owners has an entry with this kind and name. It ignores the UID,
// because owners with the same name have the same key.
func containsOwner(owners []wire.Owner, kind schema.GroupKind, name string) bool {
	for _, o := range owners {
		if o.Name == name && hasGroupKind(o, kind) {
			return true
		}
	}
	return false
}

// hasGroupKind reports whether the owner has this API group and kind. It ignores the version, which
// depends on the client that wrote the reference.
func hasGroupKind(o wire.Owner, kind schema.GroupKind) bool {
	group, _, found := strings.Cut(o.APIVersion, "/")
	if !found {
		group = "" // The core group has no name: its apiVersion is "v1".
	}
	return o.Kind == kind.Kind && group == kind.Group
}
