package main

import (
	"os"
	"strings"
	"syscall"
	"testing"

	"millrace/test/util/race"
)

func TestResultBytesArePreserved(t *testing.T) {
	p := newPod(t)
	results, own := p.path("results"), p.status(0, "results")
	c := p.sh("echo 1.2.3 > "+results+"/version; printf '\\t\"a<b>&\\\\\\n\\n' > "+results+"/odd; : > "+results+"/empty; printf x > "+own+"/digest",
		"-results", "version,odd,empty,absent", "-step_results", "digest")
	c.wantExit(0).wantMessage(
		"1/version", "1.2.3\n", // The trailing newline is kept, as in Tekton.
		"1/odd", "\t\"a<b>&\\\n\n",
		"1/empty", "",
		"4/digest", "x")
}

// The kubelet silently truncates termination messages, at a limit that is lower in a pod with many containers. -max_message passes that limit.
func TestResultsOverTheTerminationMessageLimitFailTheStep(t *testing.T) {
	p := newPod(t)
	flags := []string{"-results", "r", "-max_message", "1024"}
	p.sh("printf %900s > "+p.path("results", "r"), flags...).wantExit(0)
	c := p.sh("printf %1000s > "+p.path("results", "r"), flags...).wantExit(exitFailed).
		wantMessage("3/TooLarge", `"r" has 1000 bytes (a step can report 1024 bytes, JSON included)`)
	c.wantStderr("Termination message is above max allowed size 1024, caused by large task result.").wantStderr(`"r" has 1000 bytes`)
}

func TestUndeclaredResultsAreIgnored(t *testing.T) {
	p := newPod(t)
	p.sh("echo x > "+p.path("results", "secret"), "-results", "version").wantExit(0).wantMessage()
}

func TestFailedStepReportsResults(t *testing.T) {
	p := newPod(t)
	p.sh("printf cause > "+p.path("results", "why")+"; exit 1", "-results", "why").wantExit(1).wantMessage("1/why", "cause")
}

func TestInvalidUTF8IsReplaced(t *testing.T) {
	p := newPod(t)
	p.sh(`printf 'a\377b' > `+p.path("results", "r"), "-results", "r").wantExit(0).wantMessage("1/r", "a\ufffdb").wantStderr("result r is not UTF-8")
}

// A malicious step could replace a result file with a symlink or pipe to make a later step leak its secrets or hang.
func TestNonRegularResultFilesAreRejected(t *testing.T) {
	for name, plant := range map[string]struct{ line, wantStderr string }{
		"a link to a secret":      {"ln -s ../secret r", "it is a link"},
		"a named pipe":            {"mkfifo r", "it is a named pipe"},
		"a directory":             {"mkdir r", "it is a directory"},
		"a link to endless zeros": {"ln -s /dev/zero r", "it is a link"},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPod(t)
			p.must(os.WriteFile(p.path("secret"), []byte("token"), 0o600))
			p.sh("cd " + p.path("results") + " && " + plant.line)
			p.sh("printf ok > "+p.path("results", "good"), "-results", "r,good")
			p.steps[0].wantExit(0)
			c := p.steps[1].wantExit(exitFailed).wantStderr(`result "r" cannot be read: ` + plant.wantStderr)
			c.wantMessage("3/ResultError", strings.TrimSpace(strings.TrimPrefix(c.stderr.String(), "entrypoint: ")))
		})
	}
}

func TestStepFailsIfAResultFileIsADeviceNode(t *testing.T) {
	p := newPod(t)
	if err := syscall.Mknod(p.path("results", "r"), syscall.S_IFCHR|0o666, 1<<8|5); err != nil {
		t.Skipf("no permission to create a device node: %v", err)
	}
	p.sh("true", "-results", "r").wantExit(exitFailed).wantStderr("it is a device")
}

// The second step runs as a user who cannot read the first step's result file. Nothing is lost: the first step already reported the result.
func TestUnreadableResultOfAnEarlierStepIsIgnored(t *testing.T) {
	p := newPod(t)
	c := p.isolated([]string{"-results", "r"}, "umask 077; printf x > ../../results/r", "true")[1]
	c.runAs(1000)
	p.allSucceed()
	p.steps[0].wantMessage("1/r", "x")
	c.wantMessage()
}

func TestOnErrorAppliesToAnUnreadableResult(t *testing.T) {
	for onError, want := range map[string]string{"stopAndFail": "out.err", "continue": "out", "continueAndFail": "out"} {
		p := newPod(t)
		c := p.sh("mkdir "+p.path("results", "r"), "-results", "r", "-on_error", onError).wantExit(exitFailed).wantStderr(`result "r" cannot be read`)
		equal(t, onError, c.posted(), want)
	}
}

const tooLargeMessage = "Termination message is above max allowed size 4096, caused by large task result."

func TestHugeResultIsNotLoadedIntoMemory(t *testing.T) {
	p := newPod(t)
	c := p.sh("truncate -s 1G "+p.path("results", "r"), "-results", "r")
	c.wantExit(exitFailed).wantStderr(tooLargeMessage).wantMessage("3/TooLarge", `"r" has 1073741824 bytes (a step can report 4096 bytes, JSON included)`)
	equal(t, "posted", c.posted(), "out.err")
	if rss := c.ProcessState.SysUsage().(*syscall.Rusage).Maxrss; rss > 64<<10 && !race.Enabled {
		t.Errorf("took %d KiB of memory", rss)
	}
}

