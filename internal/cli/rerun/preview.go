package rerun

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/crds/defaulting"
	"millrace/internal/base/pac"
	"millrace/internal/base/pure"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/command"
	"millrace/internal/cli/terminal"
	"millrace/reconcile/call"
	"millrace/reconcile/pipelinerun"
	"millrace/reconcile/rerun"
	"millrace/reconcile/resolution"
)

// A Preview lists the tasks that a rerun would reuse or run, with warnings for the user.
type Preview struct {
	Steps    []rerun.Step
	Warnings []string
	// Err is set if the rerun would fail to start, or if Steps could not be computed.
	Err error

	upload string // the warning about an earlier upload, or ""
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
	if !onlyFailed {
		p.markAllTasksToRun(source, p.warnIfPipelineChanged(ctx, client, source, "the new run uses the current version"))
		return p
	}
	children := map[string]*rerun.Record{}
	plan, err := rerun.Decide(source, func(kind, name string) (_ *rerun.Record, err error) {
		children[name], err = getChild(ctx, client, kind, name)
		return children[name], err
	})
	if err == nil {
		err = p.checkPVCsExist(ctx, client, source)
	}
	if unavailable := rerun.UnavailableError(""); errors.As(err, &unavailable) {
		p.Err = fmt.Errorf("%s: cannot reuse PipelineRun %q: %w", crds.PipelineRunReasonRerunUnavailable, source.Name, err)
		return p
	} else if err != nil {
		p.Err = fmt.Errorf("cannot determine which tasks the rerun would reuse: %w", err)
	}
	p.Steps = plan.Steps
	p.warnIfPipelineChanged(ctx, client, source, "the rerun uses the version that "+source.Name+" ran. Omit --failed to run the current version")
	p.checkLaterRuns(ctx, client, source)
	p.checkSharedVolumes(plan, children)
	return p
}

// Print writes the table of tasks to tableOut, and the warnings to warningsOut.
func (p *Preview) Print(tableOut, warningsOut io.Writer) (err error) {
	row := func(s rerun.Step) string {
		return fmt.Sprintf("%s\t%s\t%s", terminal.Plain(s.Task, ""), s.Action, terminal.Plain(s.Reason, ""))
	}
	if len(p.Steps) > 0 {
		err = command.WriteColumns(tableOut, append([]string{"TASK\tACTION\tREASON"}, pure.Map(p.Steps, row)...))
	}
	for _, warning := range p.Warnings {
		_, failed := fmt.Fprintln(warningsOut, "Warning:", terminal.Plain(warning, ""))
		err = errors.Join(err, failed)
	}
	return err
}

// Announce prints the preview of a rerun that is about to be created. It prints Err as a warning,
// because the controller makes the final decision and may have more permissions than the user.
func (p *Preview) Announce(w io.Writer) error {
	if p.Err != nil {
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
func (p *Preview) markAllTasksToRun(source *crds.PipelineRun, current *crds.Pipeline) {
	spec := cmp.Or(source.Spec.PipelineSpec, source.Status.PipelineSpec)
	if current != nil {
		spec = &current.Spec
	}
	if spec == nil {
		p.warnf("cannot list the tasks before the new run starts; every task will run")
		return
	}
	for _, t := range slices.Concat(spec.Tasks, spec.Finally) {
		p.Steps = append(p.Steps, rerun.Step{Task: t.Name, Action: rerun.Run, Reason: "nothing is reused without --failed"})
	}
}

// warnIfPipelineChanged returns the Pipeline that source refers to, or nil if it is unavailable.
func (p *Preview) warnIfPipelineChanged(ctx context.Context, client *cluster.Client, source *crds.PipelineRun, warningSuffix string) *crds.Pipeline {
	ref := source.Spec.PipelineRef
	if ref == nil {
		return nil
	}
	key := types.NamespacedName{Namespace: source.Namespace, Name: ref.Name}
	if ref.Resolver != "" {
		var err error
		key, err = resolution.Cluster(ref.ResolverRef, crds.KindPipeline, "")
		if ref.Resolver != resolution.ClusterResolver || err != nil || hasVariables(key.String()) {
			p.warnf("cannot check whether the Pipeline from resolver %q has changed; %s", ref.Resolver, warningSuffix)
			return nil
		}
	}
	pipeline, err := call.Get[crds.Pipeline](ctx, client.Object(crds.KindPipeline, key.Namespace, key.Name), crds.KindPipeline)
	switch {
	case apierrors.IsNotFound(err):
		p.warnf("Pipeline %q has been deleted; pass --failed, which uses the spec stored in the earlier run", key.Name)
		return nil
	case err != nil:
		p.warnf("cannot check whether Pipeline %q has changed: %v", key.Name, err)
		return nil
	}
	if source.Status.PipelineSpec != nil && pipelineChangedSinceRun(pipeline, source) {
		p.warnf("Pipeline %q has changed since %s ran; %s", key.Name, source.Name, warningSuffix)
	}
	return pipeline
}

func pipelineChangedSinceRun(pipeline *crds.Pipeline, source *crds.PipelineRun) bool {
	// A Pipeline that predates the run and was never edited is unchanged. Skip the comparison
	// below: if Tekton or an older Millrace stored the run's spec, its variables were substituted
	// differently, which would look like a change.
	if pipeline.Generation == 1 && !rerun.IsRerun(source) && pipeline.CreationTimestamp.Before(source.Status.StartTime) {
		return false
	}
	defaulting.Defaults{}.PipelineSpec(&pipeline.Spec)
	return !call.Same(pipeline.Spec.WithoutDescriptions(), source.Status.PipelineSpec.WithoutDescriptions()) && !pipelinerun.RanPipeline(source, pipeline)
}

// getChild is a rerun.Getter. For CustomRuns and PipelineRuns it copies only the names of results, because rerun.Decide does not need the values.
func getChild(ctx context.Context, client *cluster.Client, kind, name string) (_ *rerun.Record, err error) {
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
	record := &rerun.Record{Object: run, Status: run.Succeeded().Status, Reason: run.Succeeded().Reason, Cancelled: run.IsCancelled()}
	switch run := run.(type) {
	case *crds.TaskRun:
		record.Results = run.Status.Results
	case *crds.PipelineRun:
		record.Results = pure.Map(run.Status.Results, func(r crds.PipelineRunResult) crds.TaskRunResult { return crds.TaskRunResult{Name: r.Name} })
	case *crds.CustomRun:
		record.Results = pure.Map(run.Status.Results, func(r crds.CustomRunResult) crds.TaskRunResult { return crds.TaskRunResult{Name: r.Name} })
	}
	return record, nil
}
