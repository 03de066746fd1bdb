//go:build e2e

package e2e

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// A registrySpace is a test namespace and a private registry. The namespace's default ServiceAccount has the credentials for the registry.
type registrySpace struct {
	space
	testRegistry
}

func newRegistrySpace(s space, registry testRegistry) registrySpace {
	s.must("create", "secret", "docker-registry", "login", "--docker-server="+registry.host, "--docker-username=ci", "--docker-password=canary")
	s.must("patch", "serviceaccount", "default", "-p", `{"secrets": [{"name": "login"}]}`)
	return registrySpace{s, registry}
}

// pipelineRun returns the YAML of a PipelineRun with the workspace "w". The tasks and finally arguments are concatenated YAML from calls of fileTask.
func (s registrySpace) pipelineRun(name, annotations, tasks, finally string) string {
	return fmt.Sprintf(`
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: %s, annotations: {millrace.dev/workspace-repository: "%s/%s", %s}}
spec:
  workspaces: [{name: w, volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}}]
  pipelineSpec: {workspaces: [{name: w}], tasks: [%s], finally: [%s]}
`, name, s.host, s.ns, annotations, tasks, finally)
}

// fileTask returns a pipeline task that runs a script in the workspace. The script's output becomes the result "out".
func fileTask(name, fields, script string) string {
	if !strings.Contains(fields, "workspaces:") {
		fields = strings.TrimPrefix(fields+", workspaces: [{name: w}]", ", ")
	}
	return fmt.Sprintf(`{name: %s, %s, taskSpec: {params: [{name: p, default: ""}], workspaces: [{name: w}], results: [{name: out}],
    steps: [{name: s, image: busybox, workingDir: $(workspaces.w.path), script: %q}]}},`,
		name, fields, "#!/bin/sh\nset -e\n{ "+script+"; } >$(results.out.path)")
}

func (s registrySpace) wantOut(taskRun, want string) {
	s.t.Helper()
	s.wantField("taskrun/"+taskRun, ".status.results[0].value", strings.TrimSpace(want))
}

// This test runs on one node, so that the gate has registry workspaces and caches.
func TestRegistryPagesCachesAndRerunsWork(t *testing.T) {
	if os.Getenv("DOCKER_REGISTRY") == "" || os.Getenv("REGISTRY_CA") == "" {
		t.Skip("needs the registry of make e2e WHAT=fresh")
	}
	t.Parallel()
	cli, secure := program(t), startSecureRegistry(t)
	t.Run("Pages", func(t *testing.T) {
		t.Parallel()
		shell := newPageShell(t, cli, "REGISTRY="+secure.host)
		// The pages leave this command to docs/guides/credentials.md.
		shell.run(`kubectl create secret docker-registry registry-login --docker-server="$REGISTRY" --docker-username=ci --docker-password=canary`)
		shell.follow("use/registry-workspaces.md")
		shell.follow("use/caches.md")
	})
	for name, test := range map[string]func(registrySpace, string){
		"Caches": registrySpace.cachesKeepTheLastGoodState, "Rerun": registrySpace.rerunNeedsTheLayers, "Failure": registrySpace.failureOutlivesItsPod,
		"EqualFiles": registrySpace.equalFilesConflictUnlessDeclared, "Tools": registrySpace.toolNamesWorkForAnyUser,
		"Home": registrySpace.loginsInHomeStayInTheirPod, "Sidecars": registrySpace.laterTasksSeeWhatSidecarsWriteAsTheyStop,
		"Secrets": registrySpace.secretsStayWhereStepsPutThem, "SecretFiles": registrySpace.secretInWorkspaceIsMaskedAndNotCached,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(newRegistrySpace(newSpace(t), secure), cli)
		})
	}
}

