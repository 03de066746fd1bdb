package plan

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/api/defaulting"
	"millrace/internal/api/reference"
	"millrace/internal/base/collect"
	"millrace/internal/cli/lint"
	"millrace/internal/cli/runspec"
	"millrace/internal/engine/variables"
)

// A resultSupplier replaces the references to omitted tasks with the values of --result.
type resultSupplier struct {
	*embedder

	owner       *lint.Object
	spec        *crds.PipelineRunSpec // without the omitted tasks
	omitted     map[string]crds.PipelineTask
	onlyFinally bool // only finally tasks remain, so --result must also supply $(tasks.status)

	wanted map[string]*wantedResult // keyed by variable name, without any index or key suffix
}

// A wantedResult is a variable that the run needs from an omitted task, such as a result or the task's status.
type wantedResult struct {
	flag     string // the NAME in --result NAME=VALUE
	ref      reference.Task
	uses     []reference.Variable // the selectors
	required bool                 // false if only a pipeline result that is left out refers to it
	value    *crds.ParamValue
	param    string // the pipeline param that replaceWithParam adds to hold the value
	missing  error  // set if the git checkout should have supplied the value
}

// parse splits a reference to an omitted task into a variable and a selector, such as "tasks.a.results.b" and "[0]".
// It returns an empty variable for any other reference.
func (s *resultSupplier) parse(name string) (ref reference.Task, variable, selector string) {
	if rest, ok := strings.CutPrefix(name, "finally."); ok {
		name = "tasks." + rest
	}
	ref, ok := reference.OfTask(name)
	_, isOmitted := s.omitted[ref.Task]
	switch isOmitted = isOmitted || s.plan.args.substitution.replaces(ref); {
	case !ok, !isOmitted && (ref.Task != "" || !s.onlyFinally):
		return ref, "", ""
	case ref.Kind != reference.Result:
		return ref, name, ""
	}
	prefix := "tasks." + ref.Task + "."
	result, _ := reference.Of("results", strings.TrimPrefix(name, prefix))
	return ref, prefix + "results." + ref.Result, result.Rest
}

func (s *resultSupplier) supply(assignments []string) error {
	s.wanted = map[string]*wantedResult{}
	s.rewriteTasks(s.record(true))
	pipeline := s.spec.PipelineSpec
	pipeline.Results = slices.DeleteFunc(pipeline.Results, func(result crds.PipelineResult) bool {
		keep := s.canReport(result.Value)
		rewrite(&result.Value, s.record(keep))
		variable, _ := reference.Whole(result.Value.StringVal)
		if ref, _ := reference.OfTask(variable); !keep && !s.plan.args.substitution.replaces(ref) { // a replaced clone has no commit to report
			s.warnf("the pipeline result %q is left out, because it must start with a result of a task that runs", result.Name)
		}
		return !keep
	})
	byFlag := map[string]*wantedResult{}
	for variable, w := range s.wanted {
		w.flag = strings.TrimPrefix(variable, "tasks.")
		if w.ref.Task == "" {
			w.flag = variable
		} else if short := w.ref.Task + "." + w.ref.Result; w.ref.Kind == reference.Result && s.wanted["tasks."+short] == nil {
			w.flag = short // use the short form TASK.RESULT, unless it collides with TASK.status or TASK.reason
		}
		byFlag[w.flag] = w
	}
	if err := s.assign(byFlag, assignments); err != nil {
		return err
	}
	for _, flag := range slices.Sorted(maps.Keys(byFlag)) {
		s.plan.args.substitution.supplyResult(byFlag[flag])
		s.missing = append(s.missing, byFlag[flag].checkSupplied(s.declaration(byFlag[flag], "")))
	}
	s.keepResultOrder()
	s.rewriteTasks(s.replaceWithParam)
	s.fillPipelineResults()
	return nil
}

// keepResultOrder adds runAfter for each supplied result of a task that still runs, because the reference no longer implies that order.
func (s *resultSupplier) keepResultOrder() {
	for i := range s.spec.PipelineSpec.Tasks {
		t := &s.spec.PipelineSpec.Tasks[i]
		outside := *t
		outside.Description, outside.PipelineSpec = "", nil
		eachReference(outside, func(name string) {
			ref, variable, _ := s.parse(name)
			isOfOtherTask := variable != "" && ref.Task != "" && ref.Task != t.Name
			if isOfOtherTask && !s.plan.args.omits(ref.Task) {
				appendOnce(&t.RunAfter, ref.Task)
			}
		})
	}
}

