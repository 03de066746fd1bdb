package parity

import (
	"maps"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

func TestEveryYAMLInputHasARecordedOutcomeForTheLatestRelease(t *testing.T) {
	inputs := repositoryInputs(t)
	slices.Sort(inputs)
	if diff := cmp.Diff(inputs, slices.Sorted(maps.Keys(loadRecording(t)))); diff != "" {
		t.Errorf("%s is out of date; run make generate WHAT=outcomes (-inputs +recorded):\n%s", recordingPath(t), diff)
	}
}

func TestListOfWrongOutcomesHasNoStaleEntries(t *testing.T) {
	unused := loadWrong(t)
	for file, facts := range loadRecording(t) {
		for _, fact := range slices.DeleteFunc(facts, func(fact string) bool { return !isPromise(fact) && !strings.HasPrefix(fact, "TaskRuns ") }) {
			delete(unused, file+": "+fact)
		}
	}
	for entry := range unused {
		t.Errorf("wrong-outcomes.txt lists %q, which the latest release did not promise; remove it", entry)
	}
}

func TestListOfUpgradeExceptionsHasNoStaleEntries(t *testing.T) {
	recorded, known := loadRecording(t), releases(t)
	for file, listed := range loadUpgradeExceptions(t) {
		if recorded[file] == nil {
			t.Errorf("upgrade-exceptions.txt lists %s, which is not an input; remove it", file)
		}
		for _, release := range listed {
			if !slices.Contains(known, release) {
				t.Errorf("upgrade-exceptions.txt lists %s for %s; use a commit from RELEASE_COMMITS in the Makefile", release, file)
			}
		}
	}
}

func TestRegressionsFromEarlierReleasesAreDetected(t *testing.T) {
	before := map[string]any{
		"run0 succeeded": "True", "run0 retries": 0, "run0/guarded skipped": true,
		"run1 succeeded": "False", "run1 reason": "Failed", "run1 skipped": []any{"deploy"},
		"run1/a#1 succeeded": "False", "run1/a#1 retries": 0, "run1/a#1/first log": []any{}, "run1/a#1/second skipped": true,
		"run1/b#1 succeeded": "True", "run1/b#1 retries": 0,
		"run1/f#1 succeeded": "True", "run1/f#1 retries": 0, "run1/f#1 finally": true,
		"run2 succeeded": "Unknown",
	}
	facts := factsOf(before)
	want := []string{"run0 succeeded", "run1 failed (Failed)", "run1/a#1/second skipped", "run1/f#1 succeeded", "run2 unfinished", "TaskRuns 4"}
	if diff := cmp.Diff(want, facts); diff != "" {
		t.Fatalf("facts (-want +got):\n%s", diff)
	}
	var promises []promise
	for _, fact := range facts {
		if isPromise(fact) {
			promises = append(promises, promise{"old", fact})
		}
	}
	for name, test := range map[string]struct {
		key    string
		value  any
		broken int
	}{
		"a failure becomes a success":  {"run1 succeeded", "True", 0},
		"a success becomes a failure":  {"run0 succeeded", "False", 1},
		"a finally task does not run":  {"run1/f#1 succeeded", nil, 1},
		"a step runs after a failure":  {"run1/a#1/second log", []any{}, 1},
		"a sibling task fails instead": {"run1/b#1 succeeded", "False", 0},
	} {
		after := maps.Clone(before)
		after[test.key] = test.value
		if got := brokenPromises(promises, after); len(got) != test.broken {
			t.Errorf("%s: got %q, want %d broken promises", name, got, test.broken)
		}
	}
	fixed := maps.Clone(before)
	fixed["run1/a#1 succeeded"], fixed["run1/a#1/second log"] = "True", []any{}
	if got := brokenPromises(promises, fixed); len(got) > 0 {
		t.Errorf("a step that runs because its TaskRun succeeds: got %q, want none", got)
	}
	if got := brokenPromises(promises, map[string]any{"created": false}); len(got) != 2 {
		t.Errorf("a rejected file: got %q, want both successes reported", got)
	}
}
