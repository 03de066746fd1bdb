package placement

import (
	"cmp"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
)

// ClaimName returns the name of the PVC that Millrace creates for a volumeClaimTemplate.
func ClaimName(run types.UID, b crds.WorkspaceBinding) string {
	return cmp.Or(b.VolumeClaimTemplate.Name, "pvc") + "-" + shortHash(string(run)+"/"+b.Name)
}

// TektonClaimName returns the name of the PVC that Tekton creates for a volumeClaimTemplate.
func TektonClaimName(run types.UID, b crds.WorkspaceBinding) string {
	return cmp.Or(b.VolumeClaimTemplate.Name, "pvc") + "-" + shortHash(b.Name+string(run))
}

// TektonAssistantClaimName returns Tekton's PVC name for a volumeClaimTemplate when the run has one
// affinity assistant, whose StatefulSet creates the PVC.
func TektonAssistantClaimName(run metav1.Object, b crds.WorkspaceBinding) string {
	volume := TektonClaimName(run.GetUID(), b)
	if len(volume) > 63 {
		volume = volume[:52] + "-" + shortHash(volume)
	}
	return volume + "-" + AssistantName(run.GetName(), "") + "-0"
}
