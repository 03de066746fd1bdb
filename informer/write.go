package informer

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"millrace/reconcile/call"
)

// Patch calls change, which modifies object, and sends the difference. If there is none, it sends
// nothing. It returns a conflict error if the object has changed on the server since it was read. On success, it
// updates the object's resourceVersion and generation, so that the object can be patched again. On failure, it undoes
// the change to object.
//
// The fields that T lacks or that the transform stripped stay as they are. A patch has to replace a whole list, and does not
// know its keys. So if an item has fields that T lacks, change may add other items or remove some, but Patch returns an error if
// change edits, replaces or reorders that item. Use [Informer.Apply] then.
//
// Patch also returns an error rather than replace or remove a stored value that the transform has stripped or rewritten. To check
// that after a custom transform, it reads the object from the server. To change such a value, patch an object from [Informer.Fetch].
//
// Setting a pointer or a map to nil removes that field with its content, except for annotations that the transform stripped.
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

// sendDifference sends a patch from the fields before to those of object.
func (i *Informer[T]) sendDifference(ctx context.Context, object *T, before map[string]any, subresource []string) error {
	metadata := i.metadata(object)
	key := Key(metadata)
	version, _ := child(before, "metadata")["resourceVersion"].(string)
	difference, err := patchFor(object, before, i.hasDefaultTransform, func(need storedNeed) (stored, seen map[string]any, err error) {
		return i.storedFields(ctx, key, version, need)
	})
	if err != nil || difference.body == nil {
		return err
	}
	request := i.write(http.MethodPatch, key.Namespace).Name(key.Name).SubResource(subresource...)
	err = i.sendPatch(ctx, request, metadata, difference)
	if subresource == nil {
		i.recordIfGone(ctx, key, err)
	}
	return explainWriteError(err, subresource)
}

// CreateOrPatch calls change with the cached object, and saves the result as Patch does. If the cache has no such object,
// change receives one with only a namespace and a name, which is then created. If change fails, nothing is written.
// For a key that the informer does not watch, it reads the object with Fetch.
func (i *Informer[T]) CreateOrPatch(ctx context.Context, key types.NamespacedName, change func(*T) error) error {
	object, found, err := i.Get(key)
	if errors.Is(err, ErrNotWatched) {
		object, found, err = i.Fetch(ctx, key)
	}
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
	_, err = i.Create(ctx, &object)
	return err
}

// Create creates an object, and returns it as the server has stored it, with its defaults and any generated name.
// It does not modify object.
func (i *Informer[T]) Create(ctx context.Context, object *T) (created T, err error) {
	if i.err != nil {
		return created, i.err
	}
	metadata := i.metadata(object)
	fields, err := fieldsOf(object)
	if err = cmp.Or(err, i.checkNamespace(ctx, metadata)); err == nil {
		request := i.write(http.MethodPost, metadata.GetNamespace()).SetHeader("Content-Type", runtime.ContentTypeJSON)
		created, err = i.sendObject(ctx, request, fields)
	}
	key := types.NamespacedName{Namespace: metadata.GetNamespace(), Name: cmp.Or(metadata.GetName(), metadata.GetGenerateName())}
	return created, i.wrap("create", key, i.explainCreateError(err, metadata))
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

// checkNamespace returns an error if an object has the wrong scope, or if the reconciled object owns it from another namespace.
func (s *stages) checkNamespace(ctx context.Context, object metav1.Object) error {
	current := reconcileOf(ctx)
	if err := s.checkScope(Key(object)); err != nil || current == nil {
		return err
	}
	isReconciled := func(owner metav1.OwnerReference) bool { return owner.UID == current.uid }
	isElsewhere := current.key.Namespace != "" && current.key.Namespace != object.GetNamespace()
	if isElsewhere && slices.ContainsFunc(object.GetOwnerReferences(), isReconciled) {
		return fmt.Errorf("its owner %s is in another namespace, and the garbage collector does not support that; "+
			"remove the owner reference, and clean up with a finalizer", current.key)
	}
	return nil
}

// write returns a request that fails for a field which the server does not know. By default, the server would drop that field.
func (s *stages) write(method, namespace string) *rest.Request {
	return s.request(method, namespace).Param("fieldValidation", metav1.FieldValidationStrict)
}

func (s *stages) request(method, namespace string) *rest.Request {
	return s.client.Verb(method).NamespaceIfScoped(namespace, namespace != "").Resource(s.resource)
}

// sendObject sends the fields of an object, and returns the stored result.
func (i *Informer[T]) sendObject(ctx context.Context, request *rest.Request, fields map[string]any) (stored T, err error) {
	fields["apiVersion"], fields["kind"] = i.kind.ToAPIVersionAndKind()
	body, err := json.Marshal(fields)
	if err != nil {
		return stored, err
	}
	response, err := call.Get[T](ctx, request.Body(escapeForYAML(body)), i.kind.Kind)
	if err != nil {
		return stored, err
	}
	i.recordWrite(ctx, i.metadata(response))
	return *response, nil
}

// sendPatch patches object, and gives it the metadata that the server has assigned.
func (s *stages) sendPatch(ctx context.Context, request *rest.Request, object metav1.Object, difference patch) error {
	body, err := json.Marshal(difference.body)
	if err != nil {
		return err
	}
	written, err := call.WriteObject(ctx, request.SetHeader("Content-Type", string(difference.format)), body)
	if err != nil {
		return err
	}
	object.SetUID(written.UID)
	object.SetResourceVersion(written.ResourceVersion)
	object.SetGeneration(written.Generation)
	s.recordWrite(ctx, object)
	return nil
}
