// Package golden compares a test's output with a file that holds the expected output. go test -update rewrites the files.
package golden

import (
	"flag"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

var update = flag.Bool("update", false, "rewrite the golden files") //nolint:gochecknoglobals // a test flag must exist before the tests start

// Updating reports whether the test runs with -update.
func Updating() bool { return *update }

// Compare fails the test unless the file holds exactly got.
func Compare(tb testing.TB, file, got string) {
	tb.Helper()
	if Updating() {
		if err := os.WriteFile(file, []byte(got), 0o600); err != nil {
			tb.Fatal(err)
		}
	}
	want, err := os.ReadFile(file)
	if err != nil {
		tb.Fatalf("%v (go test -update writes it)", err)
	}
	if diff := cmp.Diff(strings.Split(string(want), "\n"), strings.Split(got, "\n")); diff != "" {
		tb.Errorf("the output differs from %s, which go test -update rewrites (-want +got):\n%s", file, diff)
	}
}

// CompareList is Compare for a set of entries. The file has them in sorted order, one on each line.
func CompareList(tb testing.TB, file string, entries []string) {
	tb.Helper()
	sorted := slices.Compact(slices.Sorted(slices.Values(entries)))
	Compare(tb, file, strings.Join(sorted, "\n")+"\n")
}

// Run starts a subtest for each file NAME.yaml in dir. The subtest calls record with that file, and compares the returned text with NAME.golden.
func Run(t *testing.T, dir string, record func(t *testing.T, file string) string) {
	t.Helper()
	files, err := filepath.Glob(filepath.Join(dir, "*.yaml"))
	if err != nil || len(files) == 0 {
		t.Fatalf("looking for test cases in %s: found none, error %v", dir, err)
	}
	for _, file := range files {
		name := strings.TrimSuffix(file, ".yaml")
		t.Run(filepath.Base(name), func(t *testing.T) { Compare(t, name+".golden", record(t, file)) })
	}
}
