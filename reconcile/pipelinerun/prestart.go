package pipelinerun

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"

	"millrace/crds"
	"millrace/reconcile/pipelinerun/internal/planner"
	"millrace/reconcile/prestart"
)

// A Prestarter creates the pods of upcoming TaskRuns. *prestart.Manager implements it.
type Prestarter interface {
	Sync(ctx context.Context, run *crds.PipelineRun, upcoming []prestart.Upcoming) (requeue time.Duration, err error)
	HasPods(run types.UID) bool
}

// prestartRetry is the delay after a failed Sync. Returning the error instead would put the run
// into backoff, and so delay its real tasks.
const prestartRetry = 5 * time.Second

func (r *Reconciler) hasWaitingPods(run types.UID) bool {
	return r.parts.Prestart != nil && r.parts.Prestart.HasPods(run)
}

// syncWaitingPods passes the run's upcoming TaskRuns to the Prestarter. A run that has completed or
// no longer opts in has none, so its waiting pods are deleted.
func (r *Reconciler) syncWaitingPods(ctx context.Context, key types.NamespacedName, o *observation) (requeue time.Duration) {
	optedIn := crds.UsesPrestart(o.Run.Annotations)
	if r.parts.Prestart == nil || !o.isManaged() || !optedIn && !r.hasWaitingPods(o.Run.UID) {
		return 0
	}
	var upcoming []prestart.Upcoming
	var err error
	if optedIn {
		upcoming, err = r.predict(ctx, key, o)
	}
	if err == nil {
		requeue, err = r.parts.Prestart.Sync(ctx, o.Run, upcoming)
	}
	if err != nil {
		klog.FromContext(ctx).V(2).Info("Cannot update the run's waiting pods; retrying", "err", err)
		return prestartRetry
	}
	return requeue
}

// predict returns the upcoming TaskRuns. It reads the results of completed tasks that they use.
func (r *Reconciler) predict(ctx context.Context, key types.NamespacedName, o *observation) (upcoming []prestart.Upcoming, _ error) {
	o.updateIndex()
	declared := r.declaredResults(key)
	for range maxPlansPerReconcile {
		p := planner.Predict(o.Observation, time.Now(), o.config.plannerConfig(), declared)
		if len(p.Results) == 0 {
			for _, u := range p.Upcoming {
				if o.Run.Annotations[crds.AnnotationPrestart] == crds.PrestartSharedFiles {
					u.Run.Annotations[crds.AnnotationPrestart] = crds.PrestartSharedFiles
				}
				upcoming = append(upcoming, prestart.Upcoming{Run: u.Run, After: u.After})
			}
			break
		}
		if err := r.lookUpChildren(ctx, key, o, planner.Plan{Results: p.Results}); err != nil {
			return nil, err
		}
	}
	return upcoming, nil
}

// declaredResults returns a function that reads a TaskRun's result declarations from the cache,
// once. A TaskRun stores its Task before it creates its pod.
func (r *Reconciler) declaredResults(key types.NamespacedName) func(taskRun string) []crds.TaskResult {
	read := map[string][]crds.TaskResult{}
	return func(name string) []crds.TaskResult {
		results, ok := read[name]
		if ok {
			return results
		}
		if run, _, err := r.parts.Caches.TaskRun(keyInSameNamespace(key, name)); err == nil && run.Status.TaskSpec != nil {
			results = run.Status.TaskSpec.Results
		}
		read[name] = results
		return results
	}
}
