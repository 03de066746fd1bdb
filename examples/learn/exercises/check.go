package main

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// check tests the learner's code for the selected chapters, shows the progress, and explains the first failure.
// It returns nil if the failing chapter is one that the learner has not started.
func (m module) check(ctx context.Context, selected []chapter, patience time.Duration) error {
	if err := m.create(ctx); err != nil {
		return err
	}
	temp, err := os.MkdirTemp("", "learn")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(temp) }()
	binary, err := m.buildChecks(ctx, temp)
	if err != nil {
		return err
	}
	for i, c := range selected {
		r, err := runChecks(ctx, binary, c, patience)
		if err != nil {
			return err
		}
		if r.problem == "" {
			m.printf("[done] %d. %s (%d checks)\n", c.number, c.title, len(r.checks))
			if err := m.checkLocks(ctx, temp, c, patience); err != nil {
				return err
			}
			continue
		}
		m.printf("[ >> ] %d. %s\n", c.number, c.title)
		for _, later := range selected[i+1:] {
			m.printf("[    ] %d. %s\n", later.number, later.title)
		}
		return m.explain(c, r)
	}
	if err := m.checkForRaces(ctx, temp, selected, patience); err != nil {
		return err
	}
	if len(selected) > 1 {
		m.printf("\nYou have built an informer and a controller. To run them on a real cluster:\n\n    make learn WHAT=cluster NAMESPACE=default\n")
	}
	return nil
}

// source parses a chapter for its likely mistakes. The result is empty for a chapter that needs neither locks nor wake channels.
func (m module) source(c chapter) sourceFile {
	file := filepath.Join(m.dir, c.file)
	text, err := os.ReadFile(file)
	if err != nil || !c.concurrent {
		return sourceFile{}
	}
	return parseSource(file, text)
}

// checkLocks runs the race detector early for a chapter that passed but seems to lack a lock.
func (m module) checkLocks(ctx context.Context, temp string, c chapter, patience time.Duration) error {
	cause := m.source(c).missingLock()
	if cause == "" {
		return nil
	}
	m.printf("[warn] Chapter %d may have %s\n", c.number, cause)
	return m.checkForRaces(ctx, temp, []chapter{c}, patience)
}

// checkForRaces repeats the checks with the race detector. It normally runs last, because its build and its checks are slow.
func (m module) checkForRaces(ctx context.Context, temp string, selected []chapter, patience time.Duration) error {
	binary, err := m.buildRaceChecks(ctx, temp)
	if err != nil {
		if ctx.Err() == nil {
			m.printf("[skip] Race detector: %v\nWithout the race detector, a missing lock can pass the checks.\n", err)
		}
		return ctx.Err()
	}
	for _, c := range selected {
		r, err := runChecks(ctx, binary, c, 10*patience) // the race detector makes code about ten times slower
		if err != nil {
			return err
		}
		if r.problem != "" {
			m.printf("[ >> ] Race detector: %d. %s\n", c.number, c.title)
			return m.explain(c, r)
		}
	}
	m.printf("[done] Race detector\n")
	return nil
}

func (m module) explain(c chapter, r result) error {
	if err := os.WriteFile(filepath.Join(m.dir, currentChapterFile), []byte(strconv.Itoa(c.number)), 0o644); err != nil {
		return err
	}
	file := filepath.Join(m.dir, c.file)
	if !m.started(c) {
		m.printf("\nRead chapter %d of docs/learn/course.md, write %s, and run make learn again.\n", c.number, file)
		return nil
	}
	m.printf("\n")
	last := len(r.checks) - 1
	for _, name := range r.checks[:last] {
		m.printf("  ok    %s\n", name)
	}
	m.printf("  FAIL  %s\n\n", r.checks[last])
	for _, event := range summarize(r.events) {
		at, text, _ := strings.Cut(event, " ")
		m.printf("  %10s  %s\n", at, text)
	}
	m.printf("\n%s\n", m.localize(r.problem))
	source := m.source(c)
	for _, cause := range []string{source.missingLock(), source.unbufferedWake()} {
		if cause != "" {
			m.printf("\nLikely cause: %s\n", cause)
		}
	}
	m.printf("\nThis chapter's file is %s. For help: make learn WHAT=hint, or make learn WHAT=solution\n", file)
	if c.number >= firstControllerChapter && c.number < lastControllerChapter && slices.ContainsFunc(chapters()[c.number:lastControllerChapter], m.started) {
		m.printf("This check also runs your later chapters, so the mistake may be in one of those.\n")
	} else if c.number == lastControllerChapter && strings.Contains(r.checks[last], "random run") {
		m.printf("This check runs your whole program, so the mistake may be in an earlier chapter.\n")
	}
	return errFailed
}

// stimulus matches the log lines of a check's own actions, such as "2s user: deletes job". All other lines come from the learner's program.
var stimulus = regexp.MustCompile(`^\S+ (user|server|network|directory|kubelet|handler: Add)`)

// summarize shortens each long series of events from the learner's program, such as a hot loop, to its first and last events.
// Of a log that is still long, such as that of a random run, it keeps the end.
func summarize(events []string) (short []string) {
	const keep, limit = 5, 60
	for len(events) > 0 {
		n := slices.IndexFunc(events[1:], stimulus.MatchString) + 1
		if n == 0 {
			n = len(events)
		}
		if n > 3*keep {
			short = slices.Concat(short, events[:keep+1], []string{fmt.Sprintf("… %d more events", n-2*keep-1)}, events[n-keep:n])
		} else {
			short = append(short, events[:n]...)
		}
		events = events[n:]
	}
	if n := len(short) - limit; n > 1 {
		short = slices.Replace(short, 0, n, fmt.Sprintf("… %d earlier lines", n))
	}
	return short
}

