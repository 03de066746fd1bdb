package pod

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/api/validation"
	"millrace/internal/engine/taskrun/taskspec"
	"millrace/test/util/fixture"
)

// podOf returns the pod of a run whose images need no lookup.
func podOf(t *testing.T, spec string) *corev1.Pod {
	t.Helper()
	return podOfRun(t, fixture.TaskRun(t, spec))
}

func podOfRun(t *testing.T, run *crds.TaskRun) *corev1.Pod {
	t.Helper()
	resolved, failed := taskspec.Resolve(run, nil, nil, taskspec.Config{})
	if failed != nil {
		t.Fatal(failed)
	}
	return fixture.Must(Build(Input{Run: run, Spec: resolved, ImageVolume: true, Config: Config{EntrypointImage: "entry"}})).Pod
}

// Merging a step's env variable with the template's could set both value and valueFrom, which the API server rejects.
func TestStepEnvReplacesTemplateEnv(t *testing.T) {
	pod := podOf(t, `
taskSpec:
  stepTemplate:
    env:
    - {name: FIRST, value: template}
    - {name: FIELD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
    - {name: SECRET, valueFrom: {secretKeyRef: {name: s, key: k, optional: true}}}
    - {name: PLAIN, value: template}
  steps:
  - image: x
    script: x
    env:
    - {name: OWN, value: step}
    - {name: FIELD, value: step}
    - {name: SECRET, valueFrom: {configMapKeyRef: {name: c, key: k}}}
    - {name: PLAIN, valueFrom: {fieldRef: {fieldPath: metadata.uid}}}
`)
	from := func(source corev1.EnvVarSource) *corev1.EnvVarSource { return &source }
	want := []corev1.EnvVar{ // as in Tekton, step-only variables come before template-only variables
		{Name: "OWN", Value: "step"},
		{Name: "FIRST", Value: "template"},
		{Name: "FIELD", Value: "step"},
		{Name: "SECRET",
			ValueFrom: from(corev1.EnvVarSource{ConfigMapKeyRef: &corev1.ConfigMapKeySelector{Name: "c",
				Key: "k"}})},
		{Name: "PLAIN", ValueFrom: from(corev1.EnvVarSource{FieldRef: &corev1.ObjectFieldSelector{FieldPath: "metadata.uid"}})},
	}
	if diff := cmp.Diff(want, pod.Spec.Containers[0].Env); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
}

// A PVC with one read-only and one writable binding gets a single writable volume and one read-only mount.
func TestSharedPVCIsMountedReadOnlyOnlyForTheReadOnlyBinding(t *testing.T) {
	pod := podOf(t, `
workspaces:
- {name: in, subPath: one, persistentVolumeClaim: {claimName: c, readOnly: true}}
- {name: out, subPath: two, persistentVolumeClaim: {claimName: c}}
- {name: other, persistentVolumeClaim: {claimName: d, readOnly: true}}
taskSpec: {steps: [{image: x, script: x}]}
`)
	claims := map[string]bool{}
	for _, volume := range pod.Spec.Volumes {
		if claim := volume.PersistentVolumeClaim; claim != nil {
			claims[claim.ClaimName] = claim.ReadOnly
		}
	}
	mounts := map[string]bool{}
	for _, mount := range pod.Spec.Containers[0].VolumeMounts[:3] {
		mounts[mount.MountPath+" "+mount.SubPath] = mount.ReadOnly
	}
	if diff := cmp.Diff(map[string]bool{"c": false, "d": true}, claims); diff != "" {
		t.Errorf("claims -want +got:\n%s", diff)
	}
	if diff := cmp.Diff(map[string]bool{"/workspace/in one": true, "/workspace/out two": false, "/workspace/other ": true}, mounts); diff != "" {
		t.Errorf("mounts -want +got:\n%s", diff)
	}
}

