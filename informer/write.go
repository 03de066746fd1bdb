package informer

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"millrace/reconcile/call"
)

// Fetch reads an object from the API server, bypassing the cache, and reports whether it exists.
func (i *Informer[T]) Fetch(ctx context.Context, key types.NamespacedName) (object T, found bool, err error) {
	if i.err != nil {
		return object, false, i.err
	}
	fetched, err := call.Get[T](ctx, i.request(http.MethodGet, key.Namespace).Name(key.Name), i.kind.Kind)
	switch {
	case err == nil:
		return *fetched, true, nil
	case isMissing(err, key.Name):
		return object, false, nil
	case apierrors.IsNotFound(err):
		return object, false, i.wrap("get", key, fmt.Errorf("%w; %s", err, checkPath))
	default:
		return object, false, i.wrap("get", key, err)
	}
}

const checkPath = "check that the resource exists, and that the key has a namespace only if the kind is namespaced"

// isMissing reports whether err says that the named object does not exist. The server also returns 404 for an invalid path.
func isMissing(err error, name string) bool {
	var status *apierrors.StatusError
	return errors.As(err, &status) && apierrors.IsNotFound(err) && !apierrors.IsUnexpectedServerError(err) &&
		status.ErrStatus.Details != nil && status.ErrStatus.Details.Name == name
}

// CreateOrPatch calls change with the cached object, and saves the result as Patch does. If the cache has no such object,
// change receives one with only a namespace and a name, which is then created. If change fails, nothing is written.
func (i *Informer[T]) CreateOrPatch(ctx context.Context, key types.NamespacedName, change func(*T) error) error {
	object, found, err := i.Get(key)
	if err != nil {
		return err
	}
	if found {
		return i.patch(ctx, &object, nil, func() error { return change(&object) })
	}
	metadata := i.metadata(&object)
	metadata.SetNamespace(key.Namespace)
	metadata.SetName(key.Name)
	if err := i.applyChange(metadata, func() error { return change(&object) }); err != nil {
		return err
	}
	fields, err := fieldsOf(&object)
	if err == nil {
		fields["apiVersion"], fields["kind"] = i.kind.ToAPIVersionAndKind()
		err = i.send(ctx, i.request(http.MethodPost, key.Namespace).SetHeader("Content-Type", runtime.ContentTypeJSON), metadata, fields)
	}
	if apierrors.IsMethodNotSupported(err) {
		err = fmt.Errorf("%w; %s", err, checkPath)
	}
	return i.wrap("create", key, err)
}

// Patch calls change, which modifies object, and sends the difference as a merge patch. If there is none, it sends
// nothing. It returns a conflict error if the object has changed on the server since it was read. On success, it
// updates the object's resourceVersion and generation, so that the object can be patched again.
//
// The fields that T lacks stay as they are, also in the items of a list. Setting a pointer or a map to nil removes that
// field with all its content.
//
// Setting an omitempty field to its zero value removes the field, so its default applies again. Make such a field a pointer.
//
// There is no Update, because that would erase the fields that the transform stripped or that T lacks.
func (i *Informer[T]) Patch(ctx context.Context, object *T, change func()) error {
	return i.patch(ctx, object, nil, func() error { change(); return nil })
}

// PatchStatus is like Patch, for the status subresource. If a kind has one, the server ignores the status in a Patch.
func (i *Informer[T]) PatchStatus(ctx context.Context, object *T, change func()) error {
	return i.patch(ctx, object, []string{"status"}, func() error { change(); return nil })
}

func (i *Informer[T]) patch(ctx context.Context, object *T, subresource []string, change func() error) error {
	if i.err != nil {
		return i.err
	}
	metadata := i.metadata(object)
	key, version := Key(metadata), metadata.GetResourceVersion()
	if version == "" {
		return i.wrap("patch", key, errors.New("the object has no resourceVersion; pass an object that was read from the informer"))
	}
	before, err := fieldsOf(object)
	if err != nil {
		return i.wrap("patch", key, err)
	}
	if err := i.applyChange(metadata, change); err != nil {
		return err
	}
	patch, err := patchFor(object, before, func() (map[string]any, error) { return i.storedFields(ctx, key, version) })
	if err != nil || len(patch) == 0 {
		return i.wrap("patch", key, err)
	}
	child(patch, "metadata")["resourceVersion"] = version
	request := i.request(http.MethodPatch, key.Namespace).SetHeader("Content-Type", string(types.MergePatchType))
	err = i.send(ctx, request.Name(key.Name).SubResource(subresource...), metadata, patch)
	current := reconcileOf(ctx)
	switch isReconciled := current != nil && current.controller.primary == i.stages && current.key == key; {
	case apierrors.HasStatusCause(err, metav1.CauseTypeFieldValueRequired):
		err = fmt.Errorf("%w; a patch omits a field that keeps its zero value, so make such a field a pointer", err)
	case !apierrors.IsNotFound(err):
	case subresource != nil:
		err = fmt.Errorf("%w; if the object exists, enable subresources.status in its CRD", err)
	case isReconciled:
		current.objectGone.Store(true)
	}
	return i.wrap("patch", key, err)
}

// Delete deletes an object that was read from the informer. It succeeds if the object is already gone, and leaves a
// newer object with the same name alone. The garbage collector then deletes the object's dependents.
func (i *Informer[T]) Delete(ctx context.Context, object *T) error {
	if i.err != nil {
		return i.err
	}
	key, uid := Key(i.metadata(object)), i.metadata(object).GetUID()
	if uid == "" {
		return i.wrap("delete", key, errors.New("the object has no UID; pass an object that was read from the informer"))
	}
	body, err := json.Marshal(metav1.DeleteOptions{Preconditions: &metav1.Preconditions{UID: &uid}, PropagationPolicy: new(metav1.DeletePropagationBackground)})
	if err == nil {
		err = i.request(http.MethodDelete, key.Namespace).Name(key.Name).SetHeader("Content-Type", runtime.ContentTypeJSON).Body(body).Do(ctx).Error()
	}
	return i.wrap("delete", key, call.UnlessGone(err))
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

// send creates or patches object. If ctx belongs to a reconcile, the key's next reconcile waits for the write to be cached.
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
	current := reconcileOf(ctx)
	if current == nil {
		return nil
	}
	current.controller.retries.wrote(current.key, written.ResourceVersion)
	if s.expectsEventFor(object) {
		current.controller.config.Gate.Wrote(current.key, s.cache, written.ResourceVersion)
	}
	return nil
}

// expectsEventFor reports whether the watch will show a write to object. A cached object gets an event even if the write
// takes it out of the selectors. For any other, only the server can evaluate a field or shard selector.
func (s *stages) expectsEventFor(object metav1.Object) bool {
	if _, _, cached := s.cache.Known(Key(object)); cached {
		return true
	}
	inNamespace := s.config.Namespace == "" || s.config.Namespace == object.GetNamespace()
	return inNamespace && s.config.FieldSelector == "" && s.config.ShardSelector == "" && s.selector.Matches(labels.Set(object.GetLabels()))
}

func (s *stages) wrap(verb string, key types.NamespacedName, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s %s %s: %w", verb, s.kind.Kind, key, err)
}
