// Package variables substitutes $(...) references in Tasks and Pipelines, and resolves params.
//
// Guarantees:
//
//  1. Expansion terminates: a [Set] makes one pass, and [Resolve] and [Passes] run Sets in a
//     fixed order. [Literal] text is never expanded, even in a child run (see [Seal]).
//  2. Substitution takes time linear in the length of the string.
//  3. A value never turns into a deferred reference (see [LaterResult]).
//  4. At most [MaxReplaced] bytes are substituted for one run.
//  5. Every param syntax that Tekton accepts is supported.
//
// The package does no I/O. Fill a Set completely before you read from it.
package variables

import (
	"maps"
	"slices"
	"strconv"
	"strings"

	"millrace/crds"
	"millrace/internal/api/reference"
)

// A Set holds the values of $(...) references.
//
// A reference is the exact text between "$(" and the next ")". Unknown references are left
// unchanged, because scripts use the same syntax, as in $(date). Substituted text is never
// rescanned, so the value "$(params.token)" does not expand to the token.
type Set struct {
	Strings map[string]string
	Local   map[string]string            // string values that only this copy of the Set has; unlike With, setting it copies nothing
	Arrays  map[string][]string          // array values, keyed by the reference without "[*]"
	Objects map[string]map[string]string // object values, keyed by the reference without "[*]"; substituted whole only into a param value
	Results map[string]string            // maps a param to the step result passed to it, such as steps.a.results.b
	Faults  *Faults                      // collects invalid references; may be nil
	Budget  *Budget                      // limits the substituted bytes; never nil

	Encoded      bool // the values may hold references to substitute later, escaped by Draft.Settle
	AttemptLater bool // leave $(context.task.retry-count) unsubstituted until each attempt's pod is built
	TakesResults bool // the field being substituted may refer to step results
	OfSteps      bool // steps are being substituted, so command, args, env and when may refer to step results
	Artifacts    bool // steps may refer to the artifacts of earlier steps

	keepNoExpandMarkers bool // do not undo Literal in the output, so protected text stays protected
	inScript            bool // the field being substituted is a step's script
	inWhen              bool // the field being substituted is a step's when
}

// Faults lists invalid references in order of appearance, without duplicates.
type Faults struct {
	Unknown   []string // references to undeclared params, results or context variables
	Outside   []string // references with an array index that is out of range
	Isolated  []string // array references that are not a whole element of command or args
	Misplaced []string // references to step results in a field that is needed before any step runs
	Unserved  []string // references to artifacts, if artifacts are disabled
}

// New returns an empty Set with a new Budget.
func New() Set {
	return Set{
		Strings: map[string]string{}, Arrays: map[string][]string{},
		Objects: map[string]map[string]string{}, Results: map[string]string{},
		Budget: NewBudget(),
	}
}

// With returns a copy of v with additional string values.
func (v Set) With(values map[string]string) Set {
	if len(values) == 0 {
		return v
	}
	merged := maps.Clone(v.Strings)
	maps.Copy(merged, values)
	v.Strings = merged
	return v
}

// Later returns the prefixes of the references that stay unsubstituted in the current field.
func (v Set) Later() []string {
	var prefixes []string
	if v.TakesResults {
		prefixes = append(prefixes, LaterResult)
	}
	if v.inScript {
		prefixes = append(prefixes, LaterArtifact)
	}
	if v.AttemptLater {
		prefixes = append(prefixes, LaterAttempt)
	}
	return prefixes
}

// Text substitutes the references in s.
func (v Set) Text(s string) string {
	if !strings.Contains(s, "$") {
		return v.stripNoExpandMarkersUnlessKept(s)
	}
	if v.inWhen {
		s = escapeLiteralsForKubelet(s)
	}
	var out Draft
	out.Grow(len(s))
	for more := true; more; {
		var before, name string
		before, name, s, more = reference.Next(s)
		out.WriteString(v.stripNoExpandMarkersUnlessKept(before))
		if more {
			v.writeReference(&out, name)
		}
	}
	return out.Settle(v.Later())
}

// writeReference writes a reference's value. A deferred or unknown reference is written unchanged.
func (v Set) writeReference(out *Draft, name string) {
	value, known := v.lookup(name)
	result, isResult := v.referencedStepResult(name)
	switch {
	case v.AttemptLater && "("+name+")" == LaterAttempt:
		out.Refer(name)
	case known:
		v.writeValue(out, value)
	case v.Artifacts && reference.IsStepArtifact(name) && !hasNoExpandMarker(name):
		out.Refer(name)
	case isResult && !hasNoExpandMarker(name):
		v.deferStepResult(out, result)
	default:
		v.recordInvalidReference(name)
		out.WriteString("$(" + v.stripNoExpandMarkersUnlessKept(name) + ")")
	}
}

