package lint

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io"
	"maps"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// A row says which packages of ours a package may import, in its tests too.
// Both sides are paths below the module.
var table = map[string][]string{
	// 0: know nobody, but how two watch one stage
	"internal/hook":           {},
	"internal/testing/intime": {},
	"internal/yamlread":       {},
	"wire":                    {},
	"workqueue":               {"internal/hook"},
	"crds/fields":             {},
	"crds":                    {"crds/fields"},
	"entrypoint":              {},
	// 1
	"crds/expression": {"internal/testing/intime"},
	"crds/reference":  {"internal/testing/intime", "crds"},
	"entrypoint/cel":  {"crds/expression"},
	"crds/conversion": {"crds"},
	"crds/defaulting": {"crds"},
	"reflector":       {"internal/hook", "wire"},
	"fifo":            {"wire"},
	"transform":       {"wire"},
	"reconcile":       {"internal/hook", "workqueue"},
	// 2
	"crds/graph":      {"crds/reference", "crds"},
	"crds/validation": {"internal/testing/intime", "crds/defaulting", "crds/expression", "crds/graph", "crds/reference", "crds"},
	"indexer":         {"fifo", "wire"},
	"shard":           {"reflector", "fifo", "wire"},
	// 3
	"predicate": {"indexer", "fifo", "wire"},
	"handler":   {"indexer", "predicate", "workqueue", "fifo", "wire"},
	// 4
	"reconcile/call":           {"reconcile", "crds"},
	"reconcile/frozen":         {},
	"reconcile/resolution":     {"internal/yamlread", "reconcile/variables", "crds/validation", "crds/conversion", "crds/defaulting", "crds/fields", "crds"},
	"reconcile/variables":      {"internal/testing/intime", "crds/defaulting", "crds/expression", "crds/reference", "crds"},
	"reconcile/internal/shell": {"reconcile", "reconcile/call", "crds"},
	// The built-in resolvers.
	"internal/egress":          {},
	"internal/resolver/git":    {"internal/egress"},
	"internal/registry":        {"internal/egress"},
	"internal/resolver":        {"internal/egress", "internal/resolver/git", "internal/registry", "internal/testing/remotes", "internal/yamlread", "reconcile/resolution", "crds"},
	"internal/testing/remotes": {},
	// Optional features of runs.
	"reconcile/coschedule":  {"reconcile/call", "indexer", "wire", "crds/defaulting", "crds"},
	"reconcile/concurrency": {"reconcile", "reconcile/call", "reconcile/variables", "crds/validation", "crds", "indexer", "fifo", "wire"},
	"internal/runs/runcopy": {"reconcile/concurrency"},
	"internal/runs/reuse":   {"reconcile/variables", "crds/graph", "crds/reference", "crds"},
	"internal/cli/rerun":    {"internal/runs/reuse", "reconcile/coschedule", "reconcile/pipelinerun", "reconcile/resolution", "reconcile/variables", "crds/defaulting", "internal/cli/terminal", "internal/runs/runcopy", "reconcile/call", "crds"},
	// 5
	"reconcile/taskrun":     {"reconcile/concurrency", "reconcile/coschedule", "internal/egress", "internal/registry", "reconcile/internal/shell", "internal/testing/intime", "internal/testing/verdicts", "reconcile", "crds/conversion", "reconcile/call", "reconcile/frozen", "reconcile/resolution", "reconcile/variables", "crds/expression", "workqueue", "indexer", "fifo", "wire", "crds/validation", "crds/defaulting", "crds/graph", "crds/reference", "crds"},
	"reconcile/pipelinerun": {"internal/runs/reuse", "internal/runs/runcopy", "reconcile/concurrency", "reconcile/coschedule", "reconcile/internal/shell", "internal/testing/verdicts", "reconcile", "crds/conversion", "reconcile/call", "reconcile/frozen", "reconcile/resolution", "reconcile/variables", "crds/expression", "workqueue", "indexer", "fifo", "wire", "crds/validation", "crds/defaulting", "crds/graph", "crds/reference", "crds"},
	// The webhook's rules are pure, and so is the plan for its certificate.
	"webhook":             {"webhook/certificate", "reconcile/variables", "crds/conversion", "crds/defaulting", "crds/fields", "crds/validation", "crds"}, // certificate, in a test
	"webhook/certificate": {},
	// A program of somebody else's, on the same stages.
	"examples/foo":  {"reconcile", "reconcile/call", "handler", "predicate", "indexer", "reflector", "fifo", "transform", "workqueue", "wire", "internal/testing/simulation/apiserver"},
	"examples/pods": {"reconcile", "handler", "indexer", "reflector", "fifo", "transform", "workqueue", "wire", "internal/testing/simulation/apiserver"},
	"examples/tour": {"internal/testing/chaintest", "internal/inspect"},
	"examples/wait": {"reconcile", "handler", "indexer", "reflector", "fifo", "workqueue", "crds", "internal/testing/simulation/apiserver"},
	// Beside the chain: what a cluster is measured and tried with.
	"test/acceptance":             {},
	"internal/testing/audit":      {},
	"test/latency":                {"internal/testing/audit"},
	"internal/cli/complete":       {"crds"},
	"internal/cli/man":            {},
	"internal/testing/chaintest":  {"reflector", "fifo", "transform", "indexer", "predicate", "handler", "workqueue", "reconcile", "wire", "crds", "internal/inspect", "internal/testing/simulation/apiserver"},
	"internal/testing/cgroup":     {},
	"test/e2e":                    {"internal/trust", "internal/testing/remotes", "internal/testing/audit", "internal/testing/cgroup"},
	"test/e2efaults":              {"crds", "internal/testing/faultproxy", "internal/testing/simulation", "internal/testing/simulation/apiserver"},
	"internal/testing/faultproxy": {"internal/testing/simulation", "internal/testing/simulation/apiserver"},
	"internal/guard":              {},
	"internal/inspect":            {"handler", "predicate", "indexer", "reflector", "fifo", "wire", "workqueue", "reconcile"},
	"test/library":                {"fifo", "indexer", "reflector", "transform", "wire", "internal/testing/simulation/apiserver"},
	"test/parity":                 {"crds"},
	"test/lint":                   {"internal/testing/released", "crds"},
	"internal/testing/released":   {},
	"internal/cli/logs":           {"crds", "internal/cli/terminal"},
	"internal/metrics":            {"internal/testing/released", "internal/runs", "internal/runs/cloudevents", "internal/runs/prune", "internal/settings", "handler", "indexer", "reflector", "fifo", "wire", "workqueue", "reconcile", "reconcile/taskrun", "reconcile/pipelinerun", "shard", "webhook", "internal/tracing", "crds"},
	"internal/config/option":      {},
	"internal/testing/verdicts":   {},
	"test/operate":                {"crds", "internal/testing/audit", "internal/testing/cgroup"},
	"test/oracle":                 {"indexer", "reflector", "fifo", "transform", "wire", "workqueue"},
	"test/scale":                  {"internal/testing/audit"},
	"internal/dryrun":             {"reconcile/resolution", "reconcile/call", "crds"},
	"internal/trust":              {"reconcile/resolution", "crds/defaulting", "crds"},
	"internal/settings":           {"internal/yamlread", "reconcile/coschedule", "internal/trust", "internal/config/option", "reconcile/taskrun", "reconcile/pipelinerun", "crds", "transform"},
	"internal/cli/terminal":       {},
	"internal/tracing":            {"internal/hook", "internal/testing/tracetest", "indexer", "reflector", "fifo", "handler", "wire", "workqueue", "reconcile", "reconcile/taskrun", "reconcile/pipelinerun", "crds"}, // tracetest, fifo, handler: in tests
	"internal/cli/why":            {"internal/guard", "internal/cli/terminal", "internal/inspect", "shard", "workqueue"},
	// The simulated world: it knows the API, and nothing of the chain that it tries. So
	// does the collector of traces.
	"hack/pictures":                           {"crds", "internal/testing/modelcluster", "internal/inspect", "fifo", "indexer", "reconcile", "reflector", "workqueue"},
	"internal/testing/modelcluster":           {"internal/testing/simulation/apiserver", "internal/testing/simulation/kubelet", "internal/testing/simulation/schedule"},
	"internal/testing/simulation":             {"crds", "internal/testing/simulation/apiserver", "internal/testing/simulation/kubelet", "internal/testing/simulation/schedule"},
	"internal/testing/simulation/conformance": {"internal/testing/simulation/apiserver"},
	"internal/testing/simulation/schedule":    {},
	"internal/testing/tracetest":              {},
	"internal/testing/simulation/mutation":    {"internal/testing/simulation", "internal/testing/simulation/schedule"},
	"internal/testing/simulation/apiserver":   {"crds", "wire", "internal/testing/simulation/schedule"}, // wire, in a test: it reads what was spoilt
	"internal/testing/simulation/kubelet":     {"crds", "internal/testing/simulation/apiserver", "internal/testing/simulation/schedule"},
	// Features outside the reconcile path.
	"internal/runs/cloudevents": {"crds", "crds/conversion", "indexer", "reconcile/call", "wire"},
	"internal/runs/prune":       {"internal/runs/reuse", "internal/yamlread", "crds", "fifo", "indexer", "reconcile", "reconcile/call", "wire", "internal/testing/simulation/apiserver"},
	"internal/cli/lint":         {"crds/fields", "internal/yamlread", "crds", "crds/conversion", "crds/graph", "crds/reference", "crds/validation", "reconcile/variables", "webhook"},
	"internal/cli/preflight":    {"crds", "crds/validation", "internal/cli/terminal", "internal/config", "internal/manager", "internal/settings", "reconcile/resolution"},
	// 6: the process around the stages. Package main may import everything.
	"internal/testing/race": {},
	"internal/config":       {"internal/testing/released", "internal/yamlread", "internal/egress", "internal/config/option", "internal/settings", "internal/tracing", "reconcile/taskrun", "shard"},
	"internal/runs":         {"crds", "reconcile/pipelinerun", "fifo", "handler", "indexer", "wire", "workqueue"},
	"internal/leader":       {"internal/config", "internal/testing/race", "reconcile", "shard"},

	"internal/manager/events": {"reconcile/call"},
	"internal/manager": {"internal/dryrun", "internal/runs/cloudevents", "internal/runs/prune", "internal/manager/events", "reconcile/call", "internal/resolver", "internal/egress", "reconcile/resolution", "internal/config", "internal/guard", "internal/inspect", "internal/leader", "internal/metrics", "internal/runs", "internal/settings", "internal/tracing",
		"crds", "crds/defaulting", "crds/validation", "fifo", "handler", "indexer", "reconcile", "reconcile/pipelinerun", "reconcile/taskrun", "reflector", "shard", "transform", "webhook", "webhook/certificate", "wire", "workqueue"},
	"internal/cli": {"internal/testing/released", "internal/cli/rerun", "internal/cli/lint", "internal/cli/preflight", "internal/runs/prune", "internal/cli/complete", "internal/cli/logs", "internal/cli/man", "internal/cli/why", "internal/config", "internal/config/option", "internal/leader", "internal/manager", "internal/settings",
		"internal/inspect", "internal/runs", "internal/testing/simulation/apiserver", "crds", "fifo", "handler", "indexer", "reconcile", "reflector", "wire", "workqueue"}, // this line: in tests
}

