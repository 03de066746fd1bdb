//go:build e2e

package e2e

import "fmt"

// holdRecords makes the installed release store shared pins, a reuse record and a cache. The returned function checks that the
// controller still uses each of them. The file testdata/released/358f4840.json in the repository's root has the objects that this leaves.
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

	tested := func(name string) string {
		return `{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {name: ` + name + `, annotations: {millrace.dev/reuse-key: abc}}, spec: {
  workspaces: [{name: w, volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}}],
  pipelineSpec: {workspaces: [{name: w}], tasks: [` + fileTask("build", "", "echo $(context.taskRun.name) | tee file") +
			fileTask("test", "runAfter: [build]", "cat file; test $(context.taskRun.name) = retest-test") + `]}}}`
	}
	cached := func(name string) string {
		return s.pipelineRun(name, `millrace.dev/cache: "c=/cache"`, fileTask("a", "", "echo $(context.taskRun.name) >>/cache/log; cat /cache/log"), "")
	}
	s.create(tested("tested"))
	s.create(cached("saves"))
	s.completes("pipelinerun/tested", "", "Failed")
	s.completes("pipelinerun/saves", "", "Succeeded")

	return func() {
		s.t.Helper()
		s.must("patch", "customrun/pinned-gate", "--subresource=status", "--type=merge",
			"-p", `{"status":{"conditions":[{"type":"Succeeded","status":"True"}]}}`)
		s.create(tested("retest"))
		s.create(cached("restores"))
		s.completes("pipelinerun/pinned", "", "Succeeded")
		s.wantOut("pinned-one", "one pinned")
		s.wantOut("pinned-two", "two pinned")
		s.completes("pipelinerun/retest", "", "Succeeded", `reused from PipelineRun "tested": build`)
		s.wantOut("retest-test", "tested-build")
		s.completes("pipelinerun/restores", "", "Succeeded")
		s.wantOut("restores-a", "saves-a\nrestores-a")
	}
}
