package lint

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/reference"
)

// A portabilityChecker warns about YAML that runs on Millrace, but fails or differs on Tekton with
// its default settings. See also checkPortableVariables.
type portabilityChecker struct {
	object *Object
	index  *objectIndex
	config Config
}

func (c portabilityChecker) check() {
	at := field.NewPath("spec")
	switch v := c.object.Typed.(type) {
	case *crds.StepAction:
		c.checkWorkingDir(v.Spec.WorkingDir, at)
	case *crds.Task:
		c.checkTask(&v.Spec, at)
	case *crds.Pipeline:
		c.checkPipeline(&v.Spec, at)
	case *crds.TaskRun:
		if v.Spec.TaskSpec != nil {
			c.checkTask(v.Spec.TaskSpec, at.Child("taskSpec"))
		}
		if ref := v.Spec.TaskRef; ref != nil {
			c.checkResolver(ref.ResolverRef, crds.KindTask, at.Child("taskRef"))
			if ref.Kind != "" && ref.Kind != crds.KindTask && ref.APIVersion == "" {
				c.warnf(at.Child("taskRef", "kind"), "Tekton rejects this kind without an apiVersion: set it to %s, or remove it", crds.KindTask)
			}
		}
		if claims := c.claimsByWorkspace(v.Spec.Workspaces); sets.New(slices.Collect(maps.Values(claims))...).Len() > 1 {
			c.warnf(at.Child("workspaces"), "the run %s", severalPVCs)
		}
	case *crds.PipelineRun:
		c.checkPipelineRun(&v.Spec, at)
	}
}

func (c portabilityChecker) warnf(at *field.Path, format string, args ...any) {
	c.object.report(RulePortability, Warning, at.String(), fmt.Sprintf(format, args...))
}

func (c portabilityChecker) checkTask(spec *crds.TaskSpec, at *field.Path) {
	c.checkDefaults(spec.Params, at.Child("params"))
	c.checkSharedStepResults(spec.Results, at.Child("results"))
	if spec.StepTemplate != nil {
		c.checkWorkingDir(spec.StepTemplate.WorkingDir, at.Child("stepTemplate"))
	}
	for i, step := range spec.Steps {
		at := at.Child("steps").Index(i)
		c.checkWorkingDir(step.WorkingDir, at)
		c.checkMountPaths(step.VolumeMounts, at.Child("volumeMounts"))
		if spec.StepTemplate != nil {
			c.checkTemplateMerge(spec.StepTemplate, step, at)
		}
		c.checkOutputConfig(step.StdoutConfig, at.Child("stdoutConfig"))
		c.checkOutputConfig(step.StderrConfig, at.Child("stderrConfig"))
		if step.Ref != nil {
			c.checkResolver(step.Ref.ResolverRef, crds.KindStepAction, at.Child("ref"))
		}
	}
	for i, sidecar := range spec.Sidecars {
		if sidecar.RestartPolicy != nil && !c.config.NativeSidecars {
			c.warnf(at.Child("sidecars").Index(i).Child("restartPolicy"),
				"Tekton does not restart this sidecar: remove the field, or set enable-kubernetes-sidecar")
		}
	}
}

func (c portabilityChecker) checkWorkingDir(dir string, container *field.Path) {
	if dir != "" && !strings.HasPrefix(dir, "/") && !strings.HasPrefix(dir, "$(") {
		c.warnf(container.Child("workingDir"), "on Tekton, the container runtime rejects a relative path: use an absolute one, such as %.80q",
			path.Join("/workspace", dir))
	}
}

func (c portabilityChecker) checkMountPaths(mounts []corev1.VolumeMount, at *field.Path) {
	seen := map[string]bool{}
	for i, mount := range mounts {
		if seen[mount.MountPath] {
			c.warnf(at.Index(i).Child("mountPath"), "this mount hides an earlier one, and Tekton drops or rejects it: use each mountPath once")
		}
		seen[mount.MountPath] = true
	}
}

func (c portabilityChecker) checkOutputConfig(config *crds.StepOutputConfig, at *field.Path) {
	if config != nil && !c.config.Admission.Alpha {
		c.warnf(at, "Tekton rejects this alpha field: redirect the output in the script, or set enable-api-fields to alpha")
	}
}

// checkDefaults warns if a Task's param default contains $(params.NAME) and Tekton would not expand it. Tekton expands only a string default
// that refers to exactly one other param, and only if that param has a default too.
func (c portabilityChecker) checkDefaults(specs crds.ParamSpecs, at *field.Path) {
	required := map[string]bool{}
	for _, spec := range specs {
		required[spec.Name] = spec.Default == nil
	}
	for i, spec := range specs {
		if spec.Default == nil {
			continue
		}
		var used []string
		reference.EachOf(*spec.Default, func(name string) {
			if v, ok := reference.Of("params", name); ok {
				used = append(used, v.Name)
			}
		})
		var problem string
		switch {
		case len(used) == 0:
			continue
		case spec.Default.Type == crds.ParamTypeArray || spec.Default.Type == crds.ParamTypeObject:
			problem = "params in an array or object default"
		case sets.New(used...).Len() > 1:
			problem = "a default that refers to several params"
		case required[used[0]]:
			problem = "a default that refers to a param without a default"
		default:
			continue
		}
		c.warnf(at.Index(i).Child("default"), "Tekton does not expand %s: pass the value, or use the variables in the step", problem)
	}
}

