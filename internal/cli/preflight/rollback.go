package preflight

import (
	"context"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/controller/config"
	"millrace/internal/engine/rerunplan"
)

const (
	firstRelease = "0.1.0"
	// releaseWithoutControls predates parallelism limits. It treats a matrix as fully started once status.childReferences lists any of its children.
	releaseWithoutControls = "0.2.0"
	// releaseWithOlderLayers can finish any run that the current release started, unless the run keeps its workspace files in a registry.
	releaseWithOlderLayers = "0.4.0"
	// releaseWithoutSharedPins has all modes of the current release. It lacks shared pins, and one value of the prestart annotation.
	releaseWithoutSharedPins = "0.5.0"
	// releaseWithSharedPins and the releases after it have all modes of the current release.
	releaseWithSharedPins = "0.6.0"
)

// RollbackReleases returns the releases that Options.RollbackTo accepts, oldest first.
func RollbackReleases() []string {
	return []string{firstRelease, releaseWithoutControls, "0.3.0", releaseWithOlderLayers, releaseWithoutSharedPins, releaseWithSharedPins, "0.7.0", "0.8.0"}
}

func hasSharedPins(release string) bool {
	return slices.Index(RollbackReleases(), release) >= slices.Index(RollbackReleases(), releaseWithSharedPins)
}

// A rollbackRun has the fields of a TaskRun or PipelineRun that decide whether it blocks a rollback.
type rollbackRun struct {
	metav1.ObjectMeta `json:"metadata"`

	Status struct {
		CompletionTime *metav1.Time
		Annotations    map[string]string
		PipelineSpec   *struct{ Tasks, Finally []rollbackTask }
	}
}

type rollbackTask struct {
	Matrix               *struct{}
	Artifacts            *struct{}
	TaskRef, PipelineRef struct{ Resolver string }
}

// checkRollback adds a blocker for each unfinished run that the older release would mishandle. It also adds one if the
// controller runs in a mode that the older release lacks.
func (c *checker) checkRollback(ctx context.Context) {
	c.report.RollbackTo = c.RollbackTo
	readsPins := hasSharedPins(c.RollbackTo)
	labelledRuns := false
	check := func(kind, resource string) {
		forEachObject(ctx, c, "/apis/"+crds.APIVersion+"/"+resource, "", func(run *rollbackRun) {
			c.report.Checked[kind]++
			labelledRuns = labelledRuns || run.Labels[crds.LabelEngine] != ""
			if problem := run.problemIn(c.RollbackTo); problem != "" {
				c.report.addFinding(Blocker, kind+" "+run.Namespace+"/"+run.Name, problem, "wait for these runs or cancel them, then run this check again")
			} else if !readsPins && run.needsPins() {
				c.report.addFinding(Warning, kind+" "+run.Namespace+"/"+run.Name,
					c.RollbackTo+" cannot read shared pins, so later tasks would fetch their remote definitions again",
					"wait for these runs if their definitions come from a branch or tag that may change")
			}
		})
	}
	check(crds.KindPipelineRun, crds.ResourcePipelineRuns)
	if c.RollbackTo == firstRelease {
		check(crds.KindTaskRun, crds.ResourceTaskRuns)
	}
	if c.RollbackTo == releaseWithoutSharedPins || readsPins {
		return
	}
	// The Deployments show Millrace's mode. Failing to list them is a blocker only if a run has crds.LabelEngine, a sign that Millrace runs beside Tekton.
	unreadable := impact{warns: allSteps}
	if labelledRuns {
		unreadable.blocks = allSteps
	}
	c.findWorkloads(ctx, "Deployment", unreadable)
	if c.millrace != nil && c.millrace.mode() != config.ModeFull {
		c.report.addFinding(Blocker, c.millrace.String(), c.RollbackTo+" lacks the mode "+c.millrace.mode()+", and would reconcile Tekton's runs too",
			"stay on this release, or replace Tekton first; millrace preflight prints the commands")
	}
}

