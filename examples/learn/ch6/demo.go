package ch6

import (
	"context"
	"io"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/examples/learn/lab"
)

// Demo delays the ConfigMap informer: first its watch, then its initial list.
func Demo(ctx context.Context, out io.Writer) {
	lab.Run(ctx, out, "Before: chapter 5's stages, with a slow ConfigMap watch", func(ctx context.Context, l *lab.Lab) {
		slowWatch(ctx, l, Controller{})
	})
	lab.Run(ctx, out, "After: deterministic names", func(ctx context.Context, l *lab.Lab) {
		slowWatch(ctx, l, Controller{DeterministicNames: true})
	})
	lab.Run(ctx, out, "Before: a restart with a slow ConfigMap list", func(ctx context.Context, l *lab.Lab) {
		slowList(ctx, l, lab.Forever, Controller{})
	})
	lab.Run(ctx, out, "After: wait for sync", func(ctx context.Context, l *lab.Lab) {
		slowList(ctx, l, lab.Moment, Controller{WaitForSync: true})
	})
}

func slowWatch(ctx context.Context, l *lab.Lab, c Controller) {
	c.Client, c.Namespace, c.Logf = l.Client, lab.Namespace, l.Printf
	l.Hold("watch configmaps")
	l.Go(func() { c.Run(ctx) })
	l.Await("served list configmaps")
	l.Create("web")
	l.Await("reconcile:")
	l.SetImage("web", "v2")
	l.Until("the second reconcile", func() bool { return l.Count("reconcile:") == 2 })
	l.Printf("children: %d", len(l.ConfigMaps()))
}

// slowList gives the controller up to patience to reconcile before the list returns.
func slowList(ctx context.Context, l *lab.Lab, patience time.Duration, c Controller) {
	c.Client, c.Namespace = l.Client, lab.Namespace
	c.Logf = func(format string, args ...any) {
		if l.Count("reconcile:") == 0 { // the number of later reconciles varies
			l.Printf(format, args...)
		}
	}
	l.Create("web")
	owner := metav1.NewControllerRef(l.Pod("web"), corev1.SchemeGroupVersion.WithKind("Pod"))
	child := &corev1.ConfigMap{GenerateName: "pod-", OwnerReferences: []metav1.OwnerReference{*owner}}
	_, err := l.Client.ConfigMaps(lab.Namespace).Create(ctx, child, metav1.CreateOptions{})
	lab.Check(err)
	l.Printf("children: %d", len(l.ConfigMaps()))

	release := l.Hold("list configmaps")
	l.Go(func() { c.Run(ctx) })
	l.AwaitUpTo(patience, "reconcile:")
	l.Printf("server: returns the list")
	release()
	l.Await("reconcile:")
	l.Printf("children: %d", len(l.ConfigMaps()))
}
