package validation_test

import (
	"fmt"

	"millrace/crds"
	"millrace/internal/api/validation"
)

// Substituting a parameter into a script produces a warning. Referencing an undeclared parameter is an error.
func Example() {
	task := crds.Task{Spec: crds.TaskSpec{
		Params: crds.ParamSpecs{{Name: "branch"}},
		Steps: []crds.Step{
			{Image: "busybox", Script: "git checkout $(params.branch)"},
			{Image: "busybox", Args: []string{"$(params.brunch)"}},
		},
	}}
	errs, warnings := validation.Task(&task, validation.Options{})
	fmt.Println(errs.ToAggregate())
	fmt.Println(len(warnings), "warning")
	// Output:
	// spec.steps[1].args[0]: Invalid value: $(params.brunch): non-existent variable: declare it in params, or correct the name
	// 1 warning
}
