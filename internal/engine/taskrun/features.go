package taskrun

import (
	"context"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/engine/taskrun/planner"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/formats/runwarning"
)

// A Feature attaches an optional feature to the reconciler. A hook may be nil. Package features lists the features, and
// its README shows the order in which the hooks are called.
type Feature struct {
	Plan planner.Feature // the pure hooks of the planner
	Pod  pod.Feature     // the pure hooks that change a pod

	// The hooks that take a context may call the API server. They pass what they read to the pure hooks in Pass.Notes.
	// An error ends the reconcile, which is then retried.

	// Observe is called once in a reconcile, after the run and its pod are read. It is skipped while the run waits to
	// retry a rejected pod. It may set Pass.ForFeatures. If held is true, no later feature observes and the Task is not
	// read, so the feature's Hold must return a plan.
	Observe func(context.Context, *Pass) (held bool, err error)

	// ObservePodInputs is called after the Task is loaded, if the run has neither a pod nor completed. It may add to
	// Pass.Notes. It is also called for a predicted run, for which Pass.DryRun is true and it must write nothing.
	ObservePodInputs func(context.Context, *Pass) error

	// BeforePodStarts is called just before a pod is created or a waiting pod is adopted. It may add to Pass.Notes and
	// write other objects, but must not change the pod. If replan is true, the pod is not started, no later feature is
	// called, and the planner runs again.
	BeforePodStarts func(context.Context, *Pass, *corev1.Pod) (replan bool, err error)

	// Rejected is called after the API server has rejected a pod, unless the image volume may be the cause. It may add a
	// note that makes the next pod lack the feature's addition, and then returns true. The planner then builds that pod
	// instead of reporting the error, and no later feature is called.
	Rejected func(*Pass, *corev1.Pod, error) bool

	// Completed is called after this process has stored a run's completion. It must not change the run. It is not called
	// if the response to that write is lost, so use it only for metrics.
	Completed func(*crds.TaskRun)
}

// An Action is a feature's own step in a plan. If replan is true, the rest of the plan is dropped.
type Action interface {
	planner.Action
	Perform(context.Context, *Pass) (replan bool, err error)
}

// DryRun returns a Pass for a run that does not exist. The caller may observe and plan, but not act.
func (r *Reconciler) DryRun(run *crds.TaskRun) *Pass {
	p := r.newPass(runKey(run))
	p.Run, p.DryRun, p.store = run, true, &runStore{}
	return p
}

// BeforePodStarts calls that hook of each feature, in order. It stops at the first that fails or needs a new plan.
func (p *Pass) BeforePodStarts(ctx context.Context, pod *corev1.Pod) (replan bool, err error) {
	for _, f := range p.r.features {
		if f.BeforePodStarts != nil {
			if replan, err := f.BeforePodStarts(ctx, p, pod); replan || err != nil {
				return replan, err
			}
		}
	}
	return false, nil
}

// Named returns the key of an object in the run's namespace.
func (p *Pass) Named(name string) types.NamespacedName {
	return types.NamespacedName{Namespace: p.Key.Namespace, Name: name}
}

// Warn says that something had no effect. The run's next status write stores the warning.
func (p *Pass) Warn(reason runwarning.Reason, message string) {
	if p.DryRun {
		return
	}
	if w, keep := p.r.runClient.Warn(p.Run, reason, message); keep {
		p.store.updateActiveState(p.Key, func(a *activeRun) { a.warnings = a.warnings.With(w) })
	}
}

// WrotePod makes the next reconcile wait until the pod cache has this resource version.
func (p *Pass) WrotePod(version string) { p.r.parts.Gate.Wrote(p.Key, p.r.parts.Caches.Pods, version) }

// CheckStillActive returns a Conflict if the run has completed or was deleted since this reconcile read it.
func (p *Pass) CheckStillActive() error { return p.r.inFlight.Check(p.Key, p.Run.UID) }

// SyncMemory adds what the reconciler remembers to the observation.
func (p *Pass) SyncMemory() { p.store.syncObservation(p.Key, p) }

// Keep adds a note to Kept, for this reconcile and for later ones while the run has a pod.
func (p *Pass) Keep(note any) {
	p.Kept.Put(note)
	p.store.updateActiveState(p.Key, func(a *activeRun) { a.kept = p.Kept })
}
