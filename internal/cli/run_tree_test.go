package cli

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"

	"millrace/test/simulation/apiserver"
	"millrace/test/util/filetest"
	"millrace/test/util/require"
	"millrace/test/util/testserver"
)

// treeProject returns a committed repository whose pipeline clones it, and then runs the task "test" with the given fields.
func treeProject(t *testing.T, fields string) testProject {
	t.Helper()
	p := newTestProject(t, map[string]string{
		".tekton/ci.yaml": `{apiVersion: tekton.dev/v1, kind: Pipeline, metadata: {name: ci}, spec: {workspaces: [{name: source}], tasks: [
  {name: fetch, taskRef: {name: git-clone}, workspaces: [{name: output, workspace: source}]},
  {name: test, runAfter: [fetch], workspaces: [{name: source}], ` + fields + `}]}}`,
		"tasks/unit.yaml": `{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: unit},
  spec: {workspaces: [{name: source}], steps: [{image: i, script: edited}]}}`,
	})
	filetest.Shell(t, ".", "git remote add origin https://example.com/me/app.git; git -c user.name=n -c user.email=e commit -q --allow-empty -m m")
	return p
}

func oneStep(name, script string) string {
	return fmt.Sprintf(`taskSpec: {workspaces: [{name: source}], steps: [{name: %s, image: i, workingDir: /workspace/source, script: %q}]}`, name, script)
}

func TestStepsNameDoesNotMakeItAClone(t *testing.T) {
	requireAbsent(t, treeProject(t, oneStep("clone", "mvn -f /workspace/source package")).dryRun(0), "warning")
}

func TestGitReferenceToThisRepositoryUsesTheLocalFileOrSaysWhyNot(t *testing.T) {
	for reference, want := range map[string]string{
		"app main tasks/unit.yaml":     "script: edited",
		"app v1 tasks/unit.yaml":       "tasks/unit.yaml comes from the git server, without your changes, because it names the revision v1",
		"app main tasks/gone.yaml":     "because no local file of that path holds just that Task",
		"catalog main tasks/unit.yaml": "resolver: git",
	} {
		words := strings.Fields(reference)
		got := treeProject(t, `taskRef: {resolver: git, params: [{name: url, value: "https://example.com/me/`+words[0]+`"},
  {name: revision, value: `+words[1]+`}, {name: pathInRepo, value: `+words[2]+`}]}`).dryRun(0)
		require.Contains(t, got, want)
		require.Equal(t, strings.Contains(got, "warning"), strings.Contains(want, "because"))
	}
}

func TestProjectBelowARepositoryOfDotfilesIsUploadedWithoutGit(t *testing.T) {
	p := treeProject(t, oneStep("s", "ls"))
	p.env["HOME"] = p.root
	t.Chdir("tasks")
	require.Contains(t, p.dryRun(0), "on your files (-w source=.)\n")
}

func TestFromHubReplacesAReferenceByName(t *testing.T) {
	p := treeProject(t, "taskRef: {name: flake8}")
	require.Contains(t, p.dryRun(0, "--from-hub", "flake8,git-clone"), "Task from the hub resolver (kind=task name=flake8 version=>= 0)")
	require.Contains(t, p.dryRun(0, "--from-hub", "flake8=0.1", "--storage-class", "fast"), "name=flake8 version=0.1)", "storageClassName: fast")
	require.Contains(t, p.dryRun(exitUsage, "--from-hub", "flake"), "--from-hub flake: no taskRef has that name")
}

const needyRun = `{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {name: r}, spec: {taskRunTemplate: {serviceAccountName: builder},
  workspaces: [{name: m2, persistentVolumeClaim: {claimName: maven}}, {name: tmp, volumeClaimTemplate: {spec: {storageClassName: gp2}}}],
  pipelineSpec: {workspaces: [{name: m2}, {name: tmp}], tasks: [
    {name: lint, taskRef: {name: flake8}},
    {name: unit, taskSpec: {steps: [{image: i}]}},
    {name: report, taskSpec: {steps: [{image: i, args: [$(tasks.lint.results.count)]}]}},
    {name: push, runAfter: [lint], workspaces: [{name: m2}], params: [{name: login, value: registry}], taskSpec: {
      params: [{name: login}], volumes: [{name: unused, secret: {secretName: unused}}],
      steps: [{image: i, envFrom: [{secretRef: {name: extra, optional: true}}],
        env: [{name: A, valueFrom: {secretKeyRef: {name: $(params.login), key: token}}}]}]}}]}}}`