// writeValue writes a variable's value to out, and preserves any deferred references in it. It
// writes nothing once the size budget is exceeded, because the run will fail.
func (v Set) writeValue(out *Draft, value string) {
	if !v.Budget.Afford(len(value)) {
		return
	}
	if !v.Encoded {
		out.WriteString(v.stripNoExpandMarkersUnlessKept(value))
		return
	}
	for _, p := range Split(value, []string{LaterResult, LaterAttempt}) {
		out.WriteString(v.stripNoExpandMarkersUnlessKept(p.Text))
		switch {
		case p.Ref == "":
		case "("+p.Ref+")" == LaterAttempt:
			out.Refer(p.Ref)
		default:
			v.deferStepResult(out, p.Ref)
		}
	}
}

// deferStepResult writes a step result reference for the entrypoint to substitute. It records the
// reference as invalid if the current field does not accept step results.
func (v Set) deferStepResult(out *Draft, name string) {
	if !v.TakesResults && v.Faults != nil {
		v.Faults.Misplaced = appendUniqueReference(v.Faults.Misplaced, "$("+name+")")
	}
	out.Refer(name)
}

// referencedStepResult returns the step result that name refers to, directly or through a param.
func (v Set) referencedStepResult(name string) (string, bool) {
	if reference.IsStepResult(name) {
		return name, true
	}
	for end := len(name); end > 0; end = max(strings.LastIndexByte(name[:end], '['), strings.LastIndexByte(name[:end], '.')) {
		if result, ok := v.Results[name[:end]]; ok {
			return result + name[end:], true
		}
	}
	return "", false
}

// Elements substitutes one list element. A reference to a whole array yields several elements.
func (v Set) Elements(s string) []string {
	name, whole := reference.Whole(s)
	array, ok := v.Arrays[strings.TrimSuffix(name, "[*]")]
	if !whole || !ok {
		return []string{v.Text(s)}
	}
	if !v.Budget.Afford(16 * len(array)) { // charge 16 bytes per element, because even an empty string uses memory
		return nil
	}
	elements := make([]string, len(array))
	for i := range array {
		var out Draft
		v.writeValue(&out, array[i])
		elements[i] = out.Settle(v.Later())
	}
	return elements
}

// Param substitutes variables in a param value. If the value is a string that refers to a whole
// array or object, Param returns that array or object.
func (v Set) Param(value crds.ParamValue) crds.ParamValue {
	switch value.Type {
	case crds.ParamTypeArray:
		elements := make([]string, 0, len(value.ArrayVal))
		for _, element := range value.ArrayVal {
			elements = append(elements, v.Elements(element)...)
		}
		return crds.NewArray(elements...)
	case crds.ParamTypeObject:
		keys := make(map[string]string, len(value.ObjectVal))
		for _, key := range slices.Sorted(maps.Keys(value.ObjectVal)) {
			keys[key] = v.Text(value.ObjectVal[key])
		}
		return crds.NewObject(keys)
	case crds.ParamTypeString:
	}
	return v.expandString(value.StringVal)
}

// expandString substitutes a string param, which may be a whole array or object reference.
func (v Set) expandString(text string) crds.ParamValue {
	name, whole := reference.Whole(text)
	name = strings.TrimSuffix(name, "[*]")
	if _, ok := v.Arrays[name]; whole && ok {
		return crds.NewArray(v.Elements(text)...)
	}
	if object, ok := v.Objects[name]; whole && ok {
		return v.expandObject(object)
	}
	if _, isString := v.Strings[name]; whole && isString {
		return crds.NewString(v.Text("$(" + name + ")")) // $(x[*]) of a string param yields the string itself
	}
	return crds.NewString(v.Text(text))
}

func (v Set) expandObject(object map[string]string) crds.ParamValue {
	keys := make(map[string]string, len(object))
	for key, value := range object {
		var out Draft
		v.writeValue(&out, value)
		keys[key] = out.Settle(v.Later())
	}
	return crds.NewObject(keys)
}

// Known reports whether name has a string, array or object value.
func (v Set) Known(name string) bool {
	if _, ok := v.lookup(name); ok {
		return true
	}
	name = strings.TrimSuffix(name, "[*]")
	_, isArray := v.Arrays[name]
	_, isObject := v.Objects[name]
	_, isString := v.Strings[name]
	return isArray || isObject || isString
}

func (v Set) lookup(name string) (string, bool) {
	if value, ok := v.Strings[name]; ok {
		return value, true
	}
	if value, ok := v.Local[name]; ok {
		return value, true
	}
	array, index, ok := v.parseArrayIndex(name)
	if !ok || index < 0 || index >= len(array) {
		return "", false
	}
	return array[index], true
}

