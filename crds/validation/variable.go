package validation

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/crds/defaulting"
	"millrace/crds/reference"
)

// A scope holds the names that the variables in one task can refer to.
type scope struct {
	params           map[string]paramInfo
	parent           *scope          // the enclosing pipeline's scope, or nil
	suppliedRefs     map[string]bool // references that the run replaces although they are not declared
	passedParams     map[string]bool // undeclared params that the pipeline task passes
	results          map[string]bool
	workspaces       map[string]bool
	steps            stepIndex
	allowsUndeclared bool // an enclosing pipeline may supply more params and workspaces
	isStepAction     bool // the scope of a StepAction, whose task declares workspaces and results
	isPipeline       bool // the scope of a Pipeline; Tekton does not check its arrays in embedded tasks
}

type paramInfo struct {
	kind  crds.ParamType
	keys  map[string]crds.PropertySpec // an object's keys, or nil if unknown
	value *crds.ParamValue             // the run's value, or nil if unknown
}

func taskScope(spec *crds.TaskSpec) *scope {
	s := &scope{
		params:     indexParams(spec.Params),
		results:    make(map[string]bool, len(spec.Results)),
		workspaces: declaredWorkspaces(spec),
		steps:      indexSteps(spec.Steps),
	}
	for _, result := range spec.Results {
		s.results[result.Name] = true
	}
	return s
}

func declaredWorkspaces(spec *crds.TaskSpec) map[string]bool {
	declared := make(map[string]bool, len(spec.Workspaces))
	for _, workspace := range spec.Workspaces {
		declared[workspace.Name] = true
	}
	return declared
}

func indexParams(specs crds.ParamSpecs) map[string]paramInfo {
	params := make(map[string]paramInfo, len(specs))
	for _, spec := range specs {
		params[spec.Name] = paramInfo{kind: defaulting.ParamType(spec), keys: maps.Clone(spec.Properties)}
	}
	return params
}

// addRunInputs adds a run's params and workspaces. Values set the type; declared keys are kept.
func (s *scope) addRunInputs(params crds.Params, workspaces []crds.WorkspaceBinding) {
	for i, p := range params {
		declared := s.params[p.Name]
		if !slices.ContainsFunc(p.Value.ArrayVal, mayHaveVariable) { // a reference could change the array's length
			declared.value = &params[i].Value
		}
		declared.kind = defaulting.ValueType(p.Value)
		if declared.keys == nil {
			declared.keys = objectKeys(p.Value)
		}
		s.params[p.Name] = declared
	}
	for _, w := range workspaces {
		s.workspaces[w.Name] = true
	}
}

// keepArrays restores declared array types, which Tekton checks regardless of the value.
func (s *scope) keepArrays(specs crds.ParamSpecs) {
	for _, spec := range specs {
		if p := s.params[spec.Name]; defaulting.ParamType(spec) == crds.ParamTypeArray {
			p.kind = crds.ParamTypeArray
			s.params[spec.Name] = p
		}
	}
}

func objectKeys(value crds.ParamValue) map[string]crds.PropertySpec {
	if value.Type != crds.ParamTypeObject {
		return nil
	}
	keys := make(map[string]crds.PropertySpec, len(value.ObjectVal))
	for key := range value.ObjectVal {
		keys[key] = crds.PropertySpec{}
	}
	return keys
}

// A fieldRules value specifies which variables a string field accepts.
type fieldRules struct {
	checksAllRefs      bool            // Tekton's admission checks all variables in this field
	allowsArrayElement bool            // an array can replace a whole element, as in command and args
	allowsWholeValue   bool            // an array or object can replace the whole string
	checksStepRefs     bool            // Tekton's admission checks step results and artifacts in this field
	allowsStepResults  bool            // results of earlier steps are available
	isActionParam      bool            // a param of a StepAction, which Tekton validates after inlining it
	isScript           bool            // the field is a script
	stepIndex          int             // the step's index, or -1 outside steps
	ownResults         map[string]bool // the step's own results; set only for its script
}

// A refProblem explains why a variable reference is invalid.
type refProblem struct {
	rejected         bool // an error where Tekton checks the field; otherwise a warning
	failsRun         bool // the run fails even if admission accepts the reference
	misplacedStepRef bool // an error in fields with checksStepRefs
	message          string
}

func refError(format string, args ...any) *refProblem {
	return &refProblem{rejected: true, message: fmt.Sprintf(format, args...)}
}
func refWarning(format string, args ...any) *refProblem {
	return &refProblem{message: fmt.Sprintf(format, args...)}
}

