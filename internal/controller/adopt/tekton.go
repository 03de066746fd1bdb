package adopt

import (
	"context"
	"slices"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/indexer"
	"millrace/wire"
)

// Workloads reads the Deployments and StatefulSets in Tekton's namespace. Tekton's operator can run a controller as either.
type Workloads struct {
	Namespace string
	Caches    []*indexer.Indexer
	Replicas  []wire.Facet // ReplicaFacets
}

// ReplicaFacets returns the replica count fields that the caches of Deployments and StatefulSets must extract.
func ReplicaFacets() []wire.Facet {
	return []wire.Facet{wire.NewFacet("spec.replicas"), wire.NewFacet("status.replicas")}
}

// Stopped reports whether the named Deployment or StatefulSet is scaled to zero or does not exist. It is false until the caches have synced.
func (w Workloads) Stopped(name string) bool {
	for _, cache := range w.Caches {
		select {
		case <-cache.Synced():
		default:
			return false
		}
		workload, found := cache.Metadata(types.NamespacedName{Namespace: w.Namespace, Name: name})
		if found && slices.ContainsFunc(w.Replicas, func(facet wire.Facet) bool {
			count, _ := workload.Facet(facet)
			return count != "" && count != "0"
		}) {
			return false
		}
	}
	return true
}

// tektonIsExiting reports whether a stopped Tekton still has a pod, which completes its current reconciles. Replica counts exclude such
// a pod. One that is past its grace period is ignored, because a lost node would keep it forever.
func (a *Adopter) tektonIsExiting(ctx context.Context) (bool, error) {
	if !a.TektonStopped() {
		return false, nil
	}
	running := metav1.ListOptions{LabelSelector: "app=tekton-pipelines-controller", FieldSelector: "status.phase=Running"}
	found, err := a.list(ctx, pods, a.TektonNamespace, running)
	return slices.ContainsFunc(found, func(pod *object) bool { return pod.DeletionTimestamp == nil || pod.DeletionTimestamp.After(time.Now()) }), err
}
