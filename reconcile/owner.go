package reconcile

import (
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
)

// ControllerReference returns an owner reference that marks owner as a child's controller. The
// caller passes the kind because objects decoded from a list have no TypeMeta.
func ControllerReference(owner metav1.Object, kind schema.GroupVersionKind) metav1.OwnerReference {
	return *metav1.NewControllerRef(owner, kind)
}

// SetControllerReference makes owner the controller of child, replacing any older reference to
// owner. It returns an error and changes nothing if owner has no UID, if child has another
// controller, or if the namespaces differ (the garbage collector would delete the child).
func SetControllerReference(owner metav1.Object, kind schema.GroupVersionKind, child metav1.Object) error {
	switch namespace := owner.GetNamespace(); {
	case owner.GetUID() == "":
		return fmt.Errorf("%s %q has no UID, so it cannot be an owner; create it first", kind.Kind, owner.GetName())
	case namespace != "" && namespace != child.GetNamespace():
		return fmt.Errorf("%s %q of namespace %q cannot own %q of namespace %q",
			kind.Kind, owner.GetName(), namespace, child.GetName(), child.GetNamespace())
	}
	refs, wanted := slices.Clone(child.GetOwnerReferences()), ControllerReference(owner, kind)
	for _, ref := range refs {
		switch {
		case ref.UID == wanted.UID, ref.Controller == nil || !*ref.Controller:
		case ref.Kind == wanted.Kind && ref.Name == wanted.Name:
			return fmt.Errorf("%q belongs to an earlier %s named %q (UID %s, not %s); wait until it is garbage collected, or delete it",
				child.GetName(), ref.Kind, ref.Name, ref.UID, wanted.UID)
		default:
			return fmt.Errorf("%q is controlled by %s %q, not by %s %q", child.GetName(), ref.Kind, ref.Name, wanted.Kind, wanted.Name)
		}
	}
	if i := slices.IndexFunc(refs, func(ref metav1.OwnerReference) bool { return ref.UID == wanted.UID }); i >= 0 {
		refs[i] = wanted
	} else {
		refs = append(refs, wanted)
	}
	child.SetOwnerReferences(refs)
	return nil
}