// A substituted value must not be expanded again when the pod is built from status.taskSpec.
func TestMountPathVariablesAreSubstitutedOnlyOnce(t *testing.T) {
	const params = `
params: [{name: p, value: "/x/$(params.q)"}, {name: q, value: token}]
workspaces: [{name: w, emptyDir: {}}]
`
	for name, spec := range map[string]string{
		"of the task": params + `
taskSpec:
  workspaces: [{name: w, mountPath: $(params.p)}]
  steps: [{image: x, command: [$(workspaces.w.path)]}]
`,
		"of the step": params + `
taskSpec:
  workspaces: [{name: w}]
  steps: [{image: x, command: [$(workspaces.w.path)], workspaces: [{name: w, mountPath: $(params.p)}]}]
`,
	} {
		step := podOf(t, spec).Spec.Containers[0]
		const want = "/x/$(params.q)"
		if path, command := step.VolumeMounts[0].MountPath, step.Args[len(step.Args)-2]; path != want || command != want {
			t.Errorf("mount path %s: mounted at %s, known as %s, want %s", name, path, command, want)
		}
	}
}

// The kubelet divides a fixed termination message budget among a pod's containers. -max_message passes each step its share.
func TestTerminationMessageSizeLimitIsDividedAmongContainers(t *testing.T) {
	for steps, want := range map[int]string{1: "", 3: "", 4: "3072", 8: "1536"} {
		spec := "taskSpec:\n  steps:\n" + strings.Repeat("  - {image: x, script: x}\n", steps)
		if got := fixture.Flag(podOf(t, spec).Spec.Containers[0], "-max_message"); got != want {
			t.Errorf("%d steps: %q, want %q", steps, got, want)
		}
	}
}

// The injected init container must satisfy the restricted Pod Security profile, or restricted namespaces would reject the pod.
func TestEntrypointInitContainerMeetsRestrictedPodSecurity(t *testing.T) {
	for user, want := range map[string]bool{"{}": true, "{securityContext: {runAsUser: 1}}": true, "{securityContext: {runAsUser: 0}}": false} {
		run := fixture.TaskRun(t, "podTemplate: "+user)
		got := podBuilder{Input{Run: run, Spec: &crds.TaskSpec{}}}.initContainer(resolvedPodInputs{template: *run.Spec.PodTemplate}, nil)[0].SecurityContext
		if *got.RunAsNonRoot != want || *got.AllowPrivilegeEscalation || got.Capabilities.Drop[0] != "ALL" ||
			got.SeccompProfile.Type != corev1.SeccompProfileTypeRuntimeDefault {
			t.Errorf("%s: %v, want runAsNonRoot %v", user, got, want)
		}
	}
}

// $(context.task.retry-count) is substituted in both Tasks and StepActions, but not inside the value of a task result.
func TestRetryCountIsSubstitutedPerAttempt(t *testing.T) {
	run := fixture.TaskRun(t, `
retries: 2
params: [{name: sly, value: $(context.task.retry-count)}]
taskSpec:
  steps:
  - {name: own, image: x, script: "$$(params.sly) $(params.sly) $(context.task.retry-count)", args: [$(context.task.retry-count), $(params.sly)]}
  - {name: action, ref: {name: a}, params: [{name: p, value: "$(context.task.retry-count)$(params.sly)"}]}
`)
	fixture.ParamsFromResults(run)
	action := &crds.StepAction{Spec: crds.StepActionSpec{Image: "x", Script: "$(params.p) $(context.task.retry-count)", Params: crds.ParamSpecs{{Name: "p"}}}}
	spec, refused := taskspec.Resolve(run, nil, taskspec.Actions{"a": {Action: action}}, taskspec.Config{})
	if refused != nil {
		t.Fatal(refused)
	}
	run.Status.RetriesStatus = make([]crds.TaskRunStatus, 2)
	b := podBuilder{Input{Run: run, Spec: spec}}
	if _, refused := b.resolvePodInputs(); refused != nil {
		t.Fatal(refused)
	}
	const literal = "$(context.task.retry-count)"
	if got, want := b.Spec.Steps[0].Script, "$"+literal+" "+literal+" 2"; got != want {
		t.Errorf("script %q, want %q", got, want)
	}
	if got, want := strings.Join(b.Spec.Steps[0].Args, " "), "2 "+literal; got != want {
		t.Errorf("args %q, want %q", got, want)
	}
	if got, want := b.Spec.Steps[1].Script, "2"+literal+" 2"; got != want {
		t.Errorf("script of the action %q, want %q", got, want)
	}
}

