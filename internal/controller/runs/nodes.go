package runs

import (
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/handler"
	"millrace/indexer"
	"millrace/internal/engine/placement"
	"millrace/wire"
	"millrace/workqueue"
)

// NodeFacets are the fields that [Nodes] reads.
type NodeFacets struct{ NodeReady, NodeRuntime, PodNode, PodPhase wire.Facet }

// NewNodeFacets returns the fields (facets) that the Node and pod informers must extract from each object.
func NewNodeFacets() NodeFacets {
	return NodeFacets{
		NodeReady:   wire.NewFacetOf[corev1.Node]("status.conditions[type=Ready].status"),
		NodeRuntime: wire.NewFacetOf[corev1.Node]("status.nodeInfo.containerRuntimeVersion"),
		PodNode:     wire.NewFacetOf[corev1.Pod]("spec.nodeName"),
		PodPhase:    wire.NewFacetOf[corev1.Pod]("status.phase"),
	}
}

// Nodes finds the TaskRuns whose node is not ready. The pod's status cannot show this: the node controller only sets the
// pod's Ready condition to false, and that condition is already false once the first step has finished.
type Nodes struct {
	ready          wire.Facet
	nodes          *indexer.Indexer
	unfinishedPods *indexer.Index[string] // by node name
}

// NewNodes returns a Nodes that reads the two caches. It adds an index of unfinished pods by node to the pod cache.
func NewNodes(nodes, pods *indexer.Indexer, f NodeFacets) Nodes {
	return Nodes{f.NodeReady, nodes, indexer.AddIndex(pods, "unfinished by node", func(pod *wire.Object, add func(string)) {
		node, _ := pod.Facet(f.PodNode)
		if phase, _ := pod.Facet(f.PodPhase); node != "" && phase != string(corev1.PodSucceeded) && phase != string(corev1.PodFailed) {
			add(strings.Clone(node))
		}
	})}
}

// State returns a phrase for a node that is not ready, such as "is unreachable". It returns "" for a ready node.
// Until the cache has synced, it always returns "".
func (n Nodes) State(name string) string {
	select {
	case <-n.nodes.Synced():
	default:
		return ""
	}
	node, ok := n.nodes.Metadata(types.NamespacedName{Name: name})
	if !ok {
		return placement.NodeMissing
	}
	switch ready, _ := node.Facet(n.ready); corev1.ConditionStatus(ready) {
	case corev1.ConditionUnknown:
		return "is unreachable"
	case corev1.ConditionFalse:
		return "is not ready"
	default:
		return ""
	}
}

// EnqueueTaskRuns returns a handler for the Node informer. When a node appears, is deleted or changes its
// readiness, the handler enqueues the TaskRuns that have an unfinished pod there.
func (n Nodes) EnqueueTaskRuns(q handler.Queue) func(indexer.Change) {
	return func(c indexer.Change) {
		if c.Old != nil && c.New != nil {
			before, _ := c.Old.Facet(n.ready)
			if after, _ := c.New.Facet(n.ready); before == after {
				return
			}
		}
		for _, pod := range n.unfinishedPods.Objects(c.Key.Name) {
			if owner, ok := pod.Controller(); ok && owner.Kind == crds.KindTaskRun {
				key := types.NamespacedName{Namespace: strings.Clone(pod.Key().Namespace), Name: strings.Clone(owner.Name)}
				q.Add(key, workqueue.Cause{Source: "nodes", Event: c.Type.String(), Name: c.Key.Name, First: c.Received})
			}
		}
	}
}
