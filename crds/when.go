package crds

// WhenOperator compares the input of a WhenExpression with its values.
type WhenOperator string

const (
	WhenIn    WhenOperator = "in"
	WhenNotIn WhenOperator = "notin"
)

// WhenExpression tests whether input is in a list of values, or evaluates CEL.
type WhenExpression struct {
	// Input is the string to test. It may use variables.
	Input string `json:"input,omitempty"`
	// Operator is "in" or "notin".
	// +kubebuilder:validation:Enum="";in;notin
	Operator WhenOperator `json:"operator,omitempty"`
	// Values are compared with input. $(params.NAME[*]) expands an array.
	Values []string `json:"values,omitempty"`
	// CEL is an expression to use instead of input, operator and values. It requires
	// enable-cel-in-whenexpression.
	CEL string `json:"cel,omitempty"`
}

// WhenExpressions is true if every expression in it is true. An empty list is true.
type WhenExpressions []WhenExpression
