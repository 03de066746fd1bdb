package rerun

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/internal/api/defaulting"
	"millrace/internal/base/collect"
	"millrace/internal/base/mounted"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/command"
	"millrace/internal/cli/runspec"
	"millrace/internal/cli/terminal"
	"millrace/internal/engine/pipelinerun"
	"millrace/internal/engine/pipelinerun/runinfo"
	"millrace/internal/engine/rerunplan"
	"millrace/internal/engine/resolution"
	"millrace/internal/formats/objectstate"
	"millrace/internal/formats/pac"
	"millrace/reconcile/call"
)

// A Preview lists the tasks that a rerun would reuse or run, with warnings for the user.
type Preview struct {
	Steps    []rerunplan.Step
	Warnings []string
	// Err is set if the rerun would fail to start, or if Steps could not be computed.
	Err error

	upload       string // the warning about an earlier upload, or ""
	expectsReuse bool   // no obstacle was found
}

// NewPreview computes the preview of a rerun of source, using the user's credentials. A check that
// cannot be completed adds a warning.
func NewPreview(ctx context.Context, client *cluster.Client, source *crds.PipelineRun, onlyFailed bool) *Preview {
	p := &Preview{upload: uploadWarning(source)}
	if p.upload != "" {
		p.warnf("%s", p.upload)
	}
	if pac.Created(source) {
		p.warnf("Pipelines-as-Code does not report this rerun, so the commit's check stays as it is; to update the check, comment /retest instead")
	}
	current, changed := p.readPipeline(ctx, client, source)
	if !onlyFailed {
		if changed != "" {
			p.warnf("%s; the new run uses the current version", changed)
		}
		p.Err = checkUploadUnchanged(ctx, client, source)
		p.markAllTasksToRun(source, current, "nothing is reused without --failed")
		return p
	}
	plan, verdict, err := p.decide(ctx, client, source)
	verdict.Obstacle = cmp.Or(changed, verdict.Obstacle)
	switch {
	case errors.As(err, new(rerunplan.UploadError)):
		p.Err = rejection(source, err)
		return p
	case errors.As(err, new(rerunplan.UnavailableError)):
		p.Err = fmt.Errorf("%s: cannot reuse PipelineRun %q: %w", crds.PipelineRunReasonRerunUnavailable, source.Name, err)
		return p
	case err != nil:
		p.Err = fmt.Errorf("cannot determine which tasks the rerun would reuse: %w", err)
	case verdict.Obstacle != "":
		p.warnf("every task runs again: %s", verdict.Obstacle)
		p.markAllTasksToRun(source, current, "nothing can be reused")
		p.warnIfAlreadyRerun(ctx, client, source)
		return p
	default:
		p.Steps = plan.Steps
	}
	p.expectsReuse = true
	p.warnIfAlreadyRerun(ctx, client, source)
	return p
}

// decide does what the controller will do, with the user's credentials.
func (p *Preview) decide(ctx context.Context, client *cluster.Client, source *crds.PipelineRun) (plan rerunplan.Plan, verdict rerunplan.Verdict, err error) {
	facts := rerunplan.Facts{Run: copyForRerun(source, true)}
	facts.Child = rerunplan.ReadOnce(func(kind, name string) (*rerunplan.Record, error) { return getChild(ctx, client, kind, name) })
	warnAboutResolvers := sync.OnceFunc(func() { p.warnf("if a reused task's definition from a resolver has changed, every task runs again") })
	facts.Version = func(kind, name string) (string, error) {
		if _, ok := rerunplan.RemoteRef(name); ok {
			warnAboutResolvers()
			return rerunplan.Unchecked, nil
		}
		state, err := objectstate.Read(ctx, client.API, source.Namespace, kind, name)
		if apierrors.IsForbidden(err) {
			if kind != mounted.Logins { // most ServiceAccounts have none
				p.warnf("you may not get %s/%s; if it has changed, every task runs again", kind, name)
			}
			return rerunplan.Unchecked, nil
		}
		return state.Digest, err
	}
	if plan, err = rerunplan.Decide(source, facts.Child); err == nil {
		facts.Claims, err = p.findClaims(ctx, client, source)
	}
	if err == nil {
		verdict, err = rerunplan.Verify(source, plan, facts)
		plan.Steps = withFailedCombinations(plan.Steps, source, facts.Child)
	}
	return plan, verdict, err
}