// validateString checks the variable references in a string and reports at most one rejection.
func (r *report) validateString(fldPath *field.Path, text string, s *scope, rules fieldRules) {
	if !mayHaveVariable(text) {
		return
	}
	rejected := false
	reference.Each(text, func(name string) {
		f := s.checkReference(name, text, rules)
		if r.Artifacts && reference.IsArtifact(name) {
			f = checkArtifactPlacement(name, rules)
		}
		switch {
		case f == nil || rejected || s.suppliedRefs[name]:
		case f.rejected && rules.checksAllRefs, f.misplacedStepRef && rules.checksStepRefs:
			rejected = true
			r.invalid(fldPath, field.OmitValueType{}, "$(%s): %s", truncate(name), f.message)
		case s.isPassed(name):
		case f.failsRun || f.rejected && rules.isActionParam:
			r.willFail(fldPath, field.OmitValueType{}, "$(%s): %s", truncate(name), f.message)
		default:
			r.warn(fldPath, "$(%s): %s", truncate(name), f.message)
		}
	})
	if rules.isScript {
		r.warnInjection(fldPath, text)
	}
}

func (s *scope) isPassed(name string) bool {
	v, ok := reference.Of("params", name)
	return ok && s.passedParams[v.Name]
}

func mayHaveVariable(text string) bool { return strings.Contains(text, "$(") }

// warnInjection warns of params in a script, because their values can inject commands.
func (r *report) warnInjection(fldPath *field.Path, script string) {
	first := ""
	reference.Each(script, func(name string) {
		if _, ok := reference.Of("params", strings.TrimPrefix(name, "inputs.")); ok && first == "" {
			first = name
		}
	})
	if first != "" {
		r.warn(fldPath, "$(%s) in a script allows command injection: pass it in env as X, and use \"$X\"", truncate(first))
	}
}

// checkReference returns nil for a valid reference or a non-Tekton one, such as $(date).
func (s *scope) checkReference(name, text string, rules fieldRules) *refProblem {
	switch {
	case strings.HasPrefix(name, "params.") || strings.HasPrefix(name, "params["):
		return s.checkParam(name, text, rules)
	case strings.HasPrefix(name, "inputs.params."):
		return s.checkLegacyParam(strings.TrimPrefix(name, "inputs."), text, rules)
	case strings.HasPrefix(name, "context.task"):
		return checkContext(name, rules)
	case strings.HasPrefix(name, "results.") || strings.HasPrefix(name, "results["):
		return s.checkResult(name, rules)
	case strings.HasPrefix(name, "step.results.") && rules.ownResults != nil:
		return checkOwnResult(name, rules)
	case reference.IsArtifact(name):
		return &refProblem{rejected: true, misplacedStepRef: true, failsRun: rules.stepIndex >= 0, message: artifactsDisabledMessage}
	case reference.IsStepResult(name):
		return s.checkStepResult(name, rules)
	case strings.HasPrefix(name, "workspaces.") && !s.allowsUndeclared && !s.isStepAction:
		return s.checkWorkspace(name)
	default:
		return nil
	}
}

// checkLegacyParam never rejects, because Tekton substitutes $(inputs.params.*) unchecked.
func (s *scope) checkLegacyParam(name, text string, rules fieldRules) *refProblem {
	if f := s.checkParam(name, text, rules); f != nil {
		return &refProblem{failsRun: f.failsRun, message: f.message}
	}
	return &refProblem{message: fmt.Sprintf("deprecated syntax: use $(%s)", truncate(name))}
}

func (s *scope) checkParam(name, text string, rules fieldRules) *refProblem {
	v, ok := reference.Of("params", name)
	if hasTooManyDots(v) && strings.HasPrefix(name, "params.") {
		return refError("too many dots: if the param's name contains dots, use $(params[\"<name>\"])")
	}
	known, declared := s.lookupParam(v.Name)
	switch {
	case (!ok || !declared) && s.allowsUndeclared:
		return nil
	case isUnquotedBracket(name, ok):
		return unquotedBracketWarning()
	case !ok || !declared:
		return s.unknownParam(name)
	case known.kind == crds.ParamTypeArray:
		f := checkArrayParam(v, known, text, rules)
		if _, isLocal := s.params[v.Name]; f != nil && !isLocal && s.parent.isPipeline {
			f.rejected, f.failsRun = false, rules.checksAllRefs
		}
		return f
	case known.kind == crds.ParamTypeObject:
		return s.checkObjectParam(v, known, rules)
	case v.Rest == "" || v.Whole() && rules.allowsWholeValue || s.declaresParam(v.Name+v.Rest):
		return nil
	default:
		return refWarning("param %q is a string: remove the index or key", truncate(v.Name))
	}
}

// isUnquotedBracket reports whether name is params[...] without quotes, which Tekton ignores.
func isUnquotedBracket(name string, isVariable bool) bool {
	return !isVariable && strings.HasPrefix(name, "params[")
}

func unquotedBracketWarning() *refProblem {
	return refWarning("invalid param reference: use $(params.<name>) or $(params[\"<name>\"])")
}

func (s *scope) lookupParam(name string) (paramInfo, bool) {
	known, declared := s.params[name]
	if !declared && s.parent != nil {
		return s.parent.lookupParam(name)
	}
	return known, declared
}

func (s *scope) declaresParam(name string) bool {
	_, declared := s.lookupParam(name)
	return declared
}

func (s *scope) unknownParam(name string) *refProblem {
	if dotted := strings.TrimPrefix(name, "params."); s.declaresParam(dotted) {
		return refError("a param name that contains a dot needs brackets: use $(params[%q])", truncate(dotted))
	}
	return refError("non-existent variable: declare it in params, or correct the name")
}