// ofTests are those that only tests import.
var ofTests = []string{"internal/testing/released", "internal/testing/remotes", "internal/testing/intime", "internal/testing/verdicts"}

var update = flag.Bool("update", false, "write docs/architecture.md anew")

// Nobody imports these: the stages that they hold are what this project is.
// client-go's leaderelection, which main uses, pulls some of them in itself. The
// oracle imports what it asks, and is tests alone.
var forbidden = []string{
	"k8s.io/client-go/tools/cache",
	"k8s.io/client-go/util/workqueue",
	"k8s.io/client-go/informers",
	"sigs.k8s.io/controller-runtime",
	"knative.dev/",
	"github.com/tektoncd/",
}

type pkg struct {
	ImportPath                         string
	Imports, TestImportsOnlyStandardLibraryWithoutNet, XTestImports []string
	Deps                               []string
}

func packages(t *testing.T) (all []pkg) {
	t.Helper()
	cmd := exec.Command("go", "list", "-tags", "e2e", "-json=ImportPath,Deps,Imports,TestImportsOnlyStandardLibraryWithoutNet,XTestImports", "./...")
	cmd.Dir = "../.."
	out, err := cmd.Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	for d := json.NewDecoder(bytes.NewReader(out)); ; {
		var p pkg
		if err := d.Decode(&p); errors.Is(err, io.EOF) {
			return all
		} else if err != nil {
			t.Fatal(err)
		}
		all = append(all, p)
	}
}

