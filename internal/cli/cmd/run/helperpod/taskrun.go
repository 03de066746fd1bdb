package helperpod

import (
	"cmp"
	"encoding/json"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/api/defaulting"
	"millrace/internal/cli/runspec"
	"millrace/internal/engine/timing"
	"millrace/internal/engine/variables"
)

const (
	helperStep = "copy"
	// Timeout is the timeout of the helper TaskRun, which copies files. It also ends a helper that the CLI failed to delete.
	Timeout = timing.TransferTimeout
)

// An identity holds the settings that the helper TaskRun copies from a step. They determine the pod's Unix user and node, and whether the pod is admitted.
type identity struct {
	Step           crds.Step
	PodTemplate    *crds.PodTemplate
	ServiceAccount string
}

// New returns a helper TaskRun, which mounts the given workspaces of run. Its image, security context and pod settings come from the first
// step that uses workspaces[0]. If the argument last is true, they come from the last such step.
func New(run metav1.Object, workspaces []string, last bool) *crds.TaskRun {
	candidates := identities(run, workspaces[0])
	if last {
		slices.Reverse(candidates[:len(candidates)-1])
	}
	chosen := candidates[0]
	chosen.Step.Name, chosen.Step.Command, chosen.Step.Args = helperStep, []string{crds.PathLocalHelper}, []string{"idle"}
	helper := &crds.TaskRun{
		APIVersion: crds.APIVersion, Kind: crds.KindTaskRun,
		Namespace: run.GetNamespace(), GenerateName: run.GetName()[:min(len(run.GetName()), 45)] + "-copy-", OwnerReferences: runspec.OwnedBy(run),
		Spec: crds.TaskRunSpec{
			TaskSpec: &crds.TaskSpec{Steps: []crds.Step{chosen.Step}},
			Timeout:  &metav1.Duration{Duration: Timeout}, PodTemplate: chosen.PodTemplate, ServiceAccountName: chosen.ServiceAccount,
		},
	}
	// Make Millrace run the helper even in a namespace that Tekton handles. Tekton's pods lack the binary at crds.PathLocalHelper.
	if engine, ok := run.GetLabels()[crds.LabelEngine]; ok {
		helper.Labels = map[string]string{crds.LabelEngine: engine}
	}
	for _, name := range workspaces {
		helper.Spec.TaskSpec.Workspaces = append(helper.Spec.TaskSpec.Workspaces, crds.WorkspaceDeclaration{Name: name})
		b := *runspec.Binding(run, name)
		if runspec.HasTaskDirectories(&b) { // the helper sees the directories of all tasks
			b.SubPath = ""
		}
		helper.Spec.Workspaces = append(helper.Spec.Workspaces, b)
	}
	return helper
}

// AsRoot returns a copy of helper, changed to run as root. Admission may reject its pod.
func AsRoot(helper *crds.TaskRun) *crds.TaskRun {
	root, spec := *helper, *helper.Spec.TaskSpec
	root.Spec.TaskSpec, spec.Steps = &spec, slices.Clone(spec.Steps)
	spec.Steps[0].Image, spec.Steps[0].SecurityContext = crds.ImageEntrypoint, &corev1.SecurityContext{RunAsUser: new(int64), RunAsNonRoot: new(false)}
	return &root
}

// identities returns the identity of each step that may use workspace, followed by the result of the function fallback.
// It covers only the steps that are embedded in run and whose image is already known.
func identities(run metav1.Object, workspace string) []identity {
	switch run := run.(type) {
	case *crds.TaskRun:
		pod := identity{PodTemplate: run.Spec.PodTemplate, ServiceAccount: run.Spec.ServiceAccountName}
		return append(stepIdentities(pod, run.Spec.TaskSpec, run.Spec.Params), fallback(pod))
	case *crds.PipelineRun:
		pod := identity{PodTemplate: run.Spec.TaskRunTemplate.PodTemplate, ServiceAccount: run.Spec.TaskRunTemplate.ServiceAccountName}
		return append(taskIdentities(pod, run.Spec.PipelineSpec, run.Spec.Params, run.Spec.TaskRunSpecs, workspace), fallback(pod))
	default:
		panic("not a run")
	}
}

