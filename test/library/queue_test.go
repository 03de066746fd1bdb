package library_test

import (
	"fmt"
	"testing"
	"testing/synctest"

	"k8s.io/apimachinery/pkg/types"

	"millrace/handler"
	"millrace/indexer"
	"millrace/predicate"
	"millrace/wire"
	"millrace/workqueue"
)

func TestDefaultQueueServesQuietNamespaceBeforeBacklog(t *testing.T) {
	queue := workqueue.New(workqueue.Config[types.NamespacedName]{})
	defer queue.ShutDown()
	for i := range 1000 {
		queue.Add(types.NamespacedName{Namespace: "busy", Name: fmt.Sprint(i)}, workqueue.Cause{})
	}
	queue.Add(types.NamespacedName{Namespace: "quiet", Name: "a"}, workqueue.Cause{})
	for _, want := range []string{"busy/0", "quiet/a", "busy/1"} {
		if key, _, err := queue.Get(t.Context()); err != nil || key.String() != want {
			t.Fatalf("got %s, %v, want %s", key, err, want)
		}
	}
}

func TestConfigMapUpdateEndsBackoffOnlyWithNoGeneration(t *testing.T) {
	key := types.NamespacedName{Namespace: "default", Name: "web"}
	version := func(n int) *wire.Object {
		o, err := wire.Scan(wire.JSON, fmt.Appendf(nil, `{"metadata":{"namespace":"default","name":"web","resourceVersion":"%d"},"data":{"n":"%[1]d"}}`, n))
		if err != nil {
			t.Fatal(err)
		}
		return o
	}
	fix := indexer.Change{Type: indexer.Updated, Key: key, Old: version(1), New: version(2)}
	for want, urgent := range map[workqueue.State][]predicate.Func{workqueue.BackingOff: nil, workqueue.Ready: {predicate.NoGeneration}} {
		synctest.Test(t, func(t *testing.T) {
			queue := workqueue.New(workqueue.Config[types.NamespacedName]{})
			defer queue.ShutDown()
			queue.AddRateLimited(key, workqueue.Cause{})
			handler.Enqueue("configmaps", queue, urgent...)(fix)
			if got := queue.Explain(key).State; got != want {
				t.Errorf("with %d predicates, the key is %v, want %v", len(urgent), got, want)
			}
		})
	}
}
