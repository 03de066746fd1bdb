// Package ch7 runs package controller, which combines the stages of the earlier chapters.
package ch7

import (
	"context"
	"io"
	"sync"

	"millrace/examples/learn/ch6"
	"millrace/examples/learn/controller"
	"millrace/examples/learn/lab"
)

// Demo deletes a pod while the controller is stopped.
func Demo(ctx context.Context, out io.Writer) {
	lab.Run(ctx, out, "Before: chapter 6", func(ctx context.Context, l *lab.Lab) {
		program := func(ctx context.Context) {
			ch6.Controller{Client: l.Client, Namespace: lab.Namespace, Logf: l.Notef, DeterministicNames: true, WaitForSync: true}.Run(ctx)
		}
		scenario(ctx, l, program, func(name string) bool { return l.Count(name+" has a child") > 0 })
	})
	lab.Run(ctx, out, "After: a finalizer and a condition", func(ctx context.Context, l *lab.Lab) {
		program := func(ctx context.Context) {
			c := controller.Controller{Client: l.Client, Namespace: lab.Namespace, Logf: l.Notef}
			c.Run(ctx)
		}
		scenario(ctx, l, program, func(name string) bool { return len(l.Pod(name).Status.Conditions) > 0 })
	})
}

func scenario(ctx context.Context, l *lab.Lab, program func(context.Context), reconciled func(name string) bool) {
	firstCtx, stop := context.WithCancel(ctx)
	var first sync.WaitGroup
	first.Go(func() { program(firstCtx) })
	l.Create("job")
	l.Until("the reconcile of job", func() bool { return reconciled("job") })
	for _, c := range l.Pod("job").Status.Conditions {
		l.Printf("job: %s=%s", c.Type, c.Status)
	}
	stop()
	first.Wait()
	l.Printf("controller: stops")
	l.Delete("job")
	l.Server.Actor("garbage collector").Collect()
	if pod := l.Pod("job"); pod != nil {
		l.Printf("job: waits for %v", pod.Finalizers)
	}

	l.Printf("controller: starts")
	l.Go(func() { program(ctx) })
	l.Create("web") // shows when the new controller has caught up
	l.Until("the reconcile of web", func() bool { return reconciled("web") })
	l.Until("the removal of job", func() bool { return l.Pod("job") == nil })
	l.Printf("deletion of job reported: %t", l.Count("job was deleted") > 0)
}
