package status

import (
	"fmt"
	"strings"
	"testing"
	"unicode/utf8"

	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/reconcile/taskrun/internal/taskspec"
)

func parseRun(t *testing.T, spec string) *crds.TaskRun {
	t.Helper()
	run := &crds.TaskRun{}
	run.Name = "run"
	if err := yaml.UnmarshalStrict([]byte(spec), &run.Spec); err != nil {
		t.Fatalf("%s: %v", spec, err)
	}
	return run
}

func must[T any](value T, err error) T {
	check(err)
	return value
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}

// A validation error can quote user input of any length.
func TestConditionMessageIsTruncated(t *testing.T) {
	var script strings.Builder
	for i := range 5000 {
		fmt.Fprintf(&script, "$(steps.stäp%d.results.r) ", i)
	}
	_, refused := taskspec.Resolve(parseRun(t, "taskSpec: {steps: [{image: x, script: '"+script.String()+"'}]}"), nil, nil, taskspec.Config{})
	got := Failed(refused.Reason, refused.Message).Message
	if len(got) > maxConditionMessageBytes+20 || !utf8.ValidString(got) || !strings.Contains(got, "[$(steps.stäp0.results.r)") {
		t.Errorf("%d bytes: %.100s", len(got), got)
	}
}
