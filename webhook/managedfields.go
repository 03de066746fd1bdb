package webhook

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// dropManagedFields turns off field tracking for a new run, unless it was created with
// server-side apply. The API server then skips tracking in every status write, and resumes
// it at the first apply.
func dropManagedFields(run metav1.Object) {
	applied := func(e metav1.ManagedFieldsEntry) bool { return e.Operation == metav1.ManagedFieldsOperationApply }
	if !slices.ContainsFunc(run.GetManagedFields(), applied) {
		run.SetManagedFields(nil)
	}
}

// removeManagedFields turns off field tracking for a pod or run that the controller creates. The
// create request cannot do that itself, and a later patch would store the object once more.
func removeManagedFields(req admissionRequest) admissionResult {
	if req.isUpdate {
		return admissionResult{}
	}
	// Add the field first, so that the removal succeeds without a look at the object.
	const path = "/metadata/managedFields"
	return admissionResult{patch: []patchOperation{{Op: "add", Path: path, Value: []struct{}{}}, {Op: "remove", Path: path}}}
}
