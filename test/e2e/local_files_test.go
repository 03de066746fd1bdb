//go:build e2e

package e2e

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func TestLocalFiles(t *testing.T) {
	t.Parallel()
	cli := program(t)
	for name, test := range map[string]func(space, string){
		"Merge": space.downloadKeepsWhatExistsOnlyLocally, "Interrupt": space.interruptedDownloadChangesNothing,
		"Reuse": space.laterRunsSendOnlyTheChange, "Evidence": space.tasksThatMountTheFilesAreNamed,
		"Checkouts": space.uploadLeavesAnotherCheckoutsOutputs,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(newSpace(t), cli)
		})
	}
}

func sourceTask(script string) string {
	return runYAML("TaskRun", "files", `taskSpec: {workspaces: [{name: source}],
		steps: [{name: s, image: busybox, workingDir: $(workspaces.source.path), script: "`+script+`"}]}`)
}

func (s space) downloadKeepsWhatExistsOnlyLocally(cli string) {
	dir, _ := s.project(cli, sourceTask("find . -type f | sort | xargs echo; mkdir .git; echo CI | tee .git/HEAD .git/config .env both"),
		`git init -q; git remote add origin https://git.example.com/a.git; echo .env >.gitignore
		mkdir svc; echo MINE | tee .env svc/.env svc/main.c both edited deleted`)
	shell := pageShell{t: s.t, dir: filepath.Join(dir, "src"), bin: filepath.Dir(cli)}
	// Edit the local files after the upload has completed, and before the pod for the download starts.
	out := s.expectExit(shell.command(`millrace run -n `+s.ns+` -f ../run.yaml -w source=. --out source:.=. 2>&1 | tee ci.log |
		while IFS= read -r line; do echo "$line"; case $line in Uploaded*) echo EDIT | tee both >edited; rm deleted; esac; done`), 0)
	s.expectParts(out, "./deleted ./edited ./svc/main.c\n", "Left out .git, because", "Replaced .env; a copy", "warning: did not replace both,")
	s.expectOutput(shell.run(`git remote; git add .; git ls-files | xargs; cat .env both edited .millrace-backup/*/{replaced/.env,downloaded/both} | xargs`),
		"origin\n.gitignore both ci.log edited svc/main.c\nCI EDIT EDIT MINE CI")
	shell.run(`cp ../run.yaml .; sed 's/name: files/name: old/' run.yaml >.millrace-backup/old.yaml
		millrace run -f . -w source=. --dry-run`) // -f . must ignore old.yaml, because that file is in .millrace-backup
	s.expectOutput(s.expectExit(shell.command("cat ci.log"), 0), strings.ReplaceAll(out, s.ns, "NS"))
}

func (s space) uploadLeavesAnotherCheckoutsOutputs(cli string) {
	dir, release := s.project(cli, sourceTask("echo built >output"), "git init -q; touch a")
	_, lint := s.project(cli, sourceTask("true"), "git init -q; touch a")
	s.expectExit(release("-w", "source=./src"), 0)
	run := s.field("taskruns", "{.items[?(@.metadata.annotations.millrace\\.dev/local-source)].metadata.name}")
	s.expectExit(lint("-w", "source=./src"), 0)
	s.cliOutput(cli, 0, "download", "taskrun/"+run, "source:output="+dir+"/out")
	if got, err := os.ReadFile(dir + "/out/output"); string(got) != "built\n" {
		s.t.Errorf("the output has %q (%v)", got, err)
	}
}