func TestWorkersPassFilesThroughARegistry(t *testing.T) {
	if os.Getenv("NODE_FAULT") == "" {
		t.Skip("needs the three kubelets and the registry of make e2e-lost-nodes")
	}
	cli := program(t)
	secure, plain := startSecureRegistry(t), startPlainRegistry(t)
	t.Run("All", func(t *testing.T) {
		all := newSpace(t)
		all.configure("config-defaults", "default-workspace-repository="+secure.host+"/default/$(context.namespace)")
		all.configure("feature-flags", "enable-api-fields=alpha") // one subtest uses a nested Pipeline, which is an alpha feature
		for name, test := range map[string]func(registrySpace, string){
			"Shapes": registrySpace.everyKindOfTaskSeesItsAncestors, "Conflict": registrySpace.conflictNamesThePathAndBothTasks,
			"Rerun": registrySpace.rerunNeedsTheLayers, "Denied": registrySpace.failedPushFailsTheTask, "Local": registrySpace.localFilesTravelWithoutRoot,
			"FSGroup": registrySpace.fsGroupActsAsOnAPVC, "Caches": registrySpace.cachesKeepTheLastGoodState,
		} {
			t.Run(name, func(t *testing.T) {
				t.Parallel()
				test(newRegistrySpace(newSpace(t), secure), cli)
			})
		}
		registryOutcomes(t, secure, cli)
		t.Run("PlainHTTP", func(t *testing.T) {
			t.Parallel()
			newRegistrySpace(newSpace(t), plain).unlistedHostNeedsTLS()
		})
	})
	t.Run("ListedHost", func(t *testing.T) { newRegistrySpace(newSpace(t), plain).listedHostWorksWithoutTLS() })
	t.Run("CommandAndUsers", func(t *testing.T) { testCommandAndUsers(t, cli, secure) })
	t.Run("LostNode", func(t *testing.T) {
		s, node := newWorkerSpace(t)
		newRegistrySpace(s, secure).filesOutliveTheirNode(node)
	})
}

func (s registrySpace) everyKindOfTaskSeesItsAncestors(cli string) {
	run := s.pipelineRun("r", `millrace.dev/prestart: shared-files`,
		fileTask("first", "", "mkdir -m 750 dir; echo 1 >dir/file; chown 7:8 dir/file; touch -d @1000 dir/file; ln -s dir/file link; touch gone")+
			fileTask("skipped", "runAfter: [first], when: [{input: a, operator: in, values: [b]}]", "touch skipped")+
			fileTask("matrix", "runAfter: [skipped], matrix: {params: [{name: p, value: [a, b]}]}", "rm gone; touch $(params.p)")+
			fileTask("sub", "runAfter: [first], workspaces: [{name: w, subPath: dir}]", "cat file; touch sub")+
			`{name: nested, runAfter: [matrix, sub], workspaces: [{name: w}], pipelineSpec: {workspaces: [{name: w}], tasks: [`+
			fileTask("inner", "retries: 1", "test -e attempt || { touch attempt; exit 1; }; ls")+`]}},`+
			fileTask("fails", "runAfter: [nested]", "touch failed; exit 1"),
		fileTask("last", "", "find . -mindepth 1 | sort | xargs; stat -c '%a %u %g %Y' dir/file; stat -c %a dir; cat link"))
	eventually(s.t, "the feature flag to apply", func() bool {
		_, err := s.try(run, "create", "-f", "-")
		return err == nil
	})
	s.completes("pipelinerun/r", "", "Failed", "Failed: 1")
	s.wantOut("r-sub", "1\n")
	s.wantOut("r-nested-inner", "a\nattempt\nb\ndir\nlink\n")
	s.wantOut("r-last", "./a ./attempt ./b ./dir ./dir/file ./dir/sub ./failed ./link\n644 7 8 1000\n750\n1\n")
	s.wantField("taskrun/r-last", ".status.steps[*].name} {.status.sidecars", "s")
	s.expectOutput(s.must("get", "pvc", "-o", "name"), "")
	if out, err := millrace(s.t, cli, "describe", "-n", s.ns, "taskrun/r-last"); err != nil || !strings.Contains(out, "Moving files") {
		s.t.Errorf("describe lacks the time spent moving files: %v\n%s", err, out)
	}
}

