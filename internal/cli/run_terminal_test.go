package cli

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
	"millrace/test/util/require"
	"millrace/test/util/testserver"
	"millrace/test/util/testterminal"
)

// actAsCLI is the environment variable that makes the test binary behave like the millrace command.
const actAsCLI = "MILLRACE_TEST_ACT_AS_CLI"

func TestMain(m *testing.M) {
	if os.Getenv(actAsCLI) != "" {
		os.Exit(App{}.Execute(context.Background(), os.Args[1:], os.Getenv, os.Stdout, os.Stderr))
	}
	m.Run()
}

const (
	ctrlC = "\x03"

	stagePipeline = `apiVersion: tekton.dev/v1
kind: Pipeline
metadata: {name: ci}
spec:
  tasks:
  - {name: build, taskSpec: {steps: [{name: s, image: i}]}}
  - {name: test, runAfter: [build], taskSpec: {steps: [{name: s, image: i}]}}
  finally:
  - {name: report, taskSpec: {steps: [{name: s, image: i}]}}
`
	isRunning   = `status: {conditions: [{type: Succeeded, status: Unknown, reason: Running}]}`
	isSucceeded = `status: {conditions: [{type: Succeeded, status: "True", reason: Succeeded}]}`
	isFailed    = `status: {conditions: [{type: Succeeded, status: "False", reason: Failed, message: broken}]}`
)

// A stage is a simulated cluster on which the test plays the controller and the kubelet, and a directory with the file ci.yaml.
type stage struct {
	*testserver.Server

	t               *testing.T
	dir, kubeconfig string
	children        []string

	mu    sync.Mutex
	logs  map[string]string // by pod, with timestamps
	ended map[string]bool
}

func newStage(t *testing.T, definitions string) *stage {
	t.Helper()
	t.Parallel()
	s := &stage{t: t, dir: t.TempDir(), logs: map[string]string{}, ended: map[string]bool{}}
	s.Server, s.kubeconfig = startCluster(t, apiserver.Config{})
	s.save("ci.yaml", definitions)
	// An old run's durations are shown in days. So the view is not redrawn every second, which could coincide with a resize or a key.
	reconcileNewRuns(s.Server, "pipelineruns", isRunning,
		`metadata: {creationTimestamp: "2001-01-01T00:00:00Z"}`, `status: {startTime: "2001-01-01T00:00:00Z"}`)
	s.Handle("/log$", func(w http.ResponseWriter, r *http.Request) {
		for pod, sent := path.Base(path.Dir(r.URL.Path)), 0; r.Context().Err() == nil && t.Context().Err() == nil; time.Sleep(10 * time.Millisecond) {
			s.mu.Lock()
			log, ended := s.logs[pod], s.ended[pod]
			s.mu.Unlock()
			_, _ = io.WriteString(w, log[sent:])
			w.(http.Flusher).Flush()
			if sent = len(log); ended || r.FormValue("follow") == "" {
				return
			}
		}
	})
	return s
}

func (s *stage) save(name, text string) {
	s.t.Helper()
	must(s.t, os.WriteFile(filepath.Join(s.dir, name), []byte(text), 0o644))
}

// shell returns a command that runs script, in which "$@" is "millrace run -f ci.yaml".
func (s *stage) shell(script string) *exec.Cmd {
	self, err := os.Executable()
	must(s.t, err)
	script = "stty noflsh 2>/dev/null; " + script // otherwise Ctrl-C and Ctrl-Z discard the output that the test has not read yet
	cmd := exec.Command("bash", "-c", script, "bash", self, "run", "-f", "ci.yaml", "--kubeconfig", s.kubeconfig)
	cmd.Dir, cmd.Env = s.dir, append(os.Environ(), actAsCLI+"=1", "TERM=xterm", "NO_COLOR=", "XDG_CACHE_HOME="+s.t.TempDir())
	return cmd
}

