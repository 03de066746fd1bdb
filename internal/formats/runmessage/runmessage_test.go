package runmessage

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"
)

// sampleValues returns a value for each verb of a kind. Those for %q need escaping.
func sampleValues(kind Kind) (values []any) {
	for i, afterPercent := range strings.Split(string(kind), "%")[1:] {
		values = append(values, map[byte]any{'q': fmt.Sprintf("a \"name\"\n%d", i), 'd': i - 1, 's': fmt.Sprintf("some text %d", i)}[afterPercent[0]])
	}
	return values
}

func TestParseReversesFormat(t *testing.T) {
	for _, kind := range leadingKinds() {
		values := sampleValues(kind)
		message := kind.Format(values...)
		got := Parse(message)
		if got.Kind != kind || !slices.EqualFunc(got.values, values, func(got string, want any) bool { return got == fmt.Sprint(want) }) {
			t.Errorf("%s: got %+v", message, got)
		}
		if got := Parse(message + "; advice"); got.Kind != kind {
			t.Errorf("%s, with advice: got %+v", message, got)
		}
		if quoting := `"step-a" said: ` + message; Parse(quoting).Kind != "" || !kind.In(quoting) {
			t.Errorf("%s: got %+v, and In returned %t", quoting, Parse(quoting), kind.In(quoting))
		}
	}
	for _, counts := range []TaskCounts{{Completed: 9, Failed: 3, Cancelled: 2, Skipped: 1}, {Completed: 9, Failed: 4, Ignored: 3, Cancelled: 2, Skipped: 1}} {
		if got, ok := ReliableTaskCounts(counts.String()); !ok || got != counts {
			t.Errorf("%s: got %#v", counts, got)
		}
	}
	deadline := time.Date(2026, 3, 2, 9, 0, 0, 0, time.UTC)
	if got, ok := RetryDeadline(CreateRetriedUntil("pod", deadline, errors.New("forbidden: no"))); !ok || !got.Equal(deadline) {
		t.Errorf("got the deadline %s, want %s", got, deadline)
	}
}

// Users' names and the kubelet's text become part of a message, so the readers must accept any text.
func FuzzParse(f *testing.F) {
	for _, kind := range leadingKinds() {
		f.Add(kind.Format(sampleValues(kind)...))
	}
	f.Fuzz(func(t *testing.T, text string) {
		StartFailure(text)
		RetryDeadline(text)
		ReliableTaskCounts(text)
		if cause := Parse(text); len(cause.values) != strings.Count(string(cause.Kind), "%") || !strings.HasSuffix(text, cause.rest) {
			t.Errorf("%q: got %+v", text, cause)
		}
		if cause := Parse(Exited.Format(text, 1)); cause.Kind != Exited || cause.Subject != text {
			t.Errorf("the container %q: got %+v", text, cause)
		}
	})
}

func TestOtherMessagesHaveNoKind(t *testing.T) {
	for _, message := range []string{"", PodPending, "node a is full", "node `a` is full", `"step-a`, `"step-a" exited with code x`, `the step "a" is slow`} {
		if got := Parse(message); got.Kind != "" {
			t.Errorf("%s: got %+v", message, got)
		}
	}
}

