package taskrun

import (
	"fmt"
	"slices"

	"millrace/crds"
	"millrace/crds/defaulting"
	"millrace/reconcile/variables"
)

// checkEnums holds a run to the only values that its task accepts for some of its
// parameters. Tekton has this behind a flag, and so has who relies on it; without it
// checkTask refuses the declaration.
func checkEnums(specs crds.ParamSpecs, given crds.Params, c Config) *refusal {
	values := variables.Values(nil, given)
	for _, spec := range specs {
		value := values[spec.Name]
		held := c.ParamEnum && len(spec.Enum) > 0 && defaulting.ParamType(spec) == crds.ParamTypeString
		if held && value.StringVal != "" && !slices.Contains(spec.Enum, value.StringVal) {
			return &refusal{crds.TaskRunReasonInvalidParamValue, fmt.Sprintf("param `%s` value: %s is not in the enum list", spec.Name, value.StringVal)}
		}
	}
	return nil
}
