package ch2

import (
	"context"
	"io"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/watch"

	"millrace/examples/learn/ch1"
	"millrace/examples/learn/lab"
)

// Demo deletes a pod while the watch is disconnected and its history expires.
func Demo(ctx context.Context, out io.Writer) {
	lab.Run(ctx, out, "Before: chapter 1 fills a map", func(ctx context.Context, l *lab.Lab) {
		cache := map[string]*corev1.Pod{}
		scenario(l, func() {
			ch1.Watch(ctx, l.Client.Pods(lab.Namespace), func(event watch.EventType, pod *corev1.Pod) {
				if event == watch.Deleted {
					delete(cache, pod.Name)
				} else {
					cache[pod.Name] = pod
				}
				l.Printf("handler: %s %s", event, pod.Name)
			})
		})
		l.Printf("cache: %v", slices.Sorted(maps.Keys(cache)))
	})
	lab.Run(ctx, out, "After: Replace", func(ctx context.Context, l *lab.Lab) {
		cache := NewIndexer(func(d Delta) { l.Printf("handler: %s", d) })
		scenario(l, func() { Reflector{l.Client.RESTClient(), lab.Namespace, "pods", cache}.Run(ctx) })
		l.Printf("cache: %v", slices.Sorted(maps.Keys(cache.List())))
	})
}

func scenario(l *lab.Lab, program func()) {
	l.Create("job")
	l.Create("web")
	l.Go(program)
	l.Await("served watch pods")
	reconnect := l.Hold("watch pods")
	l.DropWatch()
	l.Delete("job")
	l.Compact()
	reconnect()
	// The second watch gets 410 Gone, and the third follows the relist.
	l.Until("the relist", func() bool { return l.Count("served watch pods") == 3 })
}