func (s *stage) run(flags string, columns, rows int) *testterminal.Terminal {
	s.t.Helper()
	term := testterminal.Start(s.t, s.shell(`exec "$@" `+flags), columns, rows)
	term.Await("Created ")
	return term
}

func (s *stage) pipelineRun(name string) *crds.PipelineRun {
	s.t.Helper()
	object, ok := s.Object("pipelineruns", types.NamespacedName{Namespace: "team", Name: name})
	if !ok {
		s.t.Fatalf("PipelineRun %s does not exist", name)
	}
	return apiserver.As[crds.PipelineRun](object)
}

// startTask starts a task of the first PipelineRun. Its TaskRun and its pod have the task's name.
func (s *stage) startTask(task string) {
	s.t.Helper()
	s.Apply("taskruns/team/"+task, isRunning, fmt.Sprintf(`metadata: {creationTimestamp: "2001-01-01T00:00:00Z",
		labels: {tekton.dev/pipelineRun: ci-00001, tekton.dev/pipelineTask: %s},
		ownerReferences: [{apiVersion: tekton.dev/v1, kind: PipelineRun, name: ci-00001, uid: %q, controller: true}]}`, task, s.pipelineRun("ci-00001").UID),
		`status: {podName: `+task+`, taskSpec: {steps: [{name: s}]}, steps: [{name: s, container: step-s, running: {startedAt: "2001-01-01T00:00:00Z"}}]}`)
	s.children = append(s.children, fmt.Sprintf("{kind: TaskRun, name: %s, pipelineTaskName: %[1]s}", task))
	s.Apply("pipelineruns/team/ci-00001", "status: {childReferences: ["+strings.Join(s.children, ", ")+"]}")
}

func (s *stage) print(pod string, lines ...string) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.logs[pod] += "2001-01-01T00:00:00Z " + strings.Join(lines, "\n2001-01-01T00:00:00Z ") + "\n"
}

func (s *stage) endTask(task string, exitCode int) {
	s.t.Helper()
	s.Apply("taskruns/team/"+task, map[bool]string{true: isSucceeded, false: isFailed}[exitCode == 0], fmt.Sprintf(
		`status: {completionTime: "2001-01-01T00:00:01Z",
		steps: [{name: s, container: step-s, terminated: {exitCode: %d, containerID: c, startedAt: "2001-01-01T00:00:00Z"}}]}`, exitCode))
	s.mu.Lock()
	defer s.mu.Unlock()
	s.ended[task] = true
}

// numbered returns the lines "line FROM" to "line TO", each after prefix.
func numbered(prefix string, from, to int) (lines []string) {
	for i := from; i <= to; i++ {
		lines = append(lines, fmt.Sprintf("%sline %d", prefix, i))
	}
	return lines
}

func joined(lines ...[]string) string { return strings.Join(slices.Concat(lines...), "\n") + "\n" }

func expectCount(t *testing.T, text, part string, want int) {
	t.Helper()
	if got := strings.Count(text, part); got != want {
		t.Errorf("%q appears %d times, want %d:\n%s", part, got, want, text)
	}
}

