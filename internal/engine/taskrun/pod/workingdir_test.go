package pod

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"millrace/test/util/fixture"
)

// initializers returns a summary of the pod's init containers, except the first one, which only copies the entrypoint binary.
func initializers(pod *corev1.Pod) string {
	var all []string
	for _, c := range pod.Spec.InitContainers[1:] {
		text := c.Name + " " + c.Image
		if c.SecurityContext != nil && c.SecurityContext.RunAsUser != nil {
			text += fmt.Sprint(" as ", *c.SecurityContext.RunAsUser)
		}
		for _, mount := range c.VolumeMounts[1:] {
			text += " mounts " + mount.MountPath
		}
		for _, variable := range c.Env {
			text += " with " + variable.Name
		}
		all = append(all, text+": "+strings.Join(c.Args, " "))
	}
	return strings.Join(all, "; ")
}

func podWithWorkspaces(t *testing.T, fields string) *corev1.Pod {
	t.Helper()
	run := fixture.TaskRun(t, `workspaces: [{name: w, emptyDir: {}}, {name: ro, emptyDir: {}}, `+
		`{name: cm, configMap: {name: c}}, {name: data, persistentVolumeClaim: {claimName: c}}]
taskSpec: {workspaces: [{name: w}, {name: ro, readOnly: true}, {name: cm}, {name: data, mountPath: /data}], `+fields+`}`)
	return fixture.Must(Build(Input{Run: run, Spec: run.Spec.TaskSpec})).Pod
}

func TestWorkingDirInAWritableVolumeIsCreated(t *testing.T) {
	const mounts = "working-dir-initializer x mounts "
	for dir, want := range map[string]struct{ container, initializers string }{
		"":                  {"", ""},
		"/":                 {"/", ""},
		".":                 {"/workspace", ""},
		"/workspaces/x":     {"/workspaces/x", ""},
		"/workspace/../etc": {"/workspace/../etc", ""},
		"/workspace/w/":     {"/workspace/w/", ""},
		"/workspace/ro/a":   {"/workspace/ro/a", ""},
		"/workspace/cm/a":   {"/workspace/cm/a", ""},
		"/workspace/w2":     {"/workspace/w2", mounts + "/workspace: /workspace/w2"},
		"sub/dir":           {"/workspace/sub/dir", mounts + "/workspace: /workspace/sub/dir"},
		"./w/repo":          {"/workspace/w/repo", mounts + "/workspace/w: /workspace/w/repo"},
		"/data/a/$b":        {"/data/a/$b", mounts + "/data: /data/a/$$b"},
	} {
		pod := podWithWorkspaces(t, "steps: [{image: x, script: x, workingDir: '"+dir+"'}]")
		if got := pod.Spec.Containers[0].WorkingDir; got != want.container || initializers(pod) != want.initializers {
			t.Errorf("%q: container in %q, initializers %q, want %+v", dir, got, initializers(pod), want)
		}
	}
}

func TestWorkingDirIsCreatedWithTheRunAsUserOfTheFirstStepThatUsesIt(t *testing.T) {
	pod := podWithWorkspaces(t, `volumes: [{name: v, emptyDir: {}}], stepTemplate: {workingDir: src, image: x}, steps: [
  {script: x},
  {script: x, securityContext: {runAsUser: 1000}},
  {script: x, securityContext: {runAsUser: 1000}, workingDir: /data/a},
  {script: x, workingDir: /data/b},
  {script: x, image: other, workingDir: /data/c},
  {script: x, workingDir: /data/b, volumeMounts: [{name: v, mountPath: /data}]},
  {script: x, workingDir: /v/d, env: [{name: E, value: e}], volumeMounts: [{name: v, mountPath: /v, subPathExpr: $(E)}]}]`)
	const want = "working-dir-initializer x mounts /workspace mounts /data: /workspace/src /data/b; " +
		"working-dir-initializer-1 x as 1000 mounts /data: /data/a; " +
		"working-dir-initializer-2 other mounts /data: /data/c; " +
		"working-dir-initializer-3 x mounts /data: /data/b; " +
		"working-dir-initializer-4 x mounts /v with E: /v/d; " +
		"working-dir-initializer-5 x mounts /data: /data/a"
	if got := initializers(pod); got != want {
		t.Errorf("\n got %s\nwant %s", got, want)
	}
}

