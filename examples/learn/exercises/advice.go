package main

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"maps"
	"slices"
)

// A sourceFile is a learner's chapter, which is searched for two mistakes that the checks see only by their symptoms. The search matches
// names and can be wrong, so it never decides whether a chapter passes.
type sourceFile struct {
	positions *token.FileSet
	functions []*ast.FuncDecl
}

// parseSource returns a file without functions if source has a syntax error, which the compiler reports.
func parseSource(name string, source []byte) sourceFile {
	f := sourceFile{positions: token.NewFileSet()}
	if file, err := parser.ParseFile(f.positions, name, source, parser.SkipObjectResolution); err == nil {
		for _, declaration := range file.Decls {
			if function, ok := declaration.(*ast.FuncDecl); ok && function.Body != nil {
				f.functions = append(f.functions, function)
			}
		}
	}
	return f
}

func (f sourceFile) place(node ast.Node) string {
	at := f.positions.Position(node.Pos())
	return fmt.Sprintf("%s:%d", at.Filename, at.Line)
}

// missingLock describes the first use of shared memory without a lock, or returns "".
func (f sourceFile) missingLock() string {
	const fix = "Hold one mutex for every access from more than one goroutine, including reads."
	locked := f.lockedFunctions()
	guarded, written := map[string]string{}, map[string]bool{} // by type and field
	for _, function := range f.functions {
		for _, use := range fieldUses(function) {
			written[use.field] = written[use.field] || use.writes
			if locked[function] {
				guarded[use.field] = function.Name.Name
			}
		}
	}
	for _, function := range f.functions {
		if locked[function] {
			continue
		}
		for _, use := range fieldUses(function) {
			name := types.ExprString(use.node)
			if other := guarded[use.field]; other != "" && written[use.field] {
				return fmt.Sprintf("a missing lock. At %s, %s uses %s without the lock that %s holds. %s", f.place(use.node), function.Name, name, other, fix)
			}
			if use.writes && (len(locked) == 0 || function.Name.IsExported() && ast.IsExported(receiverType(function)) && function.Name.Name != "Run") {
				return fmt.Sprintf("a missing lock. At %s, %s changes %s without a lock. %s", f.place(use.node), function.Name, name, fix)
			}
		}
		if entry := capturedWrite(function); entry != nil && len(locked) == 0 {
			return fmt.Sprintf("a missing lock. At %s, a closure changes %s without a lock. %s", f.place(entry), types.ExprString(entry.X), fix)
		}
	}
	return ""
}

// lockedFunctions returns the functions that take a lock, and the unexported functions that those call after taking it.
func (f sourceFile) lockedFunctions() map[*ast.FuncDecl]bool {
	locked := map[*ast.FuncDecl]bool{}
	var mark func(function *ast.FuncDecl, holdsLock bool)
	mark = func(function *ast.FuncDecl, holdsLock bool) {
		locked[function] = holdsLock
		for _, name := range calledNames(function) {
			if name == "Lock" || name == "RLock" {
				locked[function] = true
			}
			for _, callee := range f.functions {
				if locked[function] && !locked[callee] && !callee.Name.IsExported() && callee.Name.Name == name {
					mark(callee, true)
				}
			}
		}
	}
	for _, function := range f.functions {
		if !locked[function] {
			mark(function, false)
		}
	}
	maps.DeleteFunc(locked, func(_ *ast.FuncDecl, holdsLock bool) bool { return !holdsLock })
	return locked
}

// calledNames returns the names that a function calls, in order. It omits a function that a go statement starts.
func calledNames(function *ast.FuncDecl) (names []string) {
	var started *ast.CallExpr
	for node := range ast.Preorder(function.Body) {
		if statement, ok := node.(*ast.GoStmt); ok {
			started = statement.Call
		} else if call, ok := node.(*ast.CallExpr); ok && call != started {
			names = append(names, lastName(call.Fun))
		}
	}
	return names
}

// A fieldUse is a method's use of a field of its receiver.
type fieldUse struct {
	node   *ast.SelectorExpr
	field  string // such as Cache.objects
	writes bool
}

