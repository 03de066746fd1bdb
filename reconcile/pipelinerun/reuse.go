package pipelinerun

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/base/pac"
	"millrace/internal/origin"
	"millrace/reconcile/call"
	"millrace/reconcile/concurrency"
	"millrace/reconcile/internal/registryworkspaces"
	"millrace/reconcile/pipelinerun/internal/expand"
	"millrace/reconcile/pipelinerun/internal/planner"
	"millrace/reconcile/rerun"
)

// This file implements crds.AnnotationReuseKey. It differs from a rerun in three ways. The run executes its own pipeline
// and not a copy. Any obstacle makes it run every task instead of failing. No other run continues the same source.

// findReuse answers the planner's query. It reads from the API server, because a stale cache could hide a newer run.
func (r rerunSourceLoader) findReuse(ctx context.Context, o *observation, q *planner.ReuseQuery) (*planner.Reuse, error) {
	reuse := &planner.Reuse{Annotations: map[string]string{}}
	switch {
	case r.parts.Reuse == nil || r.parts.Objects == nil:
		return reuseNothing(reuse, "this controller has no ReuseClient or ObjectClient"), nil
	case strings.TrimSpace(q.Key) == "" || expand.HasVariables(q.Key) || hasPlaceholder(q.Key) || q.Key == "true" || q.Key == "false":
		return reuseNothing(reuse, fmt.Sprintf("%s is %.100q: use the commit, as text or from a string param", crds.AnnotationReuseKey, q.Key)), nil
	}
	inputs := readInputs(ctx, r.definitions, o, q)
	switch {
	case inputs.err != nil || len(inputs.pending) > 0:
		return &planner.Reuse{Pending: inputs.pending}, inputs.err
	case inputs.problem != "":
		return reuseNothing(reuse, inputs.problem), nil
	}
	stored, err := json.Marshal(inputs.digests)
	if err != nil {
		return nil, err
	}
	reuse.Label, reuse.Annotations[crds.StatusReuseInputs] = inputs.digests[keyInput], string(stored)
	source, err := r.latestWithKey(ctx, o.Run.Namespace, reuse.Label)
	if source == nil {
		return reuse, err
	}
	if pac.AsksForFullRun(o.Run) {
		return reuseNothing(reuse, "the comment /test runs every task"), nil
	}
	problem := sourceProblem(o, source, inputs.digests)
	if problem == "" {
		problem, err = r.continueFrom(ctx, o, source, reuse)
	}
	if problem != "" {
		reuseNothing(reuse, fmt.Sprintf("cannot continue PipelineRun %q: %s", source.Name, strings.TrimSuffix(problem, rerun.RerunAll)))
	}
	return reuse, err
}

// hasPlaceholder reports whether a key has another program's variable, which that program has not replaced.
func hasPlaceholder(key string) bool {
	return strings.Contains(key, "${") || strings.Contains(key, "{{")
}

// reuseNothing makes the run execute every task, and records why. A later run can still continue it.
func reuseNothing(reuse *planner.Reuse, why string) *planner.Reuse {
	maps.DeleteFunc(reuse.Annotations, func(name, _ string) bool { return name != crds.StatusReuseInputs })
	reuse.Annotations[crds.StatusNotReused], reuse.Reserve = why, nil
	return reuse
}

