package variables

import (
	"cmp"

	"millrace/crds"
)

// Passes substitutes a task's variables in two passes, as Tekton does: params first, then all
// others. A param's value may therefore contain a context or path variable, and a param may be part
// of another variable's name. Neither pass expands [Literal] text.
type Passes struct {
	Params, Others Set
}

// Text replaces the references of a string.
func (p Passes) Text(s string) string { return p.Others.Text(p.Params.Marked().Text(s)) }

// Elements substitutes one list element. A reference to a whole array yields several elements.
func (p Passes) Elements(s string) []string {
	elements := p.Params.Marked().Elements(s)
	for i := range elements {
		elements[i] = p.Others.Text(elements[i])
	}
	return elements
}

// Expression replaces the references of a CEL expression; see Set.Expression.
func (p Passes) Expression(s string) (string, error) {
	s, err := p.Params.Marked().Expression(s)
	if err != nil {
		return "", err
	}
	return p.Others.withRulesForField("when").Expression(s)
}

// In returns the Replacer to use inside the named JSON field.
func (p Passes) In(field string) Replacer {
	p.Others = p.Others.withRulesForField(field)
	return p
}

// Overspent returns an error once either pass has exceeded its Budget.
func (p Passes) Overspent() error { return cmp.Or(p.Params.Overspent(), p.Others.Overspent()) }

// Params returns a copy of params with the references of each value replaced.
func (v Set) Params(params crds.Params) crds.Params {
	out := make(crds.Params, len(params))
	for i, param := range params {
		out[i] = crds.Param{Name: param.Name, Value: v.Param(param.Value)}
	}
	return out
}
