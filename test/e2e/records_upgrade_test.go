//go:build e2e

package e2e

import (
	"fmt"
	"os/exec"
	"strings"
)

// holdRecords makes the installed release store shared pins, a reuse record and a cache. The returned function checks that the
// controller still uses each of them. The files in testdata/released in the repository's root have the objects that this and holdReports leave.
func (s registrySpace) holdRecords() (check func()) {
	s.t.Helper()
	setTasks := func(version string) {
		for _, name := range []string{"one", "two"} {
			task := fmt.Sprintf(`{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: %s}, spec: {results: [{name: out}],
  steps: [{name: s, image: busybox, script: "printf '%[1]s %s' >$(results.out.path)"}]}}`, name, version)
			if out, err := s.try(task, "apply", "--server-side", "-f", "-"); err != nil {
				s.t.Fatal(out, err)
			}
		}
	}
	remote := func(name string) string {
		return "{name: " + name + ", runAfter: [gate], taskRef: " + resolverRef("cluster", "kind=task", "name="+name, "namespace="+s.ns) + "}"
	}
	setTasks("pinned")
	s.create(runYAML("PipelineRun", "pinned",
		"pipelineSpec: {tasks: [{name: gate, taskRef: {apiVersion: example.dev/v1, kind: Gate}}, "+remote("one")+", "+remote("two")+"]}"))
	s.untilField("customrun/pinned-gate", "{.metadata.name}", "pinned-gate")
	setTasks("edited")

	s.must("create", "serviceaccount", "plain") // an earlier release did not record logins, so it cannot show that they are unchanged
	tested := func(name string) string {
		// An earlier release did not report what a task wrote, so only readOnly shows that the PVC is unchanged.
		test := strings.Replace(fileTask("test", "runAfter: [build]", "cat file; test $(context.taskRun.name) = retest-test"),
			"workspaces: [{name: w}], results", "workspaces: [{name: w, readOnly: true}], results", 1)
		run := runOnPVC(name, "millrace.dev/reuse-key: 4b825dc642cb6eb9a060e54bf8d69288fbee4904, millrace.dev/cache-branch: main", ownPVC,
			fileTask("build", "", "echo $(context.taskRun.name) | tee file")+test, "")
		return strings.Replace(run, "spec: {", "spec: {taskRunTemplate: {serviceAccountName: plain},", 1)
	}
	cached := func(name string) string {
		return s.pipelineRun(name, `millrace.dev/cache: "c=/cache", millrace.dev/cache-branch: main`,
			fileTask("a", "", "echo $(context.taskRun.name) >>/cache/log; cat /cache/log"), "")
	}
	s.create(tested("tested"))
	s.create(cached("saves"))
	s.completes("pipelinerun/tested", "", "Failed")
	s.completes("pipelinerun/saves", "", "Succeeded")

	return func() {
		s.t.Helper()
		s.must("patch", "customrun/pinned-gate", "--subresource=status", "--type=merge",
			"-p", `{"status":{"conditions":[{"type":"Succeeded","status":"True"}]}}`)
		s.create(strings.Replace(tested("retest"), "annotations: {", "annotations: {millrace.dev/rerun-of: tested, ", 1))
		s.create(cached("restores"))
		s.completes("pipelinerun/pinned", "", "Succeeded")
		s.wantOut("pinned-one", "one pinned")
		s.wantOut("pinned-two", "two pinned")
		s.completes("pipelinerun/retest", "", "Succeeded", `reused from PipelineRun "tested": build`)
		s.wantOut("retest-test", "tested-build")
		s.completes("pipelinerun/restores", "", "Succeeded")
		s.wantOut("restores-a", "restores-a") // the earlier release did not record for which image it saved the cache
	}
}

// holdReports makes the installed release store a kept log, usage figures and the origin of a pull request. The returned function
// checks that the commands still show them, after the pod is gone.
func (s space) holdReports() (check func()) {
	s.t.Helper()
	s.create(`{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {name: reported, annotations: {
  millrace.dev/keep-failed-log: "true", millrace.dev/mask-secrets: "true", millrace.dev/cache-branch: pr-7}},
  spec: {pipelineSpec: {tasks: [{name: test, taskSpec: {steps: [
    {name: build, image: busybox, script: sleep 1}, {name: check, image: busybox, script: "echo 2 of 9 tests failed; exit 1"}]}}]}}}`)
	s.completes("pipelinerun/reported", "", "Failed")
	s.must("delete", "pod", "reported-test-pod")

	return func() {
		s.t.Helper()
		command := func(args ...string) string {
			return s.expectExit(exec.CommandContext(s.t.Context(), program(s.t), append(args, "-n", s.ns)...), 0)
		}
		s.expectParts(command("describe", "reported"), "2 of 9 tests failed")
		s.expectParts(command("resources", "reported"), "build", "check")
	}
}
