package validation

import (
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/expression"
)

// maxCELExpressions limits a task's CEL expressions, which every reconcile may evaluate.
const maxCELExpressions = 25

// maxCELBytes limits the CEL source that the webhook compiles per object. Compiling takes up to 4µs
// per byte. Expressions beyond the limit are checked at run time.
const maxCELBytes = 16 << 10

func (r *validationReport) validateWhen(conditions crds.WhenExpressions, fldPath *field.Path) {
	expressions := 0
	for i, w := range conditions {
		if w.CEL != "" {
			if expressions++; expressions == maxCELExpressions+1 {
				r.warnRunWillFailf(fldPath.Index(i).Child("cel"), field.OmitValueType{},
					"more than %d CEL expressions: combine some with &&", maxCELExpressions)
			}
			r.validateCEL(w, fldPath.Index(i))
			continue
		}
		if w.Operator != crds.WhenIn && w.Operator != crds.WhenNotIn {
			addUnsupportedValue(r, fldPath.Index(i).Child("operator"), w.Operator, []crds.WhenOperator{crds.WhenIn, crds.WhenNotIn})
		}
		if len(w.Values) == 0 {
			r.addRequiredf(fldPath.Index(i).Child("values"), "specify the values to compare the input with")
		}
	}
}

func (r *validationReport) validateCEL(w crds.WhenExpression, fldPath *field.Path) {
	switch {
	case !r.CEL:
		r.addForbiddenf(fldPath.Child("cel"),
			"CEL is disabled: set enable-cel-in-whenexpression to \"true\" in the feature-flags ConfigMap, or use input, operator and values")
	case w.Input != "" || w.Operator != "" || len(w.Values) > 0:
		r.addForbiddenf(fldPath.Child("cel"), "cel cannot be combined with input, operator or values: use only one form")
	case r.variablesSubstituted:
		return
	case r.compiledCELBytes+len(w.CEL) > maxCELBytes:
		r.warnf(fldPath.Child("cel"), "not validated until the run starts: the object has more than %d KiB of CEL", maxCELBytes>>10)
	default:
		r.compiledCELBytes += len(w.CEL)
		if err := expression.Check(w.CEL); err != nil {
			r.addInvalidf(fldPath.Child("cel"), field.OmitValueType{},
				"invalid CEL expression, %v: correct it, and quote variables as in '$(params.x)' == 'y'", err)
		}
	}
}
