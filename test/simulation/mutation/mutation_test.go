package mutation

import (
	"bytes"
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"millrace/test/simulation"
)

var update = flag.Bool("update", false, "rewrite testdata/caught.golden")

const root = "../../.." // the module root

// selectionEnv selects the mutations to run: "all", or names separated by spaces. The default is
// the first four.
const selectionEnv = "PLANTED"

// buildMutatedBinary builds the test binary of package main with every mutation compiled in.
func buildMutatedBinary(t *testing.T) string {
	t.Helper()
	dir := t.TempDir()
	module, err := filepath.Abs(root)
	if err != nil {
		t.Fatal(err)
	}
	overlay, err := Overlay(module, dir, Mutations())
	if err != nil {
		t.Fatal(err)
	}
	binary := filepath.Join(dir, "planted.test")
	cmd := exec.Command("go", "test", "-c", "-overlay", overlay, "-o", binary, ".")
	cmd.Dir, cmd.Env = module, append(os.Environ(), "CGO_ENABLED=0")
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%.20000s", err, out)
	}
	return binary
}

// A workerTask lists the simulations for a child process to run, and names the invariant whose first violation stops the process.
type workerTask struct {
	Plans []simulation.Plan
	Until string
}

// A planResult holds the invariant violations that a child process found in one simulation.
type planResult struct {
	Plan       string
	Violations []simulation.Violation
}

// runPlans runs simulations in a child process with the named mutation active. An empty name activates no mutation.
func runPlans(t *testing.T, binary, name string, task workerTask) []planResult {
	t.Helper()
	file := filepath.Join(t.TempDir(), "task")
	raw, err := json.Marshal(task)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(file, raw, 0o600); err != nil {
		t.Fatal(err)
	}
	cmd := exec.Command(binary, "-test.run=^TestMutationWorkerProcess$", "-test.timeout=15m")
	cmd.Dir = root
	cmd.Env = append(os.Environ(), "GOMAXPROCS=1", "PLANTED_TASK="+file, EnvVar+"="+name)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Errorf("%s: %v\n%.5000s", name, err, out)
		return nil
	}
	raw, err = os.ReadFile(file + ".told")
	if err != nil {
		t.Fatal(err)
	}
	var results []planResult
	if err := json.Unmarshal(raw, &results); err != nil {
		t.Fatal(err)
	}
	return results
}

func (r planResult) violates(invariant string) bool {
	return slices.ContainsFunc(r.Violations, func(v simulation.Violation) bool { return v.Invariant == invariant })
}

func (r planResult) String() string {
	var out strings.Builder
	fmt.Fprintf(&out, "  %s\n", r.Plan)
	for _, v := range r.Violations[:min(len(r.Violations), 5)] {
		fmt.Fprintf(&out, "    %s after %s: %.300s\n", v.Invariant, v.At, v.Message)
	}
	return out.String()
}

func selectedMutations() []Mutation {
	all, want := Mutations(), os.Getenv(selectionEnv)
	switch want {
	case "all":
		return all
	case "":
		return all[:4]
	default:
		return slices.DeleteFunc(all, func(m Mutation) bool { return !slices.Contains(strings.Fields(want), m.Name) })
	}
}

func TestEachMutationIsCaught(t *testing.T) {
	start := time.Now()
	mutations := selectedMutations()
	binary := buildMutatedBinary(t)
	built := time.Since(start)
	queue := make(chan func(), len(mutations)+1)
	queue <- func() { runControl(t, binary, distinctPlans(mutations)) }
	caught := make([]bool, len(mutations))
	for i, m := range mutations {
		queue <- func() { caught[i] = isCaught(t, binary, m) }
	}
	close(queue)
	var children sync.WaitGroup
	for range runtime.NumCPU() {
		children.Go(func() {
			for job := range queue {
				job()
			}
		})
	}
	children.Wait()
	missed := 0
	for _, ok := range caught {
		if !ok {
			missed++
		}
	}
	fmt.Printf("planted=%d caught=%d missed=%d build=%s all=%s\n",
		len(mutations), len(mutations)-missed, missed, built.Round(time.Second), time.Since(start).Round(time.Second))
}

// runControl checks that the simulations violate no invariant while no mutation is active.
func runControl(t *testing.T, binary string, all []simulation.Plan) {
	t.Helper()
	for _, result := range runPlans(t, binary, "", workerTask{Plans: all}) {
		if len(result.Violations) > 0 {
			t.Errorf("with no mutation active:\n%s", result)
		}
	}
}

func isCaught(t *testing.T, binary string, m Mutation) bool {
	t.Helper()
	results := runPlans(t, binary, m.Name, workerTask{Plans: m.Plans, Until: m.CaughtBy})
	if len(results) > 0 && results[len(results)-1].violates(m.CaughtBy) {
		if testing.Verbose() {
			fmt.Printf("%-24s %-4s plan %d of %d, %d violations\n", m.Name, m.CaughtBy, len(results), len(m.Plans), len(results[len(results)-1].Violations))
		}
		return true
	}
	var text strings.Builder
	for _, result := range results {
		text.WriteString(result.String())
	}
	t.Errorf("%s (%s) is not caught by %s:\n%s", m.Name, m.Description, m.CaughtBy, text.String())
	return false
}

func TestTextReplacedByEachMutationOccursOnceInTheSource(t *testing.T) {
	names := map[string]bool{}
	for _, m := range Mutations() {
		if names[m.Name] || !strings.Contains(m.New, fmt.Sprintf("mutated(%q)", m.Name)) && !strings.Contains(m.New, fmt.Sprintf("mutatedAfter(%q", m.Name)) {
			t.Errorf("%s: the name is a duplicate, or New does not check it", m.Name)
		}
		names[m.Name] = true
	}
	if _, err := Overlay(root, t.TempDir(), Mutations()); err != nil {
		t.Error(err)
	}
	for _, wrong := range []Mutation{{Old: "no such text"}, {Old: "s"}} {
		wrong.Name, wrong.Dir = "wrong", "."
		if _, err := Overlay(root, t.TempDir(), []Mutation{wrong}); err == nil {
			t.Errorf("%q was accepted as old text, but does not occur exactly once", wrong.Old)
		}
	}
}

func TestDocsStateTheCurrentNumberOfMutations(t *testing.T) {
	raw, err := os.ReadFile(filepath.Join(root, "docs", "contribute", "reliability.md"))
	if err != nil {
		t.Fatal(err)
	}
	if link := fmt.Sprintf("[%d mutations]", len(Mutations())); !bytes.Contains(raw, []byte(link)) {
		t.Errorf("docs/contribute/reliability.md does not contain %s", link)
	}
}

// testdata/caught.golden must list the current mutations, because docs/contribute/reliability.md links to it.
func TestGoldenFileListsTheCurrentMutations(t *testing.T) {
	var got bytes.Buffer
	got.WriteString("mutation | effect | directory | workload | caught by\n--- | --- | --- | --- | ---\n")
	for _, m := range Mutations() {
		fmt.Fprintln(&got, m)
	}
	const golden = "testdata/caught.golden"
	if *update {
		if err := os.WriteFile(golden, got.Bytes(), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(golden)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(string(want), got.String()); diff != "" {
		t.Errorf("(-want +got; -update rewrites it):\n%s", diff)
	}
}
