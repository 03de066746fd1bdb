package informer

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"millrace/reconcile/call"
)

// Patch calls change, which modifies object, and sends the difference as a merge patch. If there is none, it sends
// nothing. It returns a conflict error if the object has changed on the server since it was read. On success, it
// updates the object's resourceVersion and generation, so that the object can be patched again. On failure, it undoes
// the change to object.
//
// The fields that T lacks stay as they are, also in the items of a list. Patch returns an error if it cannot tell which
// item such fields belong to, as when an item is renamed or replaced. Setting a pointer or a map to nil removes that field
// with its content, except for annotations that the transform stripped.
//
// Setting an omitempty field to its zero value removes the field, so its default applies again. Make such a field a pointer.
//
// There is no Update, because that would erase the fields that the transform stripped or that T lacks.
func (i *Informer[T]) Patch(ctx context.Context, object *T, change func()) error {
	return i.patch(ctx, object, func() error { change(); return nil })
}

// PatchStatus is like Patch, for the status subresource. If a kind has one, the server ignores the status in a Patch.
func (i *Informer[T]) PatchStatus(ctx context.Context, object *T, change func()) error {
	return i.patch(ctx, object, func() error { change(); return nil }, "status")
}

// patch remembers the object's fields, applies the change, and sends the difference.
func (i *Informer[T]) patch(ctx context.Context, object *T, change func() error, subresource ...string) error {
	if i.err != nil {
		return i.err
	}
	metadata := i.metadata(object)
	if metadata.GetResourceVersion() == "" {
		return i.wrap("patch", Key(metadata), errors.New("the object has no resourceVersion; pass an object that was read from the informer"))
	}
	before, err := fieldsOf(object)
	if err != nil {
		return i.wrap("patch", Key(metadata), err)
	}
	if err = i.applyChange(metadata, change); err == nil {
		err = i.wrap("patch", Key(metadata), i.sendDifference(ctx, object, before, subresource))
	}
	if err != nil {
		restore(object, before) // otherwise a retry would find no difference, and send nothing
	}
	return err
}

// sendDifference sends a merge patch from the fields before to those of object.
func (i *Informer[T]) sendDifference(ctx context.Context, object *T, before map[string]any, subresource []string) error {
	metadata := i.metadata(object)
	key := Key(metadata)
	version, _ := child(before, "metadata")["resourceVersion"].(string)
	patch, err := patchFor(object, before, func() (map[string]any, error) { return i.storedFields(ctx, key, version) })
	if err != nil || len(patch) == 0 {
		return err
	}
	child(patch, "metadata")["resourceVersion"] = version // the precondition: the server rejects the patch if it has another version

	request := i.request(http.MethodPatch, key.Namespace).Name(key.Name).SubResource(subresource...)
	err = i.send(ctx, request.SetHeader("Content-Type", string(types.MergePatchType)), metadata, patch)
	if subresource == nil {
		i.recordIfGone(ctx, key, err)
	}
	return explainPatchError(err, subresource)
}

// CreateOrPatch calls change with the cached object, and saves the result as Patch does. If the cache has no such object,
// change receives one with only a namespace and a name, which is then created. If change fails, nothing is written.
func (i *Informer[T]) CreateOrPatch(ctx context.Context, key types.NamespacedName, change func(*T) error) error {
	object, found, err := i.Get(key)
	if err != nil {
		return err
	}
	if found {
		return i.patch(ctx, &object, func() error { return change(&object) })
	}
	metadata := i.metadata(&object)
	metadata.SetNamespace(key.Namespace)
	metadata.SetName(key.Name)
	if err := i.applyChange(metadata, func() error { return change(&object) }); err != nil {
		return err
	}
	return i.wrap("create", key, i.create(ctx, &object))
}

func (i *Informer[T]) create(ctx context.Context, object *T) error {
	fields, err := fieldsOf(object)
	if err != nil {
		return err
	}
	fields["apiVersion"], fields["kind"] = i.kind.ToAPIVersionAndKind()
	metadata := i.metadata(object)
	request := i.request(http.MethodPost, metadata.GetNamespace()).SetHeader("Content-Type", runtime.ContentTypeJSON)
	return i.explainCreateError(i.send(ctx, request, metadata, fields), metadata)
}

// Delete deletes an object that was read from the informer. It succeeds if the object is already gone, and leaves a
// newer object with the same name alone. The garbage collector then deletes the object's dependents.
func (i *Informer[T]) Delete(ctx context.Context, object *T) error {
	if i.err != nil {
		return i.err
	}
	metadata := i.metadata(object)
	key := Key(metadata)
	if metadata.GetUID() == "" {
		return i.wrap("delete", key, errors.New("the object has no UID; pass an object that was read from the informer"))
	}
	body, err := json.Marshal(metav1.DeleteOptions{
		Preconditions:     metav1.NewUIDPreconditions(string(metadata.GetUID())),
		PropagationPolicy: new(metav1.DeletePropagationBackground),
	})
	if err != nil {
		return i.wrap("delete", key, err)
	}
	request := i.request(http.MethodDelete, key.Namespace).Name(key.Name).SetHeader("Content-Type", runtime.ContentTypeJSON)
	if err := request.Body(body).Do(ctx).Error(); err != nil {
		return i.wrap("delete", key, call.UnlessGone(err))
	}
	recordDeletion(ctx, metadata)
	return nil
}

// applyChange calls change, and fails if that renames the object.
func (s *stages) applyChange(object metav1.Object, change func() error) error {
	key := Key(object)
	if err := change(); err != nil {
		return err
	}
	if Key(object) != key {
		return fmt.Errorf("the change renamed %s %s to %s; leave metadata.namespace and metadata.name as they are", s.kind.Kind, key, Key(object))
	}
	return nil
}

func (s *stages) request(method, namespace string) *rest.Request {
	return s.client.Verb(method).NamespaceIfScoped(namespace, namespace != "").Resource(s.cache.Name())
}

// send creates or patches object, and gives it the metadata that the server has assigned.
func (s *stages) send(ctx context.Context, request *rest.Request, object metav1.Object, fields map[string]any) error {
	body, err := json.Marshal(fields)
	if err != nil {
		return err
	}
	written, err := call.WriteObject(ctx, request, body)
	if err != nil {
		return err
	}
	object.SetUID(written.UID)
	object.SetResourceVersion(written.ResourceVersion)
	object.SetGeneration(written.Generation)
	s.recordWrite(ctx, object)
	return nil
}
