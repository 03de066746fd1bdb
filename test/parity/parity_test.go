//go:build e2e

package parity_test

import (
	"encoding/json"
	"flag"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"millrace/test/differential"
)

// alphaInputs is the folder of YAML files that need alpha feature flags.
const alphaInputs = "test/parity/alpha"

var (
	dirs = flag.String("dirs", "", "space-separated folders that have an expected.json (default: this repository's inputs)")
	all  = flag.Bool("all", false, "run this repository's inputs as well as those of -dirs")
	only = flag.String("only", "", "run only the files whose path matches this regular expression")
)

// Each input runs once. Its outcome is compared with expected.json and with the recorded outcomes of earlier releases.
func TestRunsMatchRecordedOutcomes(t *testing.T) {
	client := newClient(t)
	requireWebhooks(t, client)
	expected, promises := loadExpected(t), map[string][]promise{}
	if usesRepository() {
		promises = loadPromises(t)
	}
	files := slices.Concat(slices.Collect(maps.Keys(expected)), slices.Collect(maps.Keys(promises)))
	slices.Sort(files)
	byProfile := map[differential.Profile][]string{}
	for _, file := range selected(t, slices.Compact(files)) {
		p := selectedProfile(t)
		if filepath.Dir(file) == alphaInputs {
			p = differential.Alpha
		}
		byProfile[p] = append(byProfile[p], file)
	}
	for _, p := range slices.Sorted(maps.Keys(byProfile)) {
		t.Run(string(p), func(t *testing.T) {
			setFeatureFlags(t, client, p.FeatureFlags())
			for _, copies := range groupByContent(t, byProfile[p]) {
				t.Run(copies[0], func(t *testing.T) {
					if !racesATimeout(t, copies[0], expected[copies[0]]) {
						t.Parallel()
					}
					checkOutcome(t, client, copies, expected, promises)
				})
			}
		})
	}
}

var tightTimeout = regexp.MustCompile(`\b(timeout|pipeline|tasks|finally): *["']?([1-9]\d?s|1m|(1\d\ds|2m)\b(?s:.*)\bsidecars)\b`)

// racesATimeout reports whether a file's first run must succeed in under 100 s, or 200 s with sidecars. Such a file runs
// alone, because its pods would otherwise spend that time waiting for the kubelet to start those of the other files.
func racesATimeout(t *testing.T, file string, want map[string]any) bool {
	t.Helper()
	text, err := os.ReadFile(fromRoot(file))
	check(t, err)
	return tightTimeout.Match(text) && want["run0 succeeded"] == "True"
}

// checkOutcome takes a group of identical YAML files and runs only the first. It compares the outcome with the expected outcome of every file in the group.
func checkOutcome(t *testing.T, client cluster, copies []string, expected map[string]map[string]any, promises map[string][]promise) {
	t.Helper()
	want, promised := map[string]any{}, []promise{}
	for _, file := range copies {
		maps.Copy(want, expected[file])
		promised = append(promised, promises[file]...)
	}
	e := newExecution(t, client, copies[0])
	defer e.cleanUp(t)
	if err := e.create(t); err != nil {
		t.Log(err) // a rejection may be the expected outcome; if it is not, the comparison below fails the test
	}
	awaited := e.created
	if len(want) == 0 { // wait only for runs with a recorded outcome to check, because the others may need user action
		awaited = slices.DeleteFunc(slices.Clone(awaited), func(r createdRun) bool {
			return !slices.ContainsFunc(promised, func(p promise) bool { return p.run() == r.path })
		})
	}
	if err := e.await(t, awaited); err != nil {
		t.Errorf("runs did not complete: %v", err)
	}
	got := e.outcome(t, want)
	for _, file := range copies {
		for key, want := range expected[file] {
			if diff := cmp.Diff(want, got[key]); diff != "" {
				t.Errorf("%s: %s (-recorded +got):\n%s", file, key, diff)
			}
		}
	}
	for _, problem := range brokenPromises(promised, got) {
		t.Error(problem)
	}
}

func usesRepository() bool { return *dirs == "" || *all }

// groupByContent groups the files that differ at most in their opening comment, so that they run only once.
func groupByContent(t *testing.T, files []string) (groups [][]string) {
	t.Helper()
	indexes := map[string]int{}
	for _, file := range files {
		text, err := os.ReadFile(fromRoot(file))
		check(t, err)
		content := fmt.Sprint(isLax(text), openingComment.ReplaceAllString(string(text), ""))
		i, seen := indexes[content]
		if !seen {
			i, groups = len(groups), append(groups, nil)
		}
		indexes[content], groups[i] = i, append(groups[i], file)
	}
	return groups
}

// loadExpected returns the expected outcome of each input file. Files in this repository are keyed by their path
// relative to the repository root.
func loadExpected(t *testing.T) map[string]map[string]any {
	t.Helper()
	folders := strings.Fields(*dirs)
	if usesRepository() {
		recordings, err := filepath.Glob("*/expected.json")
		check(t, err)
		for _, recording := range recordings {
			folders = append(folders, filepath.Join("test/parity", filepath.Dir(recording)))
		}
	}
	expected := map[string]map[string]any{}
	for _, folder := range folders {
		for name, values := range readValues(t, fromRoot(filepath.Join(folder, "expected.json"))) {
			expected[filepath.Join(folder, name)] = values
		}
	}
	for file, values := range readValues(t, "differences.json") {
		if expected[file] != nil {
			maps.Copy(expected[file], values)
		} else if usesRepository() {
			t.Errorf("differences.json lists %s, which no expected.json has; remove it", file)
		}
	}
	return expected
}

func readValues(t *testing.T, path string) (byFile map[string]map[string]any) {
	t.Helper()
	raw, err := os.ReadFile(path)
	check(t, err)
	check(t, json.Unmarshal(raw, &byFile))
	return byFile
}

// selected returns the files that match -only, and fails the test if there are none.
func selected(t *testing.T, files []string) []string {
	t.Helper()
	pattern, err := regexp.Compile(*only)
	check(t, err)
	files = slices.DeleteFunc(slices.Clone(files), func(file string) bool { return !pattern.MatchString(file) })
	if len(files) == 0 {
		t.Fatalf("no input matches %q", *only)
	}
	return files
}
