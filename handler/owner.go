package handler

import (
	"strings"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"millrace/indexer"
	"millrace/predicate"
	"millrace/wire"
)

// EnqueueClusterOwner is like EnqueueOwner for a cluster-scoped kind, such as Node. It enqueues keys
// without a namespace.
func EnqueueClusterOwner(source string, kind schema.GroupKind, q Queue, urgent ...predicate.Func) func(indexer.Change) {
	return enqueueOwners(source, kind, q, urgent, keyWithoutNamespace)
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
