package prestart

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"

	"millrace/crds"
	"millrace/internal/base/kubetext"
	"millrace/internal/engine/taskrun"
	"millrace/internal/engine/taskrun/planner"
	"millrace/internal/engine/variables"
	"millrace/internal/formats/runwarning"
	"millrace/reconcile/call"
)

// Pod builds the waiting pod of a TaskRun that does not exist yet. It returns nil if the task cannot be prestarted,
// with an IneligibleError or ErrUnverifiable if the user can change that.
// It only reads from the API server, leaves run unchanged, and sets no owner on the pod.
func Pod(ctx context.Context, r *taskrun.Reconciler, run *crds.TaskRun) (*corev1.Pod, error) {
	predicted, note, err := predictedRun(run)
	if err != nil {
		return nil, err
	}
	p := r.DryRun(predicted)
	if !planner.Manages(p.Config.ManagedBy, run) {
		return nil, nil //nolint:nilnil // an ineligible task is not an error
	}
	p.Notes.Put(note)
	if err := p.ObservePodInputs(ctx); err != nil {
		return nil, err
	}
	next := p.Plan(time.Now())
	if len(next.Images) > 0 && !slices.ContainsFunc(next.Images, func(image string) bool { return strings.Contains(image, variables.Pending) }) {
		if err := p.LookUpImages(ctx, next.Images); err != nil {
			return nil, err
		}
		next = p.Plan(time.Now())
	}
	if len(next.Images) > 0 {
		return nil, errEarlyResult
	}
	for _, action := range next.Actions {
		switch a := action.(type) {
		case noPod:
			return nil, a.because
		case planner.CreatePod:
			if applies, err := mayApplyFSGroup(ctx, p, a.Pod); applies {
				return nil, cmp.Or(err, error(errFSGroup))
			}
			if err := pinImages(ctx, p, a.Pod); err != nil {
				return nil, err
			}
			return a.Pod, nil
		}
	}
	return nil, nil //nolint:nilnil // an ineligible task is not an error
}

// predictedRun returns a copy of the run as the API server would store it. Loading its Task sets defaults in that copy.
func predictedRun(run *crds.TaskRun) (copied *crds.TaskRun, _ *prediction, _ error) {
	raw, err := json.Marshal(run)
	if err == nil {
		err = json.Unmarshal(raw, &copied)
	}
	if err != nil {
		return nil, nil, fmt.Errorf("copy the TaskRun to prestart its pod: %w", err)
	}
	// The UID is unknown too. It must still be unique, because it is the key of background lookups.
	copied.UID = types.UID(variables.Pending + "-" + run.Namespace + "." + run.Name)
	if parent := metav1.GetControllerOf(run); parent != nil {
		copied.UID += "." + parent.UID
	}
	copied.CreationTimestamp = metav1.Now()
	note := &prediction{mayShareFiles: run.Annotations[crds.AnnotationPrestart] == crds.PrestartSharedFiles}
	if note.mayShareFiles {
		delete(copied.Annotations, crds.AnnotationPrestart) // the real TaskRun lacks it
	}
	return copied, note, nil
}

// mayApplyFSGroup reports whether the kubelet may change the files of a PVC when it starts the pod. It ignores fsGroup for
// hostPath and NFS volumes. An installation for one namespace may not read volumes.
func mayApplyFSGroup(ctx context.Context, p *taskrun.Pass, waiting *corev1.Pod) (bool, error) {
	for _, claim := range claimsWithFSGroup(waiting, p.Config.OpenShift) {
		switch volume, err := p.API.GetBoundVolume(ctx, p.Named(claim)); {
		case err != nil && !call.IsAnswer(err):
			return true, fmt.Errorf("get the volume of PersistentVolumeClaim %s: %w", claim, err)
		case err != nil, volume.Spec.HostPath == nil && volume.Spec.NFS == nil:
			return true, nil //nolint:nilerr // a volume that cannot be read may be of any type
		}
	}
	return false, nil
}

// Perform reads the pod for the next plan if the patch fails with a known outcome. The kubelet may have
// updated the pod, or an earlier reconcile may have adopted it.
func (a adoptPod) Perform(ctx context.Context, p *taskrun.Pass) (replan bool, err error) {
	switch because, err := changedInput(ctx, p, a.Ordinary); {
	case err != nil:
		return false, err
	case because != "":
		p.Notes.Put(adoptionError{errors.New(because)})
		return true, nil
	}
	if replan, err := p.BeforePodStarts(ctx, p.Waiting); replan || err != nil {
		return replan, err
	}
	if err := p.CheckStillActive(); err != nil {
		return false, err
	}
	patch, err := json.Marshal(map[string]any{
		"metadata": map[string]any{
			"uid": a.UID, "resourceVersion": a.Version, "ownerReferences": a.Owners,
			"labels": a.Labels, "annotations": a.Annotations,
		},
		"spec": map[string]any{"activeDeadlineSeconds": a.Deadline},
	})
	if err != nil {
		return false, fmt.Errorf("encode patch: %w", err)
	}
	var adopted *corev1.Pod
	err = p.Submit(func() (err error) {
		adopted, err = p.API.PatchPod(ctx, p.Named(a.Name), patch)
		return err
	})
	switch {
	case err == nil:
		p.WrotePod(adopted.ResourceVersion)
		p.SetPod(adopted)
		return false, nil
	case call.UnlessGone(err) == nil:
	case call.IsAnswer(err), kubetext.IsWebhookUnavailable(err):
		p.Notes.Put(adoptionError{fmt.Errorf("the API server rejected its adoption: %w", err)})
	default:
		return false, err
	}
	return true, p.RereadPod(ctx)
}

func (a discardPod) Perform(ctx context.Context, p *taskrun.Pass) (replan bool, err error) {
	switch err := p.API.DiscardPod(ctx, p.Named(a.Name), a.UID, a.Version); {
	case err == nil:
		klog.FromContext(ctx).V(2).Info("Deleted a waiting pod instead of adopting it", "pod", a.Name, "because", a.Because)
		p.Warn(runwarning.WaitingPodReplaced, "the prestarted pod is replaced, because "+a.Because+"; the task only starts later, so nothing needs a fix")
		p.Waiting = nil
		return false, nil
	case apierrors.IsNotFound(err), apierrors.IsConflict(err):
		return true, p.RereadPod(ctx)
	default:
		return false, err
	}
}
