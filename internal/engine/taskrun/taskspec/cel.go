package taskspec

import (
	"slices"
	"strconv"

	"millrace/crds"
	"millrace/internal/api/expression"
	"millrace/internal/engine/taskrun/failure"
	"millrace/internal/engine/variables"
	"millrace/internal/formats/layout"
)

// maxCELExpressions limits the number of CEL expressions in a task, to bound evaluation time.
const maxCELExpressions = 25

// ForAttempt returns the task for the current attempt. It substitutes the retry count, and
// evaluates the CEL expressions that do not depend on step results.
func ForAttempt(run *crds.TaskRun, spec *crds.TaskSpec) (*crds.TaskSpec, *failure.Error) {
	var err error
	if run.Spec.Retries > 0 {
		if spec, err = variables.Apply(variables.AttemptNumber(strconv.Itoa(layout.Attempt(run))), spec); err != nil {
			return nil, failure.Invalid("%v", err)
		}
	}
	out := *spec
	out.Steps = slices.Clone(spec.Steps)
	for i, step := range out.Steps {
		if out.Steps[i].When, err = evaluateWhenCEL(step.When); err != nil {
			return nil, failure.Invalid("step %q: when.cel: %v", layout.StepName(step, i), err)
		}
	}
	return &out, nil
}

// evaluateWhenCEL evaluates the CEL expressions that use no step result, and replaces each with an
// input/operator/values expression that has the same outcome.
func evaluateWhenCEL(when crds.WhenExpressions) (crds.WhenExpressions, error) {
	evaluated := slices.Clone(when)
	for i, w := range when {
		if w.CEL == "" || variables.RefersLater(w.CEL) {
			continue
		}
		matches, err := expression.Evaluate(variables.Split(w.CEL, []string{variables.LaterResult})[0].Text)
		if err != nil {
			return nil, err
		}
		evaluated[i] = crds.WhenExpression{Input: strconv.FormatBool(matches), Operator: crds.WhenIn, Values: []string{"true"}}
	}
	return evaluated, nil
}

// withoutCEL clears the CEL expressions, which variables.Apply would treat as ordinary strings.
func withoutCEL(when crds.WhenExpressions) crds.WhenExpressions {
	out := slices.Clone(when)
	for i := range out {
		out[i].CEL = ""
	}
	return out
}

func checkCEL(spec *crds.TaskSpec, c Config) *failure.Error {
	n := 0
	for i, step := range spec.Steps {
		for _, when := range step.When {
			if when.CEL != "" {
				n++
			}
			switch {
			case when.CEL == "":
			case n > maxCELExpressions:
				return failure.Invalid("step %q: the task has more than %d CEL expressions; combine some with &&", layout.StepName(step, i), maxCELExpressions)
			case !c.Validation.CEL:
				return failure.Invalid("step %q: feature flag enable-cel-in-whenexpression should be set to true to use CEL: %s in WhenExpression",
					layout.StepName(step, i), when.CEL)
			}
		}
	}
	return nil
}