// rewriteTasks rewrites the parts of the run in which the controller substitutes results.
func (s *resultSupplier) rewriteTasks(replace replacer) {
	for _, t := range runspec.Tasks(s.spec.PipelineSpec) {
		written := *t
		t.Description, t.PipelineSpec = "", nil // a nested pipeline refers to its own tasks
		var unsubstituted crds.TaskSpec
		if t.TaskSpec != nil {
			unsubstituted = t.TaskSpec.TaskSpec
			t.TaskSpec.Description, t.TaskSpec.Params, t.TaskSpec.Results = "", nil, nil
		}
		rewrite(t, replace)
		t.Description, t.PipelineSpec = written.Description, written.PipelineSpec
		if t.TaskSpec != nil {
			t.TaskSpec.Description, t.TaskSpec.Params, t.TaskSpec.Results = unsubstituted.Description, unsubstituted.Params, unsubstituted.Results
		}
	}
	rewrite(&s.spec.Workspaces, replace)
	s.rewriteDefaults(replace)
}

// rewriteDefaults rewrites the param defaults that the remaining tasks get, because a default can refer to a result.
func (s *resultSupplier) rewriteDefaults(replace replacer) {
	params := s.spec.PipelineSpec.Params
	if !mentions(params, "$(tasks.") {
		return
	}
	u := usageByTasks(s.spec)
	u.scan(s.spec.Workspaces, nil)
	defaulted := collect.Filter(params, func(p crds.ParamSpec) bool { return p.Default != nil && !runspec.HasParam(s.spec.Params, p.Name) })
	u.scanDefaults(defaulted)
	for _, p := range defaulted {
		if u.params[p.Name] {
			rewrite(p.Default, replace)
		}
	}
}

// record returns a replacer that changes no text. It only adds each reference to an omitted task to s.wanted.
func (s *resultSupplier) record(required bool) replacer {
	return func(name string) (string, bool) {
		if ref, variable, selector := s.parse(name); variable != "" {
			w := cmp.Or(s.wanted[variable], &wantedResult{ref: ref})
			w.uses, w.required = append(w.uses, reference.Variable{Rest: selector}), w.required || required
			s.wanted[variable] = w
		}
		return "", false
	}
}

// canReport reports whether a pipeline result is still valid once its references to omitted tasks are replaced with values.
// Validation rejects a pipeline result that has no reference, or that is a string and starts with plain text.
func (s *resultSupplier) canReport(value crds.ParamValue) (valid bool) {
	remains := func(name string) bool {
		_, variable, _ := s.parse(name)
		return variable == ""
	}
	if _, first, _, found := reference.Next(value.StringVal); found {
		return remains(first)
	}
	reference.EachOf(value, func(name string) { valid = valid || remains(name) })
	return valid
}

func (s *resultSupplier) assign(byFlag map[string]*wantedResult, assignments []string) error {
	seen := map[string]bool{}
	for _, assignment := range assignments {
		flag, text, ok := strings.Cut(assignment, "=")
		if !ok || !strings.Contains(flag, ".") {
			return fmt.Errorf("--result %s: use TASK.NAME=VALUE", flag)
		}
		if seen[flag] {
			return fmt.Errorf("--result %s is repeated; pass it once, and separate an array's elements with commas", flag)
		}
		seen[flag] = true
		var err error
		dot := strings.LastIndex(flag, ".")
		switch whole, object := byFlag[flag], byFlag[flag[:dot]]; {
		case whole != nil:
			err = whole.set(s.declaration(whole, text), text)
		case object != nil && s.declaration(object, "{").Type == crds.ParamTypeObject:
			err = object.setKeys(s.declaration(object, "{"), map[string]string{flag[dot+1:]: text})
		case len(s.Failed) > 0: // the user passes the same flags as before, but the task that needs this result may have passed
		case len(byFlag) > 0:
			err = fmt.Errorf("the run needs no such result from a task that is left out; use %s", strings.Join(slices.Sorted(maps.Keys(byFlag)), ", "))
		default:
			err = errors.New("the run needs no result from the tasks that are left out; remove the flag")
		}
		if err != nil {
			return fmt.Errorf("--result %s: %w", flag, err)
		}
	}
	return nil
}

// declaration returns a ParamSpec with the type of w. If w's Task is not in the local files, the type is inferred from the references to w.
// A [*] reference means an object if the --result value (text) starts with "{", and otherwise an array.
func (s *resultSupplier) declaration(w *wantedResult, text string) crds.ParamSpec {
	spec, t := crds.ParamSpec{Name: w.flag, Type: crds.ParamTypeString}, s.omitted[w.ref.Task]
	switch {
	case w.ref.Kind == reference.State && w.ref.Task == "":
		spec.Enum = []string{"Succeeded", "Failed", "Completed", "None"}
	case w.ref.Kind == reference.State && strings.HasSuffix(w.ref.Name, ".status"):
		spec.Enum = []string{"Succeeded", "Failed", "None"}
	case w.ref.Kind != reference.Result:
	case t.Matrix != nil && len(t.Matrix.Params)+len(t.Matrix.Include) > 0:
		spec.Type = crds.ParamTypeArray
	default:
		for _, result := range s.declaredResults(t) {
			if result.Name == w.ref.Result {
				spec.Type, spec.Properties = defaulting.ParamType(crds.ParamSpec{Type: result.Type, Properties: result.Properties}), result.Properties
				return spec
			}
		}
		for _, use := range w.uses {
			if _, isKey := use.Key(); isKey {
				spec.Type = crds.ParamTypeObject
				break
			} else if use.Whole() && strings.HasPrefix(text, "{") {
				spec.Type = crds.ParamTypeObject
			} else if use.Rest != "" {
				spec.Type = crds.ParamTypeArray
			}
		}
	}
	return spec
}

