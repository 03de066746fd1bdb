//go:build e2e

package e2e

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// registryOutcomes tests failures and cancellations of runs whose workspace is stored in a registry. Each run must either end as it
// would with a PVC, or fail with a message that gives the cause and the fix.
func registryOutcomes(t *testing.T, registry testRegistry, cli string) {
	t.Helper()
	for name, test := range map[string]func(registrySpace, string){
		"Saved": registrySpace.stoppedAttemptsSaveTheirFiles, "Cancelled": registrySpace.finallySeesWhatACancelledTaskWrote,
		"Lost": registrySpace.lostFilesStopTheirUsers, "FailedPull": registrySpace.failedPullIsNotIgnored,
		"ConflictBeforeFinally": registrySpace.finallyRunsDespiteAConflict, "Retried": registrySpace.retriedPushNamesItsCause,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(newRegistrySpace(newSpace(t), registry), cli)
		})
	}
}

// hangs is a script suffix that logs "hangs" and then blocks. untilHangs waits for that log line.
const hangs = "; echo hangs >&2; sleep 600 & wait"

func (s registrySpace) untilHangs(taskRun string) {
	s.t.Helper()
	eventually(s.t, taskRun+" to hang", func() bool {
		log, _ := s.try("", "logs", taskRun+"-pod", "-c", "step-s")
		return strings.Contains(log, "hangs")
	})
}

// timeOut makes a run's timeout expire now. A short timeout in the YAML could expire before the run's pod starts.
// The webhook rejects this edit, except from the controller.
func (s space) timeOut(run string) {
	s.t.Helper()
	patch := `{"spec": {"timeout": "1s"}}`
	if strings.HasPrefix(run, "pipelinerun/") {
		patch = `{"spec": {"timeouts": {"pipeline": "1s"}}}`
	}
	s.must("patch", run, "--type=merge", "--as="+controller, "-p", patch)
}

// withSecondStep adds a step with the given fields to task, which is YAML from fileTask.
func withSecondStep(task, fields string) string {
	return strings.TrimSuffix(task, "]}},") + ", {name: second, image: busybox, " + fields + "}]}},"
}

func (s registrySpace) stoppedAttemptsSaveTheirFiles(string) {
	const ignored, skipped = "onError: continue", "command: [touch, /workspace/w/skipped]"
	// When the pod is stopped, the second step exits at once but the first takes 2 s. The pod must not push the workspace until the first step has exited.
	slowToStop := func(file string) string { return fmt.Sprintf("trap 'sleep 2; touch %s; exit 1' TERM", file) + hangs }
	outOfMemory := strings.Replace(fileTask("oom", ignored, "touch oom; tail /dev/zero"), "image: busybox,",
		"image: busybox, computeResources: {limits: {memory: 32Mi}},", 1)
	run := s.pipelineRun("r", "", withSecondStep(fileTask("timeout", ignored, slowToStop("timeout")), skipped)+
		withSecondStep(fileTask("deleted", ignored, slowToStop("deleted")), skipped)+withSecondStep(outOfMemory, skipped)+
		withSecondStep(fileTask("image", ignored, "touch image"), "imagePullPolicy: Never, command: [c]")+
		`{name: nested, onError: continue, workspaces: [{name: w}], pipelineSpec: {workspaces: [{name: w}], tasks: [`+
		fileTask("inner", "", "touch nested"+hangs)+`]}},`+
		fileTask("check", "runAfter: [timeout, deleted, oom, image, nested]", "ls | xargs"), "")
	run = strings.Replace(run, "busybox, imagePullPolicy: Never", "localhost/absent, imagePullPolicy: Never", 1)
	eventually(s.t, "the feature flag to apply", func() bool {
		_, err := s.try(run, "create", "-f", "-")
		return err == nil
	})
	s.untilHangs("r-timeout")
	s.timeOut("taskrun/r-timeout")
	s.untilHangs("r-nested-inner")
	s.timeOut("pipelinerun/r-nested")
	s.untilHangs("r-deleted")
	s.must("delete", "pod", "r-deleted-pod", "--wait=false")
	s.completes("pipelinerun/r", "", "Succeeded", "Failed: 5 (Ignored: 5)")
	s.wantOut("r-check", "deleted nested oom timeout")
	s.completes("taskrun/r-timeout", "", "TaskRunTimeout")
	s.untilNoPod("r-timeout")
}

func (s registrySpace) finallySeesWhatACancelledTaskWrote(string) {
	s.create(s.pipelineRun("r", "", fileTask("apply", "", "echo env-42 >state"+hangs), fileTask("destroy", "", "cat state")))
	s.untilHangs("r-apply")
	s.must("patch", "pipelinerun/r", "--type=merge", "-p", `{"spec": {"status": "CancelledRunFinally"}}`)
	s.completes("pipelinerun/r", "", "Cancelled")
	s.completes("taskrun/r-apply", "", "TaskRunCancelled")
	s.wantOut("r-destroy", "env-42")
}

