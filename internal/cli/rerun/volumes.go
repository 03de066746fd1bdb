package rerun

import (
	"cmp"
	"maps"
	"slices"

	"millrace/crds"
	"millrace/internal/base/privatevolume"
	"millrace/reconcile/rerun"
)

// checkSharedVolumes warns if a reused task had a volume outside its workspaces that other runs can change.
// Nothing shows whether one has. runs holds the child runs that the plan was made from, by name.
func (p *Preview) checkSharedVolumes(plan rerun.Plan, runs map[string]*rerun.Record) {
	shared := map[string]bool{}
	for _, child := range slices.Concat(slices.Collect(maps.Values(plan.Reused))...) {
		run, ok := cmp.Or(runs[child.Name], &rerun.Record{}).Object.(*crds.TaskRun)
		if !ok {
			continue
		}
		for _, v := range slices.Concat(cmp.Or(run.Status.TaskSpec, &crds.TaskSpec{}).Volumes, cmp.Or(run.Spec.PodTemplate, &crds.PodTemplate{}).Volumes) {
			if !privatevolume.Is(v.VolumeSource) {
				shared[v.Name] = true
			}
		}
	}
	for _, name := range slices.Sorted(maps.Keys(shared)) {
		p.warnf("other runs can change the volume %q, so it may no longer hold what the reused tasks wrote; omit --failed to run all tasks", name)
	}
}
