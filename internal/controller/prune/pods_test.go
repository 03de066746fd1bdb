package prune

import (
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/indexer"
	"millrace/test/util/require"
	"millrace/wire"
)

func podScanner() *wire.Scanner { return wire.NewScanner(wire.NewFacetOf[corev1.Pod]("status.phase")) }

func TestPodsAndRunsWaitForWhoeverNeedsThem(t *testing.T) {
	const podTTL, wait = "podTTLSecondsAfterFinished: 1", ", waitForResults: true"
	const runTTL = podTTL + ", ttlSecondsAfterFinished: 1"
	const unreported = "annotations: &a {pipelinesascode.tekton.dev/state: started, pipelinesascode.tekton.dev/repository: r}, labels: *a"
	marked := func(uid, mark string) string {
		return "annotations: {results.tekton.dev/record: ci/results/a/records/" + uid + ", results.tekton.dev/" + mark + "}"
	}
	stored := func(uid string) string { return marked(uid, "stored: 'true'") }
	for name, c := range map[string]struct{ global, parent, child, want string }{
		"off by default":     {"historyLimit: 5", "", "", ""},
		"expired":            {podTTL, "", "", "pods of a: Failed Succeeded"},
		"too early":          {podTTL + "00000", "", "", ""},
		"the run goes":       {runTTL, "", "", "a"},
		"excluded namespace": {podTTL + ", namespaces: {ci: {}}", "", "", ""},
		"one namespace":      {"namespaces: {ci: {" + podTTL + "}}", "", "", "pods of a: Failed Succeeded"},
		"exempt":             {podTTL, exemption, "", ""},
		"exempt child":       {podTTL, "", exemption, ""},
		"unreported":         {podTTL, unreported, "", ""},
		"seen by Results":    {podTTL, stored("a"), marked("child", "stored: 'false'"), ""},
		"unknown to Results": {runTTL + wait, "", "", ""},
		"unarchived child":   {runTTL + wait, stored("a"), "", ""},
		"inherited mark":     {runTTL + wait, stored("a"), stored("a"), ""},
		"archived":           {runTTL + wait, stored("a"), stored("child"), "a"},
		"log copied":         {podTTL + wait, marked("a", "log: l"), marked("child", "log: l"), "pods of a: Failed Succeeded"},
		"not yet stored":     {runTTL, marked("a", "stored: 'false'"), "", ""},
		"asked not to wait":  {runTTL + ", waitForResults: false", marked("a", "stored: 'false'"), "", "a"},
	} {
		p := &Pruner{Caches: []*indexer.Indexer{indexer.New("pipelineruns"), indexer.New("taskruns")}, Pods: indexer.New("pods")}
		for i, f := range []fixture{{"a", 9, "", c.parent}, {"child", 9, "", "ownerReferences: [{kind: PipelineRun, uid: a}], " + c.child}} {
			put(t, p.Caches[i], wire.NewScanner(Facets(p.Caches[i].Name())...), f.json(t))
		}
		for _, phase := range []string{"Succeeded", "Failed", "Running"} {
			put(t, p.Pods, podScanner(), fmt.Appendf(nil, `{"metadata": {"namespace": "ci", "name": %q, "uid": %[1]q, "resourceVersion": "1",
				"ownerReferences": [{"kind": "TaskRun", "uid": "child", "controller": true}]}, "status": {"phase": %[1]q}}`, phase))
		}
		policy := policyOf(c.global, "")
		if first := p.planFromCaches(policy, now); strings.HasSuffix(c.global, wait) && len(first.Deletions)+len(first.podDeletions) > 0 {
			t.Errorf("%s: Results gets no time to copy the logs", name)
		}
		plan := p.planFromCaches(policy, now.Add(3*time.Minute))
		got := names(plan)
		for _, d := range plan.podDeletions {
			got += "pods of " + d.Name + ":"
			for _, pod := range d.pods {
				got += " " + pod.Name
			}
		}
		if got != c.want {
			t.Errorf("%s: deletes %q, want %q", name, got, c.want)
		}
	}
}

func TestPodIsKeptIfItsRunHasChanged(t *testing.T) {
	withCluster(t, func(c *testCluster) {
		c.apply("{metadata: {namespace: tekton-pipelines, name: " + globalConfigMap + "}, data: {global-config: 'podTTLSecondsAfterFinished: 0'}}" + plainRun)
		user, key := c.server.Actor("user"), types.NamespacedName{Namespace: "ci", Name: "plain"}
		c.server.Apply("pods/ci/plain", fmt.Sprintf(`{spec: {containers: [{name: c, image: i}]}, metadata: {ownerReferences: [
			{apiVersion: tekton.dev/v1, kind: TaskRun, name: plain, uid: %s, controller: true}]}}`, c.server.Objects("taskruns")[0].GetUID()))
		pod, err := user.Patch("pods", "status", key, `{"status": {"phase": "Succeeded"}}`)
		require.NoError(c, err)
		c.pruner.Pods = indexer.New("pods")
		put(c, c.pruner.Pods, podScanner(), pod.JSON())
		c.sync()
		c.must(user.Patch("taskruns", "", key, `{"metadata": {"labels": {"edited": "yes"}}}`))
		c.pass("pods", "plain")
		c.sync()
		c.pass("pods", "")
		c.pass("taskruns", "plain")
	})
}
