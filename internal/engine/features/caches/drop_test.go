package caches

import (
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"millrace/crds"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/engine/taskrun/status"
	"millrace/internal/formats/buildcache"
	"millrace/internal/formats/cachespec"
	"millrace/test/util/fixture"
	"millrace/test/util/require"
)

// podWithCache returns the pod of a task whose cache holds 70 MiB, unless the status has dropped that cache.
func podWithCache(t *testing.T, s crds.TaskRunStatus) *corev1.Pod {
	t.Helper()
	run := fixture.TaskRun(t, `taskSpec: {steps: [{name: build, image: "i@sha256:1", command: [c]}]}`)
	in := pod.Input{Run: run, Spec: run.Spec.TaskSpec, Config: pod.Config{Features: []pod.Feature{TaskRuns(nil, nil).Pod}}}
	earlier := droppedReport(s, "deps")
	c := cache{Dir: "/root/deps", Dropped: earlier.Dropped, NoVolume: earlier.NoVolume}
	c.Name, c.Scope.Kind, c.Base = "deps", buildcache.Branch, buildcache.Entry{Name: "deps", Digest: "sha256:1", Size: 70 << 20}
	c.Base.Platform = c.ForImages([]string{"i@sha256:1"}).PlatformOn("amd64")
	in.Notes.Put([]cache{c})
	return fixture.Must(pod.Build(in)).Pod
}

func limitContainer(i int, limit string) func(*corev1.Pod) {
	return func(p *corev1.Pod) {
		p.Spec.Containers[i].Resources.Limits = corev1.ResourceList{corev1.ResourceEphemeralStorage: resource.MustParse(limit)}
	}
}

func TestCacheThatAPolicyWouldGetEvictedIsDropped(t *testing.T) {
	limitVolumes := func(p *corev1.Pod) {
		for _, v := range p.Spec.Volumes {
			if v.EmptyDir != nil {
				v.EmptyDir.SizeLimit = new(resource.MustParse("100Mi"))
			}
		}
	}
	for name, c := range map[string]struct {
		policy func(*corev1.Pod)
		want   string
	}{
		"no policy":        {func(*corev1.Pod) {}, ""},
		"a generous limit": {limitContainer(0, "1Gi"), ""},
		"on each emptyDir": {limitVolumes, "a policy limits its volume to 100 MiB"},
		"on the step":      {limitContainer(0, "100Mi"), "it has 70 MiB, which is more than half of the 100 MiB"},
		"on cache-save":    {limitContainer(1, "1Gi"), "the ephemeral-storage limit of cache-restore or cache-save"},
	} {
		t.Run(name, func(t *testing.T) {
			created := podWithCache(t, crds.TaskRunStatus{})
			c.policy(created)
			require.Equal(t, MayOutgrow(created), name != "no policy")
			next := podWithCache(t, withDropped(crds.TaskRunStatus{}, cachesToDrop(created)))
			require.Equal(t, len(usesOf(next)) == 0, c.want != "")
			if c.want != "" {
				final, _ := withCaches(&crds.TaskRun{}, crds.TaskRunStatus{}, next, time.Time{})
				require.Contains(t, strings.Join(problemsOf(parseReports(final.Annotations[crds.StatusCaches])), "\n"), `cache "deps": not used: `+c.want)
				require.Contains(t, droppedReport(final, "deps").Dropped, c.want) // for a retry

				step := next.Spec.Containers[0]
				hasVolume := slices.ContainsFunc(step.VolumeMounts, func(m corev1.VolumeMount) bool { return m.MountPath == "/root/deps" })
				require.Equal(t, hasVolume, name != "on each emptyDir")
				require.Equal(t, droppedReport(final, "deps").NoVolume, !hasVolume)
				require.Contains(t, strings.Join(slices.Concat(step.Command, step.Args), " "), "-cache deps=/root/deps")
			}
		})
	}
}

func TestEvictionUnderAPolicysLimitTurnsTheCacheOff(t *testing.T) {
	evicted := podWithCache(t, crds.TaskRunStatus{})
	limitContainer(0, "200Mi")(evicted)
	evicted.Status.Reason, evicted.Status.Message = status.ReasonEvicted, "Pod ephemeral local storage usage exceeds the total limit of containers 200Mi."
	report := cachespec.Report{Name: "deps", Hit: true, Arch: "amd64"}
	entries := blameCache(evicted, usesOf(evicted)[0], &report, time.Time{})
	require.Equal(t, len(entries) == 1 && entries[0].Filled, true)
	require.Contains(t, report.Warning, "took 35% of it", "millrace cache clear deps")
}

func TestStepThatKeepsItsOwnDirectoryGetsAWarning(t *testing.T) {
	p := &corev1.Pod{}
	p.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "step-build", State: corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{
		Message: `[{"key":"UnusedCaches","value":"npm=npm_config_cache go-mod=GOPATH","type":3}]`,
	}}}}
	require.Contains(t, ignoredByStep(p, "go-mod"), "not used by step-build: GOPATH names")
	require.Equal(t, ignoredByStep(p, "go-build"), "")
}
