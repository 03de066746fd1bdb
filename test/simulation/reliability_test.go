package simulation

import (
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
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

// In a row that faultRows returns, these columns list the simulated faults and the end-to-end scenarios.
const simulatedColumn, realColumn = 1, 2

// checkColumn checks that a column of the fault table lists each wanted name once, and no other name.
func checkColumn(t *testing.T, column int, want []string) {
	t.Helper()
	var listed []string
	for _, row := range faultRows(t) {
		for _, name := range regexp.MustCompile("`([^`]*)`").FindAllStringSubmatch(row[column], -1) {
			listed = append(listed, name[1])
		}
	}
	if diff := cmp.Diff(slices.Sorted(slices.Values(want)), slices.Sorted(slices.Values(listed))); diff != "" {
		t.Errorf("the fault table in README.md differs from the code (-code +README.md):\n%s", diff)
	}
}

func TestReadmeListsEverySimulatedFault(t *testing.T) {
	checkColumn(t, simulatedColumn, FaultKinds())
}

// The test reads the scenarios from their source file, because only a build with the tag e2e contains them.
func TestReadmeListsEveryEndToEndScenario(t *testing.T) {
	source, err := os.ReadFile("../e2efaults/scenarios_test.go")
	if err != nil {
		t.Fatal(err)
	}
	var scenarios []string
	for _, name := range regexp.MustCompile(`(?m)^\t\{"([^"]+)",`).FindAllSubmatch(source, -1) {
		scenarios = append(scenarios, string(name[1]))
	}
	checkColumn(t, realColumn, scenarios)
}

func TestEveryFaultInTheReadmeIsInjected(t *testing.T) {
	rows := faultRows(t)
	for n := 1; n <= 25; n++ {
		if row, ok := rows[n]; !ok || strings.TrimSpace(row[simulatedColumn]+row[realColumn]) == "" {
			t.Errorf("fault %d has the row %q, want a simulated fault or an end-to-end scenario", n, row)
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
