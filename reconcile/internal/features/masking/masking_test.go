package masking

import (
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/reconcile/internal/taskrun/pod"
	"millrace/test/util/fixture"
	"millrace/test/util/require"
)

func maskedPod(annotation string, byDefault bool) *corev1.Pod {
	run := &crds.TaskRun{}
	fixture.Check(yaml.UnmarshalStrict([]byte(`{metadata: {name: r}, spec: {taskSpec: {
  volumes: [{name: key, secret: {secretName: key}}, {name: plain, configMap: {name: plain}},
    {name: mixed, projected: {sources: [{configMap: {name: plain}}, {secret: {name: key}}]}}],
  steps: [
    {image: i, command: [c], envFrom: [{configMapRef: {name: plain}}, {secretRef: {name: all}, prefix: P_}],
     env: [{name: A, value: a}, {name: B, valueFrom: {secretKeyRef: {name: one, key: k}}}],
     volumeMounts: [{name: key, mountPath: $key}, {name: plain, mountPath: /plain}, {name: mixed, mountPath: /mixed, subPath: file}]},
    {image: i, command: [c]}]}}}`), run))
	if annotation != "" {
		run.Annotations = map[string]string{crds.AnnotationMaskSecrets: annotation}
	}
	config := pod.Config{EntrypointImage: "entry", MaskSecrets: byDefault, Features: []pod.Feature{TaskRuns().Pod}}
	return fixture.Must(pod.Build(pod.Input{Run: run, Spec: run.Spec.TaskSpec, Config: config})).Pod
}

func TestOnlyFalseTurnsMaskingOff(t *testing.T) {
	on, off := maskedPod("true", false).Spec, maskedPod("", false).Spec
	require.Equal(t, maskedPod("", true).Spec, on)
	require.Equal(t, maskedPod("False", false).Spec, on)
	require.Equal(t, maskedPod("false", true).Spec, off)
	require.Equal(t, strings.Contains(strings.ToLower(string(pod.EncodeJSON(off))), "mask"), false)
}

func TestEachStepIsToldOnlyOfItsOwnSecrets(t *testing.T) {
	p := maskedPod("true", false)
	describe := func(c corev1.Container) (parts []string) {
		for i, arg := range c.Args {
			if arg == "-mask" {
				parts = append(parts, c.Args[i+1])
			}
		}
		for _, variable := range c.Env {
			parts = append(parts, variable.Name)
		}
		for _, source := range c.EnvFrom {
			parts = append(parts, source.Prefix+"*")
		}
		for _, mount := range c.VolumeMounts {
			if strings.HasPrefix(mount.MountPath, publicFilesDir) {
				i := slices.IndexFunc(p.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == mount.Name })
				parts = append(parts, mount.SubPath+" of "+string(pod.EncodeJSON(p.Spec.Volumes[i].Projected.Sources)))
			}
		}
		return parts
	}
	require.Equal(t, describe(p.Spec.Containers[0]), []string{
		"filter", "-public=/mixed=/tekton/mask-public/2", "/$$key", "/mixed", accountTokenPath,
		"A", "B", "MILLRACE_SECRET_1_B", "*", "P_*", "MILLRACE_SECRET_2_P_*", `file of [{"configMap":{"name":"plain"}}]`,
	})
	require.Equal(t, describe(p.Spec.Containers[1]), []string{"filter", "-last", accountTokenPath})
	require.Equal(t, p.Spec.InitContainers[0].Command[4:], []string{"/mask", "/tekton/bin/mask"})
}
