package workspacefiles

import (
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
)

// A Record holds the problems of a completed child run. Lost has only the child's own losses, because a rerun may reuse
// the child and repair the inherited ones.
type Record struct {
	crds.WorkspaceProblems

	Inherited []crds.LostFiles `json:"inherited,omitempty"`
}

// RecordOf returns the problems of a completed TaskRun or nested PipelineRun. ok is false if the run uses no registry, or
// is a PipelineRun that has children and did not record its problems.
func RecordOf(run metav1.Object) (r Record, ok bool) {
	registry, _ := crds.RegistryWorkspacesOf(run.GetAnnotations(), nil)
	if _, assigned := run.GetAnnotations()[crds.AnnotationWorkspaceInputs]; !assigned || len(registry.Workspaces) == 0 {
		return r, assigned
	}
	switch run := run.(type) {
	case *crds.TaskRun:
		if r.WorkspaceProblems, ok = crds.WorkspaceProblemsOf(run.Status.Annotations); !ok && run.IsFailed() {
			r.WorkspaceProblems = inferProblems(run, registry)
		}
		ok = true
	case *crds.PipelineRun:
		r.WorkspaceProblems, ok = crds.WorkspaceProblemsOf(run.Status.Annotations)
		ok = ok || len(run.Status.ChildReferences) == 0
	}
	r.Inherited = registry.Lost
	r.Lost = slices.DeleteFunc(r.Lost, func(lost crds.LostFiles) bool {
		return slices.ContainsFunc(r.Inherited, func(other crds.LostFiles) bool { return other.Task == lost.Task && covers(other, lost) })
	})
	return r, ok
}

// inferProblems handles a failed TaskRun of an older release, which recorded only the outputs of a successful push.
func inferProblems(run *crds.TaskRun, registry crds.RegistryWorkspaces) (p crds.WorkspaceProblems) {
	final := run.Succeeded()
	ignoredPull := final.Reason == string(crds.TaskRunReasonFailureIgnored) && strings.HasPrefix(final.Message, `workspace "`)
	if crds.IsWorkspaceFailure(final.Reason) || ignoredPull {
		p.Failure = final.Message
	}
	outputs := ""
	for _, attempt := range append(slices.Clip(run.Status.RetriesStatus), run.Status) {
		previous := outputs
		outputs = attempt.Annotations[crds.StatusWorkspaceOutputs]
		condition, _ := attempt.Conditions.Get(crds.ConditionSucceeded)
		switch {
		case outputs != previous, outputs != "" && completedItsPush(attempt, condition):
			p.Lost = nil
		case startedItsSteps(attempt, condition):
			p.Lost = Lose(Author(run), condition.Message, registry, writablePaths(run, registry))
		}
	}
	return p
}

// completedItsPush recognizes an attempt that pushed no changes, and so kept the outputs of the one before it.
func completedItsPush(attempt crds.TaskRunStatus, condition crds.Condition) bool {
	stepFailed := condition.Reason == string(crds.TaskRunReasonStepFailed) ||
		condition.Reason == string(crds.TaskRunReasonFailureIgnored) && strings.HasPrefix(condition.Message, `"step-`)
	return stepFailed && !strings.Contains(condition.Message, "were not passed on") && !slices.ContainsFunc(attempt.Steps, func(s crds.StepState) bool {
		return s.Terminated == nil || s.Terminated.Reason != "Completed" && s.Terminated.Reason != "Error"
	})
}

// startedItsSteps reports whether a command may have run. None does until every step's container has started.
func startedItsSteps(attempt crds.TaskRunStatus, condition crds.Condition) bool {
	started := func(s crds.StepState) bool { return s.Terminated != nil && s.Terminated.StartedAt.Unix() > 0 }
	switch crds.TaskRunReason(condition.Reason) {
	case crds.TaskRunReasonPodDeleted:
		return true
	case crds.TaskRunReasonImagePullFailed, crds.TaskRunReasonCreateContainerConfigError, crds.TaskRunReasonPodCreationFailed:
		return false
	default:
		return slices.ContainsFunc(attempt.Steps, started)
	}
}

func writablePaths(run *crds.TaskRun, registry crds.RegistryWorkspaces) map[string][]string {
	paths := map[string][]string{}
	for _, b := range run.Spec.Workspaces {
		if w := registry.Find(b.Name); w != nil && !IsReadOnly(run.Status.TaskSpec, b.Name) {
			paths[w.Name] = append(paths[w.Name], Path(b.SubPath))
		}
	}
	return paths
}

// IsReadOnly reports whether a task declares a workspace as read-only. spec may be nil.
func IsReadOnly(spec *crds.TaskSpec, workspace string) bool {
	return spec != nil && slices.ContainsFunc(spec.Workspaces, func(d crds.WorkspaceDeclaration) bool { return d.Name == workspace && d.ReadOnly })
}
