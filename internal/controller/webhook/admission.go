package webhook

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"unicode/utf8"

	admissionv1 "k8s.io/api/admission/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"millrace/crds"
	"millrace/internal/api/fields/finding"
	"millrace/internal/api/validation"
	"millrace/internal/formats/velero"
)

// admissionRequest holds the parts of an AdmissionReview that the webhook uses.
type admissionRequest struct {
	kind         schema.GroupVersionKind
	namespace    string
	name         string
	user         string
	groups       []string // the user's groups
	isUpdate     bool
	object       []byte
	oldObject    []byte // set only for an update or a delete
	fromV1Beta1  bool   // the client sent v1beta1, which the API server converted to v1
	strictFields bool   // the client requested strict field validation
}

// An admissionResult is the webhook's answer to a request. The zero value allows the request.
type admissionResult struct {
	patch         []patchOperation
	errs          finding.List
	failureStatus *metav1.Status // a rejection that is not about a field
	warnings      finding.List
}

// handleAdmission responds to an AdmissionReview. Any error is an *httpError.
// Deletes and writes to subresources reach decide only if everyWrite is true.
func handleAdmission(body []byte, decide func(admissionRequest) admissionResult, everyWrite bool) (any, error) {
	var review admissionv1.AdmissionReview
	if err := decodeReview(body, admissionv1.SchemeGroupVersion.String(), "AdmissionReview", &review, &review.TypeMeta); err != nil {
		return nil, err
	}
	request := review.Request
	if request == nil {
		return nil, badRequest("the AdmissionReview has no request")
	}
	var d admissionResult
	if req, needsDecision := parseRequest(request); needsDecision || everyWrite {
		d = decide(req)
	}
	review.Request, review.Response = nil, buildResponse(request, d)
	return review, nil
}

// parseRequest extracts an admissionRequest. needsAdmission is false for deletes and subresources.
func parseRequest(r *admissionv1.AdmissionRequest) (req admissionRequest, needsAdmission bool) {
	req = admissionRequest{
		kind: schema.GroupVersionKind(r.Kind), name: r.Name, user: r.UserInfo.Username, isUpdate: r.Operation == admissionv1.Update,
		namespace: r.Namespace, groups: r.UserInfo.Groups, object: r.Object.Raw, oldObject: r.OldObject.Raw,
		fromV1Beta1: r.Kind.Version == crds.Version && r.RequestKind != nil && r.RequestKind.Version == "v1beta1",
	}
	var options metav1.CreateOptions // UpdateOptions has the same fields
	req.strictFields = json.Unmarshal(r.Options.Raw, &options) == nil && options.FieldValidation == metav1.FieldValidationStrict
	return req, r.SubResource == "" && (req.isUpdate || r.Operation == admissionv1.Create)
}

func buildResponse(r *admissionv1.AdmissionRequest, d admissionResult) *admissionv1.AdmissionResponse {
	out := &admissionv1.AdmissionResponse{UID: r.UID, Allowed: true}
	for _, w := range d.warnings {
		out.Warnings = append(out.Warnings, truncateWarning(w.String()))
	}
	switch {
	case d.failureStatus != nil:
		out.Allowed, out.Result = false, d.failureStatus
	case len(d.errs) > 0:
		invalid := apierrors.NewInvalid(schema.GroupKind{Group: r.Kind.Group, Kind: r.Kind.Kind}, r.Name, d.errs.FieldErrors())
		out.Allowed, out.Result = false, &invalid.ErrStatus
	case len(d.patch) > 0:
		kind := admissionv1.PatchTypeJSONPatch
		out.Patch, out.PatchType = mustMarshal(d.patch), &kind
	}
	return out
}

// truncateWarning keeps a warning within the API server's limit of 256 characters.
func truncateWarning(warning string) string {
	const maxRunes = 255
	if utf8.RuneCountInString(warning) <= maxRunes {
		return warning
	}
	return string([]rune(warning)[:maxRunes-1]) + "…"
}

func rejectBadRequest(message string) admissionResult {
	return admissionResult{failureStatus: &metav1.Status{Status: metav1.StatusFailure,
		Reason: metav1.StatusReasonBadRequest, Code: http.StatusBadRequest, Message: message}}
}

// isFromController reports whether Millrace's controller sent the request. A single-namespace installation can be in any namespace.
func (req admissionRequest) isFromController() bool {
	return strings.HasSuffix(req.user, ":millrace-controller")
}

// mayRelabel reports whether the user may change a run's pipeline labels. The controller corrects them, as for a nested pipeline.
// As in Tekton, so may every ServiceAccount of the installation's namespace.
func (req admissionRequest) mayRelabel(systemNamespace string) bool {
	return req.isFromController() || slices.Contains(req.groups, "system:serviceaccounts:"+systemNamespace)
}

// partialObject holds the fields that are read before an object is fully decoded.
type partialObject struct {
	Metadata struct {
		DeletionTimestamp *metav1.Time `json:"deletionTimestamp"`
	} `json:"metadata"`
	Spec json.RawMessage `json:"spec"`
}

// canSkipChecks reports whether an update needs no checks, because the object is terminating or its
// spec is unchanged. A create is never skipped, because a client can send a deletionTimestamp that
// the API server clears only after admission.
func (req admissionRequest) canSkipChecks() bool {
	if !req.isUpdate {
		return false
	}
	var updated, old partialObject
	if json.Unmarshal(req.object, &updated) != nil {
		return false // validation reports the error
	}
	if updated.Metadata.DeletionTimestamp != nil {
		return true
	}
	return json.Unmarshal(req.oldObject, &old) == nil && len(updated.Spec) > 0 && string(updated.Spec) == string(old.Spec)
}

// isNamedAfterSpec reports whether the object's name contains the digest of its spec (see validation.UnmutatedName). The controller
// uses such names in dry-run requests, to find out whether a mutating webhook or policy changes the spec.
func (req admissionRequest) isNamedAfterSpec() bool {
	var object partialObject
	return strings.HasPrefix(req.name, validation.UnmutatedPrefix) && json.Unmarshal(req.object, &object) == nil &&
		req.name == validation.UnmutatedName(object.Spec)
}

// changesCheckedMetadata reports whether an update changes a label or annotation that validation may
// reject or warn about. Such an update is validated even if its spec is unchanged.
func (req admissionRequest) changesCheckedMetadata(o validation.Options) bool {
	var updated, old metav1.PartialObjectMetadata
	if json.Unmarshal(req.object, &updated) != nil || updated.DeletionTimestamp != nil || json.Unmarshal(req.oldObject, &old) != nil {
		return false
	}
	return changesCheckedKey(updated.Annotations, old.Annotations) || changesCheckedKey(updated.Labels, old.Labels) ||
		len(o.ChangedImmutableLabels(updated.Labels, old.Labels)) > 0
}

func changesCheckedKey(updated, old map[string]string) bool {
	for key, value := range updated {
		if before, ok := old[key]; (!ok || before != value) && validation.ChecksKey(key) {
			return true
		}
	}
	return false
}

// optionsFor lets a new object keep the metadata of the stored object that it repeats. An update is compared with the old object instead.
func (req admissionRequest) optionsFor(object any, o validation.Options) validation.Options {
	if meta, ok := object.(metav1.Object); ok && !req.isUpdate {
		o.Stored = o.Stored || validation.RepeatsStored(meta) || req.isNamedAfterSpec() // the controller has validated a remote definition
		o.IgnoreInvalidAnnotations = o.IgnoreInvalidAnnotations || velero.Restored(meta)
	}
	return o
}
