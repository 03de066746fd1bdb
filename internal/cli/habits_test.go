package cli

import (
	"context"
	"fmt"
	"io"
	"strings"
	"testing"

	"millrace/test/simulation/apiserver"
	"millrace/test/util/require"
)

func TestCommandsAcceptTheHabitsOfKubectl(t *testing.T) {
	server, kubeconfig := startCluster(t, apiserver.Config{PodLog: "2026-01-02T03:04:05.000000006Z hello\n"})
	t.Setenv("KUBECONFIG", kubeconfig)
	server.Apply("pods/team/p")
	server.Apply("taskruns/team/a", ranAt(1, "False"), `status: {podName: p, taskSpec: {steps: [{name: s}]}}`)
	server.Apply("configmaps/tekton-pipelines/tekton-pruner-default-spec", `data: {global-config: "ttlSecondsAfterFinished: 1"}`)
	server.Apply("taskruns/elsewhere/b", ranAt(1, "True"), `metadata: {creationTimestamp: "2026-01-01T00:00:00Z"}`)
	task := writeInput(t, `{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: t}, spec: {steps: [{image: i}]}}`)
	for args, want := range map[string]string{
		"lgos":                          "2 millrace: unknown command \"lgos\" for \"millrace\"; did you mean logs?",
		"lsit -n team":                  "did you mean init or lint or list?",
		"logs -L":                       "[s] hello\n",
		"list -o json":                  `"name": "a"`,
		"list -A -o yaml":               "\n  namespace: team\n",
		"describe --last -o yaml":       "\nstate: failed\n",
		"logs a --tail 5":               "0 [s] hello\n",
		"logs a --timestamps":           "0 [s] 2026-01-02T03:04:05.000000006Z hello\n",
		"cache list -A":                 "0 The cluster has no caches",
		"prune -n empty --dry-run":      "0 No runs would be deleted",
		"prune -n elsewhere --dry-run":  "REASON\nelsewhere  taskrun/b",
		"lint -f FILE -o yaml":          "0 errors: 0\n",
		"run -f FILE --dry-run=client":  "\nkind: TaskRun\n",
		"run -f FILE --dry-run -o json": `"kind": "TaskRun"`,
		"run -f FILE -o yaml --watch":   "2 millrace: --output prints the outcome of one run",
	} {
		code, out, errOut := runCLI(t, nil, strings.Fields(strings.Replace(args, "FILE", task, 1))...)
		require.Contains(t, fmt.Sprint(code, " ", out+errOut), want)
	}
	require.Contains(t, strings.Join(server.TakeRequests(), "\n"), "tailLines=5")
	code, out, errOut := runCLI(t, nil, "logs", "a", "--exit-status")
	require.Equal(t, []int{code, strings.Count(out+errOut, "failed")}, []int{exitFailed, 1})
}

func TestListWatchPrintsOnlyTheRunsThatChange(t *testing.T) {
	server, kubeconfig := startCluster(t, apiserver.Config{})
	server.Apply("taskruns/team/a", "spec: {}")
	server.Apply("taskruns/team/b", "spec: {}")
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	var rows []string
	out := writerFunc(func(text []byte) {
		if rows = append(rows, strings.Fields(string(text))...); strings.Contains(string(text), "taskrun/a") && len(rows) < 24 {
			server.Apply("taskruns/team/b", `status: {conditions: [{type: Succeeded, status: Unknown, reason: Running}]}`)
		} else if strings.Contains(string(text), "Running") {
			cancel()
		}
	})
	App{}.Execute(ctx, []string{"list", "-w", "--kubeconfig", kubeconfig}, func(string) string { return "" }, out, io.Discard)
	require.Equal(t, []string{rows[0], rows[8], rows[16], rows[24], rows[25], fmt.Sprint(len(rows))},
		[]string{"RUN", "taskrun/b", "taskrun/a", "taskrun/b", "Running", "32"})
}

type writerFunc func([]byte)

func (f writerFunc) Write(text []byte) (int, error) {
	f(text)
	return len(text), nil
}
