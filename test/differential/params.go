package differential

import "strings"

// params holds the params of one run, Task, Pipeline or StepAction.
type params struct {
	declared  []any
	passed    []any
	variables []variable
}

// params generates the params that a Task, Pipeline or StepAction declares, and the values that its caller passes.
// For an embedded spec it sometimes omits a declaration, to test param propagation.
func (g *generator) params(c chooser, caller func(name string) scope, embedded bool) (p params) {
	c = c.at("params")
	for _, name := range c.some(45, paramNames()...) {
		c, t, declared := c.at(name), typeOf(name), declaration(name)
		if g.enums && t == configName {
			declared["enum"] = configNames()
		}
		if g.explicit && declared["type"] == nil {
			declared["type"] = stringType
		}
		var effective value
		hasDefault := c.chance("default", 55)
		if hasDefault {
			effective = literalScope().generate(c.at("default"), t)
			declared["default"] = effective.content
		}
		passed := !hasDefault || c.chance("passed", 50)
		if passed {
			effective = caller(name).generate(c.at("value"), t)
			if text, _ := effective.content.(string); t == stringType && strings.Contains(text, "$(steps.") &&
				(strings.Count(text, "$(") > 1 || strings.Contains(text, "puts.")) {
				// Prepend "-", because Tekton and Millrace differ on two kinds of StepAction param value: one that starts with an artifact
				// reference, and one that starts with a step result and has a second $(...) reference.
				// The newline keeps an artifact off the line of a later step result, as in scope.text.
				effective.content = "-" + text + "\n"
			}
			p.passed = append(p.passed, object{"name": name, "value": effective.content})
		}
		if whole, _ := effective.content.(string); t == arrayType && strings.HasPrefix(whole, "$(steps.") {
			delete(declared, "default") // Tekton and Millrace differ if a StepAction param has a default and is passed a step's array result.
		}
		if hasDefault || !embedded || !c.chance("undeclared", 35) {
			p.declared = append(p.declared, declared)
		}
		p.variables = append(p.variables, variable{"params." + name, t, effective})
	}
	return p
}

// forAll returns a function that maps every param name to the same scope.
func forAll(s scope) func(string) scope { return func(string) scope { return s } }

// when generates random `when` expressions, most of which evaluate to true.
func (g *generator) when(c chooser, s scope) []any {
	c, s = c.at("when"), s.withoutNUL()
	if g.alpha && c.chance("cel", 60) {
		// Tekton and Millrace differ if a substituted value contains CEL syntax. A ConfigMap name contains none, so use that.
		name := s.configName(c.at("input"))
		return []any{object{"cel": pick(c, "expression",
			"'"+name+"' != 'dev'", "'"+name+"' in ['dev', 'prod']", "'"+name+"'.matches('e') && size('"+name+"') > 2")}}
	}
	input := s.text(c.at("input")).content
	values := append(s.items(c.at("values")), "never")
	if c.chance("match", 40) {
		return []any{object{"input": input, "operator": pick(c, "operator", "in", "notin"), "values": append(values, input)}}
	}
	return []any{object{"input": input, "operator": "notin", "values": values}}
}
