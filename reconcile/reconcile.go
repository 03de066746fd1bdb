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

// Workers are goroutines that take keys from a work queue and call a reconcile function. That function does not know which event
// occurred. It reads the latest cached object, and changes the cluster to match. If it fails, the worker enqueues the key again, with
// a backoff. Each worker repeats these steps: Get, reconcile, requeue if necessary, Done.

// Func moves one object toward its desired state. It receives a key so that it reads the object's
// current state. It must be idempotent, because it also runs after failures, restarts and resyncs.
//
// ctx is cancelled after the pool's Timeout, with cause ErrTimeout, or when a shutdown exceeds
// DrainTimeout. Its logger includes the key.
type Func func(ctx context.Context, key types.NamespacedName) (Result, error)

// Result specifies when to reconcile the key again. It is ignored if the Func returns an error. The
// zero value waits for the next event.
type Result struct {
	// Requeue retries with an exponential backoff from 100ms to 5s.
	Requeue bool
	// RequeueAfter reconciles the key again after this duration, unless an event comes first. It
	// takes precedence over Requeue. A negative value, such as the time until a missed deadline,
	// acts like Requeue, so the key is retried without a hot loop.
	RequeueAfter time.Duration
}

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
	// Writes reach the cache only through the watch. A reconcile that did not see the key's previous writes could repeat them.
	if !p.waitForOwnWritesOrRequeue(stopCtx, log, key) {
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

	throttled := p.cfg.ThrottleHotLoops && p.throttleHotLoop(log, done, selfTriggered) // delays a key that keeps triggering itself
	if !throttled {
		p.requeue(done)
	}
	p.logResult(log, done)
	if f := p.cfg.Trace.OnReconcile; f != nil {
		f(done)
	}
}

// invokeReconciler calls the pool's Func with a timeout, and converts a panic into a *PanicError.
func (p *Pool) invokeReconciler(ctx context.Context, key types.NamespacedName) (result Result, err error) {
	if p.cfg.Timeout > 0 {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeoutCause(ctx, p.cfg.Timeout, ErrTimeout)
		defer cancel()
	}
	defer func() {
		if v := recover(); v != nil {
			result, err = Result{}, p.panicked(key, v)
		}
	}()
	result, err = p.reconcileFunc(ctx, key)
	if err != nil && ctx.Err() != nil { // Add the reason for the cancellation.
		err = fmt.Errorf("%w: %w", context.Cause(ctx), err)
	}
	return result, err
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