func TestLiveViewShowsTasksAndKeepsAFailedLog(t *testing.T) {
	for _, columns := range []int{80, 200} {
		t.Run(fmt.Sprint(columns), func(t *testing.T) {
			s := newStage(t, stagePipeline)
			term := s.run("", columns, 24)
			s.startTask("build")
			s.print("build", numbered("", 1, 30)...)
			text := term.Await("├─ build", "● running", joined(numbered("  │  › ", 26, 30)), "├─ test", "○ waiting", "for build", "finally", "report")
			expectCount(t, text, "line 25", 0)

			s.print("build", strings.Repeat("한", 300), "50%\r\x1b[2J\x1b[5A\x1b]0;title\a\x1b[31m100%")
			term.Await("› "+strings.Repeat("한", (columns-9)/2)+"…\n", `› \x1b]0;title\a100%`+"\n", "├─ test")
			s.endTask("build", 0)
			s.startTask("test")
			s.print("test", numbered("", 1, 3000)...) // more than fits in memory
			term.Await("✓ succeeded", "› line 3000")
			s.endTask("test", 3)
			s.Apply("pipelineruns/team/ci-00001", isFailed, `status: {completionTime: "2001-01-01T00:00:01Z"}`)

			code, text := term.Wait()
			start := joined([]string{"Created PipelineRun team/ci-00001", "-- [build : s] earlier lines not shown: 22"}, numbered("[build : s] ", 23, 30))
			if code != exitFailed || !strings.HasPrefix(text, start) {
				t.Errorf("exit code %d, want a failure and the end of the first log:\n%s", code, text)
			}
			term.Await(joined([]string{`[build : s] \x1b]0;title\a100%`}, numbered("[test : s] ", 1, 3000)),
				"PipelineRun team/ci-00001  ✗ failed", "✗ test failed in step s with exit code 3", "\nAll logs: millrace logs pipelinerun/ci-00001 -n team")
			expectCount(t, text, "has failed", 0)
			expectCount(t, text, "TASK", 1)
			expectCount(t, text, "›", 0)
		})
	}
}

func TestLiveViewFollowsAResizeAndSurvivesTyping(t *testing.T) {
	s := newStage(t, stagePipeline)
	term := s.run("", 200, 24)
	s.startTask("build")
	s.print("build", "first", strings.Repeat("x", 150))
	term.Await("› " + strings.Repeat("x", 150) + "\n")
	term.Resize(70, 8)
	term.Await("› "+strings.Repeat("x", 61)+"…\n", "not shown: ")
	term.Type("typed\n")
	term.Await("typed")
	term.Resize(100, 30)
	text := term.Await("Created", "› first\n", "› "+strings.Repeat("x", 91)+"…\n", "└─ report")
	expectCount(t, text, "TASK", 1)
	expectCount(t, text, "PipelineRun team/ci-00001", 2)
}

func TestLiveViewKeepsRunningTasksOfATallTreeVisible(t *testing.T) {
	var tasks []string
	for i := range 60 {
		tasks = append(tasks, fmt.Sprintf("{name: t%d, taskSpec: {steps: [{name: s, image: i}]}}", i))
	}
	s := newStage(t, "{apiVersion: tekton.dev/v1, kind: Pipeline, metadata: {name: ci}, spec: {tasks: ["+strings.Join(tasks, ", ")+"]}}")
	term := s.run("", 80, 16)
	s.startTask("t59")
	s.print("t59", "busy")
	text := term.Await("Created", "└─ t59", "● running", "› busy", "not shown: 55 waiting")
	expectCount(t, text, "\n", 16) // the frame has not pushed the first line off the screen
}

func TestLiveViewShowsTheStepsOfATaskRun(t *testing.T) {
	s := newStage(t, localTask)
	reconcileNewRuns(s.Server, "taskruns", isRunning, `status: {podName: t-00001, taskSpec: {steps: [{name: s}]},
		steps: [{name: s, container: step-s, running: {startedAt: "2001-01-01T00:00:00Z"}}]}`)
	term := testterminal.Start(t, s.shell(`NO_COLOR=1 exec "$@"`), 80, 24)
	s.print("t-00001", "\x1b[32mgreen\x1b[0m")
	term.Await("TaskRun team/t-00001  ● running", "└─ s", "› green")
	s.endTask("t-00001", 0)
	code, text := term.Wait()
	if code != 0 || !strings.HasPrefix(text, "Created TaskRun team/t-00001\n[s] green\n\nTaskRun team/t-00001  ✓ succeeded") {
		t.Errorf("exit code %d:\n%s", code, text)
	}
	expectCount(t, text, "All logs", 0)
	expectCount(t, term.Raw(), "\x1b[0m", 0)
}