func (s registrySpace) conflictNamesThePathAndBothTasks(string) {
	s.create(s.pipelineRun("r", "", fileTask("a", "", "echo a >file")+fileTask("b", "", "echo b >file")+fileTask("join", "runAfter: [a, b]", "true"), ""))
	s.completes("pipelinerun/r", "", "Failed")
	s.completes("taskrun/r-join", "", "WorkspacePullFailed", `"a (r-a)"`, `"b (r-b)"`, `changed "file" differently`)
}

// Two scans append the same finding to a new file, and a gate allows one finding. On a PVC, the gate fails.
func (s registrySpace) equalFilesConflictUnlessDeclared(string) {
	const twice = "matrix: {params: [{name: p, value: [api, web]}]}"
	s.create(s.pipelineRun("lines", "", fileTask("scan", twice, "echo HIGH >>findings")+
		fileTask("gate", "runAfter: [scan]", "test $(wc -l <findings) -le 1"), ""))
	s.create(s.pipelineRun("npm", "millrace.dev/workspace-identical: node_modules",
		fileTask("install", twice, "mkdir node_modules; echo 1 >node_modules/lib")+fileTask("use", "runAfter: [install]", "cat node_modules/lib"), ""))
	s.completes("pipelinerun/lines", "", "Failed")
	s.completes("taskrun/lines-gate", "", "WorkspacePullFailed", `wrote the same content to "findings"`, "millrace.dev/workspace-identical")
	s.completes("pipelinerun/npm", "", "Succeeded")
	s.wantOut("npm-use", "1")
}

// rerunFailed runs "millrace rerun --failed" on a PipelineRun, and returns the name of the new PipelineRun.
func (s registrySpace) rerunFailed(cli, run string) string {
	names := func() []string {
		return strings.Fields(s.field("pipelineruns", "{.items[*].metadata.name}"))
	}
	before := names()
	s.expectExit(exec.CommandContext(s.t.Context(), cli, "rerun", "-n", s.ns, run, "--failed"), 0)
	return slices.DeleteFunc(names(), func(name string) bool { return slices.Contains(before, name) })[0]
}

func (s registrySpace) rerunNeedsTheLayers(cli string) {
	run := s.pipelineRun("r", "", fileTask("a", "", "echo $(context.taskRun.name) >file")+
		fileTask("b", "runAfter: [a]", "cat file; test $(context.taskRun.name) != r-b"), "")
	s.create(strings.Replace(run, "/"+s.ns, "/$(context.namespace)", 1))
	s.completes("pipelinerun/r", "", "Failed")
	second := s.rerunFailed(cli, "r")
	s.completes("pipelinerun/"+second, "", "Succeeded")
	s.wantOut(second+"-b", "r-a")

	if err := os.RemoveAll(filepath.Join(s.storage, "docker/registry/v2/repositories", s.ns, "_layers")); err != nil {
		s.t.Fatal(err)
	}
	third := s.rerunFailed(cli, "r")
	s.completes("pipelinerun/"+third, "", "Failed")
	s.completes("taskrun/"+third+"-b", "", "WorkspacePullFailed", `the files of task "a (r-a)" are no longer in the registry`)
}

func (s registrySpace) failedPushFailsTheTask(string) {
	s.must("create", "serviceaccount", "anonymous")
	s.create(s.pipelineRun("r", "", fileTask("a", "onError: continue", "touch file"), "") + "  taskRunTemplate: {serviceAccountName: anonymous}\n")
	s.completes("pipelinerun/r", "", "Failed")
	s.completes("taskrun/r-a", "", "WorkspacePushFailed", "list a Secret that can push")
}

