package reference

import (
	"regexp"
	"strconv"
	"strings"

	"millrace/crds"
)

// Next splits text around its first reference. If there is none, before is all of text. A name
// cannot contain "$(", so only the last "$(" before a ")" opens a reference.
func Next(text string) (before, name, after string, found bool) {
	for from := 0; ; {
		end := strings.IndexByte(text[from:], ')')
		if end < 0 {
			return text, "", "", false
		}
		if start := strings.LastIndex(text[from:from+end], "$("); start >= 0 {
			start, end = from+start, from+end
			return text[:start], text[start+2 : end], text[end+1:], true
		}
		from += end + 1
	}
}

// Each calls found with the name of each reference in text, in order.
func Each(text string, found func(name string)) {
	for more := true; more; {
		var name string
		if _, name, text, more = Next(text); more {
			found(name)
		}
	}
}

// EachOf calls Each for every string in value. Object values are visited in random order.
func EachOf(value crds.ParamValue, found func(name string)) {
	Each(value.StringVal, found)
	for _, element := range value.ArrayVal {
		Each(element, found)
	}
	for _, entry := range value.ObjectVal {
		Each(entry, found)
	}
}

// Whole returns the reference's name if text consists of exactly one reference.
func Whole(text string) (name string, ok bool) {
	name, opened := strings.CutPrefix(text, "$(")
	name, closed := strings.CutSuffix(name, ")")
	if !opened || !closed || strings.Contains(name, ")") {
		return "", false
	}
	return name, true
}

// Spellings returns the ways to write a name in a scope, such as params.x and params["x"].
func Spellings(scope, name string) []string {
	return []string{scope + "." + name, scope + "[" + strconv.Quote(name) + "]", scope + "['" + name + "']"}
}

// A Variable is a parsed reference, such as params.x[0].
type Variable struct {
	Name string // x in params.x[0]; a name with dots must be quoted
	Rest string // the selector: "[0]", "[*]", ".key" or ""
}

// Of parses a reference such as params.x or params["x"]. ok is false if its prefix is not scope.
func Of(scope, name string) (v Variable, ok bool) {
	rest, ok := strings.CutPrefix(name, scope)
	if !ok {
		return v, false
	}
	if after, dotted := strings.CutPrefix(rest, "."); dotted {
		end := strings.IndexAny(after, ".[")
		if end < 0 {
			end = len(after)
		}
		v = Variable{after[:end], after[end:]}
		return v, v.Name != ""
	}
	for _, quote := range []string{`"`, `'`} {
		if after, opened := strings.CutPrefix(rest, "["+quote); opened {
			v.Name, v.Rest, ok = strings.Cut(after, quote+"]")
			return v, ok && v.Name != ""
		}
	}
	return v, false
}

// Whole reports whether the variable selects a whole array or object with [*].
func (v Variable) Whole() bool { return v.Rest == "[*]" }

// Index returns the number in $(params.x[0]).
func (v Variable) Index() (index int, ok bool) {
	digits, opened := strings.CutPrefix(v.Rest, "[")
	digits, closed := strings.CutSuffix(digits, "]")
	index, err := strconv.Atoi(digits)
	return index, opened && closed && err == nil
}

// Key returns the key in $(params.x.key).
func (v Variable) Key() (key string, ok bool) {
	if key, ok = strings.CutPrefix(v.Rest, "."); ok {
		return key, key != ""
	}
	inner, ok := Of("", v.Rest)
	return inner.Name, ok && inner.Rest == ""
}

// isSimpleName reports whether a name has no whitespace, quotes or "$", which suggest shell code.
func isSimpleName(name string) bool {
	return name != "" && !strings.ContainsAny(name, " \t\n'\"$")
}

// IsStepResult reports whether a name starts with steps.STEP.results.RESULT.
func IsStepResult(name string) bool {
	rest, isOfStep := strings.CutPrefix(name, "steps.")
	step, result, _ := strings.Cut(rest, ".results.")
	hasBothNames := step != "" && result != ""
	return isOfStep && hasBothNames && !strings.ContainsAny(name, " \n\t'\"$")
}

var stepArtifactPattern = regexp.MustCompile(`^steps\.[\w-]+\.(?:in|out)puts\.`)

// IsStepArtifact reports whether a name refers to a step's inputs or outputs.
func IsStepArtifact(name string) bool {
	// Only the start of the name is matched; any valid step name fits in it.
	return strings.HasPrefix(name, "steps.") && stepArtifactPattern.MatchString(name[:min(len(name), 128)])
}

// IsArtifact reports whether a name is one of Tekton's artifact variables.
func IsArtifact(name string) bool {
	if name == "artifacts.path" || name == "step.artifacts.path" {
		return true
	}
	scope, rest, _ := strings.Cut(name, ".")
	_, rest, _ = strings.Cut(rest, ".")
	direction, _, _ := strings.Cut(rest, ".")
	hasScope := scope == "steps" || scope == "tasks"
	hasDirection := direction == "inputs" || direction == "outputs"
	return hasScope && hasDirection
}
