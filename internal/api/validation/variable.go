package validation

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/validate/content"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/defaulting"
	"millrace/internal/api/fields/finding"
	"millrace/internal/api/reference"
)

// A variableScope holds the names that the variables in one task can refer to.
type variableScope struct {
	params           map[string]paramInfo
	pipelineScope    *variableScope  // the enclosing pipeline's scope, or nil
	alwaysValidRefs  map[string]bool // variables that are valid because the run supplies their values
	passedParams     map[string]bool // undeclared params that the pipeline task passes
	passedStrings    map[string]bool // the passed params whose value is certain to be a string
	results          map[string]bool
	workspaces       map[string]bool
	steps            stepsByName
	allowsUndeclared bool // an enclosing pipeline may supply more params and workspaces
	isStepAction     bool // the scope is a StepAction's, so the task's workspaces and results are unknown
	isPipeline       bool // the scope belongs to a Pipeline rather than a task
}

type paramInfo struct {
	paramType  crds.ParamType
	objectKeys map[string]crds.PropertySpec // an object's keys, or nil if unknown
	runValue   *crds.ParamValue             // the run's value, or nil if unknown
	written    *crds.ParamValue             // the run's value or else the default, or nil
}

func (p paramInfo) quoteAdvice() string {
	if p.written == nil {
		return ""
	}
	return defaulting.QuoteAdvice(*p.written)
}

func taskScope(spec *crds.TaskSpec) *variableScope {
	return &variableScope{
		params:     indexParams(spec.Params),
		results:    nameSet(spec.Results, func(result crds.TaskResult) string { return result.Name }),
		workspaces: declaredWorkspaces(spec),
		steps:      indexSteps(spec.Steps),
	}
}

func declaredWorkspaces(spec *crds.TaskSpec) map[string]bool {
	return nameSet(spec.Workspaces, func(w crds.WorkspaceDeclaration) string { return w.Name })
}

func indexParams(specs crds.ParamSpecs) map[string]paramInfo {
	params := make(map[string]paramInfo, len(specs))
	for _, spec := range specs {
		params[spec.Name] = paramInfo{paramType: defaulting.ParamType(spec), objectKeys: maps.Clone(spec.Properties), written: spec.Default}
	}
	return params
}

// addRunInputs adds a run's params and workspaces to the scope. A param takes the type of the run's
// value, but keeps its declared object keys.
func (s *variableScope) addRunInputs(specs crds.ParamSpecs, params crds.Params, workspaces []crds.WorkspaceBinding) {
	ifKnown := func(value *crds.ParamValue) *crds.ParamValue {
		if value == nil || slices.ContainsFunc(value.ArrayVal, mayHaveVariable) { // the final length of an array with variables is unknown
			return nil
		}
		return value
	}
	for _, spec := range specs {
		declared := s.params[spec.Name]
		declared.runValue = ifKnown(spec.Default)
		s.params[spec.Name] = declared
	}
	for i, p := range params {
		declared := s.params[p.Name]
		declared.runValue, declared.written = ifKnown(&params[i].Value), &params[i].Value
		declared.paramType = defaulting.ValueType(p.Value)
		if declared.objectKeys == nil {
			declared.objectKeys = objectKeys(p.Value)
		}
		s.params[p.Name] = declared
	}
	for _, w := range workspaces {
		s.workspaces[w.Name] = true
	}
}

