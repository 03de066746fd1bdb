package registryworkspaces

import (
	"errors"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/base/imageconfig"
	"millrace/internal/engine/taskrun/failure"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/engine/taskrun/taskspec"
	"millrace/internal/formats/layout"
	"millrace/test/util/fixture"
	"millrace/test/util/require"
)

func podWithSidecars(t *testing.T, step, sidecars string) (*corev1.Pod, error) {
	t.Helper()
	run := fixture.TaskRun(t, `{workspaces: [{name: w, volumeClaimTemplate: {}}],
  taskSpec: {workspaces: [{name: w}], steps: [{image: i, command: [c], `+step+`}], sidecars: [`+sidecars+`]}}`)
	run.Annotations = map[string]string{crds.AnnotationWorkspaceRepository: "r.example/files"}
	spec, failed := taskspec.Resolve(run, nil, nil, taskspec.Config{})
	if failed != nil {
		t.Fatal(failed)
	}
	out, err := pod.Build(pod.Input{
		Run: run, Spec: spec, Config: pod.Config{EntrypointImage: "entry", Features: []pod.Feature{TaskRuns().Pod}},
		Images: map[string]pod.ImageLookup{
			"db":      {Image: imageconfig.Image{Entrypoint: []string{"db"}, StopSignal: "SIGINT"}},
			"systemd": {Image: imageconfig.Image{Entrypoint: []string{"/sbin/init"}}},
			"private": {Err: imageconfig.ErrNoImage},
			"slow":    {Err: errors.New("no answer")},
		},
	})
	return out.Pod, err
}

func commandLine(p *corev1.Pod, container string) string {
	for _, c := range slices.Concat(p.Spec.InitContainers, p.Spec.Containers) {
		if c.Name == container {
			return strings.ReplaceAll(strings.Join(slices.Concat(c.Command, c.Args), " "), pod.SidecarControl().MountPath+"/sidecar-", "")
		}
	}
	return ""
}

func TestSidecarThatCanWriteRunsUnderTheEntrypoint(t *testing.T) {
	for sidecar, want := range map[string]string{
		"image: db":                                                           "-stop_signal 2 -- db",
		"image: db, command: [c], args: [a]":                                  "-stop_signal 2 -- c a",
		"image: db, command: [c], imagePullPolicy: Never":                     "-stop_signal 15 -- c",
		"image: private, command: [c]":                                        "-stop_signal 15 -- c",
		"image: db, script: serve":                                            "-stop_signal 2 -- " + layout.Entrypoint + " -exec",
		"image: db, restartPolicy: Always":                                    "-stay -stop_signal 2 -- db",
		"image: db, lifecycle: {stopSignal: SIGQUIT}":                         "-stop_signal 3 -- db",
		"image: db, lifecycle: {preStop: {sleep: {seconds: 3}}}":              "-pre_stop_sleep 3s -stop_signal 2 -- db",
		"image: db, lifecycle: {preStop: {exec: {command: [dump, $(date)]}}}": "-pre_stop dump -pre_stop $$(date) -stop_signal 2 -- db",
	} {
		p, err := podWithSidecars(t, "", "{name: a, "+sidecar+"}")
		require.NoError(t, err)
		if got := commandLine(p, "sidecar-a"); !strings.HasPrefix(got, layout.Entrypoint+" sidecar -control a "+want) {
			t.Errorf("%s: got %q, want %q", sidecar, got, want)
		}
		if slices.ContainsFunc(p.Spec.Containers, func(c corev1.Container) bool { return c.Lifecycle != nil && c.Lifecycle.PreStop != nil }) {
			t.Errorf("%s: the kubelet would run the hook again", sidecar)
		}
	}
}

func TestPushStopsTheSidecarsInTheKubeletsOrder(t *testing.T) {
	p, err := podWithSidecars(t, "", `{name: first, image: db, restartPolicy: Always}, {name: a, image: db},
  {name: second, image: db, restartPolicy: Always}, {name: b, image: db}`)
	require.NoError(t, err)
	if got, want := commandLine(p, layout.PushContainer), " -sidecars b,a -sidecars second -sidecars first "; !strings.Contains(got, want) {
		t.Errorf("got %q, want %q in it", got, want)
	}
}

func TestPushDoesNotWaitForASidecarThatCannotWrite(t *testing.T) {
	p, err := podWithSidecars(t, "workspaces: [{name: w}]", "{name: a, image: systemd, command: [init]}")
	require.NoError(t, err)
	require.Equal(t, commandLine(p, "sidecar-a"), "init")
	require.Equal(t, strings.Contains(commandLine(p, layout.PushContainer), "-sidecars"), false)
	require.Equal(t, slices.ContainsFunc(p.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == pod.SidecarControl().Name }), false)
}

func TestSidecarThatCanWriteAndCannotBeStoppedIsRejected(t *testing.T) {
	for sidecar, wantPermanent := range map[string]bool{
		"image: systemd":                    true,
		"image: private":                    true,
		"image: db, imagePullPolicy: Never": true,
		"image: db, lifecycle: {preStop: {httpGet: {port: 80}}}": true,
		"image: slow": false,
	} {
		_, err := podWithSidecars(t, "", "{name: a, "+sidecar+"}")
		if _, permanent := errors.AsType[*failure.Error](err); err == nil || permanent != wantPermanent {
			t.Errorf("%s: got %v, want an error that is permanent: %t", sidecar, err, wantPermanent)
		}
	}
}
