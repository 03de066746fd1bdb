package informer_test

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promhttp"
	corev1 "k8s.io/api/core/v1"

	"millrace/informer"
	"millrace/reconcile"
	"millrace/test/util/require"
)

func scrape(registry *prometheus.Registry) string {
	response := httptest.NewRecorder()
	promhttp.HandlerFor(registry, promhttp.HandlerOpts{}).ServeHTTP(response, httptest.NewRequest(http.MethodGet, "/metrics", nil))
	return response.Body.String()
}

func TestScrapedQueueDepthAndCacheSizeAreExact(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const workers, queued = 3, 1000
		c, registry := newCluster(t), prometheus.NewPedanticRegistry()
		for n := range workers + queued {
			c.Apply(fmt.Sprintf("configmaps/team-%d/n%d", n%2, n), `{}`)
		}
		c.Apply("configmaps/other/web", `{}`)
		c.group.RegisterMetrics(registry)
		c.group.ElectLeader("default", "test")
		teams := informer.New[corev1.ConfigMap](c.group, informer.Config{Namespaces: []string{"team-0", "team-1"}})
		all := informer.New[corev1.ConfigMap](c.group, informer.Config{})
		release, traced := make(chan struct{}), &recorder{}
		informer.NewController(teams, func(context.Context, *corev1.ConfigMap) (reconcile.Result, error) {
			<-release
			return reconcile.Result{}, nil
		}, reconcile.PoolConfig{Workers: workers})
		informer.NewController(all, func(context.Context, *corev1.ConfigMap) (reconcile.Result, error) {
			return reconcile.Result{}, nil
		}, reconcile.PoolConfig{Trace: reconcile.Trace{OnReconcile: func(r reconcile.Reconciled) { traced.add(r.Key.String()) }}})
		c.start()

		require.Contains(t, scrape(registry),
			`workqueue_depth{name="configmap"} 1000`+"\n",
			`informer_store_objects{resource="configmaps",tier="plain"} 1003`+"\n",
			`controller_runtime_active_workers{controller="configmap"} 3`+"\n",
			`workqueue_depth{name="configmap-2"} 0`+"\n",
			`informer_store_objects{resource="configmaps-2",tier="plain"} 1004`+"\n",
			`controller_runtime_max_concurrent_reconciles{controller="configmap-2"} 8`+"\n",
			`leader_election_master_status{name="test"} 1`+"\n",
			`rest_client_requests_total{code="200"`)
		require.Contains(t, traced.take(), "other/web")

		close(release)
		c.Delete("configmaps/team-1/n1")
		pass(time.Second)
		require.Contains(t, scrape(registry),
			`workqueue_depth{name="configmap"} 0`+"\n", `informer_store_objects{resource="configmaps",tier="plain"} 1002`+"\n")
	})
}

func TestTwoGroupsInOneRegistryReportTheFix(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, registry := newCluster(t), prometheus.NewRegistry()
		c.group.RegisterMetrics(registry)
		c.start()
		second := informer.NewGroup(c.Config())
		second.RegisterMetrics(registry)
		require.Contains(t, fmt.Sprint(second.Run(t.Context())), "give each group its own registry")
	})
}
