package lint

import (
	"fmt"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/fields/finding"
	"millrace/internal/api/validation"
	"millrace/internal/engine/variables"
)

// A use is one reference to a definition in the inputs. Its methods compare what the reference passes
// with what the definition declares.
type use struct {
	*signature

	referrer, definition *Object
	embedded             bool         // the definition is a spec within the referrer
	guessed              bool         // other definitions of the name are equally near
	optional             bool         // the run may succeed without the task or step that has the reference
	propagated           *propagation // not nil if the definition is a Task that is inlined
}

// reportf returns the result of Object.reportFinding. A guess never causes an error, because the cluster may
// have one of the other definitions.
func (u *use) reportf(rule Rule, severity Severity, at *field.Path, format string, args ...any) bool {
	return u.report(rule, severity, finding.Finding{Field: at.String(), Detail: fmt.Sprintf(format, args...)})
}

func (u *use) report(rule Rule, severity Severity, f finding.Finding) bool {
	if u.guessed {
		severity, f.Detail = Warning, fmt.Sprintf("%s (assuming the definition in %s)", f.Detail, u.definition.document)
	}
	return u.referrer.reportFinding(rule, severity, f)
}

func (u *use) errorf(rule Rule, at *field.Path, format string, args ...any) bool {
	return u.reportf(rule, Error, at, format, args...)
}

// failsIfRunf reports a mistake that a cluster finds only when it starts the task.
func (u *use) failsIfRunf(rule Rule, at *field.Path, format string, args ...any) bool {
	return u.failsIfRun(rule, finding.Finding{Field: at.String(), Detail: fmt.Sprintf(format, args...)})
}

func (u *use) failsIfRun(rule Rule, f finding.Finding) bool {
	if u.optional {
		return u.report(rule, Warning, f.WithCertainty(finding.TaskFailsIfRun))
	}
	return u.report(rule, Error, f)
}

// paramErrorf reports a wrong param. A PipelineRun checks the params of its Tasks before it starts, but no others.
func (u *use) paramErrorf(rule Rule, at *field.Path, format string, args ...any) bool {
	if u.definition.Kind == crds.KindTask {
		return u.errorf(rule, at, format, args...)
	}
	return u.failsIfRunf(rule, at, format, args...)
}

// checkParams checks the params and the matrix, which may be nil, of the run, task or step at a path.
func (u *use) checkParams(params crds.Params, matrix *crds.Matrix, at *field.Path) {
	lists := []paramList{{params, at.Child("params")}}
	if matrix != nil {
		lists = append(lists, paramList{matrix.Params, at.Child("matrix", "params")})
		for i, include := range matrix.Include {
			lists = append(lists, paramList{include.Params, at.Child("matrix", "include").Index(i).Child("params")})
		}
	}
	passed := map[string]bool{}
	for _, list := range lists {
		for i, param := range list.params {
			passed[param.Name], u.definition.passedParams[param.Name] = true, true
			u.checkParamIsDeclared(param.Name, list.at.Index(i))
		}
	}
	for i, param := range params {
		if spec, declared := u.params[param.Name]; declared {
			if err := variables.Check(crds.ParamSpecs{spec}, params[i:i+1]); err != nil {
				u.paramErrorf(ruleParamType, at.Child("params").Index(i).Child("value"), "the value does not fit its declaration in %s: %v", u.title, err)
			}
		}
	}
	for _, name := range u.requiredParams {
		if !passed[name] && !u.propagated.hasParam(name) &&
			!u.paramErrorf(RuleMissingParam, at.Child("params"), "%s requires the param %q: pass it, or give it a default", u.title, name) {
			break
		}
	}
}

type paramList struct {
	params crds.Params
	at     *field.Path
}

// checkParamIsDeclared reports a param that the definition lacks. Only a StepAction rejects it.
func (u *use) checkParamIsDeclared(name string, at *field.Path) {
	if _, declared := u.params[name]; declared {
		return
	}
	const advice = "remove it, or declare it there"
	isRunOfDefinition := u.referrer.Kind == u.definition.Kind+"Run"
	switch {
	case u.definition.Kind == crds.KindStepAction:
		u.paramErrorf(ruleUnknownParam, at, "%s has no param %q: %s", u.title, name, suggest(name, u.paramNames, advice))
	case u.definition.usedParams[name], isRunOfDefinition && u.referrer.usedParams[name]: // for example in the concurrency group
	case u.referrer.hasCacheParam(name):
	case isRunOfDefinition && u.definition.inlinedWith.hasParam(name): // an inlined Task may use it
	default:
		u.reportf(ruleUnknownParam, Warning, at, "%s has no param %q, so the value is ignored: %s", u.title, name, suggest(name, u.paramNames, advice))
	}
}

// checkEmbeddedParams warns about params that an embedded spec neither declares nor uses.
func checkEmbeddedParams(o *Object, declared crds.ParamSpecs, params crds.Params, at *field.Path) {
	var s signature
	s.addParams(declared)
	for i, param := range params {
		if _, ok := s.params[param.Name]; !ok && !o.usedParams[param.Name] && !o.inlinedWith.hasParam(param.Name) {
			o.report(ruleUnknownParam, Warning, at.Child("params").Index(i).String(),
				fmt.Sprintf("the embedded spec neither declares nor uses the param %q, so the value is ignored: %s",
					param.Name, suggest(param.Name, s.paramNames, "remove it")))
		}
	}
}

func (u *use) checkRequiredWorkspaces(bound map[string]bool, at *field.Path) {
	for _, name := range u.requiredWorkspaces {
		if bound[name] || u.propagated.hasWorkspace(name) {
			continue
		}
		f := finding.Finding{Field: at.Child("workspaces").String(), Detail: fmt.Sprintf("%s requires the workspace %q: bind it", u.title, name)}
		if u.embedded { // an embedded task inherits the run's workspaces
			f.Workspace = name
		}
		if !u.failsIfRun(RuleWorkspace, f) {
			break
		}
	}
}

// checkWorkspaceBinding checks a binding against the workspaces that a Task declares. An embedded
// Task, and therefore an inlined one, accepts undeclared workspaces.
func (u *use) checkWorkspaceBinding(name string, optionalInPipeline bool, at *field.Path) {
	switch optional, declared := u.workspaceOptional[name]; {
	case !declared && !optionalInPipeline && u.propagated == nil:
		u.failsIfRunf(RuleWorkspace, at, "%s has no workspace %q: remove the binding, or declare it there", u.title, name)
	case declared && optionalInPipeline && !optional:
		u.errorf(RuleWorkspace, at, "%s requires the workspace %q, but the Pipeline's is optional: make both optional or both required", u.title, name)
	}
}

// checkTaskNames checks the task names in a PipelineRun's annotations against its Pipeline.
func (u *use) checkTaskNames(annotations map[string]string) {
	pipeline, _ := u.definition.Typed.(*crds.Pipeline)
	for _, err := range validation.TaskNames(annotations, &pipeline.Spec) {
		u.errorf(ruleAnnotation, field.NewPath(err.Field), "%s", err.ErrorBody())
	}
}
