package rerun

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"text/tabwriter"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/crds/defaulting"
	"millrace/internal/base/pac"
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
func NewPreview(ctx context.Context, api rest.Interface, source *crds.PipelineRun, onlyFailed bool) *Preview {
	p := &Preview{upload: uploadWarning(source)}
	if p.upload != "" {
		p.warnf("%s", p.upload)
	}
	if pac.Created(source) {
		p.warnf("Pipelines-as-Code does not report this rerun, so the commit's check stays as it is; to update the check, comment /retest instead")
	}
	if !onlyFailed {
		p.markAllTasksToRun(source, p.warnIfPipelineChanged(ctx, api, source, "the new run uses the current version"))
		return p
	}
	get, children := childGetter(ctx, api, source.Namespace), map[string]*rerun.Record{}
	plan, err := rerun.Decide(source, func(kind, name string) (_ *rerun.Record, err error) {
		children[name], err = get(kind, name)
		return children[name], err
	})
	if err == nil {
		err = p.checkPVCsExist(ctx, api, source)
	}
	if unavailable := rerun.UnavailableError(""); errors.As(err, &unavailable) {
		p.Err = fmt.Errorf("%s: cannot reuse PipelineRun %q: %w", crds.PipelineRunReasonRerunUnavailable, source.Name, err)
		return p
	} else if err != nil {
		p.Err = fmt.Errorf("cannot determine which tasks the rerun would reuse: %w", err)
	}
	p.Steps = plan.Steps
	p.warnIfPipelineChanged(ctx, api, source, "the rerun uses the version that "+source.Name+" ran. Omit --failed to run the current version")
	p.checkLaterRuns(ctx, api, source)
	p.checkSharedVolumes(plan, children)
	return p
}

// Print writes the table of tasks to tableOut, and the warnings to warningsOut.
func (p *Preview) Print(tableOut, warningsOut io.Writer) error {
	table := tabwriter.NewWriter(tableOut, 0, 0, 2, ' ', 0)
	if len(p.Steps) > 0 {
		_, _ = fmt.Fprintln(table, "TASK\tACTION\tREASON") // table.Flush below reports write errors
	}
	for _, s := range p.Steps {
		_, _ = fmt.Fprintf(table, "%s\t%s\t%s\n", terminal.Plain(s.Task, ""), s.Action, terminal.Plain(s.Reason, ""))
	}
	err := table.Flush()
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
	spec := source.Status.PipelineSpec
	if current != nil {
		spec = &current.Spec
	} else if source.Spec.PipelineSpec != nil {
		spec = source.Spec.PipelineSpec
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
func (p *Preview) warnIfPipelineChanged(ctx context.Context, api rest.Interface, source *crds.PipelineRun, warningSuffix string) *crds.Pipeline {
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
	pipeline, err := call.Get[crds.Pipeline](ctx, tektonRequest(api.Get(), key.Namespace, crds.ResourcePipelines).Name(key.Name), crds.KindPipeline)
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

// childGetter returns a Getter that reads child runs. For CustomRuns and PipelineRuns it copies
// only the names of results, because rerun.Decide does not need the values.
func childGetter(ctx context.Context, api rest.Interface, namespace string) rerun.Getter {
	return func(kind, name string) (record *rerun.Record, err error) {
		switch kind {
		case crds.KindCustomRun:
			record, err = getCustomRunRecord(ctx,
				api.Get().AbsPath("/apis", crds.APIVersionCustomRuns).Namespace(namespace).Resource(crds.ResourceCustomRuns).Name(name))
		case crds.KindPipelineRun:
			record, err = getPipelineRunRecord(ctx, tektonRequest(api.Get(), namespace, crds.ResourcePipelineRuns).Name(name))
		default:
			record, err = getTaskRunRecord(ctx, tektonRequest(api.Get(), namespace, crds.ResourceTaskRuns).Name(name))
		}
		if apierrors.IsNotFound(err) {
			err = nil
		}
		return record, err
	}
}

func getTaskRunRecord(ctx context.Context, request *rest.Request) (*rerun.Record, error) {
	run, err := call.Get[crds.TaskRun](ctx, request, crds.KindTaskRun)
	if err != nil {
		return nil, err
	}
	c := run.Succeeded()
	return &rerun.Record{Object: run, Status: c.Status, Reason: c.Reason, Cancelled: run.IsCancelled(), Results: run.Status.Results}, nil
}

func getCustomRunRecord(ctx context.Context, request *rest.Request) (*rerun.Record, error) {
	run, err := call.Get[crds.CustomRun](ctx, request, crds.KindCustomRun)
	if err != nil {
		return nil, err
	}
	c := run.Succeeded()
	record := &rerun.Record{Object: run, Status: c.Status, Reason: c.Reason, Cancelled: run.IsCancelled()}
	for _, result := range run.Status.Results {
		record.Results = append(record.Results, crds.TaskRunResult{Name: result.Name})
	}
	return record, nil
}

func getPipelineRunRecord(ctx context.Context, request *rest.Request) (*rerun.Record, error) {
	run, err := call.Get[crds.PipelineRun](ctx, request, crds.KindPipelineRun)
	if err != nil {
		return nil, err
	}
	c := run.Succeeded()
	record := &rerun.Record{Object: run, Status: c.Status, Reason: c.Reason, Cancelled: run.IsCancelled()}
	for _, result := range run.Status.Results {
		record.Results = append(record.Results, crds.TaskRunResult{Name: result.Name})
	}
	return record, nil
}