// The sentences below were stored by the release at commit c94d26b0, or by Tekton. Some lack the advice at their end.
// Add to them, but never edit one: clusters still hold such runs.
func TestSentencesOfEarlierReleasesAreStillRead(t *testing.T) {
	check := func(stored string, got, want any) {
		t.Helper()
		if got != want {
			t.Errorf("stored runs with this message would be misread; keep reading the old wording, as the package comment describes\n%s\ngot %+v, want %+v",
				stored, got, want)
		}
	}
	check("Pending", PodPending, "Pending")

	for _, tc := range []struct {
		stored  string
		kind    Kind
		subject string
	}{
		{`pod status "Initialized":"False"; message: "containers with incomplete status: [prepare]"`, PodConditionUnmet, "Initialized"},
		{`node "n" is unreachable, and pod "p" may still be running there`, AboutNode, "n"},
		{`no step has started, because the injected sidecar "proxy" is not ready`, AwaitsInjectedSidecar, "proxy"},
		{`"workspace-push" is retrying after an error: HTTP 503`, TransferRetrying, "workspace-push"},
		{`saving the workspace files of the stopped attempt: it failed`, SavingFiles, "it failed"},
		{`ResolutionRequest creation was rejected and will be retried: forbidden`, CreateRetried, "ResolutionRequest"},
		{`TaskRun "r" was cancelled.`, Cancelled, "r"},
		{`TaskRun "r" failed to finish within "1h0m0s"`, TimedOut, "r"},
		{`"sidecar-db" exited with code 3: Error; "step-a" exited with code 1: Error`, Exited, "sidecar-db"},
		{`init container failed, "prepare" exited with code 1: Error`, InitContainerFailed, `"prepare" exited with code 1: Error`},
		{`Deadlock: concurrency groups wait for each other in a cycle`, Deadlock, "concurrency groups wait for each other in a cycle"},
		{`Reused from PipelineRun r`, SkippedForReuse, "r"},
	} {
		check(tc.stored, Parse(tc.stored).Kind, tc.kind)
		check(tc.stored, Parse(tc.stored).Subject, tc.subject)
	}

	for stored, kind := range map[string]Kind{
		`TaskRun "r" was cancelled. TaskRun cancelled as the PipelineRun it belongs to has timed out.`:        ParentTimedOut,
		`PipelineRun cancelled as the PipelineRun it belongs to has been cancelled.`:                          ParentCancelled,
		`TaskRun cancelled as task "unit" failed (millrace.dev/fail-fast). Its failure: Failed: no.`:          SiblingFailed,
		`Waiting for a slot in concurrency group "g" (limit 1), held by TaskRun a when this run was queued; `: HeldWhenQueued,
	} {
		check(stored, kind.In(stored), true)
	}

	for stored, want := range map[string]string{
		`the step "a" in TaskRun "r" failed to pull the image "i". The pod errored with the message: "no."`:  "a",
		`the step "a" in TaskRun "r" failed to start. The pod errored with the message: "no."`:               "a",
		`the init container "prepare" in TaskRun "r" failed to start. The pod errored with the message: "."`: "",
		`Failed to create pod due to config error: step "a": secret "s" not found`:                           "a",
		`Failed to create pod due to config error`:                                                           "",
	} {
		step, ok := StartFailure(stored)
		check(stored, ok, true)
		check(stored, step, want)
	}

	for stored, want := range map[string]bool{
		`TaskRun cancelled as the PipelineRun it belongs to has been cancelled.`:              true,
		`CustomRun cancelled as task "unit" failed (millrace.dev/fail-fast).`:                 true,
		`Superseded by "new" in concurrency group "g".`:                                       true,
		`the Velero restore "v" created this run from a backup, so it does not execute again`: true,
		`TaskRun cancelled by me`: false,
	} {
		check(stored, IsFromController(stored), want)
	}

	const sibling = `TaskRun cancelled as task "unit" failed (millrace.dev/fail-fast).`
	check(sibling, WhyCancelled(sibling), `task "unit" failed (millrace.dev/fail-fast)`)

	const rejected = `pod creation was rejected and will be retried until 2026-03-02T09:01:00Z: pods "p" is forbidden: no`
	deadline, _ := RetryDeadline(rejected)
	check(rejected, deadline.Format(time.RFC3339), "2026-03-02T09:01:00Z")

	const plain = "Tasks Completed: 5 (Failed: 2, Cancelled 1), Skipped: 3"
	counts := TaskCounts{Completed: 5, Failed: 2, Cancelled: 1, Skipped: 3}
	for stored, want := range map[string]TaskCounts{
		"Tasks Completed: 5 (Failed: 2 (Ignored: 1), Cancelled 0), Skipped: 3": {Completed: 5, Failed: 2, Ignored: 1, Skipped: 3},

		plain: counts,
		plain + `; fail-fast: task "a" failed first`:                             counts,
		plain + `; timeouts.finally: finally tasks failed to finish within "1s"`: counts,
		plain + `; reused from PipelineRun "r": a, b`:                            counts,
		plain + `; reused nothing: its PVC is gone`:                              counts,
		plain + `; repeated after success: a (b needs its files)`:                counts,
		plain + `; TaskRun "r-a" was deleted before the PipelineRun completed`:   {},
		plain + `, Failed Validation: 1`:                                         {},
	} {
		got, ok := ReliableTaskCounts(stored)
		check(stored, got, want)
		check(stored, ok, want != TaskCounts{})
	}
}

func TestParentTimeoutIsRecognizedAfterAnInterruptedTransfer(t *testing.T) {
	const start = `TaskRun "a" was cancelled. TaskRun cancelled as the PipelineRun it belongs to has `
	for end, want := range map[string]bool{
		"timed out.": true, `timed out; "workspace-pull" had not moved the workspace files yet`: true, "been cancelled.": false,
	} {
		if got := SaysParentTimedOut(start + end); got != want {
			t.Errorf("%s: got %t, want %t", end, got, want)
		}
	}
}