func taskIdentities(pod identity, spec *crds.PipelineSpec, params crds.Params, overrides []crds.PipelineTaskRunSpec, workspace string) (all []identity) {
	if spec == nil {
		return nil
	}
	values := variables.Values(spec.Params, params)
	for _, t := range slices.Concat(spec.Tasks, spec.Finally) {
		own, inner := pod, workspace
		for _, override := range overrides {
			if override.PipelineTaskName == t.Name {
				own.PodTemplate = defaulting.MergePodTemplate(override.PodTemplate, pod.PodTemplate)
				own.ServiceAccount = cmp.Or(override.ServiceAccountName, pod.ServiceAccount)
			}
		}
		binds := slices.IndexFunc(t.Workspaces, func(w crds.WorkspacePipelineTaskBinding) bool { return cmp.Or(w.Workspace, w.Name) == workspace })
		if binds >= 0 {
			inner = t.Workspaces[binds].Name
		}
		var passed crds.Params // an embedded spec also sees the pipeline's params
		for name, value := range values {
			passed = append(passed, crds.Param{Name: name, Value: value})
		}
		passed = append(passed, runspec.Substitute(t.Params, values)...)
		switch text, _ := json.Marshal(t.TaskSpec); { //nolint:errchkjson // the value was decoded from JSON
		case t.PipelineSpec != nil && binds >= 0:
			all = append(all, taskIdentities(own, t.PipelineSpec, passed, nil, inner)...)
		case t.TaskSpec != nil && (binds >= 0 || strings.Contains(string(text), "$(workspaces."+workspace+".")):
			all = append(all, stepIdentities(own, &t.TaskSpec.TaskSpec, passed)...)
		}
	}
	return all
}

func stepIdentities(pod identity, spec *crds.TaskSpec, params crds.Params) (all []identity) {
	if spec == nil {
		return nil
	}
	template, values := cmp.Or(spec.StepTemplate, &crds.StepTemplate{}), variables.Values(spec.Params, params)
	for _, step := range spec.Steps {
		pod.Step = crds.Step{Image: template.Image, ImagePullPolicy: template.ImagePullPolicy}
		pod.Step.SecurityContext, pod.Step.ComputeResources = template.SecurityContext.DeepCopy(), *template.ComputeResources.DeepCopy()
		// Merge the step's fields over the stepTemplate's, by encoding them as JSON and decoding them into pod.Step.
		own, _ := json.Marshal(crds.Step{ //nolint:errchkjson // the value was decoded from JSON
			Image: step.Image, ImagePullPolicy: step.ImagePullPolicy, SecurityContext: step.SecurityContext, ComputeResources: step.ComputeResources,
		})
		if json.Unmarshal(own, &pod.Step) != nil || step.Ref != nil {
			continue
		}
		if known := runspec.Substitute(pod, values); known.Step.Image != "" && !strings.Contains(known.Step.Image, "$(") {
			all = append(all, known)
		}
	}
	return all
}

// fallback returns an identity for when there is no step to copy one from. Its security context meets the "restricted" Pod Security Standard.
func fallback(pod identity) identity {
	user := cmp.Or(cmp.Or(pod.PodTemplate, &crds.PodTemplate{}).SecurityContext, &corev1.PodSecurityContext{}).RunAsUser
	pod.Step = crds.Step{Image: crds.ImageEntrypoint, SecurityContext: &corev1.SecurityContext{
		RunAsNonRoot: new(user == nil || *user != 0), AllowPrivilegeEscalation: new(false),
		Capabilities:   &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
		SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
	}}
	return pod
}

// UseRegistry makes the helper TaskRun use the OCI registry instead of a PVC for the workspaces that registry lists. It returns false if helper has none.
func UseRegistry(helper *crds.TaskRun, registry crds.RegistryWorkspaces) bool {
	assigned := registry
	assigned.Workspaces = nil
	for i, b := range helper.Spec.Workspaces {
		if w := registry.Find(b.Name); w != nil {
			assigned.Workspaces = append(assigned.Workspaces, *w)
			helper.Spec.Workspaces[i] = crds.WorkspaceBinding{Name: b.Name, SubPath: b.SubPath, EmptyDir: &corev1.EmptyDirVolumeSource{}}
		}
	}
	if len(assigned.Workspaces) > 0 {
		metav1.SetMetaDataAnnotation(&helper.ObjectMeta, crds.AnnotationWorkspaceInputs, assigned.String())
	}
	return len(assigned.Workspaces) > 0
}

// WorkspacePath returns the directory in which the helper mounts a workspace.
func WorkspacePath(workspace string) string { return path.Join(crds.PathWorkspaces, workspace) }
