package simulation

import (
	"fmt"
	"maps"
	"regexp"
	"runtime"
	"runtime/debug"
	"slices"
	"strings"
	"time"
)

// Violation is a broken invariant.
type Violation struct {
	Invariant string
	At        time.Duration
	Message   string
}

// Result is the outcome of simulating a plan.
type Result struct {
	Plan       Plan
	Violations []Violation
	Lines      []Line
	Hash       uint64
	Duration   time.Duration
	Requests   int                      // the controller's API requests
	Fired      []string                 // the faults and user actions that happened, named as in Plan.Only
	FirstFired map[string]time.Duration // first occurrence of each entry of Fired
	Facts      *Facts
	Trace      *Trace // nil if the plan has random faults
}

// reporter returns the function that records a violation of an invariant. That function must be called with w.mu held.
func (w *World) reporter(id string) func(message string) {
	return func(message string) {
		w.violations = append(w.violations, Violation{id, w.now(), message})
		w.lines.all = append(w.lines.all, Line{At: w.now(), Text: "✗ " + id + ": " + message})
	}
}

// reportPanic turns a panic in an invariant into a violation. Otherwise the API server's HTTP handler would swallow the panic, and the simulation would pass.
// Call reportPanic with defer, while holding w.mu.
func (w *World) reportPanic() {
	if cause := recover(); cause != nil {
		w.reporter("the model")(fmt.Sprintf("panic: %v\n%s", cause, debug.Stack()))
	}
}

func (w *World) result() *Result {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.monitor.finish()
	fired := slices.Sorted(maps.Keys(w.draws.first))
	for _, name := range fired {
		if kind, _, _ := strings.Cut(name, ": "); strings.HasPrefix(kind, "user ") { // count only user actions here, because faults were counted when injected
			w.facts.Faults[kind]++
		}
	}
	return &Result{
		Plan: w.Plan, Violations: w.violations, Lines: w.lines.all, Hash: w.lines.hash, Duration: w.now(),
		Requests: w.requests, Fired: fired, FirstFired: w.draws.first, Facts: w.facts, Trace: w.trace,
	}
}

var bubbleOf = regexp.MustCompile(`^goroutine \d+ [^\n]*(synctest bubble \d+)[^\n]*`)

// leakedGoroutines returns the stacks of the other goroutines that are still running in this synctest bubble.
func leakedGoroutines() string {
	buffer := make([]byte, 1<<20)
	stacks := strings.Split(string(buffer[:runtime.Stack(buffer, true)]), "\n\n")
	mine := bubbleOf.FindStringSubmatch(stacks[0])
	return strings.Join(filtered(stacks[1:], func(stack string) bool {
		of := bubbleOf.FindStringSubmatch(stack)
		return mine != nil && of != nil && of[1] == mine[1] && !strings.Contains(stack, "testing/synctest")
	}), "\n\n")
}
