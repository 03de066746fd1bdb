package validation

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// TestGraphValidationIsLinear compiles this package and internal/api/graph with an operation counter, and checks that four times
// as many tasks need about four times as many operations. The test inserts the counter itself, so new loops are counted too.
func TestGraphValidationIsLinear(t *testing.T) {
	dir, replace := t.TempDir(), map[string]string{}
	write := func(name, content string) string {
		path := filepath.Join(dir, name)
		must(t, os.WriteFile(path, []byte(content), 0o600))
		return path
	}
	for _, pattern := range []string{"*.go", "../graph/*.go"} {
		files, err := filepath.Glob(pattern)
		must(t, err)
		for _, file := range files {
			replace[file] = write(fmt.Sprint(len(replace), ".go"), instrument(t, file))
		}
	}
	overlay := write("overlay.json", jsonOf(t, map[string]any{"Replace": replace}))
	command := exec.CommandContext(t.Context(), "go", "run", "-overlay", overlay, "./testdata/linear")
	command.Stderr = t.Output()
	out, err := command.Output()
	if err != nil || len(out) == 0 {
		t.Fatalf("run the instrumented validation: %v", err)
	}
	for line := range strings.Lines(string(out)) {
		var shape string
		var small, large int
		if _, err := fmt.Sscan(line, &shape, &small, &large); err != nil || small == 0 {
			t.Fatalf("no step counts in %q: %v", line, err)
		}
		if large > small*9/2 {
			t.Errorf("%s: %d steps for 250 tasks but %d for 1000", shape, small, large)
		}
	}
}

// instrument returns a file's source with code added to count operations. The counter increases for each function call, each loop
// iteration, and each element passed to a function of the slices or maps packages.
func instrument(t *testing.T, name string) string {
	t.Helper()
	source, err := os.ReadFile(name)
	must(t, err)
	file, err := parser.ParseFile(token.NewFileSet(), name, source, 0)
	must(t, err)
	const step = "counter.Steps++;"
	inserts := map[token.Pos]string{file.Name.End(): `; import "millrace/internal/api/validation/testdata/linear/counter"`}
	for node := range ast.Preorder(file) {
		switch node := node.(type) {
		case *ast.ForStmt:
			inserts[node.Body.Lbrace+1] = step
		case *ast.RangeStmt:
			inserts[node.Body.Lbrace+1] = step
		case *ast.FuncDecl:
			inserts[node.Body.Lbrace+1] = step
		case *ast.FuncLit:
			inserts[node.Body.Lbrace+1] = step
		case *ast.CallExpr:
			function := string(source[node.Fun.Pos()-file.FileStart : node.Fun.End()-file.FileStart])
			if strings.HasPrefix(function, "slices.") || strings.HasPrefix(function, "maps.") {
				scanned := node.Args[0]
				if function == "maps.Copy" {
					scanned = node.Args[1]
				}
				inserts[scanned.Pos()] += "counter.Elements("
				inserts[scanned.End()] += ")"
			}
		}
	}
	for _, pos := range slices.Backward(slices.Sorted(maps.Keys(inserts))) {
		source = slices.Insert(source, int(pos-file.FileStart), []byte(inserts[pos])...)
	}
	return string(source) + "\nvar _ = counter.Steps\n"
}
