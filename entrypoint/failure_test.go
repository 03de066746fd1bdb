package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestFailureSkipsLaterSteps(t *testing.T) {
	p := newPod(t)
	build := p.sh("exit 3")
	test := p.sh("echo test >> log")
	publish := p.sh("echo publish >> log")
	publish.start()
	test.start()

	build.wantExit(3).wantMessage()
	equal(t, "build posted", build.posted(), "out.err")
	equal(t, "build's exit code", build.exitCode(), "3")
	for _, c := range []*container{test, publish} {
		equal(t, c.name, c.exit(), exitFailed)
		equal(t, c.name+" posted", c.posted(), "out.err")
		equal(t, c.name+" exit code", c.exitCode(), "<none>")
		c.wantMessage("3/Reason", "Skipped").wantStderr("Skipping step because a previous step failed\n")
	}
	equal(t, "log", p.read("workspace", "log"), "<none>")
}

func TestOnErrorContinueRunsNextStepAndRecordsExitCode(t *testing.T) {
	p := newPod(t)
	lint := p.sh("exit 7", "-on_error", "continue")
	test := p.sh("cat " + p.status(lint.index, "exitCode"))

	lint.wantExit(0).wantMessage("3/ExitCode", "7")
	equal(t, "lint posted", lint.posted(), "out")
	equal(t, "lint's exit code", lint.exitCode(), "7")
	test.wantExit(0)
	equal(t, "what the next step saw", test.stdout.String(), "7")
}

// A failed step's container must exit non-zero. That way, the run still fails.
func TestOnErrorContinueAndFailRunsLaterStepsAndKeepsTheExitCode(t *testing.T) {
	p := newPod(t)
	p.sh("true", "-on_error", "continueAndFail").wantExit(0).wantMessage()
	test := p.sh("printf 3 > "+p.path("results", "failures")+"; exit 7", "-on_error", "continueAndFail", "-results", "failures")
	test.wantExit(7).wantMessage("3/ExitCode", "7", "1/failures", "3")
	p.sh("kill -KILL $$", "-on_error", "continueAndFail").wantExit(255).wantMessage("3/ExitCode", "-1")
	report := p.sh("cat " + p.status(test.index, "exitCode")).wantExit(0)
	equal(t, "output of the last step", report.stdout.String(), "7")
}

func TestStepIsSkippedAfterAnEarlierFailureEvenIfItsOnErrorIsContinueAndFail(t *testing.T) {
	p := newPod(t)
	p.sh("exit 2").wantExit(2)
	p.sh("true", "-on_error", "continueAndFail").wantExit(exitFailed).wantMessage("3/Reason", "Skipped")
	p.sh("true").wantExit(exitFailed).wantMessage("3/Reason", "Skipped")
}

func TestOnErrorContinueOmitsExitCodeOnSuccess(t *testing.T) {
	p := newPod(t)
	p.sh("true", "-on_error", "continue").wantExit(0).wantMessage()
}

func TestCommandThatCannotStartFailsDespiteOnErrorContinue(t *testing.T) {
	p := newPod(t)
	c := p.step([]string{"-on_error", "continue"}, "no-such-command").wantExit(exitFailed).wantMessage()
	equal(t, "posted", c.posted(), "out.err")
}

// The timer starts in waitForCommand, so this test can wait for the script first, however slow the machine is.
func TestTimeoutKillsProcessGroup(t *testing.T) {
	p := newPod(t)
	script := `trap "" TERM; sleep 600 & echo $! > "$0.tmp"; mv "$0.tmp" "$0"; wait`
	s := process{command: []string{"/bin/sh", "-c", script, p.path("workspace", "sleeper")}, timeout: time.Nanosecond}
	pid, err := s.spawn("/bin/sh", []uintptr{0, 1, 2})
	p.must(err)
	p.waitForFile("workspace", "sleeper")
	equal(t, "reason", s.waitForCommand(pid, nil).reason, reasonTimeoutExceeded)
	sleeper := strings.TrimSpace(p.read("workspace", "sleeper"))
	p.until("the background process is dead", func() bool { return !alive(sleeper) })
}

func TestTimeoutKeepsEarlierResults(t *testing.T) {
	p := newPod(t)
	c := p.sh("sleep 600", "-timeout", "50ms", "-results", "r")
	p.must(os.WriteFile(p.path("results", "r"), []byte("early"), 0o644)) // the script could be too slow to write it
	c.wantExit(exitFailed).wantMessage("3/Reason", "TimeoutExceeded", "1/r", "early")
	c.wantStderr("timeout of 50ms")
	equal(t, "posted", c.posted(), "out.err")
}