func (c portabilityChecker) checkPipeline(spec *crds.PipelineSpec, at *field.Path) {
	c.checkPipelineResults(spec, at.Child("results"))
	enums := map[string][]string{}
	for i, param := range spec.Params {
		enums["$(params."+param.Name+")"] = param.Enum
		if param.Default == nil {
			continue
		}
		reference.EachOf(*param.Default, func(name string) {
			if ref, ok := reference.OfTask(name); ok && ref.Kind == reference.Result {
				c.warnf(at.Child("params").Index(i).Child("default"), "Tekton does not expand $(%.80s) in a default: use it in the task's params", name)
			}
		})
	}
	eachTask(spec, at, func(t *crds.PipelineTask, at *field.Path) {
		if t.TaskSpec != nil && !t.TaskSpec.IsCustom() {
			c.checkTask(&t.TaskSpec.TaskSpec, at.Child("taskSpec"))
		}
		c.checkEnumSubsets(t, enums, at.Child("params"))
		if t.PipelineSpec != nil {
			c.checkPipeline(t.PipelineSpec, at.Child("pipelineSpec"))
		}
		if t.TaskRef != nil {
			c.checkResolver(t.TaskRef.ResolverRef, crds.KindTask, at.Child("taskRef"))
			if t.TaskRef.APIVersion != "" && !IsCustomTask(t.TaskRef) {
				c.warnf(at.Child("taskRef", "apiVersion"),
					"with apiVersion, Tekton waits for the controller of a custom task until the run times out: remove it")
			}
		}
		if t.PipelineRef != nil {
			c.checkResolver(t.PipelineRef.ResolverRef, crds.KindPipeline, at.Child("pipelineRef"))
		}
	})
}

func (c portabilityChecker) checkPipelineRun(run *crds.PipelineRunSpec, at *field.Path) {
	if run.PipelineSpec != nil {
		c.checkPipeline(run.PipelineSpec, at.Child("pipelineSpec"))
	}
	if run.PipelineRef != nil {
		c.checkResolver(run.PipelineRef.ResolverRef, crds.KindPipeline, at.Child("pipelineRef"))
	}
	spec := run.PipelineSpec
	if ref := run.PipelineRef; ref != nil && ref.Name != "" {
		if found := c.index.find(c.object, crds.KindPipeline, ref.Name).likeliest; found != nil && found.signature != nil {
			pipeline, _ := found.Typed.(*crds.Pipeline)
			spec = &pipeline.Spec
		}
	}
	if spec == nil {
		return
	}
	c.checkPartialObjects(run.Params, spec.Params, at.Child("params"))
	c.checkBindingDefaults(run, spec, at.Child("workspaces"))
	if claims := c.claimsByWorkspace(run.Workspaces); len(claims) > 1 {
		c.checkClaims(spec, claims, at.Child("workspaces"))
	}
}

const severalPVCs = "binds several PVCs, which Tekton rejects with coschedule: workspaces: use one PVC with subPaths, or set coschedule to pipelineruns"

// checkClaims warns about each task that binds more than one PVC. Each warning points at the run's workspace bindings, not at the task.
func (c portabilityChecker) checkClaims(spec *crds.PipelineSpec, claims map[string]string, bindings *field.Path) {
	eachTask(spec, nil, func(t *crds.PipelineTask, _ *field.Path) {
		bound := map[string]string{}
		for _, w := range t.Workspaces {
			if claim, ok := claims[cmp.Or(w.Workspace, w.Name)]; ok {
				bound[w.Name] = claim
			}
		}
		switch {
		case t.PipelineSpec != nil:
			c.checkClaims(t.PipelineSpec, bound, bindings)
		case t.PipelineRef != nil, t.TaskRef != nil && IsCustomTask(t.TaskRef), t.TaskSpec != nil && t.TaskSpec.IsCustom():
		case sets.New(slices.Collect(maps.Values(bound))...).Len() > 1:
			c.warnf(bindings, "task %q %s", t.Name, severalPVCs)
		}
	})
}

// claimsByWorkspace maps each PVC-backed workspace to a string that identifies its PVC. It returns nil if the coschedule
// setting allows a task to bind several PVCs.
func (c portabilityChecker) claimsByWorkspace(bindings []crds.WorkspaceBinding) map[string]string {
	if c.config.SeveralPVCs {
		return nil
	}
	claims := map[string]string{}
	for _, b := range bindings {
		if b.PersistentVolumeClaim != nil {
			claims[b.Name] = b.PersistentVolumeClaim.ClaimName
		} else if b.VolumeClaimTemplate != nil {
			claims[b.Name] = "template/" + b.Name
		}
	}
	return claims
}

// checkResolver warns if a resolver reference would fail with Tekton's default resolver settings, in which default-kind is "task" and
// default-namespace is empty. The argument kind is the kind of object that ref must resolve to.
func (c portabilityChecker) checkResolver(ref crds.ResolverRef, kind string, at *field.Path) {
	if !slices.Contains([]string{crds.ResolverCluster, "bundles", "hub"}, ref.Resolver) {
		return
	}
	given := map[string]string{}
	for _, param := range ref.Params {
		given[param.Name] = param.Value.StringVal
	}
	switch want := strings.ToLower(kind); {
	case given["kind"] == "" && kind != crds.KindTask:
		c.warnf(at.Child("params"), "without the param kind, Tekton looks for a Task: set kind to %s", want)
	case ref.Resolver != "bundles" && given["kind"] != want && strings.EqualFold(given["kind"], want):
		c.warnf(at.Child("params"), "Tekton needs the param kind in lower case: set kind to %s", want)
	}
	if _, ok := given["namespace"]; !ok && ref.Resolver == crds.ResolverCluster {
		c.warnf(at.Child("params"), "Tekton does not default to the run's namespace: set the param namespace")
	}
}