func (s registrySpace) localFilesTravelWithoutRoot(cli string) {
	s.kubectl("label", "namespace", s.ns, "pod-security.kubernetes.io/enforce=restricted")
	run := s.pipelineRun("r", "", fileTask("a", "", "echo a >>dir/file; touch new")+fileTask("b", "runAfter: [a]", "echo b >>dir/file; rm new"), "")
	run = regexp.MustCompile(`(?m)^metadata: .*`).ReplaceAllString(run, "metadata: {generateName: r-}") // drop the workspace-repository annotation
	eventually(s.t, "the default repository to apply", func() bool {
		out, _ := s.try(run, "create", "-f", "-", "--dry-run=server", "-o", "jsonpath={.metadata.annotations}")
		return strings.Contains(out, s.host+"/default/"+s.ns)
	})
	dir, command := s.project(cli, strings.ReplaceAll(run, "image: busybox,", `image: busybox, securityContext: {runAsUser: 1234, runAsNonRoot: true,
      allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}, seccompProfile: {type: RuntimeDefault}},`),
		"git init -q; git -c user.name=n -c user.email=e commit -qm m --allow-empty; mkdir dir; echo local >dir/file")
	s.expectParts(s.expectExit(command("-w", "w=./src", "--out", "w:dir=out"), 0), `file was rewritten during step "a/`)
	if got, err := os.ReadFile(filepath.Join(dir, "out/file")); string(got) != "local\na\nb\n" {
		s.t.Errorf("the downloaded file has %q (%v)", got, err)
	}
	s.expectOutput(s.must("get", "pvc", "-o", "name"), "")
	if _, err := os.Stat(filepath.Join(s.storage, "docker/registry/v2/repositories/default", s.ns, "_manifests")); err != nil {
		s.t.Errorf("the namespace has no repository of its own: %v", err)
	}
}

// The task "clone" has a git login and a registry login, and its HOME is in the workspace. It replaces one credential file, as git config does.
func (s registrySpace) loginsInHomeStayInTheirPod(string) {
	s.must("create", "secret", "generic", "git", "--type=kubernetes.io/basic-auth", "--from-literal=username=ci", "--from-literal=password=canary")
	s.must("annotate", "secret", "git", "tekton.dev/git-0=https://git.example.com")
	s.must("patch", "serviceaccount", "default", "-p", `{"secrets": [{"name": "git"}]}`)
	withHome := func(task string) string {
		return strings.Replace(task, "image: busybox,", "image: busybox, env: [{name: HOME, value: $(workspaces.w.path)}],", 1)
	}
	const extend = "test -s .docker/config.json; cp .git-credentials kept; echo more | cat kept - >new; mv new .git-credentials"
	s.create(s.pipelineRun("r", "", withHome(fileTask("clone", "", extend))+
		withHome(fileTask("killed", "workspaces: [{name: w, subPath: sub}]", "touch own; test -s .gitconfig; touch /tmp/ready; sleep 999")),
		fileTask("test", "", "find . -type f | sort | xargs")))
	s.untilReason("r-clone", "Succeeded")
	eventually(s.t, "the step to start", func() bool {
		_, err := s.try("", "exec", "r-killed-pod", "-c", "step-s", "--", "test", "-e", "/tmp/ready")
		return err == nil
	})
	s.must("patch", "pipelinerun/r", "--type=merge", "-p", `{"spec": {"status": "CancelledRunFinally"}}`)
	s.completes("pipelinerun/r", "")
	s.wantOut("r-test", "./kept ./sub/own")
}

func (s registrySpace) listedHostWorksWithoutTLS() {
	newSpace(s.t).allowPlainHTTP()
	s.create(s.pipelineRun("r", "", fileTask("a", "", "echo a >file")+fileTask("b", "runAfter: [a]", "cat file; grep -c auths $HOME/.docker/config.json"), ""))
	s.completes("pipelinerun/r", "", "Succeeded")
	s.wantOut("r-b", "a\n1") // "1" is grep's match count, and shows that the step can read the registry credentials
	// The controller must pass only the test CA's certificate to the pod. The config-registry-cert ConfigMap also holds the public root
	// certificates and the CA's private key.
	if pod := s.field("pod/r-b-pod", "{.spec.initContainers}"); strings.Count(pod, "-----BEGIN") != 1 {
		s.t.Errorf("want only the CA in %.5000s", pod)
	}
}

func (s registrySpace) unlistedHostNeedsTLS() {
	s.create(s.pipelineRun("r", "", fileTask("a", "", "touch file"), ""))
	s.completes("pipelinerun/r", "", "Failed")
	s.completes("taskrun/r-a", "", "WorkspacePushFailed", s.host+" serves plain HTTP, but TLS is required", `workspace-plain-http: "`+s.host+`"`)
}

