package main

import (
	"flag"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"millrace/test/util/require"
)

var thorough = flag.Bool("thorough", false, "also run the mutants and the slow variants, with the race detector")

// survivorsFile explains the mutants that pass every check.
const survivorsFile = home + "/testdata/survivors.txt"

// A mutant is a small automatic change to a solution. Run this test with make learn WHAT=mutants.
func TestChecksRejectEachMutantThatIsNotExplained(t *testing.T) {
	if !*thorough {
		t.Skip("takes minutes; run make learn WHAT=mutants")
	}
	m := newModule(t, len(chapters()))
	var mutants []variant
	for _, c := range chapters() {
		mutants = append(mutants, mutate(t, c)...)
	}
	generated := len(mutants)
	mutants = dropUncompilable(t, m, mutants)
	binary, raceBinary := build(t, m), buildWithRace(t, m)
	if problem := firstProblem(t, binary, raceBinary, chapters()...); problem != "" {
		t.Fatalf("the unchanged solution fails: %s", problem)
	}

	explained, count := readSurvivors(t), map[string]int{}
	for _, v := range mutants {
		kind := explained[v.id()]
		delete(explained, v.id())
		t.Run(v.id(), func(t *testing.T) {
			t.Setenv("VARIANT", v.id())
			problem := firstProblem(t, binary, raceBinary, chapters()[v.chapter-1:]...)
			switch {
			case problem != "" && kind != "":
				t.Errorf("%s lists this mutant as %s, but it fails: %s", survivorsFile, kind, problem)
			case problem != "":
				kind = "rejected"
			case kind == "":
				kind = "unexplained"
				t.Errorf("add a check, or explain in %s why this mutant passes:\n\t%s", survivorsFile, v.id())
			}
			count[kind]++
		})
	}
	for _, id := range slices.Sorted(maps.Keys(explained)) {
		t.Errorf("%s lists a mutant that does not exist: %s", survivorsFile, id)
	}
	changed := count["rejected"] + count["allowed"] + count["unexplained"]
	t.Logf("%d mutants: %d do not compile, %d are equivalent, %d are rejected, %d are allowed, %d are unexplained",
		generated, generated-len(mutants), count["equivalent"], count["rejected"], count["allowed"], count["unexplained"])
	if 100*count["rejected"] < 95*changed {
		t.Errorf("the checks reject %d of the %d mutants that change behaviour, want at least 95%%", count["rejected"], changed)
	}
}

// firstProblem runs the chapters until one fails. If none does, it runs the first one again with the race detector, unless raceBinary is empty.
func firstProblem(t *testing.T, binary, raceBinary string, selected ...chapter) string {
	t.Helper()
	for _, c := range selected {
		if r := mustRun(t, binary, c, 5*time.Second); r.problem != "" {
			return fmt.Sprintf("chapter %d: %s", c.number, r.problem)
		}
	}
	if raceBinary == "" {
		return ""
	}
	return mustRun(t, raceBinary, selected[0], time.Minute).problem
}

// readSurvivors returns "equivalent" or "allowed" for each mutant in survivorsFile.
func readSurvivors(t *testing.T) map[string]string {
	t.Helper()
	kinds, kind := map[string]string{}, ""
	for line := range strings.Lines(require.ReadFile(t, survivorsFile)) {
		if id, indented := strings.CutPrefix(line, "\t"); indented {
			kinds[strings.TrimSpace(id)] = kind
		} else if word, _, _ := strings.Cut(line, ": "); word == "equivalent" || word == "allowed" {
			kind = word
		}
	}
	return kinds
}