func (p pkg) imports() []string {
	all := slices.Concat(p.Imports, p.TestImportsOnlyStandardLibraryWithoutNet, p.XTestImports)
	slices.Sort(all)
	return slices.Compact(all)
}

// The page that shows the table has it from here (-update).
func TestImportTableInDocsIsCurrent(t *testing.T) {
	const page, begin, end = "../../docs/architecture.md", "<!-- imports -->\n", "<!-- /imports -->"
	raw, err := os.ReadFile(page)
	if err != nil {
		t.Fatal(err)
	}
	before, rest, found := strings.Cut(string(raw), begin)
	_, after, closed := strings.Cut(rest, end)
	if !found || !closed {
		t.Fatalf("%s has no place for the table", page)
	}
	want := before + begin + written() + end + after
	if want == string(raw) {
		return
	}
	if !*update {
		t.Fatalf("%s has another table than this test: go test ./test/lint -update", page)
	}
	if err := os.WriteFile(page, []byte(want), 0o600); err != nil {
		t.Fatal(err)
	}
}

// written is the table for people: without what only tests and examples are.
func written() string {
	var text strings.Builder
	text.WriteString("| package | may import |\n| --- | --- |\n")
	for _, name := range byHeight() {
		if strings.HasPrefix(name, "internal/") || strings.HasPrefix(name, "examples/") || strings.HasPrefix(name, "test/") || strings.HasPrefix(name, "hack/") {
			continue
		}
		imports := slices.DeleteFunc(slices.Sorted(slices.Values(table[name])), func(name string) bool { return slices.Contains(ofTests, name) })
		for i, each := range imports {
			imports[i] = "`" + each + "`"
		}
		fmt.Fprintf(&text, "| `%s` | %s |\n", name, cmp.Or(strings.Join(imports, ", "), "none"))
	}
	return text.String()
}

