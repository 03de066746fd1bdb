package webhook

import (
	"bytes"
	"cmp"
	"encoding/json"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/formats/pac"
)

// A cancellableRun holds the fields of a PipelineRun that safeCancellation reads. They are the same in v1 and v1beta1.
type cancellableRun struct {
	metav1.ObjectMeta `json:"metadata"`

	Spec struct {
		Status crds.PipelineRunSpecStatus `json:"status"`
	} `json:"spec"`
	Status struct {
		CompletionTime string `json:"completionTime"`
	} `json:"status"`
}

// withSafeCancellation applies safeCancellation, and lets decide see the result.
func withSafeCancellation(req admissionRequest, decide func(admissionRequest) admissionResult) admissionResult {
	operations := safeCancellation(req)
	if operations == nil {
		return decide(req)
	}
	patch, err := jsonpatch.DecodePatch(mustMarshal(operations))
	if err == nil {
		req.object, err = patch.Apply(req.object)
	}
	if err != nil {
		return rejectBadRequest("cancel the run: " + err.Error())
	}
	result := decide(req)
	result.patch = append(operations, result.patch...)
	return result
}

// safeCancellation returns the patch that keeps a PipelineRun of Pipelines-as-Code from being stored as both Cancelled and
// unfinished, or nil. Pipelines-as-Code would report such a run at once, as a success. The patch stores what "millrace cancel"
// writes: CancelledRunFinally, which Pipelines-as-Code waits for, and crds.AnnotationSkipFinally.
//
// If the webhook is unavailable, the policy millrace-cancellations rejects the request instead.
func safeCancellation(req admissionRequest) []patchOperation {
	if req.kind.Kind != crds.KindPipelineRun || !bytes.Contains(req.object, []byte(`"Cancelled"`)) { // spares most requests the decoding
		return nil
	}
	var run, old cancellableRun
	isDecoded := json.Unmarshal(req.object, &run) == nil && (!req.isUpdate || json.Unmarshal(req.oldObject, &old) == nil)
	if !isDecoded || !needsSafeCancellation(&run, &old) {
		return nil
	}
	metav1.SetMetaDataAnnotation(&run.ObjectMeta, crds.AnnotationSkipFinally, cmp.Or(string(old.UID), crds.SkipFinallyOfNewRun))
	return []patchOperation{
		{Op: "add", Path: "/metadata/annotations", Value: run.Annotations},
		{Op: "add", Path: "/spec/status", Value: crds.PipelineRunSpecStatusCancelledRunFinally},
	}
}

// needsSafeCancellation reports whether to rewrite a request. old is empty for a new run.
func needsSafeCancellation(run, old *cancellableRun) bool {
	switch {
	case run.Spec.Status != crds.PipelineRunSpecStatusCancelled, old.Spec.Status == crds.PipelineRunSpecStatusCancelled:
		return false
	case old.Status.CompletionTime != "": // applying the same file again must not count as an edit of a completed run
		return old.Spec.Status == crds.PipelineRunSpecStatusCancelledRunFinally && old.Annotations[crds.AnnotationSkipFinally] != ""
	default:
		return pac.Unreported(run.Labels, run.Annotations)
	}
}
