//go:build e2e

package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// testCommandAndUsers tests workspaces that are stored in a registry: their use with millrace run, and with steps that run as different users.
func testCommandAndUsers(t *testing.T, cli string, registry testRegistry) {
	t.Helper()
	// This subtest changes the cluster-wide default OCI repository for workspaces, so it must not run in parallel with the others.
	t.Run("Repository", func(t *testing.T) { newRegistrySpace(newSpace(t), registry).commandObeysTheDefinitionsRepository(cli) })
	for name, test := range map[string]func(registrySpace, string){
		"OutOfSeveralUsers": registrySpace.downloadReadsEveryUsersFiles, "OutWithoutRoot": registrySpace.downloadNeedsNoRoot,
		"OutConflict": registrySpace.downloadSurvivesAConflict, "OutLost": registrySpace.downloadSurvivesLostFiles,
		"Users": registrySpace.filesPassBetweenUsers,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(newRegistrySpace(newSpace(t), registry), cli)
		})
	}
}

// createPipeline creates a Pipeline with the workspace "w". The tasks argument is the concatenated YAML from calls of fileTask.
func (s registrySpace) createPipeline(name, repository, tasks string) {
	annotation := ""
	if repository != "" {
		annotation = fmt.Sprintf("millrace.dev/workspace-repository: %q", repository)
	}
	s.create(fmt.Sprintf(`{apiVersion: tekton.dev/v1, kind: Pipeline, metadata: {name: %s, annotations: {%s}}, spec: {workspaces: [{name: w}], tasks: [%s]}}`,
		name, annotation, tasks))
}

// runThatRefers returns the YAML of a run. The ref argument is its taskRef or pipelineRef field. The run binds the workspace "w" to a volumeClaimTemplate.
func runThatRefers(kind, ref string) string {
	return fmt.Sprintf(`{apiVersion: tekton.dev/v1, kind: %s, metadata: {generateName: r-}, spec: {%s,
  workspaces: [{name: w, volumeClaimTemplate: {spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}}]}}`, kind, ref)
}

// download executes "millrace run --out" on the run argument, which is YAML. It returns the command's output and the content of the downloaded file "report".
func (s registrySpace) download(cli, run string, exitCode int, args ...string) (output, report string) {
	s.t.Helper()
	dir, command := s.project(cli, run, "echo local >report")
	output = s.expectExit(command(append(args, "--out", "w:.=out")...), exitCode)
	content, err := os.ReadFile(filepath.Join(dir, "out/report"))
	if err != nil {
		s.t.Errorf("%v:\n%s", err, output)
	}
	return output, string(content)
}

// runsAs adds a securityContext to every step in tasks, which is YAML from fileTask.
func runsAs(context, tasks string) string {
	return strings.ReplaceAll(tasks, "image: busybox,", "image: busybox, securityContext: {"+context+"},")
}

func (s registrySpace) commandObeysTheDefinitionsRepository(cli string) {
	task, prefix := fileTask("a", "", "echo task >>report"), s.host+"/"+s.ns
	s.createPipeline("none", "none", task)
	s.createPipeline("own", prefix+"/own", task)
	s.createPipeline("plain", "", task)
	s.create(`{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: none, annotations: {millrace.dev/workspace-repository: none}},
  spec: {workspaces: [{name: w}], steps: [{image: busybox, script: "echo task >$(workspaces.w.path)/report"}]}}`)
	resolved := func(name string) string {
		return runThatRefers("PipelineRun", "pipelineRef: "+resolverRef("cluster", "kind=pipeline", "namespace="+s.ns, "name="+name))
	}
	s.configure("config-defaults", "default-workspace-repository="+prefix+"/default")
	eventually(s.t, "the default to apply", func() bool {
		out, _ := s.try(resolved("plain"), "create", "--dry-run=server", "-o", "yaml", "-f", "-")
		return strings.Contains(out, prefix+"/default")
	})
	upload := []string{"-w", "w=./src"}
	for _, test := range []struct {
		run  string
		args []string
		want string // the downloaded report, the number of PVCs so far, and the repositories that exist
	}{
		{runThatRefers("PipelineRun", "pipelineRef: {name: none}"), upload, "local task 1 []"},
		{runThatRefers("TaskRun", "taskRef: {name: none}"), nil, "task 2 []"},
		{resolved("own"), upload, "local task 2 [own]"},
		{resolved("plain"), upload, "local task 2 [default own]"},
	} {
		output, report := s.download(cli, test.run, 0, test.args...)
		var repositories []string
		entries, _ := os.ReadDir(filepath.Join(s.storage, "docker/registry/v2/repositories", s.ns))
		for _, entry := range entries {
			repositories = append(repositories, entry.Name())
		}
		bindings := s.must("get", "taskruns,pipelineruns", "--selector=!tekton.dev/pipelineTask", "-o", "jsonpath={.items[*].spec.workspaces}")
		if got := fmt.Sprint(strings.ReplaceAll(report, "\n", " "), strings.Count(bindings, "claimName"), repositories); got != test.want {
			s.t.Errorf("got %q, want %q for %s:\n%s", got, test.want, test.run, output)
		}
	}
}

