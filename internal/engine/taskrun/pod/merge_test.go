package pod

import (
	"fmt"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/engine/taskrun/workspace"
	"millrace/test/util/cputime"
	"millrace/test/util/fixture"
)

// mergeContainers has its own list merging for speed. It must give the same result as apimachinery's strategic merge.
func TestMergeIsAStrategicMergePatch(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	list := func() (c corev1.Container) {
		for _, i := range random.Perm(8)[:random.IntN(6)] {
			name := string(rune('a' + i))
			c.Env = append(c.Env, corev1.EnvVar{Name: name, Value: fmt.Sprint(random.IntN(9))})
			c.VolumeDevices = append(c.VolumeDevices, corev1.VolumeDevice{DevicePath: name, Name: fmt.Sprint(random.IntN(9))})
			mount := corev1.VolumeMount{MountPath: name, Name: fmt.Sprint(random.IntN(9)), ReadOnly: random.IntN(2) == 0}
			if random.IntN(2) == 0 {
				mount.SubPath = fmt.Sprint(random.IntN(9))
			}
			c.VolumeMounts = append(c.VolumeMounts, mount)
		}
		return c
	}
	for range 300 {
		base, override := list(), list()
		want, got := fixture.Must(strategicMerge(base, override)), fixture.Must(mergeContainers(base, override))
		if diff := cmp.Diff(want, got); diff != "" {
			t.Fatalf("%v over %v: -want +got\n%s", override, base, diff)
		}
	}
}

// A Task can have as many env variables as fit in a Kubernetes object, so a quadratic merge could block a reconcile worker.
func TestStepTemplateMergeTakesLinearTime(t *testing.T) {
	spec := &crds.TaskSpec{StepTemplate: &crds.StepTemplate{}, Steps: []crds.Step{{Image: "x"}}}
	for i := range 50_000 {
		spec.StepTemplate.Env = append(spec.StepTemplate.Env, corev1.EnvVar{Name: fmt.Sprint("a", i)})
		spec.Steps[0].Env = append(spec.Steps[0].Env, corev1.EnvVar{Name: fmt.Sprint("b", i)})
	}
	cputime.Within(t, 20*time.Second, "many variables", func() {
		if merged := fixture.Must(mergeStepTemplate(spec, workspace.Set{})); len(merged[0].container.Env) != 100_000 {
			t.Errorf("%d variables", len(merged[0].container.Env))
		}
	})
}

func TestStepEnvMergesWithTemplateEnv(t *testing.T) {
	const secret = "{name: A, valueFrom: {secretKeyRef: {name: s, key: k}}}"
	const optionalSecret = "{name: A, valueFrom: {secretKeyRef: {name: s, key: k, optional: true}}}"
	for name, c := range map[string]struct{ template, step, want string }{
		"empty value":            {"{name: A, value: t}", "{name: A, value: ''}", "{name: A, value: t}"},
		"empty param":            {"{name: A, value: t}", "{name: A, value: $(params.empty)}", "{name: A, value: t}"},
		"empty over a source":    {secret, "{name: A}", optionalSecret},
		"value over a source":    {secret, "{name: A, value: s}", "{name: A, value: s}"},
		"same kind of source":    {"{name: A, valueFrom: {secretKeyRef: {name: t, key: t, optional: true}}}", secret, optionalSecret},
		"another kind of source": {"{name: A, valueFrom: {fieldRef: {fieldPath: metadata.name}}}", secret, secret},
		"repeated name": {"", "{name: A, value: a}, {name: B, value: $(A)}, {name: A, value: $(A)b}",
			"{name: A, value: a}, {name: B, value: $(A)}, {name: A, value: $(A)b}"},
	} {
		got := podOf(t, "taskSpec: {params: [{name: empty, default: ''}], stepTemplate: {env: ["+
			c.template+"]}, steps: [{image: x, script: x, env: ["+c.step+"]}]}")
		want := fixture.TaskRun(t, "podTemplate: {env: ["+c.want+"]}")
		if diff := cmp.Diff(want.Spec.PodTemplate.Env, got.Spec.Containers[0].Env); diff != "" {
			t.Errorf("%s: -want +got\n%s", name, diff)
		}
	}
}

func TestLastMountAtAPathWins(t *testing.T) {
	merged := fixture.Must(mergeContainers(corev1.Container{},
		corev1.Container{VolumeMounts: []corev1.VolumeMount{{Name: "a", MountPath: "/x"}, {Name: "b", MountPath: "/x"}}}))
	if diff := cmp.Diff([]corev1.VolumeMount{{Name: "b", MountPath: "/x"}}, merged.VolumeMounts); diff != "" {
		t.Errorf("-want +got\n%s", diff)
	}
}