func TestRunPrintsPlainLinesWithoutALiveView(t *testing.T) {
	for name, script := range map[string]string{
		"flag": `"$@" --plain`, "dumb": `TERM=dumb "$@"`, "pipe": `"$@" | cat`, "background": `set -m; "$@" & wait $!`,
	} {
		t.Run(name, func(t *testing.T) {
			s := newStage(t, stagePipeline)
			term := testterminal.Start(t, s.shell("export NO_COLOR=1; "+script), 80, 24)
			term.Await("Created")
			s.startTask("build")
			s.print("build", numbered("", 1, 30)...)
			term.Await(joined([]string{"Created PipelineRun team/ci-00001"}, numbered("[build : s] ", 1, 30)))
			s.endTask("build", 0)
			s.Apply("pipelineruns/team/ci-00001", isSucceeded)
			if code, text := term.Wait(); code != 0 || strings.Contains(term.Raw(), "\x1b") {
				t.Errorf("exit code %d, want 0 and no control sequence:\n%s", code, text)
			}
		})
	}
}

func TestCtrlZRemovesTheLiveViewUntilTheJobIsResumed(t *testing.T) {
	s := newStage(t, stagePipeline)
	term := testterminal.Start(t, s.shell(`set -m; "$@"; echo suspended; read -r; fg >/dev/null`), 80, 24)
	term.Await("TASK")
	term.Type("\x1a")
	expectCount(t, term.Await("suspended"), "TASK", 0)
	term.Type("\n")
	term.Await("suspended", "TASK")
	s.Apply("pipelineruns/team/ci-00001", isSucceeded)
	if code, text := term.Wait(); code != 0 {
		t.Errorf("exit code %d:\n%s", code, text)
	}
}

func TestRunPrintsOnlyTheLogsOfTheNamedTask(t *testing.T) {
	s := newStage(t, stagePipeline)
	term := s.run("--task test", 80, 24)
	s.startTask("build")
	s.print("build", "hidden")
	s.endTask("build", 0)
	s.startTask("test")
	s.print("test", numbered("", 1, 30)...)
	text := term.Await(joined(numbered("[test : s] ", 1, 30)), "├─ build", "✓ succeeded", "├─ test", "● running")
	expectCount(t, text, "hidden", 0)

	code, out, errOut := runCLI(t, nil, "logs", "ci-00001", "--task=build", "--kubeconfig", s.kubeconfig)
	if code != 0 || out != "[build : s] hidden\n" {
		t.Errorf("logs: exit code %d:\n%s%s", code, out, errOut)
	}
	code, out, errOut = runCLI(t, nil, "logs", "ci-00001", "--task=tset", "--kubeconfig", s.kubeconfig)
	if code != exitFailed || out+errOut != "millrace: --task tset: the run has no such task; use one of build, test, report\n" {
		t.Errorf("logs: exit code %d:\n%s%s", code, out, errOut)
	}
}

func TestRunRejectsFlagsThatCannotWork(t *testing.T) {
	pipeline, task := writeInput(t, stagePipeline), writeInput(t, localTask)
	for want, args := range map[string][]string{
		"--task tset: the run has no such task; use one of build, test, report": {"-f", pipeline, "--task=tset"},
		"this is a TaskRun":          {"-f", task, "--task=s"},
		"remove --task":              {"-f", pipeline, "--task=test", "--debug"},
		"remove --watch":             {"-f", task, "--watch", "--dry-run"},
		"cannot read standard input": {"-f", "-", "--watch"},
		"would close the shell":      {"-f", task, "--watch", "--debug"},
	} {
		code, _, errOut := runCLI(t, nil, append([]string{"run", "--kubeconfig=/nowhere"}, args...)...)
		if code != exitUsage || !strings.Contains(errOut, want) {
			t.Errorf("%q: exit code %d, stderr %q, want %q", args, code, errOut, want)
		}
	}
}