func (s *resultSupplier) declaredResults(t crds.PipelineTask) []crds.TaskResult {
	if t.TaskSpec != nil {
		return t.TaskSpec.Results
	}
	if ref := t.TaskRef; refersToTask(ref) && ref.Resolver == "" {
		// Ignore the error: the task is omitted, so its definition is allowed to be ambiguous or invalid.
		if local, _ := s.Definitions.Resolve(s.owner, crds.KindTask, ref.Name); local != nil && local.Typed != nil {
			return definition[crds.Task](local).Spec.Results
		}
	}
	return nil
}

func (w *wantedResult) set(spec crds.ParamSpec, text string) error {
	value, err := parseValue(spec, text)
	switch {
	case err != nil:
		return err
	case value.Type == crds.ParamTypeObject:
		return w.setKeys(spec, value.ObjectVal)
	}
	for _, use := range w.uses {
		if i, ok := use.Index(); ok && w.required && i >= len(value.ArrayVal) {
			return fmt.Errorf("the run uses the element [%d]; pass at least %d elements", i, i+1)
		}
	}
	w.value = &value
	return nil
}

func (w *wantedResult) setKeys(spec crds.ParamSpec, keys map[string]string) error {
	if w.value == nil {
		w.value = new(crds.NewObject(map[string]string{}))
	}
	for _, key := range slices.Sorted(maps.Keys(keys)) {
		if _, ok := spec.Properties[key]; !ok && spec.Properties != nil {
			return fmt.Errorf("the result has no key %q; use %s", key, strings.Join(slices.Sorted(maps.Keys(spec.Properties)), ", "))
		}
		w.value.ObjectVal[key] = keys[key]
	}
	return nil
}

// checkSupplied returns an error if the run needs w and no --result flag supplies it. For an object, each missing key gets its own error.
func (w *wantedResult) checkSupplied(spec crds.ParamSpec) (err error) {
	if w.missing != nil && spec.Type == crds.ParamTypeString {
		return w.missing
	}
	var flags []string
	for _, use := range w.uses {
		keys := slices.Sorted(maps.Keys(spec.Properties))
		if key, isKey := use.Key(); isKey {
			keys = []string{key}
		}
		for _, key := range keys {
			if _, ok := cmp.Or(w.value, &crds.ParamValue{}).ObjectVal[key]; !ok {
				appendOnce(&flags, w.flag+"."+key)
			}
		}
		if len(keys) == 0 && w.value == nil {
			appendOnce(&flags, w.flag)
		}
	}
	for _, flag := range flags {
		if w.required {
			err = errors.Join(err, fmt.Errorf("the run needs %s from a task that is left out; pass --result %s=VALUE", flag, flag))
		}
	}
	return err
}

func (s *resultSupplier) replaceWithParam(name string) (string, bool) {
	_, variable, selector := s.parse(name)
	w := s.wanted[variable]
	if w == nil || w.value == nil {
		return "", false
	}
	if w.param == "" {
		w.param = addLiteralParam(s.spec, w.flag, *w.value)
	}
	if selector == "" && w.value.Type != crds.ParamTypeString {
		selector = "[*]"
	}
	return "$(params." + w.param + selector + ")", true
}

// fillPipelineResults inlines the --result values in the pipeline's results. Unlike tasks, these cannot get the values through params.
func (s *resultSupplier) fillPipelineResults() {
	values := variables.New()
	for variable, w := range s.wanted {
		if w.value != nil {
			values.SetParam(variable, *w.value)
		}
	}
	pipeline := s.spec.PipelineSpec
	pipeline.Results = slices.DeleteFunc(pipeline.Results, func(result crds.PipelineResult) (hasVariable bool) {
		reference.EachOf(result.Value, func(name string) {
			_, variable, _ := s.parse(name)
			if w := s.wanted[variable]; w != nil && w.value != nil && mentions(w.value, "$") {
				hasVariable = true
			}
		})
		if hasVariable {
			s.warnf("the pipeline result %q is left out, because the $ in a value of --result could start a variable there", result.Name)
		}
		return hasVariable
	})
	for i := range pipeline.Results {
		value := &pipeline.Results[i].Value
		rewrite(value, func(name string) (string, bool) { // normalize each reference, so that it matches a key in values
			_, variable, selector := s.parse(name)
			return "$(" + variable + selector + ")", variable != ""
		})
		*value = values.Param(*value)
	}
}
