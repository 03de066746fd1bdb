package crds

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// Names that belong to VerificationPolicies.
const (
	KindVerificationPolicy       = "VerificationPolicy"
	ResourceVerificationPolicies = "verificationpolicies"
	VersionVerificationPolicies  = "v1alpha1"

	// AnnotationSignature holds the base64 signature of a Task or Pipeline.
	AnnotationSignature = "tekton.dev/signature"
	// ConditionTrustedResourcesVerified reports on a run whether its signatures were valid.
	ConditionTrustedResourcesVerified = "TrustedResourcesVerified"
)

// VerificationPolicy requires a signature on the Tasks and Pipelines that resolvers
// fetch for runs in its namespace.
//
// +kubebuilder:storageversion
// +kubebuilder:resource:path=verificationpolicies,singular=verificationpolicy,scope=Namespaced,categories={tekton,tekton-pipelines}
type VerificationPolicy struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata,omitempty"`

	// Which sources need a signature, and from which keys.
	Spec VerificationPolicySpec `json:"spec"`
}

// VerificationPolicySpec assigns public keys to sources.
type VerificationPolicySpec struct {
	// The sources that the policy applies to.
	Resources []ResourcePattern `json:"resources"`
	// The accepted signers. One of them must have signed the resource.
	Authorities []Authority `json:"authorities"`
	// What a failed verification does: enforce (the default) fails the run, warn only sets a condition.
	Mode VerificationMode `json:"mode,omitempty"`
}

// VerificationMode specifies whether a failed verification fails the run.
type VerificationMode string

// The modes of a VerificationPolicy.
const (
	VerificationEnforce VerificationMode = "enforce"
	VerificationWarn    VerificationMode = "warn"
)

// ResourcePattern selects resources by their source.
type ResourcePattern struct {
	// A regular expression that must match the whole refSource.uri, without a leading "git+".
	Pattern string `json:"pattern"`
}

// Authority is a signer.
type Authority struct {
	// The name used in error messages.
	Name string `json:"name"`
	// The signer's public key.
	Key *KeyRef `json:"key,omitempty"`
}

// KeyRef specifies a public key through exactly one of secretRef, data and kms.
type KeyRef struct {
	// A Secret whose only entry is the key in PEM format.
	SecretRef *KeySecretRef `json:"secretRef,omitempty"`
	// The key in PEM format.
	Data string `json:"data,omitempty"`
	// The URI of a key in a key management service. Not supported: verification fails.
	KMS string `json:"kms,omitempty"`
	// The signature's hash function: sha224, sha256 (the default), sha384 or sha512.
	HashAlgorithm string `json:"hashAlgorithm,omitempty"`
}

// KeySecretRef names the Secret that holds a public key.
type KeySecretRef struct {
	// The name of the Secret.
	Name string `json:"name,omitempty"`
	// The namespace of the Secret. Defaults to that of the policy.
	Namespace string `json:"namespace,omitempty"`
}
