package validation

import (
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/crds/expression"
)

// maxExpressions is how many conditions in CEL a task can have: each takes its time,
// whenever the task is looked at.
const maxExpressions = 25

// maxCompiled is how many bytes of CEL are checked in one object: the worst of them take
// four microseconds each. Of what is more a run finds out.
const maxCompiled = 16 << 10

// when looks at the conditions of a step or of a pipeline's task.
func (r *report) when(conditions crds.WhenExpressions, at *field.Path) {
	expressions := 0
	for i, w := range conditions {
		if w.CEL != "" {
			if expressions++; expressions == maxExpressions+1 {
				r.fails(at.Index(i).Child("cel"), field.OmitValueType{}, "more than %d CEL expressions: combine some with &&", maxExpressions)
			}
			r.cel(w, at.Index(i))
			continue
		}
		if w.Operator != crds.WhenIn && w.Operator != crds.WhenNotIn {
			unsupported(r, at.Index(i).Child("operator"), w.Operator, []crds.WhenOperator{crds.WhenIn, crds.WhenNotIn})
		}
		if len(w.Values) == 0 {
			r.required(at.Index(i).Child("values"), "specify the values to compare the input with")
		}
	}
}

func (r *report) cel(w crds.WhenExpression, at *field.Path) {
	switch {
	case !r.CEL:
		r.forbidden(at.Child("cel"), "CEL is disabled: set enable-cel-in-whenexpression to \"true\" in the feature-flags ConfigMap, or use input, operator and values")
	case w.Input != "" || w.Operator != "" || len(w.Values) > 0:
		r.forbidden(at.Child("cel"), "cel cannot be combined with input, operator or values: use only one form")
	case r.resolved:
		return
	case r.compiled+len(w.CEL) > maxCompiled:
		r.warn(at.Child("cel"), "not validated until the run starts: the object has more than %d KiB of CEL", maxCompiled>>10)
	default:
		r.compiled += len(w.CEL)
		if err := expression.Check(w.CEL); err != nil {
			r.invalid(at.Child("cel"), field.OmitValueType{}, "invalid CEL expression, %v: correct it, and quote variables as in '$(params.x)' == 'y'", err)
		}
	}
}
