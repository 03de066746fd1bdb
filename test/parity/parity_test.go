//go:build e2e

package parity_test

import (
	"encoding/json"
	"flag"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

var (
	dirs = flag.String("dirs", "", "space-separated folders that have an expected.json (default: this repository's inputs)")
	only = flag.String("only", "", "run only the files whose path matches this regular expression")
)

// TestRecordedOutcomes runs each input once, and compares its outcome with expected.json and with
// what the releases did.
func TestRecordedOutcomes(t *testing.T) {
	client := newClient(t)
	expected, promises := loadExpected(t), map[string][]promise{}
	if *dirs == "" {
		promises = loadPromises(t)
	}
	files := slices.Concat(slices.Collect(maps.Keys(expected)), slices.Collect(maps.Keys(promises)))
	slices.Sort(files)
	for _, file := range selected(t, slices.Compact(files)) {
		t.Run(file, func(t *testing.T) {
			t.Parallel()
			e := newExecution(t, client, file)
			defer e.deleteNamespace(t)
			if err := e.create(t); err != nil {
				t.Log(err) // a failure only if the file must be accepted, which is checked below
			}
			awaited := e.created
			if expected[file] == nil { // the file's other runs may wait for a user
				awaited = slices.DeleteFunc(slices.Clone(awaited), func(r createdRun) bool {
					return !slices.ContainsFunc(promises[file], func(p promise) bool { return p.run() == r.path })
				})
			}
			if err := e.await(t, awaited); err != nil {
				t.Errorf("runs did not complete: %v", err)
			}
			got := e.outcome(t, expected[file])
			for key, want := range expected[file] {
				if diff := cmp.Diff(want, got[key]); diff != "" {
					t.Errorf("%s (-recorded +got):\n%s", key, diff)
				}
			}
			for _, problem := range brokenPromises(promises[file], got) {
				t.Error(problem)
			}
		})
	}
}

// loadExpected returns the recorded values by file. A file in this repository is named by its
// path from the root.
func loadExpected(t *testing.T) map[string]map[string]any {
	t.Helper()
	folders := strings.Fields(*dirs)
	if *dirs == "" {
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
		} else if *dirs == "" {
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
