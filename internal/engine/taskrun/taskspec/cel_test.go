package taskspec

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"millrace/crds"
	"millrace/internal/api/validation"
	"millrace/test/util/fixture"
)

// runWithCEL returns a run whose second step has the given CEL when expression. The params are named p0, p1 and so on.
func runWithCEL(t *testing.T, expression string, params ...string) *crds.TaskRun {
	t.Helper()
	run := fixture.TaskRun(t, "taskSpec: {steps: [{name: ask, image: x, script: x, results: [{name: r}]}, {name: go, image: x, script: x, when: [{}]}]}")
	run.Spec.TaskSpec.Steps[1].When[0].CEL = expression
	for i, value := range params {
		run.Spec.Params = append(run.Spec.Params, crds.Param{Name: fmt.Sprintf("p%d", i), Value: crds.NewString(value)})
	}
	fixture.ParamsFromResults(run)
	return run
}

// evaluateWhen returns the value of the run's CEL expression, or the error message.
func evaluateWhen(run *crds.TaskRun) string {
	spec, refused := Resolve(run, nil, nil, testConfig(validation.Options{CEL: true}))
	if refused == nil {
		spec, refused = ForAttempt(run, spec)
	}
	if refused != nil {
		return refused.Message
	}
	return spec.Steps[1].When[0].Input
}

func TestCELExpressionsAreEvaluated(t *testing.T) {
	for _, c := range []struct {
		expression string
		params     []string
		want       string
	}{
		{"'$(params.p0)' == 'main'", []string{"main"}, "true"},
		{"'$(params.p0)' == 'main'", []string{"dev"}, "false"},
		{"'$(params.p0)'.matches('^release-[0-9]+$')", []string{"release-12"}, "true"},
		{"'$(params.p0)' in ['a', '$(params.p1)']", []string{"b", "b"}, "true"},
		{"$(params.p0) > 3 && $(params.p1)", []string{"4", "true"}, "true"},
		{"'$(context.taskRun.name)'.size() == 3", nil, "true"},
		{"'$(HOME)' == '$' + '(HOME)'", nil, "true"},

		{"x", nil, `step "go": when.cel: at 1:1: undeclared reference to 'x'`},
		{"true &&", nil, `step "go": when.cel: at 1:8: Syntax error: mismatched input '<EOF>' expecting {'[', ` +
			`'{', '(', '.', '-', '!', 'true', 'false', 'null', NUM_FLOAT, NUM_INT, NUM_UINT, STRING, BYTES, IDENTIFIER}`},
		{"'a'", nil, `step "go": when.cel: the expression has type string: it must evaluate to true or false`},
		{"1/0 == 1", nil, `step "go": when.cel: division by zero`},
		{"'$(params.p9)' == ''", nil, "false"},
		{"'$(steps.ask.results.r)' == 'x'", nil, ""}, // an expression that uses a step result is evaluated in the pod
		{"$(params.p0) == 'main'", []string{"main"},
			`step "go": when.cel: $(params.p0) is unquoted and its value is not a number, true or false: put it in quotes`},
	} {
		if got := evaluateWhen(runWithCEL(t, c.expression, c.params...)); got != c.want {
			t.Errorf("%s with %q:\n got %s\nwant %s", c.expression, c.params, got, c.want)
		}
	}
}

// A param value that contains quotes or operators must not inject code into the CEL expression.
func TestParamValuesInCELAreLiteral(t *testing.T) {
	values := []string{
		`' == '' || '' == '`, `" == "" || "" == "`, `\`, `\'`, `''' || true || '''`, "a\nb", "a\r", "// x", `$(params.p1)`,
		`$(steps.ask.results.r)`, `$(context.task.retry-count)`, "$$(context.task.retry-count)", "ü", "\u2028", `\u0041`, "",
	}
	for _, value := range values {
		for _, quote := range []string{`'`, `"`, `'''`, `"""`, "b'", `r"`, "R'", "br'"} {
			end := strings.TrimLeft(quote, "brR")
			expression := fmt.Sprintf("%s$(params.p0)%s == %s$(params.p1)%s // '", quote, end, quote, end)
			for other, want := range map[string]string{value: "true", value + "x": "false"} {
				for retries := range 2 {
					run := runWithCEL(t, expression, value, other)
					run.Spec.Retries = retries
					got := evaluateWhen(run)
					raw := strings.ContainsAny(quote, "rR") && strings.ContainsAny(value, "'\"\r\n")
					if got != want && !(raw && strings.Contains(got, "is in a raw string")) {
						t.Errorf("%s with %q and %q: %s", expression, value, other, got)
					}
				}
			}
		}
	}
	for _, hostile := range []string{"1 || true", "true\n|| true", "'' == ''", ""} {
		if got := evaluateWhen(runWithCEL(t, "false && $(params.p0) == 1 // $(params.p0)", hostile)); !strings.Contains(got, "is unquoted") {
			t.Errorf("%q: %s", hostile, got)
		}
	}
	if got := evaluateWhen(runWithCEL(t, `'\$(params.p0)' == ''`, "'")); !strings.Contains(got, "follows a backslash: remove the backslash") {
		t.Error(got)
	}
}

func TestCELExpressionCountAndLengthAreLimited(t *testing.T) {
	run := runWithCEL(t, "true")
	step := &run.Spec.TaskSpec.Steps[1]
	step.When = slices.Repeat(step.When, maxCELExpressions+1)
	if got := evaluateWhen(run); got != `step "go": the task has more than 25 CEL expressions; combine some with &&` {
		t.Error(got)
	}
	run = runWithCEL(t, "'"+strings.Repeat("$(params.p0)", 1000)+"' == ''", strings.Repeat("x", 10_000))
	if got := evaluateWhen(run); len(got) > 200 {
		t.Errorf("%.200s", got)
	}
}

func TestCELRequiresFeatureFlag(t *testing.T) {
	_, refused := Resolve(runWithCEL(t, "true"), nil, nil, testConfig(validation.Options{}))
	if got := errorText(refused); got != `TaskRunValidationFailed: step "go": `+
		`feature flag enable-cel-in-whenexpression should be set to true to use CEL: true in WhenExpression` {
		t.Error(got)
	}
	run := runWithCEL(t, "true")
	run.Spec.TaskSpec.Steps[1].When[0].Input = "x"
	_, refused = Resolve(run, nil, nil, testConfig(validation.Options{CEL: true}))
	if got := errorText(refused); got != `TaskRunValidationFailed: spec.taskSpec.steps[1].when[0].cel: Forbidden: cel cannot be combined with input, `+
		`operator or values: use only one form` {
		t.Error(got)
	}
}
