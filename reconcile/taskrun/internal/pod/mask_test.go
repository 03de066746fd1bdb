package pod

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"millrace/crds"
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
	return fixture.Must(Build(Input{Run: run, Spec: run.Spec.TaskSpec, Config: Config{EntrypointImage: "entry", MaskSecrets: byDefault}})).Pod
}

func TestOnlyFalseTurnsMaskingOff(t *testing.T) {
	on, off := maskedPod("true", false).Spec, maskedPod("", false).Spec
	require.Equal(t, maskedPod("", true).Spec, on)
	require.Equal(t, maskedPod("False", false).Spec, on)
	require.Equal(t, maskedPod("false", true).Spec, off)
	require.Equal(t, strings.Contains(strings.ToLower(string(encodeJSON(off))), "mask"), false)
}

func TestEachStepIsToldOnlyOfItsOwnSecrets(t *testing.T) {
	pod := maskedPod("true", false)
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
				i := slices.IndexFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == mount.Name })
				parts = append(parts, mount.SubPath+" of "+string(encodeJSON(pod.Spec.Volumes[i].Projected.Sources)))
			}
		}
		return parts
	}
	require.Equal(t, describe(pod.Spec.Containers[0]), []string{
		"filter", "-public=/mixed=/tekton/mask-public/2", "/$$key", "/mixed", accountTokenPath,
		"A", "B", "MILLRACE_SECRET_1_B", "*", "P_*", "MILLRACE_SECRET_2_P_*", `file of [{"configMap":{"name":"plain"}}]`,
	})
	require.Equal(t, describe(pod.Spec.Containers[1]), []string{"filter", "-last", accountTokenPath})
	require.Equal(t, pod.Spec.InitContainers[0].Command[4:], []string{"/mask", "/tekton/bin/mask"})
}

func TestCacheIsCheckedForTheSecretsOfAllSteps(t *testing.T) {
	run := &crds.TaskRun{}
	fixture.Check(yaml.UnmarshalStrict([]byte(`{metadata: {name: r}, spec: {taskSpec: {
  volumes: [{name: key, secret: {secretName: key}}, {name: plain, configMap: {name: plain}}],
  stepTemplate: {envFrom: [{configMapRef: {name: plain}}, {secretRef: {name: all}}]},
  steps: [
    {image: i, command: [c], env: [{name: A, value: a}, {name: B, valueFrom: {secretKeyRef: {name: one, key: k}}}]},
    {image: i, command: [c], volumeMounts: [{name: key, mountPath: /key, subPath: file}, {name: plain, mountPath: /plain}]}]}}}`), run))
	describe := func(masked bool) (parts []string) {
		cache := Cache{Dir: "/c"}
		cache.Name = "c"
		built := fixture.Must(Build(Input{Run: run, Spec: run.Spec.TaskSpec, Caches: []Cache{cache}, Config: Config{MaskSecrets: masked}}))
		c := findContainer(built.Pod, "cache-save")
		var flags []string
		fixture.Check(json.Unmarshal([]byte(c.Env[len(c.Env)-1].Value), &flags))
		for i, flag := range flags {
			if flag == "-mask" {
				parts = append(parts, flags[i+1])
			}
		}
		for _, variable := range c.Env[:len(c.Env)-1] {
			parts = append(parts, variable.Name)
		}
		for _, source := range c.EnvFrom {
			parts = append(parts, source.Prefix+"*")
		}
		for _, m := range c.VolumeMounts {
			if strings.HasPrefix(m.MountPath, maskStateDir) {
				parts = append(parts, m.Name+"/"+m.SubPath+" at "+m.MountPath)
			}
		}
		return parts
	}
	require.Equal(t, describe(false), []string(nil))
	require.Equal(t, describe(true), []string{
		"/mask", "scan", "-state=/tekton/mask", "/tekton/mask-steps/0", accountTokenPath, "MILLRACE_SECRET_1_B", "MILLRACE_SECRET_2_*",
		"key/file at /tekton/mask-steps/0", "tekton-internal-mask/ at /tekton/mask",
	})
}