func TestRunListsEverythingThatTheClusterLacks(t *testing.T) {
	server, kubeconfig := startCluster(t, apiserver.Config{})
	server.Handle("GET .*/storageclasses", func(w http.ResponseWriter, _ *http.Request) {
		testserver.WriteJSON(w, json.RawMessage(`{"items":[{"metadata":{"name":"standard"}}]}`))
	})
	args := []string{"run", "-f", writeInput(t, needyRun), "--kubeconfig", kubeconfig}
	_, _, errOut := runCLI(t, nil, append(args, "-n", "taem")...)
	require.Contains(t, errOut, "the namespace taem does not exist")
	server.Apply("namespaces/team")
	code, _, errOut := runCLI(t, nil, args...)
	require.Equal(t, []int{code, len(server.Objects("pipelineruns"))}, []int{exitFailed, 0})
	_, message, _ := strings.Cut(errOut, "millrace: ")
	require.Equal(t, message, `the run needs what the cluster lacks in namespace team:
  PersistentVolumeClaim "maven": pass -w m2=new-pvc:1Gi
  Secret "registry": pass --secret registry/token=env:VARIABLE
  ServiceAccount "builder": run kubectl create serviceaccount builder -n team --kubeconfig `+kubeconfig+`, or pass --service-account default
  Task "flake8": pass --from-hub flake8 if it is in Tekton's catalog, or add its file beside the others
  StorageClass "gp2", for workspace "tmp": pass --storage-class NAME; the cluster has standard
To leave out the tasks that need these objects (other than a ServiceAccount or StorageClass) and those that depend on them, pass `+
		`--skip lint --skip report --skip push
`)

	// What the user may not read is skipped. The first task may create what the second one needs, so that is only a warning.
	server.Forbid("/(serviceaccounts|secrets)/")
	reconcileNewRuns(server, "pipelineruns", `status: {conditions: [{type: Succeeded, status: "True"}]}`)
	code, _, errOut = runCLI(t, nil, append(args, "--from-hub=flake8", "--storage-class=standard")...)
	require.Contains(t, errOut, "warning: the run needs what the cluster lacks in namespace team:\n  PersistentVolumeClaim",
		"=new-pvc:1Gi\nTo leave out")
	require.Equal(t, code, 0)
}

func TestFirstAttemptListsWhatTheClusterLacksBesideOtherErrors(t *testing.T) {
	server, kubeconfig := startCluster(t, apiserver.Config{})
	server.Forbid("/namespaces/team$")
	p := treeProject(t, `typo: 1, taskRef: {name: flake8}}, {name: push, taskSpec: {steps: [{image: i, envFrom: [{secretRef: {name: "{{ sender }}"}}]}]}`)
	p.write(".tekton/ci.yaml", strings.Replace(require.ReadFile(t, ".tekton/ci.yaml"), "fetch,", "fetch, params: [{name: url, value: 'https://h/other'}],", 1))
	code, _, errOut := runCLI(t, p.env, "run", "--kubeconfig", kubeconfig)
	require.Contains(t, errOut, `unknown field "typo"`, "pass --clone-task fetch", "pass --placeholder sender=", "in namespace team:", "\n  Task \"flake8\"")
	require.Equal(t, code, exitUsage)
}

func TestTaskOfTheClusterResolverIsCheckedAndCanComeFromTheHub(t *testing.T) {
	server, kubeconfig := startCluster(t, apiserver.Config{})
	server.Apply("namespaces/team")
	server.Apply("tasks/team/s2i", "spec: {}")
	p := treeProject(t, "taskRef: {resolver: cluster, params: [{name: name, value: s2i}, {name: namespace, value: shared}]}")
	code, _, errOut := runCLI(t, p.env, "run", "--kubeconfig", kubeconfig)
	require.Contains(t, errOut, `Task "shared/s2i": pass --from-hub s2i if`)
	require.Equal(t, []int{code, len(server.Objects("pipelineruns"))}, []int{exitFailed, 0})
	require.Contains(t, p.dryRun(0, "--from-hub", "s2i"), "resolver: hub")
}

