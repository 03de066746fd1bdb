package taskrun

import (
	"context"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/reconcile/coschedule"
	"millrace/reconcile/taskrun/internal/layout"
	"millrace/reconcile/variables"
)

func parentOwner(uid types.UID) []metav1.OwnerReference {
	return []metav1.OwnerReference{{APIVersion: crds.APIVersion, Kind: crds.KindPipelineRun, Name: "parent", UID: uid, Controller: new(true)}}
}

// childRun returns a TaskRun owned by a PipelineRun. Its param "r" has the given value, which is marked as a task result.
func childRun(t *testing.T, spec, result string) *crds.TaskRun {
	t.Helper()
	run := parseRun(t, spec)
	run.Namespace, run.OwnerReferences = "default", parentOwner("parent-uid")
	run.Spec.Params = append(run.Spec.Params, crds.Param{Name: "r", Value: crds.NewString(result)})
	paramsFromResults(run)
	return run
}

// oneStepSpec returns a run's spec with extra fields in its step, its task and the spec itself.
func oneStepSpec(step, task, run string) string {
	return `{taskSpec: {params: [{name: r}], steps: [{name: a, image: busybox, command: [echo], ` + step + `}], ` + task + `}, ` + run + `}`
}

func TestPodIsPrestartedOnlyForEligibleTasks(t *testing.T) {
	const (
		workspace = `workspaces: [{name: w}]`
		onPVC     = `workspaces: [{name: w, persistentVolumeClaim: {claimName: c}}]`
	)
	fieldRef := func(path string) string {
		return `env: [{name: A, valueFrom: {fieldRef: {fieldPath: "` + path + `"}}}]`
	}
	for name, test := range map[string]struct {
		spec     string
		eligible bool
	}{
		"result in args":           {oneStepSpec(`args: ["$(params.r)"]`, "", ""), true},
		"result in env":            {oneStepSpec(`env: [{name: A, value: "$(params.r)"}]`, "", ""), true},
		"result in when":           {oneStepSpec(`when: [{input: "$(params.r)", operator: in, values: [a]}]`, "", ""), true},
		"run's UID in args":        {oneStepSpec(`args: ["$(context.taskRun.uid)"]`, "", ""), true},
		"run's UID in workingDir":  {oneStepSpec(`workingDir: "/tmp/$(context.taskRun.uid)"`, "", ""), false},
		"result in HOME":           {oneStepSpec(`env: [{name: HOME, value: "$(params.r)"}]`, "", ""), false},
		"result in image":          {`{taskSpec: {params: [{name: r}], steps: [{image: "$(params.r)", script: ls}]}}`, false},
		"result in image, lookup":  {`{taskSpec: {params: [{name: r}], steps: [{image: "$(params.r)"}]}}`, false},
		"image lookup":             {`{taskSpec: {steps: [{image: known}]}}`, true},
		"result in a Secret name":  {oneStepSpec(`envFrom: [{secretRef: {name: "$(params.r)"}}]`, "", ""), false},
		"result in a volume":       {oneStepSpec("", `volumes: [{name: v, configMap: {name: "$(params.r)"}}]`, ""), false},
		"sidecar":                  {oneStepSpec("", `sidecars: [{name: s, image: busybox, command: [sleep]}]`, ""), false},
		"breakpoint":               {oneStepSpec("", "", `debug: {breakpoints: {onFailure: enabled}}`), false},
		"missing Task":             {`{taskRef: {name: missing}}`, false},
		"Task":                     {`{taskRef: {name: plain}}`, true},
		"Task in a group":          {`{taskRef: {name: grouped}}`, false},
		"another controller's run": {oneStepSpec("", "", `managedBy: example.com/other`), false},
		"own PVC":                  {oneStepSpec("", workspace, `workspaces: [{name: w, volumeClaimTemplate: {spec: {}}}]`), false},
		"ephemeral volume":         {oneStepSpec("", `volumes: [{name: v, ephemeral: {}}]`, ""), false},
		"workingDir at a PVC":      {oneStepSpec(`workingDir: /workspace/w`, workspace, onPVC), true},
		"workingDir in a PVC":      {oneStepSpec(`workingDir: /workspace/w/src`, workspace, onPVC), false},
		"workingDir in emptyDir":   {oneStepSpec(`workingDir: /workspace/w/src`, workspace, `workspaces: [{name: w, emptyDir: {}}]`), true},
		"subPath of a PVC":         {oneStepSpec("", workspace, `workspaces: [{name: w, subPath: s, persistentVolumeClaim: {claimName: c}}]`), false},
		"mount point in a PVC": {oneStepSpec(`volumeMounts: [{name: v, mountPath: /workspace/w/v}]`,
			workspace+`, volumes: [{name: v, emptyDir: {}}]`, onPVC), false},
		"fsGroup": {oneStepSpec("", workspace, onPVC+`, podTemplate: {securityContext: {fsGroup: 1}}`), false},
		"fsGroup OnRootMismatch": {oneStepSpec("", workspace,
			onPVC+`, podTemplate: {securityContext: {fsGroup: 1, fsGroupChangePolicy: OnRootMismatch}}`), true},
		"label that stays":   {oneStepSpec(fieldRef("metadata.labels['tekton.dev/taskRun']"), "", ""), true},
		"label that changes": {oneStepSpec(fieldRef("metadata.labels['tekton.dev/taskRunUID']"), "", ""), false},
		"all annotations": {oneStepSpec("",
			`volumes: [{name: v, projected: {sources: [{downwardAPI: {items: [{path: a, fieldRef: {fieldPath: metadata.annotations}}]}}]}}]`, ""), false},
	} {
		t.Run(name, func(t *testing.T) {
			s := newServer(&crds.TaskRun{})
			for name, annotations := range map[string]map[string]string{"plain": nil, "grouped": {crds.AnnotationConcurrencyGroup: "g"}} {
				s.tasks[name] = &crds.Task{ObjectMeta: metav1.ObjectMeta{Name: name, Annotations: annotations},
					Spec: *parseRun(t, oneStepSpec("", "", "")).Spec.TaskSpec}
			}
			r := New(Config{EntrypointImage: "entry", Alpha: true}, Parts{Caches: s.caches(), Client: s, Gate: &gate{}, Images: onlyImage{t, "known"}})
			run := childRun(t, test.spec, variables.Pending)
			before := must(yaml.Marshal(run))
			if pod := must(r.WaitingPod(t.Context(), run)); (pod != nil) != test.eligible {
				t.Errorf("got a pod: %v, want %v", pod != nil, test.eligible)
			}
			if slices.ContainsFunc(s.Calls, func(call string) bool { return !strings.HasPrefix(call, "get ") }) {
				t.Errorf("wrote to the API server: %q", s.Calls)
			}
			if after := must(yaml.Marshal(run)); !slices.Equal(before, after) || len(r.runStates.records) > 0 {
				t.Errorf("changed its argument or kept state: %v\n%s", r.runStates.records, after)
			}
		})
	}
}

