package lint

import (
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/fields/finding"
	"millrace/internal/api/validation"
	"millrace/internal/formats/pac"
)

// This file decides which of admission's findings are errors.

// admissionSeverity returns Error if the object is certain to be rejected, at least by kubectl, or to fail its runs.
func admissionSeverity(f finding.Finding) Severity {
	switch f.Certainty {
	case finding.Rejected, finding.RejectedByKubectl, finding.RunWillFail:
		return Error
	default:
		return Warning
	}
}

// confirmed returns the problem as an error that fails every run.
func (p problem) confirmed() problem {
	p.severity, p.Finding = Error, p.WithCertainty(finding.RunWillFail)
	return p
}

// confirmFailures turns the warnings about the params that always fail a Task or StepAction into errors. at is the task or step that passes params.
func (u *use) confirmFailures(params crds.Params, at *field.Path) {
	problems := u.referrer.document.problems
	isUncertain := func(p problem) bool {
		return p.object == u.referrer && p.Certainty == finding.FailsIfUsed
	}
	if u.guessed || !slices.ContainsFunc(problems, isUncertain) {
		return
	}
	var spec crds.TaskSpec
	switch v := u.definition.Typed.(type) {
	case *crds.Task:
		spec = v.Spec
	case *crds.StepAction:
		a := v.Spec
		spec.Steps = []crds.Step{{Image: a.Image, Command: a.Command, Args: a.Args, Env: a.Env, Script: a.Script, WorkingDir: a.WorkingDir}}
	}
	used, fields := validation.ParamsAlwaysUsed(&spec), map[string]bool{}
	for i, param := range params {
		fields[at.Child("params").Index(i).Child("value").String()] = used[param.Name]
	}
	for i, p := range problems {
		if isUncertain(p) && fields[p.Field] {
			problems[i] = p.confirmed()
		}
	}
}

// excuseIfNotApplied turns an error that only kubectl would cause into a warning, if another client reads the object.
func excuseIfNotApplied(p problem) problem {
	o := p.object
	switch {
	case p.Reason == finding.ParamWithoutValue && o.isReadByPipelinesAsCode(): // that tool reads a blank value as ""
		p.severity = Warning
	case p.Certainty != finding.RejectedByKubectl:
	case o.isReadByPipelinesAsCode(), o.templated != nil, o.document.file.resolved:
		p.severity = Warning
	default:
		p.Finding = p.WithCertainty(finding.Rejected)
	}
	return p
}

func (o *Object) isReadByPipelinesAsCode() bool {
	run, isRun := o.Typed.(*crds.PipelineRun)
	return o.inlinedWith != nil || isRun && IsPipelinesAsCode(run)
}

// markResolved marks the files that a git reference or an annotation of Pipelines-as-Code names.
func markResolved(files []*file, objects []*Object) {
	paths := map[string]bool{}
	for _, o := range objects {
		for _, path := range o.pathsInRepo {
			paths[filepath.Clean(path)] = true
		}
		if run, ok := o.Typed.(*crds.PipelineRun); ok {
			for name, value := range run.Annotations {
				if !strings.HasPrefix(name, pac.Prefix+"task") && !strings.HasPrefix(name, pac.Prefix+"pipeline") {
					continue
				}
				for path := range strings.SplitSeq(value, ",") {
					paths[filepath.Clean(strings.Trim(path, "[] "))] = true
				}
			}
		}
	}
	for _, f := range files {
		for i := range len(f.directories) + 1 {
			path := filepath.Join(filepath.Join(f.directories[i:]...), filepath.Base(f.name))
			f.resolved = f.resolved || paths[path] || paths["/"+path]
		}
	}
}
