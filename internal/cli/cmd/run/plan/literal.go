package plan

import (
	"reflect"
	"regexp"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/engine/variables"
)

var notInParamName = regexp.MustCompile(`[^\w-]+`)

// addLiteralParam adds a pipeline param and returns its name. Any $(...) inside value stays plain text. Callers refer to the param
// instead of inlining value, so that the controller's own substitution rules for arrays, objects and CEL apply.
func addLiteralParam(run *crds.PipelineRunSpec, purpose string, value crds.ParamValue) string {
	param := crds.Param{Name: "millrace-" + notInParamName.ReplaceAllString(purpose, "-"), Value: value}
	if mentions(value, "$") {
		param.Value = variables.LiteralValue(value)
	}
	for _, existing := range run.Params {
		if reflect.DeepEqual(existing, param) {
			return param.Name
		}
	}
	for findParam(visibleParams(run.PipelineSpec.Params, run.Params), param.Name) != nil {
		param.Name += "-2"
	}
	run.Params = append(run.Params, param)
	run.PipelineSpec.Params = append(run.PipelineSpec.Params, visibleParams(nil, crds.Params{param})...)
	return param.Name
}

// sealLiterals removes from spec the markers with which variables.LiteralValue protects $(...) from expansion.
// It records their positions in an annotation, so that the controller can restore the markers.
func sealLiterals[T any](meta *metav1.ObjectMeta, spec *T) error {
	var scratch metav1.ObjectMeta
	sealed, err := variables.Seal(&scratch, *spec)
	if positions := scratch.Annotations[crds.AnnotationLiterals]; err == nil && len(positions) > len("{}") {
		*spec = sealed
		metav1.SetMetaDataAnnotation(meta, crds.AnnotationLiterals, positions)
	}
	return err
}
