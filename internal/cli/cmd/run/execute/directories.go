package execute

import (
	"slices"

	"millrace/internal/base/collect"
	"millrace/internal/cli/cmd/run/plan"
	"millrace/internal/cli/cmd/run/upload"
)

// resolveDirectories replaces variables such as $(context.pipelineRun.name) in the directories that receive uploads. Those values exist only
// after the run is created. It reports whether any directory has changed.
func (e *execution) resolveDirectories() (changed bool) {
	resolved, replace := *e.plan, plan.RunVariables(e.run).Replace
	resolved.Uploads = slices.Clone(resolved.Uploads)
	for i, s := range resolved.Uploads {
		if into := replace(s.Into); into != s.Into {
			resolved.Uploads[i].Into, resolved.Uploads[i].Caches, changed = into, collect.Map(s.Caches, replace), true
		}
	}
	if changed {
		e.plan, e.uploader.Volumes = &resolved, upload.NewVolumes(e.client, &resolved)
	}
	return changed
}
