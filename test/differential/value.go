package differential

import (
	"slices"
	"strings"

	"millrace/internal/base/collect"
)

// A valueType is the type of a param or result. Besides Tekton's three types there is configName, a string whose value is a ConfigMap's name.
type valueType string

const (
	stringType valueType = "string"
	arrayType  valueType = "array"
	objectType valueType = "object"
	configName valueType = "config"
)

// paramNames returns the param names to generate. Runs, Pipelines, Tasks and StepActions all use these names, to test name collisions.
func paramNames() []string { return []string{"a", "b", "list", "obj", "cfg"} }

func configNames() []string { return []string{"dev", "prod", "test"} }

// typeOf returns the type of a generated param or result. Each name always has the same type.
func typeOf(name string) valueType {
	switch name {
	case "list":
		return arrayType
	case "obj":
		return objectType
	case "cfg":
		return configName
	default:
		return stringType
	}
}

// declaration returns the declaration of a param or result.
func declaration(name string) object {
	switch t := typeOf(name); t {
	case arrayType:
		return object{"name": name, "type": t}
	case objectType:
		return object{"name": name, "type": t, "properties": object{"k": object{"type": "string"}, "m": object{"type": "string"}}}
	default:
		return object{"name": name}
	}
}

// otherScript is non-Latin (Japanese) text. Each character takes three bytes in UTF-8.
const otherScript = "\u65e5\u672c\u8a9e"

// awkwardStrings returns literals that are likely to expose quoting and substitution bugs.
func awkwardStrings() []string {
	return []string{
		"plain", "other", "", "$$", "$", "$(A)", "$$(A)", "$(B) x", `{"k":"v"}`, `{"n":1}`, `["x"]`, `"q"`, "null", "007",
		"two words", " space ", "a\nb", "end\n", otherScript, `é'"\n`, "<&>", "*",
	}
}

// A value is the generated content of a param or result.
type value struct {
	content   any
	minLength int    // the minimum number of elements, if the value is an array
	literals  string // all literal strings that can end up in the value after substitution, concatenated; withoutText searches it
}

// A variable is a Tekton variable, such as a param or result, that the generated YAML can refer to as $(name).
type variable struct {
	name string
	kind valueType
	value
}

func (v variable) String() string { return v.name }

// A scope holds the $(variables) and literal strings from which the generator may build a field's value.
type scope struct {
	variables []variable
	literals  []string
}

func literalScope() scope { return scope{literals: awkwardStrings()} }

// with returns a copy of the scope with the given variables added. They replace existing variables of the same name.
func (s scope) with(variables ...variable) scope {
	s = s.without(func(old variable) bool {
		return slices.ContainsFunc(variables, func(v variable) bool { return v.name == old.name })
	})
	s.variables = append(s.variables, variables...)
	return s
}

func (s scope) withStrings(names ...string) scope {
	for _, name := range names {
		s = s.with(variable{name: name, kind: stringType})
	}
	return s
}

func (s scope) without(remove func(variable) bool) scope {
	s.variables = slices.DeleteFunc(slices.Clone(s.variables), remove)
	return s
}

// withoutText returns a copy of the scope without the values that contain the given substring.
func (s scope) withoutText(text string) scope {
	return s.withoutLiterals(text).without(func(v variable) bool { return strings.Contains(v.literals, text) })
}

// withoutNUL removes the values that contain a NUL byte, which arguments and env variables cannot hold.
func (s scope) withoutNUL() scope { return s.withoutText("\x00") }

func (s scope) withoutLiterals(containing string) scope {
	s.literals = collect.Filter(s.literals, func(text string) bool { return !strings.Contains(text, containing) })
	return s
}

func (s scope) has(name string) bool {
	return slices.ContainsFunc(s.variables, func(v variable) bool { return v.name == name })
}

// variableOfType picks a random variable of type t, with the given percent chance. It returns false if it picks none.
func (s scope) variableOfType(c chooser, percent uint64, t valueType) (variable, bool) {
	s = s.without(func(v variable) bool { return v.kind != t })
	if len(s.variables) == 0 || !c.chance("variable", percent) {
		return variable{}, false
	}
	return pick(c, "which", s.variables...), true
}

// strings converts the scope's variables to string variables: an object NAME becomes NAME.k, and an array becomes NAME[0].
// An array that may be empty is left out.
func (s scope) strings() (flat scope) {
	for _, v := range s.variables {
		switch {
		case v.kind == objectType:
			v.name += ".k"
		case v.kind == arrayType && v.minLength == 0:
			continue
		case v.kind == arrayType:
			v.name += "[0]"
		}
		v.kind = stringType
		flat.variables = append(flat.variables, v)
	}
	return flat
}

func (s scope) generate(c chooser, t valueType) value {
	switch t {
	case arrayType:
		return s.array(c)
	case objectType:
		return s.object(c)
	case configName:
		return value{content: s.configName(c)}
	default:
		return s.text(c)
	}
}

// text generates a string by concatenating one or two random literals or $(variable) references.
func (s scope) text(c chooser) value {
	var text, literals string
	for _, part := range append(c.some(25, "prefix"), "main") {
		if v, ok := s.strings().variableOfType(c.at(part), 65, stringType); ok {
			text, literals = text+"$("+v.name+")", literals+v.literals
			if part == "prefix" && isArtifact(v) {
				text += "\n" // Tekton and Millrace differ if a step result follows an artifact on one line.
			}
		} else {
			literal := pick(c.at(part), "literal", s.literals...)
			text, literals = text+literal, literals+literal
		}
	}
	return value{content: text, literals: literals}
}

func (s scope) configName(c chooser) string {
	if v, ok := s.variableOfType(c, 70, configName); ok {
		return "$(" + v.name + ")"
	}
	return pick(c, "literal", configNames()...)
}

// list generates a random list of strings. Its last item may be an array expansion such as $(params.list[*]).
func (s scope) list(c chooser) value {
	s, items, literals := s.withoutNUL(), []any{}, ""
	for _, name := range c.some(65, "0", "1") {
		item := s.text(c.at(name))
		items, literals = append(items, item.content), literals+item.literals
	}
	minLength := len(items)
	if v, ok := s.variableOfType(c, 50, arrayType); ok {
		items, literals = append(items, "$("+v.name+"[*])"), literals+v.literals
	}
	return value{items, minLength, literals}
}

func (s scope) items(c chooser) []any { return s.list(c).content.([]any) } //nolint:forcetypeassert // the content from list is always []any

func (s scope) array(c chooser) value {
	if v, ok := s.withoutNUL().variableOfType(c.at("whole"), 50, arrayType); ok {
		v.content = "$(" + v.name + "[*])"
		return v.value
	}
	return s.list(c)
}

func (s scope) object(c chooser) value {
	if v, ok := s.variableOfType(c, 50, objectType); ok {
		v.content = "$(" + v.name + "[*])"
		return v.value
	}
	k, m := s.withoutNUL().text(c.at("k")), s.withoutNUL().text(c.at("m"))
	return value{content: object{"k": k.content, "m": m.content}, literals: k.literals + m.literals}
}
