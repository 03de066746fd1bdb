package ch5

import (
	"context"
	"io"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/examples/learn/ch2"
	"millrace/examples/learn/ch3"
	"millrace/examples/learn/ch4"
	"millrace/examples/learn/lab"
)

// Demo creates a ConfigMap for a pod. The server rejects the first three attempts.
func Demo(ctx context.Context, out io.Writer) {
	lab.Run(ctx, out, "Before: chapter 4 retries immediately", func(ctx context.Context, l *lab.Lab) {
		queue := ch4.NewQueue(ctx)
		scenario(ctx, l, queue.Add, queue.Work)
	})
	lab.Run(ctx, out, "After: backoff", func(ctx context.Context, l *lab.Lab) {
		queue := NewQueue(ctx, func(delay time.Duration) { l.Printf("queue: waits %s", delay) })
		scenario(ctx, l, queue.Add, queue.Work)
	})
}

func scenario(ctx context.Context, l *lab.Lab, add func(string), work func(func(string) error)) {
	reconcile := func(key string) error {
		child := &corev1.ConfigMap{Name: key}
		if _, err := l.Client.ConfigMaps(lab.Namespace).Create(ctx, child, metav1.CreateOptions{}); err != nil {
			l.Printf("reconcile: %s", apierrors.ReasonForError(err))
			return err
		}
		l.Printf("reconcile: created")
		return nil
	}
	pods := ch3.NewInformer(l.Client.RESTClient(), lab.Namespace, "pods", func(d ch2.Delta) { add(d.Object.GetName()) })

	l.Reject("create configmaps", 3)
	l.Create("web")
	l.Go(func() { pods.Run(ctx) })
	l.Go(func() { work(reconcile) })
	l.Await("reconcile: created")
}
