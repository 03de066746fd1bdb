package main

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/watch"
)

type Reflector struct {
	Source Source
	Store  Store
}

// Run is one loop, in which an empty version means that a list is needed. It stops each watch through its context.
func (r Reflector) Run(ctx context.Context) {
	for version := ""; ctx.Err() == nil; {
		if version == "" {
			if objects, listed, err := r.Source.List(ctx); err == nil {
				r.Store.Replace(objects)
				version = listed
			}
		}
		if version != "" {
			version = r.watch(ctx, version)
		}
		waiting, cancel := context.WithTimeout(ctx, 800*time.Millisecond)
		<-waiting.Done()
		cancel()
	}
}

func (r Reflector) watch(ctx context.Context, version string) string {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	w, err := r.Source.Watch(ctx, version)
	if err != nil {
		return ""
	}
	for event := range w.ResultChan() {
		switch event.Type {
		case watch.Error:
			return ""
		case watch.Added, watch.Modified, watch.Deleted:
			r.Store.Add(Delta{Object: event.Object.(Object), Deleted: event.Type == watch.Deleted})
		}
		version = event.Object.(Object).GetResourceVersion()
	}
	return version
}