// A result is the outcome of a chapter's checks.
type result struct {
	checks  []string // the checks that ran
	events  []string // the events of the last check
	problem string   // why the last check failed, or empty
}

// runChecks runs a chapter's checks until one fails. The argument patience is how much CPU time a check may use before it counts as stuck in a busy loop.
// The flags are passed to the test binary.
func runChecks(ctx context.Context, binary string, c chapter, patience time.Duration, flags ...string) (r result, err error) {
	test := fmt.Sprint("TestChapter", c.number)
	cmd := exec.CommandContext(ctx, binary, "-test.v", "-test.failfast", "-test.run=^"+test+"$", "-patience="+patience.String())
	cmd.Args = append(cmd.Args, flags...)
	cmd.Env = append(os.Environ(), "GORACE=halt_on_error=1 atexit_sleep_ms=0")
	pipe, err := cmd.StdoutPipe()
	if err != nil {
		return r, err
	}
	cmd.Stderr = cmd.Stdout
	if err := cmd.Start(); err != nil {
		return r, err
	}
	var other []string // the output of a panic, fatal error or data race
	for lines := bufio.NewReader(pipe); r.problem == ""; {
		line, err := lines.ReadString('\n')
		if err != nil {
			break
		}
		line = strings.TrimSpace(line)
		if name, ok := strings.CutPrefix(line, "=== RUN   "+test+"/"); ok {
			r.checks, r.events, other = append(r.checks, strings.ReplaceAll(name, "_", " ")), nil, nil
		} else if strings.HasSuffix(line, " user: starts over") { // the earlier cases of this check passed
			r.events = nil
		} else if event, ok := strings.CutPrefix(line, "event: "); ok {
			r.events = append(r.events, event)
		} else if problem, ok := strings.CutPrefix(line, "problem: "); ok {
			r.problem = "Problem: " + problem
			_ = cmd.Process.Kill() // kill the test binary, because the learner's code may never return
		} else if len(other) > 0 || strings.HasPrefix(line, "panic: ") || strings.HasPrefix(line, "fatal error: ") || line == raceWarning {
			other = append(other, line)
		} else if !strings.HasPrefix(line, "===") && !strings.HasPrefix(line, "--- ") {
			r.events = append(r.events, "(printed) "+line)
		}
	}
	exit := cmd.Wait()
	switch {
	case ctx.Err() != nil:
		return r, ctx.Err()
	case len(r.checks) == 0:
		return r, fmt.Errorf("no check of chapter %d ran:\n%s", c.number, strings.Join(slices.Concat(r.events, other), "\n"))
	case r.problem == "" && slices.Contains(other, raceWarning):
		r.problem = describeRace(other)
	case r.problem == "" && exit != nil:
		r.problem = describeCrash(other, exit)
	}
	return r, nil
}

const raceWarning = "WARNING: DATA RACE"

// describeRace shortens the race detector's report to the two accesses, each with its stack frames in the learner's code.
func describeRace(report []string) string {
	lines := []string{"Problem: your program has a data race. Two goroutines use the same memory without a common lock, and one of them writes."}
	for _, line := range report {
		if strings.HasPrefix(line, "Goroutine ") { // the rest shows where the goroutines started
			break
		}
		if access, _, ok := strings.Cut(line, " at 0x"); ok {
			lines = append(lines, "  "+access)
		} else if place, ok := learnerFrame(line); ok {
			lines = append(lines, place)
		}
	}
	return strings.Join(append(lines, "Hold one mutex for every access, including reads. If the memory is a cached object, change a DeepCopy instead."), "\n")
}

// learnerFrame formats a line of a stack trace, and reports whether the line is a position in the learner's code.
func learnerFrame(line string) (string, bool) {
	place, _, _ := strings.Cut(line, " +0x")
	return "    at " + place, strings.Contains(line, home+"/program/") && !strings.Contains(line, "_test.go")
}

// describeCrash returns the panic message and the stack frames that are in the learner's code. It shows only the first goroutine with such frames.
func describeCrash(output []string, exit error) string {
	if len(output) == 0 {
		return fmt.Sprintf("Problem: your program ended the process (%v).", exit)
	}
	lines := []string{"Problem: your program crashed with " + strings.TrimSuffix(output[0], " [recovered, repanicked]")}
	for _, line := range output {
		if line == "" && len(lines) > 1 {
			break
		}
		if place, ok := learnerFrame(line); ok {
			lines = append(lines, place)
		}
	}
	if strings.Contains(output[0], "index out of range") && strings.Contains(strings.Join(lines, ""), "ch4_") {
		lines = append(lines, "If the queue was empty after cond.Wait, another worker took the key first. Call cond.Wait in a for loop, not in an if.")
	}
	if strings.Contains(output[0], "close of closed channel") {
		lines = append(lines, "A channel can be closed only once. Record under a lock that it is closed, or use sync.Once.")
	}
	if strings.Contains(output[0], "divide by zero") {
		lines = append(lines, "A count can be zero. Multiply the other side of the comparison instead of dividing.")
	}
	if strings.Contains(output[0], "concurrent map") {
		lines = append(lines, "A lock is missing: two goroutines used a map at once. Guard it with a mutex.")
	}
	return strings.Join(lines, "\n")
}
