package crds

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// These constants identify the API of VerificationPolicies.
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

	// Spec defines which sources must be signed, and by which keys.
	Spec VerificationPolicySpec `json:"spec"`
}

// VerificationPolicySpec assigns public keys to sources.
type VerificationPolicySpec struct {
	// Resources selects the sources that the policy applies to.
	Resources []ResourcePattern `json:"resources"`
	// Authorities lists the accepted signers. One of them must have signed the resource.
	Authorities []Authority `json:"authorities"`
	// Mode is enforce (default) to fail an unverified run, or warn to only set a condition.
	Mode VerificationMode `json:"mode,omitempty"`
}

// VerificationMode specifies whether a failed verification fails the run.
type VerificationMode string

const (
	VerificationEnforce VerificationMode = "enforce"
	VerificationWarn    VerificationMode = "warn"
)

// ResourcePattern selects resources by their source.
type ResourcePattern struct {
	// Pattern is a regular expression for the whole refSource.uri, without a leading "git+".
	Pattern string `json:"pattern"`
}

// Authority is a signer.
type Authority struct {
	// Name identifies the signer in error messages.
	Name string `json:"name"`
	// Key is the signer's public key.
	Key *KeyRef `json:"key,omitempty"`
}

// KeyRef specifies a public key through exactly one of secretRef, data and kms.
type KeyRef struct {
	// SecretRef selects a Secret whose only entry is the key in PEM format.
	SecretRef *KeySecretRef `json:"secretRef,omitempty"`
	// Data is the key in PEM format.
	Data string `json:"data,omitempty"`
	// KMS is a key management service URI. It is not supported, so verification fails.
	KMS string `json:"kms,omitempty"`
	// HashAlgorithm is sha224, sha256 (default), sha384 or sha512.
	HashAlgorithm string `json:"hashAlgorithm,omitempty"`
}

// KeySecretRef names the Secret that holds a public key.
type KeySecretRef struct {
	// Name identifies the Secret.
	Name string `json:"name,omitempty"`
	// Namespace is the Secret's namespace. It defaults to the policy's namespace.
	Namespace string `json:"namespace,omitempty"`
}