// The size limit on variable substitution also applies to the run's podTemplate.
func TestPodTemplateSizeIsLimited(t *testing.T) {
	run := fixture.TaskRun(t, "podTemplate: {env: [{name: A, value: '"+strings.Repeat("$(params.v)", 1000)+"'}]}\ntaskSpec: {steps: [{image: x, script: x}]}")
	run.Spec.Params = crds.Params{{Name: "v", Value: crds.NewString(strings.Repeat("v", 100<<10))}}
	b := podBuilder{Input{Run: run, Spec: run.Spec.TaskSpec, ImageVolume: true}}
	if _, refused := b.resolvePodInputs(); refused == nil || !strings.Contains(refused.Message, "spec.podTemplate") {
		t.Errorf("%.200v", refused)
	}
}

// stepTemplate is copied into every step, so each copy counts toward the size limit.
func TestSizeLimitCountsTheStepTemplateOncePerStep(t *testing.T) {
	run := fixture.TaskRun(t, "taskSpec: {stepTemplate: {args: ['"+strings.Repeat("a",
		40<<10)+"']}, steps: ["+strings.Repeat("{image: x, script: x},", validation.MaxContainers)+"]}")
	b := podBuilder{Input{Run: run, Spec: run.Spec.TaskSpec, ImageVolume: true}}
	if _, refused := b.resolvePodInputs(); refused == nil || !strings.Contains(refused.Message, "too large") {
		t.Errorf("%.200v", refused)
	}
	run.Spec.TaskSpec.Steps = append(run.Spec.TaskSpec.Steps, run.Spec.TaskSpec.Steps[0])
	if _, refused := taskspec.Resolve(run, nil, nil, taskspec.Config{}); refused == nil ||
		!strings.Contains(refused.Message, "the task has 101 steps and sidecars and the limit is 100") {
		t.Errorf("%.200v", refused)
	}
}

// With the maximum number of steps, each step's termination message must still have room for the step's start time and reason.
func TestTerminationMessageFitsItsSizeLimitWithTheMaximumNumberOfSteps(t *testing.T) {
	longest := `[{"key":"StartedAt","value":"2026-11-30T04:18:52.123Z","type":3},{"key":"Reason","value":"TimeoutExceeded","type":3}]`
	if size := terminationMessageLimit(validation.MaxContainers + 2); size < len(longest) { // plus the init container and the results sidecar
		t.Errorf("%d bytes for a message of %d", size, len(longest))
	}
}

// FuzzPodTemplates checks that the run's podTemplate overrides the default template, and that merging is idempotent.
func FuzzPodTemplates(f *testing.F) {
	f.Add(`{"nodeSelector":{"a":"b"},"env":[{"name":"X","value":"1"}]}`,
		`{"nodeSelector":{"c":"d"},"env":[{"name":"X","value":"2"},{"name":"Y"}],"hostNetwork":true}`)
	f.Add(`{"volumes":[{"name":"v"}]}`, `{"volumes":[{"name":"v"},{"name":"w"}],"tolerations":[]}`)
	f.Add(`{}`, `{"env":[{"name":"X"},{"name":"X"}]}`)
	f.Fuzz(func(t *testing.T, own, base string) {
		var run crds.TaskRun
		var c Config
		if json.Unmarshal([]byte(own), &run.Spec.PodTemplate) != nil || json.Unmarshal([]byte(base), &c.PodTemplate) != nil ||
			run.Spec.PodTemplate == nil || c.PodTemplate == nil {
			return
		}
		before, otherwise := text(run.Spec.PodTemplate), text(c.PodTemplate)
		got := Template(&run, c.PodTemplate)
		if text(run.Spec.PodTemplate) != before || text(c.PodTemplate) != otherwise {
			t.Fatal("a template was changed")
		}
		var said, have map[string]json.RawMessage
		if json.Unmarshal([]byte(before), &said) != nil || json.Unmarshal([]byte(text(got)), &have) != nil {
			t.Fatal("cannot decode the templates")
		}
		for field, value := range said {
			if field != "env" && field != "volumes" && string(have[field]) != string(value) {
				t.Errorf("%s is %s, and the run says %s", field, have[field], value)
			}
		}
		for i, e := range run.Spec.PodTemplate.Env {
			if text(got.Env[i]) != text(e) {
				t.Errorf("variable %d is %+v, and the run says %+v", i, got.Env[i], e)
			}
		}
		run.Spec.PodTemplate = &got
		if again := Template(&run, c.PodTemplate); text(again) != text(got) {
			t.Errorf("merged once: %s, twice: %s", text(got), text(again))
		}
	})
}

func text(v any) string { return string(fixture.Must(json.Marshal(v))) }
