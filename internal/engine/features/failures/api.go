package failures

import (
	"context"
	"errors"
	"fmt"
	"slices"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/engine/pipelinerun"
	"millrace/internal/engine/taskrun"
	"millrace/internal/formats/runwarning"
	"millrace/reconcile/call"
)

// addCause adds causeResult to the results of a failed child, if a finally task can read it.
func addCause(ctx context.Context, p *pipelinerun.Pass, child metav1.Object, results []crds.TaskRunResult) ([]crds.TaskRunResult, error) {
	if spec := p.Run.Status.PipelineSpec; spec == nil || len(spec.Finally) == 0 {
		return results, nil
	}
	entries, err := explain(ctx, p, p.Run, child, "")
	if err != nil || len(entries) == 0 {
		return results, err
	}
	return append(slices.Clip(results), crds.TaskRunResult{Name: causeResult, Value: crds.NewArray(entries...)}), nil
}

// explain returns the entries of a child of parent. A nested run has the entries of its own children, or else its own message.
func explain(ctx context.Context, p *pipelinerun.Pass, parent *crds.PipelineRun, child metav1.Object, prefix string) (entries []string, _ error) {
	if !metav1.IsControlledBy(child, parent) { // forged references could form a cycle
		return nil, nil
	}
	switch run := child.(type) {
	case *crds.TaskRun:
		cancelled := run.IsCancelled() && !crds.CancelledByTimeout(run.Spec.StatusMessage)
		if reason := crds.TaskRunReason(run.Succeeded().Reason); run.IsFailed() && reason != crds.TaskRunReasonFailureIgnored &&
			(!cancelled || reason != crds.TaskRunReasonCancelled) {
			return taskRunEntries(prefix+labelOf(parent, run, run.Spec.Params), run), nil
		}
	case *crds.PipelineRun:
		if !run.IsFailed() || run.UID == p.Run.UID {
			return nil, nil
		}
		label := prefix + labelOf(parent, run, run.Spec.Params)
		for _, ref := range run.Status.ChildReferences {
			inner, err := readChild(ctx, p, ref)
			var more []string
			if err == nil {
				more, err = explain(ctx, p, run, inner, label+"/")
			}
			if _, undecodable := errors.AsType[*call.UnreadableError](err); undecodable { // reading it again cannot help
				more = []string{entry(label+"/"+ref.PipelineTaskName, "Unknown", fmt.Sprintf("%s %q cannot be decoded", ref.Kind, ref.Name))}
			} else if err != nil && !apierrors.IsNotFound(err) {
				return nil, fmt.Errorf("read why %s failed: %w", ref.Name, err)
			}
			entries = append(entries, more...)
		}
		if len(entries) == 0 || run.Succeeded().Reason != string(crds.PipelineRunReasonFailed) {
			entries = append(entries, entry(label, run.Succeeded().Reason, run.Succeeded().Message))
		}
	}
	return entries, nil
}

// readChild returns an object without an owner for a CustomRun, whose failure the nested run's message counts.
func readChild(ctx context.Context, p *pipelinerun.Pass, ref crds.ChildStatusReference) (metav1.Object, error) {
	switch key := p.Named(ref.Name); ref.Kind {
	case crds.KindTaskRun:
		return readCompleted(ctx, key, p.Caches().TaskRun, p.API.GetTaskRun)
	case crds.KindPipelineRun:
		return readCompleted(ctx, key, p.Caches().PipelineRun, p.API.GetPipelineRun)
	default:
		return &metav1.ObjectMeta{}, nil
	}
}

func readCompleted[T any, P interface {
	*T
	IsDone() bool
}](ctx context.Context, key types.NamespacedName, cache func(types.NamespacedName) (T, bool, error), get func(context.Context, types.NamespacedName) (P, error),
) (P, error) {
	if run, ok, err := cache(key); ok && err == nil && P(&run).IsDone() {
		return &run, nil
	}
	return get(ctx, key)
}

const noRoom = "the annotations of a finally task are near Kubernetes' limit of 256 KiB, so " + crds.AnnotationFailures +
	" is truncated or left out; remove large annotations from the run, its Pipeline or the Task"

// These actions report that the list has not fit.
type (
	warnPipelineRun struct{}
	warnTaskRun     struct{}
)

func (warnPipelineRun) String() string { return "warn that the failures are not all listed" }
func (warnTaskRun) String() string     { return warnPipelineRun{}.String() }

func (warnPipelineRun) Perform(_ context.Context, p *pipelinerun.Pass) (replan bool, _ error) {
	p.Warn(runwarning.FailuresNotListed, noRoom)
	return false, nil
}

func (warnTaskRun) Perform(_ context.Context, p *taskrun.Pass) (replan bool, _ error) {
	p.Warn(runwarning.FailuresNotListed, noRoom)
	return false, nil
}
