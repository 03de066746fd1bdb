//go:build e2e

package e2e

import (
	"fmt"
	"strings"
	"testing"

	"millrace/test/util/require"
	"millrace/test/util/testimage"
)

// checkoutPerTask has the shape of the pipeline that millrace init writes. It takes annotations, and fields for the task "second".
const checkoutPerTask = `apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: ci
  annotations:
    pipelinesascode.tekton.dev/on-event: "[pull_request, push]"
    pipelinesascode.tekton.dev/on-target-branch: "[main, master]"
    millrace.dev/concurrency-group: "ci {{ source_url }} {{ source_branch }} {{ target_branch }}"
    millrace.dev/concurrency-policy: cancel-in-progress
    %s
spec:
  taskRunTemplate:
    podTemplate:
      env: [{name: HOME, value: /tekton/home}]
      securityContext: {runAsUser: 65532, runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
  workspaces:
  - {name: source, emptyDir: {}}
  - {name: git-auth, secret: {secretName: "{{ git_auth_secret }}"}}
  pipelineSpec:
    tasks:
    - name: test
      taskSpec:
        stepTemplate: &step
          workingDir: $(workspaces.source.path)
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
        steps:
        - &checkout
          name: checkout
          image: docker.io/alpine/git:v2.49.1
          args: ["{{ repo_url }}", "{{ revision }}", "{{ target_branch }}"]
          script: |
            git config --global --add safe.directory "$PWD"
            git clone --quiet --no-checkout -c credential.helper="store --file=$(workspaces.git-auth.path)/.git-credentials" -- "$1" .
            git fetch --quiet origin "$2" "$3" && git merge-base "$2" "origin/$3" && git checkout --quiet "$2"
        - {name: test, image: busybox, script: sh test.sh}
    - name: second
      %s
      taskSpec:
        stepTemplate: *step
        steps:
        - *checkout
        - {name: test, image: busybox, script: "sh second.sh $(context.task.retry-count) $(context.taskRun.name)"}
`

func newCheckoutPerTask(t *testing.T, annotations, fields string) (gitProject, space) {
	t.Helper()
	testimage.LoadGit(t)
	p := newGitProject(t, map[string]string{
		".tekton/ci.yaml": fmt.Sprintf(checkoutPerTask, annotations, fields), ".gitignore": "out\n", "test.sh": "echo old", "second.sh": "echo old",
	})
	s := space{t, p.namespace}
	s.must("label", "namespace", p.namespace, "pod-security.kubernetes.io/enforce=restricted")
	return p, s
}

// git refuses to clone into a directory that has files, so each checkout that succeeds has started empty.
func TestOutCollectsFromTheEmptyDirOfEachTask(t *testing.T) {
	t.Parallel()
	for _, storage := range []string{"PVC", "registry"} {
		t.Run(storage, func(t *testing.T) {
			t.Parallel()
			annotations := ""
			if storage == "registry" {
				annotations = "millrace.dev/workspace-repository: " + serveCacheRegistry(t) + "/files"
			}
			p, s := newCheckoutPerTask(t, annotations, "retries: 1\n      matrix: {params: [{name: p, value: [a, b]}]}")
			p.save("test.sh", "echo red >report.xml; echo only >only.txt; exit 1")
			p.save("second.sh", `echo "attempt $1 of ${2##*-}" >report.xml; [ $1 = 1 ]`)
			s.expectParts(s.expectExit(p.command("millrace run --plain --out source:report.xml=out --out source:only.txt=out"), 1),
				"each has its task's name: report.second-0.xml, report.second-1.xml, report.test.xml")
			s.expectOutput(p.run("cd out; grep . *"),
				"only.txt:only\nreport.second-0.xml:attempt 1 of 0\nreport.second-1.xml:attempt 1 of 1\nreport.test.xml:red")
			p.run("rm -r out; millrace download --last source:only.txt=out; test -f out/only.txt")
			require.Equal(t, p.requests.Load(), 0)
		})
	}
}

func TestTasksThatCheckOutForThemselvesTestTheWorkingTree(t *testing.T) {
	t.Parallel()
	p, s := newCheckoutPerTask(t, "", "")
	p.run("git remote remove origin") // as in a new repository
	p.save("test.sh", "echo edited; exit 1")
	s.expectParts(s.expectExit(p.command("millrace run --plain"), 1), "[test : test] edited", "[second : test] old")

	term := startInTerminal(t, p.command("exec millrace run --only test --debug"))
	term.answer("/workspace/source> ", "head -n1 test.sh; exit\n")
	term.answer("[y/N] ", "n\n")
	_, screen := term.exit()
	s.expectParts(screen, "echo edited; exit 1")

	p.save("test.sh", "echo fixed | tee report.xml")
	for range 2 {
		output := s.expectExit(p.command("millrace run --plain --only test --out source:report.xml=out"), 0)
		s.expectParts(output, "[test : test] fixed", "were fetched by test")
	}
	s.expectOutput(p.run("cat out/report.xml"), "fixed")
	// The second run has deleted the first one's PVC. The others hold the repositories of the failed runs, and of the last one.
	require.Equal(t, strings.Count(s.must("get", "pvc", "-o", "jsonpath={.items[*].spec.resources.requests.storage}"), "5Gi"), 1)

	p.save("second.sh", "exit 1")
	s.expectExit(p.command("millrace run --plain"), 1)
	p.save("second.sh", "echo first try")
	term = startInTerminal(t, p.command("exec millrace run --plain --failed --watch"))
	term.answer("first try", "")
	p.save("second.sh", "echo saved again")
	term.answer("saved again", "")
	term.answer("were fetched by second", "\x03")
	term.exit()
	require.Equal(t, p.requests.Load(), 0)
}
