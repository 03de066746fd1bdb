package parity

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
)

// A recording maps each YAML input file to its outcomes on the latest Millrace release, such as "run0 succeeded". The code also calls an outcome a fact.
// On disk, each line has the form "FILE: OUTCOME, OUTCOME".
type recording map[string][]string

// releases returns the commit IDs of all releases, oldest first, from the Makefile's RELEASE_COMMITS variable.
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

func latestRelease(t *testing.T) string {
	t.Helper()
	all := releases(t)
	return all[len(all)-1]
}

// recordingPath has the release in its name, so that the tests fail after a new release until its outcomes are recorded.
func recordingPath(t *testing.T) string {
	t.Helper()
	return fromRoot("test/parity/testdata/outcomes-" + latestRelease(t) + ".txt")
}

// readLines returns a file's lines, with comments removed. It returns no lines if the file does not exist.
func readLines(t *testing.T, path string) []string {
	t.Helper()
	text, err := os.ReadFile(path)
	if !errors.Is(err, fs.ErrNotExist) {
		check(t, err)
	}
	return slices.DeleteFunc(strings.Split(string(text), "\n"), func(line string) bool { return line == "" || line[0] == '#' })
}

// readLists reads a file whose lines have the form "FILE: ITEM, ITEM".
func readLists(t *testing.T, path string) map[string][]string {
	t.Helper()
	lists := map[string][]string{}
	for _, line := range readLines(t, path) {
		file, items, _ := strings.Cut(line, ": ")
		lists[file] = strings.Split(items, ", ")
	}
	return lists
}

func loadRecording(t *testing.T) recording {
	t.Helper()
	return readLists(t, recordingPath(t))
}

// loadUpgradeExceptions returns, by input file, the older releases on which the input does not have its recorded outcome.
func loadUpgradeExceptions(t *testing.T) map[string][]string {
	t.Helper()
	return readLists(t, fromRoot("test/parity/testdata/upgrade-exceptions.txt"))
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

// loadWrong reads wrong-outcomes.txt, which lists the recorded outcomes that were bugs and need not be reproduced.
// The returned keys have the form "FILE: OUTCOME". Indented lines in the file explain the bugs.
func loadWrong(t *testing.T) map[string]bool {
	t.Helper()
	wrong, unexplained := map[string]bool{}, ""
	for _, line := range readLines(t, fromRoot("test/parity/testdata/wrong-outcomes.txt")) {
		if unexplained = ""; line[0] == ' ' {
			continue
		}
		file, facts, _ := strings.Cut(line, ": ")
		for fact := range strings.SplitSeq(facts, ", ") {
			wrong[file+": "+fact], unexplained = true, file
		}
	}
	if unexplained != "" {
		t.Fatalf("wrong-outcomes.txt: %s: add an indented line that says why the release was wrong", unexplained)
	}
	return wrong
}

// loadPromises returns the outcomes of the latest release that this version must reproduce, by input file.
func loadPromises(t *testing.T) map[string][]promise {
	t.Helper()
	promises := map[string][]promise{}
	release, wrong := latestRelease(t), loadWrong(t)
	for file, facts := range loadRecording(t) {
		for _, fact := range facts {
			if isPromise(fact) && !wrong[file+": "+fact] {
				promises[file] = append(promises[file], promise{release, fact})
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
