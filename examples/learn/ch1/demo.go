package ch1

import (
	"context"
	"io"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/watch"

	"millrace/examples/learn/lab"
)

// Demo creates and deletes a pod between two polls, and then during a watch.
func Demo(ctx context.Context, out io.Writer) {
	lab.Run(ctx, out, "Before: polling", func(ctx context.Context, l *lab.Lab) {
		ticks := make(chan time.Time)
		defer close(ticks)
		l.Create("web")
		l.Go(func() {
			lab.Check(Poll(ctx, l.Client.Pods(lab.Namespace), ticks, func(pods []corev1.Pod) {
				for _, pod := range pods {
					l.Printf("poll: downloads %s at %s", pod.Name, pod.ResourceVersion)
				}
			}))
		})
		ticks <- time.Now()
		l.Await("poll:")
		l.Create("job")
		l.Delete("job")
		ticks <- time.Now()
		l.Until("the second poll", func() bool { return l.Count("poll:") == 2 })
	})
	lab.Run(ctx, out, "After: list and watch", func(ctx context.Context, l *lab.Lab) {
		l.Create("web")
		l.Go(func() {
			Watch(ctx, l.Client.Pods(lab.Namespace), func(event watch.EventType, pod *corev1.Pod) {
				l.Printf("handler: %s %s at %s", event, pod.Name, pod.ResourceVersion)
			})
		})
		l.Await("ADDED web")
		l.Create("job")
		l.Await("ADDED job")
		l.Delete("job")
		l.Await("DELETED job")
	})
}
