package cli

import (
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"testing"

	"millrace/internal/formats/secretmarks"
	"millrace/test/simulation/apiserver"
	"millrace/test/util/require"
	"millrace/test/util/testserver"
)

const passed = `status: {conditions: [{type: Succeeded, status: "True", reason: Succeeded}]}`

// addChild stores a run that has passed, as the only child of a PipelineRun. The UID of each run is its name.
func addChild(server *testserver.Server, parent, kind, name string, documents ...string) {
	server.Apply("pipelineruns/team/"+parent, fmt.Sprintf(`status: {pipelineSpec: {tasks: [{name: t}]},
  childReferences: [{kind: %s, name: %s, pipelineTaskName: t}]}`, kind, name))
	server.Apply(strings.ToLower(kind)+"s/team/"+name, append([]string{ranAt(1, "True"), fmt.Sprintf(`metadata: {uid: %s,
  labels: {tekton.dev/pipelineRun: %s, tekton.dev/pipelineTask: t}, ownerReferences: [{kind: PipelineRun, uid: %[2]s, controller: true}]}`, name, parent),
	}, documents...)...)
}

func startClusterWithVariedRuns(t *testing.T) *testserver.Server {
	t.Helper()
	server, kubeconfig := startCluster(t, apiserver.Config{})
	t.Setenv("KUBECONFIG", kubeconfig)
	const retried = `status: {retriesStatus: [{startTime: "2026-01-01T01:00:00Z", conditions: [{type: Succeeded, status: "False"}]}]}`
	pac := func(event, source, target, more string) string {
		return strings.ReplaceAll(fmt.Sprintf(`labels: {PAC/original-prname: check, tekton.dev/pipeline: shared}, annotations: {PAC/repository: r,
  PAC/sha: abcdef0123456789, PAC/event-type: %s, PAC/source-branch: %s, PAC/branch: %s, %s}`, event, source, target, more), "PAC", "pipelinesascode.tekton.dev")
	}
	for name, metadata := range map[string]string{
		"pull":   pac("pull_request", "fix", "main", `PAC/pull-request: "12"`),
		"merged": pac("push", "refs/heads/main", "refs/heads/main", `PAC/pull-request: "12", PAC/repo-url: u, PAC/source-repo-url: u`),
		"tagged": pac("push", "refs/tags/v1", "refs/tags/v1", ""),
		"local":  `generateName: ci-, labels: {team: web}, annotations: {millrace.dev/local-branch: wip, millrace.dev/local-commit: 0123456789abcdef+}`,
		"nested": `labels: {tekton.dev/pipeline: ci}`,
		"custom": `annotations: {millrace.dev/cache-branch: pr-7}`,
		"failed": `generateName: ci-x7k2p-r-`,
	} {
		server.Apply("pipelineruns/team/"+name, ranAt(1, "True"), passed, "metadata: {uid: "+name+", "+metadata+"}")
	}
	server.Apply("pipelineruns/team/failed", `status: {conditions: [{type: Succeeded, status: "False", reason: PipelineRunTimeout}]}`)
	server.Apply("taskruns/team/task", ranAt(1, "True"), passed, retried)
	server.Apply("taskruns/team/waiting", "spec: {}")
	addChild(server, "pull", "TaskRun", "pull-t", retried)
	addChild(server, "local", "TaskRun", "local-t")
	addChild(server, "failed", "TaskRun", "failed-t", retried)
	addChild(server, "custom", "CustomRun", "custom-t", retried)
	addChild(server, "nested", "PipelineRun", "inner")
	addChild(server, "inner", "TaskRun", "inner-t", retried)
	return server
}

