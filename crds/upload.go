package crds

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// UploadingAwaitsRepository is a value of LabelUploading. With it, "millrace run" asks the controller to write StatusDefinitionRepository.
// The CLI needs the run's workspace repository before it uploads, but only the controller can resolve the Task or Pipeline that may set it.
const UploadingAwaitsRepository = "awaits-repository"

// AwaitsRepository reports whether the controller has yet to write StatusDefinitionRepository on a pending run.
func AwaitsRepository(run metav1.Object, statusAnnotations map[string]string) bool {
	_, written := statusAnnotations[StatusDefinitionRepository]
	return !written && run.GetLabels()[LabelUploading] == UploadingAwaitsRepository
}
