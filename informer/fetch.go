package informer

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"millrace/reconcile/call"
	"millrace/wire"
)

// Fetch reads an object from the API server, bypassing the cache, and reports whether it exists.
func (i *Informer[T]) Fetch(ctx context.Context, key types.NamespacedName) (object T, found bool, err error) {
	if i.err != nil {
		return object, false, i.err
	}
	if err := i.checkScope(key); err != nil {
		return object, false, i.wrap("get", key, err)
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

// isMissing reports whether err says that the named object does not exist. The server also returns 404 for an invalid path.
func isMissing(err error, name string) bool {
	var status *apierrors.StatusError
	return errors.As(err, &status) && apierrors.IsNotFound(err) && !apierrors.IsUnexpectedServerError(err) &&
		status.ErrStatus.Details != nil && status.ErrStatus.Details.Name == name
}

// storedFields implements storedReader for one version of an object. It returns a conflict error if that version is gone.
func (i *Informer[T]) storedFields(ctx context.Context, key types.NamespacedName, version string, need storedNeed) (stored, seen map[string]any, err error) {
	o := i.cachedVersion(key, version, need)
	if o == nil {
		if o, err = i.readUncached(ctx, key); err != nil {
			return nil, nil, err
		}
	}
	if o == nil || o.ResourceVersion() != version {
		resource := schema.GroupResource{Group: i.kind.Group, Resource: i.resource}
		return nil, nil, apierrors.NewConflict(resource, key.Name, errors.New("the object has been modified or deleted since it was read"))
	}
	object, err := wire.Decode[T](o)
	if err != nil {
		return nil, nil, err
	}
	if seen, err = fieldsOf(&object); err != nil || o.Format() == wire.Protobuf {
		return seen, seen, err
	}
	stored, err = decodeFields(o.Bytes())
	return stored, seen, err
}

// cachedVersion returns the cached object if it has this version and the fields that are needed, and otherwise nil.
// From protobuf, only the fields that the Go type declares can be read.
func (s *stages) cachedVersion(key types.NamespacedName, version string, need storedNeed) *wire.Object {
	cache := s.cacheOf(key.Namespace)
	if cache == nil || !s.hasDefaultTransform || need == allFields {
		return nil
	}
	o, found := cache.Object(key)
	if !found || o.ResourceVersion() != version || need == contentFields && o.Format() == wire.Protobuf {
		return nil
	}
	return o
}

// readUncached returns an object as the API server stores it, or nil if there is none. It sends a list, because
// an informer may lack the permission to get.
func (s *stages) readUncached(ctx context.Context, key types.NamespacedName) (*wire.Object, error) {
	request := s.request(http.MethodGet, key.Namespace).Param("fieldSelector", fields.OneTermEqualSelector("metadata.name", key.Name).String())
	raw, err := call.Body(request.MaxRetries(0).SetHeader("Accept", runtime.ContentTypeJSON).Do(ctx))
	var list struct {
		Items []json.RawMessage `json:"items"`
	}
	if err == nil {
		err = json.Unmarshal(raw, &list)
	}
	if err != nil {
		return nil, fmt.Errorf("read the stored object: %w", err)
	}
	for _, item := range list.Items {
		if o, err := wire.Scan(wire.JSON, item); err != nil || o.Key() == key {
			return o, err
		}
	}
	return nil, nil //nolint:nilnil // The object does not exist.
}
