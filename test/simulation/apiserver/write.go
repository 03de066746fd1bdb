package apiserver

import (
	"encoding/json"
	"fmt"
	"net/http"
	"reflect"
	"strconv"
	"strings"
	"time"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apicontent "k8s.io/apimachinery/pkg/api/validate/content"
	"k8s.io/apimachinery/pkg/api/validation"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// A write is a requested create, update, patch or delete.
type write struct {
	Request

	resource *Resource
	gv       schema.GroupVersion // the API version of a patch
	manager  string              // the field manager
	force    bool                // an apply takes over conflicting fields
	dryRun   bool
	trusted  bool // a direct write by a simulated user or kubelet, which skips validation
	sent     time.Time
	fault    string
	lost     bool

	object    *unstructured.Unstructured // for create and update
	invalid   field.ErrorList            // schema violations of object
	patchType types.PatchType
	patch     []byte
	// read decodes and defaults the patched object. If it is nil, the result of the patch is stored as is.
	read    func([]byte) (*body, *apierrors.StatusError)
	options metav1.DeleteOptions
}

// An outcome is the result of a successful write.
type outcome struct {
	object  *Object // the new state, or the final state of a removed object
	created bool
	gone    bool
}

// apply commits or rejects a write, and passes the outcome to the OnExchange hook.
func (s *Server) apply(w write) (outcome, *apierrors.StatusError) {
	s.mu.Lock()
	defer s.mu.Unlock()
	e := Exchange{Request: w.Request, Sent: w.sent, At: time.Now(), Fault: w.fault, Lost: w.lost, Body: w.patch, Code: http.StatusOK}
	before := s.objects[w.resource.Name()][w.Key]
	plan, err := s.planWriteLocked(w, &e, before)
	out := outcome{object: before, created: before == nil, gone: err == nil && plan.gone}
	switch {
	case err != nil:
		e.Code, e.Reason, e.Message = int(err.ErrStatus.Code), string(err.ErrStatus.Reason), err.ErrStatus.Message
		if w.Verb == "create" {
			if owner := metav1.GetControllerOf(w.object); owner != nil {
				e.Owner = owner.UID
			}
		}
	case w.dryRun:
		if plan.after != nil {
			out.object = plan.after
		}
	default:
		e.Before = before
		out.object, e.After = s.commitPlanLocked(w, before, plan)
	}
	s.seenLocked(e)
	return out, err
}

// writePlan describes the effect of a write before it is committed.
type writePlan struct {
	after *Object // the new state; points to the stored object if the write changes nothing
	gone  bool    // remove the object after the update
	// responseOnly is true if the new state is returned to the client but not stored.
	responseOnly bool
}

// commitPlanLocked commits a write. It returns the object to send to the client, and the object now in the store (nil if it was removed).
func (s *Server) commitPlanLocked(w write, before *Object, do writePlan) (answer, after *Object) {
	last := before
	if do.after != nil && do.after != before && !do.responseOnly {
		key := do.after.Key()
		last = s.commitLocked(w.resource, key, before, do.after)
	}
	switch {
	case !do.gone:
		return last, last
	case do.responseOnly:
		s.commitLocked(w.resource, w.Key, last, nil)
		return do.after, nil
	default:
		return s.commitLocked(w.resource, w.Key, last, nil), nil
	}
}

// planWriteLocked validates a write and computes its effect.
func (s *Server) planWriteLocked(w write, e *Exchange, before *Object) (writePlan, *apierrors.StatusError) {
	group := w.resource.GroupResource()
	switch {
	case s.removed[w.resource.Name()]:
		return writePlan{}, noResource()
	case w.Verb == "create" || w.Verb == "update" && before == nil && w.resource.rules.upserts:
		s.trackFields(w, nil, w.object)
		after, err := s.planCreateLocked(w)
		return writePlan{after: after}, err
	case before == nil && w.isApply() && w.Subresource == "":
		after, err := s.planCreateByApplyLocked(w)
		return writePlan{after: after}, err
	case before == nil:
		return writePlan{}, apierrors.NewNotFound(group, w.Key.Name)
	case w.Verb == "delete":
		return s.planDelete(w, e, before)
	}
	changed, err := changedBy(&w, before)
	if err != nil {
		return writePlan{}, err
	}
	s.trackFields(w, before, changed)
	if fields := changed.GetManagedFields(); len(fields) == 1 && fields[0] == (metav1.ManagedFieldsEntry{}) {
		changed.SetManagedFields(nil) // a client clears managedFields by setting it to [{}]
	}
	e.UID, e.ResourceVersion = changed.GetUID(), changed.GetResourceVersion()
	if w.Verb == "patch" {
		e.UID, e.ResourceVersion = patchPreconditions(w.patch)
	}
	if err := checkConflict(w, before, changed); err != nil {
		return writePlan{}, err
	}
	return s.planUpdate(w, before, changed)
}

// checkConflict rejects a write whose resourceVersion is stale, or is required but missing. It also rejects an update whose UID is not the stored object's.
func checkConflict(w write, before *Object, changed *unstructured.Unstructured) *apierrors.StatusError {
	group := w.resource.GroupResource()
	if uid := changed.GetUID(); w.Verb == "update" && uid != "" && uid != before.GetUID() {
		return apierrors.NewConflict(group, w.Key.Name, fmt.Errorf("StorageError: invalid object, Code: 4, Key: "+
			"%s, ResourceVersion: 0, AdditionalErrorMsg: Precondition failed: UID in precondition: %s, UID in object meta: %s",
			keyInStore(w), uid, before.GetUID()))
	}
	version := changed.GetResourceVersion()
	if version != "" {
		if _, err := strconv.ParseUint(version, 10, 64); err != nil {
			return status(http.StatusInternalServerError, "", err.Error())
		}
	}
	switch {
	case version == "" && (!w.resource.builtIn() || w.resource.rules.requiresVersion):
		return apierrors.NewInvalid(schema.GroupKind{Group: group.Group, Kind: group.Resource}, w.Key.Name, field.ErrorList{
			field.Invalid(field.NewPath("metadata", "resourceVersion"), 0, "must be specified for an update"),
		})
	case version != "" && version != before.GetResourceVersion():
		return apierrors.NewConflict(group, w.Key.Name,
			fmt.Errorf("the object has been modified; please apply your changes to the latest version and try again"))
	}
	return nil
}

func keyInStore(w write) string {
	prefix := "/registry/"
	if !w.resource.builtIn() {
		prefix += w.resource.Group + "/"
	}
	return prefix + w.resource.Resource + "/" + w.Key.String()
}

// planCreateLocked applies defaults to a new object and validates it.
func (s *Server) planCreateLocked(w write) (*Object, *apierrors.StatusError) {
	r := w.resource
	u := w.object
	u.SetNamespace(w.Key.Namespace)
	if u.GetName() == "" && u.GetGenerateName() != "" {
		s.uids++
		base := u.GetGenerateName()
		u.SetName(fmt.Sprintf("%s%05x", base[:min(len(base), 58)], s.uids))
	}
	if err := s.admitLocked(w, u); err != nil {
		return nil, err
	}
	s.uids++
	u.SetUID(types.UID(fmt.Sprintf("%08x-0000-4000-8000-%012x", s.uids, s.uids)))
	u.SetCreationTimestamp(metav1.NewTime(time.Now().Add(s.clock).Truncate(time.Second)))
	u.SetDeletionTimestamp(nil)
	u.SetDeletionGracePeriodSeconds(nil)
	u.SetGeneration(0)
	if r.hasGeneration() {
		u.SetGeneration(1)
	}
	if r.status && !r.builtIn() {
		delete(u.Object, "status")
		if r.crd != nil {
			r.crd.shape.fill(u.Object) // the status may have a default
		}
	}
	if r.builtIn() {
		object := typed(r, u)
		if r.rules.onCreate != nil {
			r.rules.onCreate(object)
		}
		w.invalid = append(w.invalid, r.validate(nil, u, object)...)
		u = untype(r, object)
	}
	if err := validateCreate(w, u); err != nil {
		return nil, err
	}
	if err := s.checkQuotaLocked(w); err != nil {
		return nil, err
	}
	if u.GetResourceVersion() != "" {
		return nil, status(http.StatusInternalServerError, "", "resourceVersion should not be set on objects to be created")
	}
	if there := s.objects[w.Resource][types.NamespacedName{Namespace: w.Key.Namespace, Name: u.GetName()}]; there != nil {
		err := apierrors.NewAlreadyExists(r.GroupResource(), u.GetName())
		if there.GetDeletionTimestamp() != nil {
			err.ErrStatus.Message = "object is being deleted: " + err.ErrStatus.Message
		}
		return nil, err
	}
	return newObject(r, u, 0), nil
}

// hasGeneration reports whether the server maintains metadata.generation for the kind.
func (r *Resource) hasGeneration() bool { return !r.builtIn() || r.rules.hasGeneration }

// validate returns the validation errors of a built-in object. For a create, before is nil.
func (r *Resource) validate(before *Object, u *unstructured.Unstructured, after runtime.Object) (errs field.ErrorList) {
	for i, name := range u.GetFinalizers() {
		if !strings.Contains(name, "/") && name != metav1.FinalizerOrphanDependents && name != metav1.FinalizerDeleteDependents {
			errs = append(errs, field.Invalid(field.NewPath("metadata", "finalizers").Index(i), name,
				"name is neither a standard finalizer name nor is it fully qualified"))
		}
	}
	switch {
	case r.rules.check == nil:
		return errs
	case before == nil:
		return append(errs, r.rules.check(nil, after)...)
	default:
		return append(errs, r.rules.check(before.builtIn(), after)...)
	}
}

// validateName implements validation.ValidateNameFunc.
func (r *Resource) validateName(name string, prefix bool) []string {
	if r.rules.anyName {
		return apicontent.IsPathSegmentName(name)
	}
	return validation.NameIsDNSSubdomain(name, prefix)
}

// validateCreate rejects a new object with invalid metadata or fields.
func validateCreate(w write, u *unstructured.Unstructured) *apierrors.StatusError {
	var errs field.ErrorList
	if len(w.invalid) == 0 || w.resource.builtIn() {
		errs = validation.ValidateObjectMetaAccessor(u, !w.resource.global, w.resource.validateName, field.NewPath("metadata"))
	}
	return invalid(w, u, append(errs, w.invalid...))
}

// invalid converts validation errors to a 422 Invalid error that names the object's declared kind. It returns nil for
// direct writes by simulated users and kubelets, which skip validation.
func invalid(w write, u *unstructured.Unstructured, errs field.ErrorList) *apierrors.StatusError {
	if len(errs) == 0 || w.trusted {
		return nil
	}
	kind := schema.GroupKind{Group: w.resource.Group, Kind: u.GetKind()}
	return apierrors.NewInvalid(kind, u.GetName(), errs)
}

// admitLocked rejects a create if the namespace or a pod's ServiceAccount is missing. The check is off while the store has no Namespace objects.
func (s *Server) admitLocked(w write, u *unstructured.Unstructured) *apierrors.StatusError {
	if s.cfg.NoAdmission || len(s.objects["namespaces"]) == 0 || w.resource.global || w.trusted {
		return nil
	}
	if s.objects["namespaces"][types.NamespacedName{Name: w.Key.Namespace}] == nil {
		return apierrors.NewNotFound(schema.GroupResource{Resource: "namespaces"}, w.Key.Namespace)
	}
	account, _, _ := unstructured.NestedString(u.Object, "spec", "serviceAccountName")
	if w.Resource != "pods" || account == "" || s.objects["serviceaccounts"][types.NamespacedName{Namespace: w.Key.Namespace, Name: account}] != nil {
		return nil
	}
	return apierrors.NewForbidden(w.resource.GroupResource(), u.GetName(),
		fmt.Errorf("error looking up service account %s/%s: serviceaccount %[2]q not found", w.Key.Namespace, account))
}

// changedBy returns the object as it would be after an update or patch. Only an apply may have a nil before.
func changedBy(w *write, before *Object) (*unstructured.Unstructured, *apierrors.StatusError) {
	if w.Verb == "update" {
		return w.object, nil
	}
	raw, err := patched(*w, before)
	if err != nil {
		return nil, err
	}
	if w.read != nil {
		b, err := w.read(raw)
		if err != nil {
			return nil, err
		}
		w.invalid = b.invalid
		return b.Unstructured, nil
	}
	u := &unstructured.Unstructured{}
	if err := u.UnmarshalJSON(raw); err != nil {
		return nil, apierrors.NewBadRequest(err.Error())
	}
	return u, nil
}

// jsonPatchOp is one JSON patch operation. Do not rename it: decoding errors include the type name and must match a real server's.
type jsonPatchOp struct {
	Op string `json:"op"`
}

func patched(w write, before *Object) ([]byte, *apierrors.StatusError) {
	if w.isApply() {
		return applied(w, before)
	}
	before = before.inVersion(w.gv)
	switch w.patchType {
	case types.MergePatchType:
		if json.Valid(w.patch) {
			var p map[string]any
			if err := json.Unmarshal(w.patch, &p); err != nil {
				return nil, apierrors.NewBadRequest(fmt.Sprintf("error decoding patch: %v", err))
			}
		}
		raw, err := jsonpatch.MergePatch(before.JSON(), w.patch)
		if err != nil {
			return nil, apierrors.NewBadRequest(strings.ToLower(err.Error()[:1]) + strings.Replace(err.Error()[1:], "Patch", "patch", 1))
		}
		return raw, nil
	case types.JSONPatchType:
		var ops []jsonPatchOp
		if err := json.Unmarshal(w.patch, &ops); err != nil {
			return nil, apierrors.NewBadRequest("error decoding patch: " + strings.ReplaceAll(err.Error(), "apiserver.", "handlers."))
		}
		p, err := jsonpatch.DecodePatch(w.patch)
		if err != nil {
			return nil, apierrors.NewBadRequest(err.Error())
		}
		raw, err := p.Apply(before.JSON())
		if err != nil { // even a failed JSON patch "test" operation returns 422, not 409
			return nil, apierrors.NewGenericServerResponse(http.StatusUnprocessableEntity, "", schema.GroupResource{}, "", err.Error(), 0, false)
		}
		return raw, nil
	default:
		raw, err := strategicpatch.StrategicMergePatch(before.JSON(), w.patch, w.resource.object())
		if err != nil {
			return nil, apierrors.NewBadRequest(err.Error())
		}
		return raw, nil
	}
}

// patchPreconditions returns the UID and resourceVersion that a merge patch sets or a JSON patch tests.
func patchPreconditions(patch []byte) (uid types.UID, resourceVersion string) {
	var p struct {
		Metadata struct {
			UID             types.UID `json:"uid"`
			ResourceVersion string    `json:"resourceVersion"`
		} `json:"metadata"`
	}
	if json.Unmarshal(patch, &p) == nil {
		return p.Metadata.UID, p.Metadata.ResourceVersion
	}
	var operations []struct {
		Op    string `json:"op"`
		Path  string `json:"path"`
		Value any    `json:"value"`
	}
	if json.Unmarshal(patch, &operations) != nil {
		return "", ""
	}
	for _, o := range operations {
		value, isText := o.Value.(string)
		switch {
		case o.Op != "test" || !isText:
		case o.Path == "/metadata/uid":
			uid = types.UID(value)
		case o.Path == "/metadata/resourceVersion":
			resourceVersion = value
		}
	}
	return uid, resourceVersion
}

// planUpdate copies server-managed fields, such as creationTimestamp, from the stored object to the updated one, and validates the result.
func (s *Server) planUpdate(w write, before *Object, changed *unstructured.Unstructured) (writePlan, *apierrors.StatusError) {
	r := w.resource
	if len(w.invalid) > 0 {
		return writePlan{}, invalid(w, changed, w.invalid)
	}
	u := applySubresource(w, before, changed)
	if s.cfg.FieldManagement {
		u.SetManagedFields(changed.GetManagedFields())
		if w.Subresource == "status" && !r.builtIn() {
			u.SetUID(before.GetUID()) // a real server discards the patched metadata before it could compare the UID
		}
	}
	if u.GetUID() == "" {
		u.SetUID(before.GetUID())
	}
	u.SetCreationTimestamp(before.GetCreationTimestamp())
	u.SetDeletionTimestamp(before.GetDeletionTimestamp())
	u.SetDeletionGracePeriodSeconds(before.GetDeletionGracePeriodSeconds())
	u.SetResourceVersion(before.GetResourceVersion())
	u.SetGeneration(before.GetGeneration())
	if reflect.DeepEqual(u.Object, before.Object) || s.cfg.FieldManagement && equalExceptManagerTimes(u, before.Unstructured) {
		return writePlan{after: before}, nil
	}
	if err := validateUpdate(w, before, u); err != nil {
		return writePlan{}, err
	}
	if r.hasGeneration() && !reflect.DeepEqual(content(u), content(before.Unstructured)) {
		u.SetGeneration(before.GetGeneration() + 1)
	}
	grace := u.GetDeletionGracePeriodSeconds()
	over := u.GetDeletionTimestamp() != nil && len(u.GetFinalizers()) == 0 && (grace == nil || *grace == 0)
	return writePlan{after: newObject(r, u, before.version), gone: over, responseOnly: over}, nil
}

// content returns the fields whose changes increment the generation: everything except metadata and status.
func content(u *unstructured.Unstructured) map[string]any {
	of := map[string]any{}
	for name, value := range u.Object {
		if name != "metadata" && name != "status" {
			of[name] = value
		}
	}
	return of
}

// validateUpdate rejects invalid changes. A real server validates the metadata of a custom resource three times and
// reports duplicate errors. This server reports the same duplicates.
func validateUpdate(w write, before *Object, u *unstructured.Unstructured) *apierrors.StatusError {
	if w.trusted {
		return nil
	}
	meta := field.NewPath("metadata")
	errs := validation.ValidateObjectMetaAccessorUpdate(u, before.Unstructured, meta)
	if w.resource.builtIn() {
		object := typed(w.resource, u)
		return invalid(w, u, append(errs, w.resource.validate(before, u, object)...))
	}
	errs = append(errs, errs...)
	errs = append(errs, validation.ValidateObjectMetaAccessor(u, !w.resource.global, validation.NameIsDNSSubdomain, meta)...)
	return invalid(w, u, errs)
}

// applySubresource implements the status subresource. A write to the main resource cannot change the status.
// A write to /status changes only the status and, for built-in kinds, metadata.
func applySubresource(w write, before *Object, changed *unstructured.Unstructured) *unstructured.Unstructured {
	switch {
	case !w.resource.status:
		return changed
	case w.Subresource != "status":
		put(changed, "status", before.Object["status"])
		return changed
	case w.resource.builtIn():
		put(changed, "spec", before.Object["spec"])
		changed.SetOwnerReferences(before.GetOwnerReferences())
		return changed
	default:
		u := before.withOwnMetadata()
		u.SetUID(changed.GetUID())
		put(u, "status", changed.Object["status"])
		return u
	}
}

func put(u *unstructured.Unstructured, field string, value any) {
	if value == nil {
		delete(u.Object, field)
		return
	}
	u.Object[field] = value
}
