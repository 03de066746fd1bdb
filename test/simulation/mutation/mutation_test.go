package mutation

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"millrace/internal/base/collect"
	"millrace/test/simulation"
	"millrace/test/util/golden"
)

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

// runPlans runs simulations in a worker process with the named mutation active. An empty name activates no mutation.
func runPlans(t *testing.T, binary, name string, batch simulation.Batch) []simulation.Summary {
	t.Helper()
	batch.Timeout = 15 * time.Minute
	results, err := batch.Run(t.Context(), binary, root, EnvVar+"="+name)
	if err != nil {
		t.Errorf("%s: %v", name, err)
	}
	return results
}

// describe lists each plan with its first violations.
func describe(results ...simulation.Summary) string {
	var out strings.Builder
	for _, r := range results {
		fmt.Fprintf(&out, "  %s\n", r.Plan)
		for _, v := range r.Violations[:min(len(r.Violations), 5)] {
			fmt.Fprintf(&out, "    %s after %s: %.300s\n", v.Invariant, v.At, v.Message)
		}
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
	if names := strings.Fields(os.Getenv(selectionEnv)); len(mutations) < len(names) {
		t.Fatalf("%s has an unknown name among %q; separate the names with spaces", selectionEnv, names)
	}
	binary := buildMutatedBinary(t)
	built := time.Since(start)
	queue := make(chan func(), len(mutations)+2)
	for _, compare := range []bool{false, true} {
		plans := distinctPlans(collect.Filter(mutations, func(m Mutation) bool { return m.Compare == compare }))
		queue <- func() { runControl(t, binary, simulation.Batch{Plans: plans, Compare: compare}) }
	}
	var caught atomic.Int64
	for _, m := range mutations {
		queue <- func() {
			if isCaught(t, binary, m) {
				caught.Add(1)
			}
		}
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
	missed := len(mutations) - int(caught.Load())
	fmt.Printf("planted=%d caught=%d missed=%d build=%s all=%s\n",
		len(mutations), len(mutations)-missed, missed, built.Round(time.Second), time.Since(start).Round(time.Second))
}

// runControl checks that the simulations violate no invariant while no mutation is active.
func runControl(t *testing.T, binary string, all simulation.Batch) {
	t.Helper()
	for _, result := range runPlans(t, binary, "", all) {
		if len(result.Violations) > 0 {
			t.Errorf("with no mutation active:\n%s", describe(result))
		}
	}
}

func isCaught(t *testing.T, binary string, m Mutation) bool {
	t.Helper()
	results := runPlans(t, binary, m.Name, simulation.Batch{Plans: m.Plans, Compare: m.Compare, Until: m.CaughtBy})
	if len(results) > 0 && results[len(results)-1].Violates(m.CaughtBy) {
		if testing.Verbose() {
			fmt.Printf("%-24s %-4s plan %d of %d, %d violations\n", m.Name, m.CaughtBy, len(results), len(m.Plans), len(results[len(results)-1].Violations))
		}
		return true
	}
	t.Errorf("%s (%s) is not caught by %s:\n%s", m.Name, m.Description, m.CaughtBy, describe(results...))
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
	golden.Compare(t, "testdata/caught.golden", got.String())
}
