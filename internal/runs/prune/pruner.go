// Package prune deletes finished runs according to the ConfigMaps of Tekton's pruner.
//
//	ConfigMaps ──▶ policy ──┐
//	                        ├──▶ planner ──▶ Plan ──▶ rate limit ──▶ DELETE
//	caches ──────▶ facets ──┘
//
// Each pass starts from nothing, so there is no state to recover after a failover.
package prune

import (
	"cmp"
	"context"
	"fmt"
	"reflect"
	"time"

	"golang.org/x/time/rate"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/klog/v2"

	"millrace/indexer"
	"millrace/reconcile"
	"millrace/reconcile/call"
)

// recheckAfter is how long a pass deletes before it reads the policy again.
const recheckAfter = 5 * time.Second

// Trace receives the pruner's results.
type Trace struct {
	Deleted func(resource string)
	Invalid func(objects int)
	Failed  func()
}

// A Pruner deletes runs periodically. All exported fields are required.
type Pruner struct {
	Cluster  Cluster
	Caches   []*indexer.Indexer // of PipelineRuns and TaskRuns, with Facets
	Interval time.Duration      // between passes
	Rate     int                // deletions per second
	Recorder call.Recorder
	Trace    Trace

	reported map[Problem]bool
}

// Run waits for the caches and prunes until ctx ends.
func (p *Pruner) Run(ctx context.Context) {
	for _, cache := range p.Caches {
		select {
		case <-cache.Synced():
		case <-ctx.Done():
		}
	}
	limiter := rate.NewLimiter(rate.Limit(p.Rate), 1)
	for ctx.Err() == nil {
		if err := p.pass(ctx, limiter); err != nil && ctx.Err() == nil {
			klog.FromContext(ctx).Error(err, "Cleanup failed; retrying in the next pass")
			p.Trace.Failed()
		}
		select {
		case <-time.After(p.Interval):
		case <-ctx.Done():
		}
	}
}

func (p *Pruner) pass(ctx context.Context, limiter *rate.Limiter) (first error) {
	policy, err := p.Cluster.policy(ctx)
	if err != nil {
		return err
	}
	checked := time.Now()
	plan := p.plan(policy, checked)
	p.report(ctx, plan.Problems)
	for _, d := range plan.Deletions {
		if err := limiter.Wait(ctx); err != nil {
			return err
		}
		if time.Since(checked) > recheckAfter {
			if current, err := p.Cluster.policy(ctx); err != nil || !reflect.DeepEqual(current, policy) {
				return cmp.Or(first, err)
			}
			checked = time.Now()
		}
		switch err := p.Cluster.delete(ctx, d); {
		case err == nil:
			klog.FromContext(ctx).Info("Deleted a finished run", "resource", d.Resource, "run", klog.KRef(d.Namespace, d.Name), "reason", d.Reason)
			p.Trace.Deleted(d.Resource)
		case !apierrors.IsNotFound(err) && !apierrors.IsConflict(err):
			first = cmp.Or(first, fmt.Errorf("delete %s %s/%s: %w", d.Resource, d.Namespace, d.Name, err))
			// A run that admission rejects, also with a 500, must not block the others.
			if _, unavailable := reconcile.ServerTrouble(err); unavailable && !apierrors.IsInternalError(err) {
				return first
			}
		}
	}
	return first
}

func (p *Pruner) plan(policy *policy, now time.Time) Plan {
	planner := newPlanner(policy, now)
	for _, cache := range p.Caches {
		for key := range cache.Keys() {
			if run, ok := cache.Glance(key); ok {
				planner.add(cache.Name(), run)
			}
		}
	}
	return planner.plan()
}

// report logs each problem and records an Event, once until the problem is fixed.
func (p *Pruner) report(ctx context.Context, problems []Problem) {
	current := map[Problem]bool{}
	for _, problem := range problems {
		if current[problem] = true; !p.reported[problem] {
			klog.FromContext(ctx).Info("Warning: invalid cleanup setting; the affected runs are kept", "problem", problem.String())
			p.Recorder.Event(&problem.Object, corev1.EventTypeWarning, "InvalidSetting", fmt.Sprintf("%.900s; the affected runs are kept", problem.Message))
		}
	}
	p.reported = current
	p.Trace.Invalid(len(problems))
}
