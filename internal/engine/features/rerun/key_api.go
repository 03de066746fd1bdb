package rerun

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"millrace/crds"
	"millrace/internal/base/notes"
	"millrace/internal/engine/pipelinerun"
	"millrace/internal/engine/rerunplan"
	"millrace/internal/formats/pac"
	"millrace/reconcile/call"
)

// FilesAreGone reports whether files that the results of source's children refer to are known to be missing.
type FilesAreGone func(ctx context.Context, source *crds.PipelineRun, results [][]crds.TaskRunResult) bool

func (q query) Perform(ctx context.Context, p *pipelinerun.Pass) (replan bool, _ error) {
	a, err := loader{p}.findReuse(ctx, &q)
	p.Notes.Put(a)
	return true, err
}

// findReuse answers the planner's query. It reads from the API server, because a stale cache could hide a newer run.
func (r loader) findReuse(ctx context.Context, q *query) (*answer, error) {
	reuse := &answer{Annotations: map[string]string{}}
	if !identifiesCommit(q.Key) {
		const advice = "use the full hash of the commit, as text or from a string param"
		return reuseNothing(reuse, fmt.Sprintf("%s is %.100q: %s", crds.AnnotationReuseKey, q.Key, advice)), nil
	}
	inputs := readInputs(ctx, r.Pass, q)
	switch {
	case inputs.err != nil || len(inputs.pending) > 0:
		return &answer{Pending: inputs.pending}, inputs.err
	case inputs.problem != "":
		return reuseNothing(reuse, inputs.problem), nil
	}
	stored, err := json.Marshal(inputs.digests)
	if err != nil {
		return nil, err
	}
	key := inputs.digests[keyInput]
	reuse.Annotations[crds.StatusReuseInputs] = string(stored)
	r.Labels = map[string]string{crds.LabelReuse: key}
	source, err := r.latestWithKey(ctx, r.Run.Namespace, key)
	if source == nil {
		return reuse, err
	}
	if why := whyNoRetest(r.Run); why != "" {
		reuse.NothingToReuse = true
		return reuseNothing(reuse, why), nil
	}
	reuse.NothingToReuse = !source.IsFailed()
	problem := sourceProblem(&r.Observation, source, inputs.digests)
	if problem == "" {
		problem, err = r.continueFrom(ctx, q, source, reuse)
	}
	if problem != "" {
		reuseNothing(reuse, fmt.Sprintf("cannot continue PipelineRun %q: %s", source.Name, strings.TrimSuffix(problem, rerunplan.RerunAll)))
	}
	return reuse, err
}

// latestWithKey returns the run with this key that completed last, or nil. Anyone can set the label, so only the status counts.
func (r loader) latestWithKey(ctx context.Context, namespace, key string) (latest *crds.PipelineRun, _ error) {
	runs, err := r.API.SelectPipelineRuns(ctx, namespace, crds.LabelReuse+"="+key)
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

// continueFrom records in reuse what the run takes from source.
func (r loader) continueFrom(ctx context.Context, q *query, source *crds.PipelineRun, reuse *answer) (problem string, _ error) {
	if err := rerunplan.Check(source); err != nil {
		return err.Error(), nil //nolint:nilerr // the run executes every task instead
	}
	selectTasks := func(source *crds.PipelineRun, get rerunplan.Getter) (rerunplan.Plan, error) {
		return rerunplan.DecideRetest(source, get, q.Reusable)
	}
	// readInputs has compared the remote definitions. The source's references may name a git Secret that has expired.
	d, problem, err := r.decide(ctx, source, selectTasks, func(string, crds.ResolverRef) (string, error) { return rerunplan.Unchecked, nil })
	plan := d.plan
	switch {
	case problem != "" || err != nil:
		return problem, err
	case len(plan.Reused) == 0:
		reuse.NothingToReuse = true
		return "each of its reusable tasks must run again", nil
	case d.Obstacle != "":
		return d.Obstacle, nil
	}
	var results [][]crds.TaskRunResult
	for _, ofTask := range resultsOf(plan) {
		results = append(results, ofTask...)
	}
	if q.filesAreGone != nil && q.filesAreGone(ctx, source, results) {
		return "the registry no longer has its workspace files", nil
	}
	annotations, err := d.annotations(source)
	if err != nil {
		return "", err
	}
	delete(annotations, crds.StatusSourcePipeline)
	annotations[crds.StatusReused] = replaceGitSecret(source, annotations[crds.StatusReused], pac.GitSecretOf(r.Run)) // a result can name the Secret
	annotations[crds.StatusContinues] = source.Name
	// A task that runs again may name something outside the cluster after its run, and must not find what the source left there.
	annotations[crds.StatusOrigin] = r.Run.Name + "/" + string(r.Run.UID)
	maps.Copy(reuse.Annotations, annotations)
	reuse.Reserve = &reserveSource{Source: source, Claims: d.claims()}
	return "", nil
}

// Perform patches the source with a resourceVersion, so only one of two simultaneous runs succeeds.
// Otherwise both would write to the same PVC.
func (a reserveSource) Perform(ctx context.Context, r *pipelinerun.Pass) (replan bool, err error) {
	if continuedBy(a.Source) == "" {
		patch := fmt.Appendf(nil, `{"metadata":{"resourceVersion":%q,"annotations":{%q:"%s/%s/%s"}}}`,
			a.Source.ResourceVersion, crds.AnnotationContinuedBy, a.Source.UID, r.Run.Name, r.Run.UID)
		_, err = r.API.PatchPipelineRun(ctx, r.Named(a.Source.Name), patch)
	}
	for _, claim := range a.Claims {
		if err == nil && !hasTakenOver(r.Run, claim) {
			err = takeOver(ctx, r, claim)
		}
	}
	switch reuse := notes.Get[*answer](r.Notes); {
	case err == nil:
		reuse.Reserve = nil
	case apierrors.IsConflict(err):
		r.Notes.Put((*answer)(nil)) // decide again
		r.Labels = nil
	case call.IsAnswer(err) && !apierrors.IsUnauthorized(err):
		reuseNothing(reuse, fmt.Sprintf("cannot continue PipelineRun %q: %v", a.Source.Name, err))
	default:
		return false, err
	}
	return true, nil
}
