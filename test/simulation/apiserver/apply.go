package apiserver

import (
	"cmp"
	"errors"
	"fmt"
	"net/http"
	"reflect"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/managedfields"
	utilyaml "k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/client-go/applyconfigurations"
	"k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/structured-merge-diff/v7/fieldpath"
)

func (w write) isApply() bool { return w.patchType == types.ApplyYAMLPatchType }

// managerOf returns a request's field manager. The default is the user agent without its version.
func managerOf(r *http.Request, a call) string {
	program, _, _ := strings.Cut(r.UserAgent(), "/")
	return cmp.Or(a.query.Get("fieldManager"), program)
}

// trackFields records in the managedFields of changed that the write's manager owns the fields that differ from before.
// For a create, before is nil.
func (s *Server) trackFields(w write, before *Object, changed *unstructured.Unstructured) {
	if s.cfg.FieldManagement && !w.isApply() && changed.GetKind() == w.resource.Kind {
		live := w.resource.live(before)
		// Update fails only for an object that violates its schema, which validation rejects later.
		if _, err := fieldManager(w).Update(live, changed, w.manager); err != nil {
			changed.SetManagedFields(live.GetManagedFields())
		}
	}
}

// applied returns the JSON of an object after a server-side apply. If the object does not exist, before is nil.
func applied(w write, before *Object) ([]byte, *apierrors.StatusError) {
	patch := &unstructured.Unstructured{Object: map[string]any{}}
	if err := utilyaml.Unmarshal(w.patch, &patch.Object); err != nil {
		return nil, apierrors.NewBadRequest("error decoding YAML: " + err.Error())
	}
	if patch.GetAPIVersion() == w.gv.String() {
		patch.SetAPIVersion(w.resource.apiVersion())
	}
	merged, err := fieldManager(w).Apply(w.resource.live(before), patch, w.manager, w.force)
	if refused, ok := errors.AsType[*apierrors.StatusError](err); ok {
		return nil, refused
	} else if err != nil {
		return nil, status(http.StatusInternalServerError, "", err.Error())
	}
	merged.GetObjectKind().SetGroupVersionKind(w.gv.WithKind(w.resource.Kind))
	return must(runtime.Encode(unstructured.UnstructuredJSONScheme, merged)), nil
}

// planCreateByApplyLocked validates an apply to a missing object, and returns the new object.
func (s *Server) planCreateByApplyLocked(w write) (*Object, *apierrors.StatusError) {
	u, err := changedBy(&w, nil)
	if err != nil {
		return nil, err
	}
	if uid := u.GetUID(); uid != "" {
		return nil, apierrors.NewConflict(w.resource.GroupResource(), w.Key.Name,
			fmt.Errorf("uid mismatch: the provided object specified uid %s, and no existing object was found", uid))
	}
	u.SetResourceVersion("") // unlike the UID, it is no precondition for a missing object
	w.object = u
	return s.planCreateLocked(w)
}

// equalExceptManagerTimes reports whether two objects differ at most in the times of their managedFields. Such a write is
// a no-op. It happens if the server normalizes or discards an applied value.
func equalExceptManagerTimes(a, b *unstructured.Unstructured) bool {
	timeless := func(u *unstructured.Unstructured) map[string]any {
		u = u.DeepCopy()
		entries := u.GetManagedFields()
		for i := range entries {
			entries[i].Time = nil
		}
		slices.SortFunc(entries, func(x, y metav1.ManagedFieldsEntry) int { // the stored order depends on the times
			return cmp.Or(cmp.Compare(x.Manager, y.Manager), cmp.Compare(x.Operation, y.Operation), cmp.Compare(x.Subresource, y.Subresource))
		})
		u.SetManagedFields(entries)
		return u.Object
	}
	return reflect.DeepEqual(timeless(a), timeless(b))
}

// live returns a copy of a stored object for the field manager, or an empty object if stored is nil.
func (r *Resource) live(stored *Object) *unstructured.Unstructured {
	switch {
	case stored != nil:
		return stored.DeepCopy()
	case r.builtIn():
		return untype(r, r.object())
	default:
		u := &unstructured.Unstructured{}
		u.SetGroupVersionKind(r.gvk())
		return u
	}
}

// fieldManager returns apimachinery's implementation of field management for the resource and subresource of a write.
func fieldManager(w write) *managedfields.FieldManager {
	r := w.resource
	var converter managedfields.TypeConverter
	switch {
	case r.builtIn():
		converter = applyconfigurations.NewTypeConverter(scheme.Scheme) // parses its schema only once
	case r.crd != nil:
		converter = r.crd.types
	default:
		converter = must(customTypes(r.gvk(), schemaless()))
	}
	ignored := fieldpath.NewSet() // a manager does not own the fields that applySubresource discards
	switch {
	case !r.status:
	case w.Subresource == "":
		ignored.Insert(fieldpath.MakePathOrDie("status"))
	case r.builtIn():
		ignored.Insert(fieldpath.MakePathOrDie("spec"))
	default:
		ignored.Insert(fieldpath.MakePathOrDie("spec"))
		ignored.Insert(fieldpath.MakePathOrDie("metadata"))
	}
	filters := map[fieldpath.APIVersion]fieldpath.Filter{fieldpath.APIVersion(r.apiVersion()): fieldpath.NewExcludeSetFilter(ignored)}
	one := singleVersion{resource: r}
	return must(managedfields.NewDefaultFieldManager(converter, one, one, one, r.gvk(), r.GroupVersion(), w.Subresource, filters))
}

// singleVersion is the field manager's scheme. The server stores unstructured objects in one version and applies defaults
// when it decodes the result, so there is nothing to convert or default.
type singleVersion struct {
	runtime.ObjectConvertor // nil: the field manager calls only ConvertToVersion

	resource *Resource
}

// ConvertToVersion implements runtime.ObjectConvertor.
func (singleVersion) ConvertToVersion(in runtime.Object, _ runtime.GroupVersioner) (runtime.Object, error) {
	return in, nil
}

// Default implements runtime.ObjectDefaulter.
func (singleVersion) Default(runtime.Object) {}

// New implements runtime.ObjectCreater.
func (v singleVersion) New(schema.GroupVersionKind) (runtime.Object, error) {
	return v.resource.live(nil), nil
}
