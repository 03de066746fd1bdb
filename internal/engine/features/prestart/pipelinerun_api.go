package prestart

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"

	"millrace/crds"
	"millrace/internal/engine/pipelinerun"
	"millrace/internal/engine/pipelinerun/planner"
	"millrace/internal/formats/runwarning"
)

// A Syncer creates the pods of upcoming TaskRuns. It is a [Manager], except in tests of the PipelineRun reconciler.
type Syncer interface {
	Sync(ctx context.Context, run *crds.PipelineRun, upcoming []Upcoming, explain func(warning string)) (requeue time.Duration, err error)
	HasPods(run types.UID) bool
}

// syncRetry is the delay after a failed Sync. Returning the error instead would put the run
// into backoff, and so delay its real tasks.
const syncRetry = 5 * time.Second

type syncer struct{ manager Syncer }

// sync passes the run's upcoming TaskRuns to the Manager. A run that has completed or
// no longer opts in has none, so its waiting pods are deleted.
func (s syncer) sync(ctx context.Context, p *pipelinerun.Pass) (requeue time.Duration) {
	optedIn := crds.UsesPrestart(p.Run.Annotations)
	if !optedIn && !s.manager.HasPods(p.Run.UID) {
		return 0
	}
	var upcoming []Upcoming
	var err error
	explain := func(warning string) { p.Warn(runwarning.NotPrestarted, warning) }
	if optedIn {
		upcoming, err = readAndPredict(ctx, p, explain)
	}
	if err == nil {
		requeue, err = s.manager.Sync(ctx, p.Run, upcoming, explain)
	}
	if err != nil {
		klog.FromContext(ctx).V(2).Info("Cannot update the run's waiting pods; retrying", "err", err)
		return syncRetry
	}
	return requeue
}

// readAndPredict returns the upcoming TaskRuns. It reads the results of completed tasks that they use.
func readAndPredict(ctx context.Context, p *pipelinerun.Pass, explain func(warning string)) ([]Upcoming, error) {
	p.UpdateIndex()
	declared := cachedDeclarations(p)
	for range pipelinerun.MaxPlansPerReconcile {
		upcoming, warnings, needed := predict(p.Observation, time.Now(), p.PlannerConfig(), declared)
		if len(needed) == 0 {
			for _, warning := range warnings {
				explain(warning)
			}
			return upcoming, nil
		}
		if err := p.LookUpChildren(ctx, planner.Plan{Results: needed}); err != nil {
			return nil, err
		}
	}
	return nil, nil
}

// cachedDeclarations returns a function that reads a TaskRun's result declarations from the cache,
// once. A TaskRun stores its Task before it creates its pod.
func cachedDeclarations(p *pipelinerun.Pass) declaredResults {
	read := map[string][]crds.TaskResult{}
	return func(name string) []crds.TaskResult {
		results, ok := read[name]
		if ok {
			return results
		}
		if run, _, err := p.Caches().TaskRun(p.Named(name)); err == nil && run.Status.TaskSpec != nil {
			results = run.Status.TaskSpec.Results
		}
		read[name] = results
		return results
	}
}
