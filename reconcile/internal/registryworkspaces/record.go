package registryworkspaces

import (
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
)

// A Record holds the workspace problems of a completed child run. Lost lists only the changes that the child itself lost.
// Inherited lists those that it started without, which a rerun can repair even if it reuses the child.
type Record struct {
	crds.WorkspaceProblems

	Inherited []crds.LostFiles `json:"inherited,omitempty"`
}

// RecordOf returns the workspace problems of a completed TaskRun or nested PipelineRun. ok is false if the run uses
// no registry. It is also false for a PipelineRun that has children but stored no workspace problems in its status.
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

// DescribeFailure returns a message if a child run has a workspace problem that must fail its PipelineRun, and otherwise "".
// Set `interrupted` if the child was cancelled but its parent was not. An unfinished pull or push is then not a failure.
func (r Record) DescribeFailure(task string, interrupted bool) string {
	switch {
	case r.Failure != "" && !interrupted:
		return fmt.Sprintf("task %q: %s", task, r.Failure)
	case r.Incomplete != "":
		return fmt.Sprintf("task %q ran on incomplete files, so the run cannot succeed: %s", task, r.Incomplete)
	default:
		return ""
	}
}

// inferProblems reconstructs the workspace problems of a failed TaskRun from its attempts. It is needed for runs that an older
// Millrace release executed. That release recorded no problems, only the digests of a successful push.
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
			p.Lost = Lose(Author(run), condition.Message, registry, boundPaths(run, registry))
		}
	}
	return p
}

// completedItsPush reports whether a failed attempt finished pushing its files. The digests in its status do not always show that,
// because an attempt that changed no file has the same digests as the previous attempt.
func completedItsPush(attempt crds.TaskRunStatus, condition crds.Condition) bool {
	stepFailed := condition.Reason == string(crds.TaskRunReasonStepFailed) ||
		condition.Reason == string(crds.TaskRunReasonFailureIgnored) && strings.HasPrefix(condition.Message, `"step-`)
	return stepFailed && !strings.Contains(condition.Message, "were not passed on") && !slices.ContainsFunc(attempt.Steps, func(s crds.StepState) bool {
		return s.Terminated == nil || s.Terminated.Reason != "Completed" && s.Terminated.Reason != "Error"
	})
}

// startedItsSteps reports whether any step may have run its command. Commands run only after all step containers have started.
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

// boundPaths returns the subPaths that a TaskRun binds in registry workspaces. It omits workspaces that the Task declares read-only.
func boundPaths(run *crds.TaskRun, registry crds.RegistryWorkspaces) Paths {
	paths := Paths{}
	for _, b := range run.Spec.Workspaces {
		if w := registry.Find(b.Name); w != nil && !isReadOnly(run.Status.TaskSpec, b.Name) {
			paths[w.Name] = append(paths[w.Name], volumePath(b.SubPath))
		}
	}
	return paths
}
