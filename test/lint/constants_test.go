package lint

import (
	"go/ast"
	"go/token"
	"iter"
	"strconv"
)

// constantSpecs yields each top-level constant that has a value, with the group that declares it.
func constantSpecs(file *ast.File) iter.Seq2[*ast.GenDecl, *ast.ValueSpec] {
	return func(yield func(*ast.GenDecl, *ast.ValueSpec) bool) {
		for _, d := range file.Decls {
			group, ok := d.(*ast.GenDecl)
			if !ok || group.Tok != token.CONST {
				continue
			}
			for _, s := range group.Specs {
				if spec, ok := s.(*ast.ValueSpec); ok && len(spec.Values) > 0 && !yield(group, spec) {
					return
				}
			}
		}
	}
}

func stringLiteral(n ast.Node) (string, bool) {
	literal, ok := n.(*ast.BasicLit)
	if !ok || literal.Kind != token.STRING {
		return "", false
	}
	text, err := strconv.Unquote(literal.Value)
	return text, err == nil
}