func TestRelativeSidecarWorkingDirIsUnderWorkspace(t *testing.T) {
	pod := podWithWorkspaces(t, "steps: [{image: x, script: x}], sidecars: [{image: x, script: x, workingDir: w/db}]")
	if got := pod.Spec.Containers[1].WorkingDir; got != "/workspace/w/db" {
		t.Errorf("workingDir = %q", got)
	}
}

func TestWorkingDirInitContainerDoesNotReduceTheResultSizeLimit(t *testing.T) {
	const plain, inSubdirectory = "{image: x, script: a}", "{image: x, script: a, workingDir: sub}"
	for steps, want := range map[string]string{
		inSubdirectory:                             "",
		plain + "," + plain + "," + plain:          "-max_message 3072",
		inSubdirectory + "," + plain:               "-overflow_up_to 4096 -max_message 3072",
		inSubdirectory + "," + plain + "," + plain: "-overflow_up_to 3072 -max_message 2457",
	} {
		args := strings.Join(podWithWorkspaces(t, "steps: ["+steps+"]").Spec.Containers[0].Args, " ")
		if got := strings.Join(regexp.MustCompile(`-(overflow_up_to|max_message) \d+`).FindAllString(args, -1), " "); got != want {
			t.Errorf("%s: got %q, want %q", steps, got, want)
		}
	}
}

func TestWorkingDirCreationFallsBackToTheImageUser(t *testing.T) {
	const asUser = "working-dir-initializer x as 1000 mounts /data: /data/build"
	for _, c := range []struct{ run, binding, context, want string }{
		{"", "persistentVolumeClaim: {claimName: c}", "runAsUser: 1000", asUser + "; working-dir-initializer-1 x mounts /data: /data/build"},
		{"", "persistentVolumeClaim: {claimName: c}", "runAsUser: 1000, runAsNonRoot: true", asUser},
		{"podTemplate: {securityContext: {runAsNonRoot: true}}\n", "persistentVolumeClaim: {claimName: c}", "runAsUser: 1000", asUser},
		{"", "emptyDir: {}", "runAsUser: 1000", asUser},
	} {
		run := fixture.TaskRun(t, c.run+`workspaces: [{name: data, `+c.binding+`}]
taskSpec: {workspaces: [{name: data, mountPath: /data}], steps: [{image: x, script: a, workingDir: /data/build, securityContext: {`+c.context+`}}]}`)
		if got := initializers(fixture.Must(Build(Input{Run: run, Spec: run.Spec.TaskSpec})).Pod); got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}

func TestWorkingDirIsCreatedInTheVolumeThatItsStepSees(t *testing.T) {
	const (
		outer = `{workingDir: /v/in/a, volumeMounts: [{name: v, mountPath: /v}]}`
		inner = `{workingDir: /v/in/b, volumeMounts: [{name: u, mountPath: /v/in}]}`
		moved = `{workingDir: /v/in/a, volumeMounts: [{name: v, mountPath: /v/in}]}`
		byEnv = `{workingDir: /v/a, volumeMounts: [{name: v, mountPath: /v, subPathExpr: $(E)}], env: [{name: E, value: %s}]}`
	)
	for _, c := range []struct{ first, second, want string }{
		{outer, inner, "/v: /v/in/a; /v/in: /v/in/b"},
		{inner, outer, "/v/in: /v/in/b; /v: /v/in/a"},
		{outer, moved, "/v: /v/in/a; /v/in: /v/in/a"},
		{fmt.Sprintf(byEnv, "a"), fmt.Sprintf(byEnv, "b"), "/v with E: /v/a; /v with E: /v/a"},
		{fmt.Sprintf(byEnv, "a"), fmt.Sprintf(byEnv, "a"), "/v with E: /v/a"},
	} {
		pod := podWithWorkspaces(t, `volumes: [{name: v, emptyDir: {}}, {name: u, emptyDir: {}}], stepTemplate: {image: x, command: [x]}, `+
			`steps: [`+c.first+`, `+c.second+`]`)
		if got := regexp.MustCompile(`working-dir-\S+ x mounts `).ReplaceAllString(initializers(pod), ""); got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}