// parseArrayIndex parses name[i]. ok is true if name is a known array and i is an integer.
func (v Set) parseArrayIndex(name string) (array []string, index int, ok bool) {
	open := strings.LastIndexByte(name, '[')
	if open < 0 || !strings.HasSuffix(name, "]") {
		return nil, 0, false
	}
	if array, ok = v.Arrays[name[:open]]; !ok {
		return nil, 0, false
	}
	index, err := strconv.Atoi(name[open+1 : len(name)-1])
	return array, index, err == nil
}

// recordInvalidReference adds a reference that has no value to the matching list in Faults.
func (v Set) recordInvalidReference(name string) {
	if v.Faults == nil || hasNoExpandMarker(name) {
		return
	}
	written := "$(" + name + ")"
	_, _, indexed := v.parseArrayIndex(name)
	_, array := v.Arrays[strings.TrimSuffix(name, "[*]")]
	switch {
	case indexed:
		v.Faults.Outside = appendUniqueReference(v.Faults.Outside, written)
	case array:
		v.Faults.Isolated = appendUniqueReference(v.Faults.Isolated, written)
	case mustBeDeclared(name):
		v.Faults.Unknown = appendUniqueReference(v.Faults.Unknown, written)
	case reference.IsArtifact(name) && !v.Artifacts:
		v.Faults.Unserved = appendUniqueReference(v.Faults.Unserved, written)
	}
}

// mustBeDeclared reports whether an undeclared reference with this name is an error in Tekton.
// Other unknown references are allowed, because they may be meant for a shell or the kubelet.
func mustBeDeclared(name string) bool {
	scopes := []string{"params.", "params[", "inputs.params.", "results.", "results[", "context.taskRun.", "context.task."}
	return slices.ContainsFunc(scopes, func(scope string) bool { return strings.HasPrefix(name, scope) })
}

func appendUniqueReference(list []string, reference string) []string {
	if len(list) >= 500 {
		return list
	}
	if slices.Contains(list, reference) {
		return list
	}
	return append(list, reference)
}

// A Replacer substitutes references in strings. In returns the Replacer for a named field.
type Replacer interface {
	Text(string) string
	Elements(string) []string
	In(field string) Replacer
	Overspent() error
}

// Overspent returns an error once the substituted values exceed MaxReplaced.
func (v Set) Overspent() error { return v.Budget.Overspent() }

// In returns the Replacer to use inside the named field. Only some fields allow step results.
func (v Set) In(field string) Replacer { return v.withRulesForField(field) }

func (v Set) withRulesForField(field string) Set {
	switch field {
	case "command", "args", "env", "when":
		v.TakesResults = v.TakesResults || v.OfSteps
		v.inWhen = v.OfSteps && field == "when"
	case "script":
		v.inScript = v.OfSteps
	}
	return v
}

// Apply returns a copy of value with the references in every string substituted. Map keys are
// substituted only in label selectors. Arrays expand in command, args and the values of a when
// expression.
func Apply[T any](r Replacer, value T) (T, error) {
	var zero T
	tree, err := toJSONTree(value)
	if err != nil {
		return zero, err
	}
	tree = substituteTree(r, tree)
	if err := r.Overspent(); err != nil {
		return zero, err
	}
	return fromJSONTree[T](tree)
}

func substituteTree(r Replacer, tree any) any {
	switch node := tree.(type) {
	case string:
		return r.Text(node)
	case []any:
		for i := range node {
			node[i] = substituteTree(r, node[i])
		}
		return node
	case map[string]any:
		// Sort the keys so that invalid references are reported in a deterministic order.
		for _, key := range slices.Sorted(maps.Keys(node)) {
			list, isList := node[key].([]any)
			acceptsArrays := key == "command" || key == "args" || key == "values"
			if isList && acceptsArrays {
				node[key] = expandArrays(r.In(key), list)
				continue
			}
			node[key] = substituteTree(r.In(key), node[key])
			if labels, ok := node[key].(map[string]any); ok && (key == "nodeSelector" || key == "matchLabels") {
				node[key] = substituteLabelKeys(r, labels)
			}
		}
		return node
	default:
		return node
	}
}

// substituteLabelKeys substitutes references in label keys. It leaves a key unchanged if the new
// key would contain text protected by [Literal], because [Seal] cannot store that protection for
// keys.
func substituteLabelKeys(r Replacer, labels map[string]any) map[string]any {
	out := make(map[string]any, len(labels))
	for _, key := range slices.Sorted(maps.Keys(labels)) {
		replaced := r.Text(key)
		if hasNoExpandMarker(replaced) {
			replaced = key
		}
		out[replaced] = labels[key]
	}
	return out
}

func expandArrays(r Replacer, list []any) []any {
	out := make([]any, 0, len(list))
	for _, element := range list {
		s, ok := element.(string)
		if !ok {
			out = append(out, element)
			continue
		}
		for _, item := range r.Elements(s) {
			out = append(out, item)
		}
	}
	return out
}
