package lint

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"os/exec"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// layers maps each layer to the other layers that it may import. A layer is a folder with everything below it,
// except for the folders that are layers themselves. Every layer may import internal/base.
// The root package, examples, hack and test are in no layer, and may import anything.
var layers = map[string][]string{
	"internal/base": {},

	// The informer pipeline knows nothing of Tekton.
	"wire":      {},
	"reflector": {"wire"},
	"transform": {"wire"},
	"fifo":      {"wire"},
	"indexer":   {"wire", "fifo"},
	"predicate": {"wire", "indexer"},
	"workqueue": {},
	"handler":   {"wire", "indexer", "predicate", "workqueue"},
	"reconcile": {"workqueue"},

	// Other controllers use these parts of the process too.
	"internal/controller/leader":       stages,
	"internal/controller/probes":       stages,
	"internal/controller/stagemetrics": stages,
	"informer":                         withStages("internal/controller/leader", "internal/controller/probes", "internal/controller/stagemetrics"),
	"informer/informertest":            {"informer", "reconcile", "test"},

	"internal/api/fields": {},
	"crds":                {"internal/api/fields"},
	"internal/formats":    {"crds"},
	"internal/api":        {"crds", "internal/formats"},
	"internal/network":    {},
	"internal/files":      {"internal/formats", "internal/network"},
	"entrypoint":          {"crds", "internal/formats", "internal/api", "internal/network", "internal/files"},
	"internal/engine":     withStages("crds", "internal/formats", "internal/api", "internal/network"),
	"internal/remote":     {"reconcile", "crds", "internal/formats", "internal/api", "internal/network", "internal/engine"},
	"internal/controller": withStages("crds", "internal/formats", "internal/api", "internal/network", "internal/engine", "internal/remote"),
	"internal/cli": {
		"reconcile", "crds", "internal/formats", "internal/api", "internal/files", "internal/engine", "internal/remote", "internal/controller",
	},
}

var stages = []string{"wire", "reflector", "transform", "fifo", "indexer", "predicate", "handler", "workqueue", "reconcile"}

func withStages(others ...string) []string { return slices.Concat(stages, others) }

// isBelow reports whether the package name is folder or is inside it.
func isBelow(name, folder string) bool { return name == folder || strings.HasPrefix(name, folder+"/") }

// layerOf returns the innermost layer that contains a package, or "" if none does.
func layerOf(name string) string {
	for ; name != "."; name = path.Dir(name) {
		if _, ok := layers[name]; ok {
			return name
		}
	}
	return ""
}

func mayImport(layer, imported string) bool {
	allowed := append([]string{layer, "internal/base"}, layers[layer]...)
	return slices.ContainsFunc(allowed, func(folder string) bool { return isBelow(imported, folder) })
}

// forbidden lists the libraries that Millrace replaces. Only test/oracle may import them, to compare
// behaviour. Indirect imports are allowed, because client-go's leaderelection has some.
var forbidden = []string{
	"k8s.io/client-go/tools/cache",
	"k8s.io/client-go/util/workqueue",
	"k8s.io/client-go/informers",
	"sigs.k8s.io/controller-runtime",
	"knative.dev/",
	"github.com/tektoncd/",
}

type pkg struct {
	ImportPath, Name                   string
	Imports, TestImports, XTestImports []string
	Deps                               []string
}

func packages(t *testing.T) (all []pkg) {
	t.Helper()
	cmd := exec.Command("go", "list", "-tags", "e2e", "-json=ImportPath,Name,Deps,Imports,TestImports,XTestImports", "./...")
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
	all := slices.Concat(p.Imports, p.TestImports, p.XTestImports)
	slices.Sort(all)
	return slices.Compact(all)
}

// Test files are exempt, because a test often needs the layers above its own.
func TestImportsGoDownhill(t *testing.T) {
	mayImportAnything := regexp.MustCompile(`^millrace($|/(examples|hack|test)/)`)
	used := map[string]bool{}
	for _, p := range packages(t) {
		if mayImportAnything.MatchString(p.ImportPath) {
			continue
		}
		name := strings.TrimPrefix(p.ImportPath, "millrace/")
		layer := layerOf(name)
		if layer == "" {
			t.Errorf("%s is in no layer; move it into one, or add it to the variable layers", name)
			continue
		}
		used[layer] = true
		for _, importPath := range p.Imports {
			if imported, isOurs := strings.CutPrefix(importPath, "millrace/"); isOurs && !mayImport(layer, imported) {
				t.Errorf("%s imports %s, but the layer %s may import only internal/base and %v", name, imported, layer, layers[layer])
			}
		}
	}
	for layer := range layers {
		if !used[layer] {
			t.Errorf("the layer %s has no packages", layer)
		}
	}
}

func TestLayersHaveNoCycle(t *testing.T) {
	var visit func(layer string, trail []string)
	visit = func(layer string, trail []string) {
		if slices.Contains(trail, layer) {
			t.Fatalf("cycle: %v → %s", trail, layer)
		}
		for _, next := range layers[layer] {
			visit(next, append(trail, layer))
		}
	}
	for layer := range layers {
		visit(layer, nil)
	}
}

func TestClientGoInformersControllerRuntimeKnativeAndTektonAreNotImported(t *testing.T) {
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