// withFailedCombinations adds a step for each failed combination, after that of its task.
func withFailedCombinations(steps []rerunplan.Step, source *crds.PipelineRun, get rerunplan.Getter) (all []rerunplan.Step) {
	failed := map[string][]string{}
	for _, ref := range source.Status.ChildReferences {
		if child, err := get(ref.Kind, ref.Name); err == nil && child != nil && child.Status == corev1.ConditionFalse {
			if values := runspec.Combination(source, child.Object); len(values) > 0 {
				failed[ref.PipelineTaskName] = append(failed[ref.PipelineTaskName], runspec.CombinationName(ref.PipelineTaskName, values))
			}
		}
	}
	for _, step := range steps {
		all = append(all, step)
		for _, name := range failed[step.Task] {
			if step.Action == rerunplan.Run || step.Action == rerunplan.Repeat {
				all = append(all, rerunplan.Step{Task: name, Action: rerunplan.Run, Reason: "it did not succeed"})
			}
		}
	}
	return all
}

func (p *Preview) warnIfAlreadyRerun(ctx context.Context, client *cluster.Client, source *crds.PipelineRun) {
	type listed struct {
		Metadata metav1.ObjectMeta `json:"metadata"`
		Status   struct {
			Annotations     map[string]string `json:"annotations"`
			ChildReferences []struct{}        `json:"childReferences"`
		} `json:"status"`
	}
	name, uid := runinfo.Origin(source)
	err := cluster.Each(ctx, func() *rest.Request { return client.RunRequest(client.API.Get(), crds.KindPipelineRun) }, func(r *listed) {
		if r.Metadata.Annotations[crds.AnnotationRerunOf] == source.Name && r.Status.Annotations[crds.StatusOrigin] == name+"/"+string(uid) &&
			len(r.Status.ChildReferences) > 0 {
			p.warnf("%s is already a rerun of %s; to reuse the tasks that succeeded in that rerun too, rerun %[1]s instead", r.Metadata.Name, source.Name)
		}
	})
	if err != nil {
		p.warnf("cannot check for later PipelineRuns: %v", err)
	}
}

// Confirm waits briefly for the controller's decision about the created rerun. It returns a warning if that is not what the preview showed.
func (p *Preview) Confirm(ctx context.Context, client *cluster.Client, key types.NamespacedName) (warnings []string) {
	if !p.expectsReuse {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, 5*time.Second)
	defer cancel()
	// After an error, the run's status message still has the reason.
	_ = cluster.Poll(ctx, client, crds.KindPipelineRun, key.Name, func(run *crds.PipelineRun) (bool, error) {
		if why := run.Status.Annotations[crds.StatusNotReused]; why != "" {
			warnings = []string{"every task runs again: " + why}
		}
		return warnings != nil || run.Succeeded().Reason != "", nil
	})
	return warnings
}

// Print writes the table of tasks to tableOut, and the warnings to warningsOut.
func (p *Preview) Print(tableOut, warningsOut io.Writer) (err error) {
	row := func(s rerunplan.Step) string {
		return fmt.Sprintf("%s\t%s\t%s", terminal.Plain(s.Task, ""), s.Action, terminal.Plain(s.Reason, ""))
	}
	if len(p.Steps) > 0 {
		err = command.WriteColumns(tableOut, append([]string{"TASK\tACTION\tREASON"}, collect.Map(p.Steps, row)...))
	}
	for _, warning := range p.Warnings {
		_, failed := fmt.Fprintln(warningsOut, "Warning:", terminal.Plain(warning, ""))
		err = errors.Join(err, failed)
	}
	return err
}

// Announce prints the preview of a rerun that is about to be created. It prints Err as a warning,
// because the controller makes the final decision and may have more permissions than the user.
// It returns a rerunplan.UploadError instead, because the controller does not check a copy that runs every task.
func (p *Preview) Announce(w io.Writer) error {
	if errors.As(p.Err, new(rerunplan.UploadError)) {
		return p.Err
	} else if p.Err != nil {
		p.warnf("%v", p.Err)
	}
	return p.Print(w, w)
}

// Remind repeats the warning that the rerun uses the original run's uploaded files. A long log may have scrolled the first warning out of view.
func (p *Preview) Remind(w io.Writer) {
	if p.upload != "" {
		_, _ = fmt.Fprintln(w, "Warning:", terminal.Plain(p.upload, "")) // there is nowhere else to report the error
	}
}

func (p *Preview) warnf(format string, args ...any) {
	p.Warnings = append(p.Warnings, fmt.Sprintf(format, args...))
}

