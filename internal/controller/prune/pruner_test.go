package prune

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/record"
	"k8s.io/klog/v2"

	"millrace/crds"
	"millrace/fifo"
	"millrace/indexer"
	"millrace/test/simulation/apiserver"
	"millrace/wire"
)

// The cache is never updated, so the pruner works from stale data throughout.
func TestPrunerKeepsRunsModifiedSinceCachingAndStopsIfPolicyBecomesInvalid(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		must := func(_ any, err error) {
			t.Helper()
			if err != nil {
				t.Fatal(err)
			}
		}
		server := apiserver.New(apiserver.Config{PageCap: 7})
		ctx, stop := context.WithCancel(klog.NewContext(t.Context(), klog.Logger{}))
		var group sync.WaitGroup
		defer group.Wait()
		defer stop()
		group.Go(func() { _ = server.Run(ctx) })
		client := typedcorev1.NewForConfigOrDie(&rest.Config{Host: "http://apiserver", QPS: -1,
			Transport: &http.Transport{DialContext: server.Connect("pruner").Dial}})

		user, cache := server.Actor("user"), indexer.New("taskruns")
		key := func(i int) types.NamespacedName {
			return types.NamespacedName{Namespace: "ci", Name: fmt.Sprintf("run-%02d", i)}
		}
		create := func(i int) {
			must(user.Create("taskruns",
				&crds.TaskRun{ObjectMeta: metav1.ObjectMeta{Namespace: "ci", Name: key(i).Name}, Spec: crds.TaskRunSpec{TaskRef: &crds.TaskRef{Name: "t"}}}))
		}
		deltas := fifo.New(cache, fifo.Config{})
		deltas.Begin()
		deltas.Commit("1")
		deltas.Close()
		must(nil, cache.Run(ctx, deltas))
		for i := range 20 {
			create(i)
			run, err := user.Patch("taskruns", "status", key(i),
				`{"status":{"completionTime":"2000-01-01T00:00:00Z","conditions":[{"type":"Succeeded","status":"True"}]}}`)
			must(nil, err)
			raw, err := json.Marshal(apiserver.As[crds.TaskRun](run))
			must(nil, err)
			put(t, cache, wire.NewScanner(Facets("taskruns")...), raw)
		}
		must(user.Create("configmaps", configMap("system", globalConfigMap, globalConfigKey, "historyLimit: 1")))

		events := record.NewFakeRecorder(10)
		p := Pruner{Cluster: Cluster{Client: client, SystemNamespace: "system"}, Caches: []*indexer.Indexer{cache},
			Interval: time.Minute, Rate: 1, Recorder: events,
			Trace: Trace{Deleted: func(string) {}, Invalid: func(int) {}, Failed: func() { t.Error("a pass failed") }}}
		plan, err := p.Cluster.DryRun(ctx)
		if err != nil || len(plan.Deletions) != 19 || plan.Deletions[0].Reason != "historyLimit is 1 in global-config" {
			t.Fatalf("dry run: %q, %v", names(plan), err)
		}

		must(user.Delete("taskruns", key(0), metav1.DeleteOptions{}))
		create(0)
		must(user.Patch("taskruns", "", key(1), `{"metadata":{"annotations":{"pruner.tekton.dev/ttlSecondsAfterFinished":"-1"}}}`))
		group.Go(func() { p.Run(ctx) })
		time.Sleep(3500 * time.Millisecond)
		synctest.Wait()
		_, recreated := server.Object("taskruns", key(0))
		_, changed := server.Object("taskruns", key(1))
		if left := len(server.Objects("taskruns")); !recreated || !changed || left != 18 {
			t.Errorf("after four requests: %d runs; kept the recreated run: %v, the changed run: %v", left, recreated, changed)
		}

		must(user.Patch("configmaps", "", types.NamespacedName{Namespace: "system", Name: globalConfigMap}, `{"data":{"global-config":"historyLimit: many"}}`))
		time.Sleep(10 * time.Minute)
		synctest.Wait()
		if left := len(server.Objects("taskruns")); left != 16 {
			t.Errorf("%d runs are left, want 16: the pass must stop when it rereads the policy", left)
		}
		if n := len(events.Events); n != 1 || !strings.Contains(<-events.Events, "historyLimit") {
			t.Errorf("got %d Events, want one that names the field", n)
		}
	})
}
