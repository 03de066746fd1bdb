package rerunplan

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/api/graph"
	"millrace/internal/base/collect"
	"millrace/internal/engine/pipelinerun/runinfo"
)

// An execution is a child run that has worked for a task of the source run, at any depth of nested pipelines.
// [Verify] reads these and not the definitions, because only a child run shows every volume that it had.
type execution struct {
	task   *graph.Node // in the source run's own pipeline
	reused bool
	// verified is true if an earlier run made it, and the source run has reused it. The source run has then checked it.
	verified bool

	name       string            // its kind and name, for messages
	deleted    bool              // it is gone, so the fields below are unknown
	taskRun    *crds.TaskRun     // nil for another kind
	nested     *crds.PipelineRun // nil for another kind; each of its children is an execution too
	volumes    []volume
	start, end time.Time // zero if unknown
}

// readExecutions returns the executions of the source run, and those of earlier runs that it has reused.
func (v *verifier) readExecutions() (all []execution, _ error) {
	earlier, err := Stored(v.source)
	if err != nil {
		return nil, UnavailableError(err.Error() + RerunAll)
	}
	for i := range v.graph.Nodes {
		t := &v.graph.Nodes[i]
		refs := collect.Filter(v.source.Status.ChildReferences, func(r crds.ChildStatusReference) bool { return r.PipelineTaskName == t.Name })
		own := len(refs)
		for _, child := range earlier.Reused[t.Name] {
			refs = append(refs, crds.ChildStatusReference{Kind: childKind(t), Name: child.Name})
		}
		for j, ref := range refs {
			e := execution{task: t, reused: slices.ContainsFunc(v.plan.Reused[t.Name], func(c Child) bool { return c.Name == ref.Name })}
			if e.verified = e.reused && j >= own; e.verified { // it may be deleted by now
				all = append(all, e)
			} else if all, err = v.appendExecutions(all, e, ref); err != nil {
				return nil, err
			}
		}
	}
	return all, nil
}

func childKind(t *graph.Node) string {
	switch {
	case t.PipelineRef != nil || t.PipelineSpec != nil:
		return crds.KindPipelineRun
	case runinfo.IsCustomTask(t.PipelineTask):
		return crds.KindCustomRun
	default:
		return crds.KindTaskRun
	}
}

// appendExecutions completes e from a child run, and appends it. For a nested pipeline, it also appends one for each of its children.
func (v *verifier) appendExecutions(all []execution, e execution, ref crds.ChildStatusReference) ([]execution, error) {
	e.name = fmt.Sprintf("%s %q", ref.Kind, ref.Name)
	child, err := v.Child(ref.Kind, ref.Name)
	if err != nil {
		return nil, fmt.Errorf("get %s: %w", e.name, err)
	}
	switch run := cmp.Or(child, &Record{}).Object.(type) {
	case *crds.PipelineRun:
		for _, inner := range run.Status.ChildReferences {
			if all, err = v.appendExecutions(all, e, inner); err != nil {
				return nil, err
			}
		}
		if e.nested = run; !run.IsDone() { // it may yet start a task
			e.volumes = []volume{{description: "the volumes of " + e.name, unknown: true}}
		}
	case *crds.TaskRun:
		e.taskRun, e.volumes = run, volumesOf(run, v.PodTemplate)
		e.start, e.end = timeOf(attemptsOf(run)[0].StartTime), timeOf(run.Status.CompletionTime)
	case *crds.CustomRun:
		for _, b := range run.Spec.Workspaces {
			e.volumes = append(e.volumes, boundVolume(b))
		}
		e.start, e.end = run.CreationTimestamp.Time, timeOf(run.Status.CompletionTime)
	default:
		e.deleted = true
	}
	return append(all, e), nil
}

func attemptsOf(run *crds.TaskRun) []crds.TaskRunStatus {
	return append(slices.Clip(run.Status.RetriesStatus), run.Status)
}

func timeOf(t *metav1.Time) time.Time { return cmp.Or(t, &metav1.Time{}).Time }

// views returns the volumes through which e may have reached a PVC.
func (e execution) views(c ownClaim) []volume {
	if e.deleted || e.verified {
		return c.viewsOf(e.task)
	}
	return collect.Filter(e.volumes, func(v volume) bool { return v.mayBeClaim(c.Name) })
}
