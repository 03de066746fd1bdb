package main

import (
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

func totals(values ...float64) (samples []sample) {
	for _, v := range values {
		samples = append(samples, sample{total: v})
	}
	return samples
}

func TestSavingOneBenchmarkResultKeepsOtherSavedResults(t *testing.T) {
	path, page := filepath.Join(t.TempDir(), "results.json"), filepath.Join(t.TempDir(), "page.md")
	for file, content := range map[string]string{path: "[]", page: beginTables + endTables} {
		if err := os.WriteFile(file, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, measured := range [][]result{
		{{"B", "noop", 2, map[string][]sample{bare: totals(9), current: totals(9)}, ""},
			{"B", "chain", 2, map[string][]sample{bare: totals(8), released: totals(10), current: totals(9), prestart: totals(7)}, ""}},
		{{"A", "pull", 2, map[string][]sample{tekton: totals(40), released: totals(20), current: totals(19), prestart: totals(6)}, "v1.2.3"},
			{"A", "etcd", 2, map[string][]sample{current: {{total: 501, "pods": 300, "taskruns": 150, "other": 51}}}, ""}},
		{{"B", "noop", 2, map[string][]sample{bare: totals(2), current: totals(9, 2.5, 1)}, ""}},
	} {
		if err := save(path, page, measured); err != nil {
			t.Fatal(err)
		}
	}
	got, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{
		"| `noop`, s | 2.00 (1) | – | 2.50 (3) | – |",
		"| `pull`, s | – | 40.0 (1) | 19.0 (1) | 6.0 (1) |",
		"| `etcd`, KB for pods | – | – | 300 | – |",
		"| A | Bare pods | Tekton v1.2.3 | Millrace | With prestart |",
	} {
		if !strings.Contains(string(got), want+"\n") {
			t.Errorf("no line %q in:\n%s", want, got)
		}
	}
	if strings.Contains(string(got), "Target") || strings.Contains(string(got), released) {
		t.Errorf("the page has targets or an earlier release:\n%s", got)
	}
	all, err := readResults(path)
	if err != nil {
		t.Fatal(err)
	}
	printed := printedColumns(all)
	for _, want := range []string{
		"`pull`, s | – | 40.0 (1) | 20.0 (1) | 19.0 (1) | 6.0 (1)",
		"Target | A | B",
		"`noop` ≤ 0.3 s above a bare pod | – | +0.50 s, missed",
		"`chain` ≤ 0.3 s per task above bare pods | – | +0.20 s, met",
		"`chain` with prestart ≤ 0.6 of 0.2.0 | – | 0.70, missed",
		"`pull` with prestart ≤ 0.35 of 0.2.0 | 0.30, met | –",
		"`etcd` ≤ 500 KB | 501 KB, missed | –",
	} {
		if !strings.Contains(printed, want+"\n") {
			t.Errorf("no line %q in:\n%s", want, printed)
		}
	}
}

// printedColumns returns the terminal's report with a bar between its columns.
func printedColumns(all []result) string {
	return regexp.MustCompile(`  +`).ReplaceAllString(text(all), " | ")
}

func TestPrestartIsComparedWithThisCheckoutIfTheReleaseIsLeftOut(t *testing.T) {
	got := printedColumns([]result{{Cluster: "A", Workload: "chain", Samples: map[string][]sample{current: totals(8), prestart: totals(4)}}})
	if want := "`chain` with prestart ≤ 0.6 of Millrace | 0.50, met\n"; !strings.Contains(got, want) || strings.Contains(got, released) {
		t.Errorf("want %q and no %s in:\n%s", want, released, got)
	}
}

func TestPublishedWorkloadsHaveFiveSamples(t *testing.T) {
	args := []string{"-current=c", "-results=r", "-write-docs=d"}
	o, err := parse(args)
	if err != nil {
		t.Fatal(err)
	}
	for _, w := range o.workloads {
		if w.turns != 5 {
			t.Errorf("%s takes %d samples, want 5", w.name, w.turns)
		}
	}
	if _, err := parse(append(args, "-rounds=4")); err == nil {
		t.Error("got no error for publishing four samples")
	}
}

func TestDocumentedTablesMatchRecordedResults(t *testing.T) {
	all, err := readResults("results.json")
	if err != nil {
		t.Fatal(err)
	}
	page, err := os.ReadFile("../../../bench/README.md")
	if err != nil {
		t.Fatal(err)
	}
	if want, err := withTables(page, all); err != nil || string(page) != string(want) {
		t.Errorf("bench/README.md differs from results.json (%v); make bench WHAT=pipeline WRITE=1 writes both", err)
	}
}

func TestEtcdWriteTotalCountsOnlyPutsUpToTheGivenRevision(t *testing.T) {
	event := func(kind, key string, size int, revision string) object {
		return object{"type": kind, "kv": object{"key": []byte(key), "value": make([]byte, size-len(key)), "mod_revision": revision}}
	}
	var history strings.Builder
	for _, events := range [][]object{
		nil, // etcd's first response confirms the watch and has no events
		{event("", "/registry/pods/n/a", 1000, "2"), event("", "/registry/tekton.dev/taskruns/n/a", 2000, "3")},
		{event("DELETE", "/registry/pods/n/a", 1000, "4"), event("", "/registry/events/n/a", 500, "5"), event("", "/registry/pods/n/b", 1000, "6")},
	} {
		if err := json.NewEncoder(&history).Encode(object{"result": object{"events": events}}); err != nil {
			t.Fatal(err)
		}
	}
	got, err := sumWrites(strings.NewReader(history.String()), 5)
	if want := (sample{total: 3.5, "pods": 1, "taskruns": 2, "other": 0.5}); err != nil || !maps.Equal(got, want) {
		t.Errorf("got %v, %v; want %v", got, err, want)
	}
	if got, err := sumWrites(strings.NewReader(history.String()), 7); err == nil {
		t.Errorf("a truncated history gave %v, want an error", got)
	}
}
