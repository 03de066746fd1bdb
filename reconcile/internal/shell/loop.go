// Package shell is the part that the TaskRun and PipelineRun reconcilers share around
// their pure plan functions. [Loop] observes, plans and acts; [Runs] reads and patches
// the run itself.
package shell

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"

	"millrace/reconcile"
	"millrace/reconcile/call"
)

// A Loop reconciles one kind of run. O is an observation, P a plan and A an action.
type Loop[O, P, A any] struct {
	*Tracker

	// MaxPlans bounds the plans of one reconcile. After that the key is requeued.
	MaxPlans int
	// Settled reports, without decoding, that this version of a run needs no work.
	Settled func(key types.NamespacedName, uid types.UID, resourceVersion string) bool
	// Observe returns nil if the run does not exist.
	Observe func(context.Context, types.NamespacedName) (*O, error)
	Plan    func(types.NamespacedName, *O) (P, Outline[A])
	// Do performs one action, and Lookup fetches what a plan lacks. Both return again
	// if they changed the observation so that a new plan is needed.
	Do     func(context.Context, types.NamespacedName, *O, A) (again bool, err error)
	Lookup func(context.Context, types.NamespacedName, *O, P) (again bool, result reconcile.Result, err error)
	// Verb names an action in errors.
	Verb func(A) string
	// Finish saves what the next reconcile of the key may reuse.
	Finish func(types.NamespacedName, *O, reconcile.Result)

	// Optional hooks.
	Planned func(types.NamespacedName, P)
	Noop    func(types.NamespacedName)
}

// An Outline is what the loop needs to know about a plan.
type Outline[A any] struct {
	Run         types.UID
	Actions     []A
	NeedsLookup bool
	Requeue     time.Duration
}

// Reconcile advances one run as far as is possible now.
func (l *Loop[O, P, A]) Reconcile(ctx context.Context, key types.NamespacedName) (result reconcile.Result, err error) {
	uid, version, _ := l.Known(key)
	if l.Settled(key, uid, version) {
		return result, nil
	}
	wait, recheck := l.absent.Look(key, uid, time.Now())
	if wait > 0 {
		return reconcile.Result{RequeueAfter: wait}, nil
	}
	if recheck {
		l.Gate.Doubt(key)
	}
	o, err := l.Observe(ctx, key)
	if o == nil || err != nil {
		wait, _ = l.absent.Look(key, uid, time.Now())
		return reconcile.Result{RequeueAfter: wait}, err
	}
	defer func() { l.Finish(key, o, result) }()
	for range l.MaxPlans {
		if again, result, err := l.planAndAct(ctx, key, o); !again || err != nil {
			return result, err
		}
	}
	return reconcile.Result{Requeue: true}, nil
}

// planAndAct performs the actions of one plan in order and stops at the first failure.
func (l *Loop[O, P, A]) planAndAct(ctx context.Context, key types.NamespacedName, o *O) (again bool, result reconcile.Result, err error) {
	plan, outline := l.Plan(key, o)
	klog.FromContext(ctx).V(4).Info("Planned", "plan", plan)
	if l.Planned != nil {
		l.Planned(key, plan)
	}
	if len(outline.Actions) == 0 && !outline.NeedsLookup && l.Noop != nil {
		l.Noop(key)
	}
	for _, action := range outline.Actions {
		if again, err = l.Do(ctx, key, o, action); err != nil {
			result, err = call.Stopped(l.Gate, &l.absent, key, outline.Run, l.Verb(action), err)
			return false, result, err
		}
		if again {
			return true, result, nil
		}
	}
	if outline.NeedsLookup {
		return l.Lookup(ctx, key, o, plan)
	}
	return false, reconcile.Result{RequeueAfter: outline.Requeue}, nil
}
