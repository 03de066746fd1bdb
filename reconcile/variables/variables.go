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
	"millrace/crds/reference"
)

// A Set holds the values of $(...) references.
//
// A reference is the exact text between "$(" and the next ")". Unknown references are left
// unchanged, because scripts use the same syntax, as in $(date). Substituted text is never
// rescanned, so the value "$(params.token)" does not expand to the token.
type Set struct {
	Strings map[string]string
	Arrays  map[string][]string          // keyed by the reference without "[*]"
	Objects map[string]map[string]string // keyed like Arrays; only a param value can be a whole object
	Results map[string]string            // maps a param to the step result passed to it, such as steps.a.results.b
	Faults  *Faults                      // collects invalid references; may be nil
	Budget  *Budget                      // never nil

	Encoded      bool // the values were encoded by Draft.Settle
	AttemptLater bool // defers the retry count, for a run with retries
	TakesResults bool // the current field accepts step results
	OfSteps      bool // the input contains steps, so some fields accept step results
	Artifacts    bool // steps may refer to the artifacts of earlier steps

	keepMarks bool // see Marked
	inScript  bool // the current field is a step's script
}

// Faults lists invalid references in order of appearance, without duplicates.
type Faults struct {
	Unknown   []string // undeclared params, results or context variables
	Outside   []string // array indexes that are out of range
	Isolated  []string // arrays that are not a whole element of command or args
	Misplaced []string // step results in a field that is read before any step runs
	Unserved  []string // artifact references while artifacts are disabled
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

// Later returns the prefixes of the references that are deferred in the current field.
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
	var out Draft
	for more := true; more; {
		var before, name string
		before, name, s, more = reference.Next(s)
		out.WriteString(v.output(before))
		if more {
			v.writeReference(&out, name)
		}
	}
	return out.Settle(v.Later())
}

// writeReference writes a reference's value, or its text if it is deferred or unknown.
func (v Set) writeReference(out *Draft, name string) {
	value, known := v.lookup(name)
	result, isResult := v.stepResult(name)
	switch {
	case v.AttemptLater && "("+name+")" == LaterAttempt:
		out.Refer(name)
	case known:
		v.writeValue(out, value)
	case v.Artifacts && reference.IsStepArtifact(name) && !isMarked(name):
		out.Refer(name)
	case isResult && !isMarked(name):
		v.deferStepResult(out, result)
	default:
		v.recordFault(name)
		out.WriteString("$(" + v.output(name) + ")")
	}
}

// writeValue writes a value and keeps the deferred references that an earlier pass encoded in it.
// It writes nothing once the budget is exceeded, because the run will fail.
func (v Set) writeValue(out *Draft, value string) {
	if !v.Budget.Afford(len(value)) {
		return
	}
	if !v.Encoded {
		out.WriteString(v.output(value))
		return
	}
	for _, p := range Split(value, []string{LaterResult, LaterAttempt}) {
		out.WriteString(v.output(p.Text))
		switch {
		case p.Ref == "":
		case "("+p.Ref+")" == LaterAttempt:
			out.Refer(p.Ref)
		default:
			v.deferStepResult(out, p.Ref)
		}
	}
}

// deferStepResult writes a deferred reference, and records a fault if it is misplaced.
func (v Set) deferStepResult(out *Draft, name string) {
	if !v.TakesResults && v.Faults != nil {
		v.Faults.Misplaced = appendFault(v.Faults.Misplaced, "$("+name+")")
	}
	out.Refer(name)
}

// stepResult returns the step result that name refers to, directly or through a param.
func (v Set) stepResult(name string) (string, bool) {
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

// Elements substitutes one element of command or args, expanding a whole array reference.
func (v Set) Elements(s string) []string {
	name, whole := reference.Whole(s)
	array, ok := v.Arrays[strings.TrimSuffix(name, "[*]")]
	if !whole || !ok {
		return []string{v.Text(s)}
	}
	if !v.Budget.Afford(16 * len(array)) { // empty strings use memory too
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

// Param substitutes a param value. A whole array or object reference changes its type.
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
		return crds.NewString(v.Text("$(" + name + ")")) // x[*] of a string param yields the string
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
	array, index, ok := v.parseIndexed(name)
	if !ok || index < 0 || index >= len(array) {
		return "", false
	}
	return array[index], true
}

// parseIndexed parses name[i]. ok is true if name is a known array and i is an integer.
func (v Set) parseIndexed(name string) (array []string, index int, ok bool) {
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

// recordFault adds an unresolved reference to the matching list in Faults.
func (v Set) recordFault(name string) {
	if v.Faults == nil || isMarked(name) {
		return
	}
	written := "$(" + name + ")"
	_, _, indexed := v.parseIndexed(name)
	_, array := v.Arrays[strings.TrimSuffix(name, "[*]")]
	switch {
	case indexed:
		v.Faults.Outside = appendFault(v.Faults.Outside, written)
	case array:
		v.Faults.Isolated = appendFault(v.Faults.Isolated, written)
	case mustBeDeclared(name):
		v.Faults.Unknown = appendFault(v.Faults.Unknown, written)
	case reference.IsArtifact(name) && !v.Artifacts:
		v.Faults.Unserved = appendFault(v.Faults.Unserved, written)
	}
}

// mustBeDeclared reports whether Tekton rejects name when it is unknown. Other unknown references
// may be meant for a shell or the kubelet.
func mustBeDeclared(name string) bool {
	scopes := []string{"params.", "params[", "inputs.params.", "results.", "results[", "context.taskRun.", "context.task."}
	return slices.ContainsFunc(scopes, func(scope string) bool { return strings.HasPrefix(name, scope) })
}

// appendFault appends a reference unless it is a duplicate or the list is full.
func appendFault(list []string, reference string) []string {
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

// In returns the Replacer for a field, which determines whether step results are allowed.
func (v Set) In(field string) Replacer { return v.forField(field) }

func (v Set) forField(field string) Set {
	switch field {
	case "command", "args", "env", "when":
		v.TakesResults = v.TakesResults || v.OfSteps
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
	tree, err := toTree(value)
	if err != nil {
		return zero, err
	}
	tree = substituteTree(r, tree)
	if err := r.Overspent(); err != nil {
		return zero, err
	}
	return fromTree[T](tree)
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
		// Sort the keys so that the order of faults is deterministic.
		for _, key := range slices.Sorted(maps.Keys(node)) {
			list, isList := node[key].([]any)
			if isList && (key == "command" || key == "args" || key == "values") {
				node[key] = expandArrays(r.In(key), list)
				continue
			}
			node[key] = substituteTree(r.In(key), node[key])
			if labels, ok := node[key].(map[string]any); ok && (key == "nodeSelector" || key == "matchLabels") {
				node[key] = replaceKeys(r, labels)
			}
		}
		return node
	default:
		return node
	}
}

// replaceKeys replaces references in label keys. A key that would carry a Literal
// mark stays as it is, because Seal records marks in values only.
func replaceKeys(r Replacer, labels map[string]any) map[string]any {
	out := make(map[string]any, len(labels))
	for _, key := range slices.Sorted(maps.Keys(labels)) {
		replaced := r.Text(key)
		if isMarked(replaced) {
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
