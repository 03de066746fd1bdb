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