func TestCtrlCOffersToCancel(t *testing.T) {
	const question, kept = "Cancel PipelineRun team/ci-00001? [y/N]", "PipelineRun team/ci-00001 keeps running.\n"
	for name, c := range map[string]struct {
		flags, answer string // without an answer, there must be no question
		signal        bool   // send SIGTERM instead of typing Ctrl-C
		want          string
	}{
		"yes":              {answer: "y\n", want: "PipelineRun team/ci-00001 is cancelled.\n"},
		"yes while plain":  {flags: "--plain", answer: "YES\n", want: "is cancelled.\n"},
		"Enter":            {answer: "\n", want: kept + "To reattach:\n  millrace logs pipelinerun/ci-00001 -n team"},
		"Ctrl-C":           {answer: ctrlC, want: kept},
		"Ctrl-D":           {answer: "\x04", want: "To cancel:\n  millrace cancel pipelinerun/ci-00001 -n team"},
		"SIGTERM":          {signal: true, want: kept},
		"redirected stdin": {flags: "3<&0 </dev/null", want: kept},
	} {
		t.Run(name, func(t *testing.T) {
			s := newStage(t, stagePipeline)
			cmd := s.shell(`exec "$@" ` + c.flags)
			term := testterminal.Start(t, cmd, 80, 24)
			term.Await("Created")
			s.startTask("build")
			s.print("build", "working")
			term.Await("working")
			if c.signal {
				must(t, cmd.Process.Signal(syscall.SIGTERM))
			} else {
				term.Type(ctrlC)
			}
			if c.answer != "" {
				term.Await(question)
				term.Type(c.answer)
			}
			code, text := term.Wait()
			require.Contains(t, text, "[build : s] working\n", c.want)
			expectCount(t, text, "TASK", 0)
			cancelled := s.pipelineRun("ci-00001").IsCancelled()
			if code != 130 || cancelled != strings.Contains(c.want, "is cancelled") || strings.Contains(text, question) != (c.answer != "") {
				t.Errorf("exit code %d, cancelled = %t:\n%s", code, cancelled, text)
			}
		})
	}
}

func newestRun(text string) string {
	return strings.Fields(text[strings.LastIndex(text, "Created PipelineRun team/")+len("Created PipelineRun team/"):])[0]
}

func TestWatchRunsAgainAndCancelsThePreviousRun(t *testing.T) {
	s := newStage(t, "kind: [")
	term := testterminal.Start(t, s.shell(`exec "$@" --watch`), 100, 40)
	term.Await("-- Waiting for a file to change")
	replace := func(text string) { // as an editor does, so that the file is never half written
		s.save("ci.tmp", text)
		must(t, os.Rename(filepath.Join(s.dir, "ci.tmp"), filepath.Join(s.dir, "ci.yaml")))
	}
	replace(stagePipeline)
	term.Await("-- Changed: ci.yaml\nCreated PipelineRun team/ci-00001", "TASK")

	replace(strings.Replace(stagePipeline, "report", "notify", 1))
	term.Await("PipelineRun team/ci-00001 is cancelled, because files have changed.")
	if !s.pipelineRun("ci-00001").IsCancelled() {
		t.Error("the first run is not cancelled")
	}
	s.Apply("pipelineruns/team/ci-00001", isFailed)
	second := newestRun(term.Await("is cancelled", "Created", "└─ notify"))
	s.Apply("pipelineruns/team/"+second, isSucceeded)
	term.Await(second+"  ✓ succeeded", "-- Waiting for a file to change")

	replace(strings.Replace(stagePipeline, "image", "imgae", 1))
	term.Await("✓ succeeded", "-- Changed: ci.yaml", "imgae", "nothing was created", "-- Waiting for a file to change")
	replace(stagePipeline)
	third := newestRun(term.Await("nothing was created", "Created", "TASK"))
	term.Type(ctrlC)
	term.Await("Stopped watching. Cancel PipelineRun team/" + third + "? [y/N]")
	term.Type("y\n")
	if code, text := term.Wait(); code != 130 || !s.pipelineRun(third).IsCancelled() || len(s.Objects("pipelineruns")) != 3 {
		t.Errorf("exit code %d, want 130 and three runs, the last one cancelled:\n%s", code, text)
	}
}

