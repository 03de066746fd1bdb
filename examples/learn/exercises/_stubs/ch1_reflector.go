package main

import "context"

// A Reflector copies one resource from the API server into a Store. Source and Store are in types.go.
type Reflector struct {
	Source Source
	Store  Store
}

// Run lists and watches until ctx is done.
//
//   - Pass each list, even an empty one, to Store.Replace. Then watch from the list's version.
//   - Pass each watch.Added, watch.Modified and watch.Deleted event to Store.Add.
//   - A watch.Bookmark event carries only a resourceVersion. It is not a change.
//   - When a watch closes, resume from the version of its last event, without a new list.
//   - If Watch returns an error or sends a watch.Error event, such as 410 Gone, list again. That event carries a
//     *metav1.Status instead of an Object. Call Stop on a watch that you abandon.
//   - After an error, and after a watch that closed without any event, wait about a second, or until ctx is done.
func (r Reflector) Run(ctx context.Context) {
	// Write your code here. The event types are in k8s.io/apimachinery/pkg/watch.
}
