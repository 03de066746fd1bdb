package rerun

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/base/notes"
	"millrace/internal/engine/pipelinerun/expand"
	"millrace/internal/engine/pipelinerun/failure"
	"millrace/internal/engine/pipelinerun/planner"
	"millrace/internal/engine/pipelinerun/runinfo"
	"millrace/internal/engine/rerunplan"
	"millrace/internal/engine/resolution"
	"millrace/internal/formats/origin"
	"millrace/internal/formats/pac"
	"millrace/internal/formats/runwarning"
)

// This file implements crds.AnnotationReuseKey. A retest differs from a rerun in four ways. It reuses only the tasks in
// crds.AnnotationReusableTasks. It has its own name and UID in the context variables. If its source is unavailable, it runs
// every task instead of failing. No other run continues the same source.

// A query asks which earlier run a starting run with crds.AnnotationReuseKey can continue.
type query struct {
	Key      string
	Reusable []string           // the names of tasks
	Run      *crds.PipelineRun  // with its inherited metadata and its substituted pipeline
	Pipeline *crds.PipelineSpec // as its author wrote it

	filesAreGone FilesAreGone
}

func (query) String() string { return "find the latest run with the same reuse key" }

// An answer is the note for a query. It is stored by the status write that starts the run, so a crash cannot leave half of it.
type answer struct {
	Pending        []resolution.Outcome // definitions that a resolver is still fetching; if there are any, no other field is set
	Annotations    map[string]string    // for the run's status
	NothingToReuse bool                 // every task runs, as the user expects: the earlier run has no work to reuse, or the user has asked for that
	Reserve        *reserveSource       // nil if every task runs, and once the action has succeeded
}

// reserveSource makes a run the only one that continues Source, and an owner of the PVCs of Source.
type reserveSource struct {
	Source *crds.PipelineRun
	Claims []*metav1.PartialObjectMetadata
}

func (a reserveSource) String() string { return "reserve PipelineRun " + a.Source.Name }

func storeAnswer(p *planner.Planner, started *crds.PipelineRun) *failure.Failure {
	if a := notes.Get[*answer](p.Notes); a != nil {
		maps.Copy(started.Status.Annotations, a.Annotations)
		if why := a.Annotations[crds.StatusNotReused]; why != "" && !a.NothingToReuse {
			started.Status.Annotations = runwarning.Add(started.Status.Annotations, notReused(why))
		}
	}
	return nil
}

func notReused(why string) runwarning.Warning {
	return runwarning.Warning{Reason: runwarning.NotReused, Message: "every task runs: " + why}
}

// prepareReuse plans what a run with a reuse key needs before it starts.
func prepareReuse(p *planner.Planner, q query) (planner.Plan, bool) {
	switch a := notes.Get[*answer](p.Notes); {
	case q.Run.Annotations[crds.AnnotationReuseKey] == "", len(q.Reusable) == 0, runinfo.IsNested(p.Run):
		return planner.Plan{}, false
	case rerunplan.IsRerun(p.Run), p.Run.Status.Annotations[crds.StatusNotReused] != "": // crds.AnnotationRerunOf has decided
		return planner.Plan{}, false
	// No key describes uploaded files. A run that already has children was started by Tekton.
	case p.Run.Annotations[crds.AnnotationLocalSource] != "", len(p.Children) > 0:
		return planner.Plan{}, false
	case a == nil:
		return planner.Plan{Why: "the run has a reuse key", Lookup: q}, true
	case len(a.Pending) > 0:
		return p.AwaitResolver(crds.PipelineRunReasonResolvingTaskRef, "definitions to compare", a.Pending...), true
	case a.Reserve == nil:
		return planner.Plan{}, false
	case !p.Confirmed:
		return planner.Plan{Why: "the run may have started already", Confirm: true}, true
	default:
		return planner.Plan{Why: "the run continues an earlier one", Actions: []planner.Action{*a.Reserve}}, true
	}
}

// commitHash matches the full hash of a git commit, and a longer digest. A shortened hash looks too much like a date or a build number.
var commitHash = regexp.MustCompile(`[[:xdigit:]]{40}`)

// identifiesCommit reports whether a key has a commit, and no variable that Millrace or another program has failed to replace.
func identifiesCommit(key string) bool {
	hasVariable := expand.HasVariables(key) || strings.Contains(key, "${") || strings.Contains(key, "{{")
	return commitHash.MatchString(key) && !hasVariable
}

// reuseNothing makes the run execute every task, and records why. A later run can still continue it.
func reuseNothing(reuse *answer, why string) *answer {
	maps.DeleteFunc(reuse.Annotations, func(name, _ string) bool { return name != crds.StatusReuseInputs })
	reuse.Annotations[crds.StatusNotReused], reuse.Reserve = why, nil
	return reuse
}

// continuedBy returns NAME/UID of the run that has reserved source, or "".
func continuedBy(source *crds.PipelineRun) string {
	// A copy of a run has the annotation too, with the original's UID.
	if successor, ok := strings.CutPrefix(source.Annotations[crds.AnnotationContinuedBy], string(source.UID)+"/"); ok {
		return successor
	}
	return ""
}

// sourceProblem returns why a run cannot continue source, as far as the two objects show, or "".
func sourceProblem(o *planner.Observation, source *crds.PipelineRun, inputs map[string]string) string {
	if !source.IsFailed() {
		return "it succeeded"
	}
	if own, earlier := o.Origin(), origin.Of(source, source.Status.Annotations); !own.SameTrust(earlier) {
		return fmt.Sprintf("its origin is %q, and this run's is %q", earlier, own)
	}
	if names := differingInputs(inputs, storedInputs(source)); len(names) > 0 {
		return "it differs in " + collect.List(names)
	}
	if name, uid, ok := strings.Cut(continuedBy(source), "/"); ok && types.UID(uid) != o.Run.UID {
		return fmt.Sprintf("PipelineRun %q has already continued it", name)
	}
	if problems, _ := crds.WorkspaceProblemsOf(source.Status.Annotations); problems.Failure != "" && rerunplan.IsRerun(source) {
		return "its reused workspace files may be gone"
	}
	return ""
}

// whyNoRetest returns the reason if the run's creator has asked for a fresh run, or else "".
func whyNoRetest(run *crds.PipelineRun) string {
	isJob := func(owner metav1.OwnerReference) bool { return strings.HasPrefix(owner.APIVersion, "batch/") }
	switch {
	case pac.AsksForFullRun(run):
		return "the comment /test runs every task"
	case run.Annotations[pac.EventType] == pac.Incoming:
		return "a run from an incoming webhook is not a retest"
	case slices.ContainsFunc(run.OwnerReferences, isJob):
		return "a run of a CronJob or a Job is not a retest"
	default:
		return ""
	}
}