func TestRunListsTheSecretKeysThatAClusterTaskNeeds(t *testing.T) {
	server, kubeconfig := startCluster(t, apiserver.Config{})
	server.Apply("namespaces/team")
	server.Forbid("/storageclasses")
	server.Apply("tasks/team/unit", "spec: {steps: [{image: i, env: [{name: T, valueFrom: {secretKeyRef: {name: api, key: token}}}]}]}")
	p := treeProject(t, "taskRef: {name: unit}")
	code, _, errOut := runCLI(t, p.env, "run", "--kubeconfig", kubeconfig)
	require.Contains(t, errOut, `Secret "api": run kubectl create secret generic api -n team --kubeconfig `+kubeconfig+" --from-literal=token=VALUE\n")
	server.Apply("secrets/team/api", "data: {other: eA==}")
	again, _, errOut := runCLI(t, p.env, "run", "--kubeconfig", kubeconfig)
	require.Contains(t, errOut, "Secret \"api\": add the key token\n") // --secret cannot change a Task in the cluster
	require.Equal(t, []int{code, again, len(server.Objects("pipelineruns"))}, []int{exitFailed, exitFailed, 0})

	p = treeProject(t, "taskSpec: {steps: [{image: i, env: [{name: T, valueFrom: {secretKeyRef: {name: api, key: token}}}]}]}")
	_, _, errOut = runCLI(t, p.env, "run", "--kubeconfig", kubeconfig)
	require.Contains(t, errOut, `Secret "api": add the key token, or pass --secret api/token=env:VARIABLE`)
}

func TestFaultySecretFlagIsTheOnlyError(t *testing.T) {
	server, kubeconfig := startCluster(t, apiserver.Config{})
	server.Apply("namespaces/team")
	server.Forbid("/storageclasses")
	p := treeProject(t, "taskSpec: {workspaces: [{name: source}], steps: [{image: i, env: [{name: T, valueFrom: {secretKeyRef: {name: api, key: token}}}]}]}")
	for flag, want := range map[string]string{"token=env:NOT_SET": "is empty or not set", "tokn=env:HOME": `also needs the key "token"`} {
		_, _, errOut := runCLI(t, p.env, "run", "--kubeconfig", kubeconfig, "--secret", "api/"+flag)
		require.Contains(t, errOut, want)
		requireAbsent(t, errOut, "lacks")
	}
}

func TestRunAcceptsAnyGitCommand(t *testing.T) {
	for _, script := range []string{
		"git stash list", "git clean -fdx build/", "git -C /tmp/tools checkout v1", "git checkout -b scratch", "git archive HEAD | tar -x -C /tmp",
		"git worktree add /tmp/x HEAD", "timeout 9 git show HEAD:a >/tmp/a", "git clone . /tmp/x",
	} {
		requireAbsent(t, treeProject(t, oneStep("s", script+"; make test")).dryRun(0), "warning")
	}
}

func TestRunReportsAWrongKindOfTaskAndAWrongTypeOfParam(t *testing.T) {
	require.Contains(t, treeProject(t, "taskRef: {name: unit, kind: task}").dryRun(exitUsage), "taskRef.apiVersion")
	file := writeInput(t, `{apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: r},
  spec: {params: [{name: a, value: x}], taskSpec: {params: [{name: a, type: array}], steps: [{image: i}]}}}`)
	code, _, errOut := runCLI(t, nil, "run", "-f", file, "--dry-run")
	require.Equal(t, code, exitUsage)
	require.Contains(t, errOut, `TaskRun "r" requires a value of type array for the param "a"`)
}

func TestRunCreatesNothingThatWillFailUnlessAFlagFixesIt(t *testing.T) {
	file := writeInput(t, `{apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: r},
  spec: {taskSpec: {params: [{name: a, default: []}], steps: [{image: i, args: ["$(params.a[0])"]}]}}}`)
	code, _, errOut := runCLI(t, nil, "run", "-f", file, "--dry-run")
	require.Equal(t, code, exitUsage)
	require.Contains(t, errOut, "index out of range", "nothing was created")
	code, _, _ = runCLI(t, nil, "run", "-f", file, "--dry-run", "-p", `a=["x"]`)
	require.Equal(t, code, 0)
}
