package crds

// ParamSpec declares a parameter.
type ParamSpec struct {
	// Name has letters, digits, _, - and dots, and starts with a letter or _. An object parameter's
	// name has no dots.
	Name string `json:"name"`
	// Type is string, array or object. If unset, it is inferred from the default value, or else is
	// string.
	// +kubebuilder:validation:Enum="";string;array;object
	Type ParamType `json:"type,omitempty"`
	// Description documents the parameter.
	Description string `json:"description,omitempty"`
	// Properties declares an object's keys.
	Properties map[string]PropertySpec `json:"properties,omitempty"`
	// Default is the value used if none is passed. Without it, the parameter is required.
	Default *ParamValue `json:"default,omitempty"`
	// Enum lists the allowed values. It requires enable-param-enum.
	Enum []string `json:"enum,omitempty"`
}

// ParamSpecs is an ordered list of parameter declarations.
type ParamSpecs []ParamSpec

// PropertySpec declares an object key.
type PropertySpec struct {
	// Type must be string.
	// +kubebuilder:validation:Enum="";string
	Type ParamType `json:"type,omitempty"`
}

// Param sets a parameter.
type Param struct {
	// Name is the parameter's name.
	Name string `json:"name"`
	// Value is a string, or an array or object of strings.
	Value ParamValue `json:"value"`
}

// Params is an ordered list of parameter values.
type Params []Param
