package parity_test

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// A recording maps each YAML input file to its outcomes on an earlier Millrace release, such as "run0 succeeded". The code also calls an outcome a fact.
// On disk, each line has the form "FILE: OUTCOME, OUTCOME".
type recording map[string][]string

// releases returns the commit IDs of earlier releases, from the Makefile's RELEASE_COMMITS variable.
func releases(t *testing.T) []string {
	t.Helper()
	text, err := os.ReadFile(fromRoot("Makefile"))
	check(t, err)
	match := regexp.MustCompile(`(?m)^RELEASE_COMMITS := (.+)$`).FindSubmatch(text)
	if match == nil {
		t.Fatal("the Makefile does not set RELEASE_COMMITS")
	}
	return strings.Fields(string(match[1]))
}

func recordingPath(release string) string { return "releases/" + release + ".txt" }

// readLines returns a file's lines, with comments removed. It returns no lines if the file does not exist.
func readLines(t *testing.T, path string) []string {
	t.Helper()
	text, err := os.ReadFile(path)
	if !errors.Is(err, fs.ErrNotExist) {
		check(t, err)
	}
	return slices.DeleteFunc(strings.Split(string(text), "\n"), func(line string) bool { return line == "" || line[0] == '#' })
}

func loadRecording(t *testing.T, release string) recording {
	t.Helper()
	recorded := recording{}
	for _, line := range readLines(t, recordingPath(release)) {
		file, facts, _ := strings.Cut(line, ": ")
		recorded[file] = strings.Split(facts, ", ")
	}
	return recorded
}

// parentPath drops the last element of a path such as "run0/build". It returns "" for a path with one element.
func parentPath(path string) string { return path[:max(strings.LastIndex(path, "/"), 0)] }

// factsOf summarizes how the runs in one input file ended, as short strings such as "run0 succeeded". The last one counts the TaskRuns: "TaskRuns 3".
func factsOf(values map[string]any) (facts []string) {
	if values["created"] == false {
		return []string{"rejected"}
	}
	taskRuns := 0
	for _, key := range slices.Sorted(maps.Keys(values)) {
		path, property, _ := strings.Cut(key, " ")
		parent := parentPath(path)
		switch value := values[key]; {
		case property == "retries":
			taskRuns++
		case property == "succeeded" && value == "True" && (parent == "" || values[path+" finally"] == true):
			facts = append(facts, path+" succeeded")
		case property == "succeeded" && value == "False" && parent == "":
			facts = append(facts, fmt.Sprintf("%s failed (%s)", path, values[path+" reason"]))
		case property == "succeeded" && parent == "":
			facts = append(facts, path+" unfinished")
		case property == "skipped" && value == true && values[parent+" succeeded"] == "False":
			facts = append(facts, path+" skipped")
		}
	}
	return append(facts, fmt.Sprint("TaskRuns ", taskRuns))
}

// A promise is an outcome recorded on an earlier release, such as "run0 succeeded", that this version must reproduce.
type promise struct{ release, fact string }

func isPromise(fact string) bool {
	return strings.HasSuffix(fact, " succeeded") || strings.HasSuffix(fact, " skipped")
}

// run returns the top-level run that the recorded outcome is about, such as "run0" for "run0/build succeeded".
func (p promise) run() string { return p.fact[:strings.IndexAny(p.fact, "/ ")] }

// loadWrong reads wrong.txt, which lists the outcomes of earlier releases that were bugs and need not be reproduced.
// The returned keys have the form "FILE: OUTCOME". Indented lines in wrong.txt explain the bugs.
func loadWrong(t *testing.T) map[string]bool {
	t.Helper()
	wrong, unexplained := map[string]bool{}, ""
	for _, line := range readLines(t, "releases/wrong.txt") {
		if unexplained = ""; line[0] == ' ' {
			continue
		}
		file, facts, _ := strings.Cut(line, ": ")
		for fact := range strings.SplitSeq(facts, ", ") {
			wrong[file+": "+fact], unexplained = true, file
		}
	}
	if unexplained != "" {
		t.Fatalf("releases/wrong.txt: %s: add an indented line that says why the release was wrong", unexplained)
	}
	return wrong
}

// loadPromises returns the outcomes of earlier releases that this version must reproduce, by input file.
func loadPromises(t *testing.T) map[string][]promise {
	t.Helper()
	promises, wrong := map[string][]promise{}, loadWrong(t)
	for _, release := range releases(t) {
		for file, facts := range loadRecording(t, release) {
			for _, fact := range facts {
				if isPromise(fact) && !wrong[file+": "+fact] {
					promises[file] = append(promises[file], promise{release, fact})
				}
			}
		}
	}
	return promises
}

// brokenPromises returns a message for each promise that this version did not reproduce. The argument values holds the outcome on this version.
func brokenPromises(promises []promise, values map[string]any) (problems []string) {
	for _, p := range promises {
		path, property, _ := strings.Cut(p.fact, " ")
		// The promise "skipped" means that the earlier release skipped a step in a failed TaskRun. If the step now runs, the TaskRun must now succeed.
		ranAfterFailure := values[path+" log"] != nil && values[parentPath(path)+" succeeded"] != "True"
		if property == "succeeded" && values[p.fact] != "True" || property == "skipped" && ranAfterFailure {
			problems = append(problems, fmt.Sprintf("on release %s, %s; now: %s", p.release, p.fact, strings.Join(factsOf(values), ", ")))
		}
	}
	return problems
}

func TestEveryYAMLInputHasARecordedOutcomeForEveryRelease(t *testing.T) {
	inputs := repositoryInputs(t)
	slices.Sort(inputs)
	for _, release := range releases(t) {
		if diff := cmp.Diff(inputs, slices.Sorted(maps.Keys(loadRecording(t, release)))); diff != "" {
			t.Errorf("%s is out of date; run make record-releases (-inputs +recorded):\n%s", recordingPath(release), diff)
		}
	}
}

func TestListOfBugsInEarlierReleasesHasNoStaleEntries(t *testing.T) {
	unused := loadWrong(t)
	for _, release := range releases(t) {
		for file, facts := range loadRecording(t, release) {
			for _, fact := range slices.DeleteFunc(facts, func(fact string) bool { return !isPromise(fact) && !strings.HasPrefix(fact, "TaskRuns ") }) {
				delete(unused, file+": "+fact)
			}
		}
	}
	for entry := range unused {
		t.Errorf("releases/wrong.txt lists %q, which no release promised; remove it", entry)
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