// The output goes to a JSON file in the watched directory. If that counted as a change, the message about new.yaml would name it too.
func TestWatchIgnoresItsOwnOutput(t *testing.T) {
	for name, script := range map[string]string{
		"file": `"$@" -f . --watch >out.json 2>&1 & tail -F out.json`,
		"tee":  `"$@" -f . --watch 2>&1 | tee -a out.json`,
	} {
		t.Run(name, func(t *testing.T) {
			s := newStage(t, stagePipeline)
			s.save("out.json", "") // if tee created the file, the watcher could see it before it has the greeting
			reconcileNewRuns(s.Server, "pipelineruns", isSucceeded)
			term := testterminal.Start(t, s.shell(script), 100, 40)
			term.Await("-- Waiting for a file to change")
			s.save("new.yaml", "")
			expectCount(t, term.Await("-- Changed", "Created"), "-- Changed: new.yaml\n", 1)
		})
	}
}

func TestRunChecksTaskNamesOnceARemotePipelineIsResolved(t *testing.T) {
	s := newStage(t, `{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {name: ci}, spec: {pipelineRef: {name: remote}}}`)
	s.Handle("/pipelines/remote$", func(w http.ResponseWriter, _ *http.Request) { // a stored Pipeline would change the run's generated name
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, `{"apiVersion": "tekton.dev/v1", "kind": "Pipeline", "metadata": {"name": "remote"}, "spec": {}}`)
	})
	term := s.run("--task tset", 120, 24)
	term.Await("PipelineRun team/ci-00001  ")
	s.Apply("pipelineruns/team/ci-00001", `status: {pipelineSpec: {tasks: [{name: test}]}}`)
	s.startTask("test")
	code, text := term.Wait()
	require.Contains(t, text, "keeps running", "millrace: --task tset: the run has no such task; use one of test\n")
	if code != exitFailed {
		t.Errorf("exit code %d:\n%s", code, text)
	}
}

func TestLiveViewSaysWhenItCannotReadTheTasks(t *testing.T) {
	s := newStage(t, stagePipeline)
	s.Fail("^GET .*/namespaces/team/taskruns$", apierrors.NewServiceUnavailable("overloaded"))
	term := s.run("", 120, 24)
	term.Await("The table is out of date: list taskruns in namespace team: overloaded")
	s.print("build", "still printed")
	s.startTask("build")
	s.endTask("build", 1)
	term.Await("[build : s] still printed\n")
}

func TestInterruptDoesNotClaimThatAnUnreadableRunContinues(t *testing.T) {
	s := newStage(t, stagePipeline)
	term := s.run("--plain", 200, 24)
	s.startTask("build")
	s.print("build", "working")
	term.Await("working")
	s.Fail("", apierrors.NewServiceUnavailable("down"))
	term.Type(ctrlC)
	term.Await("[y/N]")
	term.Type("\n")
	_, text := term.Wait()
	require.Contains(t, text, "PipelineRun team/ci-00001 may still be running; its state cannot be read: ", "down\nTo reattach:")
}

func TestRunSuggestsTheFlagForAMissingSecretOnce(t *testing.T) {
	const missing = `status: {conditions: [{type: Succeeded, status: "%s", reason: %s, message: 'step "s": secret "api" not found'}]}`
	const create, orFlag = `Create the Secret "api"`, ", or pass each of its keys to millrace run with --secret api/KEY=env:VARIABLE"
	namesIt := strings.Replace(localTask, "image: i", "image: i, envFrom: [{secretRef: {name: api, optional: true}}]", 1)
	waiting, failed := fmt.Sprintf(missing, "Unknown", "Pending"), fmt.Sprintf(missing, "False", "Failed")
	for name, c := range map[string]struct{ task, status, hint string }{
		"waiting":                  {namesIt, waiting, "-- " + create + orFlag + "\n"},
		"failed":                   {namesIt, failed, "  " + create + orFlag + "\n"},
		"not named in local files": {localTask, failed, "  " + create + "\n"},
	} {
		t.Run(name, func(t *testing.T) {
			s := newStage(t, c.task)
			reconcileNewRuns(s.Server, "taskruns", c.status)
			term := s.run("", 200, 24)
			term.Await(`secret "api" not found` + "\n" + c.hint)
			s.Apply("taskruns/team/t-00001", failed)
			_, text := term.Wait()
			expectCount(t, text, c.hint, 1)
			expectCount(t, text, "has failed", 0) // only the summary states the failure
		})
	}
}