func fieldUses(method *ast.FuncDecl) (uses []fieldUse) {
	if method.Recv == nil || len(method.Recv.List[0].Names) == 0 {
		return nil
	}
	targets := writeTargets(method.Body)
	for node := range ast.Preorder(method.Body) {
		if selector, ok := node.(*ast.SelectorExpr); ok && types.ExprString(selector.X) == method.Recv.List[0].Names[0].Name {
			writes := slices.ContainsFunc(targets, func(target ast.Expr) bool { return target.Pos() == selector.Pos() })
			uses = append(uses, fieldUse{node: selector, field: receiverType(method) + "." + selector.Sel.Name, writes: writes})
		}
	}
	return uses
}

func receiverType(method *ast.FuncDecl) string { return lastName(method.Recv.List[0].Type) }

// writeTargets returns the expressions that a block assigns to, increments or deletes from.
func writeTargets(block *ast.BlockStmt) (targets []ast.Expr) {
	for node := range ast.Preorder(block) {
		switch n := node.(type) {
		case *ast.AssignStmt:
			targets = append(targets, n.Lhs...)
		case *ast.IncDecStmt:
			targets = append(targets, n.X)
		case *ast.CallExpr:
			if types.ExprString(n.Fun) == "delete" && len(n.Args) > 0 {
				targets = append(targets, n.Args[0])
			}
		}
	}
	return targets
}

// capturedWrite returns the first map or slice entry that a function literal changes, or nil.
func capturedWrite(function *ast.FuncDecl) *ast.IndexExpr {
	for node := range ast.Preorder(function.Body) {
		if literal, ok := node.(*ast.FuncLit); ok {
			for _, target := range writeTargets(literal.Body) {
				if entry, ok := target.(*ast.IndexExpr); ok {
					return entry
				}
			}
		}
	}
	return nil
}

// unbufferedWake describes the first signal that is sent on a channel without a buffer, or returns "".
func (f sourceFile) unbufferedWake() string {
	made := f.unbufferedChannels()
	for _, function := range f.functions {
		for node := range ast.Preorder(function.Body) {
			send, ok := node.(*ast.SendStmt)
			if !ok || made[lastName(send.Chan)] == nil || function.Recv == nil {
				continue
			}
			signal := slices.Contains([]string{"struct{}{}", "struct{}{…}", "true"}, types.ExprString(send.Value))
			if _, literal := send.Value.(*ast.BasicLit); literal || signal {
				return fmt.Sprintf("an unbuffered wake channel. The channel %s, created at %s, cannot keep a signal while its receiver is busy. "+
					"The send at %s then blocks or, in a select with a default, loses the signal. Give the channel a buffer of one, and send without blocking.",
					lastName(send.Chan), f.place(made[lastName(send.Chan)]), f.place(send))
			}
		}
	}
	return ""
}

// unbufferedChannels returns the calls of make without a capacity, by the name of the field or variable that gets the channel.
func (f sourceFile) unbufferedChannels() map[string]ast.Node {
	made := map[string]ast.Node{}
	record := func(name, value ast.Expr) {
		if call, ok := value.(*ast.CallExpr); ok && types.ExprString(call.Fun) == "make" && len(call.Args) > 0 {
			if _, isChannel := call.Args[0].(*ast.ChanType); isChannel && (len(call.Args) == 1 || types.ExprString(call.Args[1]) == "0") {
				made[lastName(name)] = call
			}
		}
	}
	for _, function := range f.functions {
		for node := range ast.Preorder(function.Body) {
			switch n := node.(type) {
			case *ast.KeyValueExpr:
				record(n.Key, n.Value)
			case *ast.AssignStmt:
				for i, value := range n.Rhs {
					record(n.Lhs[min(i, len(n.Lhs)-1)], value)
				}
			}
		}
	}
	return made
}

// lastName returns the name that ends an expression, such as wake for i.fifo.wake.
func lastName(expression ast.Expr) string {
	switch e := expression.(type) {
	case *ast.SelectorExpr:
		return e.Sel.Name
	case *ast.StarExpr:
		return lastName(e.X)
	default:
		return types.ExprString(e)
	}
}