// onlyImage fails the test if any other image is looked up.
type onlyImage struct {
	t    *testing.T
	name string
}

func (i onlyImage) Entrypoint(_ context.Context, image string, _ []corev1.Secret) (Image, error) {
	if image != i.name {
		i.t.Errorf("looked up image %q", image)
	}
	return Image{Cmd: []string{"sh"}}, nil
}

// Guarantee 11: annotations inherited from the run cannot start the steps of a prestarted pod.
func TestPrestartedPodWaitsBeforeRunningStepsAndHasPodAffinity(t *testing.T) {
	c := newCluster(t, oneStep)
	run := childRun(t, oneStepSpec("", "", ""), variables.Pending)
	run.Labels = map[string]string{coschedule.LabelGroup: "g", layout.LabelTaskRunUID: "inherited"}
	run.Annotations[crds.AnnotationLateValues] = "[{}]"
	pod := must(c.rec.WaitingPod(t.Context(), run))
	if !layout.IsWaiting(pod) || layout.WasAdopted(pod) || pod.Name != "run-pod" || len(pod.OwnerReferences) > 0 || *pod.Spec.ActiveDeadlineSeconds != 1<<31-1 {
		t.Errorf("got %+v, deadline %d", pod.ObjectMeta, *pod.Spec.ActiveDeadlineSeconds)
	}
	if got, want := pod.Spec.Containers[0].Command, []string{"/tekton/bin/entrypoint", "await", "/tekton/late/values", "0"}; !slices.Equal(got, want) {
		t.Errorf("got command %q, want %q", got, want)
	}
	if got := pod.Spec.Affinity.PodAffinity.RequiredDuringSchedulingIgnoredDuringExecution[0].LabelSelector.MatchLabels[coschedule.LabelGroup]; got != "g" {
		t.Errorf("got affinity to group %q, want g", got)
	}
}