func TestCombinedResultsOverLimitFailStep(t *testing.T) {
	p := newPod(t)
	fill := func(name string, n string) string {
		return "head -c " + n + " /dev/zero | tr '\\0' x > " + p.path("results", name) + ";"
	}
	c := p.sh(fill("a", "3000")+fill("b", "2000"), "-results", "a,b", "-on_error", "continue")
	c.wantExit(exitFailed).wantStderr(tooLargeMessage).wantMessage("3/TooLarge",
		`"a" has 3000 bytes, "b" has 2000 bytes (a step can report 4096 bytes, JSON included)`)
	equal(t, "posted", c.posted(), "out.err")
}

func TestNoStepRunsAfterAnOversizedResult(t *testing.T) {
	for flag, dir := range map[string]string{"-results": "results", "-step_results": "run/0/status/results"} {
		for _, onError := range []string{"stopAndFail", "continue"} {
			p := newPod(t)
			p.sh("printf %5000s > "+p.path(dir, "r"), flag, "r", "-on_error", onError).wantExit(exitFailed).wantStderr(tooLargeMessage)
			later := p.sh("echo deployed").wantExit(exitFailed).wantMessage("3/Reason", "Skipped")
			equal(t, "output of the later step", later.stdout.String(), "")
		}
	}
}

func TestTerminationMessageLimitIsEnforcedToTheByte(t *testing.T) {
	p := newPod(t)
	around := len(encodeJSON([]messageEntry{{"r", "", taskResultEntry}, {"StartedAt", "2026-01-01T00:00:00.000Z", internalEntry}}))
	p.must(os.WriteFile(p.path("results", "r"), []byte(strings.Repeat("x", maxMessageBytes-around)), 0o644))
	p.sh("true", "-results", "r").wantExit(0)
	p.sh("printf x >> "+p.path("results", "r"), "-results", "r").wantExit(exitFailed).wantStderr(tooLargeMessage)
}

// HTML escaping would expand each of <, & and > to six bytes and overflow the termination message.
func TestResultsAreNotHTMLEscaped(t *testing.T) {
	p := newPod(t)
	page := strings.Repeat("<&>", 1200)
	p.must(os.WriteFile(p.path("results", "r"), []byte(page), 0o644))
	p.sh("true", "-results", "r").wantExit(0).wantMessage("1/r", page)
}

// Some images built for Tekton write their results directly to the termination message.
func TestCommandMayWriteResultsToTerminationMessage(t *testing.T) {
	p := newPod(t)
	c := p.sh("", "-results", "digest,other")
	forged := `[{"key":"digest","value":"sha256:1","type":1},{"key":"digest","value":"sha256:2","type":1},` +
		`{"key":"other","value":"from the message","type":1},` +
		`{"key":"undeclared","value":"x","type":1},{"key":"StartedAt","value":"1970-01-01T00:00:00.000Z","type":3},` +
		`{"key":"ExitCode","value":"0","type":3},{"key":"Reason","value":"Skipped","type":3},7]`
	c.Args[len(c.Args)-1] = "printf '%s' '" + forged + "' > " + c.message + "; printf 'from the file' > " + p.path("results", "other")
	c.wantExit(0).wantMessage("1/digest", "sha256:2", "1/other", "from the file").wantStderr("only declared results")
	if strings.HasPrefix(c.entries()["3/StartedAt"], "1970") {
		t.Error("the command forged StartedAt")
	}
}

func TestFreeTextTerminationMessageIsDropped(t *testing.T) {
	p := newPod(t)
	c := p.sh("")
	c.Args[len(c.Args)-1] = "echo 'all is well' > " + c.message
	c.wantExit(0).wantMessage().wantStderr("wrote to the termination message")
}

// With stdoutConfig and stderrConfig, both the container log and the files receive all output.
func TestOutputIsCopiedToFiles(t *testing.T) {
	p := newPod(t)
	out, errs := p.path("results", "sub", "out"), p.path("results", "err")
	c := p.sh("seq 1 20000; echo oops >&2", "-stdout_path", out, "-stderr_path", errs).wantExit(0)
	equal(t, "log against file", c.stdout.String() == p.read("results", "sub", "out"), true)
	equal(t, "lines", strings.Count(c.stdout.String(), "\n"), 20000)
	equal(t, "standard error", c.stderr.String(), "oops\n")
	equal(t, "its file", p.read("results", "err"), "oops\n")
}

func TestStdoutAndStderrAreAppendedToAResultFile(t *testing.T) {
	p := newPod(t)
	r := p.path("results", "r")
	p.must(os.WriteFile(r, []byte("0\n"), 0o644))
	p.sh("echo 1; sleep 0.1; echo 2 >&2", "-stdout_path", r, "-stderr_path", r, "-results", "r").wantExit(0).wantMessage("1/r", "0\n1\n2\n")
}

func TestOutputPathSymlinkIsRejected(t *testing.T) {
	p := newPod(t)
	p.must(os.WriteFile(p.path("precious"), []byte("precious"), 0o644))
	p.must(os.Symlink(p.path("precious"), p.path("results", "r")))
	p.sh("echo overwritten", "-stdout_path", p.path("results", "r")).wantExit(exitFailed).wantStderr("standard output to")
	equal(t, "what the link names", p.read("precious"), "precious")
}

func TestUnwritableOutputFileFailsStep(t *testing.T) {
	p := newPod(t)
	c := p.sh("seq 1 50000", "-stdout_path", "/dev/full").wantExit(exitFailed).wantStderr("copying output to /dev/full", "no space left")
	equal(t, "lines in the log", strings.Count(c.stdout.String(), "\n"), 50000)
	equal(t, "posted", c.posted(), "out.err")
}