func (s registrySpace) laterTasksSeeWhatSidecarsWriteAsTheyStop(string) {
	// Each sidecar appends its name to the task's report, a second after its stop signal.
	task := func(name, script, exit string) string {
		sidecar := func(kind, fields, exit string) string {
			return fmt.Sprintf(`{name: %[2]s, image: busybox, workingDir: /workspace/w, %[3]s
  script: "trap 'sleep 1; echo %[2]s >>%[1]s.report; %[4]s' TERM; touch %[1]s.%[2]s.up; while :; do sleep 0.1; done"}`, name, kind, fields, exit)
		}
		sidecars := "sidecars: [" + sidecar("native", "restartPolicy: Always,", "exit") + ", " + sidecar("regular", "", exit) + "], steps:"
		script = fmt.Sprintf("until [ -e %s.regular.up -a -e %[1]s.native.up ]; do sleep 0.1; done", name) + script
		return strings.Replace(fileTask(name, "onError: continue", script), "steps:", sidecars, 1)
	}
	s.create(s.pipelineRun("r", "", task("passes", "", "exit")+task("fails", "; false", "exit")+task("stubborn", "", "true")+
		task("timeout", hangs, "true")+task("cancelled", hangs, "exit"), fileTask("check", "", "grep . *.report | xargs")))
	s.untilHangs("r-timeout")
	s.timeOut("taskrun/r-timeout")
	s.untilHangs("r-cancelled")
	s.must("patch", "taskrun/r-cancelled", "--type=merge", "-p", `{"spec": {"status": "TaskRunCancelled"}}`)
	s.completes("taskrun/r-stubborn", "", "Succeeded")
	s.completes("taskrun/r-check", "", "Succeeded")
	var want []string
	for _, name := range []string{"cancelled", "fails", "passes", "stubborn", "timeout"} {
		want = append(want, name+".report:regular", name+".report:native")
	}
	s.wantOut("r-check", strings.Join(want, " "))
}

func (s registrySpace) lostFilesStopTheirUsers(cli string) {
	const lost = `the changes of task "scan (r-scan)" to workspace "w" are lost (pod "r-scan-pod" was deleted before its steps completed; ` +
		"its workspace files were not passed on: its pod is gone)"
	s.create(s.pipelineRun("r", "",
		fileTask("scan", "onError: continue, workspaces: [{name: w, subPath: reports}]",
			"echo found >findings; test $(context.taskRun.name) != r-scan || { true"+hangs+"; }")+
			fileTask("docs", "runAfter: [scan], workspaces: [{name: w, subPath: docs}]", "echo built | tee page")+
			fileTask("gate", "runAfter: [docs], onError: continue", "cat reports/findings docs/page | xargs"),
		fileTask("clean", "", "cat docs/page")))
	s.untilHangs("r-scan")
	s.until("r-scan", "running", firstStepRuns)
	s.must("delete", "pod", "r-scan-pod", "--force")
	s.completes("pipelinerun/r", "", "Failed", `task "gate": `+lost+"; run that task again")
	s.wantOut("r-clean", "built")
	if out, _ := millrace(s.t, cli, "describe", "-n", s.ns, "r"); !strings.Contains(out, "WorkspaceFilesDiffer in clean: the changes of task") {
		s.t.Errorf("describe does not say that finally missed files:\n%s", out)
	}
	second := s.rerunFailed(cli, "r")
	s.completes("pipelinerun/"+second, "", "Succeeded")
	s.wantOut(second+"-gate", "found built")
}

func (s registrySpace) failedPullIsNotIgnored(string) {
	s.create(s.pipelineRun("r", "", fileTask("clone", "", "echo secret >main")+
		`{name: pause, runAfter: [clone], onError: continue, taskSpec: {steps: [{name: s, image: busybox, script: "true`+hangs+`"}]}},`+
		fileTask("scan", "runAfter: [pause], onError: continue", "grep secret main >findings"), ""))
	s.untilHangs("r-pause")
	if err := os.RemoveAll(filepath.Join(s.storage, "docker/registry/v2/repositories", s.ns)); err != nil {
		s.t.Fatal(err)
	}
	s.until("r-pause", "running", firstStepRuns)
	s.must("delete", "pod", "r-pause-pod", "--wait=false")
	s.completes("pipelinerun/r", "", "Failed", `task "scan": workspace "w": `, "no longer in the registry, so run the whole pipeline again")
	s.completes("taskrun/r-scan", "", "WorkspacePullFailed")
}

func (s registrySpace) finallyRunsDespiteAConflict(string) {
	const cache = "mkdir -p node_modules/.cache; echo $(context.taskRun.name) >node_modules/.cache/index"
	tasks := fileTask("setup", "", "echo env-42 >env-id") + fileTask("lint", "runAfter: [setup]", cache) + fileTask("test", "runAfter: [setup]", cache)
	for run, annotations := range map[string]string{"all": "", "excluded": "millrace.dev/workspace-exclude: node_modules/.cache"} {
		s.create(s.pipelineRun(run, annotations, tasks, fileTask("teardown", "", "echo destroying $(cat env-id)")))
	}
	s.completes("pipelinerun/all", "", "Failed", `task "teardown" ran on incomplete files`, `"node_modules/.cache/index"`, "runAfter")
	s.completes("pipelinerun/excluded", "", "Succeeded")
	for _, run := range []string{"all", "excluded"} {
		s.completes("taskrun/"+run+"-teardown", "", "Succeeded")
		s.wantOut(run+"-teardown", "destroying env-42")
	}
}

func (s registrySpace) retriedPushNamesItsCause(string) {
	s.host = serveOnNode(s.t, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusServiceUnavailable) }))
	s.create(s.pipelineRun("r", "", fileTask("a", "onError: continue", "touch file"), ""))
	s.untilMessage("taskrun/r-a", `"workspace-push" is retrying after an error: `)
	s.timeOut("taskrun/r-a")
	s.completes("pipelinerun/r", "", "Failed", `task "a": `, "503")
	s.completes("taskrun/r-a", "", "WorkspacePushFailed")
}