// dropUncompilable writes the mutants that compile into the module, and returns them.
func dropUncompilable(t *testing.T, m module, mutants []variant) []variant {
	t.Helper()
	for {
		writeVariants(t, m, mutants)
		out, err := goCommand(t.Context(), m.dir, "build", "-gcflags=-e", "-ldflags=-s", "-buildvcs=false", "-o", filepath.Join(t.TempDir(), "program"), ".")
		if err == nil {
			return mutants
		}
		before := len(mutants)
		for _, place := range regexp.MustCompile(`(?m)^\./(ch\w+\.go):(\d+):`).FindAllStringSubmatch(out, -1) {
			line, _ := strconv.Atoi(place[2])
			above := strings.Join(strings.Split(require.ReadFile(t, filepath.Join(m.dir, place[1])), "\n")[:line], "\n")
			above = above[max(strings.LastIndex(above, variantSwitch), 0):]
			mutants = slices.DeleteFunc(mutants, func(v variant) bool { return strings.HasPrefix(above, variantSwitch+strconv.Quote(v.id())) })
		}
		if len(mutants) == before || strings.Contains(out, "syntax error") { // a syntax error can be reported in a later mutant
			t.Fatal(err)
		}
	}
}

// A mutator collects the mutants of one chapter's solution.
type mutator struct {
	chapter  int
	source   string
	function *ast.FuncDecl
	mutants  []variant
	names    map[string]int // how often each name has occurred
}

func mutate(t *testing.T, c chapter) []variant {
	t.Helper()
	m := mutator{chapter: c.number, source: require.ReadFile(t, filepath.Join(home, "program", c.file)), names: map[string]int{}}
	for _, m.function = range functions(t, m.source) {
		ast.Inspect(m.function.Body, func(node ast.Node) bool {
			m.statement(node)
			m.expression(node)
			return true
		})
	}
	return m.mutants
}

// functions returns the functions of a Go file. The position of each node is its offset in source, plus one.
func functions(t *testing.T, source string) (all []*ast.FuncDecl) {
	t.Helper()
	file, err := parser.ParseFile(token.NewFileSet(), "", source, 0)
	require.NoError(t, err)
	for _, declaration := range file.Decls {
		if function, ok := declaration.(*ast.FuncDecl); ok {
			all = append(all, function)
		}
	}
	return all
}

func (m *mutator) text(node ast.Node) string { return m.source[node.Pos()-1 : node.End()-1] }

// replace adds a mutant that has text in place of node.
func (m *mutator) replace(node ast.Node, change, text string) {
	m.replaceRange(node.Pos(), node.End(), change, text)
}

// replaceRange names the mutant without a line number, so that an edit elsewhere in the file does not affect survivorsFile.
func (m *mutator) replaceRange(from, to token.Pos, change, text string) {
	old := m.source[from-1 : to-1]
	name := fmt.Sprintf("%s: `%.70s` %s", m.function.Name, strings.Join(strings.Fields(old), " "), change)
	if m.names[name]++; m.names[name] > 1 {
		name += fmt.Sprintf(" (%d)", m.names[name])
	}
	m.mutants = append(m.mutants, variant{m.chapter, name, m.source[:from-1] + old, m.source[:from-1] + text, ""})
}

// Removed code stays in a branch that never runs, because Go rejects unused variables.
func (m *mutator) statement(node ast.Node) {
	switch n := node.(type) {
	case *ast.BlockStmt:
		m.block(n.List)
	case *ast.CaseClause:
		m.block(n.Body)
		for _, condition := range n.List {
			m.condition(condition)
		}
	case *ast.CommClause:
		m.block(n.Body)
		m.replace(n, "removed", "")
	case *ast.IfStmt:
		m.condition(n.Cond)
	case *ast.ForStmt:
		if n.Cond != nil {
			m.condition(n.Cond)
		}
		m.replace(n, "runs once", strings.TrimSuffix(m.text(n), "}")+"break }") // for becomes if
	case *ast.RangeStmt:
		m.replace(n, "runs once", strings.TrimSuffix(m.text(n), "}")+"break }")
	case *ast.DeferStmt:
		m.replace(n, "not deferred", m.text(n.Call))
	case *ast.BranchStmt:
		m.replace(n, "becomes break", "break")
	case *ast.ReturnStmt:
		if results := m.function.Type.Results; results != nil && types.ExprString(results.List[len(results.List)-1].Type) == "error" {
			if last := n.Results[len(n.Results)-1]; m.text(last) != "nil" {
				m.replace(last, "swallowed", "func(error) error { return nil }("+m.text(last)+")")
			}
		}
	}
}

