package simulation

import (
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

// usedPVCNotRecreated checks part of invariant I3: a retry must find the data that earlier attempts left in the workspace. A PVC that is deleted
// before any step has started is empty, so the controller may recreate it.
func usedPVCNotRecreated(f *Facts, report report) Check {
	made := map[types.NamespacedName]bool{} // PVC names are derived from the run's UID
	names := map[types.UID]int{}
	records := podRecords{}
	return Check{OnEvent: records.seeEvent, OnExchange: func(e apiserver.Exchange) {
		records.see(e)
		records.seeRunStatus(e)
		if uid, ok := createdFor(e, "persistentvolumeclaims"); ok && f.PipelineRuns[uid] == nil {
			if !made[e.Key] {
				names[uid]++
			} else if slices.ContainsFunc(records.of(uid), func(l *podRecord) bool { return l.knownTo(e) }) {
				report("PVC %s was recreated after a step of its run had started", e.Key)
			}
			made[e.Key] = true
			if run := f.Runs[uid]; run == nil {
				report("PVC %s was created for a run that does not exist", e.Key)
			} else if most := templates(run); names[uid] > most {
				report("%s is PVC number %d of a run that has only %d volumeClaimTemplates", e.Key, names[uid], most)
			}
		}
		if uid, ok := createdFor(e, "pods"); ok && f.Runs[uid] != nil {
			pod := apiserver.As[corev1.Pod](e.After)
			for _, claim := range generatedPVCs(pod, apiserver.As[crds.TaskRun](f.Runs[uid].Last)) {
				if !made[types.NamespacedName{Namespace: pod.Namespace, Name: claim}] {
					report("pod %s was created before its PVC %s", e.Key, claim)
				}
			}
		}
	}}
}

func templates(run *Run) (n int) {
	for _, w := range apiserver.As[crds.TaskRun](run.Last).Spec.Workspaces {
		if w.VolumeClaimTemplate != nil {
			n++
		}
	}
	return n
}

// generatedPVCs returns the pod's controller-created PVCs, meaning those that no claimName in the TaskRun's workspaces refers to.
func generatedPVCs(pod *corev1.Pod, run *crds.TaskRun) (names []string) {
	for _, v := range pod.Spec.Volumes {
		if v.PersistentVolumeClaim == nil {
			continue
		}
		name := v.PersistentVolumeClaim.ClaimName
		if !slices.ContainsFunc(run.Spec.Workspaces, func(w crds.WorkspaceBinding) bool {
			return w.PersistentVolumeClaim != nil && w.PersistentVolumeClaim.ClaimName == name
		}) {
			names = append(names, name)
		}
	}
	return names
}
