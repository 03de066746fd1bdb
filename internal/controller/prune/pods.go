package prune

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"golang.org/x/time/rate"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/indexer"
	"millrace/reconcile/call"
	"millrace/wire"
)

// This file implements podTTLSecondsAfterFinished, which deletes a run's pods before the run.

// addPods records the stopped pods of each top-level run. Call it after adding all runs.
func (p *planner) addPods(pods *indexer.Indexer) {
	if len(p.expiredPods) == 0 {
		return
	}
	phaseField := wire.NewFacetOf[corev1.Pod]("status.phase")
	for key := range pods.Keys() {
		pod, ok := pods.Metadata(key)
		if !ok {
			continue
		}
		if phase, _ := pod.Facet(phaseField); phase != string(corev1.PodSucceeded) && phase != string(corev1.PodFailed) {
			continue
		}
		object := pod.Peek()
		if owner, ok := object.Controller(); ok && owner.Kind == crds.KindTaskRun && !object.Deleting() {
			if d := p.expiredPods[p.rootPipelineRun(owner.UID)]; d != nil && d.Namespace == key.Namespace {
				d.pods = append(d.pods, metav1.ObjectMeta{Name: key.Name, UID: pod.UID()})
			}
		}
	}
}

// podDeletions returns the runs whose pods can be deleted, except those that the plan deletes whole.
func (p *planner) podDeletions(plan Plan, protected func(*Deletion) bool) (runs []*Deletion) {
	for _, d := range plan.Deletions {
		delete(p.expiredPods, d.uid)
	}
	for _, d := range p.expiredPods {
		if len(d.pods) > 0 && !protected(d) {
			slices.SortFunc(d.pods, func(a, b metav1.ObjectMeta) int { return cmp.Compare(a.Name, b.Name) })
			d.ignoredSettings, runs = p.ignoredSettingsOf(d), append(runs, d)
		}
	}
	slices.SortFunc(runs, oldestFirst)
	return runs
}

// deletePods first reads the run, because a pod's preconditions would miss a new exemption, or a restore of etcd.
func (p *Pruner) deletePods(ctx context.Context, limiter *rate.Limiter, d *Deletion) error {
	kind := crds.KindPipelineRun
	if d.Resource == crds.ResourceTaskRuns {
		kind = crds.KindTaskRun
	}
	run, err := call.Get[metav1.PartialObjectMetadata](ctx,
		p.Cluster.Client.RESTClient().Get().AbsPath(tektonAPIPath).Namespace(d.Namespace).Resource(d.Resource).Name(d.Name), kind)
	if err != nil || run.ResourceVersion != d.resourceVersion {
		return cmp.Or(err, errCacheStale)
	}
	for _, pod := range d.pods {
		if err := limiter.Wait(ctx); err != nil {
			return err
		}
		err := p.Cluster.Client.Pods(d.Namespace).Delete(ctx, pod.Name, *metav1.NewPreconditionDeleteOptions(string(pod.UID)))
		if err != nil && !apierrors.IsNotFound(err) {
			return fmt.Errorf("pod %s: %w", pod.Name, err)
		}
	}
	return nil
}

// id tells the deletion of a run from that of its pods.
func (d *Deletion) id() types.UID {
	if d.pods != nil {
		return d.uid + "/pods"
	}
	return d.uid
}