// The pod's fsGroup must have the same effect on a workspace in a registry as on a PVC. The kubelet does not apply fsGroup to volumes
// of the default StorageClass, so the PVC uses a local PersistentVolume that no other pod has mounted.
func (s registrySpace) fsGroupActsAsOnAPVC(string) {
	const write = "mkdir -m 700 dir; touch dir/file; chmod 600 dir/file; chown -R 1000:3000 dir"
	const show = "echo text >>dir/file; stat -c '%a %u %g' dir dir/file | xargs"
	const user = "  taskRunSpecs: [{pipelineTaskName: show, podTemplate: {securityContext: {runAsUser: 2000, fsGroup: 4000}}}]\n"
	s.create(s.pipelineRun("registry", "", fileTask("write", "", write)+fileTask("show", "runAfter: [write]", show), "") + user)

	dir := "/tmp/hostpath_pv/" + s.ns
	s.create(fmt.Sprintf(`{apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: write}, spec: {podTemplate: {nodeSelector: {kubernetes.io/hostname: %s}},
  taskSpec: {volumes: [{name: v, hostPath: {path: %s, type: DirectoryOrCreate}}],
    steps: [{image: busybox, workingDir: /v, script: %q, volumeMounts: [{name: v, mountPath: /v}]}]}}}`, workers[0], dir, "rm -rf dir; "+write))
	s.completes("taskrun/write", "", "Succeeded")
	s.create(fmt.Sprintf(`{apiVersion: v1, kind: PersistentVolume, metadata: {name: %s}, spec: {storageClassName: %[1]s, capacity: {storage: 1Gi},
  accessModes: [ReadWriteOnce], local: {path: %s},
  nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: kubernetes.io/hostname, operator: In, values: [%s]}]}]}}}}`, s.ns, dir, workers[0]))
	s.t.Cleanup(func() { s.kubectl("delete", "pv", s.ns, "--wait=false") })
	// A volumeClaimTemplate that sets volumeName gets a real PVC, even though the run is annotated to store its workspaces in a registry.
	onVolume := fmt.Sprintf("volumeName: %s, storageClassName: %[1]s, accessModes:", s.ns)
	s.create(strings.Replace(s.pipelineRun("pvc", "", fileTask("show", "", show), ""), "accessModes:", onVolume, 1) + user)

	for _, run := range []string{"pvc", "registry"} {
		s.completes("pipelinerun/"+run, "", "Succeeded")
		s.wantOut(run+"-show", "2770 1000 4000 660 1000 4000")
	}
}

func (s registrySpace) filesOutliveTheirNode(lost string) {
	placement, others := "  taskRunSpecs:\n", strings.Fields(strings.Replace(strings.Join(workers, " "), lost, "", 1))
	for task, node := range map[string]string{"clone": lost, "build": others[0], "test": others[1], "join": others[0]} {
		placement += fmt.Sprintf("  - {pipelineTaskName: %s, podTemplate: {nodeSelector: {kubernetes.io/hostname: %s}}}\n", task, node)
	}
	// A quota of one pod keeps the tasks after "clone" from starting until the test has deleted the node that ran "clone".
	s.must("create", "quota", "gate", "--hard=count/pods=1")
	s.must("wait", "quota/gate", "--for=jsonpath={.status.used}")
	s.create(s.pipelineRun("r", "", fileTask("clone", "", "echo source >main")+fileTask("build", "runAfter: [clone]", "cp main binary")+
		fileTask("test", "runAfter: [clone]", "cp main report")+fileTask("join", "runAfter: [build, test]", "cat binary report"), "") + placement)
	s.untilReason("r-clone", "Succeeded")
	s.fault("delete", lost)
	s.must("delete", "pod", "r-clone-pod", "--force", "--ignore-not-found")
	s.must("delete", "quota", "gate")
	s.completes("pipelinerun/r", "", "Succeeded")
	s.wantOut("r-join", "source\nsource\n")
}
