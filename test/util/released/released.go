// Package released compares the program's flags, config keys, routes, metrics and chart values with
// those of past releases, stored under lists/. A list has one entry on each line, and a
// comment names the release that added the entries below it.
package released

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

const lists = "test/util/released/lists"

// Check fails the test if the program's current entries differ from the named list of released ones.
// With UPDATE=1, Check appends new entries to the list instead. It never removes an entry.
func Check(t *testing.T, name string, current []string) {
	t.Helper()
	list := filepath.Join(lists, name+".txt")
	path := filepath.Join(moduleRoot(t), list)
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	removed, added := compare(string(text), current)
	for _, entry := range removed {
		t.Errorf("%s lists %s, which was removed or changed; keep it working beside its replacement", list, entry)
	}
	if len(added) == 0 {
		return
	}
	entries := strings.Join(added, "\n") + "\n"
	if os.Getenv("UPDATE") == "" {
		t.Errorf("%s lacks these entries; run make interfaces UPDATE=1 to add them:\n%s", list, entries)
	} else if err := os.WriteFile(path, append(text, entries...), 0o644); err != nil {
		t.Fatal(err)
	}
}

// compare returns the released entries that the program no longer has, each with its release, and the entries that are new.
func compare(list string, current []string) (removed, added []string) {
	added = slices.Compact(slices.Sorted(slices.Values(current)))
	release := ""
	for line := range strings.Lines(list) {
		entry := strings.TrimSpace(line)
		if comment, ok := strings.CutPrefix(entry, "# "); ok {
			release = comment
		} else if i, found := slices.BinarySearch(added, entry); found {
			added = slices.Delete(added, i, i+1)
		} else if entry != "" {
			removed = append(removed, fmt.Sprintf("%q (%s)", entry, release))
		}
	}
	return removed, added
}

func moduleRoot(t *testing.T) string {
	t.Helper()
	dir, err := os.Getwd()
	for ; err == nil && dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, lists)); err == nil {
			return dir
		}
	}
	t.Fatalf("cannot find %s above the working directory (error: %v)", lists, err)
	return ""
}
