package reconcile

import (
	"context"
	"fmt"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"

	"millrace/workqueue"
)

// Pool is the workers of one queue.
type Pool struct {
	name  string
	queue *workqueue.Queue[types.NamespacedName]
	fn    Func
	cfg   PoolConfig
	loops loops
}

// NewPool makes a pool, and starts nothing. Its name is in logs ("controller")
// and errors. Nobody else should take keys from the queue.
func NewPool(name string, q *workqueue.Queue[types.NamespacedName], fn Func, cfg PoolConfig) *Pool {
	return &Pool{name: name, queue: q, fn: fn, cfg: cfg.withDefaults()}
}

// Workers is how many keys are reconciled at once.
func (p *Pool) Workers() int { return p.cfg.Workers }

// Run waits for the sources and then reconciles what comes, until ctx ends or
// the queue is shut down. Then it takes no more keys, waits for the reconciles
// in hand, and returns when the last has returned. It shuts the queue down. Call
// it once.
//
// It returns nil when all in hand could end by themselves. It returns an error
// when ctx ended before the sources were synced (naming the source, and the
// source's last error), and when the DrainTimeout was not enough.
func (p *Pool) Run(ctx context.Context) error {
	defer p.queue.ShutDown()
	log := klog.FromContext(ctx).WithValues("controller", p.name)
	ctx = klog.NewContext(ctx, log)
	for _, s := range p.cfg.Sources {
		if err := s.wait(ctx); err != nil {
			return fmt.Errorf("pool %s: %w", p.name, err)
		}
	}
	log.V(1).Info("Workers start", "workers", p.cfg.Workers)

	work, interrupt := context.WithCancelCause(context.WithoutCancel(ctx))
	defer interrupt(nil)
	var workers sync.WaitGroup
	for range p.cfg.Workers {
		workers.Go(func() { p.work(ctx, work) })
	}
	return p.waitForWorkers(ctx, &workers, interrupt)
}

func (p *Pool) work(taking, working context.Context) {
	for {
		key, causes, err := p.queue.Get(taking)
		if err != nil {
			return
		}
		p.serve(taking, working, key, causes)
	}
}

// serve takes one key from Get to Done.
func (p *Pool) serve(taking, working context.Context, key types.NamespacedName, causes []workqueue.Cause) {
	defer p.queue.Done(key)
	log := klog.FromContext(working).WithValues("key", key)
	if !p.pass(taking, log, key) {
		return
	}
	p.cfg.Trace.started(key)
	ctx := klog.NewContext(context.WithValue(working, causesKey{}, causes), log)
	alone := p.alone(causes, p.cfg.Gate.lastWrites(key))

	begun := time.Now()
	result, err := p.call(ctx, key)
	done := Reconciled{
		Key: key, Outcome: outcome(result, err), Result: result, Err: err,
		Took: time.Since(begun), Causes: causes,
	}

	if !p.damp(log, done, alone) {
		p.settle(done)
	}
	p.report(log, done)
	p.cfg.Trace.finished(done)
}

// settle tells the queue what becomes of the key at Done.
func (p *Pool) settle(done Reconciled) {
	switch done.Outcome {
	case Succeeded, FailedForGood:
		p.queue.Forget(done.Key)
	case RequeuedAfter:
		p.queue.Forget(done.Key)
		p.queue.AddAfter(done.Key, done.Result.RequeueAfter, p.cause(eventRequeueAfter))
	case Requeued:
		p.retrySoon(done.Key, "requeue")
	case Failed:
		p.retryAfterError(done.Key, done.Err)
		return
	}
	p.releaseIfServerResponded(done.Err)
}

func (p *Pool) cause(event string) workqueue.Cause {
	return workqueue.Cause{Source: p.name, Event: event}
}
