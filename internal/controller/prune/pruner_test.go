package prune

import (
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
)

// The cache is never updated, so the pruner works from stale data throughout.
func TestPrunerKeepsRunsModifiedSinceCachingAndStopsIfPolicyBecomesInvalid(t *testing.T) {
	withCluster(t, func(c *testCluster) {
		user := c.server.Actor("user")
		key := func(i int) types.NamespacedName {
			return types.NamespacedName{Namespace: "ci", Name: fmt.Sprintf("run-%02d", i)}
		}
		create := func(i int) {
			c.must(user.Create("taskruns",
				&crds.TaskRun{Namespace: "ci", Name: key(i).Name, Spec: crds.TaskRunSpec{TaskRef: &crds.TaskRef{Name: "t"}}}))
		}
		for i := range 20 {
			create(i)
			c.finish("taskruns", key(i).Name)
		}
		c.sync()
		c.must(user.Create("configmaps", configMap("tekton-pipelines", globalConfigMap, globalConfigKey, "historyLimit: 1")))

		p := c.pruner
		p.Interval, p.Rate, p.Trace.Failed = time.Minute, 1, func() { c.Error("a pass failed") }
		plan, err := p.Cluster.DryRun(c.ctx)
		if err != nil || len(plan.Deletions) != 19 || plan.Deletions[0].Reason != "historyLimit is 1 in global-config" {
			c.Fatalf("dry run: %q, %v", names(plan), err)
		}

		c.must(user.Delete("taskruns", key(0), metav1.DeleteOptions{}))
		create(0)
		c.must(user.Patch("taskruns", "", key(1), `{"metadata":{"annotations":{"pruner.tekton.dev/ttlSecondsAfterFinished":"-1"}}}`))
		go p.Run(c.ctx)
		time.Sleep(3500 * time.Millisecond)
		synctest.Wait()
		_, recreated := c.server.Object("taskruns", key(0))
		_, changed := c.server.Object("taskruns", key(1))
		if left := len(c.server.Objects("taskruns")); !recreated || !changed || left != 18 {
			c.Errorf("after four requests: %d runs; kept the recreated run: %v, the changed run: %v", left, recreated, changed)
		}

		c.server.Apply("configmaps/tekton-pipelines/"+globalConfigMap, `data: {global-config: "historyLimit: many"}`)
		time.Sleep(10 * time.Minute)
		synctest.Wait()
		if left := len(c.server.Objects("taskruns")); left != 16 {
			c.Errorf("%d runs are left, want 16: the pass must stop when it rereads the policy", left)
		}
		if n := len(c.events.Events); n != 1 || !strings.Contains(<-c.events.Events, "historyLimit") {
			c.Errorf("got %d Events, want one that names the field", n)
		}
	})
}
