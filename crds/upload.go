package crds

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// UploadingAwaitsRepository is the value of LabelUploading that asks for StatusDefinitionRepository. The command run must
// know a run's repository before it uploads, and only the controller can resolve a reference.
const UploadingAwaitsRepository = "awaits-repository"

// AwaitsRepository reports whether the controller has yet to write StatusDefinitionRepository on a pending run.
func AwaitsRepository(run metav1.Object, statusAnnotations map[string]string) bool {
	_, written := statusAnnotations[StatusDefinitionRepository]
	return !written && run.GetLabels()[LabelUploading] == UploadingAwaitsRepository
}
