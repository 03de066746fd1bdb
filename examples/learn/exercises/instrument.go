package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"slices"
)

const (
	// substitutePrefix turns the import paths sync and maps into those of the packages that replace them.
	substitutePrefix = "millrace/" + home + "/_"
	// pauseFile is added to the learner's files. Its text, pauseSource, declares the function that instrumented code calls.
	pauseFile   = "millrace_pause.go"
	pauseSource = "package main\nimport _lab \"millrace/examples/learn/lab\"\nfunc _pause() { _lab.Pause() }\n"
)

// instrument returns a learner's file as the checks compile it. It imports _sync and _maps, and calls lab.Pause before each statement, so that
// a random run can switch goroutines there. Line directives keep the positions in the compiler's messages.
func instrument(name string, source []byte) []byte {
	files := token.NewFileSet()
	file, err := parser.ParseFile(files, name, source, parser.SkipObjectResolution)
	if err != nil {
		return source // the compiler reports syntax errors
	}
	insertions := map[int]string{} // by offset
	for _, spec := range file.Imports {
		if spec.Path.Value == `"sync"` || spec.Path.Value == `"maps"` {
			insertions[files.Position(spec.Path.Pos()).Offset+1] = substitutePrefix
		}
	}
	if name != "types.go" { // the checks call Key under standard mutexes, where a pause would stop the fake clock
		for _, statement := range statements(file) {
			at := files.PositionFor(statement.Pos(), false)
			insertions[at.Offset] = fmt.Sprintf("_pause();/*line :%d:%d*/", at.Line, at.Column)
		}
	}
	for _, offset := range slices.Backward(slices.Sorted(maps.Keys(insertions))) {
		source = slices.Insert(source, offset, []byte(insertions[offset])...)
	}
	return source
}

// statements returns the statements before which a call can be inserted.
func statements(file *ast.File) (all []ast.Stmt) {
	for node := range ast.Preorder(file) {
		switch n := node.(type) {
		case *ast.BlockStmt:
			all = append(all, n.List...)
		case *ast.CaseClause:
			all = append(all, n.Body...)
		case *ast.CommClause:
			all = append(all, n.Body...)
		}
	}
	return slices.DeleteFunc(all, func(statement ast.Stmt) bool {
		switch statement.(type) {
		case *ast.CaseClause, *ast.CommClause, *ast.EmptyStmt:
			return true
		default:
			return false
		}
	})
}
