package taskrun

import (
	"encoding/json"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
)

const (
	artifactsVolume = volumePrefix + "artifacts"
	artifactsDir    = "/tekton/artifacts"
	// artifactsFile ends both artifact paths, and is their name in the collector's log.
	artifactsFile = "artifacts/provenance.json"
)

func artifactPaths(container string) map[string]string {
	return map[string]string{
		"artifacts.path":      "/tekton/" + artifactsFile,
		"step.artifacts.path": stepsDir + "/" + container + "/" + artifactsFile,
	}
}

// writesArtifacts reports whether a step names an artifact path.
func (b blueprint) writesArtifacts() bool {
	if !b.config.Artifacts {
		return false
	}
	raw, err := json.Marshal(b.spec)
	return err != nil || strings.Contains(string(raw), artifactsFile)
}

// addArtifacts makes the steps and the collector report artifacts.
func (b blueprint) addArtifacts(pod *corev1.PodSpec) {
	if !b.config.Artifacts {
		return
	}
	pod.Volumes = append(pod.Volumes, emptyDir(artifactsVolume))
	for i := range pod.Containers {
		c := &pod.Containers[i]
		switch {
		case isStep(c.Name):
			c.Args = withFlags(c.Args, "-artifacts")
		case c.Name == collectorName:
			c.Args = append(c.Args, "-artifacts")
		default:
			continue
		}
		c.VolumeMounts = append(c.VolumeMounts, corev1.VolumeMount{Name: artifactsVolume, MountPath: artifactsDir, ReadOnly: !isStep(c.Name)})
	}
}

// readArtifacts parses the descriptions in termination messages and in the collector's log.
// As in Tekton, the run's artifacts include those of its steps.
func (f *findings) readArtifacts(steps []corev1.ContainerStatus, reports map[string]report) {
	var all []crds.Artifacts
	parse := func(text, owner string) (a crds.Artifacts) {
		if strings.TrimSpace(text) == "" {
			return a
		}
		if err := json.Unmarshal([]byte(text), &a); err != nil {
			f.unreadable = append(f.unreadable, fmt.Sprintf("the artifacts of %s must be a JSON object with inputs and outputs: %v", owner, err))
			return crds.Artifacts{}
		}
		all = append(all, a)
		return a
	}
	parse(f.task[artifactsFile], "the task")
	f.stepArtifacts = map[string]crds.Artifacts{}
	for _, step := range steps {
		parse(reports[step.Name].taskArtifacts, "the task")
		if text := reports[step.Name].stepArtifacts + f.steps[step.Name][artifactsFile]; text != "" { // a pod uses only one transport
			f.stepArtifacts[step.Name] = parse(text, step.Name)
		}
	}
	if len(all) > 0 {
		f.artifacts = new(crds.MergeArtifacts(all...))
	}
}
