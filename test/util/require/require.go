// Package require holds the setup steps and checks that many tests share. Each function stops the test if it fails.
package require

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// NoError stops the test if err is not nil.
func NoError(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}

// ReadFile returns a file's content.
func ReadFile(tb testing.TB, name string) string {
	tb.Helper()
	content, err := os.ReadFile(name)
	NoError(tb, err)
	return string(content)
}

// WriteFile writes a file with the mode 0644, and creates its directory if necessary.
func WriteFile(tb testing.TB, name, content string) {
	tb.Helper()
	NoError(tb, os.MkdirAll(filepath.Dir(name), 0o755))
	NoError(tb, os.WriteFile(name, []byte(content), 0o644))
}

// TempFile writes a file into a new temporary directory, and returns its path.
func TempFile(tb testing.TB, name, content string) string {
	tb.Helper()
	path := filepath.Join(tb.TempDir(), name)
	WriteFile(tb, path, content)
	return path
}

// Equal stops the test if got differs from want, and prints the difference.
func Equal[T any](tb testing.TB, got, want T, options ...cmp.Option) {
	tb.Helper()
	if diff := cmp.Diff(want, got, options...); diff != "" {
		tb.Fatalf("unexpected value (-want +got):\n%s", diff)
	}
}

// Contains stops the test if text lacks one of the parts.
func Contains(tb testing.TB, text string, parts ...string) {
	tb.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			tb.Fatalf("%q is missing from:\n%s", part, text)
		}
	}
}