// hasTooManyDots reports whether a variable has more parts than OBJECT.KEY.
func hasTooManyDots(v reference.Variable) bool {
	return strings.HasPrefix(v.Rest, ".") && strings.Contains(v.Rest[1:], ".")
}

func checkArrayParam(v reference.Variable, info paramInfo, text string, rules fieldRules) *refProblem {
	if index, indexed := v.Index(); indexed {
		if info.value != nil && (index < 0 || index >= len(info.value.ArrayVal)) {
			return &refProblem{failsRun: true, message: fmt.Sprintf("index out of range, param %q has %d elements: pass more, or use a lower index (the first is 0)", truncate(v.Name), len(info.value.ArrayVal))}
		}
		return nil
	}
	_, isolated := reference.Whole(text)
	if isolated && (rules.allowsArrayElement || rules.allowsWholeValue) {
		return nil
	}
	if rules.allowsArrayElement {
		return refError("array param %q is not properly isolated: use $(params.%s[*]) as a whole element", truncate(v.Name), truncate(v.Name))
	}
	return refError("array param %q is not properly isolated: use it as a whole element of command or args, or index it as in $(params.%s[0])", truncate(v.Name), truncate(v.Name))
}

func (s *scope) checkObjectParam(v reference.Variable, info paramInfo, rules fieldRules) *refProblem {
	f := &refProblem{rejected: !s.allowsUndeclared}
	key, keyed := v.Key()
	_, known := info.keys[key]
	switch {
	case keyed && (known || info.keys == nil), !keyed && rules.allowsWholeValue:
		return nil
	case keyed:
		f.message = fmt.Sprintf("object %q has no key %q: declare it in its properties, or correct the name", truncate(v.Name), truncate(key))
	default:
		f.message = fmt.Sprintf("object param %q cannot be used as a whole here: select a key with $(params.%s.<key>)", truncate(v.Name), truncate(v.Name))
	}
	return f
}

// checkContext only warns outside steps, because Tekton does not check StepActions.
func checkContext(name string, rules fieldRules) *refProblem {
	const hint = "use context.taskRun.name, .namespace or .uid, or context.task.name or .retry-count"
	for scope, names := range map[string][]string{
		"context.taskRun": {"name", "namespace", "uid"},
		"context.task":    {"name", "retry-count"},
	} {
		v, ok := reference.Of(scope, name)
		switch {
		case !ok:
		case !slices.Contains(names, v.Name) || hasTooManyDots(v):
			return &refProblem{rejected: rules.stepIndex >= 0, message: "non-existent variable: " + hint}
		case v.Rest != "":
			return refWarning("context variables have no index or key: %s", hint)
		default:
			return nil
		}
	}
	return nil
}

// checkResult rejects undeclared results only in scripts, as Tekton does.
func (s *scope) checkResult(name string, rules fieldRules) *refProblem {
	v, ok := reference.Of("results", name)
	switch {
	case ok && (s.results[v.Name] || s.isStepAction) && v.Rest == ".path":
		return nil
	case ok && s.results[v.Name] && !hasTooManyDots(v):
		return refWarning("a result has only a path: use $(results.%s.path)", truncate(v.Name))
	default:
		return &refProblem{rejected: rules.isScript, message: "undeclared result: add it to results, or correct the name; for a name with dots use $(results[\"<name>\"].path)"}
	}
}

func checkOwnResult(name string, rules fieldRules) *refProblem {
	v, ok := reference.Of("step.results", name)
	switch {
	case ok && rules.ownResults[v.Name] && !hasTooManyDots(v):
		return nil
	case len(rules.ownResults) == 0 && rules.stepIndex >= 0: // Tekton does not check this case
		return &refProblem{message: "undeclared step result, so the reference is not replaced: add it to the step's results"}
	}
	return refError("undeclared step result: add it to the step's results, or correct the name")
}

func (s *scope) checkStepResult(name string, rules fieldRules) *refProblem {
	step, rest, _ := strings.Cut(strings.TrimPrefix(name, "steps."), ".results.")
	switch {
	case !rules.allowsStepResults:
		return &refProblem{rejected: rules.stepIndex >= 0, misplacedStepRef: true, failsRun: rules.stepIndex >= 0, message: "step results are available only in env, command, args and when of later steps: pass it in env"}
	case rules.stepIndex >= 0 && !s.steps.earlierStepDeclares(step, rest, rules.stepIndex):
		return refWarning("no earlier step declares this result: add it to that step's results, or correct the name")
	default:
		return nil
	}
}

func (s *scope) checkWorkspace(name string) *refProblem {
	workspace, _, _ := strings.Cut(strings.TrimPrefix(name, "workspaces."), ".")
	if s.workspaces[workspace] || s.parent != nil && s.parent.workspaces[workspace] {
		return nil
	}
	return &refProblem{message: "undeclared workspace, so the reference is not replaced: add it to workspaces, or correct the name"}
}
