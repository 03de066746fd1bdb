package workspace

import (
	"fmt"
	"hash/fnv"

	"millrace/crds"
)

// tektonVolumeNames returns, by workspace, the volume names that Tekton may have substituted into the run's stored task.
func tektonVolumeNames(run *crds.TaskRun, bindings []crds.WorkspaceBinding) map[string]string {
	if run.Status.Annotations[crds.StatusTakenOver] != crds.EngineTekton {
		return nil
	}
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

func tektonVolumeName(workspace string) string {
	hash := fnv.New32a()
	_, _ = hash.Write([]byte(workspace)) // never fails
	return "ws-" + fmt.Sprintf("%x0000", hash.Sum32())[:5]
}
