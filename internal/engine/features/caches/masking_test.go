package caches

import (
	"encoding/json"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/internal/engine/features/masking"
	"millrace/internal/engine/taskrun/pod"
	"millrace/test/util/fixture"
	"millrace/test/util/require"
)

func TestCacheIsCheckedForTheSecretsOfAllSteps(t *testing.T) {
	run := &crds.TaskRun{}
	fixture.Check(yaml.UnmarshalStrict([]byte(`{metadata: {name: r}, spec: {taskSpec: {
  volumes: [{name: key, secret: {secretName: key}}, {name: plain, configMap: {name: plain}}],
  stepTemplate: {envFrom: [{configMapRef: {name: plain}}, {secretRef: {name: all}}]},
  steps: [
    {image: "i@sha256:1", command: [c], env: [{name: A, value: a}, {name: B, valueFrom: {secretKeyRef: {name: one, key: k}}}]},
    {image: "i@sha256:1", command: [c], volumeMounts: [{name: key, mountPath: /key, subPath: file}, {name: plain, mountPath: /plain}]}]}}}`), run))
	describe := func(masked bool) (parts []string) {
		in := pod.Input{Run: run, Spec: run.Spec.TaskSpec}
		in.Config = pod.Config{MaskSecrets: &masked, Features: []pod.Feature{masking.TaskRuns().Pod, TaskRuns(nil, masking.Scan).Pod}}
		only := cache{Dir: "/c",
			Name: "c"}
		in.Notes.Put([]cache{only})
		c := fixture.Must(pod.Build(in)).Pod.Spec.Containers[2]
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
			if strings.HasPrefix(m.MountPath, "/tekton/mask") {
				parts = append(parts, m.Name+"/"+m.SubPath+" at "+m.MountPath)
			}
		}
		return parts
	}
	want := []string{
		"/mask", "scan", "-state=/tekton/mask", "/tekton/mask-steps/0", "/var/run/secrets/kubernetes.io/serviceaccount/token",
		"MILLRACE_SECRET_1_B..k", "MILLRACE_SECRET_2_*", "key/file at /tekton/mask-steps/0",
	}
	require.Equal(t, describe(false), want)
	require.Equal(t, describe(true), append(want, "tekton-internal-mask/ at /tekton/mask"))
}

func TestCacheIsNotSavedIfAnEarlierTaskCouldNotReportItsSecrets(t *testing.T) {
	for list, want := range map[string]bool{"unknown": true, "0+9:0:token": false} {
		run := &crds.TaskRun{}
		fixture.Check(yaml.UnmarshalStrict([]byte(`{
  metadata: {name: r, labels: {tekton.dev/pipelineTask: t}, annotations: {millrace.dev/secret-files: "`+list+`"}},
  spec: {workspaces: [{name: w, persistentVolumeClaim: {claimName: c}}],
    taskSpec: {workspaces: [{name: w}], steps: [{image: "i@sha256:1", command: [c]}]}}}`), run))
		in := pod.Input{Run: run, Spec: run.Spec.TaskSpec, Config: pod.Config{Features: []pod.Feature{masking.TaskRuns().Pod, TaskRuns(nil, masking.Scan).Pod}}}
		in.Notes.Put([]cache{{Name: "c", Dir: "/c"}})
		save := string(pod.EncodeJSON(fixture.Must(pod.Build(in)).Pod.Spec.Containers[1]))
		require.Equal(t, strings.Contains(save, "-incomplete"), want)
		require.Equal(t, strings.Contains(save, "-only_named"), want) // with a location, every file is checked
	}
}
