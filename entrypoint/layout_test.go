package main

import (
	"os"
	"strconv"
	"strings"
	"syscall"
	"testing"
)

// isolated adds one step per script, with the per-step directories of a real pod.
func (p *pod) isolated(flags []string, scripts ...string) []*container {
	names := make([]string, len(scripts))
	for i := range names {
		names[i] = "step-" + strconv.Itoa(i)
	}
	for i, script := range scripts {
		links := p.path("steps", strconv.Itoa(i))
		p.must(os.Mkdir(links, 0o777))
		p.must(os.Chmod(links, 0o777))
		dir := p.path("workspace", names[i])
		p.must(os.Mkdir(dir, 0o755))
		p.sh(script, append([]string{
			"-steps", strings.Join(names, ","), "-links_dir", links, "-workspace", p.path("workspace"),
		}, flags...)...).Dir = dir
	}
	return p.steps
}

func (p *pod) allSucceed() {
	p.t.Helper()
	for _, c := range p.steps {
		c.start()
	}
	for _, c := range p.steps {
		if code := c.exit(); code != 0 {
			p.t.Errorf("%s exited with %d: %s", c.name, code, c.stderr)
		}
	}
}

func TestFirstStepWaitsUntilAllStepContainersHaveStarted(t *testing.T) {
	p := newPod(t)
	steps := p.isolated(nil, "echo ran > ../step-1/f", "cat f ../../steps/1/0/exitCode ../../steps/1/step-0/exitCode")
	steps[0].start().waitUntilBlocked()
	equal(t, "post file before the second container starts", p.read("run", "0", "out"), "<none>")
	equal(t, "output", steps[1].wantExit(0).stdout.String(), "ran\n00")
	equal(t, "exit status", steps[0].exit(), 0)
}

func TestLaterStepsDoNotReportUnchangedResultsAgain(t *testing.T) {
	p := newPod(t)
	const write = "printf %01500d 0 > ../../results/"
	steps := p.isolated([]string{"-results", "a,b,c"}, write+"a", write+"b", write+"c", "printf new > ../../results/a")
	p.allSucceed()
	for i, name := range []string{"a", "b", "c"} {
		steps[i].wantMessage("1/"+name, strings.Repeat("0", 1500))
	}
	steps[3].wantMessage("1/a", "new")
}

func TestResultFileMayBeASymlinkIntoAWorkspace(t *testing.T) {
	const link = "printf 1 > ../f; ln -s ../workspace/f ../../results/r"
	p := newPod(t)
	steps := p.isolated([]string{"-results", "r"}, link, "true", "printf 2 > ../f")
	p.allSucceed()
	steps[0].wantMessage("1/r", "1")
	steps[1].wantMessage()
	steps[2].wantMessage("1/r", "2")

	p = newPod(t)
	p.isolated([]string{"-results", "r", "-results_elsewhere"}, link, "rm ../f")
	p.allSucceed()
	equal(t, "copy for the collector", p.read("results", "r"), "1")
}

func TestResultSymlinkFromAnotherContainerIsRejected(t *testing.T) {
	p := newPod(t)
	p.must(os.WriteFile(p.path("workspace", "private"), []byte("secret"), 0o644))
	p.must(os.Symlink(p.path("workspace", "private"), p.path("results", "r")))
	p.isolated([]string{"-results", "r"}, "true")[0].wantExit(exitFailed).
		wantMessage("3/ResultError",
			`result "r" is a symlink that another container created, and this step did not change the linked file; copy the file instead of linking it`)
}

func TestScriptIsNotInTheCommandLine(t *testing.T) {
	p := newPod(t)
	file := p.path("scripts", "s")
	out := p.step([]string{"-script", "#!/bin/sh\ncat /proc/$PPID/cmdline # needle", "-script_file", file}, file).wantExit(0).stdout.String()
	if strings.Contains(out, "needle") || !strings.Contains(out, "-script_file") {
		t.Errorf("the command line is %q, want -script_file and not the script's text", out)
	}
}

