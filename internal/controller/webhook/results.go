package webhook

import (
	"encoding/json"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// copiedResultsAnnotations returns the annotations of a new run that Tekton Results wrote on another run. With them, Results would
// overwrite the other run's record and log, or skip the new run as already stored.
func copiedResultsAnnotations(run metav1.Object) []string {
	const prefix = "results.tekton.dev/"
	annotations := run.GetAnnotations()
	keys := []string{prefix + "record", prefix + "log", prefix + "eventlist", prefix + "stored", prefix + "childReadyForDeletion"}
	// The annotation "result" groups runs. A user may set it without a record, and a child run inherits it from its parent.
	if _, copied := annotations[prefix+"record"]; copied && len(run.GetOwnerReferences()) == 0 {
		keys = append(keys, prefix+"result")
	}
	return slices.DeleteFunc(keys, func(key string) bool {
		_, present := annotations[key]
		return !present
	})
}

// withoutResultsAnnotations adds the removal of copiedResultsAnnotations to result. It is used if Tekton's webhook sets the defaults.
func withoutResultsAnnotations(result admissionResult, req admissionRequest) admissionResult {
	var run metav1.PartialObjectMetadata
	if req.isUpdate || json.Unmarshal(req.object, &run) != nil {
		return result
	}
	for _, key := range copiedResultsAnnotations(&run) {
		result.patch = append(result.patch, patchOperation{Op: "remove", Path: "/metadata/annotations/" + strings.ReplaceAll(key, "/", "~1")})
	}
	return result
}
