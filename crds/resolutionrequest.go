package crds

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// ResolutionRequest requests a remote definition from a resolver. The label
// resolution.tekton.dev/type selects the resolver.
//
// +kubebuilder:storageversion
// +kubebuilder:subresource:status
// +kubebuilder:resource:path=resolutionrequests,singular=resolutionrequest,scope=Namespaced,categories={tekton,tekton-pipelines}
// +kubebuilder:printcolumn:name="OwnerKind",type=string,JSONPath=`.metadata.ownerReferences[0].kind`
// +kubebuilder:printcolumn:name="Owner",type=string,JSONPath=`.metadata.ownerReferences[0].name`
// +kubebuilder:printcolumn:name="Succeeded",type=string,JSONPath=`.status.conditions[?(@.type=="Succeeded")].status`
// +kubebuilder:printcolumn:name="Reason",type=string,JSONPath=`.status.conditions[?(@.type=="Succeeded")].reason`
// +kubebuilder:printcolumn:name="StartTime",type=string,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:printcolumn:name="EndTime",type=string,JSONPath=`.status.conditions[?(@.type=="Succeeded")].lastTransitionTime`
type ResolutionRequest struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// Spec identifies the definition to fetch.
	Spec ResolutionRequestSpec `json:"spec,omitempty"`
	// Status holds the outcome, written by the resolver.
	Status ResolutionRequestStatus `json:"status,omitzero"`
}

// ResolutionRequestSpec identifies the definition that a resolver fetches.
type ResolutionRequestSpec struct {
	// Params is passed to the resolver.
	Params Params `json:"params,omitempty"`
	// URL is the address to fetch, for resolvers that accept one.
	URL string `json:"url,omitempty"`
}

// ResolutionRequestStatus is the outcome of a ResolutionRequest.
type ResolutionRequestStatus struct {
	// ObservedGeneration is the generation that this status reflects.
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`
	// Conditions includes Succeeded, which is Unknown until the resolver finishes.
	// +listType=map
	// +listMapKey=type
	Conditions Conditions `json:"conditions,omitempty"`
	// Annotations holds extra status data for tools.
	Annotations map[string]string `json:"annotations,omitempty"`
	// Data is the fetched definition, encoded in base64.
	Data string `json:"data,omitempty"`
	// Source is the older name of refSource. Resolvers still write it.
	// +nullable
	Source *RefSource `json:"source,omitempty"`
	// RefSource is where the resolver fetched the definition.
	// +nullable
	RefSource *RefSource `json:"refSource,omitempty"`
}

// Succeeded returns the Succeeded condition, or an Unknown one if it is not set.
func (r *ResolutionRequest) Succeeded() Condition {
	return r.Status.Conditions.succeeded()
}
