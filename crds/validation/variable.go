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

// A scope is what references in the texts of one task can be to.
type scope struct {
	params     map[string]param
	beyond     *scope          // of the pipeline that the task is written in; nil if there is none
	supplied   map[string]bool // references that the run replaces although they are not declared
	passed     map[string]bool // params that a pipeline task passes without declaring them
	results    map[string]bool
	workspaces map[string]bool
	steps      steps
	open       bool // it is part of a pipeline, which hands down parameters and workspaces of its own
	action     bool // it is a StepAction, whose task declares the workspaces and results
	loose      bool // it is a Pipeline's, whose arrays Tekton does not look for in its tasks
}

// A param is what a reference has to know of a parameter.
type param struct {
	kind  crds.ParamType
	keys  map[string]crds.PropertySpec // of an object; nil if nobody knows
	value *crds.ParamValue             // what the run gives; nil if it is not known yet
}

// scopeOf is what the task itself declares.
func scopeOf(spec *crds.TaskSpec) *scope {
	s := &scope{
		params:     paramsOf(spec.Params),
		results:    make(map[string]bool, len(spec.Results)),
		workspaces: declaredWorkspaces(spec),
		steps:      stepsOf(spec.Steps),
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

func paramsOf(specs crds.ParamSpecs) map[string]param {
	params := make(map[string]param, len(specs))
	for _, spec := range specs {
		params[spec.Name] = param{kind: defaulting.ParamType(spec), keys: maps.Clone(spec.Properties)}
	}
	return params
}

// give adds what a run gives to a task that is written in it, which need not declare it.
// What the run gives says which type is meant, and the task which keys there are.
func (s *scope) give(params crds.Params, workspaces []crds.WorkspaceBinding) {
	for i, p := range params {
		declared := s.params[p.Name]
		if !slices.ContainsFunc(p.Value.ArrayVal, refers) { // otherwise its length is not known yet
			declared.value = &params[i].Value
		}
		declared.kind = defaulting.ValueType(p.Value)
		if declared.keys == nil {
			declared.keys = keysOf(p.Value)
		}
		s.params[p.Name] = declared
	}
	for _, w := range workspaces {
		s.workspaces[w.Name] = true
	}
}

// keepArrays: what is declared as an array Tekton looks for as one, whatever is given.
func (s *scope) keepArrays(specs crds.ParamSpecs) {
	for _, spec := range specs {
		if p := s.params[spec.Name]; defaulting.ParamType(spec) == crds.ParamTypeArray {
			p.kind = crds.ParamTypeArray
			s.params[spec.Name] = p
		}
	}
}

func keysOf(value crds.ParamValue) map[string]crds.PropertySpec {
	if value.Type != crds.ParamTypeObject {
		return nil
	}
	keys := make(map[string]crds.PropertySpec, len(value.ObjectVal))
	for key := range value.ObjectVal {
		keys[key] = crds.PropertySpec{}
	}
	return keys
}

// A place is a text in which references are, and what can be put in there.
type place struct {
	strict   bool            // Tekton looks here; elsewhere it finds out when the task runs
	elements bool            // a whole element can be a whole array: of command and args
	values   bool            // a whole text can be a whole array or object: the value of a parameter
	early    bool            // here Tekton looks for results of steps and artifacts, and for nothing else
	later    bool            // the results of the steps before it are known
	inlined  bool            // a param of a StepAction, which Tekton validates after inlining it
	script   bool            // the text is a program
	step     int             // which step it is in; -1 outside of steps
	results  map[string]bool // those of the step itself, in its script
}

// A fault is why a reference is no good there.
type fault struct {
	refused bool // else its author is told
	fails   bool // the run fails even where admission accepts it; any other reference stays as text
	early   bool // refused in places that are early, too
	why     string
}

func wrong(why string, args ...any) *fault {
	return &fault{refused: true, why: fmt.Sprintf(why, args...)}
}
func doubtful(why string, args ...any) *fault {
	return &fault{why: fmt.Sprintf(why, args...)}
}

// text looks at each reference of a text. One that is refused is enough.
func (r *report) text(at *field.Path, text string, s *scope, in place) {
	if !refers(text) {
		return
	}
	refused := false
	reference.Each(text, func(name string) {
		f := s.judge(name, text, in)
		if r.Artifacts && reference.IsArtifact(name) {
			f = artifactPlacement(name, in)
		}
		switch {
		case f == nil || refused || s.supplied[name]:
		case f.refused && in.strict, f.early && in.early:
			refused = true
			r.invalid(at, field.OmitValueType{}, "$(%s): %s", cut(name), f.why)
		case s.isPassed(name):
		case f.fails || f.refused && in.inlined:
			r.fails(at, field.OmitValueType{}, "$(%s): %s", cut(name), f.why)
		default:
			r.warn(at, "$(%s): %s", cut(name), f.why)
		}
	})
	if in.script {
		r.injection(at, text)
	}
}

func (s *scope) isPassed(name string) bool {
	v, ok := reference.Of("params", name)
	return ok && s.passed[v.Name]
}

// refers tells whether there may be a reference in a text: in most there is none.
func refers(text string) bool { return strings.Contains(text, "$(") }

// injection warns of values that become a part of a program: whoever gives the value
// says what the program does.
func (r *report) injection(at *field.Path, script string) {
	first := ""
	reference.Each(script, func(name string) {
		if _, ok := reference.Of("params", strings.TrimPrefix(name, "inputs.")); ok && first == "" {
			first = name
		}
	})
	if first != "" {
		r.warn(at, "$(%s) in a script allows command injection: pass it in env as X, and use \"$X\"", cut(first))
	}
}

// judge tells what is wrong with a reference; nil if nothing is, or if it is none of
// ours, as $(date) is the shell's.
func (s *scope) judge(name, text string, in place) *fault {
	switch {
	case strings.HasPrefix(name, "params.") || strings.HasPrefix(name, "params["):
		return s.judgeParam(name, text, in)
	case strings.HasPrefix(name, "inputs.params."):
		return s.judgeOldParam(strings.TrimPrefix(name, "inputs."), text, in)
	case strings.HasPrefix(name, "context.task"):
		return judgeContext(name, in)
	case strings.HasPrefix(name, "results.") || strings.HasPrefix(name, "results["):
		return s.judgeResult(name, in)
	case strings.HasPrefix(name, "step.results.") && in.results != nil:
		return judgeOwnResult(name, in)
	case reference.IsArtifact(name):
		return &fault{refused: true, early: true, fails: in.step >= 0, why: artifactsDisabled}
	case reference.IsStepResult(name):
		return s.judgeStepResult(name, in)
	case strings.HasPrefix(name, "workspaces.") && !s.open && !s.action:
		return s.judgeWorkspace(name)
	default:
		return nil
	}
}

// judgeOldParam: Tekton does not look at them any more, and puts them in.
func (s *scope) judgeOldParam(name, text string, in place) *fault {
	if f := s.judgeParam(name, text, in); f != nil {
		return &fault{fails: f.fails, why: f.why}
	}
	return &fault{why: fmt.Sprintf("deprecated syntax: use $(%s)", cut(name))}
}

func (s *scope) judgeParam(name, text string, in place) *fault {
	v, ok := reference.Of("params", name)
	if deep(v) && strings.HasPrefix(name, "params.") {
		return wrong("too many dots: if the param's name contains dots, use $(params[\"<name>\"])")
	}
	known, declared := s.param(v.Name)
	switch {
	case (!ok || !declared) && s.open:
		return nil
	case noReference(name, ok):
		return unquoted()
	case !ok || !declared:
		return s.unknownParam(name)
	case known.kind == crds.ParamTypeArray:
		f := judgeArray(v, known, text, in)
		if _, own := s.params[v.Name]; f != nil && !own && s.beyond.loose {
			f.refused, f.fails = false, in.strict
		}
		return f
	case known.kind == crds.ParamTypeObject:
		return s.judgeObject(v, known, in)
	case v.Rest == "" || v.Whole() && in.values || s.declares(v.Name+v.Rest):
		return nil
	default:
		return doubtful("param %q is a string: remove the index or key", cut(v.Name))
	}
}

// noReference tells brackets in which there is no name within quotes. Tekton does not look
// at them.
func noReference(name string, isVariable bool) bool {
	return !isVariable && strings.HasPrefix(name, "params[")
}

func unquoted() *fault {
	return doubtful("invalid param reference: use $(params.<name>) or $(params[\"<name>\"])")
}

// param is the one of that name: the task's own, or the pipeline's.
func (s *scope) param(name string) (param, bool) {
	known, declared := s.params[name]
	if !declared && s.beyond != nil {
		return s.beyond.param(name)
	}
	return known, declared
}

func (s *scope) declares(name string) bool {
	_, declared := s.param(name)
	return declared
}

func (s *scope) unknownParam(name string) *fault {
	if dotted := strings.TrimPrefix(name, "params."); s.declares(dotted) {
		return wrong("a param name that contains a dot needs brackets: use $(params[%q])", cut(dotted))
	}
	return wrong("non-existent variable: declare it in params, or correct the name")
}

// deep tells names with more dots than an object and its key have.
func deep(v reference.Variable) bool {
	return strings.HasPrefix(v.Rest, ".") && strings.Contains(v.Rest[1:], ".")
}

func judgeArray(v reference.Variable, of param, text string, in place) *fault {
	if index, indexed := v.Index(); indexed {
		if of.value != nil && (index < 0 || index >= len(of.value.ArrayVal)) {
			return &fault{fails: true, why: fmt.Sprintf("index out of range, param %q has %d elements: pass more, or use a lower index (the first is 0)", cut(v.Name), len(of.value.ArrayVal))}
		}
		return nil
	}
	_, isolated := reference.Whole(text)
	if isolated && (in.elements || in.values) {
		return nil
	}
	if in.elements {
		return wrong("array param %q is not properly isolated: use $(params.%s[*]) as a whole element", cut(v.Name), cut(v.Name))
	}
	return wrong("array param %q is not properly isolated: use it as a whole element of command or args, or index it as in $(params.%s[0])", cut(v.Name), cut(v.Name))
}

func (s *scope) judgeObject(v reference.Variable, of param, in place) *fault {
	f := &fault{refused: !s.open}
	key, keyed := v.Key()
	_, known := of.keys[key]
	switch {
	case keyed && (known || of.keys == nil), !keyed && in.values:
		return nil
	case keyed:
		f.why = fmt.Sprintf("object %q has no key %q: declare it in its properties, or correct the name", cut(v.Name), cut(key))
	default:
		f.why = fmt.Sprintf("object param %q cannot be used as a whole here: select a key with $(params.%s.<key>)", cut(v.Name), cut(v.Name))
	}
	return f
}

// judgeContext: in a StepAction Tekton does not look.
func judgeContext(name string, in place) *fault {
	const are = "use context.taskRun.name, .namespace or .uid, or context.task.name or .retry-count"
	for scope, names := range map[string][]string{
		"context.taskRun": {"name", "namespace", "uid"},
		"context.task":    {"name", "retry-count"},
	} {
		v, is := reference.Of(scope, name)
		switch {
		case !is:
		case !slices.Contains(names, v.Name) || deep(v):
			return &fault{refused: in.step >= 0, why: "non-existent variable: " + are}
		case v.Rest != "":
			return doubtful("context variables have no index or key: %s", are)
		default:
			return nil
		}
	}
	return nil
}

// judgeResult: Tekton looks for results of the task in scripts only.
func (s *scope) judgeResult(name string, in place) *fault {
	v, ok := reference.Of("results", name)
	switch {
	case ok && (s.results[v.Name] || s.action) && v.Rest == ".path":
		return nil
	case ok && s.results[v.Name] && !deep(v):
		return doubtful("a result has only a path: use $(results.%s.path)", cut(v.Name))
	default:
		return &fault{refused: in.script, why: "undeclared result: add it to results, or correct the name; for a name with dots use $(results[\"<name>\"].path)"}
	}
}

func judgeOwnResult(name string, in place) *fault {
	v, ok := reference.Of("step.results", name)
	switch {
	case ok && in.results[v.Name] && !deep(v):
		return nil
	case len(in.results) == 0 && in.step >= 0: // Tekton does not look
		return &fault{why: "undeclared step result, so the reference is not replaced: add it to the step's results"}
	}
	return wrong("undeclared step result: add it to the step's results, or correct the name")
}

func (s *scope) judgeStepResult(name string, in place) *fault {
	step, rest, _ := strings.Cut(strings.TrimPrefix(name, "steps."), ".results.")
	switch {
	case !in.later:
		return &fault{refused: in.step >= 0, early: true, fails: in.step >= 0, why: "step results are available only in env, command, args and when of later steps: pass it in env"}
	case in.step >= 0 && !s.steps.leave(step, rest, in.step):
		return doubtful("no earlier step declares this result: add it to that step's results, or correct the name")
	default:
		return nil
	}
}

func (s *scope) judgeWorkspace(name string) *fault {
	workspace, _, _ := strings.Cut(strings.TrimPrefix(name, "workspaces."), ".")
	if s.workspaces[workspace] || s.beyond != nil && s.beyond.workspaces[workspace] {
		return nil
	}
	return &fault{why: "undeclared workspace, so the reference is not replaced: add it to workspaces, or correct the name"}
}
