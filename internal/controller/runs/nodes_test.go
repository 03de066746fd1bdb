package runs

import (
	"encoding/json"
	"slices"
	"strconv"
	"testing"
	"testing/synctest"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/fifo"
	"millrace/handler"
	"millrace/indexer"
	"millrace/test/util/require"
	"millrace/wire"
	"millrace/workqueue"
)

type namesQueue struct {
	handler.Queue

	names []string
}

func (q *namesQueue) Add(key types.NamespacedName, _ workqueue.Cause) {
	q.names = append(q.names, key.Name)
}

func TestNodeChangeEnqueuesTheTaskRunsRunningOnThatNode(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		facets, nodeCache, podCache, queue, version := NewNodeFacets(), indexer.New("nodes"), indexer.New("pods"), &namesQueue{}, 0
		nodes := NewNodes(nodeCache, podCache, facets)
		apply := func(cache *indexer.Indexer, event fifo.DeltaType, object metav1.Object) indexer.Change {
			version++
			object.SetResourceVersion(strconv.Itoa(version))
			raw, err := json.Marshal(object)
			require.NoError(t, err)
			o, err := wire.NewScanner(facets.NodeReady, facets.PodNode, facets.PodPhase).Scan(wire.JSON, raw)
			require.NoError(t, err)
			return cache.Apply(fifo.Entry{Key: o.Own().Key(), Deltas: []fifo.Delta{{Type: event, Object: o.Own(), UID: o.UID()}}})[0]
		}
		for _, p := range [][3]string{{"running", "n", "Running"}, {"completed", "n", "Succeeded"}, {"elsewhere", "m", "Running"}} {
			owners := []metav1.OwnerReference{{Kind: "TaskRun", Name: p[0], UID: "uid", Controller: new(true)}}
			apply(podCache, fifo.Updated, &corev1.Pod{
				Namespace: "ci", Name: p[0] + "-pod", UID: types.UID(p[0]), OwnerReferences: owners,
				Spec: corev1.PodSpec{NodeName: p[1]}, Status: corev1.PodStatus{Phase: corev1.PodPhase(p[2])},
			})
		}
		if state := nodes.State("n"); state != "" {
			t.Errorf("before the cache has synced, the node %s", state)
		}
		runUntilSynced(t, nodeCache, firstList(t, nodeCache, facets.NodeReady, `{"metadata":{},"items":[]}`))
		for _, step := range []struct {
			event    fifo.DeltaType
			ready    corev1.ConditionStatus
			state    string
			enqueued []string
		}{
			{fifo.Updated, "True", "", []string{"running"}},
			{fifo.Updated, "True", "", nil},
			{fifo.Updated, "Unknown", "is unreachable", []string{"running"}},
			{fifo.Updated, "False", "is not ready", []string{"running"}},
			{fifo.Deleted, "False", "does not exist", []string{"running"}},
		} {
			node := &corev1.Node{Name: "n", UID: "n"}
			node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: step.ready}}
			queue.names = nil
			nodes.EnqueueTaskRuns(queue)(apply(nodeCache, step.event, node))
			if state := nodes.State("n"); state != step.state || !slices.Equal(queue.names, step.enqueued) {
				t.Errorf("%+v: got state %q and enqueued %q", step, state, queue.names)
			}
		}
	})
}
