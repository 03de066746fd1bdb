package validation

import (
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/crds/graph"
	"millrace/crds/reference"
)

// validateContextVariables reports unknown $(context.*) variables. As in Tekton, they are errors
// only in the params and matrix of the last task in the list. Elsewhere they are warnings.
func (r *validationReport) validateContextVariables(tasks []crds.PipelineTask, fldPath *field.Path) {
	known := pipelineContextVariables()
	for i := range tasks {
		graph.Texts(&tasks[i], fldPath.Index(i), func(text graph.Text) {
			if text.Place == graph.Steps || text.Place == graph.Spec || text.Place == graph.DisplayName || !strings.Contains(text.Text, "$(context.") {
				return
			}
			tektonChecks := i == len(tasks)-1 && (text.Place == graph.Params || text.Place == graph.Matrix)
			reference.Each(text.Text, func(name string) {
				for scope, names := range known {
					if v, ok := reference.Of(scope, name); ok && !slices.Contains(names, v.Name) {
						r.addUnknownContextVariable(tektonChecks, scope, name, names, text.At)
					}
				}
			})
		})
	}
}

func (r *validationReport) addUnknownContextVariable(asError bool, scope, name string, validNames []string, fldPath *field.Path) {
	const format = "unknown variable $(%s), %s has only %s: correct the name"
	if asError {
		r.addInvalidf(fldPath, "$("+name+")", format, name, scope, strings.Join(validNames, ", "))
		return
	}
	r.warnf(fldPath, format, name, scope, strings.Join(validNames, ", "))
}
