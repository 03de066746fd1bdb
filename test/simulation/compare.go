package simulation

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// An outcome is the final state of a TaskRun.
type outcome struct {
	Reason   string
	Gone     bool
	Attempts int
	Pods     int // pods created for the run
	Claims   int // PVCs created for the run
}

// An exception describes one way in which an injected fault is allowed to change a run's outcome.
type exception struct {
	workload, reason string // the workload that the exception applies to, and the alternative final reason that its runs may have
	pods             int    // 1 allows more pods and attempts than without faults; -1 allows fewer
	because          string
}

// notStarted is the outcome of a pipeline task that correctly got no TaskRun, because another task failed first.
const notStarted = "not begun"

// covers reports whether exception x allows the difference between a run's outcome with a fault (got) and without faults (want).
func (x exception) covers(workload string, want, got outcome) bool {
	pods, attempts := cmp.Compare(got.Pods, want.Pods), cmp.Compare(got.Attempts, want.Attempts)
	return x.workload == workload && x.reason == got.Reason && got.Claims == want.Claims &&
		(pods == 0 || pods == x.pods) && (attempts == 0 || attempts == pods)
}

// exceptions lists the cases in which an injected fault may change a run's outcome. A test limits the list to ten entries.
func exceptions() []exception {
	return []exception{
		{"cancel", succeeded, 0, "the pod completed while the controller was down, before it could act on the cancellation"},
		{"cancel", cancelled, -1, "the controller first saw the run when it was already cancelled, and created no pod"},
		{"cancel during a retry", succeeded, 0, "the pod completed while the controller was down"},
		{"cancel during a retry", cancelled, -1, "the run was cancelled before the restarted controller could retry it"},
		{"a time for each attempt", timedOut, -1, "an attempt timed out while no controller was running to create its pod"},
		{"no image volumes", succeeded, 1, "a restarted controller has forgotten that the node lacks image volumes, and tries them again"},
		{"pipeline: finally after a failure", notStarted, -1, "a task failed before the restarted controller saw the PipelineRun, so no other task starts"},
		{"pod deleted after its first step", failed, 0, "the controller saw the steps exit on SIGTERM before it saw the deletion"},
	}
}

// Compare checks invariant I16: each run must have the same outcome and pod count in a simulation with one fault as in a fault-free simulation.
func Compare(clean, faulty *Result) []Violation {
	return compareOutcomes(clean.Plan.Workload, clean.outcomes(), faulty.outcomes(), faulty.Duration)
}

func compareOutcomes(workload string, want, got map[string]outcome, at time.Duration) []Violation {
	found := differences(workload, want, got, at)
	if len(found) > 0 && workload == "reuse key" { // its two retests start at once, and either may be the one that reuses
		swap, swapped := strings.NewReplacer("/p-1-", "/p-2-", "/p-2-", "/p-1-"), map[string]outcome{}
		for key, o := range got {
			swapped[swap.Replace(key)] = o
		}
		if len(differences(workload, want, swapped, at)) == 0 {
			return nil
		}
	}
	return found
}

func differences(workload string, want, got map[string]outcome, at time.Duration) (found []Violation) {
	keys := want
	if workload == "reuse key" { // if neither retest reuses, each order has all wanted TaskRuns, and only an extra one shows it
		keys = merged(want, got)
	}
	for _, key := range slices.Sorted(maps.Keys(keys)) {
		w, g := want[key], got[key]
		if w == g || w.Gone && g.Gone {
			continue
		}
		if slices.ContainsFunc(exceptions(), func(x exception) bool { return x.covers(workload, w, g) }) {
			continue
		}
		found = append(found, Violation{"I16", at, fmt.Sprintf("%s has the outcome %+v, want %+v as without the fault", key, g, w)})
	}
	return found
}

// outcomes returns the outcome of the newest TaskRun of each name.
func (r *Result) outcomes() map[string]outcome {
	ends := map[string]outcome{}
	for _, run := range r.Facts.TaskRuns {
		ends[run.String()] = outcome{run.state().Reason, run.Deleted, len(attemptsOf(run.taskRun())), len(run.Pods), run.claims}
	}
	for _, p := range r.Facts.PipelineRuns {
		for _, task := range p.excusedTasks() {
			ends[p.String()+"-"+task] = outcome{Reason: notStarted}
		}
	}
	return ends
}