// keepDeclaredArrayTypes resets params declared as arrays to type array, whatever value the run passes.
// Tekton validates them by their declared type.
func (s *variableScope) keepDeclaredArrayTypes(specs crds.ParamSpecs) {
	for _, spec := range specs {
		if p := s.params[spec.Name]; defaulting.ParamType(spec) == crds.ParamTypeArray {
			p.paramType = crds.ParamTypeArray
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
	rejectsInvalidRefs       bool // Tekton's admission checks all variables in this field
	allowsArrayElement       bool // an array param may be a whole list element, as in command and args
	allowsWholeValue         bool // an array or object param may be the field's entire value
	rejectsMisplacedStepRefs bool // Tekton's admission checks step results and artifacts in this field
	allowsStepResults        bool // results of earlier steps are available
	isStepActionParam        bool // the field is a param passed to a StepAction, which Tekton checks only at run time
	isScript                 bool
	isInGuard                bool            // the field is in a step's when expression with the operator in
	stepIndex                int             // the step's index, or -1 outside steps
	declaredStepResults      map[string]bool // the results that this step declares; set only for the script field
}

type refProblem struct {
	isError          bool // the problem is an error in fields that Tekton checks, and a warning in others
	failsRun         bool // the run fails even if admission accepts the reference
	misplacedStepRef bool // a step result or artifact is not allowed here; see fieldRules.rejectsMisplacedStepRefs
	lacksKey         bool // an object lacks the key
	selectsInString  bool // a string has an index or key
	outOfRange       bool // an array lacks the index
	reason           finding.Reason
	message          string
}

// facts describes the problem, for the reference $(name).
func (p *refProblem) facts(name string) finding.Facts {
	return finding.Facts{Reason: p.reason, Variable: name}
}

func (r *validationReport) warnAboutReference(fldPath *field.Path, name string, p *refProblem, certainty finding.Certainty) {
	facts := p.facts(name)
	facts.Certainty = certainty
	r.warnAboutf(facts, fldPath, "$(%s): %s", truncate(name), p.message)
}

func (r *validationReport) warnReferenceWillFail(fldPath *field.Path, name string, p *refProblem) {
	r.warnRunWillFailAboutf(p.facts(name), fldPath, field.OmitValueType{}, "$(%s): %s", truncate(name), p.message)
}

func refError(format string, args ...any) *refProblem {
	return &refProblem{isError: true, message: fmt.Sprintf(format, args...)}
}
func refWarning(format string, args ...any) *refProblem {
	return &refProblem{message: fmt.Sprintf(format, args...)}
}

// validateStringVariables checks the variable references in a string. It adds at most one error.
func (r *validationReport) validateStringVariables(fldPath *field.Path, text string, s *variableScope, rules fieldRules) {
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
		case f == nil, rejected, s.alwaysValidRefs[name], r.isRemoteParam(s, name):
		case f.isError && rules.rejectsInvalidRefs, f.misplacedStepRef && rules.rejectsMisplacedStepRefs:
			rejected = true
			r.reject(f.facts(name), field.Invalid(fldPath, field.OmitValueType{}, fmt.Sprintf("$(%s): %s", truncate(name), f.message)))
		case s.isPassedParam(name, f):
		case f.outOfRange && rules.isInGuard:
			r.warnAboutReference(fldPath, name, f, finding.StepIsSkipped)
		case f.failsRun || f.isError && rules.isStepActionParam:
			restore := r.failsOnlyIf(rules.isStepActionParam && r.failureCertainty() == finding.RunWillFail, finding.FailsIfUsed)
			r.warnReferenceWillFail(fldPath, name, f)
			restore()
		default:
			r.warnAboutReference(fldPath, name, f, finding.NoFailure)
		}
	})
	if rules.isScript {
		r.warnScriptInjection(fldPath, text)
	}
}

// isPassedParam reports whether the pipeline task passes the param, with a value for which f may not be a problem.
func (s *variableScope) isPassedParam(name string, f *refProblem) bool {
	v, ok := reference.Of("params", name)
	_, isDeclared := s.params[v.Name]
	isString := f.selectsInString && (isDeclared || s.passedStrings[v.Name])
	return ok && s.passedParams[v.Name] && !isString
}

func mayHaveVariable(text string) bool { return strings.Contains(text, "$(") }

// warnScriptInjection warns of params in a script, because their values can inject commands.
func (r *validationReport) warnScriptInjection(fldPath *field.Path, script string) {
	first := ""
	reference.Each(script, func(name string) {
		if _, ok := reference.Of("params", strings.TrimPrefix(name, "inputs.")); ok && first == "" {
			first = name
		}
	})
	if first != "" {
		r.warnAboutf(finding.Facts{Reason: finding.ScriptInjection}, fldPath,
			"$(%s) in a script allows command injection: pass it in env as X, and use \"$X\"", truncate(first))
	}
}

// checkReference returns the problem with a variable reference, or nil if it is valid. It ignores
// shell syntax such as $(date).
func (s *variableScope) checkReference(name, text string, rules fieldRules) *refProblem {
	switch {
	case strings.HasPrefix(name, "params.") || strings.HasPrefix(name, "params["):
		return s.checkParam(name, text, rules)
	case strings.HasPrefix(name, "inputs.params."):
		return s.checkLegacyParam(strings.TrimPrefix(name, "inputs."), text, rules)
	case strings.HasPrefix(name, "context.task"):
		return checkContextVariable(name, rules)
	case strings.HasPrefix(name, "results.") || strings.HasPrefix(name, "results["):
		return s.checkResult(name, rules)
	case strings.HasPrefix(name, "step.results.") && rules.declaredStepResults != nil:
		return checkCurrentStepResult(name, rules)
	case reference.IsArtifact(name):
		return &refProblem{isError: true, misplacedStepRef: true, failsRun: rules.stepIndex >= 0, message: artifactsDisabledMessage}
	case reference.IsStepResult(name):
		return s.checkStepResult(name, rules)
	case strings.HasPrefix(name, "steps.") && strings.HasSuffix(name, exitCodeSuffix) && len(s.steps) > 0:
		return s.checkExitCode(strings.TrimSuffix(strings.TrimPrefix(name, "steps."), exitCodeSuffix))
	case strings.HasPrefix(name, "workspaces.") && !s.allowsUndeclared && !s.isStepAction:
		return s.checkWorkspace(name)
	default:
		return nil
	}
}

