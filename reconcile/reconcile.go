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

// Pool runs the workers that reconcile the keys of one queue.
type Pool struct {
	name            string
	queue           *workqueue.Queue[types.NamespacedName]
	reconcileFunc   Func
	cfg             PoolConfig
	hotLoopDetector hotLoopDetector
}

// NewPool returns a pool without starting it. The name appears in logs and errors. The pool must be
// the queue's only consumer.
func NewPool(name string, q *workqueue.Queue[types.NamespacedName], fn Func, cfg PoolConfig) *Pool {
	return &Pool{name: name, queue: q, reconcileFunc: fn, cfg: cfg.withDefaults()}
}

// Workers returns the maximum number of concurrent reconciles.
func (p *Pool) Workers() int { return p.cfg.Workers }

// Run waits for the sources to sync and then reconciles keys until ctx is done or the queue is shut
// down. It then waits for the reconciles in flight and shuts the queue down. Call it once.
//
// Run returns an error if ctx ends before the sources have synced, or if it had to interrupt
// reconciles after DrainTimeout.
func (p *Pool) Run(ctx context.Context) error {
	defer p.queue.ShutDown()
	log := klog.FromContext(ctx).WithValues("controller", p.name)
	ctx = klog.NewContext(ctx, log)
	for _, s := range p.cfg.Sources {
		if err := s.waitForSync(ctx); err != nil {
			return fmt.Errorf("pool %s: %w", p.name, err)
		}
	}
	log.V(1).Info("Starting workers", "workers", p.cfg.Workers)

	workCtx, interrupt := context.WithCancelCause(context.WithoutCancel(ctx))
	defer interrupt(nil)
	var workers sync.WaitGroup
	for range p.cfg.Workers {
		workers.Go(func() { p.runWorker(ctx, workCtx) })
	}
	return p.waitForWorkers(ctx, &workers, interrupt)
}

func (p *Pool) runWorker(stopCtx, workCtx context.Context) {
	for {
		key, causes, err := p.queue.Get(stopCtx)
		if err != nil {
			return
		}
		p.processKey(stopCtx, workCtx, key, causes)
	}
}

// processKey handles one key from Get to Done. stopCtx ends when shutdown starts, and workCtx ends
// DrainTimeout later.
func (p *Pool) processKey(stopCtx, workCtx context.Context, key types.NamespacedName, causes []workqueue.Cause) {
	defer p.queue.Done(key)
	log := klog.FromContext(workCtx).WithValues("key", key)
	if !p.waitForOwnWrites(stopCtx, log, key) {
		return
	}
	if f := p.cfg.Trace.OnStart; f != nil {
		f(key)
	}
	ctx := klog.NewContext(context.WithValue(workCtx, causesContextKey{}, causes), log)
	selfTriggered := p.isSelfTriggered(causes, p.cfg.Gate.takeRecentWrites(key))

	start := time.Now()
	result, err := p.invokeReconciler(ctx, key)
	done := Reconciled{
		Key: key, Outcome: classifyOutcome(result, err), Result: result, Err: err,
		Took: time.Since(start), Causes: causes,
	}

	if !p.cfg.ThrottleHotLoops || !p.throttleHotLoop(log, done, selfTriggered) {
		p.requeue(done)
	}
	p.logResult(log, done)
	if f := p.cfg.Trace.OnReconcile; f != nil {
		f(done)
	}
}

// requeue schedules the key's next reconcile according to the result of the completed one.
func (p *Pool) requeue(done Reconciled) {
	switch done.Outcome {
	case Succeeded, FailedForGood:
		p.queue.Forget(done.Key)
	case RequeuedAfter:
		p.queue.Forget(done.Key)
		p.queue.AddAfter(done.Key, done.Result.RequeueAfter, p.newCause(eventRequeueAfter))
	case Requeued:
		p.retryWithShortBackoff(done.Key, "requeue")
	case Failed:
		p.retryAfterError(done.Key, done.Err)
		return
	}
	p.endBackoffsIfServerResponded(done.Err)
}

func (p *Pool) newCause(event string) workqueue.Cause {
	return workqueue.Cause{Source: p.name, Event: event}
}
