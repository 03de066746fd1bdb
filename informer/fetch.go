package informer

import (
	"context"
	"errors"
	"fmt"
	"net/http"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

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

// isMissing reports whether err says that the named object does not exist. The server also returns 404 for an invalid path.
func isMissing(err error, name string) bool {
	var status *apierrors.StatusError
	return errors.As(err, &status) && apierrors.IsNotFound(err) && !apierrors.IsUnexpectedServerError(err) &&
		status.ErrStatus.Details != nil && status.ErrStatus.Details.Name == name
}
