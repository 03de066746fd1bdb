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
			continue
		}
		m.printf("[ >> ] %d. %s\n", c.number, c.title)
		for _, later := range selected[i+1:] {
			m.printf("[    ] %d. %s\n", later.number, later.title)
		}
		return m.explain(c, r)
	}
	if len(selected) > 1 {
		m.printf("\nYou have built an informer and a controller. To run them on a real cluster:\n\n    make learn WHAT=cluster NAMESPACE=default\n")
	}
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
	m.printf("\n%s\n\nThis chapter's file is %s. For help: make learn WHAT=hint, or make learn WHAT=solution\n", m.localize(r.problem), file)
	if c.number >= firstControllerChapter && slices.ContainsFunc(chapters()[c.number:], m.started) {
		m.printf("This check also runs your later chapters, so the mistake may be in one of those.\n")
	}
	return errFailed
}

// stimulus matches the log lines of a check's own actions, such as "2s user: deletes job". All other lines come from the learner's program.
var stimulus = regexp.MustCompile(`^\S+ (user|server|network|directory|kubelet|handler: Add)`)

// summarize shortens each long series of events from the learner's program, such as a hot loop, to its first and last events.
func summarize(events []string) (short []string) {
	const keep = 5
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
	return short
}

// A result is the outcome of a chapter's checks.
type result struct {
	checks  []string // the checks that ran
	events  []string // the events of the last check
	problem string   // why the last check failed, or empty
}

// runChecks runs a chapter's checks until one fails. The argument patience is how long a check may run before it counts as stuck in a busy loop.
func runChecks(ctx context.Context, binary string, c chapter, patience time.Duration) (r result, err error) {
	test := fmt.Sprint("TestChapter", c.number)
	cmd := exec.CommandContext(ctx, binary, "-test.v", "-test.failfast", "-test.run=^"+test+"$", "-patience="+patience.String())
	pipe, err := cmd.StdoutPipe()
	if err != nil {
		return r, err
	}
	cmd.Stderr = cmd.Stdout
	if err := cmd.Start(); err != nil {
		return r, err
	}
	var other []string // the output of a panic or fatal error
	for lines := bufio.NewReader(pipe); r.problem == ""; {
		line, err := lines.ReadString('\n')
		if err != nil {
			break
		}
		line = strings.TrimSpace(line)
		if name, ok := strings.CutPrefix(line, "=== RUN   "+test+"/"); ok {
			r.checks, r.events, other = append(r.checks, strings.ReplaceAll(name, "_", " ")), nil, nil
		} else if event, ok := strings.CutPrefix(line, "event: "); ok {
			r.events = append(r.events, event)
		} else if problem, ok := strings.CutPrefix(line, "problem: "); ok {
			r.problem = "Problem: " + problem
			_ = cmd.Process.Kill() // kill the test binary, because the learner's code may never return
		} else if len(other) > 0 || strings.HasPrefix(line, "panic: ") || strings.HasPrefix(line, "fatal error: ") {
			other = append(other, line)
		} else if !strings.HasPrefix(line, "=== ") && !strings.HasPrefix(line, "--- ") {
			r.events = append(r.events, "(printed) "+line)
		}
	}
	exit := cmd.Wait()
	switch {
	case ctx.Err() != nil:
		return r, ctx.Err()
	case len(r.checks) == 0:
		return r, fmt.Errorf("no check of chapter %d ran:\n%s", c.number, strings.Join(slices.Concat(r.events, other), "\n"))
	case r.problem == "" && exit != nil:
		r.problem = describeCrash(other, exit)
	}
	return r, nil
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
		if strings.Contains(line, home+"/program/") && !strings.Contains(line, "_test.go") {
			place, _, _ := strings.Cut(line, " +0x")
			lines = append(lines, "    at "+place)
		}
	}
	if strings.Contains(output[0], "concurrent map") {
		lines = append(lines, "Two goroutines used a map at once. Guard it with a mutex.")
	}
	return strings.Join(lines, "\n")
}
