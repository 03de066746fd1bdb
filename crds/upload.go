package crds

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// The command run must know a run's repository before it uploads, but only the controller can resolve a reference. So the
// command creates the run as pending with this value of LabelUploading, and waits for the status annotation.
const (
	UploadingAwaitsRepository = "awaits-repository"
	// StatusDefinitionRepository is the AnnotationWorkspaceRepository of the run's Pipeline or Task, or "" if it has none.
	StatusDefinitionRepository = "millrace.dev/definition-repository"
)

// AwaitsRepository reports whether the controller has yet to write StatusDefinitionRepository on a pending run.
func AwaitsRepository(run metav1.Object, statusAnnotations map[string]string) bool {
	_, written := statusAnnotations[StatusDefinitionRepository]
	return !written && run.GetLabels()[LabelUploading] == UploadingAwaitsRepository
}
