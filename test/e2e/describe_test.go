//go:build e2e

package e2e

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"k8s.io/client-go/tools/clientcmd"
	clientcmdapi "k8s.io/client-go/tools/clientcmd/api"
)

// The tasks of the PipelineRun "release" run in sequence, so that its critical path does not depend on timing.
const describedRuns = `
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: release, annotations: {millrace.dev/prestart: "true"}}
spec:
  params: [{name: branch, value: fix-login}]
  pipelineSpec:
    tasks:
    - {name: lint, onError: continue, taskSpec: {steps: [{name: vet, image: busybox, script: "echo unused variable; exit 2"}]}}
    - name: test
      runAfter: [lint]
      retries: 1
      matrix: {params: [{name: db, value: [mysql, postgres]}]}
      taskSpec:
        params: [{name: db}]
        steps:
        - {name: build, image: busybox, script: "true"}
        - name: unit
          image: busybox
          env: [{name: DB, value: $(params.db)}]
          script: seq 3000; [ $DB = mysql ] || { printf '\033[31mFAIL\033[0m TestLogin\033[2J\n'; exit 3; }
        - {name: report, image: busybox, script: "true"}
    - name: docs
      when: [{input: $(params.branch), operator: in, values: [main]}]
      taskSpec: {steps: [{image: busybox, script: "true"}]}
    - {name: deploy, runAfter: [test], taskSpec: {steps: [{image: busybox, script: "true"}]}}
    finally:
    - {name: notify, taskSpec: {steps: [{image: busybox, script: "true"}]}}
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: stuck}
spec:
  taskRunTemplate: {podTemplate: {nodeSelector: {example.com/gpu: "true"}}}
  pipelineSpec:
    tasks:
    - {name: train, taskSpec: {steps: [{image: busybox, script: "true"}]}}
    - {name: approve, taskRef: {apiVersion: example.com/v1, kind: Approval}}
    - {name: publish, runAfter: [train, approve], taskSpec: {steps: [{image: busybox, script: "true"}]}}
---
{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {name: typo}, spec: {pipelineRef: {name: missing}}}
---
{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {name: pending}, spec: {pipelineRef: {name: missing}, status: PipelineRunPending}}
`

// describeNormalisers remove the parts of `millrace describe` output that vary with timing or the Kubernetes version.
var describeNormalisers = []struct{ pattern, replacement string }{
	{`, after \w+ in the queue`, ""},
	{`\d{4}-\d\d-\d\d [\d:]+ UTC`, "TIME"},
	{`(?m)  +[·░█]+$`, "  BAR"},
	{`(?m)  +\d+Mi  +- .*$`, " USAGE"},
	{`(?m)STEPS  0s +\w+$`, "STEPS  AXIS"},
	{` +(\d+m)?\d+s\b`, " T"},
	{`(?m)^\*(.*─ test\[db=)`, " $1"}, // drop the critical-path marker from matrix TaskRuns, because either may finish last
	{`(waiting for a node: )0/\d+ nodes are available.*(\n  │    .*)*`, "${1}SCHEDULER MESSAGE"},
}

func TestDescribe(t *testing.T) {
	t.Parallel()
	const shownName = "e2e-testdescribe"
	s := newNamedSpace(t, randomName(len(shownName))) // match the namespace length in the expected output, so that lines wrap the same way
	s.create(describedRuns)
	cli := program(t)
	s.must("create", "role", "runs", "--verb=get,list", "--resource=pipelineruns,taskruns,customruns,pods")
	s.must("create", "role", "logs", "--verb=get", "--resource=pods/log")
	reader, withoutLogs := s.kubeconfigWithRoles("reader", "runs", "logs"), s.kubeconfigWithRoles("no-logs", "runs")
	describe := func(kubeconfig string, args ...string) string {
		t.Helper()
		out, err := millrace(t, cli, append([]string{"describe", "--kubeconfig", kubeconfig}, args...)...)
		if err != nil {
			t.Fatal(err)
		}
		return out
	}

	watched := describe(reader, "release", "--watch")
	if final := describe(reader, "release"); !strings.HasSuffix(watched, final) {
		t.Errorf("--watch printed\n%s\nwhich does not end with\n%s", watched, final)
	}
	s.untilPipelineRun("typo", "CouldntGetPipeline")
	eventually(t, "the scheduler's message", func() bool {
		out := describe(reader, "stuck")
		return strings.Contains(out, "nodes are available") && strings.Contains(out, "Approval") && strings.Contains(out, "Incomplete: 3")
	})

	var session strings.Builder
	for _, args := range []string{"release --tail=3", "taskrun/release-test-1 --tail=1", "stuck", "typo", "pending"} {
		fmt.Fprintf(&session, "$ millrace describe %s\n%s\n", args, describe(reader, strings.Fields(args)...))
	}
	fmt.Fprintf(&session, "$ millrace describe release-lint # without pods/log\n%s", describe(withoutLogs, "release-lint"))
	got, flag := session.String(), " --kubeconfig "+reader+"\n"
	if hints, selecting := strings.Count(got, "Full log:"), strings.Count(got, flag); selecting != hints {
		t.Errorf("%d of %d hints have --kubeconfig:\n%s", selecting, hints, got)
	}
	got = strings.NewReplacer(flag, "\n", s.ns, shownName).Replace(got)
	for _, n := range describeNormalisers {
		got = regexp.MustCompile(n.pattern).ReplaceAllString(got, n.replacement)
	}
	const golden = "testdata/describe.txt"
	if os.Getenv("UPDATE") != "" {
		if err := os.WriteFile(golden, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if want, err := os.ReadFile(golden); err != nil || got != string(want) {
		t.Errorf("the output differs from %s (UPDATE=1 rewrites it; %v):\n%s", golden, err, got)
	}

	var summary struct {
		State    string
		Failures []struct {
			Task, Step string
			ExitCode   int
		}
	}
	if err := json.Unmarshal([]byte(describe(reader, "release", "-o", "json")), &summary); err != nil {
		t.Fatal(err)
	}
	if got, want := fmt.Sprint(summary), "{failed [{test[db=postgres] unit 3} {lint vet 2}]}"; got != want {
		t.Errorf("JSON: got %s, want %s", got, want)
	}
}

// kubeconfigWithRoles creates a ServiceAccount with the given Roles, and returns the path of a
// kubeconfig that has its token and namespace.
func (s space) kubeconfigWithRoles(account string, roles ...string) string {
	s.t.Helper()
	s.must("create", "serviceaccount", account)
	for _, role := range roles {
		s.must("create", "rolebinding", account+"-"+role, "--role", role, "--serviceaccount", s.ns+":"+account)
	}
	config, err := clientcmd.Load([]byte(s.kubectl("config", "view", "--flatten", "--minify")))
	if err != nil {
		s.t.Fatal(err)
	}
	current := config.Contexts[config.CurrentContext]
	current.Namespace, config.AuthInfos[current.AuthInfo] = s.ns, &clientcmdapi.AuthInfo{Token: s.must("create", "token", account)}
	path := filepath.Join(s.t.TempDir(), "kubeconfig")
	if err := clientcmd.WriteToFile(*config, path); err != nil {
		s.t.Fatal(err)
	}
	eventually(s.t, "the RoleBindings to take effect", func() bool {
		_, err := kubectl("", "--kubeconfig", path, "get", "pods")
		return err == nil
	})
	return path
}