func TestListShowsRevisionsAndRetries(t *testing.T) {
	server := startClusterWithVariedRuns(t)
	_, out, errOut := runCLI(t, nil, "ls")
	require.Equal(t, errOut, "")
	require.Equal(t, len(server.TakeRequests()), 5) // two kinds of top-level runs, and three kinds of children
	require.Contains(t, regexp.MustCompile(` +(\S+ +30m +)?`).ReplaceAllString(out, " "),
		"RUN STATUS AGE DURATION BRANCH COMMIT REPOSITORY USER\n",
		"pipelinerun/pull Succeeded (retried) #12 fix abcdef0 r -\n",
		"pipelinerun/merged Succeeded main abcdef0 u -\n",
		"pipelinerun/tagged Succeeded v1 (tag) abcdef0 r -\n",
		"pipelinerun/local Succeeded wip (local) 0123456+ - -\n",
		"pipelinerun/nested Succeeded (retried) - - - -\n",
		"pipelinerun/custom Succeeded (retried) #7 - - -\n",
		"pipelinerun/failed PipelineRunTimeout - - - -\n",
		"taskrun/task Succeeded (retried) - - - -\n")
}

func TestListFiltersRuns(t *testing.T) {
	startClusterWithVariedRuns(t)
	for flags, want := range map[string][]string{
		"--pipeline ci":                  {"failed", "local", "nested"},
		"--pipeline check":               {"merged", "pull", "tagged"},
		"--pipeline shared":              {"merged", "pull", "tagged"},
		"--status Failed,queued":         {"failed", "waiting"},
		"--pipeline ci --status failed":  {"failed"},
		"-l team=web --status succeeded": {"local"},
	} {
		_, out, _ := runCLI(t, nil, strings.Fields("list "+flags)...)
		require.Equal(t, strings.Count(out, "run/"), len(want))
		for _, name := range want {
			require.Contains(t, out, "run/"+name+" ")
		}
	}
	for flag, want := range map[string]string{
		"--status=green":  `2 millrace: --status="green" is not a status; use one of queued, running, succeeded, failed, cancelled`,
		"--selector=a=(b": `2 millrace: --selector="a=(b" is not a label selector`,
		"--pipeline=":     "2 millrace: --pipeline is empty",
		"--pipeline=typo": "0 Namespace team has no runs that match",
	} {
		code, _, errOut := runCLI(t, nil, "list", flag)
		require.Contains(t, fmt.Sprint(code, " ", errOut), want)
	}
}

func TestListAndDescribePrintTheSameJSON(t *testing.T) {
	startClusterWithVariedRuns(t)
	var listed []map[string]any
	_, out, _ := runCLI(t, nil, "list", "-o", "json")
	require.NoError(t, json.Unmarshal([]byte(out), &listed))
	require.Equal(t, len(listed), 9)
	for _, run := range listed {
		var described map[string]any
		_, out, _ := runCLI(t, nil, "describe", fmt.Sprint(run["name"]), "-o", "json")
		require.NoError(t, json.Unmarshal([]byte(out), &described))
		for _, onlyDescribed := range []string{"tasks", "phases", "seconds", "detail", "critical", "criticalPath", "failures"} {
			delete(described, onlyDescribed)
		}
		require.Equal(t, run, described)
	}
}

func TestListSuggestsThePipelineFlagForAnArgument(t *testing.T) {
	code, _, errOut := runCLI(t, nil, "list", "ci")
	require.Equal(t, code, exitUsage)
	require.Contains(t, errOut, "pass --pipeline ci")
}

func TestJSONAndYAMLHideSecretsInResults(t *testing.T) {
	l := newLoop(t, localTask)
	status := fmt.Sprintf(`status: {conditions: [{type: Succeeded, status: "True"}], annotations: {millrace.dev/secret-marks: %q},
  results: [{name: s, value: "is hunter22"}, {name: a, value: [hunter22]}, {name: o, value: {k: hunter22}}]}`, secretmarks.Of("hunter22").String())
	reconcileNewRuns(l.server, "taskruns", status)
	l.server.Apply("pipelineruns/team/p", status)
	for _, format := range []string{"json", "yaml"} {
		for _, args := range []string{"run", "list", "describe p"} {
			_, out, errOut := runCLI(t, l.env, append(strings.Fields(args), "-o", format, "--kubeconfig", l.kubeconfig)...)
			require.Contains(t, out, "is ***")
			requireAbsent(t, out+errOut, "hunter22")
		}
	}
}
