package crds

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// UploadingAwaitsRepository is a value of LabelUploading. With it, "millrace run" asks the controller to write StatusDefinitionRepository.
// The CLI must know which OCI repository to upload to. The run's Task or Pipeline may name one, and only the controller can resolve those.
const UploadingAwaitsRepository = "awaits-repository"

// AwaitsRepository reports whether the controller has yet to write StatusDefinitionRepository on a pending run.
func AwaitsRepository(run metav1.Object, statusAnnotations map[string]string) bool {
	_, written := statusAnnotations[StatusDefinitionRepository]
	return !written && run.GetLabels()[LabelUploading] == UploadingAwaitsRepository
}
