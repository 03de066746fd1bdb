package caches

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/internal/engine/taskrun/pod"
	"millrace/test/util/fixture"
	"millrace/test/util/require"
)

func TestCachesShareTheLimitsOfTheirVolumesAndPod(t *testing.T) {
	run := &crds.TaskRun{}
	fixture.Check(yaml.UnmarshalStrict([]byte(`{metadata: {name: r}, spec: {taskSpec: {
  volumes: [{name: disk, emptyDir: {sizeLimit: "100"}}, {name: memory, emptyDir: {medium: Memory, sizeLimit: "900"}},
    {name: pvc, persistentVolumeClaim: {claimName: c}}],
  steps: [{image: "i@sha256:1", command: [c], computeResources: {limits: {ephemeral-storage: "3000"}},
    volumeMounts: [{name: disk, mountPath: /disk}, {name: memory, mountPath: /memory}, {name: pvc, mountPath: /pvc}]},
    {image: "i@sha256:1", command: [c]}]}}}`), run))
	in := pod.Input{Run: run, Spec: run.Spec.TaskSpec, Config: pod.Config{Features: []pod.Feature{TaskRuns(nil, nil).Pod}}}
	var all []cache
	for _, dir := range []string{"/disk/a", "/disk/b", "/memory", "/pvc/a", "/own"} {
		c := cache{Dir: dir,
			Name: dir}
		all = append(all, c)
	}
	in.Notes.Put(all)
	limits := func() (limits []int64) {
		for _, use := range usesOf(fixture.Must(pod.Build(in)).Pod) {
			limits = append(limits, use.Limit)
			require.Equal(t, use.Shared, use.Name == "/pvc/a")
		}
		return limits
	}
	require.Equal(t, limits(), []int64{50, 50, 900, 750, 750})
	in.LimitRanges = make([]corev1.LimitRange, 1)
	fixture.Check(yaml.UnmarshalStrict([]byte(`{limits: [{type: Container, default: {memory: "600", ephemeral-storage: "1000"}}]}`), &in.LimitRanges[0].Spec))
	require.Equal(t, limits(), []int64{50, 50, 600, 1000, 1000})
}
