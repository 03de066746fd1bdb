package main

import (
	"os"
	"slices"
	"strings"
	"testing"
)

const (
	resultFilePath = "../../results/r" // from the directory of an isolated step
	writeLarge     = "printf %2048s >" + resultFilePath
	writeSmall     = "printf small >" + resultFilePath
	largeEntry     = `"r" has 2048 bytes (a step can report 1755 bytes, JSON included)`
)

// withShare adds steps that may write the result "r", and have the share of a pod with seven containers.
func (p *pod) withShare(scripts ...string) []*container {
	p.t.Helper()
	return p.isolated([]string{"-results", "other,r", "-max_message", "1755"}, scripts...)
}

func (c *container) with(flags ...string) { c.Args = slices.Insert(c.Args, 1, flags...) }

// runAll runs the steps, and checks their exit codes.
func (p *pod) runAll(want ...int) {
	p.t.Helper()
	for _, c := range p.steps {
		c.start()
	}
	for i, c := range p.steps {
		equal(p.t, c.name+" exit code", c.exit(), want[i])
	}
}

func TestLaterStepCanShortenOrDeleteAnOversizedResult(t *testing.T) {
	for script, want := range map[string][]string{writeSmall: {"1/r", "small"}, "rm " + resultFilePath: nil} {
		p := newPod(t)
		steps := p.withShare(writeLarge+"; printf x >../../results/other", "true", script, "true")
		p.allSucceed()
		steps[0].wantMessage("1/other", "x")
		steps[1].wantMessage()
		steps[2].wantMessage(want...)
		steps[3].wantMessage()
	}
}

func TestPostponedResultOutdatesTheEarlierValue(t *testing.T) {
	p := newPod(t)
	steps := p.withShare(writeSmall, writeLarge, writeSmall, writeLarge)
	p.runAll(0, 0, 0, exitFailed)
	steps[1].wantMessage("3/Outdated", "r")
	steps[2].wantMessage("1/r", "small")
	steps[3].wantMessage("3/Outdated", "r", "3/TooLarge", largeEntry)
}

func TestLastStepThatRunsFailsOnAPostponedResult(t *testing.T) {
	const skip = `[{"input":"a","operator":"in","values":["b"]}]`
	for name, tc := range map[string]struct {
		script string
		flags  []string
		want   []string
	}{
		"succeeds":           {script: "true", want: []string{"3/TooLarge", largeEntry}},
		"ignores its errors": {script: "exit 3", flags: []string{"-on_error", "continue"}, want: []string{"3/TooLarge", largeEntry, "3/ExitCode", "3"}},
		"is skipped":         {script: writeSmall, flags: []string{"-when", skip}, want: []string{"3/TooLarge", largeEntry, "3/Reason", "Skipped"}},
	} {
		t.Run(name, func(t *testing.T) {
			p := newPod(t)
			steps := p.withShare(writeLarge, writeSmall, tc.script)
			steps[1].with("-when", skip)
			steps[2].with(tc.flags...)
			p.runAll(0, 0, exitFailed)
			steps[2].wantMessage(tc.want...).wantStderr(`result "r" has 2048 bytes`)
		})
	}
}

func TestFailedStepMakesAPostponedResultFinal(t *testing.T) {
	const entry = largeEntry + ", and the step has also failed with exit code "
	for _, c := range []struct {
		script, code string
		flags        []string
	}{{script: "exit 3", code: "3"}, {script: "sleep 600", code: "1", flags: []string{"-timeout", "10ms"}}} {
		p := newPod(t)
		steps := p.withShare(writeLarge, c.script, writeSmall)
		steps[1].with(c.flags...)
		p.runAll(0, exitFailed, exitFailed)
		equal(t, c.script, steps[1].entries()["3/TooLarge"], entry+c.code)
		steps[2].wantMessage("3/Reason", "Skipped")
	}
}

func TestResultThatNoPodCanReportIsPostponedOnlyForAStepThatNamesIt(t *testing.T) {
	for _, size := range []string{"6000", "1G"} {
		write := "truncate -s " + size + " " + resultFilePath
		p := newPod(t)
		steps := p.withShare(write, writeSmall)
		steps[0].with("-later_results", "r")
		p.allSucceed()
		steps[1].wantMessage("1/r", "small")

		p = newPod(t)
		steps = p.withShare(write, "true", "echo deployed")
		steps[0].with("-later_results", "r")
		p.runAll(0, exitFailed, exitFailed)
		steps[1].wantStderr(`result "r" has `)
		steps[2].wantMessage("3/Reason", "Skipped")
	}
}

func TestResultsThatFitOnlySeparatelyAreSpreadOverSteps(t *testing.T) {
	p := newPod(t)
	steps := p.withShare("printf %1000s >"+resultFilePath+"; printf %900s >../../results/other", "true")
	p.allSucceed()
	steps[0].wantMessage("1/other", strings.Repeat(" ", 900))
	steps[1].wantMessage("1/r", strings.Repeat(" ", 1000))
}

func TestOversizedStepResultIsFinalAtOnce(t *testing.T) {
	p := newPod(t)
	steps := p.withShare("printf %2048s >../../run/0/status/results/r", "true")
	steps[0].with("-step_results", "r")
	p.runAll(exitFailed, exitFailed)
	steps[0].wantMessage("3/TooLarge", largeEntry)
}

// A later step may lack the workspace that the link leads to, and must not take that for a deletion.
func TestPostponedResultThatAStepCannotReadIsNotLost(t *testing.T) {
	const link = "printf %2048s >file; ln -s $PWD/file " + resultFilePath
	for _, scripts := range [][]string{{link, "true"}, {link, "rm ../step-0/file"}} {
		p := newPod(t)
		steps := p.withShare(scripts...)
		p.runAll(0, exitFailed)
		steps[1].wantMessage("3/TooLarge", largeEntry)
	}
}

func TestLaterStepCanShortenALinkedResultForTheSidecar(t *testing.T) {
	p := newPod(t)
	steps := p.isolated([]string{"-results", "r", "-results_elsewhere"}, "truncate -s 2M file; ln -s $PWD/file "+resultFilePath, writeSmall)
	steps[0].with("-later_results", "r")
	p.allSucceed()
	equal(t, "the result", p.read("results", "r"), "small")
	_, err := os.Readlink(p.path("results", "r"))
	equal(t, "is still a link", err == nil, false)
}