// problemIn describes how the given older release would mishandle the run, or returns "".
func (r *rollbackRun) problemIn(release string) string {
	switch {
	case r.Status.CompletionTime != nil:
		return ""
	case r.hasTask(func(t rollbackTask) bool { return t.Artifacts != nil }):
		return release + " would not wait for the tasks that artifact bindings name"
	case r.Status.Annotations[crds.StatusNamedMatrices] != "":
		return release + " expects numbers in the names of a matrix's runs, and can run a combination twice"
	case hasSharedPins(release):
		return ""
	case r.Annotations[crds.AnnotationPrestart] == crds.PrestartSharedFiles:
		return release + " does not support " + crds.AnnotationPrestart + ": " + crds.PrestartSharedFiles
	case release == releaseWithoutSharedPins,
		release == releaseWithOlderLayers && !slices.Contains(r.annotationKeys(), crds.AnnotationWorkspaceInputs):
		return ""
	case release == releaseWithOlderLayers:
		return release + " cannot read every newer workspace layer, and would ignore lost files and the settings for TLS"
	case release == firstRelease:
		return release + " cannot start or stop newer sidecars, and names some matrix children differently"
	case release == releaseWithoutControls && r.mayHaveIncompleteMatrix():
		return release + " would report a partly started matrix as succeeded, and run the tasks after it"
	case release == releaseWithoutControls && r.reusesFailure():
		return release + " would report an ignored failure that a rerun reuses as succeeded"
	case slices.Contains(r.annotationKeys(), crds.AnnotationWorkspaceInputs):
		return release + " would give later tasks empty workspaces, because their files are in a registry"
	case r.hasBindingDefaults():
		return release + " would not substitute a Pipeline's default in the workspace bindings of existing children"
	case r.Annotations[crds.AnnotationPrestart] == "true":
		return release + " may not adopt or delete the pods that this release prestarts"
	default:
		return ""
	}
}

// hasTask reports whether the run has started, and has a pipeline task that matches.
func (r *rollbackRun) hasTask(matches func(rollbackTask) bool) bool {
	spec := r.Status.PipelineSpec
	return spec != nil && slices.ContainsFunc(slices.Concat(spec.Tasks, spec.Finally), matches)
}

func (r *rollbackRun) needsPins() bool {
	return r.Status.CompletionTime == nil && r.hasTask(func(t rollbackTask) bool { return t.TaskRef.Resolver+t.PipelineRef.Resolver != "" })
}

// mayHaveIncompleteMatrix reports whether the run may have a matrix with only some of its children created. A matrix that has
// not started counts too, because it can start before the rollback is complete.
func (r *rollbackRun) mayHaveIncompleteMatrix() bool {
	if spec := r.Status.PipelineSpec; spec != nil &&
		!slices.ContainsFunc(slices.Concat(spec.Tasks, spec.Finally), func(t rollbackTask) bool { return t.Matrix != nil }) {
		return false
	}
	return slices.ContainsFunc(r.annotationKeys(), func(key string) bool {
		return key == crds.AnnotationMaxParallel || key == crds.AnnotationMatrixMaxParallel ||
			strings.HasPrefix(key, crds.StatusCombinations) || strings.HasPrefix(key, crds.StatusRejected)
	})
}

// hasBindingDefaults reports whether the run records a Pipeline's param defaults for use in workspace bindings. It matches by prefix,
// because a child run has the exact annotation key, but its parent has longer keys in status.annotations.
func (r *rollbackRun) hasBindingDefaults() bool {
	return slices.ContainsFunc(r.annotationKeys(), func(key string) bool { return strings.HasPrefix(key, crds.AnnotationBindingDefaults) })
}

func (r *rollbackRun) annotationKeys() []string {
	return slices.AppendSeq(slices.Collect(maps.Keys(r.Annotations)), maps.Keys(r.Status.Annotations))
}

func (r *rollbackRun) reusesFailure() bool {
	// The plan lists the child runs that a rerun reuses. An unreadable plan fails the run in every release, so that error does not block a rollback.
	plan, _ := rerunplan.Stored(&crds.PipelineRun{Status: crds.PipelineRunStatus{Annotations: r.Status.Annotations}})
	for _, children := range plan.Reused {
		if slices.ContainsFunc(children, func(c rerunplan.Child) bool { return c.Failed }) {
			return true
		}
	}
	return false
}
