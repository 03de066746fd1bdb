package lint

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/fields/finding"
	"millrace/internal/api/validation"
	"millrace/internal/base/collect"
	"millrace/internal/engine/variables"
)

// This file finds the mistakes in embedded specs that admission accepts, and that fail the run.

// embedded treats an embedded spec like a Task that the object refers to.
func (r referenceChecker) embedded(title string, spec *crds.TaskSpec) *use {
	task := &use{signature: newSignature(&Object{Typed: &crds.Task{Spec: *spec}}), referrer: r.referrer, definition: r.referrer}
	task.title, task.embedded = title, true
	return task
}

func (r referenceChecker) embeddedTask(t *crds.PipelineTask) *use {
	return r.embedded(fmt.Sprintf("task %q", t.Name), &t.TaskSpec.TaskSpec)
}

// checkEmbeddedTasks checks the embedded tasks of a run's embedded pipeline against the run.
func (r referenceChecker) checkEmbeddedTasks(run *crds.PipelineRunSpec, runAt *field.Path) {
	// A workspace of the run or the pipeline may reach a task without a binding.
	inherited := &propagation{workspaces: boundWorkspaces(run.Workspaces)}
	for _, w := range run.PipelineSpec.Workspaces {
		inherited.workspaces[w.Name] = true
	}
	templates := collect.Map(run.TaskRunSpecs, func(s crds.PipelineTaskRunSpec) *crds.PodTemplate { return s.PodTemplate })
	templates = append(templates, run.TaskRunTemplate.PodTemplate)
	tasks, optional := map[string]*use{}, validation.OptionalTasks(run.PipelineSpec)
	eachTask(run.PipelineSpec, runAt.Child("pipelineSpec"), func(t *crds.PipelineTask, at *field.Path) {
		if t.TaskSpec == nil || t.TaskSpec.IsCustom() {
			return
		}
		checkMounts(r.referrer, &t.TaskSpec.TaskSpec, templates, at.Child("taskSpec"))
		task := r.embeddedTask(t)
		task.optional, task.propagated, tasks[t.Name] = optional[t.Name], inherited, task
		if !r.hasDefaultWorkspace {
			task.checkRequiredWorkspaces(namesOf(t.Workspaces, func(w crds.WorkspacePipelineTaskBinding) string { return w.Name }), at)
		}
	})
	for i, spec := range run.TaskRunSpecs {
		if task := tasks[spec.PipelineTaskName]; task != nil {
			task.checkStepSpecs(spec.StepSpecs, runAt.Child("taskRunSpecs").Index(i))
		}
	}
}

// checkMounts warns about a step that mounts a volume which neither its task nor the run's pod templates have. It is no error, because the
// cluster's default pod template can add the volume.
func checkMounts(o *Object, spec *crds.TaskSpec, templates []*crds.PodTemplate, at *field.Path) {
	volumes := slices.Clone(spec.Volumes)
	for _, template := range templates {
		if template != nil {
			volumes = append(volumes, template.Volumes...)
		}
	}
	names := namesOf(volumes, func(v corev1.Volume) string { return v.Name })
	if slices.ContainsFunc(volumes, func(v corev1.Volume) bool { return strings.Contains(v.Name, "$(") }) {
		return
	}
	for i, step := range spec.Steps {
		for j, mount := range step.VolumeMounts {
			if !names[mount.Name] && !strings.Contains(mount.Name, "$(") && !strings.HasPrefix(mount.Name, "tekton-") {
				o.report(RuleWorkspace, Warning, at.Child("steps").Index(i).Child("volumeMounts").Index(j).Child("name").String(),
					fmt.Sprintf("the task has no volume %q, so it fails if it runs: add it to volumes, or correct the name", mount.Name))
			}
		}
	}
}

// checkStepSpecs checks the stepSpecs of the run, or the item of taskRunSpecs, at a path.
func (u *use) checkStepSpecs(specs []crds.TaskRunStepSpec, at *field.Path) {
	for i, spec := range specs {
		if !u.steps[spec.Name] {
			u.failsIfRunf(ruleUnknownTask, at.Child("stepSpecs").Index(i), "%s has no step %q: correct the name, or remove this item", u.title, spec.Name)
		}
	}
}

// checkObjectKeys reports an object that a run passes to its embedded spec without all declared keys.
func checkObjectKeys(o *Object, declared crds.ParamSpecs, params crds.Params, at *field.Path) {
	objects := collect.Filter(declared, func(spec crds.ParamSpec) bool { return spec.Type == crds.ParamTypeObject })
	var s signature
	s.addParams(objects)
	for i, param := range params {
		if spec, ok := s.params[param.Name]; ok && param.Value.Type == crds.ParamTypeObject {
			if err := variables.Check(crds.ParamSpecs{spec}, params[i:i+1]); err != nil {
				o.reportFinding(ruleParamType, Error, finding.Finding{
					Certainty: finding.RunWillFail, Variable: "params." + param.Name,
					Field:  at.Child("params").Index(i).Child("value").String(),
					Detail: fmt.Sprintf("$(params.%s) does not fit its declaration: %v", param.Name, err),
				})
			}
		}
	}
}
