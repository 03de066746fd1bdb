package prune

import (
	"fmt"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
)

func TestCleanupWaitsForAnInstalledResultsByDefault(t *testing.T) {
	for _, each := range []struct{ name, namespace, policy, left string }{
		{"in Millrace's namespace", "tekton-pipelines", "", "plain"},
		{"in its own namespace", "tekton-results", "", "plain"},
		{"a tenant's ConfigMap", "ci", "", ""},
		{"turned off", "tekton-pipelines", ", waitForResults: false", ""},
	} {
		t.Run(each.name, func(t *testing.T) {
			withCluster(t, func(c *testCluster) {
				policy := "{global-config: '{historyLimit: 0" + each.policy + "}'}"
				c.apply("{metadata: {namespace: tekton-pipelines, name: " + globalConfigMap + "}, data: " + policy + "}" + plainRun)
				user := c.server.Actor("user")
				c.server.Apply("namespaces/tekton-results", "{}")
				c.must(user.Create("configmaps", configMap(each.namespace, "tekton-results-info", "version", "devel")))
				c.sync()
				c.pass("taskruns", each.left)
				if each.left == "" {
					return
				}
				c.must(user.Patch("taskruns", "", types.NamespacedName{Namespace: "ci", Name: "plain"}, fmt.Sprintf(`{"metadata": {"annotations": {
					"results.tekton.dev/record": "ci/results/r/records/%s", "results.tekton.dev/stored": "true"}}}`, c.server.Objects("taskruns")[0].GetUID())))
				c.sync()
				c.pass("taskruns", "plain")
				time.Sleep(resultsGrace)
				c.pass("taskruns", "")
			})
		})
	}
}

func TestCustomRunKeepsItsPipelineRun(t *testing.T) {
	withCluster(t, func(c *testCluster) {
		user := c.server.Actor("user")
		c.must(user.Create("configmaps", configMap("tekton-pipelines", globalConfigMap, globalConfigKey, "historyLimit: 0")))
		parent, err := user.Create("pipelineruns", &crds.PipelineRun{Namespace: "ci", Name: "parent",
			Spec: crds.PipelineRunSpec{PipelineRef: &crds.PipelineRef{Name: "p"}}})
		c.must(nil, err)
		c.server.Apply("customruns/ci/child", fmt.Sprintf(`{spec: {customRef: {apiVersion: a/v1, kind: K}}, metadata: {ownerReferences: [
			{apiVersion: tekton.dev/v1, kind: PipelineRun, name: parent, uid: %s}]}}`, parent.GetUID()))
		c.must(user.Patch("pipelineruns", "status", types.NamespacedName{Namespace: "ci", Name: "parent"},
			`{"status": {"childReferences": [{"kind": "CustomRun", "name": "child"}]}}`))
		c.finish("pipelineruns", "parent")
		c.sync()
		for _, step := range []struct{ annotations, left string }{
			{`"` + ttlKey + `": "-1"`, "parent"},
			{`"` + ttlKey + `": "never"`, "parent"},
			{fmt.Sprintf(`%q: null, "results.tekton.dev/record": "ci/results/r/records/%s"`, ttlKey, c.server.Objects("customruns")[0].GetUID()), "parent"},
			{`"results.tekton.dev/stored": "true"`, ""},
		} {
			c.must(user.Patch("customruns", "", types.NamespacedName{Namespace: "ci", Name: "child"}, `{"metadata": {"annotations": {`+step.annotations+`}}}`))
			c.pass("pipelineruns", step.left)
		}
	})
}
