package lint

import (
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	crdfields "millrace/internal/api/fields"
	"millrace/internal/api/validation"
	"millrace/internal/formats/pac"
)

// This file decides which of admission's warnings are errors.

// severityOfWarning returns Error if a warning of admission says that the run will fail, or that kubectl rejects the object.
func severityOfWarning(message string) Severity {
	if strings.HasPrefix(message, validation.RunWillFail) || strings.Contains(message, crdfields.RejectedByKubectl) {
		return Error
	}
	return Warning
}

// confirmFailures turns the warnings about the params that always fail a Task or StepAction into errors. at is the task or step that passes params.
func (u *use) confirmFailures(params crds.Params, at *field.Path) {
	problems := u.referrer.document.problems
	isUncertain := func(p problem) bool {
		return p.object == u.referrer && strings.HasPrefix(p.message, validation.FailsIfUsed)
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
		if isUncertain(p) && fields[p.field] {
			problems[i].severity, problems[i].message = Error, validation.RunWillFail+strings.TrimPrefix(p.message, validation.FailsIfUsed)
		}
	}
}

// excuseIfNotApplied turns an error that only kubectl would cause into a warning, if another client reads the object.
func excuseIfNotApplied(p problem) problem {
	o := p.object
	switch {
	case !strings.Contains(p.message, crdfields.RejectedByKubectl):
		if o.isReadByPipelinesAsCode() && strings.Contains(p.message, crdfields.ParamWithoutValue) { // that tool reads a blank value as ""
			p.severity = Warning
		}
	case o.isReadByPipelinesAsCode(), o.templated != nil, o.document.file.resolved:
		p.severity = Warning
	default:
		p.message = strings.Replace(p.message, crdfields.RejectedByKubectl, "", 1)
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
