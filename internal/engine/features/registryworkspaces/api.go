package registryworkspaces

import (
	"context"
	"fmt"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/klog/v2"

	"millrace/crds"
	"millrace/internal/base/notes"
	"millrace/internal/engine/legacy"
	"millrace/internal/engine/lostfiles"
	"millrace/internal/engine/pipelinerun"
	"millrace/internal/engine/taskrun"
	"millrace/internal/engine/taskrun/status"
)

// addResults adds a completed child's digests and losses to its results.
func addResults(ctx context.Context, p *pipelinerun.Pass, child metav1.Object, results []crds.TaskRunResult) (_ []crds.TaskRunResult, err error) {
	record, recorded := lostfiles.RecordOf(child)
	var failed bool
	switch run := child.(type) {
	case *crds.TaskRun:
		results, failed = withOutputs(results, run.Annotations, run.Status.Annotations), run.IsFailed()
	case *crds.PipelineRun:
		results, failed = withOutputs(results, run.Annotations, run.Status.Annotations), run.IsFailed()
		if !recorded && legacy.OmitsLostFiles(run) {
			record.Lost, err = lostFilesOfChildren(ctx, p, run)
			recorded = true
		}
	}
	if !recorded {
		return results, nil
	}
	return withRecord(results, record, failed), err
}

// lostFilesOfChildren collects the workspace changes that a nested run's children failed to push.
func lostFilesOfChildren(ctx context.Context, p *pipelinerun.Pass, run *crds.PipelineRun) (lost []crds.LostFiles, _ error) {
	for _, ref := range run.Status.ChildReferences {
		child, err := p.GetChild(ctx, ref.Kind, ref.Name)
		if err != nil && !apierrors.IsNotFound(err) {
			return nil, fmt.Errorf("get %s: %w", ref.Kind, err)
		}
		record, _ := recordIn(child.Results)
		lost = append(lost, record.Lost...)
	}
	return lostfiles.Compact(lost), nil
}

// transferLogTimeout keeps an unreachable kubelet from delaying the end of an attempt.
const transferLogTimeout = 3 * time.Second

// readLog reads the log of the pull or push container, to find the error that makes the container retry.
type readLog struct{ Container string }

func (a readLog) String() string { return "read the log of " + a.Container }

// Perform keeps the last error if the read fails. It does not fail the reconcile, because the log is read again later.
func (a readLog) Perform(ctx context.Context, p *taskrun.Pass) (replan bool, _ error) {
	ctx, cancel := context.WithTimeout(ctx, transferLogTimeout)
	defer cancel()
	id, last := transferID(p.Pod, a.Container), notes.Get[transferLog](p.Kept)
	log, err := p.API.ReadLog(ctx, p.Named(p.Pod.Name), a.Container, taskrun.MaxLogBytes)
	cause := status.TruncateMessage(lastRetryCause(log))
	if err != nil {
		klog.FromContext(ctx).V(2).Info("Cannot read the log of a workspace transfer", "container", a.Container, "err", err)
		cause = last.WarningFor(id)
	}
	p.Keep(transferLog{last.Next(id, time.Now(), cause)})
	p.Notes.Put(logIsCurrent(true))
	return true, nil
}

// FilesAreGone returns a function that asks lacks, which may be nil, about the manifests that children's results refer to.
func FilesAreGone(lacks func(context.Context, *crds.PipelineRun, []string) bool) func(context.Context, *crds.PipelineRun, [][]crds.TaskRunResult) bool {
	return func(ctx context.Context, run *crds.PipelineRun, ofChildren [][]crds.TaskRunResult) bool {
		var digests []string
		for _, results := range ofChildren {
			outputs, _ := outputsIn(results)
			for _, ofWorkspace := range outputs {
				digests = append(digests, ofWorkspace...)
			}
		}
		slices.Sort(digests)
		return len(digests) > 0 && lacks != nil && lacks(ctx, run, slices.Compact(digests))
	}
}
