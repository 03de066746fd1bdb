package pod

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/test/util/fixture"
)

// A result name must appear only once in the results sidecar's args. Otherwise its value would be printed twice and concatenated.
func TestResultsSidecarArgsListEachResultOnce(t *testing.T) {
	const spec = `
taskSpec:
  results: [{name: replicas}, {name: replicas}]
  steps: [{name: count, image: x, script: x, results: [{name: shard}, {name: shard}]}]`
	args := strings.Join(podBuilder{Input{Spec: fixture.TaskRun(t, spec).Spec.TaskSpec}}.resultsSidecar(crds.PodTemplate{}, corev1.Container{}).Args, " ")
	if strings.Count(args, "replicas") != 1 || strings.Count(args, "step-count/shard") != 1 {
		t.Errorf("collector arguments: %s", args)
	}
}

func TestWorkspaceCanReplaceTheResultsOrArtifactsVolume(t *testing.T) {
	for workspaceDir, want := range map[string]string{
		"/other":            "/tekton/results=tekton-internal-results /tekton/artifacts=tekton-internal-artifacts",
		"/tekton/results":   "/tekton/results=workspace /tekton/artifacts=tekton-internal-artifacts",
		"/tekton/artifacts": "/tekton/artifacts=workspace /tekton/results=tekton-internal-results",
	} {
		run := fixture.TaskRun(t, "workspaces: [{name: w, emptyDir: {}}]\ntaskSpec: {results: [{name: r}], workspaces: [{name: w, mountPath: "+
			workspaceDir+"}], steps: [{image: x, script: x}]}")
		for _, config := range []Config{{}, {Artifacts: true, ResultsFromLogs: true}} {
			for _, c := range fixture.Must(Build(Input{Run: run, Spec: run.Spec.TaskSpec, Config: config})).Pod.Spec.Containers {
				var got []string
				for _, mount := range c.VolumeMounts {
					if strings.HasPrefix(mount.Name, "ws-") {
						mount.Name = "workspace"
					}
					if mount.MountPath == "/tekton/results" || mount.MountPath == "/tekton/artifacts" {
						got = append(got, mount.MountPath+"="+mount.Name)
					}
				}
				if strings.Join(got, " ") != want {
					t.Errorf("workspace at %s: %s mounts %q, want %q", workspaceDir, c.Name, got, want)
				}
			}
		}
	}
}

// A message between the two limits goes through the log, so a result that fits without the helpers fits beside injected containers too.
func TestPodWithHelpersLeavesRoomForInjectedContainers(t *testing.T) {
	helpers := Feature{Add: func(*Draft) Addition {
		return Addition{Init: []corev1.Container{{Name: "pull"}}, Trailing: []corev1.Container{{Name: "push"}}}
	}}
	for _, c := range []struct {
		name, results string
		config        Config
		want          string
	}{
		{"helpers", "[{name: r}]", Config{Features: []Feature{helpers}}, "2048 4096"},
		{"no results", "[]", Config{Features: []Feature{helpers}}, " "},
		{"no injection", "[{name: r}]", Config{Features: []Feature{helpers}, NoInjectedSidecars: true}, " "},
		{"no helpers", "[{name: r}]", Config{}, " "},
	} {
		run := fixture.TaskRun(t, "taskSpec: {results: "+c.results+", steps: [{image: x, command: [c]}]}")
		step := fixture.Must(Build(Input{Run: run, Spec: run.Spec.TaskSpec, ImageVolume: true, Config: c.config})).Pod.Spec.Containers[0]
		if got := fixture.Flag(step, "-max_message") + " " + fixture.Flag(step, "-overflow_up_to"); got != c.want {
			t.Errorf("%s: got the limits %q, want %q", c.name, got, c.want)
		}
	}
}

func TestStepIsToldWhichResultsLaterStepsName(t *testing.T) {
	p := podOf(t, `
taskSpec:
  results: [{name: a}, {name: b}, {name: c}, {name: d}]
  steps:
  - {image: x, script: "date >/tekton/results/d"}
  - {image: x, script: "date >/tekton/results/a"}
  - {image: x, command: [x], env: [{name: OUT, value: /tekton/results/b}]}
  - {image: x, command: [touch], args: [/tekton/results/c]}`)
	for i, want := range []string{"a,b,c", "b,c", "c", ""} {
		if got := fixture.Flag(p.Spec.Containers[i], "-later_results"); got != want {
			t.Errorf("step %d: got %q, want %q", i, got, want)
		}
	}
}
