package mutation

import "millrace/test/simulation"

func prestartMutations() []Mutation {
	return []Mutation{
		{
			Name: "discard-adopted", Description: "the deletion of a waiting pod has no resourceVersion precondition", CaughtBy: "I8",
			Dir: "internal/engine/features/prestart", Plans: workloadOnly("prestart: a failure"),
			Old: `ResourceVersion: &pod.ResourceVersion}`,
			New: `ResourceVersion: map[bool]*string{false: &pod.ResourceVersion}[mutated("discard-adopted")]}`,
		},
		{
			Name: "adopted-pod-replaced", Description: "a slow adoption counts as failed, so a pod whose step has started is replaced", CaughtBy: "I23",
			Dir: "internal/engine/features/prestart", Plans: workloadOnly("prestart: results"),
			Old: `		return err
	})
	switch {
	case err == nil:
		p.WrotePod(adopted`,
			New: `		return err
	})
	if mutated("adopted-pod-replaced") && err == nil {
		<-mutatedAfter("adopted-pod-replaced", 3e9)
		podKey := p.Named(a.Name)
		if current, err := p.API.GetPod(ctx, podKey); err == nil && p.API.DiscardPod(ctx, podKey, a.UID, current.ResourceVersion) == nil {
			adopted.UID, adopted.ResourceVersion, adopted.Spec.NodeName = "", "", ""
			_, err = p.API.CreatePod(ctx, adopted)
			return false, err
		}
	}
	switch {
	case err == nil:
		p.WrotePod(adopted`,
		},
		{
			Name: "old-objects-adopted", Description: "a waiting pod is adopted although a ConfigMap, Secret or Service has changed", CaughtBy: "I22b",
			Dir: "internal/engine/features/prestart", Plans: workloadOnly("prestart: changed inputs"),
			Old: `!ok || version != in[name] {`, New: `!ok || version != in[name] && !mutated("old-objects-adopted") {`,
		},
		{
			Name: "old-image-adopted", Description: "a waiting pod is adopted although its image tag was pushed again", CaughtBy: "I22b",
			Dir: "internal/engine/features/prestart", Plans: workloadOnly("prestart: changed inputs"),
			Old: `&& !strings.HasSuffix(*u.image, "@"+digest) {`, New: `&& !strings.HasSuffix(*u.image, "@"+digest) && !mutated("old-image-adopted") {`,
		},
		{
			Name: "no-sweep", Description: "a completed PipelineRun keeps its waiting pods", CaughtBy: "I24",
			Dir: "internal/engine/features/prestart", Plans: workloadOnly("prestart: a failure"),
			Old: `len(upcoming) == 0 && !m.HasPods(run.UID) {`,
			New: `len(upcoming) == 0 && !m.HasPods(run.UID) || run.IsDone() && mutated("no-sweep") {`,
		},
		{
			Name: "never-gives-way", Description: "a waiting pod keeps the quota that a TaskRun needs", CaughtBy: "I25",
			Dir: "internal/engine/features/prestart", Plans: workloadOnly("prestart: quota"),
			Old: `return lacked && s.namespace == f.namespace`,
			New: `return lacked && s.namespace == f.namespace && !mutated("never-gives-way")`,
		},
		{
			Name: "late-value-escaped", Description: "a late value keeps the $$ that a kubelet would change to $", CaughtBy: "I22",
			Dir: "internal/base/kubeletvars", Plans: workloadOnly("prestart: results"),
			Old: "			length = 2\n",
			New: "			length = 2\nif mutated(\"late-value-escaped\") { piece = \"$$\" }\n",
		},
		{
			Name: "deadline-from-pod-start", Description: "an adopted pod's deadline ignores the time that it waited", CaughtBy: "I21",
			Dir: "internal/engine/features/prestart", Plans: []simulation.Plan{
				{Seed: 1, Workload: simulation.Prestart}, {Seed: 2, Workload: simulation.Prestart}, {Seed: 3, Workload: simulation.Prestart},
			},
			Old: `+int64(waited/time.Second)+`,
			New: `+map[bool]int64{false: int64(waited/time.Second)}[mutated("deadline-from-pod-start")]+`,
		},
	}
}
