package coschedule

import (
	"cmp"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
)

// ClaimName returns the name of the PVC that Millrace creates for a volumeClaimTemplate.
func ClaimName(run types.UID, b crds.WorkspaceBinding) string {
	return cmp.Or(b.VolumeClaimTemplate.Name, "pvc") + "-" + hash(string(run)+"/"+b.Name)
}

// TektonClaimName returns the name of the PVC that Tekton's controller creates instead.
func TektonClaimName(run types.UID, b crds.WorkspaceBinding) string {
	return cmp.Or(b.VolumeClaimTemplate.Name, "pvc") + "-" + hash(b.Name+string(run))
}

// TektonAssistantClaimName returns the name in Tekton's per-run modes, where the
// assistant's StatefulSet creates the PVC.
func TektonAssistantClaimName(run metav1.Object, b crds.WorkspaceBinding) string {
	volume := TektonClaimName(run.GetUID(), b)
	if len(volume) > 63 {
		volume = volume[:52] + "-" + hash(volume)
	}
	return volume + "-" + AssistantName(run.GetName(), "") + "-0"
}