func TestTimeoutFailsTheStepDespiteOnErrorContinue(t *testing.T) {
	p := newPod(t)
	c := p.sh("sleep 60", "-timeout", "50ms", "-on_error", "continue")
	c.wantExit(exitFailed).wantMessage("3/Reason", "TimeoutExceeded")
	equal(t, "posted", c.posted(), "out.err")
}

// A slow machine can only make the second step end later, which passes.
func TestTimeoutExcludesTimeWaitingForPreviousStep(t *testing.T) {
	const timeout = 300 * time.Millisecond
	p := newPod(t)
	first := p.sh("true")
	second := p.sh("sleep 600", "-timeout", timeout.String()).start()
	second.waitUntilBlocked()
	time.Sleep(timeout)
	released := time.Now()
	first.wantExit(0)
	equal(t, "exit status", second.exit(), exitFailed)
	second.wantMessage("3/Reason", "TimeoutExceeded")
	if ran := time.Since(released); ran < timeout {
		t.Errorf("the step was killed %v after its turn came, before its timeout of %v", ran, timeout)
	}
}

// A step with invalid flags must still write its failure marker file ("out.err"). Otherwise later steps would wait until the run times out.
func TestLaterStepsAreSkippedIfAStepHasInvalidFlags(t *testing.T) {
	for name, flags := range map[string][]string{
		"-colour":                        {"-colour", "blue"},
		"continueAndFail or stopAndFail": {"-on_error", "panic"},
		"must not be negative":           {"-timeout", "-1s"},
		"-timeout":                       {"-timeout", "soon"},
		"must be set together":           {"-script_file", "script"},
		"must be a file name":            {"-results", "../../etc/passwd"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPod(t)
			c := p.sh("echo ran > ran", flags...).wantExit(exitUsage).wantStderr(name).wantMessage()
			equal(t, "posted", c.posted(), "out.err")
			equal(t, "ran", p.read("workspace", "ran"), "<none>")
		})
	}
}

func TestMissingCommandIsRejected(t *testing.T) {
	p := newPod(t)
	p.step(nil, "").wantExit(exitUsage).wantStderr("-entrypoint is missing")
}

// alive reports whether a process exists and is not a zombie.
func alive(pid string) bool {
	stat := processStat(pid)
	return stat.state != "" && stat.state != "Z" && stat.state != "X"
}

func TestStepFailsIfItCannotWriteTheFileThatUnblocksTheNextStep(t *testing.T) {
	p := newPod(t)
	elsewhere := p.path("elsewhere")
	p.must(os.Mkdir(elsewhere, 0o777))
	p.must(os.Symlink(elsewhere, p.path("run", "0")))
	p.sh("true").wantExit(exitFailed).wantStderr("starts the next step", "link").wantMessage("3/Reason", reasonPostFileFailed)
	left, err := filepath.Glob(filepath.Join(elsewhere, postFileName+"*"))
	p.must(err)
	equal(t, "post files written through the link", len(left), 0)
}

// If a step cannot write its success marker file ("out"), it writes the failure marker ("out.err"), so the next step is skipped.
func TestStepWritesErrorFileIfItCannotWriteSuccessFile(t *testing.T) {
	p := newPod(t)
	p.must(os.Mkdir(p.path("run", "0"), 0o777))
	p.must(os.Symlink("elsewhere", p.path("run", "0", "out")))
	p.sh("true").wantExit(exitFailed).wantStderr("starts the next step", "link").wantMessage()
	p.sh("true").wantExit(exitFailed).wantMessage("3/Reason", reasonSkipped)
}

func TestCompletionFileSymlinkIsNotFollowed(t *testing.T) {
	for _, link := range []string{"run/1/out", "run/1/status/exitCode"} {
		t.Run(link, func(t *testing.T) {
			p := newPod(t)
			p.must(os.WriteFile(p.path("precious"), []byte("precious"), 0o644))
			p.sh("mkdir -p " + filepath.Dir(p.path(link)) + "; ln -s " + p.path("precious") + " " + p.path(link)).wantExit(0)
			p.sh("true").wantExit(exitFailed).wantStderr(link)
			equal(t, "what the link names", p.read("precious"), "precious")
		})
	}
}

func TestNextStepStartsOnlyAfterExitCodeAndTerminationMessageAreWritten(t *testing.T) {
	p := newPod(t)
	first := p.sh("exit 4", "-on_error", "continue")
	second := p.sh("cat " + first.message + " " + p.status(first.index, "exitCode") + " > seen").start()
	first.wantExit(0)
	equal(t, "second step", second.exit(), 0)
	message, err := os.ReadFile(first.message)
	p.must(err)
	equal(t, "what the second step saw", p.read("workspace", "seen"), string(message)+"4")
}
