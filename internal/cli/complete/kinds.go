package complete

import (
	"strings"

	"millrace/crds"
)

// RunKind returns the kind of run that word names in kubectl's KIND/NAME syntax, or "" for none.
// It accepts the singular, plural and short names, with or without the version and group.
func RunKind(word string) string {
	resource, group, _ := strings.Cut(strings.ToLower(word), ".")
	switch group {
	case "", crds.Group, crds.Version + "." + crds.Group, "v1beta1." + crds.Group:
	default:
		return ""
	}
	switch resource {
	case "pipelinerun", crds.ResourcePipelineRuns, "pr", "prs":
		return crds.KindPipelineRun
	case "taskrun", crds.ResourceTaskRuns, "tr", "trs":
		return crds.KindTaskRun
	}
	return ""
}

// RunKinds returns the kinds of run to search: only, or if that is empty, TaskRun and then PipelineRun.
func RunKinds(only string) []string {
	if only != "" {
		return []string{only}
	}
	return []string{crds.KindTaskRun, crds.KindPipelineRun}
}
