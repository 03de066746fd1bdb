package taskrun

import (
	"fmt"
	"testing"
)

func TestEnumsAreChecked(t *testing.T) {
	const task = "taskSpec: {params: [{name: p, %s}], steps: [{image: x, script: x}]}\n"
	flag := Config{ParamEnum: true}
	for _, c := range []struct {
		param, given string
		config       Config
		want         string
	}{
		{"enum: [a, b]", "params: [{name: p, value: a}]", flag, ""},
		{"enum: [a, b], default: b", "", flag, ""},
		{"enum: [a, b]", "params: [{name: p, value: c}]", flag, "InvalidParamValue: param `p` value: c is not in the enum list"},
		{"enum: [a, b]", "params: [{name: p, value: ''}]", flag, ""}, // as in Tekton
		{"enum: [a, b], default: c", "params: [{name: p, value: a}]", flag, `TaskRunValidationFailed: spec.taskSpec.params[0].enum: Invalid value: the default is not in the enum: add it, or choose another default`},
		{"enum: [a, b, a]", "params: [{name: p, value: a}]", flag, `TaskRunValidationFailed: spec.taskSpec.params[0].enum[2]: Invalid value: "a": duplicate enum value: remove one of them`},
		{"enum: [a], type: array", "params: [{name: p, value: [a]}]", flag, `TaskRunValidationFailed: spec.taskSpec.params[0].enum: Forbidden: enum requires type string but the param has type array: remove enum`},
		{"enum: [a]", "params: [{name: p, value: a}]", Config{}, `TaskRunValidationFailed: spec.taskSpec.params[0].enum: Forbidden: enum is disabled: set enable-param-enum to "true" in the feature-flags ConfigMap, or remove enum`},
	} {
		_, refused := resolve(parseRun(t, fmt.Sprintf(task, c.param)+c.given), nil, nil, c.config)
		if got := refusalText(refused); got != c.want {
			t.Errorf("%s, %s:\n got %s\nwant %s", c.param, c.given, got, c.want)
		}
	}
}

func refusalText(r *refusal) string {
	if r == nil {
		return ""
	}
	return r.Error()
}
