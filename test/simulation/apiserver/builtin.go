package apiserver

import (
	"reflect"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/kubernetes/scheme"
)

// BuiltIn returns a resource for every kind of k8s.io/api that can be watched, for Config.Resources. Each API version
// is a separate resource with its own objects.
//
// The Go types do not specify a kind's plural, scope or subresources, so BuiltIn reads them from the methods of client-go's
// clientset, such as AppsV1().Deployments(namespace).UpdateStatus.
func BuiltIn() (all []*Resource) {
	known := map[schema.GroupVersionResource]rules{}
	for _, r := range resources() {
		known[r.GroupVersionResource] = r.rules
	}
	for group := range reflect.TypeFor[kubernetes.Interface]().Methods() {
		for getter := range group.Type.Out(0).Methods() {
			client := getter.Type.Out(0)
			if _, watchable := client.MethodByName("Watch"); !watchable {
				continue
			}
			get, _ := client.MethodByName("Get")
			object, _ := reflect.TypeAssert[runtime.Object](reflect.New(get.Type.Out(0).Elem()))
			kinds, _, err := scheme.Scheme.ObjectKinds(object)
			gvk := must(kinds, err)[0]
			gvr := gvk.GroupVersion().WithResource(strings.ToLower(getter.Name))
			of := known[gvr]
			of.global = getter.Type.NumIn() == 0
			_, of.status = client.MethodByName("UpdateStatus")
			all = append(all, builtIn(gvr, gvk.Kind, withCommonRules(gvk, of)).qualify())
		}
	}
	return all
}

// withCommonRules adds the rules that depend only on a kind's name and API group.
func withCommonRules(gvk schema.GroupVersionKind, of rules) rules {
	generationGroups := []string{
		"admissionregistration.k8s.io", "apps", "autoscaling", "batch", "discovery.k8s.io", "extensions", "flowcontrol.apiserver.k8s.io",
		"networking.k8s.io", "policy",
	}
	switch gvk.Kind {
	case "ControllerRevision", "IPAddress", "ServiceCIDR":
	case "Pod", "PodTemplate", "ReplicationController", "PriorityClass", "DeviceClass", "ResourceSlice":
		of.hasGeneration = true
	default:
		of.hasGeneration = slices.Contains(generationGroups, gvk.Group)
	}
	of.anyName = slices.Contains([]string{"certificates.k8s.io", "rbac.authorization.k8s.io"}, gvk.Group) || gvk.Kind == "Event" || gvk.Kind == "IPAddress"
	switch {
	case gvk.Kind == "Namespace":
		of.onCreate = ruled(func(n *corev1.Namespace) { n.Status = corev1.NamespaceStatus{Phase: corev1.NamespaceActive} })
	case of.status && of.onCreate == nil && gvk.Kind != "Node": // a kubelet registers its Node with a status
		of.onCreate = func(object runtime.Object) {
			reflect.ValueOf(object).Elem().FieldByName("Status").SetZero()
			if of.fill != nil {
				of.fill(object)
			}
		}
	}
	return of
}
