//go:build e2e

package e2e

import "strings"

// A cache in a workspace reaches later tasks, and one outside is restored by them. A failed attempt
// saves nothing, and a pull request that claims to be the default branch changes only its own caches.
func (s registrySpace) cachesKeepTheLastGoodState(cli string) {
	const caches = `millrace.dev/prestart: shared-files, millrace.dev/cache: "write: in=$(workspaces.w.path)/deps\nwrite, read: out=/out"`
	const pac = "pipelinesascode.tekton.dev/"
	for _, run := range []struct{ name, event, want string }{
		{"first", "", "first first"}, {"pull", "1", "first pull first pull"}, {"second", "", "first second first second"},
	} {
		event := strings.ReplaceAll(`, @repository: app, @branch: main, @source-branch: main, @pull-request: "`+run.event+`"`, "@", pac)
		yaml := s.pipelineRun(run.name, caches+event, fileTask("clone", "", "touch source")+
			fileTask("write", "runAfter: [clone]", "mkdir -p deps; echo "+run.name+" | tee -a deps/log /out/log")+
			fileTask("read", "runAfter: [write], retries: 1",
				"cat deps/log /out/log | xargs; [ $(context.task.retry-count) = 1 ] || { rm /out/log; touch /out/bad; false; }"), "")
		s.create(yaml + `  taskRunSpecs: [{pipelineTaskName: write, metadata: {annotations: {` + pac + `pull-request: ""}}}]`)
		s.untilPipelineRun(run.name, "Succeeded")
		s.wantOut(run.name+"-read", run.want)
	}
	s.expectParts(s.cliOutput(cli, 0, "describe", "pull"),
		"Cache in of write: hit from branch main of app", "Cache out of read: hit from pull request 1 (main) of app")
	s.cachesYieldToSecretsAndLimits(cli)
}

// A cache with an earlier step's secret is not saved, and a pod that fits only without its caches runs without them.
func (s registrySpace) cachesYieldToSecretsAndLimits(cli string) {
	run := func(name string) string {
		s.create(`
apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: ` + name + `
  annotations: {millrace.dev/cache-repository: ` + s.host + `/` + s.ns + `, millrace.dev/cache: "leak=/leak, fine=/fine", millrace.dev/mask-secrets: "true"}
spec:
  taskSpec:
    steps:
    - {image: busybox, script: "mkdir -p /leak; echo $TOKEN >/leak/file", envFrom: [{secretRef: {name: token}}]}
    - {image: busybox, script: "mkdir -p /fine; touch /fine/file"}
`)
		s.completes("taskrun/"+name, "", "Succeeded")
		return s.cliOutput(cli, 0, "describe", name)
	}
	s.must("create", "secret", "generic", "token", "--from-literal=TOKEN=made-up-value")
	s.expectParts(run("masked"), "Cache fine of masked: miss, saved", "Cache leak of masked: not saved: a secret of the task is in file")
	s.create(`{apiVersion: v1, kind: LimitRange, metadata: {name: two-containers},
  spec: {limits: [{type: Container, default: {memory: 128Mi}}, {type: Pod, max: {memory: 256Mi}}]}}`)
	s.expectParts(run("limited"), "Cache fine of limited: not used: the API server rejects the pod")
}