func (m *mutator) block(statements []ast.Stmt) {
	for i, statement := range statements {
		text := m.text(statement)
		switch s := statement.(type) {
		case *ast.AssignStmt:
			if s.Tok == token.DEFINE {
				continue
			}
		case *ast.ReturnStmt:
			if s.End() == m.function.Body.List[len(m.function.Body.List)-1].End() {
				continue
			}
		case *ast.DeclStmt, *ast.IfStmt, *ast.CaseClause, *ast.CommClause:
			continue
		}
		m.replace(statement, "removed", "if false { "+text+" }")
		if strings.HasSuffix(text, "Lock()") { // the solutions defer each Unlock in the next statement
			from, to := statement.Pos(), statements[i+1].End()
			m.replaceRange(from, to, "removed", "")
			if mutex, exclusive := strings.CutSuffix(text, ".Lock()"); exclusive {
				m.replaceRange(from, to, "becomes a read lock", mutex+".RLock(); defer "+mutex+".RUnlock()")
			}
		}
	}
}

func (m *mutator) condition(condition ast.Expr) {
	m.replace(condition, "always true", "true || ("+m.text(condition)+")")
	m.replace(condition, "always false", "false && ("+m.text(condition)+")")
	if comparison, ok := condition.(*ast.BinaryExpr); !ok || comparison.Op == token.LAND || comparison.Op == token.LOR {
		m.replace(condition, "negated", "!("+m.text(condition)+")") // a comparison is negated by its opposite operator
	}
}

// substitutes has the replacements for an operator or a name.
var substitutes = map[string][]string{
	"==": {"!="}, "!=": {"=="}, ">": {">=", "<="}, "<": {"<=", ">="}, "&&": {"||"}, "||": {"&&"}, "*": {"+", "/"},
	"true": {"false"}, "false": {"true"}, "min": {"max"}, "max": {"min"}, "old": {"current"}, "current": {"old"},
	"Millisecond": {"Microsecond", "Second"}, "Second": {"Millisecond", "Minute"}, "Minute": {"Second", "Hour"},
	"Broadcast": {"Signal"}, "ConditionTrue": {"ConditionFalse"}, "ConditionFalse": {"ConditionTrue"},
}

func (m *mutator) expression(node ast.Node) {
	switch n := node.(type) {
	case *ast.Ident:
		for _, name := range substitutes[n.Name] {
			m.replace(n, "becomes "+name, name)
		}
	case *ast.BasicLit:
		if number, err := strconv.Atoi(n.Value); err == nil {
			m.replace(n, "plus 1", fmt.Sprint(number+1))
			m.replace(n, "minus 1", fmt.Sprint(number-1))
		} else if n.Value == `""` {
			m.replace(n, "becomes x", `"x"`)
		} else {
			m.replace(n, "emptied", `""`)
		}
	case *ast.BinaryExpr:
		for _, operator := range substitutes[n.Op.String()] {
			m.replace(n, "with "+operator, fmt.Sprintf("((%s) %s (%s))", m.text(n.X), operator, m.text(n.Y)))
		}
		for _, operand := range []ast.Expr{n.X, n.Y} {
			if neutral, ok := map[token.Token]string{token.LAND: "(true || (%s))", token.LOR: "(false && (%s))", token.ADD: "(%s)[:0]"}[n.Op]; ok {
				m.replace(operand, "dropped", fmt.Sprintf(neutral, m.text(operand)))
			}
		}
	case *ast.CompositeLit:
		for _, element := range n.Elts {
			end := element.End()
			if m.source[end-1] == ',' {
				end++
			}
			m.replaceRange(element.Pos(), end, "omitted", "")
		}
	case *ast.CallExpr:
		if receiver, ok := strings.CutSuffix(m.text(n), ".DeepCopy()"); ok {
			m.replace(n, "not copied", receiver)
		} else if strings.HasSuffix(m.text(n.Fun), ".Clone") {
			m.replace(n, "not copied", m.text(n.Args[0]))
		}
	}
}
