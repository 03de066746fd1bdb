package crds

// Provenance records a definition's source and the feature flags, for build attestation.
type Provenance struct {
	// RefSource is where a resolver fetched the definition.
	RefSource *RefSource `json:"refSource,omitempty"`
	// FeatureFlags holds the flag values that the run used.
	// +kubebuilder:validation:Schemaless
	// +kubebuilder:pruning:PreserveUnknownFields
	// +kubebuilder:validation:Type=object
	FeatureFlags map[string]any `json:"featureFlags,omitempty"`
}

// RefSource identifies the source of a fetched definition.
type RefSource struct {
	// URI locates the repository, registry or file.
	URI string `json:"uri,omitempty"`
	// Digest maps algorithms to hashes.
	Digest map[string]string `json:"digest,omitempty"`
	// EntryPoint is the file or object within the source.
	EntryPoint string `json:"entryPoint,omitempty"`
}

// Artifacts lists the artifacts that a task consumed and produced.
type Artifacts struct {
	// Inputs lists the artifacts that the task consumed.
	Inputs []Artifact `json:"inputs,omitempty"`
	// Outputs lists the artifacts that the task produced.
	Outputs []Artifact `json:"outputs,omitempty"`
}

// Artifact is a named input or output of a step, with one or more locations.
type Artifact struct {
	// Name identifies the artifact.
	Name string `json:"name,omitempty"`
	// Values lists the artifact's locations.
	Values []ArtifactValue `json:"values,omitempty"`
	// Subject marks the artifact as a primary product of the build.
	Subject bool `json:"subject,omitempty"`
	// BuildOutput is the name of subject before Tekton v1.20.
	BuildOutput bool `json:"buildOutput,omitempty"`
}

// ArtifactValue is one location of an artifact.
type ArtifactValue struct {
	// Digest maps algorithms to hashes.
	Digest map[string]string `json:"digest,omitempty"`
	// URI locates the artifact.
	URI string `json:"uri,omitempty"`
	// Ref locates the content in a storage service.
	Ref ArtifactStorageRef `json:"ref,omitzero"`
	// Size is the content's size in bytes.
	Size int64 `json:"size,omitempty"`
	// Inline holds small content, in base64.
	Inline string `json:"inline,omitempty"`
}

// ArtifactStorageRef locates an artifact's content.
type ArtifactStorageRef struct {
	// Backend is the kind of storage.
	Backend string `json:"backend"`
	// Location is the address in the storage.
	Location string `json:"location"`
	// Digest identifies the content.
	Digest string `json:"digest"`
	// ContentType is the content's format.
	ContentType string `json:"contentType,omitempty"`
}
