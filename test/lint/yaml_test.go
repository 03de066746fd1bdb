package lint

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os/exec"
	"path"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// withoutParsing lists the YAML library identifiers that any package may use, because they do not parse input.
var withoutParsing = []string{"Marshal", "JSONToYAML", "Node", "MappingNode", "SequenceNode", "ScalarNode", "FoldedStyle"}

// All YAML must be parsed by internal/base/yamlread, which limits alias expansion. A direct library call could exhaust the controller's memory.
func TestOnlyPackageYamlreadParsesYAML(t *testing.T) {
	const format = `{{if and .Module .Module.Main (ne .Name "yamlread")}}{{range .GoFiles}}{{$.Dir}}/{{.}}{{"\n"}}{{end}}{{end}}`
	cmd := exec.Command("go", "list", "-deps", "-f", format, ".", "./entrypoint/...")
	cmd.Dir = "../.."
	out, err := cmd.Output()
	if err != nil || len(out) == 0 {
		t.Fatalf("go list: %d bytes, %v", len(out), err)
	}
	for name := range strings.Lines(string(out)) {
		name = strings.TrimSpace(name)
		file, err := parser.ParseFile(token.NewFileSet(), name, nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		for _, use := range yamlUses(file) {
			if !slices.Contains(withoutParsing, use) {
				t.Errorf("%s uses %s of a YAML library: call millrace/internal/base/yamlread instead", name, use)
			}
		}
	}
}

// yamlUses returns the names that a file uses from YAML libraries.
func yamlUses(file *ast.File) (uses []string) {
	libraries := map[string]bool{}
	for _, spec := range file.Imports {
		imported, _ := strconv.Unquote(spec.Path.Value)
		if !strings.Contains(imported, "yaml") || strings.HasPrefix(imported, "millrace/") {
			continue
		}
		libraries["yaml"], libraries[path.Base(imported)] = true, true
		if spec.Name != nil {
			libraries[spec.Name.Name] = true
		}
	}
	ast.Inspect(file, func(n ast.Node) bool {
		if selector, ok := n.(*ast.SelectorExpr); ok {
			if qualifier, ok := selector.X.(*ast.Ident); ok && libraries[qualifier.Name] {
				uses = append(uses, selector.Sel.Name)
			}
		}
		return true
	})
	return uses
}
