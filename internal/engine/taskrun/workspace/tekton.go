package workspace

import (
	"encoding/json"
	"fmt"
	"hash/fnv"
	"strings"

	"millrace/crds"
)

// tektonVolumeNames returns, by workspace, the volume names that Tekton may have substituted into the run's stored task.
func tektonVolumeNames(run *crds.TaskRun, bindings []crds.WorkspaceBinding) map[string]string {
	if run.Status.Annotations[crds.StatusTakenOver] != crds.EngineTekton {
		return nil
	}
	return nameVolumesAsTekton(bindings)
}

func nameVolumesAsTekton(bindings []crds.WorkspaceBinding) map[string]string {
	names, used := map[string]string{}, map[string]bool{}
	for _, b := range bindings {
		name := tektonVolumeName(b.Name)
		for used[name] {
			name = tektonVolumeName(name + "$")
		}
		names[b.Name], used[name] = name, true
	}
	return names
}

// WithTektonVolumes returns the task that Tekton has stored, with each $(workspaces.NAME.volume) substituted. For a volumeClaimTemplate,
// Tekton substitutes that variable only while it creates a pod, so the stored task can still have it.
func WithTektonVolumes(run *crds.TaskRun) *crds.TaskSpec {
	stored, err := json.Marshal(run.Status.TaskSpec)
	substituted := string(stored)
	for name, volume := range nameVolumesAsTekton(run.Spec.Workspaces) {
		substituted = strings.ReplaceAll(substituted, "$(workspaces."+name+".volume)", volume)
	}
	var spec crds.TaskSpec
	if err != nil || substituted == string(stored) || json.Unmarshal([]byte(substituted), &spec) != nil {
		return run.Status.TaskSpec
	}
	return &spec
}

func tektonVolumeName(workspace string) string {
	hash := fnv.New32a()
	_, _ = hash.Write([]byte(workspace)) // never fails
	return "ws-" + fmt.Sprintf("%x0000", hash.Sum32())[:5]
}
