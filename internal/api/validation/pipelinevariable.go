package validation

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/graph"
	"millrace/internal/api/reference"
)

func (r *validationReport) validateTaskWorkspaces(bindings []crds.WorkspacePipelineTaskBinding, declared map[string]bool, fldPath *field.Path) {
	forEachDuplicate(bindings, func(w crds.WorkspacePipelineTaskBinding) string { return w.Name }, func(i int, name string) {
		r.addInvalidf(fldPath.Index(i).Child("name"), name, "duplicate workspace binding: remove one of them")
	})
	for i, w := range bindings {
		name := cmp.Or(w.Workspace, w.Name)
		if !declared[name] && !r.Supplied["workspaces."+name] {
			r.addInvalidf(fldPath.Index(i), name, "undeclared workspace: add it to the pipeline's workspaces, or correct the name")
		}
	}
}

type paramRefPosition int

const (
	stringOnly           paramRefPosition = iota // only a string param is allowed
	arrayElement                                 // a list element; an array param is allowed, with or without [*]
	wildcardArrayElement                         // a list element; an array param is allowed only with [*]
	wholeValue                                   // an entire value; an array or object param is allowed with [*]
)

func (r *validationReport) validateTaskParamRefs(t *crds.PipelineTask, known *variableScope, fldPath *field.Path) {
	for i, param := range t.Params {
		r.validateValueParamRefs(param.Value, known, wholeValue, fldPath.Child("params").Index(i).Child("value"))
	}
	if t.Matrix != nil {
		for i, param := range t.Matrix.Params {
			param.Value.StringVal = "" // skip a string value, because Tekton checks only array elements here
			r.validateValueParamRefs(param.Value, known, stringOnly, fldPath.Child("matrix", "params").Index(i).Child("value"))
		}
		for i, include := range t.Matrix.Include {
			for j, param := range include.Params {
				r.validateValueParamRefs(param.Value, known, stringOnly, fldPath.Child("matrix", "include").Index(i).Child("params").Index(j).Child("value"))
			}
		}
	}
	for i, w := range t.When {
		r.validateParamRefs(w.Input, known, stringOnly, fldPath.Child("when").Index(i).Child("input"))
		for j, value := range w.Values {
			r.validateParamRefs(value, known, wildcardArrayElement, fldPath.Child("when").Index(i).Child("values").Index(j))
		}
	}
}

func (r *validationReport) validateValueParamRefs(value crds.ParamValue, known *variableScope, position paramRefPosition, fldPath *field.Path) {
	r.validateParamRefs(value.StringVal, known, position, fldPath)
	for i, element := range value.ArrayVal {
		r.validateParamRefs(element, known, arrayElement, fldPath.Index(i))
	}
	for _, key := range slices.Sorted(maps.Keys(value.ObjectVal)) {
		r.validateParamRefs(value.ObjectVal[key], known, stringOnly, fldPath.Key(key))
	}
}

// validateParamRefs reports one invalid param reference in a string: the first error, or else the
// first warning.
func (r *validationReport) validateParamRefs(text string, known *variableScope, position paramRefPosition, fldPath *field.Path) {
	if !strings.Contains(text, "$(params") {
		return
	}
	var first *refProblem
	name := ""
	reference.Each(text, func(refName string) {
		if !strings.HasPrefix(refName, "params.") && !strings.HasPrefix(refName, "params[") || r.isRemoteParam(known, refName) {
			return
		}
		f := known.checkPipelineParam(refName, text, position)
		if f == nil {
			return
		}
		if first == nil || f.isError && !first.isError {
			first, name = f, refName
		}
	})
	v, _ := reference.Of("params", name)
	switch {
	case first == nil, first.lacksKey && known.allowsUndeclared: // warnAboutTaskInputs reports the second
	// The param exists, and the run may pass a value whose type fits the reference.
	case known.allowsUndeclared && (known.declaresParam(v.Name) || known.declaresParam(v.Name+v.Rest)):
		r.warnAboutf(first.facts(name), fldPath, "$(%s): %s", name, first.message)
	case first.isError && !known.allowsUndeclared:
		r.reject(first.facts(name), field.Invalid(fldPath, field.OmitValueType{}, fmt.Sprintf("$(%s): %s", name, first.message)))
	case r.Remote:
		r.warnAboutf(first.facts(name), fldPath, "$(%s): %s", name, first.message)
	}
}

func (s *variableScope) checkPipelineParam(name, text string, position paramRefPosition) *refProblem {
	v, ok := reference.Of("params", name)
	_, isolated := reference.Whole(text)
	info, declared := s.lookupParam(v.Name)
	_, indexed := v.Index()
	key, keyed := v.Key()
	_, hasKey := info.objectKeys[key]
	isWhole := isolated && v.Whole()
	isWholeElement := isolated && position == arrayElement
	expandsArray := isWholeElement || isWhole && position != stringOnly
	selectsKey := keyed && (hasKey || len(info.objectKeys) == 0)
	switch {
	case hasTooManyDots(v) && strings.HasPrefix(name, "params."):
		return refError("too many dots: if the param's name contains dots, use $(params[\"<name>\"])")
	case isUnquotedBracket(name, ok):
		return unquotedBracketWarning()
	case !ok || !declared:
		return s.unknownParamProblem(name)
	case info.paramType == crds.ParamTypeArray && (indexed || expandsArray):
		return nil
	case info.paramType == crds.ParamTypeArray:
		return refError("array param %q cannot be part of a string: use $(params.%s[*]) as a whole value or element, or index it as in $(params.%s[0])",
			v.Name, v.Name, v.Name)
	case info.paramType != crds.ParamTypeObject, selectsKey, isWhole && position == wholeValue:
		return nil
	case keyed:
		f := refError("object %q has no key %q: declare it in its properties, or correct the name", v.Name, key)
		f.lacksKey = true
		return f
	default:
		return refError("object param %q cannot be part of a string: use $(params.%s[*]) as the whole value, or select a key with $(params.%s.<key>)",
			v.Name, v.Name, v.Name)
	}
}

// validateContextVariables reports unknown $(context.*) variables. As in Tekton, they are errors
// only in the params and matrix of the last task in the list. Elsewhere they are warnings.
func (r *validationReport) validateContextVariables(tasks []crds.PipelineTask, fldPath *field.Path) {
	known := pipelineContextVariables()
	for i := range tasks {
		graph.TextsOutsideSpec(&tasks[i], fldPath.Index(i), func(text graph.Text) {
			if text.Place == graph.DisplayName || !strings.Contains(text.Text, "$(context.") {
				return
			}
			tektonChecks := i == len(tasks)-1 && (text.Place == graph.Params || text.Place == graph.Matrix)
			reference.Each(text.Text, func(name string) {
				for scope, names := range known {
					if v, ok := reference.Of(scope, name); ok && !slices.Contains(names, v.Name) {
						r.addUnknownContextVariable(tektonChecks, scope, name, names, text.At)
					}
				}
			})
		})
	}
}

func (r *validationReport) addUnknownContextVariable(asError bool, scope, name string, validNames []string, fldPath *field.Path) {
	const format = "unknown variable $(%s), %s has only %s: correct the name"
	if asError {
		r.addInvalidf(fldPath, "$("+name+")", format, name, scope, strings.Join(validNames, ", "))
		return
	}
	r.warnf(fldPath, format, name, scope, strings.Join(validNames, ", "))
}