func TestStdoutFileIncludesBackgroundOutputWrittenAfterTheCommandExits(t *testing.T) {
	p := newPod(t)
	p.sh("(while kill -0 $$ 2>/dev/null; do sleep 0.1; done; sleep 0.1; echo late) &", "-stdout_path", "out").wantExit(0)
	equal(t, "file", p.read("workspace", "out"), "late\n")
}

func TestTerminationMessageRecordsASignalThatTheCommandTrapped(t *testing.T) {
	p := newPod(t)
	c := p.sh("trap 'exit 0' TERM; : > up; while :; do sleep 0.1; done").start()
	p.waitForFile("workspace", "up")
	p.must(c.Process.Signal(syscall.SIGTERM))
	equal(t, "exit status", c.exit(), 0)
	c.wantMessage("3/Signalled", "true")
}

func TestStepResultsAreParsedAsInTekton(t *testing.T) {
	for _, tc := range []struct{ content, ref, want string }{
		{`"a\u0041"`, "r", `"a\u0041"`},
		{"1.50\n", "r", "1.50\n"},
		{"null", "r", "null"},
		{"[]", "r[*]", ""},
		{`{"k":"v"}`, "r[other]", ""},
		{"", "unwritten", "$(steps.0.results.unwritten)"},
		{"", "unwritten[k]", "$(steps.0.results.unwritten.k)"},
		{"", "unwritten[*]", "$(steps.0.results.unwritten[*])"},
	} {
		p := newPod(t)
		p.sh("true").wantExit(0)
		p.must(os.WriteFile(p.status(0, "results", "r"), []byte(tc.content), 0o644))
		c := p.step([]string{"-marker", "m"}, "printf", "<%s>", "$(m=step-0/"+tc.ref+")", "end").wantExit(0)
		equal(t, tc.ref, c.stdout.String(), "<"+tc.want+"><end>")
	}
}

func TestDefaultFilePathsAreDerivedFromTheStepIndex(t *testing.T) {
	for flags, want := range map[string]string{
		"-step 0":                   "|/tekton/run/0/out|/tekton/run/0/status|/tekton/links|/workspace|",
		"-step 0 -wait_file /ready": "/ready|/tekton/run/0/out|/tekton/run/0/status|/tekton/links|/workspace|",
		"-step 2 -script x " +
			"-workspace /w": "/tekton/run/1/out|/tekton/run/2/out|/tekton/run/2/status|/tekton/links|/workspace,/w|/tekton/script-source/script-2",
		"-step 1 -no_such_flag": "/tekton/run/0/out|/tekton/run/1/out|/tekton/run/1/status|/tekton/links|/workspace|",
		"-stay":                 "|||/tekton/links||",
	} {
		s, err := parseStepFlags(strings.Fields(flags + " -entrypoint x"))
		equal(t, flags+": rejected", err != nil, strings.Contains(flags, "no_such"))
		l := s.layout
		paths := []string{strings.Join(s.start.files, ","), l.postFile, l.metadataDir, l.linksDir, strings.Join(l.workspaceDirs, ","), s.script.file}
		equal(t, flags, strings.Join(paths, "|"), want)
	}
}

// A pod of 0.1.0 or 0.2.0 gets this entrypoint if its image tag has moved before the pod starts. Each step must then fail, and not wait forever.
func TestStepWithTektonsPathFlagsFailsAtOnceEvenIfItsOnErrorIsContinue(t *testing.T) {
	p := newPod(t)
	c := p.sh("unused")
	c.Args = []string{
		program, "-termination_path", c.message, "-on_error", "continue", "-wait_file", p.path("never"), "-post_file", p.path("out"),
		"-entrypoint", "echo", "--", "ran",
	}
	c.wantExit(exitUsage).wantStderr("flag provided but not defined: -post_file")
	equal(t, "output", c.stdout.String(), "")
}
