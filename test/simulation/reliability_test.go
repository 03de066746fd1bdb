package simulation

import (
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// faultRows returns the columns of each row of the fault table in README.md, by fault number.
func faultRows(t *testing.T) map[int][]string {
	t.Helper()
	page, err := os.ReadFile("README.md")
	if err != nil {
		t.Fatal(err)
	}
	rows := map[int][]string{}
	for _, row := range regexp.MustCompile(`(?m)^\| (\d+) \|(.*)\|$`).FindAllStringSubmatch(string(page), -1) {
		n, _ := strconv.Atoi(row[1])
		rows[n] = strings.Split(row[2], "|")
		if len(rows[n]) != 4 {
			t.Fatalf("row %d has %d columns", n, len(rows[n])+1)
		}
	}
	return rows
}

func TestReadmeListsEverySimulatedFault(t *testing.T) {
	rows := faultRows(t)
	code := regexp.MustCompile("`([^`]*)`")
	var named []string
	for n := 1; n <= 25; n++ {
		row, ok := rows[n]
		if !ok {
			t.Errorf("fault %d has no row", n)
			continue
		}
		for _, kind := range code.FindAllStringSubmatch(row[1], -1) {
			named = append(named, kind[1])
		}
		if strings.TrimSpace(row[1]) == "" && strings.TrimSpace(row[2]) == "0" {
			t.Errorf("fault %d has neither a simulated nor an end-to-end test", n)
		}
	}
	for _, kind := range FaultKinds() {
		if !slices.Contains(named, kind) {
			t.Errorf("README.md does not list the simulated fault %q", kind)
		}
	}
	for i, kind := range named {
		if !slices.Contains(FaultKinds(), kind) {
			t.Errorf("README.md lists the unknown fault %q", kind)
		}
		if slices.Contains(named[:i], kind) {
			t.Errorf("README.md lists %q twice", kind)
		}
	}
}

// Each line of scenarios.txt names an end-to-end scenario and the numbers of the faults that it covers.
func TestReadmeStatesCorrectNumberOfEndToEndScenariosForEachFault(t *testing.T) {
	list, err := os.ReadFile("../e2efaults/testdata/scenarios.txt")
	if err != nil {
		t.Fatal(err)
	}
	count := map[int]int{}
	for line := range strings.Lines(string(list)) {
		for _, word := range strings.Fields(strings.ReplaceAll(line, ",", " "))[1:] {
			n, err := strconv.Atoi(word)
			if err != nil {
				t.Fatalf("%q: %v", line, err)
			}
			count[n]++
		}
	}
	for n, row := range faultRows(t) {
		if told := strings.TrimSpace(row[2]); told != strconv.Itoa(count[n]) {
			t.Errorf("fault %d has %d scenarios, but README.md says %s", n, count[n], told)
		}
	}
}

func TestAllowlistOfChangedRunOutcomesHasAtMostTenEntriesEachWithAReason(t *testing.T) {
	if n := len(exceptions()); n > 10 {
		t.Errorf("got %d exceptions to the fault-free outcomes, want at most 10", n)
	}
	for _, x := range exceptions() {
		if x.because == "" || !slices.ContainsFunc(Workloads(), func(w Workload) bool { return w.Name == x.workload }) {
			t.Errorf("%+v has no reason, or no workload", x)
		}
	}
}

func TestDocsStateCorrectNumberOfSimulationWorkloads(t *testing.T) {
	raw, err := os.ReadFile("../../docs/contribute/reliability.md")
	if err != nil {
		t.Fatal(err)
	}
	got := regexp.MustCompile(`(\d+)\s+workloads`).FindSubmatch(raw)
	if want := strconv.Itoa(len(Workloads())); got == nil || string(got[1]) != want {
		t.Errorf("reliability.md says %q, want %s workloads", got, want)
	}
}
