package coschedule

import (
	"fmt"
	"testing"

	"millrace/crds"
	"millrace/fifo"
	"millrace/indexer"
	"millrace/internal/engine/placement"
	"millrace/wire"
)

func TestPreferredNodeLookupIgnoresPrestartedPods(t *testing.T) {
	pods := indexer.New("pods")
	previous := PreviousNodes(pods)
	for i, owner := range []string{crds.KindTaskRun, crds.KindPipelineRun} {
		o, err := wire.Scan(wire.JSON,
			fmt.Appendf(nil, `{"metadata":{"namespace":"ci","name":"p%[1]d","uid":"p%[1]d","resourceVersion":"%[1]d","labels":{%[2]q:"g"},
			"ownerReferences":[{"kind":%[3]q,"name":"run","uid":"run","controller":true}]},"spec":{"nodeName":"n%[1]d"}}`, i+1, placement.LabelGroup, owner))
		if err != nil {
			t.Fatal(err)
		}
		pods.Apply(fifo.Entry{Key: o.Key(), Deltas: []fifo.Delta{{Type: fifo.Added, Object: o.Own(), UID: o.UID()}}})
	}
	if got := previous("ci", "g"); got != "n1" {
		t.Errorf("the previous node is %q, want n1", got)
	}
}