// latestWithKey returns the run with this key that completed last, or nil. Anyone can set the label, so only the status counts.
func (r rerunSourceLoader) latestWithKey(ctx context.Context, namespace, key string) (latest *crds.PipelineRun, _ error) {
	runs, err := r.parts.Reuse.SelectPipelineRuns(ctx, namespace, crds.LabelReuse+"="+key)
	if err != nil && !errors.As(err, new(*call.UnreadableError)) {
		return nil, fmt.Errorf("list the PipelineRuns with the same reuse key: %w", err)
	}
	for i := range runs {
		run := &runs[i]
		if !run.IsDone() || run.Status.CompletionTime == nil || storedInputs(run)[keyInput] != key {
			continue
		}
		// Times have whole seconds. Within one second, a run that has been continued is the older one.
		if latest == nil || cmp.Or(run.Status.CompletionTime.Compare(latest.Status.CompletionTime.Time), len(continuedBy(latest))) > 0 {
			latest = run
		}
	}
	return latest, nil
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
func sourceProblem(o *observation, source *crds.PipelineRun, inputs map[string]string) string {
	if !source.IsFailed() {
		return "it succeeded"
	}
	if own, earlier := o.Origin(), origin.Of(source, source.Status.Annotations); !own.SameTrust(earlier) {
		return fmt.Sprintf("its origin is %q, and this run's is %q", earlier, own)
	}
	if names := differingInputs(inputs, storedInputs(source)); len(names) > 0 {
		return "it differs in " + rerun.List(names)
	}
	if name, uid, ok := strings.Cut(continuedBy(source), "/"); ok && types.UID(uid) != o.Run.UID {
		return fmt.Sprintf("PipelineRun %q has already continued it", name)
	}
	if problems, _ := crds.WorkspaceProblemsOf(source.Status.Annotations); problems.Failure != "" && rerun.IsRerun(source) {
		return "its reused workspace files may be gone"
	}
	return ""
}

// continueFrom records in reuse what the run takes from source.
func (r rerunSourceLoader) continueFrom(ctx context.Context, o *observation, source *crds.PipelineRun, reuse *planner.Reuse) (problem string, _ error) {
	if err := rerun.Check(source); err != nil {
		return err.Error(), nil //nolint:nilerr // the run executes every task instead
	}
	snapshot := &planner.Snapshot{Annotations: reuse.Annotations}
	get := r.newChildGetter(ctx, source.Namespace)
	plan, problem, err := r.decide(ctx, o, source, get, snapshot)
	switch {
	case problem != "" || err != nil:
		return problem, err
	case len(plan.Reused) == 0:
		return "it has no succeeded task to reuse", nil
	case onlyJudgesIgnoredFailures(source, plan):
		return "its finally tasks would only see its ignored failures again", nil
	case slices.ContainsFunc(snapshot.Claims, func(claim *metav1.PartialObjectMetadata) bool { return hasLaterOwner(claim, source, o.Run) }):
		return "a rerun has used its PVC", nil
	}
	if problem, err := (fileCheck{source, snapshot.Claims, o.config.PodTemplate, get}).problem(plan); problem != "" || err != nil {
		return problem, err
	}
	if r.registryLacksFiles(ctx, source, plan) {
		return "the registry no longer has its workspace files", nil
	}
	annotations, err := rerun.Annotations(source, plan, concurrency.Strip)
	if err != nil {
		return "", err
	}
	delete(annotations, crds.StatusSourcePipeline)
	annotations[crds.StatusReused] = replaceGitSecret(source, annotations[crds.StatusReused], gitSecret(o.Run)) // a result can name the Secret
	annotations[crds.StatusContinues] = source.Name
	maps.Copy(reuse.Annotations, annotations)
	reuse.Reserve = &planner.ReserveSource{Source: source, Claims: snapshot.Claims}
	return "", nil
}

// onlyJudgesIgnoredFailures reports whether plan reuses a failure and runs only finally tasks. If they check that failure, no retest could pass.
func onlyJudgesIgnoredFailures(source *crds.PipelineRun, plan rerun.Plan) (reusesFailure bool) {
	for _, step := range plan.Steps[:len(source.Status.PipelineSpec.Tasks)] {
		if step.Action == rerun.Run || step.Action == rerun.Repeat {
			return false
		}
		reusesFailure = reusesFailure || slices.ContainsFunc(plan.Reused[step.Task], func(c rerun.Child) bool { return c.Failed })
	}
	return reusesFailure
}

// hasLaterOwner reports whether a PipelineRun other than run became an owner of the PVC after source did.
func hasLaterOwner(claim *metav1.PartialObjectMetadata, source, run *crds.PipelineRun) bool {
	i := slices.IndexFunc(claim.OwnerReferences, func(o metav1.OwnerReference) bool { return o.UID == source.UID })
	return slices.ContainsFunc(claim.OwnerReferences[i+1:], func(o metav1.OwnerReference) bool { return o.Kind == crds.KindPipelineRun && o.UID != run.UID })
}

func (r rerunSourceLoader) registryLacksFiles(ctx context.Context, source *crds.PipelineRun, plan rerun.Plan) bool {
	var digests []string
	for _, children := range plan.Reused {
		for _, child := range children {
			outputs, _ := registryworkspaces.OutputsIn(child.Results)
			for _, ofWorkspace := range outputs {
				digests = append(digests, ofWorkspace...)
			}
		}
	}
	slices.Sort(digests)
	return len(digests) > 0 && r.parts.RegistryLacks != nil && r.parts.RegistryLacks(ctx, source, slices.Compact(digests))
}

// reserveSource performs the action. The patch has a resourceVersion, so only one of two simultaneous runs succeeds.
// Otherwise both would write to the same PVC.
func (r *Reconciler) reserveSource(ctx context.Context, o *observation, a planner.ReserveSource) (err error) {
	if continuedBy(a.Source) == "" {
		patch := fmt.Appendf(nil, `{"metadata":{"resourceVersion":%q,"annotations":{%q:"%s/%s/%s"}}}`,
			a.Source.ResourceVersion, crds.AnnotationContinuedBy, a.Source.UID, o.Run.Name, o.Run.UID)
		_, err = r.parts.Client.PatchPipelineRun(ctx, types.NamespacedName{Namespace: a.Source.Namespace, Name: a.Source.Name}, patch)
	}
	for _, claim := range a.Claims {
		if err == nil && planner.NeedsOwner(claim, o.Run) {
			err = r.pvcsAndAssistants.addOwner(ctx, claim, o.Run)
		}
	}
	switch {
	case err == nil:
		o.Reuse.Reserve = nil
	case apierrors.IsConflict(err):
		o.Reuse = nil // decide again
	case call.IsAnswer(err) && !apierrors.IsUnauthorized(err):
		reuseNothing(o.Reuse, fmt.Sprintf("cannot continue PipelineRun %q: %v", a.Source.Name, err))
	default:
		return err
	}
	return nil
}
