package failures

import (
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/engine/pipelinerun/planner"
	taskplanner "millrace/internal/engine/taskrun/planner"
	"millrace/internal/formats/keptlog"
	"millrace/test/util/require"
)

func TestListIsShortAndAMessageCannotStartAnEntry(t *testing.T) {
	if got, want := entry("a", "Failed", "x\nb: Failed"), "a: Failed: x b: Failed"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	long := entry("a", "Failed", strings.Repeat("x", 9000))
	if got, want := joinWithinLimit(slices.Repeat([]string{long}, 256)), strings.Repeat(long+"\n", 16)+"(and 240 more)"; got != want {
		t.Errorf("got %q, want 16 entries of 500 characters, and the number of the others", got)
	}
}

func TestLogsAreShortenedBeforeAFailureIsLeftOut(t *testing.T) {
	failure := entry("a", "Failed", "", append(slices.Repeat([]string{"ok"}, 49), "last")...)
	for failures, wantLines := range map[int]int{1: 40, 2: 40, 3: 20, 9: 10, 10: 5, 30: 5} {
		one := "a: Failed" + strings.Repeat("\n  | ok", wantLines-1) + "\n  | last"
		require.Equal(t, joinWithinLimit(slices.Repeat([]string{failure}, failures)), strings.Join(slices.Repeat([]string{one}, failures), "\n"))
	}
}

func TestListHasThePlainLogsOfTheStepAndOfACrashedSidecar(t *testing.T) {
	run := new(crds.TaskRun)
	run.Status.Annotations = keptlog.Add(nil,
		keptlog.Log{Container: "step-s", Text: "\x1b[31mrefused\x1b[0m\n\n \n"}, keptlog.Log{Container: "sidecar-db", Text: "FATAL\n"})
	require.Equal(t, taskRunEntries("a", run), []string{"a: Failed\n  | refused", "a: SidecarFailed: \"sidecar-db\" has crashed\n  | FATAL"})
}

func TestListNeverMakesAFinallyTaskTooLarge(t *testing.T) {
	first := "a: " + strings.Repeat("x", 100) + "\n"
	list := first + "b: " + strings.Repeat("x", 3000)
	for payload, want := range map[int]string{1000: list, 250 << 10: first + truncatedLine, 262_000: ""} {
		run := &crds.TaskRun{}
		run.Annotations = map[string]string{"payload": strings.Repeat("x", payload), crds.AnnotationFailures: list}
		p := fitInChildren(planner.Plan{Actions: []planner.Action{planner.CreateTaskRun{Run: run}}})
		require.Equal(t, run.Annotations[crds.AnnotationFailures], want)
		require.Equal(t, p.Actions[0] == warnPipelineRun{}, want != list)
	}
}

func TestListMakesRoomForTheAnnotationsOfTheTask(t *testing.T) {
	pl, pod, ofTask := &taskplanner.Planner{}, &corev1.Pod{}, map[string]string{"payload": strings.Repeat("x", 262_000)}
	pl.Run = &crds.TaskRun{}
	pl.Run.Annotations = map[string]string{crds.AnnotationFailures: "a: Failed"}
	pod.Annotations = map[string]string{crds.AnnotationFailures: "a: Failed", "payload": ofTask["payload"]}
	p := fitInTaskRun(pl, taskplanner.Plan{Actions: []taskplanner.Action{taskplanner.PatchMetadata{Annotations: ofTask}, taskplanner.CreatePod{Pod: pod}}})
	patch, _ := p.Actions[1].(taskplanner.PatchMetadata)
	list, cleared := patch.Annotations[crds.AnnotationFailures]
	require.Equal(t, []any{p.Actions[0], list, cleared, len(pod.Annotations)}, []any{warnTaskRun{}, "", true, 1})
}
