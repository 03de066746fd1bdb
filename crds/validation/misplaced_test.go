package validation_test

import (
	"fmt"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/crds/validation"
)

func TestAnnotationWithAWrongPrefixOrInAWrongPlaceGetsAWarning(t *testing.T) {
	const typo = "did you mean millrace.dev/mask-secrets?"
	for metadata, want := range map[string]struct{ task, action string }{
		`annotations: {millrace.dev/mask-secrets: "true"}`: {"", "has no effect on a StepAction"},
		`labels: {millrace.dev/mask-secrets: "true"}`:      {"has no effect as a label", "has no effect as a label"},
		`annotations: {millrace.io/mask-secrets: "true"}`:  {task: typo},
		`annotations: {milrace.dev/mask-secret: "true"}`:   {task: typo},
		`annotations: {tekton.dev/mask-secrets: "true"}`:   {task: typo},
		`annotations: {mask-secrets: "true"}`:              {task: typo},
		`annotations: {example.com/mask-secrets: "true"}`:  {},
	} {
		task, action := crds.Task{Spec: crds.TaskSpec{Steps: []crds.Step{{Image: "i"}}}}, crds.StepAction{Spec: crds.StepActionSpec{Image: "i"}}
		if err := yaml.UnmarshalStrict([]byte(metadata), &task.ObjectMeta); err != nil {
			t.Fatal(err)
		}
		action.ObjectMeta = task.ObjectMeta
		for got, want := range map[string]string{
			"Task " + fmt.Sprint(validation.Task(&task, validation.Options{})):               want.task,
			"StepAction " + fmt.Sprint(validation.StepAction(&action, validation.Options{})): want.action,
		} {
			if !strings.Contains(got, want) || strings.HasSuffix(got, " [] []") != (want == "") {
				t.Errorf("%s: got %s, want %q", metadata, got, want)
			}
		}
	}
}
