package pipelinerun

import (
	"context"
	"encoding/json"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation"
	restclient "k8s.io/client-go/rest"

	"millrace/reconcile/call"
)

const (
	kindClaim       = "PersistentVolumeClaim"
	kindStatefulSet = "StatefulSet"
)

// ObjectClient manages the uncached objects of a run. The kind is PersistentVolumeClaim
// or StatefulSet. *APIClient implements it.
type ObjectClient interface {
	GetObject(ctx context.Context, kind string, key types.NamespacedName) (*metav1.PartialObjectMetadata, error)
	CreateObject(ctx context.Context, kind string, object metav1.Object) error
	// PatchObject and DeleteObject fail with a conflict if the object has changed.
	PatchObject(ctx context.Context, object *metav1.PartialObjectMetadata, metadata map[string]any) error
	DeleteObject(ctx context.Context, object *metav1.PartialObjectMetadata) error
}

func ofKind(request *restclient.Request, kind, namespace string) *restclient.Request {
	if kind == kindStatefulSet {
		return request.AbsPath("/apis/apps/v1").Namespace(namespace).Resource("statefulsets")
	}
	return request.AbsPath("/api/v1").Namespace(namespace).Resource("persistentvolumeclaims")
}

// GetObject reads the metadata of an object.
func (c *APIClient) GetObject(ctx context.Context, kind string, key types.NamespacedName) (*metav1.PartialObjectMetadata, error) {
	return call.Get[metav1.PartialObjectMetadata](ctx, ofKind(c.tekton.Get(), kind, key.Namespace).Name(key.Name), kind)
}

// CreateObject creates an object.
func (c *APIClient) CreateObject(ctx context.Context, kind string, object metav1.Object) error {
	_, err := create(ctx, ofKind(c.tekton.Post(), kind, object.GetNamespace()), object)
	return err
}

// PatchObject replaces fields of an object's metadata.
func (c *APIClient) PatchObject(ctx context.Context, object *metav1.PartialObjectMetadata, metadata map[string]any) error {
	metadata["resourceVersion"] = object.ResourceVersion
	patch, err := json.Marshal(map[string]any{"metadata": metadata})
	if err == nil {
		_, err = call.Write(ctx, ofKind(c.tekton.Patch(types.MergePatchType), object.Kind, object.Namespace).Name(object.Name), patch)
	}
	return err
}

// DeleteObject deletes an object.
func (c *APIClient) DeleteObject(ctx context.Context, object *metav1.PartialObjectMetadata) error {
	options, err := json.Marshal(metav1.DeleteOptions{Preconditions: &metav1.Preconditions{UID: &object.UID, ResourceVersion: &object.ResourceVersion}})
	if err != nil {
		return err
	}
	return ofKind(c.tekton.Delete(), object.Kind, object.Namespace).Name(object.Name).MaxRetries(0).
		SetHeader("Content-Type", "application/json").Body(options).Do(ctx).Error()
}

// findObject returns the first of the named objects that exists.
func (r *Reconciler) findObject(ctx context.Context, kind, namespace string, names ...string) (_ *metav1.PartialObjectMetadata, found bool, _ error) {
	for _, name := range names {
		if len(validation.IsDNS1123Subdomain(name)) > 0 {
			continue
		}
		object, err := r.parts.Objects.GetObject(ctx, kind, types.NamespacedName{Namespace: namespace, Name: name})
		if err == nil {
			return object, true, nil
		}
		if !apierrors.IsNotFound(err) {
			return nil, false, fmt.Errorf("get %s %s: %w", kind, name, err)
		}
	}
	return nil, false, nil
}