// checkLegacyParam checks a deprecated $(inputs.params.*) reference. Admission only warns about it,
// because Tekton does not check this form.
func (s *variableScope) checkLegacyParam(name, text string, rules fieldRules) *refProblem {
	if f := s.checkParam(name, text, rules); f != nil {
		return &refProblem{failsRun: f.failsRun, reason: f.reason, message: f.message}
	}
	return &refProblem{reason: finding.Deprecated, message: fmt.Sprintf("deprecated syntax: use $(%s)", truncate(name))}
}

func (s *variableScope) checkParam(name, text string, rules fieldRules) *refProblem {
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
		return s.unknownParamProblem(name)
	case known.paramType == crds.ParamTypeArray:
		f := checkArrayParam(v, known, text, rules)
		if _, isLocal := s.params[v.Name]; f != nil && !isLocal && s.pipelineScope.isPipeline {
			f.isError, f.failsRun = false, rules.rejectsInvalidRefs
		}
		return f
	case known.paramType == crds.ParamTypeObject:
		return s.checkObjectParam(v, known, rules)
	case v.Rest == "", s.declaresParam(v.Name + v.Rest): // the reference has no selector, or the dots are part of the name
		return nil
	case v.Whole() && rules.allowsWholeValue && known.quoteAdvice() == "":
		return nil
	default:
		return stringParamProblem(v, known)
	}
}

func stringParamProblem(v reference.Variable, info paramInfo) *refProblem {
	f := refWarning("param %q is a string: remove the index or key", truncate(v.Name))
	if advice := info.quoteAdvice(); advice != "" {
		f = refWarning("in param %q, %s", truncate(v.Name), advice)
	}
	f.selectsInString = true
	return f
}

// isUnquotedBracket reports whether name is params[...] without quotes, which Tekton ignores.
func isUnquotedBracket(name string, isVariable bool) bool {
	return !isVariable && strings.HasPrefix(name, "params[")
}

func unquotedBracketWarning() *refProblem {
	return refWarning("invalid param reference: use $(params.<name>) or $(params[\"<name>\"])")
}

func (s *variableScope) lookupParam(name string) (paramInfo, bool) {
	known, declared := s.params[name]
	if !declared && s.pipelineScope != nil {
		return s.pipelineScope.lookupParam(name)
	}
	return known, declared
}

func (s *variableScope) declaresParam(name string) bool {
	_, declared := s.lookupParam(name)
	return declared
}

func (s *variableScope) unknownParamProblem(name string) *refProblem {
	if dotted := strings.TrimPrefix(name, "params."); s.declaresParam(dotted) {
		return refError("a param name that contains a dot needs brackets: use $(params[%q])", truncate(dotted))
	}
	return &refProblem{isError: true, reason: finding.UndeclaredParam, message: "non-existent variable: declare it in params, or correct the name"}
}

// hasTooManyDots reports whether a variable selects a nested key, as in $(params.a.b.c).
func hasTooManyDots(v reference.Variable) bool {
	return strings.HasPrefix(v.Rest, ".") && strings.Contains(v.Rest[1:], ".")
}

func checkIndex(v reference.Variable, info paramInfo) *refProblem {
	index, indexed := v.Index()
	isLengthKnown := info.runValue != nil && info.runValue.Type == crds.ParamTypeArray
	if !indexed || !isLengthKnown {
		return nil
	}
	if index >= 0 && index < len(info.runValue.ArrayVal) {
		return nil
	}
	return &refProblem{failsRun: true, outOfRange: true, message: fmt.Sprintf("index out of range, param %q has %d elements: "+
		"pass more, or use a lower index (the first is 0)", truncate(v.Name), len(info.runValue.ArrayVal))}
}

func checkArrayParam(v reference.Variable, info paramInfo, text string, rules fieldRules) *refProblem {
	if _, indexed := v.Index(); indexed {
		return checkIndex(v, info)
	}
	_, isolated := reference.Whole(text)
	if isolated && (rules.allowsArrayElement || rules.allowsWholeValue) {
		return nil
	}
	if rules.allowsArrayElement {
		return refError("array param %q is not properly isolated: use $(params.%s[*]) as a whole element", truncate(v.Name), truncate(v.Name))
	}
	return refError("array param %q is not properly isolated: use it as a whole element of command or args, or index it as in $(params.%s[0])",
		truncate(v.Name), truncate(v.Name))
}

