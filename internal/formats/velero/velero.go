// Package velero recognises the runs that Velero has restored from a backup.
//
// Velero creates an object with its old name, labels and annotations, and adds two labels. It drops generateName, the owners
// and the status. If the restore asks for the status, Velero writes it in a second request.
package velero

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/formats/runmessage"
)

// LabelRestore names the restore that created an object.
const LabelRestore = prefix + "restore-name"

const prefix = "velero.io/"

// IsRestoreLabel reports whether a label is one that a restore adds. A run must not inherit it from a restored definition.
func IsRestoreLabel(key string) bool { return key == LabelRestore || key == prefix+"backup-name" }

// Restored reports whether a restore created the run. The labels alone do not show that, because the Tekton Dashboard copies them
// to a rerun, and that rerun passes them to its children.
func Restored(run metav1.Object) bool {
	if run.GetLabels()[LabelRestore] == "" || run.GetGenerateName() != "" {
		return false
	}
	owner := metav1.GetControllerOfNoCopy(run)
	// A plugin can link a restored child to its restored parent, but the child's label keeps the parent's old UID.
	return owner == nil || owner.Kind == "PipelineRun" && run.GetLabels()[crds.LabelPipelineRunUID] != string(owner.UID)
}

// Message says why a restored run does not execute.
func Message(run metav1.Object) string {
	return runmessage.Restored.Format(run.GetLabels()[LabelRestore]) + ", so it does not execute again; " +
		"to repeat it, rerun it, or create a copy without the label " + LabelRestore
}