// byHeight has a package behind those that it may import, and else by name.
func byHeight() []string {
	height := map[string]int{}
	var of func(name string) int
	of = func(name string) int {
		if _, known := height[name]; !known {
			h := 0
			for _, each := range table[name] {
				h = max(h, of(each)+1)
			}
			height[name] = h
		}
		return height[name]
	}
	for name := range table {
		of(name)
	}
	return slices.SortedFunc(maps.Keys(table), func(a, b string) int {
		return cmp.Or(height[a]-height[b], cmp.Compare(a, b))
	})
}

func TestImportsGoDownhill(t *testing.T) {
	for _, p := range packages(t) {
		name := strings.TrimPrefix(p.ImportPath, "millrace/")
		if p.ImportPath == "millrace" {
			continue
		}
		allowed, known := table[name]
		if !known {
			t.Errorf("%s is not in the table of imports: give it a row", name)
			continue
		}
		for _, i := range p.imports() {
			ours, is := strings.CutPrefix(i, "millrace/")
			if is && ours != name && !slices.Contains(allowed, ours) {
				t.Errorf("%s imports %s: not downhill; its row allows %v", name, ours, allowed)
			}
		}
	}
}

func TestImportTableNamesExistingPackages(t *testing.T) {
	there := map[string]bool{}
	for _, p := range packages(t) {
		there[strings.TrimPrefix(p.ImportPath, "millrace/")] = true
	}
	for name, row := range table {
		for _, each := range append(row, name) {
			if !there[each] {
				t.Errorf("the table names %s, which is no package", each)
			}
		}
	}
}

func TestImportTableHasNoCycle(t *testing.T) {
	var visit func(name string, path []string)
	visit = func(name string, path []string) {
		if slices.Contains(path, name) {
			t.Fatalf("cycle: %v → %s", path, name)
		}
		for _, next := range table[name] {
			visit(next, append(path, name))
		}
	}
	for name := range table {
		visit(name, nil)
	}
}

func TestNoForbiddenImports(t *testing.T) {
	for _, p := range packages(t) {
		imports := p.imports()
		if p.ImportPath == "millrace/test/oracle" {
			imports = p.Imports
		}
		for _, i := range imports {
			for _, f := range forbidden {
				if strings.HasPrefix(i, f) {
					t.Errorf("%s imports %s", p.ImportPath, i)
				}
			}
		}
	}
}

// The entrypoint is mounted into every step of every pod: 3 MB, not 30.
func TestTheEntrypointIsStandardLibraryOnly(t *testing.T) {
	for _, p := range packages(t) {
		if p.ImportPath != "millrace/entrypoint" {
			continue
		}
		for _, i := range p.Imports {
			if strings.Contains(strings.Split(i, "/")[0], ".") {
				t.Errorf("entrypoint imports %s", i)
			}
		}
		return
	}
	t.Error("there is no entrypoint")
}
