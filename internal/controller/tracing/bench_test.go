package tracing

import (
	"context"
	"testing"
	"time"

	"millrace/fifo"
	"millrace/indexer"
	"millrace/reconcile"
	"millrace/test/util/require"
	"millrace/wire"
	"millrace/workqueue"
)

// BenchmarkAKey measures one enqueue and reconcile with tracing off, unsampled and sampled. The sampled case creates
// four spans and one link. No spans are exported.
func BenchmarkAKey(b *testing.B) {
	for name, tracer := range map[string]*Tracer{"off": nil, "unsampled": nonExportingTracer(b, 0), "sampled": nonExportingTracer(b, 1e6)} {
		b.Run(name, func(b *testing.B) {
			ctl := tracer.Controller("taskrun")
			ctl.Attach(oneRun(b, ctl))
			q := workqueue.New(workqueue.Config[key]{Trace: ctl.Queue(workqueue.Trace[key]{})})
			fn := ctl.Func(func(ctx context.Context, _ key) (result, error) {
				if tracer != nil {
					_, span := tracer.otelTracer.Start(ctx, "PATCH taskruns/status")
					span.End()
				}
				return result{}, nil
			})
			ran := make(chan struct{})
			pool := reconcile.NewPool("taskrun", q, fn, reconcile.PoolConfig{
				Workers: 1,
				Trace:   ctl.Pool(reconcile.Trace{OnReconcile: func(reconcile.Reconciled) { ran <- struct{}{} }}),
			})
			ctx, cancel := context.WithCancel(b.Context())
			ended := make(chan error)
			go func() { ended <- pool.Run(ctx) }()
			cause := workqueue.Cause{Source: "pods", Event: "update", Name: "build-pod", OldRV: "1234", NewRV: "1235"}
			b.ReportAllocs()
			for b.Loop() {
				cause.First = time.Now()
				q.Add(build, cause)
				<-ran
			}
			cancel()
			if err := <-ended; err != nil {
				b.Error(err)
			}
		})
	}
}

// oneRun returns a cache that holds the TaskRun ci/build.
func oneRun(b *testing.B, ctl *Controller) *indexer.Indexer {
	b.Helper()
	runs := indexer.New("taskruns")
	o, err := wire.NewScanner(ctl.Facets()...).
		Scan(wire.JSON, []byte(`{"metadata":{"name":"build","namespace":"ci","uid":"57ad0e9e-3c79-4f39-9d9c-0c94f8ad6f1d","resourceVersion":"9"}}`))
	require.NoError(b, err)
	runs.Apply(fifo.Entry{Key: o.Key(), Deltas: []fifo.Delta{{Type: fifo.Added, Object: o, UID: o.UID()}}})
	return runs
}

// nonExportingTracer returns a Tracer whose export loop is never started.
func nonExportingTracer(b *testing.B, rate int) *Tracer {
	b.Helper()
	t, err := New(Config{Endpoint: "http://127.0.0.1:1", SamplingRatePerMillion: rate})
	require.NoError(b, err)
	return t
}