// The step runs as a user who is not root. It leaves a read-only directory, and a changed file with its old size and time.
func (s space) laterRunsSendOnlyTheChange(cli string) {
	dir, command := s.project(cli, runYAML("PipelineRun", "loop", `taskRunTemplate: {podTemplate: {securityContext: {runAsUser: 1234, fsGroup: 99}}},
		workspaces: [{name: source, emptyDir: {}}], pipelineSpec: {workspaces: [{name: source}], tasks: [{name: t, taskSpec: {steps: [
		{name: s, image: busybox, workingDir: $(workspaces.source.path), script: "mkdir -p deps; echo $(ls -A) $(cat a b deps/* .git/HEAD 2>/dev/null)
			$(env | grep -o '.safe.directory=..'); cp a deps/a; touch -r b time; echo X >b; touch -r time b;
			mkdir -p ro/dir; chmod 500 ro; grep -qv fail a"}]}}]}`),
		"git init -qb main; echo b >b")
	run := func(content string, code int) string {
		if err := os.WriteFile(dir+"/src/a", []byte(content+"\n"), 0o644); err != nil {
			s.t.Fatal(err)
		}
		eventually(s.t, "the end of the earlier pods", func() bool {
			return s.must("get", "pods", "--field-selector=status.phase!=Succeeded,status.phase!=Failed", "-o", "name") == ""
		})
		return s.expectExit(command("-w", "source=./src,git=true", "--cache", "deps"), code)
	}
	// The steps never see the name of the default branch, which could open a guard.
	first := run("one", 0)
	git := " ref: refs/heads/local-" + strings.TrimPrefix(regexp.MustCompile(`heads/local-\w{8}`).FindString(first), "heads/local-") + " 'safe.directory=*'\n"
	s.expectParts(first, "starts without the cache deps", "] .git a b deps one b"+git)
	s.expectParts(run("fail", 1), "to workspace source: 2 changed, ", "] .git a b deps fail b one"+git)
	s.expectParts(s.cliOutput(cli, 1, "rerun", regexp.MustCompile(`loop-\w+`).FindString(first)), "a later run has reused the PVC")
	upload, claim, _ := strings.Cut(s.field("pipelinerun/"+regexp.MustCompile(`loop-\w+`).FindString(first),
		`{.metadata.labels.millrace\.dev/upload} {.spec.workspaces[0].persistentVolumeClaim.claimName}`), " ")
	s.create(`{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {name: copy, labels: {millrace.dev/upload: "` + upload + `"}}, spec: {
		workspaces: [{name: source, persistentVolumeClaim: {claimName: ` + claim + `}}],
		pipelineSpec: {tasks: [{name: t, workspaces: [{name: source}], taskSpec: {steps: [{image: busybox, script: "true"}]}}]}}}`)
	s.untilPipelineRun("copy", "Failed")
	s.expectParts(s.field("taskrun/copy-t", "{.status.conditions[0].message}"), "no longer holds this run's uploaded files")
	s.must("delete", "pipelinerun", "copy")
	// The failed run keeps its PVC, so this run copies from it.
	s.expectParts(run("three", 0), "to workspace source: 2 changed, ", "] .git a b deps three b fail"+git)
	s.expectOutput(s.field("pvc", "{.items[*].metadata.ownerReferences[*].kind}"), "PipelineRun PipelineRun")
}

func (s space) interruptedDownloadChangesNothing(cli string) {
	// The file "big" is sparse, and so large that its download is still running when the test interrupts it.
	dir, command := s.project(cli, sourceTask("echo new >a; truncate -s 4G big"), "echo precious | tee a big")
	term := startInTerminal(s.t, command("-w", "source=new-pvc:1Gi", "--out", "source:.=src"))
	term.answer("succeeded", "")
	eventually(s.t, "the start of the download", func() bool {
		found, _ := filepath.Glob(dir + "/src/.millrace-backup/incoming-*/big")
		return len(found) > 0
	})
	if err := term.cmd.Process.Signal(os.Interrupt); err != nil {
		s.t.Fatal(err)
	}
	code, screen := term.exit()
	if code != 130 || !strings.Contains(screen, "The download of source:. to src is incomplete") || strings.Contains(screen, ".go:") {
		s.t.Errorf("exit code %d:\n%s", code, screen)
	}
	s.expectOutput(s.expectExit(exec.CommandContext(s.t.Context(), "bash", "-c", `cd "$0"/src; ls -A; head -c 99 a; head -c 99 big`, dir), 0),
		"a\nbig\nprecious\nprecious")
}

// Both workspaces name one PVC, which does not exist. A formatter changes the edited file, as it would in a pull request.
func (s space) tasksThatMountTheFilesAreNamed(cli string) {
	_, command := s.project(cli, runYAML("PipelineRun", "ci", `workspaces: [{name: source, persistentVolumeClaim: {claimName: c}},
		{name: app, subPath: app, persistentVolumeClaim: {claimName: c}}], pipelineSpec: {workspaces: [{name: source}, {name: app}], tasks: [
		{name: format, taskSpec: {steps: [{name: s, image: busybox, script: "sed -i s/e/E/ $(workspaces.source.path)/app/main"}]}},
		{name: test, runAfter: [format], taskSpec: {steps: [{name: s, image: busybox, script: "cat $(workspaces.app.path)/main"}]}},
		{name: notify, taskSpec: {steps: [{name: s, image: busybox, script: "true"}]}}]}`),
		"git init -q; mkdir app; echo old >app/main; git add .; git -c user.name=n -c user.email=e commit -qm m; echo edited >app/main")
	s.expectParts(s.expectExit(command("-w", "source=./src"), 0), "[test : s] Edited\n", "were seen by format, test; not seen by notify")
}
