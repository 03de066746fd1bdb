package coschedule

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/indexer"
	"millrace/internal/engine/placement"
	"millrace/wire"
)

// PreviousNodes adds an index to the pod cache. It returns a function that finds the node
// of a group's most recently updated pod, where the group's disk is probably still
// attached. The function returns "" if no pod of the group has been scheduled. It ignores a
// waiting pod that its PipelineRun still owns.
func PreviousNodes(pods *indexer.Indexer) func(namespace, group string) string {
	byGroup := indexer.AddIndex(pods, "coschedule", indexer.Label(placement.LabelGroup))
	return func(namespace, group string) string {
		members := byGroup.Objects(group)
		slices.SortFunc(members, compareByResourceVersionDescending)
		for _, o := range members {
			if owner, _ := o.Controller(); owner.Kind == crds.KindPipelineRun {
				continue
			}
			if pod, err := wire.Decode[corev1.Pod](o); err == nil && pod.Namespace == namespace && pod.Spec.NodeName != "" {
				return pod.Spec.NodeName
			}
		}
		return ""
	}
}

func compareByResourceVersionDescending(a, b *wire.Object) int {
	order, _ := wire.CompareResourceVersions(b.ResourceVersion(), a.ResourceVersion()) // cached resourceVersions are well formed, so the comparison cannot fail
	return order
}