func (s registrySpace) downloadReadsEveryUsersFiles(cli string) {
	s.createPipeline("p", s.host+"/"+s.ns, fileTask("a", "", "umask 77; echo ok >report; mkdir dir; touch dir/file; chown -R 7:8 dir"))
	output, report := s.download(cli, runThatRefers("PipelineRun", "pipelineRef: {name: p}"), 0)
	s.expectParts(output, "Downloaded 2 files")
	s.expectOutput(report, "ok\n")
}

func (s registrySpace) downloadNeedsNoRoot(cli string) {
	s.kubectl("label", "namespace", s.ns, "pod-security.kubernetes.io/enforce=restricted")
	const restricted = "runAsUser: 1234, runAsNonRoot: true, allowPrivilegeEscalation: false, " +
		"capabilities: {drop: [ALL]}, seccompProfile: {type: RuntimeDefault}"
	s.createPipeline("p", s.host+"/"+s.ns, runsAs(restricted, fileTask("a", "", "umask 77; id -u >report")))
	_, report := s.download(cli, runThatRefers("PipelineRun", "pipelineRef: {name: p}"), 0)
	s.expectOutput(report, "1234\n")
}

func (s registrySpace) downloadSurvivesAConflict(cli string) {
	tasks := fileTask("a", "", "echo a >file; echo ok >report") + fileTask("b", "", "echo b >file") + fileTask("join", "runAfter: [a, b]", "true")
	output, report := s.download(cli, s.pipelineRun("r", "", tasks, ""), 1)
	s.expectOutput(report, "ok\n")
	_, warning, _ := strings.Cut(output, "millrace: warning: ")
	s.expectParts(warning, `changed "file" differently`, "Downloaded 2 files")
}

func (s registrySpace) downloadSurvivesLostFiles(cli string) {
	dir, command := s.project(cli, s.pipelineRun("r", "", fileTask("a", "", "echo ok >report")+fileTask("b", "runAfter: [a]", "sleep 3600"), ""), "")
	var output strings.Builder
	cmd := command("--out", "w:.=out")
	cmd.Stderr = &output
	if err := cmd.Start(); err != nil {
		s.t.Fatal(err)
	}
	const second = "--selector=tekton.dev/pipelineTask=b"
	eventually(s.t, "the second task to run", func() bool {
		return s.must("get", "taskruns", second, "-o", "jsonpath={.items[*].status.conditions[0].reason}") == "Running"
	})
	s.must("delete", "pods", second, "--force", "--grace-period=0")
	_ = cmd.Wait()
	report, _ := os.ReadFile(filepath.Join(dir, "out/report"))
	s.expectOutput(fmt.Sprint(string(report), cmd.ProcessState.ExitCode()), "ok\n1")
	_, warning, _ := strings.Cut(output.String(), "millrace: warning: ")
	s.expectParts(warning, `workspace "w"`, "lost", "Downloaded 1 file")
}

func (s registrySpace) filesPassBetweenUsers(string) {
	const nonRoot, show = "runAsUser: 65532, runAsNonRoot: true", "stat -c '%n %u' * | xargs"
	// The first step of this task runs as root, and the second does not.
	mixed := strings.Replace(runsAs(nonRoot, fileTask("mixed", "runAfter: [other]", show)), "steps: [",
		`steps: [{image: busybox, securityContext: {runAsUser: 0}, script: "umask 77; touch $(workspaces.w.path)/private"},`, 1)
	s.create(s.pipelineRun("r", "", fileTask("prepare", "", "chown -R 65532:65532 .")+
		runsAs(nonRoot, fileTask("clone", "runAfter: [prepare]", "echo src >main"))+fileTask("open", "runAfter: [clone]", "chmod 777 .")+
		runsAs("runAsUser: 1000", fileTask("other", "runAfter: [open]", "cp main copy"))+mixed+
		runsAs(nonRoot, fileTask("limited", "runAfter: [mixed]", "true")), fileTask("last", "", show)))
	s.completes("pipelinerun/r", "", "Failed", "Failed: 1")
	for _, task := range []string{"r-mixed", "r-last"} {
		s.wantOut(task, "copy 1000 main 65532 private 0")
	}
	s.completes("taskrun/r-limited", "", "WorkspacePullFailed", "copy: it belongs to user 1000", "runAsUser")
}
