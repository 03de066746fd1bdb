package pod

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"

	"millrace/internal/engine/taskrun/taskspec"
	"millrace/test/util/fixture"
)

// mountsOf builds a pod and describes its last container's mounts, leaving out those that the controller adds for itself. If the build
// fails, it describes the failure. The workspaces "a" and "b" are bound to ConfigMaps with the same names.
func mountsOf(t *testing.T, task string) string {
	t.Helper()
	run := fixture.TaskRun(t, "workspaces: [{name: a, configMap: {name: a}}, {name: b, configMap: {name: b}, subPath: sub}]\n"+
		"taskSpec: {workspaces: [{name: a}, {name: b}, {name: unbound, optional: true}], volumes: [{name: v, configMap: {name: v}}], "+task+"}")
	resolved, failed := taskspec.Resolve(run, nil, nil, taskspec.Config{})
	if failed != nil {
		return failed.Error()
	}
	out, err := Build(Input{Run: run, Spec: resolved, ImageVolume: true})
	if err != nil {
		return err.Error()
	}
	var mounts []string
	for _, m := range out.Pod.Spec.Containers[len(out.Pod.Spec.Containers)-1].VolumeMounts {
		i := slices.IndexFunc(out.Pod.Spec.Volumes, func(v corev1.Volume) bool { return v.Name == m.Name })
		if source := out.Pod.Spec.Volumes[i].ConfigMap; source != nil {
			mounts = append(mounts, strings.TrimSpace(fmt.Sprintf("%s=%s %s", m.MountPath, source.Name, m.SubPath)))
		}
	}
	return strings.Join(mounts, ", ")
}

func TestContainerNeverSilentlyLosesAWorkspaceThatItLists(t *testing.T) {
	step := func(fields string) string { return "steps: [{name: s, image: x, command: [x], " + fields + "}]" }
	sidecar := func(fields string) string {
		return "steps: [{image: x, command: [x]}], sidecars: [{name: s, image: x, command: [x], " + fields + "}]"
	}
	conflict := func(container, workspace, at string) string {
		return fmt.Sprintf(`PodCreationFailed: failed to create task run pod "run": %s "s" mounts workspace %q and another volume at %s: `+
			"change one mountPath. Maybe invalid TaskSpec", container, workspace, at)
	}
	const own, listed = "volumeMounts: [{name: v, mountPath: /x}]", "workspaces: [{name: a, mountPath: /x}]"
	const both = "workspaces: [{name: a, mountPath: /x}, {name: b, mountPath: /x}]"
	const sameVolume = "volumeMounts: [{name: $(workspaces.a.volume), mountPath: /x}], " + listed
	for name, c := range map[string]struct{ task, want string }{
		"step's own mount":        {step(own + ", " + listed), conflict("step", "a", "/x")},
		"sidecar's own mount":     {sidecar(own + ", " + listed), conflict("sidecar", "a", "/x")},
		"two in a step":           {step(both), conflict("step", "b", "/x")},
		"two in a sidecar":        {sidecar(both), conflict("sidecar", "b", "/x")},
		"another spelling":        {step("volumeMounts: [{name: v, mountPath: /x/}], " + listed), "/x=a, /workspace/b=b sub"},
		"two spellings of two":    {step("workspaces: [{name: a, mountPath: /x/}, {name: b, mountPath: /x}]"), conflict("step", "b", "/x")},
		"inherited subPath":       {step(strings.NewReplacer("a.volume", "b.volume", "name: a", "name: b").Replace(sameVolume)), "/x=b sub, /workspace/a=a"},
		"another subPath":         {step(strings.Replace(sameVolume, "/x", "/x, subPath: other", 1)), conflict("step", "a", "/x")},
		"over the template":       {"stepTemplate: {" + own + "}, " + step(listed), "/x=a, /workspace/b=b sub"},
		"over a shared workspace": {step("workspaces: [{name: a, mountPath: /workspace/b}]"), "/workspace/b=a"},
		"same volume in a step":   {step(sameVolume), "/x=a, /workspace/b=b sub"},
		"same volume in sidecar":  {sidecar(sameVolume), "/x=a, /workspace/b=b sub"},
		"unbound":                 {step(own + ", workspaces: [{name: unbound, mountPath: /x}]"), "/x=v, /workspace/a=a, /workspace/b=b sub"},
		"sidecar replaces shared": {sidecar("volumeMounts: [{name: v, mountPath: /workspace/a}]"), "/workspace/a=v, /workspace/b=b sub"},
	} {
		if got := mountsOf(t, c.task); got != c.want {
			t.Errorf("%s:\n got %s\nwant %s", name, got, c.want)
		}
	}
}

func TestUnboundWorkspaceHasNoPathInAStepThatListsIt(t *testing.T) {
	pod := podOf(t, "taskSpec: {workspaces: [{name: w, optional: true}], "+
		"steps: [{image: x, command: ['[$(workspaces.w.path)]'], workspaces: [{name: w, mountPath: /w}]}]}")
	if args := pod.Spec.Containers[0].Args; !slices.Contains(args, "[]") {
		t.Errorf("got the arguments %q, want the command []", args)
	}
}

func TestSidecarCanOnlyReadTheStateOfSteps(t *testing.T) {
	pod := podOf(t, "taskSpec: {steps: [{image: x, command: [x]}], sidecars: [{image: x, command: [x], volumeMounts: ["+
		"{name: tekton-internal-steps, mountPath: /tekton/steps}, {name: tekton-internal-run-0, mountPath: /tekton/run/0}]}]}")
	want := []corev1.VolumeMount{
		{Name: "tekton-internal-steps-0", MountPath: "/tekton/steps", ReadOnly: true},
		{Name: "tekton-internal-run-0", MountPath: "/tekton/run/0", ReadOnly: true},
	}
	if diff := cmp.Diff(want, pod.Spec.Containers[1].VolumeMounts); diff != "" {
		t.Errorf("-want +got\n%s", diff)
	}
}

func TestEntrypointLearnsWhichMountsOutliveThePod(t *testing.T) {
	run := fixture.TaskRun(t, `
workspaces: [{name: w, emptyDir: {}}]
taskSpec:
  volumes: [{name: tmp, emptyDir: {}}, {name: disk, persistentVolumeClaim: {claimName: c}}, {name: config, configMap: {name: c}}]
  stepTemplate: {volumeMounts: [{name: disk, mountPath: /disk/}]}
  steps:
  - image: x
    command: [x]
    volumeMounts: [{name: tmp, mountPath: /tmp}, {name: config, mountPath: /config}, {name: $(workspaces.w.volume), mountPath: /src}]`)
	resolved, _ := taskspec.Resolve(run, nil, nil, taskspec.Config{})
	for want, credentials := range map[string][]Credential{"": nil, "/disk /src": {{Secret: "git"}}} {
		args := fixture.Must(Build(Input{Run: run, Spec: resolved, Credentials: credentials})).Pod.Spec.Containers[0].Args
		var dirs []string
		for i, arg := range args {
			if arg == "-lasting_dir" {
				dirs = append(dirs, args[i+1])
			}
		}
		if got := strings.Join(dirs, " "); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
