package main

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func someResults() []result {
	return []result{
		{"taskruns-few", "1,000 TaskRuns", 2, 61, numbers{
			"rate": 41.27, "cpu": 3, "rss-peak": 70 << 20, "requests-post": 12345, "wait-p50": 0.0001, "wait-p99": 10,
		}},
		{"completed", "50,000 completed", 2, 59, numbers{"cpu": 123.4, "rss-rest": 161 << 20, "after-stop": 4.2}},
	}
}

func TestResultsTableColumnsAreAligned(t *testing.T) {
	got := cells(someResults(), rows()).String()
	want := strings.TrimPrefix(`
                            1,000 TaskRuns  50,000 completed  target
TaskRuns per second                   41.3                 –  ≥ 30       met
Controller CPU time                    3 s             123 s
Peak memory                         70 MiB                 –
POST requests                       12,345                 –
TaskRun queue wait, p50           ≤ 100 µs                 –
… p99                               ≤ 10 s                 –
Idle memory                              –           161 MiB  ≤ 160 MiB  missed
Cold restart after SIGTERM               –             4.2 s  ≤ 5 s      met
`, "\n")
	if got != want {
		t.Errorf("the table is\n%s", got)
	}
}

func TestSavingOneBenchmarkResultKeepsOtherSavedResults(t *testing.T) {
	path, page := filepath.Join(t.TempDir(), "results.json"), filepath.Join(t.TempDir(), "page.md")
	if err := os.WriteFile(page, []byte("before\n"+beginTable+"\nstale\n"+endTable+"\nbehind\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	o := options{results: path, page: page}
	if err := report(io.Discard, o, someResults()); err != nil {
		t.Fatal(err)
	}
	again := []result{{"taskruns-few", "1,000 TaskRuns", 2, 62, numbers{"rate": 29}}}
	if err := report(io.Discard, o, again); err != nil {
		t.Fatal(err)
	}
	all, err := readResults(path)
	if err != nil || len(all) != 2 || all[0].Numbers["rate"] != 29 || all[1].Numbers["after-stop"] != 4.2 {
		t.Errorf("%+v, %v", all, err)
	}
	text, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	for _, line := range []string{
		"before\n", "\nMeasured on 2 cores, in 3 minutes.\n", "| TaskRuns per second | 29 | – |\n",
		"| --- | --: | --: |\n", "\nbehind\n",
	} {
		if !strings.Contains(string(text), line) {
			t.Errorf("the page has no line %q:\n%s", line, text)
		}
	}
	if strings.Contains(string(text), "stale") {
		t.Error("the old table is still there")
	}
}

func TestDocumentedTableMatchesRecordedResults(t *testing.T) {
	all, err := readResults("results.json")
	if err != nil {
		t.Fatal(err)
	}
	page, err := os.ReadFile("../../bench/README.md")
	if err != nil {
		t.Fatal(err)
	}
	want, err := withTable(page, all)
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(page, want) {
		t.Error("bench/README.md differs from results.json; make bench WHAT=scale WRITE=1 writes both")
	}
	other, err := withTable(page, someResults())
	if err != nil || !bytes.Contains(other, []byte("| Idle memory | – | 161 MiB |")) {
		t.Errorf("withTable did not write the new results to the page: %v", err)
	}
	if back, err := withTable(other, all); err != nil || !bytes.Equal(back, page) {
		t.Errorf("writing the original results did not restore the page: %v", err)
	}
}
