package describe

import (
	"slices"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/formats/secretmarks"
)

// secretsOf returns the marks of the secrets that tasks have passed on in results.
func secretsOf(snap *snapshot) secretmarks.Set {
	var all []string
	for _, run := range append(slices.Clip(snap.pipelineRuns), snap.pipelineRun) {
		if run != nil {
			all = append(all, run.Annotations[crds.AnnotationSecretMarks], run.Status.Annotations[crds.AnnotationSecretMarks])
		}
	}
	for _, run := range append(slices.Clip(snap.taskRuns), snap.taskRun) {
		if run != nil {
			all = append(all, run.Annotations[crds.AnnotationSecretMarks], run.Status.Annotations[crds.AnnotationSecretMarks])
		}
	}
	return secretmarks.Parse(all...)
}

// hideSecrets hides them in the results of the tree, and in each text that can quote a result.
func (t *Task) hideSecrets(secrets secretmarks.Set) {
	t.Name, t.DisplayName, t.Message, t.Detail = secrets.Hide(t.Name), secrets.Hide(t.DisplayName), secrets.Hide(t.Message), secrets.Hide(t.Detail)
	t.results = slices.Clone(t.results)
	for i, result := range t.results {
		t.results[i].Value = withoutSecrets(result.Value, secrets)
	}
	if t.failure != nil {
		t.failure.Message = secrets.Hide(t.failure.Message)
	}
	for i, w := range t.warnings {
		t.warnings[i].Message = secrets.Hide(w.Message)
	}
	t.When = slices.Clone(t.When)
	for i, when := range t.When {
		t.When[i].Input, t.When[i].CEL, t.When[i].Values = secrets.Hide(when.Input), secrets.Hide(when.CEL), collect.Map(when.Values, secrets.Hide)
	}
	for name, value := range t.Matrix {
		t.Matrix[name] = secrets.Hide(value)
	}
	for _, child := range t.Tasks {
		child.hideSecrets(secrets)
	}
}

func withoutSecrets(value crds.ParamValue, secrets secretmarks.Set) crds.ParamValue {
	value.StringVal = secrets.Hide(value.StringVal)
	value.ArrayVal = collect.Map(value.ArrayVal, secrets.Hide)
	value.ObjectVal = collect.Merged(value.ObjectVal, nil)
	for key, text := range value.ObjectVal {
		value.ObjectVal[key] = secrets.Hide(text)
	}
	return value
}
