package lint

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

// allowedImports returns a map from each package to the packages of this module that it may import.
func allowedImports(t *testing.T) (table map[string][]string) {
	t.Helper()
	raw, err := os.ReadFile("testdata/imports.yaml")
	if err = errors.Join(err, yaml.UnmarshalStrict(raw, &table)); err != nil {
		t.Fatal(err)
	}
	return table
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

func TestPackagesImportOnlyAllowlistedPackages(t *testing.T) {
	table := allowedImports(t)
	for _, p := range packages(t) {
		name := strings.TrimPrefix(p.ImportPath, "millrace/")
		if p.ImportPath == "millrace" {
			continue
		}
		allowed, known := table[name]
		if !known {
			t.Errorf("%s has no entry in testdata/imports.yaml; add one", name)
			continue
		}
		for _, i := range p.imports() {
			ours, is := strings.CutPrefix(i, "millrace/")
			forExternalTests := slices.Contains(table[name+"_test"], ours) && !slices.Contains(p.Imports, i) && !slices.Contains(p.TestImports, i)
			if is && ours != name && !slices.Contains(allowed, ours) && !forExternalTests {
				t.Errorf("%s imports %s, but testdata/imports.yaml allows only %v", name, ours, allowed)
			}
		}
	}
}

func TestImportAllowlistNamesOnlyExistingPackages(t *testing.T) {
	table := allowedImports(t)
	exists := map[string]bool{}
	for _, p := range packages(t) {
		name := strings.TrimPrefix(p.ImportPath, "millrace/")
		exists[name], exists[name+"_test"] = true, len(p.XTestImports) > 0
	}
	for name, row := range table {
		for _, each := range append(row, name) {
			if !exists[each] {
				t.Errorf("the table names %s, which is not a package", each)
			}
		}
	}
}

func TestImportAllowlistHasNoCycle(t *testing.T) {
	table := allowedImports(t)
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
