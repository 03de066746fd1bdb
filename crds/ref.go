package crds

// ResolverRef refers to a definition that a resolver fetches.
type ResolverRef struct {
	// Resolver is cluster, git, http, bundles, hub or a custom resolver.
	Resolver string `json:"resolver,omitempty"`
	// Params is passed to the resolver.
	Params Params `json:"params,omitempty"`
}

// TaskRef refers to a Task either by name or through a resolver.
type TaskRef struct {
	// Name selects a Task in the run's namespace.
	Name string `json:"name,omitempty"`
	// Kind defaults to Task. In a Pipeline, other kinds create a CustomRun.
	Kind string `json:"kind,omitempty"`
	// APIVersion defaults to tekton.dev/v1.
	APIVersion string `json:"apiVersion,omitempty"`

	ResolverRef `json:",inline"`
}

// Ref refers to a StepAction either by name or through a resolver.
type Ref struct {
	// Name selects a StepAction in the run's namespace.
	Name string `json:"name,omitempty"`

	ResolverRef `json:",inline"`
}
