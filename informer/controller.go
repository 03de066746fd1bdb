package informer

import (
	"context"
	"errors"
	"slices"
	"strings"
	"sync/atomic"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"millrace/handler"
	"millrace/indexer"
	"millrace/predicate"
	"millrace/reconcile"
	"millrace/workqueue"
)

// A Controller reconciles the objects of one informer. Create it with NewController.
type Controller struct {
	name    string // in the metrics
	primary *stages
	queue   *workqueue.Queue[types.NamespacedName]
	retries retries

	reconcile reconcile.Func
	config    reconcile.PoolConfig
	pool      *reconcile.Pool // set by Group.Run, when all informers are known
}

// NewController adds a controller to the group of primary. It calls fn with a copy of each object that has a change which
// passes all filters. It does not call fn for an object that no longer exists, so use a finalizer to clean up.
//
// Pass fn's context to the informers' write methods: it tells them which key must wait for the write.
func NewController[T any](
	primary *Informer[T], fn func(context.Context, *T) (reconcile.Result, error), cfg reconcile.PoolConfig, filters ...predicate.Func,
) *Controller {
	g := primary.group
	g.mustNotHaveStarted("NewController")
	if cfg.Gate == nil {
		cfg.Gate = reconcile.NewGate()
	}
	c := &Controller{name: g.metricLabel("controller", strings.ToLower(primary.kind.Kind)), primary: primary.stages, config: cfg}
	trace, watchQueue := g.metrics.Queue(c.name)
	c.queue = workqueue.New(workqueue.Config[types.NamespacedName]{Name: primary.resource, EndsBackoff: c.retries.endsBackoff, Trace: trace})
	watchQueue(c.queue)
	c.reconcile = func(ctx context.Context, key types.NamespacedName) (reconcile.Result, error) {
		return c.invoke(ctx, key, func(ctx context.Context) (reconcile.Result, error) {
			object, found, err := primary.Get(key)
			if !found {
				cfg.Gate.Drop(key)
			}
			if errors.Is(err, ErrNotWatched) { // such as the owner of a child in a namespace that only the children's informer watches
				return reconcile.Result{}, nil
			}
			if err != nil || !found {
				return reconcile.Result{}, err
			}
			reconcileOf(ctx).uid = primary.metadata(&object).GetUID()
			return fn(ctx, &object)
		})
	}
	primary.Handle(handler.When(predicate.And(filters...), handler.Enqueue(primary.resource, c.queue)))
	g.controllers = append(g.controllers, c)
	return c
}

// invoke calls fn, which reconciles key.
func (c *Controller) invoke(ctx context.Context, key types.NamespacedName, fn func(context.Context) (reconcile.Result, error)) (reconcile.Result, error) {
	current := &runningReconcile{controller: c, key: key}
	c.retries.start(key)
	wait := forOthersChange // stays if fn panics
	defer func() {
		if c.retries.finish(key, wait) {
			c.queue.Add(key, workqueue.Cause{Source: c.primary.resource, Event: "retry"})
		}
	}()
	result, err := fn(context.WithValue(ctx, runningReconcileKey{}, current))
	if current.objectGone.Load() && apierrors.IsNotFound(err) {
		result, err = reconcile.Result{Requeue: true}, nil // the deletion has not reached the cache yet
	}
	switch requeues := result.RequeueAfter < 0 || result.RequeueAfter == 0 && result.Requeue; {
	case reconcile.IsTerminal(err), err == nil && !requeues:
		wait = noBackoff
	case err == nil && !c.config.ThrottleHotLoops:
		wait = forAnyChange
	}
	return result, err
}

// runningReconcile is the value that a reconcile's context carries to the write methods.
type runningReconcile struct {
	controller *Controller
	key        types.NamespacedName
	uid        types.UID
	objectGone atomic.Bool // a patch of the reconciled object returned NotFound
}

type runningReconcileKey struct{}

// reconcileOf returns the reconcile that ctx belongs to, or nil.
func reconcileOf(ctx context.Context) *runningReconcile {
	current, _ := ctx.Value(runningReconcileKey{}).(*runningReconcile)
	return current
}

// Any is an *Informer of any type.
type Any interface {
	Indexers() []*indexer.Indexer
	Handle(func(indexer.Change))
}

// Owns enqueues an object when one of children that it owns has a change which passes all filters. It returns c. Call it
// before [Group.Run].
func (c *Controller) Owns(children Any, filters ...predicate.Func) *Controller {
	source, owner := children.Indexers()[0].Name(), c.primary.kind.GroupKind()
	namespaced := handler.EnqueueOwner(source, owner, ordinaryQueue{c.queue})
	clusterScoped := handler.EnqueueClusterOwner(source, owner, ordinaryQueue{c.queue})
	children.Handle(handler.When(predicate.And(filters...), func(change indexer.Change) {
		switch hasNamespace := c.primary.isNamespaced.Load(); {
		case hasNamespace == nil: // No owner has been seen yet. Its own creation will enqueue it.
		case *hasNamespace:
			namespaced(change)
		default:
			clusterScoped(change)
		}
	}))
	return c
}

// Queue returns the work queue, for its statistics or for a handler such as [handler.EnqueueMapped].
func (c *Controller) Queue() *workqueue.Queue[types.NamespacedName] { return c.queue }

func (c *Controller) createPool(sources []reconcile.Source) {
	g, fn := c.primary.group, c.reconcile
	if g.election != nil {
		fn = g.election.term.Guard(fn)
	}
	c.config.Sources = slices.Concat(c.config.Sources, sources)
	if c.config.Workers <= 0 {
		c.config.Workers = reconcile.DefaultWorkers
	}
	c.config.Trace = g.metrics.Pool(c.name, c.config.Workers).Then(c.config.Trace)
	c.pool = reconcile.NewPool(c.primary.resource, c.queue, fn, c.config)
	g.metrics.Alarms(c.name, c.pool)
}
