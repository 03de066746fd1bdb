// Package ch2 keeps a cache correct across a relist.
package ch2

import (
	"context"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apimachinery/pkg/watch"
	"k8s.io/client-go/rest"
)

// A Store receives what a Reflector reads.
type Store interface {
	Apply(Delta)                      // one watch event
	Replace(map[string]metav1.Object) // a whole list, by name
}

// A Reflector is chapter 1's loop for any resource. It passes each list on as a whole.
type Reflector struct {
	Client              rest.Interface
	Namespace, Resource string
	Store               Store
}

// Run lists and watches until ctx is done, and starts over after an error.
func (r Reflector) Run(ctx context.Context) {
	wait.UntilWithContext(ctx, func(ctx context.Context) {
		version, err := r.List(ctx)
		for err == nil {
			version, err = r.Watch(ctx, version)
		}
	}, 100*time.Millisecond)
}

// List lists the objects once and passes them to the store. It returns the resourceVersion to watch from.
func (r Reflector) List(ctx context.Context) (version string, err error) {
	list, err := r.Client.Get().Namespace(r.Namespace).Resource(r.Resource).Timeout(time.Minute).Do(ctx).Get()
	if err != nil {
		return "", err
	}
	objects := map[string]metav1.Object{}
	if err := meta.EachListItemWithAlloc(list, func(item runtime.Object) error {
		object, err := meta.Accessor(item)
		if err == nil {
			objects[object.GetName()] = object
		}
		return err
	}); err != nil {
		return "", err
	}
	r.Store.Replace(objects)
	return meta.NewAccessor().ResourceVersion(list)
}

// Watch opens a watch and passes its changes to the store until the watch closes. It returns the resourceVersion to resume from.
func (r Reflector) Watch(ctx context.Context, version string) (string, error) {
	w, err := r.Client.Get().Namespace(r.Namespace).Resource(r.Resource).Param("watch", "true").
		Param("resourceVersion", version).Param("allowWatchBookmarks", "true").Param("timeoutSeconds", "300").Watch(ctx)
	if err != nil {
		return "", err
	}
	defer w.Stop()
	types := map[watch.EventType]DeltaType{watch.Added: Added, watch.Modified: Updated, watch.Deleted: Deleted}
	for event := range w.ResultChan() {
		object, ok := event.Object.(metav1.Object)
		if !ok { // an ERROR event, such as 410 Gone
			return "", apierrors.FromObject(event.Object)
		}
		if event.Type != watch.Bookmark { // a bookmark has only a version
			r.Store.Apply(Delta{Type: types[event.Type], Object: object})
		}
		version = object.GetResourceVersion()
	}
	return version, nil
}
