//go:build e2e

package e2e

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"millrace/test/util/require"
	"millrace/test/util/testcluster"
)

// The cluster needs Tekton Results and the component pruning. The test replaces its cleanup policy.
func TestArchiveLosesNoRunWhileResultsIsStopped(t *testing.T) {
	s := newSpace(t)
	system := func(args ...string) string { return s.must(append(args, "-n", testcluster.SystemNamespace)...) }
	if system("get", "deployment", "tekton-results-watcher", "--ignore-not-found") == "" {
		t.Skip("Tekton Results is not installed")
	}
	blocks := regexp.MustCompile("(?s)```\\w+\n(.*?)```").FindAllStringSubmatch(readDoc(t, "operate/cleanup.md#Archive runs"), -1)
	policy := t.TempDir() + "/policy.yaml"
	const configMap = "apiVersion: v1\nkind: ConfigMap\nmetadata: {name: tekton-pruner-default-spec}\ndata:\n  global-config: %q\n"
	require.NoError(t, os.WriteFile(policy, fmt.Appendf(nil, configMap, strings.NewReplacer("3600", "5", "600", "0").Replace(blocks[0][1])), 0o600))
	system("apply", "-f", policy)
	defer system("delete", "-f", policy)

	const steps = `taskSpec: {steps: [{image: busybox, script: "sleep 5"}]}`
	start := func(name string) {
		s.create(runYAML("PipelineRun", name, "pipelineSpec: {tasks: [{name: a, "+steps+"}], finally: [{name: b, "+steps+"}]}"))
	}
	start("before")
	s.untilField("pipelinerun/before", `{.metadata.annotations.results\.tekton\.dev/stored}`, "true")
	copied := runYAML("TaskRun", "copy", steps)
	s.create(strings.Replace(copied, "name: copy", "name: copy, annotations: "+s.field("pipelinerun/before", "{.metadata.annotations}"), 1))
	s.untilField("taskrun/copy", `{.metadata.annotations.results\.tekton\.dev/record}`, s.field("taskrun/copy", "{.metadata.uid}"))
	system("scale", "deployment", "tekton-results-watcher", "--replicas=0")
	system("delete", "pod", "-l", "app.kubernetes.io/name=tekton-results-watcher", "--now")
	start("during")
	s.create(runYAML("TaskRun", "alone", steps))
	s.untilPipelineRun("during", "Succeeded")
	time.Sleep(100 * time.Second) // the outage under test; nothing may happen during the TTL and three cleanup passes
	left := func() int { return len(strings.Fields(s.must("get", "pipelineruns,taskruns,pods", "-o", "name"))) }
	kept := left()
	system("scale", "deployment", "tekton-results-watcher", "--replicas=1")
	require.Equal(t, kept, 2+6+6)

	s.must("wait", "--for=delete", "--timeout=10m", "pipelineruns,taskruns", "--all")
	eventually(t, "the deletion of the pods", func() bool { return left() == 0 })
	out, err := exec.CommandContext(t.Context(), "bash", "-ec", "NAMESPACE="+s.ns+"; { "+blocks[1][1]+" } >/dev/null; "+blocks[2][1]).Output()
	require.NoError(t, err)
	require.Equal(t, slices.Sorted(slices.Values(strings.Split(strings.TrimSpace(string(out)), "\n"))), []string{
		"alone Succeeded", "before Succeeded", "before-a Succeeded", "before-b Succeeded", "copy Succeeded",
		"during Succeeded", "during-a Succeeded", "during-b Succeeded",
	})
}
