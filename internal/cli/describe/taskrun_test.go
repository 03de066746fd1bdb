package describe

import (
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/formats/runwarning"
	"millrace/test/util/require"
)

func TestFailedStepIsShownAsIgnoredOnlyWithOnErrorContinue(t *testing.T) {
	var attempt crds.TaskRunStatus
	for _, s := range []struct {
		termination, container string
		code                   int32
	}{
		{"Continued", "Completed", 1}, // onError: continue
		{"Continued", "Error", 1},     // onError: continueAndFail
		{"Completed", "Completed", 0},
		{"Error", "Error", 1},
		{"Skipped", "Error", 1},
	} {
		step := crds.StepState{TerminationReason: s.termination,
			Terminated: &corev1.ContainerStateTerminated{Reason: s.container, ExitCode: s.code}}
		attempt.Steps = append(attempt.Steps, step)
	}
	var got []State
	for _, step := range steps(attempt, Failed, time.Unix(1, 0), time.Unix(2, 0)) {
		got = append(got, step.State)
	}
	require.Equal(t, got, []State{Ignored, Failed, Succeeded, Failed, Skipped})
}

func TestRetryShowsTheMessageOfAnAttemptWithoutASpecificReason(t *testing.T) {
	for reason, want := range map[string]string{"Failed": "attempt 2 of 2, after Failed: no node", "StepFailed": "attempt 2 of 2, after StepFailed"} {
		run := &crds.TaskRun{}
		run.Status.Conditions = crds.Conditions{{Type: crds.ConditionSucceeded, Status: corev1.ConditionTrue}}
		run.Status.RetriesStatus = []crds.TaskRunStatus{{
			Conditions: crds.Conditions{{Type: crds.ConditionSucceeded, Status: corev1.ConditionFalse, Reason: reason, Message: "no node"}},
		}}
		if got := new(builder).taskRun(run, time.Time{}, time.Time{}).Detail; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestEachWarningIsShownOnce(t *testing.T) {
	merged := runwarning.Of(map[string]string{crds.StatusWorkspaceWarning: "merged"}) // as 0.7.0 stored it
	join := &Task{Name: "join", warnings: merged}
	nested := &Task{Name: "in", Tasks: []*Task{{Name: "b", warnings: merged}}}
	root := &Task{Name: "run", Tasks: []*Task{{Name: "a"}, join, nested}, warnings: runwarning.List{{Reason: runwarning.NotReused, Message: "why"}}}
	for task, want := range map[*Task][]string{
		root: {"NotReused: why", "WorkspaceFilesDiffer in join, in/b: merged"}, join: {"WorkspaceFilesDiffer: merged"},
	} {
		if got := runWarnings(task); !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestFullListOfWarningsSaysThatThereMayBeMore(t *testing.T) {
	root := &Task{Name: "run"}
	for i, message := range []string{"a", "b", "c", "d", "e", "f"} {
		root.warnings = root.warnings.With(runwarning.Warning{Reason: runwarning.StaleReference, Message: message})
		if got, want := runWarnings(root), []int{1, 2, 3, 4, 6, 6}[i]; len(got) != want {
			t.Errorf("%d warnings: got %q, want %d lines", i+1, got, want)
		}
	}
}

func TestRunWithoutAStatusNamesTheControllerThatItWaitsFor(t *testing.T) {
	for manager, want := range map[string]string{
		"example.com/other": "waiting for the controller that spec.managedBy names: example.com/other",
		crds.ManagedBy:      "waiting for a controller to start it; if this lasts, run millrace preflight",
	} {
		if got := queueDetail(&Task{}, &crds.TaskRun{}, false, &manager); got != want {
			t.Errorf("%s: got %q, want %q", manager, got, want)
		}
	}
}