func (s *variableScope) checkObjectParam(v reference.Variable, info paramInfo, rules fieldRules) *refProblem {
	f := &refProblem{isError: !s.allowsUndeclared}
	key, keyed := v.Key()
	_, known := info.objectKeys[key]
	mayHaveKey := known || info.objectKeys == nil
	switch {
	case keyed && mayHaveKey, !keyed && rules.allowsWholeValue:
		return nil
	case keyed:
		f.message = fmt.Sprintf("object %q has no key %q: declare it in its properties, or correct the name", truncate(v.Name), truncate(key))
	default:
		f.message = fmt.Sprintf("object param %q cannot be used as a whole here: select a key with $(params.%s.<key>)", truncate(v.Name), truncate(v.Name))
	}
	return f
}

// checkContextVariable checks a $(context.task*) variable. An unknown name is an error in a step.
// In a StepAction it is only a warning, because Tekton does not check StepActions.
func checkContextVariable(name string, rules fieldRules) *refProblem {
	const hint = "use context.taskRun.name, .namespace or .uid, or context.task.name or .retry-count"
	for scope, names := range map[string][]string{
		"context.taskRun": {"name", "namespace", "uid"},
		"context.task":    {"name", "retry-count"},
	} {
		v, ok := reference.Of(scope, name)
		switch {
		case !ok:
		case !slices.Contains(names, v.Name) || hasTooManyDots(v):
			return &refProblem{isError: rules.stepIndex >= 0, message: "non-existent variable: " + hint}
		case v.Rest != "":
			return refWarning("context variables have no index or key: %s", hint)
		default:
			return nil
		}
	}
	return nil
}

// checkResult checks a $(results.*) variable. As in Tekton, only scripts reject an undeclared one.
func (s *variableScope) checkResult(name string, rules fieldRules) *refProblem {
	v, ok := reference.Of("results", name)
	mayBeDeclared := s.results[v.Name] || s.isStepAction
	switch {
	case ok && mayBeDeclared && v.Rest == ".path":
		return nil
	case ok && s.results[v.Name] && !hasTooManyDots(v):
		return refWarning("a result has only a path: use $(results.%s.path)", truncate(v.Name))
	default:
		return &refProblem{
			isError: rules.isScript, message: "undeclared result: add it to results, or correct the name; for a name with dots use $(results[\"<name>\"].path)",
		}
	}
}

func checkCurrentStepResult(name string, rules fieldRules) *refProblem {
	v, ok := reference.Of("step.results", name)
	switch {
	case ok && rules.declaredStepResults[v.Name] && !hasTooManyDots(v):
		return nil
	case len(rules.declaredStepResults) == 0 && rules.stepIndex >= 0: // only a warning, because Tekton does not check a step that declares no results
		return &refProblem{message: "undeclared step result, so the reference is not replaced: add it to the step's results"}
	}
	return refError("undeclared step result: add it to the step's results, or correct the name")
}

func (s *variableScope) checkStepResult(name string, rules fieldRules) *refProblem {
	step, rest, _ := strings.Cut(strings.TrimPrefix(name, "steps."), ".results.")
	switch {
	case !rules.allowsStepResults:
		return &refProblem{
			isError: rules.stepIndex >= 0, misplacedStepRef: true, failsRun: rules.stepIndex >= 0,
			message: "step results are available only in env, command, args and when of later steps: pass it in env",
		}
	case rules.stepIndex >= 0 && !s.steps.earlierStepDeclaresResult(step, rest, rules.stepIndex):
		return refWarning("no earlier step declares this result: add it to that step's results, or correct the name")
	default:
		return nil
	}
}

const exitCodeSuffix = ".exitCode.path"

// checkExitCode checks the name in $(steps.NAME.exitCode.path). Unlike a step result's, it is the container's name.
func (s *variableScope) checkExitCode(container string) *refProblem {
	step, hasPrefix := strings.CutPrefix(container, "step-")
	mayBeTruncated := len(container) >= content.DNS1123LabelMaxLength-1 // truncation also removes a final dash
	if _, ok := s.steps[step]; hasPrefix && (ok || mayBeTruncated) {
		return nil
	}
	if _, ok := s.steps[container]; ok {
		return refWarning("the reference is not replaced without the prefix step-: use $(steps.step-%s%s)", container, exitCodeSuffix)
	}
	return refWarning("no such step, so the reference is not replaced: use $(steps.step-<name>%s)", exitCodeSuffix)
}

func (s *variableScope) checkWorkspace(name string) *refProblem {
	workspace, _, _ := strings.Cut(strings.TrimPrefix(name, "workspaces."), ".")
	if s.workspaces[workspace] || s.pipelineScope != nil && s.pipelineScope.workspaces[workspace] {
		return nil
	}
	return &refProblem{message: "undeclared workspace, so the reference is not replaced: add it to workspaces, or correct the name"}
}
