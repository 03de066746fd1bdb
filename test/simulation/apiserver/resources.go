package apiserver

import (
	"cmp"
	"encoding/json"
	"reflect"
	"slices"

	admissionv1 "k8s.io/api/admissionregistration/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/kubernetes/scheme"

	"millrace/crds"
)

// A Resource describes one API resource that the simulated server supports.
type Resource struct {
	schema.GroupVersionResource

	Kind string

	name   string   // see Name; empty for the plural
	also   []string // additional served versions with the same schema
	status bool     // has the status subresource
	fields []string // supported field selectors, besides name and namespace
	global bool     // cluster-scoped

	// custom returns a new value of a custom resource's Go type, from which the schema is derived.
	custom func() any
	// crd is set for a custom resource whose schema comes from a CRD instead.
	crd *crdSchema

	// Built-in kinds have constructors for their Go types, and defaulting and validation rules.
	object func() runtime.Object
	list   func(metav1.ListMeta, []runtime.Object) runtime.Object
	rules  rules
}

// Name identifies the resource in the methods of [Server] and [Actor]. It is the plural, such as "pods". For the results
// of [BuiltIn] and [ParseCRDs], whose plurals may collide, it is PLURAL.VERSION.GROUP outside the core group.
func (r *Resource) Name() string { return cmp.Or(r.name, r.Resource) }

// qualify adds the version and the group to the resource's name.
func (r *Resource) qualify() *Resource {
	if r.Group != "" {
		r.name = r.Resource + "." + r.Version + "." + r.Group
	}
	return r
}

// Namespaced reports whether the resource's objects are in namespaces.
func (r *Resource) Namespaced() bool { return !r.global }

// HasStatus reports whether the resource has the status subresource.
func (r *Resource) HasStatus() bool { return r.status }

func (r *Resource) apiVersion() string { return r.GroupVersion().String() }

func (r *Resource) gvk() schema.GroupVersionKind { return r.GroupVersion().WithKind(r.Kind) }

func (r *Resource) builtIn() bool { return r.object != nil }

// resources returns the default resources.
func resources() []*Resource {
	core, tekton := schema.GroupVersion{Version: "v1"}, schema.GroupVersion{Group: crds.Group, Version: "v1"}
	beta := schema.GroupVersion{Group: crds.Group, Version: "v1beta1"}
	policies := schema.GroupVersion{Group: crds.Group, Version: crds.VersionVerificationPolicies}
	admission := admissionv1.SchemeGroupVersion
	return []*Resource{
		{GroupVersionResource: tekton.WithResource("tasks"), Kind: "Task", custom: newOf[crds.Task]},
		{GroupVersionResource: beta.WithResource("stepactions"), Kind: "StepAction", also: []string{"v1", "v1alpha1"}, custom: newOf[crds.StepAction]},
		{GroupVersionResource: tekton.WithResource("taskruns"), Kind: "TaskRun", status: true, custom: newOf[crds.TaskRun],
			fields: []string{"spec.taskRef.name", "spec.serviceAccountName", "spec.status", "spec.managedBy", "status.podName"}},
		{GroupVersionResource: tekton.WithResource("pipelines"), Kind: "Pipeline", custom: newOf[crds.Pipeline]},
		{GroupVersionResource: tekton.WithResource("pipelineruns"), Kind: "PipelineRun", status: true,
			custom: newOf[crds.PipelineRun], fields: []string{"spec.pipelineRef.name", "spec.status", "spec.managedBy"}},
		{GroupVersionResource: beta.WithResource("customruns"), Kind: "CustomRun", status: true, custom: newOf[crds.CustomRun]},
		{GroupVersionResource: schema.GroupVersion{Group: crds.GroupResolution, Version: crds.VersionResolution}.WithResource("resolutionrequests"),
			Kind: "ResolutionRequest", status: true, custom: newOf[crds.ResolutionRequest]},
		{GroupVersionResource: policies.WithResource(crds.ResourceVerificationPolicies), Kind: crds.KindVerificationPolicy,
			custom: newOf[crds.VerificationPolicy]},
		builtIn(core.WithResource("pods"), "Pod", podRules()),
		builtIn(core.WithResource("events"), "Event", eventRules()),
		builtIn(core.WithResource("configmaps"), "ConfigMap", configMapRules()),
		builtIn(coordinationv1.SchemeGroupVersion.WithResource("leases"), "Lease", leaseRules()),
		builtIn(core.WithResource("serviceaccounts"), "ServiceAccount", rules{}),
		builtIn(core.WithResource("services"), "Service", rules{status: true}),
		builtIn(core.WithResource("limitranges"), "LimitRange", limitRangeRules()),
		builtIn(core.WithResource("secrets"), "Secret", secretRules()),
		builtIn(core.WithResource("persistentvolumeclaims"), "PersistentVolumeClaim", claimRules()),
		builtIn(admission.WithResource("mutatingwebhookconfigurations"), "MutatingWebhookConfiguration", rules{global: true, hasGeneration: true}),
		builtIn(admission.WithResource("validatingwebhookconfigurations"), "ValidatingWebhookConfiguration", rules{global: true, hasGeneration: true}),
		builtIn(admission.WithResource("validatingadmissionpolicies"), "ValidatingAdmissionPolicy", rules{global: true, hasGeneration: true}),
		builtIn(admission.WithResource("validatingadmissionpolicybindings"), "ValidatingAdmissionPolicyBinding", rules{global: true, hasGeneration: true}),
		{Group: "apiextensions.k8s.io", Version: "v1", Resource: "customresourcedefinitions",
			Kind: "CustomResourceDefinition", custom: newOf[definition], global: true},
		builtIn(core.WithResource("nodes"), "Node", rules{global: true, status: true}),
		builtIn(schedulingv1.SchemeGroupVersion.WithResource("priorityclasses"), "PriorityClass", rules{global: true}),
		builtIn(core.WithResource("namespaces"), "Namespace", rules{global: true}),
	}
}

// A definition is a CustomResourceDefinition with an opaque spec. Creating one does not make the server serve a new resource.
type definition struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata"`

	Spec json.RawMessage `json:"spec"`
}

func newOf[T any]() any { return new(T) }

// builtIn describes a kind that is registered in client-go's scheme.
func builtIn(gvr schema.GroupVersionResource, kind string, of rules) *Resource {
	newKind := func(kind string) runtime.Object { return must(scheme.Scheme.New(gvr.GroupVersion().WithKind(kind))) }
	return &Resource{
		GroupVersionResource: gvr, Kind: kind, rules: of, status: of.status, fields: of.fields, global: of.global,
		object: func() runtime.Object { return newKind(kind) },
		list: func(m metav1.ListMeta, objects []runtime.Object) runtime.Object {
			list := newKind(kind + "List")
			reflect.ValueOf(list).Elem().FieldByName("ListMeta").Set(reflect.ValueOf(m))
			return must(list, meta.SetList(list, objects))
		},
	}
}

// versions returns the API versions in which the resource is available.
func (r *Resource) versions() []string { return append([]string{r.Version}, r.also...) }

// Serves reports whether the resource holds objects of a kind and API version.
func (r *Resource) Serves(gvk schema.GroupVersionKind) bool {
	return r.Group == gvk.Group && r.Kind == gvk.Kind && slices.Contains(r.versions(), gvk.Version)
}
