// Package prune deletes finished runs according to the ConfigMaps of Tekton's pruner.
//
//	ConfigMaps ──▶ policy ──┐
//	                        ├──▶ planner ──▶ Plan ──▶ rate limit ──▶ DELETE
//	caches ──────▶ facets ──┘
//
// There is no state to recover after a failover: the new leader reports ignored settings
// again, and starts their notice periods again.
package prune

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"time"

	"golang.org/x/time/rate"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"

	"millrace/crds"
	"millrace/indexer"
	"millrace/reconcile"
	"millrace/reconcile/call"
)

const (
	// recheckAfter is how long a pass deletes before it reads the policy and the caches again.
	recheckAfter = 5 * time.Second
	// maxAnnouncements limits the IgnoredSetting Events of a pass, which delay its deletions.
	maxAnnouncements = 100
)

// Trace receives the pruner's results.
type Trace struct {
	Deleted func(resource string)
	Invalid func(objects int)
	Failed  func()
}

// A Pruner deletes runs periodically. All exported fields are required.
type Pruner struct {
	Cluster  Cluster
	Caches   []*indexer.Indexer // the PipelineRun and TaskRun caches, which must extract Facets
	Interval time.Duration      // the time between passes
	Rate     int                // deletions per second
	Recorder call.Recorder
	Trace    Trace

	marksByUID marksCache
	reported   map[Problem]bool
	announced  map[Problem]time.Time // when the Event about an ignored setting was created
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
	first = p.announce(ctx, limiter, plan.Ignored)
	selected := p.dueVersions(plan)
	for _, d := range plan.Deletions {
		if selected[d.uid] != d.version {
			continue
		}
		if err := limiter.Wait(ctx); err != nil {
			return err
		}
		if time.Since(checked) > recheckAfter {
			if current, err := p.Cluster.policy(ctx); err != nil || !reflect.DeepEqual(current, policy) {
				return cmp.Or(first, err)
			}
			// A rerun may have been created, or a child annotated.
			selected = p.dueVersions(p.plan(policy, time.Now()))
			if checked = time.Now(); selected[d.uid] != d.version {
				continue
			}
		}
		switch err := p.delete(ctx, d); {
		case errors.Is(err, errCacheBehind):
			klog.FromContext(ctx).Info("Postponed a deletion", "run", klog.KRef(d.Namespace, d.Name), "reason", err.Error())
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

var errCacheBehind = errors.New("the cache lacks the current version of a child run")

func (p *Pruner) delete(ctx context.Context, d *Deletion) error {
	if d.Resource == crds.ResourcePipelineRuns {
		if known, err := p.Cluster.descendantsKnown(ctx, d.Namespace, d.Name, d.uid, p.marksByUID); !known {
			return cmp.Or(err, errCacheBehind)
		}
	}
	return p.Cluster.delete(ctx, d)
}

// dueVersions returns the resourceVersion of each selected run whose notice periods have ended.
func (p *Pruner) dueVersions(plan Plan) map[types.UID]string {
	versions := map[types.UID]string{}
	for _, d := range plan.Deletions {
		if !slices.ContainsFunc(d.notices, p.inNoticePeriod) {
			versions[d.uid] = d.version
		}
	}
	return versions
}

func (p *Pruner) inNoticePeriod(ignored Problem) bool {
	at, ok := p.announced[ignored]
	return !ok || time.Since(at) < noticePeriod
}

// announce creates one Event for each ignored setting. A failed Event is retried in the next pass.
func (p *Pruner) announce(ctx context.Context, limiter *rate.Limiter, ignored []Problem) (first error) {
	previous, left := p.announced, maxAnnouncements
	p.announced = map[Problem]time.Time{}
	for _, problem := range ignored {
		if at, ok := previous[problem]; ok {
			p.announced[problem] = at
			continue
		}
		if left == 0 || limiter.Wait(ctx) != nil {
			continue
		}
		err := p.Cluster.createIgnoredEvent(ctx, problem)
		if err == nil {
			klog.FromContext(ctx).Info("Warning: ignored cleanup setting", "problem", problem.String())
			p.announced[problem] = time.Now()
			left--
			continue
		}
		first = cmp.Or(first, fmt.Errorf("create an Event for %s: %w", problem, err))
		if _, unavailable := reconcile.ServerTrouble(err); unavailable {
			left = 0
		}
	}
	return first
}

func (p *Pruner) plan(policy *policy, now time.Time) Plan {
	planner := newPlanner(policy, now)
	planner.previousMarks, p.marksByUID = p.marksByUID, planner.marksByUID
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
