package main

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/rest"
)

// An Object is any Kubernetes object, such as a *corev1.Pod.
type Object = metav1.Object

// Key returns "namespace/name", which identifies an object among those of its kind.
func Key(object Object) string { return object.GetNamespace() + "/" + object.GetName() }

// A Delta is one change to one object.
type Delta struct {
	Object    Object // the new state, or the last known state of a deleted object
	Deleted   bool
	Tombstone bool // set with Deleted if the deletion was inferred from a list, so Object may be out of date
}

// A Store receives what a Reflector reads.
type Store interface {
	// Add receives one watch event.
	Add(Delta)
	// Replace receives a whole list.
	Replace([]Object)
}

// A Source lists and watches one resource type, such as pods, on the API server.
type Source interface {
	// List returns every object, and the resourceVersion of the list.
	List(ctx context.Context) (objects []Object, version string, err error)
	// Watch streams bookmarks and the changes after the given resourceVersion. Its channel closes when the server ends the watch, when ctx is done,
	// or when you call Stop. Each event's Object field implements this package's Object interface, except in a watch.Error event.
	Watch(ctx context.Context, version string) (watch.Interface, error)
}

// NewSource returns a Source for a resource such as "pods". An empty namespace means all namespaces.
func NewSource(client rest.Interface, namespace, resource string) Source {
	return restSource{func() *rest.Request { return client.Get().Namespace(namespace).Resource(resource) }}
}

type restSource struct{ request func() *rest.Request }

func (s restSource) List(ctx context.Context) (objects []Object, version string, err error) {
	list, err := s.request().Timeout(time.Minute).Do(ctx).Get()
	if err != nil {
		return nil, "", err
	}
	if err := meta.EachListItemWithAlloc(list, func(item runtime.Object) error {
		object, err := meta.Accessor(item)
		objects = append(objects, object)
		return err
	}); err != nil {
		return nil, "", err
	}
	version, err = meta.NewAccessor().ResourceVersion(list)
	return objects, version, err
}

func (s restSource) Watch(ctx context.Context, version string) (watch.Interface, error) {
	return s.request().Param("watch", "true").Param("resourceVersion", version).
		Param("allowWatchBookmarks", "true").Param("timeoutSeconds", "300").Watch(ctx)
}
