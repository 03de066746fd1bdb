package webhook

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/api/fields/finding"
)

// setEngine records whether Millrace or Tekton executes a new run. For Millrace, it adds the label crds.LabelEngine.
// For Tekton, it removes that label, which the run may have if it was copied from a Millrace run.
func setEngine(req admissionRequest, millrace bool) admissionResult {
	var run metav1.PartialObjectMetadata
	if req.isUpdate || json.Unmarshal(req.object, &run) != nil {
		return admissionResult{}
	}
	path := "/metadata/labels/" + strings.ReplaceAll(crds.LabelEngine, "/", "~1")
	switch _, labelled := run.Labels[crds.LabelEngine]; {
	case millrace && run.Labels == nil:
		return admissionResult{patch: []patchOperation{{Op: "add", Path: "/metadata/labels", Value: map[string]string{crds.LabelEngine: crds.EngineMillrace}}}}
	case millrace:
		return admissionResult{patch: []patchOperation{{Op: "add", Path: path, Value: crds.EngineMillrace}}}
	case labelled:
		warning := fmt.Sprintf("removed the label %s, because the namespace does not have it; only a namespace's label selects Millrace", crds.LabelEngine)
		return admissionResult{patch: []patchOperation{{Op: "remove", Path: path}}, warnings: finding.List{{Detail: warning}}}
	default:
		return admissionResult{}
	}
}

// guardDependent stops Tekton's controller from writing an object of a run that Millrace executes. The admission policy covers only
// objects with the label crds.LabelEngine. New PVCs, ResolutionRequests and Events lack it, as does whatever an affinity assistant's
// StatefulSet creates after the takeover.
func guardDependent(req admissionRequest, getRun func(kind string, key types.NamespacedName) (metav1.Object, error)) admissionResult {
	var object struct {
		metav1.ObjectMeta `json:"metadata"`

		InvolvedObject corev1.ObjectReference `json:"involvedObject"`
	}
	raw := req.oldObject
	if len(raw) == 0 {
		raw = req.object
	}
	if err := json.Unmarshal(raw, &object); err != nil {
		return admissionResult{}
	}
	owner := metav1.OwnerReference{Kind: object.InvolvedObject.Kind, Name: object.InvolvedObject.Name, UID: object.InvolvedObject.UID}
	if len(object.OwnerReferences) > 0 {
		owner = object.OwnerReferences[0]
	}
	if object.Labels["app.kubernetes.io/component"] == "affinity-assistant" && (owner.Kind == "" || owner.Kind == "StatefulSet") {
		owner = metav1.OwnerReference{Kind: crds.KindPipelineRun, Name: object.Labels[crds.LabelPipelineRun]}
	}
	if getRun == nil || owner.Kind != crds.KindTaskRun && owner.Kind != crds.KindPipelineRun {
		return admissionResult{}
	}
	run, err := getRun(owner.Kind, types.NamespacedName{Namespace: object.Namespace, Name: owner.Name})
	if err != nil { // a rejection could fail one of Tekton's runs
		return admissionResult{}
	}
	if _, labelled := run.GetLabels()[crds.LabelEngine]; !labelled || owner.UID != "" && run.GetUID() != owner.UID {
		return admissionResult{}
	}
	return admissionResult{failureStatus: &metav1.Status{
		Status: metav1.StatusFailure, Reason: metav1.StatusReasonForbidden, Code: http.StatusForbidden,
		Message: fmt.Sprintf("Millrace runs the %s %s", owner.Kind, owner.Name),
	}}
}