// markAllTasksToRun lists each task as one to run. It uses current, if not nil, or source's spec.
func (p *Preview) markAllTasksToRun(source *crds.PipelineRun, current *crds.Pipeline, reason string) {
	spec := cmp.Or(source.Spec.PipelineSpec, source.Status.PipelineSpec)
	if current != nil {
		spec = &current.Spec
	}
	if spec == nil {
		p.warnf("cannot list the tasks before the new run starts; every task will run")
		return
	}
	for _, t := range slices.Concat(spec.Tasks, spec.Finally) {
		p.Steps = append(p.Steps, rerunplan.Step{Task: t.Name, Action: rerunplan.Run, Reason: reason})
	}
}

// readPipeline returns the Pipeline that source refers to, or nil if it is unavailable. If it has been edited, changed says so.
func (p *Preview) readPipeline(ctx context.Context, client *cluster.Client, source *crds.PipelineRun) (_ *crds.Pipeline, changed string) {
	const ifChanged = "if it has, every task runs with the current version"
	ref := source.Spec.PipelineRef
	if ref == nil {
		return nil, ""
	}
	key := types.NamespacedName{Namespace: source.Namespace, Name: ref.Name}
	if ref.Resolver != "" {
		var err error
		key, err = resolution.Cluster(ref.ResolverRef, crds.KindPipeline, "")
		if ref.Resolver != crds.ResolverCluster || err != nil || hasVariables(key.String()) {
			p.warnf("cannot check whether the Pipeline from resolver %q has changed; %s", ref.Resolver, ifChanged)
			return nil, ""
		}
	}
	pipeline, err := call.Get[crds.Pipeline](ctx, client.Object(crds.KindPipeline, key.Namespace, key.Name), crds.KindPipeline)
	switch {
	case apierrors.IsNotFound(err):
		p.warnf("Pipeline %q has been deleted, so the new run fails; create the Pipeline again", key.Name)
		return nil, ""
	case err != nil:
		p.warnf("cannot check whether Pipeline %q has changed: %v; %s", key.Name, err, ifChanged)
		return nil, ""
	case source.Status.PipelineSpec != nil && pipelineChangedSinceRun(pipeline, source):
		return pipeline, fmt.Sprintf("Pipeline %q has changed since %s ran", key.Name, source.Name)
	default:
		return pipeline, ""
	}
}

func pipelineChangedSinceRun(pipeline *crds.Pipeline, source *crds.PipelineRun) bool {
	// A Pipeline that predates the run and was never edited is unchanged. Skip the comparison
	// below: if Tekton or an older Millrace stored the run's spec, its variables were substituted
	// differently, which would look like a change.
	if pipeline.Generation == 1 && !rerunplan.IsRerun(source) && pipeline.CreationTimestamp.Before(source.Status.StartTime) {
		return false
	}
	defaulting.Defaults{}.PipelineSpec(&pipeline.Spec)
	return !collect.Same(pipeline.Spec.WithoutDescriptions(), source.Status.PipelineSpec.WithoutDescriptions()) && !pipelinerun.RanPipeline(source, pipeline)
}

// getChild is a rerunplan.Getter. For CustomRuns and PipelineRuns it copies only the names of results, because rerunplan.Decide does not need the values.
func getChild(ctx context.Context, client *cluster.Client, kind, name string) (_ *rerunplan.Record, err error) {
	var run interface {
		metav1.Object
		Succeeded() crds.Condition
		IsCancelled() bool
	}
	if kind == crds.KindCustomRun {
		run, err = call.Get[crds.CustomRun](ctx, client.Object(kind, "", name), kind)
	} else {
		run, err = client.GetRun(ctx, kind, name)
	}
	if err != nil {
		return nil, call.UnlessGone(err)
	}
	record := &rerunplan.Record{Object: run, Status: run.Succeeded().Status, Reason: run.Succeeded().Reason, Cancelled: run.IsCancelled()}
	switch run := run.(type) {
	case *crds.TaskRun:
		record.Results = run.Status.Results
	case *crds.PipelineRun:
		record.Results = collect.Map(run.Status.Results, func(r crds.PipelineRunResult) crds.TaskRunResult { return crds.TaskRunResult{Name: r.Name} })
	case *crds.CustomRun:
		record.Results = collect.Map(run.Status.Results, func(r crds.CustomRunResult) crds.TaskRunResult { return crds.TaskRunResult{Name: r.Name} })
	}
	return record, nil
}
