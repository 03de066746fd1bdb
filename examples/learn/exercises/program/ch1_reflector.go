package main

import (
	"context"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/watch"
)

// A Reflector copies one resource from the API server into a Store.
type Reflector struct {
	Source Source
	Store  Store
}

// Run lists and watches until ctx is done. It lists again after any error, including 410 Gone.
func (r Reflector) Run(ctx context.Context) {
	for ctx.Err() == nil {
		objects, version, err := r.Source.List(ctx)
		if err == nil {
			r.Store.Replace(objects)
		}
		for err == nil {
			version, err = r.watch(ctx, version)
		}
		pause(ctx)
	}
}

// watch opens a watch and passes its changes to the store until the watch closes. It returns the resourceVersion to resume from.
func (r Reflector) watch(ctx context.Context, from string) (string, error) {
	w, err := r.Source.Watch(ctx, from)
	if err != nil {
		return "", err
	}
	defer w.Stop()
	version := from
	for event := range w.ResultChan() {
		object, ok := event.Object.(Object)
		if !ok {
			return "", apierrors.FromObject(event.Object)
		}
		version = object.GetResourceVersion()
		if event.Type != watch.Bookmark {
			r.Store.Add(Delta{Object: object, Deleted: event.Type == watch.Deleted})
		}
	}
	if version == from {
		pause(ctx) // a proxy that closes every watch at once would otherwise cause a hot loop
	}
	return version, ctx.Err()
}

func pause(ctx context.Context) {
	select {
	case <-time.After(time.Second):
	case <-ctx.Done():
	}
}
