package lint

import (
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// planning matches the packages that hold the reconcilers' pure decision logic, which must not do I/O.
var planning = regexp.MustCompile(`^millrace/reconcile/((taskrun|pipelinerun)/internal/.*|rerun)$`)

// clients matches the packages that reach the API server, a registry, a cache or a queue.
var clients = regexp.MustCompile(`^(k8s\.io/client-go/.*|millrace/(indexer|workqueue|internal/(egress|registry)|` +
	`reconcile(/(call|concurrency|coschedule|internal/shell))?))$`)

func TestReconcileDecisionLogicImportsNoAPIClientOrCache(t *testing.T) {
	checked := 0
	for _, p := range packages(t) {
		if !planning.MatchString(p.ImportPath) {
			continue
		}
		checked++
		if i := slices.IndexFunc(p.Deps, clients.MatchString); i >= 0 {
			t.Errorf("%s depends on %s; read the value in observe and pass it to the plan", p.ImportPath, p.Deps[i])
		}
	}
	if checked < 5 {
		t.Errorf("only %d planning packages were found", checked)
	}
}

// If a package under reconcile/ imports a package under internal/X, no package under internal/X may depend on reconcile/.
func TestReconcilersHaveNoImportCycleBetweenFolders(t *testing.T) {
	folder := func(importPath string) string {
		parts := strings.Split(importPath, "/")
		return path.Join(parts[:min(len(parts), 3)]...)
	}
	inReconcile := func(importPath string) bool { return strings.HasPrefix(importPath+"/", "millrace/reconcile/") }
	all := packages(t)
	importsReconcile := map[string]string{}
	for _, p := range all {
		if !inReconcile(p.ImportPath) && slices.ContainsFunc(p.Deps, inReconcile) {
			importsReconcile[folder(p.ImportPath)] = p.ImportPath
		}
	}
	for _, p := range all {
		for _, imported := range p.Imports {
			if back, ok := importsReconcile[folder(imported)]; ok && inReconcile(p.ImportPath) {
				t.Errorf("%s imports %s, but %s depends on reconcile", p.ImportPath, imported, back)
			}
		}
	}
}

func TestReconcilerTypesHaveAtMost40Methods(t *testing.T) {
	methods := map[string]int{}
	for name, text := range sources(t, ".go") {
		if !strings.HasPrefix(name, "reconcile/") || strings.HasSuffix(name, "_test.go") {
			continue
		}
		file, err := parser.ParseFile(token.NewFileSet(), name, text, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for _, decl := range file.Decls {
			if f, ok := decl.(*ast.FuncDecl); ok && f.Recv != nil {
				receiver, _, _ := strings.Cut(strings.TrimPrefix(types.ExprString(f.Recv.List[0].Type), "*"), "[")
				methods[path.Dir(name)+"."+receiver]++
			}
		}
	}
	for name, count := range methods {
		if count > 40 {
			t.Errorf("%s has %d methods; split it", name, count)
		}
	}
	if methods["reconcile/taskrun.Reconciler"] == 0 {
		t.Error("no methods were found")
	}
}
