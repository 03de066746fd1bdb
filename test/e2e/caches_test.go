//go:build e2e

package e2e

import (
	"fmt"
	"strings"
)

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
  annotations: {millrace.dev/cache-repository: ` + s.host + `/` + s.ns + `, millrace.dev/cache: "leak=/leak, fine=/fine"}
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
	s.expectParts(run("masked"), "Cache fine of masked: miss, saved", `cache "leak": not saved: a secret of the task is in file`)
	s.create(`{apiVersion: v1, kind: LimitRange, metadata: {name: two-containers},
  spec: {limits: [{type: Container, default: {memory: 128Mi}}, {type: Pod, max: {memory: 256Mi}}]}}`)
	s.expectParts(run("limited"), `CacheFailed: cache "leak", "fine": not used: the API server rejects the pod`)
}

// Under the Pod Security level restricted, two users without a home directory share the caches of named tools. The steps stand in for
// the tools, which test/cachetools runs. The first task fails, and still fills the caches.
func (s registrySpace) toolNamesWorkForAnyUser(cli string) {
	s.must("label", "namespace", s.ns, "pod-security.kubernetes.io/enforce=restricted")
	s.must("create", "configmap", "options", "--from-literal=maven=-Xmx1g")
	manifest := func(name, entries string) string {
		return `
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: ` + name + `, annotations: {millrace.dev/cache-repository: ` + s.host + `/` + s.ns + `, millrace.dev/cache: "` + entries + `"}}
spec:
  podTemplate: {securityContext: {runAsNonRoot: true, runAsUser: 54321, seccompProfile: {type: RuntimeDefault}}}
  taskSpec:
    results: [{name: out}]
    stepTemplate:
      image: busybox
      env: [{name: HOME, value: /missing}, {name: GOFLAGS, value: -race}, {name: MAVEN_OPTS, valueFrom: {configMapKeyRef: {name: options, key: maven}}}]
    steps:
    - securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true}
      script: |
        umask 077
        mkdir -p $GOCACHE/00 $GRADLE_USER_HOME/caches/modules-2/metadata-2
        echo ` + name + ` | tee -a $GOCACHE/00/log $GRADLE_USER_HOME/caches/modules-2/log $GRADLE_USER_HOME/caches/modules-2/metadata-2/log
    - securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, readOnlyRootFilesystem: true, runAsUser: 54322}
      script: |
        echo other >>$GOCACHE/00/log
        cd $GRADLE_USER_HOME/caches/modules-2
        echo $GOFLAGS $MAVEN_OPTS, $(cat $GOCACHE/00/log), $(cat log), $(cat metadata-2/log) >$(results.out.path)
        [ ` + name + ` != cold ]
`
	}
	const settings = "-race -Dmaven.repo.local=/tekton/caches/maven -Xmx1g, "
	s.create(manifest("cold", "go, gradle, maven"))
	s.completes("taskrun/cold", "", "StepFailed")
	s.create(manifest("warm", "go, gradle, maven"))
	s.completes("taskrun/warm", "", "Succeeded")
	s.wantOut("warm", settings+"cold other warm other, cold warm, warm")
	summary := s.cliOutput(cli, 0, "describe", "warm")
	if s.expectParts(summary, "Cache go-build of warm: hit", "Cache gradle of warm: hit"); strings.Contains(summary, "not saved") {
		s.t.Errorf("the summary has a warning:\n%s", summary)
	}
	out, err := s.try(manifest("typo", "golang"), "create", "-f", "-")
	s.expectParts(fmt.Sprint(out, err), "is invalid", `"golang": unknown tool; use one of cargo, ccache, go,`)
}
