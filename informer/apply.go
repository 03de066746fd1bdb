package informer

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"strconv"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/wire"
)

// Apply creates or updates an object with server-side apply, and returns it as the server has stored it. The server merges the
// items of a list by their keys, and keeps every field that desired does not set.
//
// desired is a new object with the namespace, the name, and all fields that manager is responsible for. If manager set a field
// last time and omits it now, the server removes it. With a UID, Apply fails unless that very object still exists.
//
// Of a built-in kind, Apply omits every field that has its zero value. Of any other type, it omits a nil field and what the
// tags leave out. It also omits a struct whose fields are all zero, except for a child's spec and the status in ApplyStatus.
//
// manager names the writer, such as "example.com/mirror". Keep it the same in later releases, and give each writer of one object
// its own name.
//
// If desired has a controller reference, it is a child. Apply then overwrites what others have set in its fields, and returns
// an error if an object with that name exists and does not have that controller. In any other object, Apply takes over single
// values. It returns an error rather than replace another manager's atomic list or map, or overwrite its value with
// a zero that may only mean "not set". A pointer to a zero does overwrite it.
func (i *Informer[T]) Apply(ctx context.Context, manager string, desired *T) (T, error) {
	applied, err := i.apply(ctx, manager, desired)
	return applied, i.wrap("apply", Key(i.metadata(desired)), err)
}

// ApplyStatus is like Apply, for the status subresource. It never creates an object, and for a custom resource the server
// ignores the UID. If a kind has that subresource, the server ignores the status in an Apply.
func (i *Informer[T]) ApplyStatus(ctx context.Context, manager string, desired *T) (T, error) {
	applied, err := i.apply(ctx, manager, desired, "status")
	return applied, i.wrap("apply the status of", Key(i.metadata(desired)), err)
}

func (i *Informer[T]) apply(ctx context.Context, manager string, desired *T, subresource ...string) (applied T, err error) {
	metadata := i.metadata(desired)
	switch {
	case i.err != nil:
		return applied, i.err
	case manager == "":
		return applied, errors.New("the manager is empty; pass a name for this writer, such as example.com/my-controller")
	case metadata.GetName() == "":
		return applied, errors.New("the object has no name; set one, or use Create with generateName")
	case metadata.GetResourceVersion() != "" || !metadata.GetCreationTimestamp().Time.IsZero():
		return applied, errors.New("the object was read from the cluster, and applying it would take over the fields of other writers; " +
			"pass a new object with only your own fields, or use Patch")
	}
	var whole string
	owner := metav1.GetControllerOfNoCopy(metadata)
	if subresource != nil {
		whole = "status"
	} else if owner != nil {
		whole = "spec"
	}
	body, err := applyBodyOf(desired, whole)
	if err = cmp.Or(err, i.checkNamespace(ctx, metadata)); err != nil {
		return applied, err
	}
	send := func(force bool) (T, error) {
		request := i.write(http.MethodPatch, metadata.GetNamespace()).Name(metadata.GetName()).SubResource(subresource...).
			SetHeader("Content-Type", string(types.ApplyYAMLPatchType)).Param("fieldManager", manager).Param("force", strconv.FormatBool(force))
		applied, err := i.sendObject(ctx, request, body.fields)
		return applied, explainApplyError(err, subresource)
	}

	if owner != nil && subresource == nil {
		exists, err := i.checkChild(ctx, Key(metadata), owner)
		if err != nil {
			return applied, err
		}
		return send(exists) // if the child is new, a conflict means that another writer has just created it
	}
	applied, err = send(false)
	conflicts := conflictingFields(err)
	if len(conflicts) == 0 {
		return applied, err
	}
	if reason := body.checkTakeover(conflicts); reason != nil {
		return applied, fmt.Errorf("%s; %w", err.Error(), reason) // not a Conflict, which a pool retries quietly as a stale read
	}
	return send(true)
}

// checkChild reports whether an object exists, and returns an error if it does and owner is not its controller.
func (s *stages) checkChild(ctx context.Context, key types.NamespacedName, owner *metav1.OwnerReference) (exists bool, err error) {
	var current *wire.Object
	cache := s.cacheOf(key.Namespace)
	if cache != nil {
		current, _ = cache.Object(key)
	}
	if cacheIsComplete := cache != nil && s.selectors.selectAll() && s.checkSynced() == nil; current == nil && !cacheIsComplete {
		current, err = s.readUncached(ctx, key)
	}
	if current == nil || err != nil {
		return false, err
	}
	if controller, ok := current.Controller(); !ok || controller.UID != owner.UID {
		return true, fmt.Errorf("the object exists, and %s %s is not its controller; delete the object, choose another name, or adopt it with Patch",
			owner.Kind, owner.Name)
	}
	return true, nil
}