func TestStepCannotControlTheTerminalThroughPlainRunOrLogs(t *testing.T) {
	const codes = "\x1b[2J\x1b]0;EVIL\a\r\x1b[K-- TaskRun team/build has succeeded"
	s := newStage(t, stagePipeline)
	term := s.run("--plain", 120, 24)
	s.startTask("build")
	s.print("build", codes)
	s.endTask("build", 1)
	s.Apply("pipelineruns/team/ci-00001", isFailed)
	_, text := term.Wait()
	require.Contains(t, text, "Created PipelineRun team/ci-00001\n[build : s] -- TaskRun team/build has succeeded\n")
	const logs = `"$1" logs taskrun/build --kubeconfig "$6"`
	_, text = testterminal.Start(t, s.shell(logs), 120, 24).Wait()
	require.Contains(t, text, "[s] -- TaskRun team/build has succeeded\n")
	piped, err := s.shell(logs).Output()
	must(t, err)
	require.Contains(t, string(piped), "[s] "+codes+"\n")
}

func TestCancellingDoesNotRepeatAdmissionWarnings(t *testing.T) {
	s := newStage(t, stagePipeline)
	s.Handle("^PATCH ", func(w http.ResponseWriter, r *http.Request) {
		w.Header().Add("Warning", `299 - "spec.pipelineSpec.tasks[0]: script injection"`)
		s.Model.ServeHTTP(w, r)
	})
	term := s.run("", 120, 24)
	term.Await("TASK")
	term.Type(ctrlC)
	term.Await("[y/N]")
	term.Type("y\n")
	_, text := term.Wait()
	require.Contains(t, text, "is cancelled.")
	expectCount(t, text, "injection", 0)
	out, err := s.shell(`"$1" cancel ci-00001 --kubeconfig "$6"`).CombinedOutput()
	if err != nil || string(out) != "Cancelling PipelineRun team/ci-00001\n" {
		t.Errorf("cancel printed %q and returned %v", out, err)
	}
}

func TestNarrowLiveViewKeepsNamesAndStates(t *testing.T) {
	newStage(t, stagePipeline).run("", 40, 24).Await("PipelineRun team/ci-00001\n● running for ", "├─ build", "└─ report  ○ waiting")
}

// A response also breaks off when the command cancels its own request, which is routine.
func TestBrokenResponseIsNotLoggedByClientGo(t *testing.T) {
	s := newStage(t, stagePipeline)
	s.Handle("^GET .*runs/", func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Length", "100")
		_, _ = io.WriteString(w, "{")
	})
	out, _ := s.shell(`"$1" logs pipelinerun/ci --kubeconfig "$6"`).CombinedOutput()
	if text := string(out); !strings.HasPrefix(text, "millrace: ") || !strings.HasSuffix(text, "unexpected EOF\n") || strings.Count(text, "\n") != 1 {
		t.Errorf("want only the command's own error, got:\n%s", out)
	}
}

func TestRunOffersToCancelAWaitForAVolume(t *testing.T) {
	const status = `status: {conditions: [{type: Succeeded, status: "%s", reason: Pending, message: 'FailedMount: secret "api" not found'}]}`
	s := newStage(t, localTask)
	reconcileNewRuns(s.Server, "taskruns", fmt.Sprintf(status, "Unknown"))
	term := s.run("", 400, 24)
	term.Await("to give up, press Ctrl-C or run millrace cancel taskrun/t-00001 -n team")
	s.Apply("taskruns/team/t-00001", fmt.Sprintf(status, "True"))
	code, _ := term.Wait()
	require.Equal(t, code, 0)
}
