// Package prune deletes finished runs, or only their pods, according to the ConfigMaps of Tekton's pruner.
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
	// recheckInterval is how often a long cleanup pass rereads the policy and the caches.
	recheckInterval = 5 * time.Second
	// maxWarningsPerPass caps the IgnoredSetting Events per pass, because they delay deletions.
	maxWarningsPerPass = 100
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
	Caches   []*indexer.Indexer // the PipelineRun and TaskRun caches; they must extract the fields from [Facets]
	Pods     *indexer.Indexer   // it must extract status.phase
	Interval time.Duration      // the time between cleanup passes
	Rate     int                // deletions per second
	Recorder call.Recorder
	Trace    Trace

	annotationsByUID annotationCache
	reportedProblems map[Problem]bool
	warnedAt         map[Problem]time.Time // when the warning Event for each ignored setting was created

	unarchivedReportedAt time.Time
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
		if err := p.pruneOnce(ctx, limiter); err != nil && ctx.Err() == nil {
			klog.FromContext(ctx).Error(err, "Cleanup failed; retrying in the next pass")
			p.Trace.Failed()
		}
		select {
		case <-time.After(p.Interval):
		case <-ctx.Done():
		}
	}
}

func (p *Pruner) pruneOnce(ctx context.Context, limiter *rate.Limiter) (firstErr error) {
	policy, err := p.Cluster.readPolicy(ctx)
	if err != nil {
		return err
	}
	checked := time.Now()
	plan := p.planFromCaches(policy, checked)
	p.reportProblems(ctx, plan.Problems)
	p.reportUnarchived(ctx, plan.Unarchived)
	firstErr = p.warnAboutIgnoredSettings(ctx, limiter, plan.Ignored)
	selected := p.deletableResourceVersions(plan)
	for _, d := range slices.Concat(plan.Deletions, plan.podDeletions) {
		if selected[d.id()] != d.resourceVersion {
			continue
		}
		if err := limiter.Wait(ctx); err != nil {
			return err
		}
		if time.Since(checked) > recheckInterval {
			if current, err := p.Cluster.readPolicy(ctx); err != nil || !reflect.DeepEqual(current, policy) {
				return cmp.Or(firstErr, err)
			}
			// Plan again, because a new run or a child's new annotation may now protect a run.
			selected = p.deletableResourceVersions(p.planFromCaches(policy, time.Now()))
			if checked = time.Now(); selected[d.id()] != d.resourceVersion {
				continue
			}
		}
		switch err := p.deleteRun(ctx, limiter, policy, d); {
		case errors.Is(err, errCacheStale), errors.Is(err, errKeptByCustomRun):
			klog.FromContext(ctx).Info("Postponed the deletion of a finished run", "run", klog.KRef(d.Namespace, d.Name), "reason", err.Error())
		case err == nil && d.pods != nil:
			klog.FromContext(ctx).Info("Deleted the pods of a finished run", "resource", d.Resource, "run", klog.KRef(d.Namespace, d.Name))
		case err == nil:
			klog.FromContext(ctx).Info("Deleted a finished run", "resource", d.Resource, "run", klog.KRef(d.Namespace, d.Name), "reason", d.Reason)
			p.Trace.Deleted(d.Resource)
		case !apierrors.IsNotFound(err) && !apierrors.IsConflict(err):
			firstErr = cmp.Or(firstErr, fmt.Errorf("delete %s %s/%s: %w", d.Resource, d.Namespace, d.Name, err))
			// Stop if the API server is unavailable. A 500 may be a webhook rejecting only this
			// run.
			if _, unavailable := reconcile.ServerTrouble(err); unavailable && !apierrors.IsInternalError(err) {
				return firstErr
			}
		}
	}
	return firstErr
}

var errCacheStale = errors.New("the cache lacks the current version of the run or of a child run")

func (p *Pruner) deleteRun(ctx context.Context, limiter *rate.Limiter, policy *policy, d *Deletion) error {
	if d.Resource == crds.ResourcePipelineRuns {
		if err := p.checkDescendants(ctx, policy, types.NamespacedName{Namespace: d.Namespace, Name: d.Name}, d.uid); err != nil {
			return err
		}
	}
	if d.pods != nil {
		return p.deletePods(ctx, limiter, d)
	}
	return p.Cluster.deleteRun(ctx, d)
}

// deletableResourceVersions returns the resourceVersion of each run in plan that is not in a notice period.
func (p *Pruner) deletableResourceVersions(plan Plan) map[types.UID]string {
	versions := map[types.UID]string{}
	for _, d := range slices.Concat(plan.Deletions, plan.podDeletions) {
		if !slices.ContainsFunc(d.ignoredSettings, p.inNoticePeriod) {
			versions[d.id()] = d.resourceVersion
		}
	}
	return versions
}

func (p *Pruner) inNoticePeriod(ignored Problem) bool {
	at, ok := p.warnedAt[ignored]
	return !ok || time.Since(at) < noticePeriod
}

// warnAboutIgnoredSettings creates one Event for each ignored setting. The next pass retries failed Events.
func (p *Pruner) warnAboutIgnoredSettings(ctx context.Context, limiter *rate.Limiter, ignored []Problem) (firstErr error) {
	previous, left := p.warnedAt, maxWarningsPerPass
	p.warnedAt = map[Problem]time.Time{}
	for _, problem := range ignored {
		if at, ok := previous[problem]; ok {
			p.warnedAt[problem] = at
			continue
		}
		if left == 0 || limiter.Wait(ctx) != nil {
			continue
		}
		err := p.Cluster.createIgnoredSettingEvent(ctx, problem)
		if err == nil {
			klog.FromContext(ctx).Info("Warning: ignored cleanup setting", "problem", problem.String())
			p.warnedAt[problem] = time.Now()
			left--
			continue
		}
		firstErr = cmp.Or(firstErr, fmt.Errorf("create an Event for %s: %w", problem, err))
		if _, unavailable := reconcile.ServerTrouble(err); unavailable {
			left = 0
		}
	}
	return firstErr
}

func (p *Pruner) planFromCaches(policy *policy, now time.Time) Plan {
	planner := newPlanner(policy, now)
	planner.resultsGrace = resultsGrace
	planner.previousAnnotations, p.annotationsByUID = p.annotationsByUID, planner.annotationsByUID
	for _, cache := range p.Caches {
		for key := range cache.Keys() {
			if run, ok := cache.Metadata(key); ok {
				planner.addRun(cache.Name(), run)
			}
		}
	}
	planner.addPods(p.Pods)
	return planner.buildPlan()
}

// reportProblems logs each new problem and records an Event for it.
func (p *Pruner) reportProblems(ctx context.Context, problems []Problem) {
	current := map[Problem]bool{}
	for _, problem := range problems {
		if current[problem] = true; !p.reportedProblems[problem] {
			klog.FromContext(ctx).Info("Warning: invalid cleanup setting; the affected runs are kept", "problem", problem.String())
			p.Recorder.Event(&problem.Object, corev1.EventTypeWarning, "InvalidSetting", fmt.Sprintf("%.900s; the affected runs are kept", problem.Message))
		}
	}
	p.reportedProblems = current
	p.Trace.Invalid(len(problems))
}
