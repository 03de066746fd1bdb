package pipelinerun

import (
	"slices"
	"strings"

	"millrace/crds"
	"millrace/crds/expression"
	"millrace/reconcile/variables"
)

// evaluate reports whether the task's when expressions hold, and returns them with
// the variables of v replaced.
func evaluate(v variables.Set, t *task) (holds bool, shown crds.WhenExpressions, r *refusal) {
	shown, err := expandWhen(v, t.When)
	if err != nil {
		return false, nil, celFailed(t, err)
	}
	holds = true
	for _, w := range shown {
		ok, err := allows(w)
		if err != nil {
			return false, nil, celFailed(t, err)
		}
		holds = holds && ok
	}
	return holds, shown, nil
}

func celFailed(t *task, err error) *refusal {
	return refused(crds.PipelineRunReasonCELEvaluationFailed, "error evaluating CEL of pipeline task %q: %v", t.Name, err)
}

// expandWhen replaces the variables of when expressions. An array becomes several
// values, or JSON if it is the input. In CEL, a value never becomes code.
func expandWhen(v variables.Set, when crds.WhenExpressions) (out crds.WhenExpressions, err error) {
	for _, w := range when {
		one := crds.WhenExpression{Input: asText(v.Param(crds.NewString(w.Input))), Operator: w.Operator}
		for _, value := range w.Values {
			one.Values = append(one.Values, v.Elements(value)...)
		}
		if one.CEL, err = v.Expression(w.CEL); err != nil {
			return nil, err
		}
		out = append(out, one)
	}
	return out, nil
}

func allows(w crds.WhenExpression) (bool, error) {
	if w.CEL != "" {
		return expression.Evaluate(w.CEL)
	}
	return slices.Contains(w.Values, w.Input) == strings.EqualFold(string(w.Operator), string(crds.WhenIn)), nil
}
