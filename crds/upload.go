package crds

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// UploadingAwaitsRepository is a value of LabelUploading. It means that "millrace run" needs to know which OCI repository to upload to.
// The controller resolves the run's Task or Pipeline, which may name a repository, and answers in StatusDefinitionRepository.
const UploadingAwaitsRepository = "awaits-repository"

// AwaitsRepository reports whether the controller has yet to write StatusDefinitionRepository on a pending run.
func AwaitsRepository(run metav1.Object, statusAnnotations map[string]string) bool {
	_, written := statusAnnotations[StatusDefinitionRepository]
	return !written && run.GetLabels()[LabelUploading] == UploadingAwaitsRepository
}
