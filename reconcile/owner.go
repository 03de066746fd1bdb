package reconcile

import (
	"fmt"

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
	otherRefs := make([]metav1.OwnerReference, 0, len(child.GetOwnerReferences())+1)
	for _, ref := range child.GetOwnerReferences() {
		switch {
		case ref.UID == owner.GetUID():
			continue
		case ref.Controller != nil && *ref.Controller:
			return fmt.Errorf("%q is controlled by %s %q, not by %s %q",
				child.GetName(), ref.Kind, ref.Name, kind.Kind, owner.GetName())
		}
		otherRefs = append(otherRefs, ref)
	}
	child.SetOwnerReferences(append(otherRefs, ControllerReference(owner, kind)))
	return nil
}
