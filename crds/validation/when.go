package validation

import (
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/crds/expression"
)

// maxExpressions limits a task's CEL expressions, which every reconcile may evaluate.
const maxExpressions = 25

// maxCELBytes limits the CEL that admission compiles per object, at up to 4µs per byte.
// The rest is checked at run time.
const maxCELBytes = 16 << 10

func (r *report) validateWhen(conditions crds.WhenExpressions, fldPath *field.Path) {
	expressions := 0
	for i, w := range conditions {
		if w.CEL != "" {
			if expressions++; expressions == maxExpressions+1 {
				r.willFail(fldPath.Index(i).Child("cel"), field.OmitValueType{}, "more than %d CEL expressions: combine some with &&", maxExpressions)
			}
			r.validateCEL(w, fldPath.Index(i))
			continue
		}
		if w.Operator != crds.WhenIn && w.Operator != crds.WhenNotIn {
			unsupported(r, fldPath.Index(i).Child("operator"), w.Operator, []crds.WhenOperator{crds.WhenIn, crds.WhenNotIn})
		}
		if len(w.Values) == 0 {
			r.required(fldPath.Index(i).Child("values"), "specify the values to compare the input with")
		}
	}
}

func (r *report) validateCEL(w crds.WhenExpression, fldPath *field.Path) {
	switch {
	case !r.CEL:
		r.forbidden(fldPath.Child("cel"), "CEL is disabled: set enable-cel-in-whenexpression to \"true\" in the feature-flags ConfigMap, or use input, operator and values")
	case w.Input != "" || w.Operator != "" || len(w.Values) > 0:
		r.forbidden(fldPath.Child("cel"), "cel cannot be combined with input, operator or values: use only one form")
	case r.resolved:
		return
	case r.celBytes+len(w.CEL) > maxCELBytes:
		r.warn(fldPath.Child("cel"), "not validated until the run starts: the object has more than %d KiB of CEL", maxCELBytes>>10)
	default:
		r.celBytes += len(w.CEL)
		if err := expression.Check(w.CEL); err != nil {
			r.invalid(fldPath.Child("cel"), field.OmitValueType{}, "invalid CEL expression, %v: correct it, and quote variables as in '$(params.x)' == 'y'", err)
		}
	}
}
