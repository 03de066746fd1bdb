package ch3

import (
	"context"
	"io"
	"time"

	"millrace/examples/learn/ch2"
	"millrace/examples/learn/lab"
)

// Demo blocks the handler while the server closes the watch and discards its history.
func Demo(ctx context.Context, out io.Writer) {
	lab.Run(ctx, out, "Before: chapter 2 with a slow handler", func(ctx context.Context, l *lab.Lab) {
		scenario(l, lab.Moment, func(handler func(ch2.Delta)) {
			store := observed{ch2.NewIndexer(handler), l}
			ch2.Reflector{Client: l.Client.RESTClient(), Namespace: lab.Namespace, Resource: "pods", Store: store}.Run(ctx)
		})
	})
	lab.Run(ctx, out, "After: DeltaFIFO", func(ctx context.Context, l *lab.Lab) {
		scenario(l, lab.Forever, func(handler func(ch2.Delta)) {
			informer := NewInformer(l.Client.RESTClient(), lab.Namespace, "pods", handler)
			informer.Reflector.Store = observed{informer.FIFO, l}
			informer.Run(ctx)
		})
	})
}

// scenario gives the reflector up to patience to read an event while the handler is blocked.
func scenario(l *lab.Lab, patience time.Duration, program func(handler func(ch2.Delta))) {
	l.Go(func() {
		program(func(d ch2.Delta) {
			l.Printf("handler: %s", d)
			l.Notef("handled %s", d.Object.GetName())
			l.Await("handler: unblocked")
		})
	})
	l.Await("served watch pods")
	l.Create("web")
	l.Await("handled web")
	l.Printf("handler: blocked")
	l.DropWatch()
	l.Create("job")
	l.AwaitUpTo(patience, "read job")
	l.Compact()
	l.Printf("handler: unblocked")
	l.Await("handled job")
	l.Until("the end of the list", func() bool { return l.Count("handled web") == l.Count("served list pods") })
	l.Printf("events read while blocked: %d; lists: %d", l.Count("read job"), l.Count("served list pods"))
}

// observed records each watch event that the reflector reads.
type observed struct {
	ch2.Store

	lab *lab.Lab
}

func (o observed) Apply(d ch2.Delta) {
	o.lab.Notef("read %s", d.Object.GetName())
	o.Store.Apply(d)
}
