package runspec

import (
	"cmp"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/engine/rerunplan"
	"millrace/internal/formats/secretmarks"
)

// ChildName returns the name that every command uses for a child run of parent: its pipeline task, or its combination if that task has a matrix.
// Secrets are hidden. If parent is nested, the caller puts the name of parent and a slash in front.
func ChildName(parent *crds.PipelineRun, child metav1.Object) string {
	task := cmp.Or(child.GetLabels()[crds.LabelPipelineTask], child.GetName())
	if values := Combination(parent, child); len(values) > 0 {
		return CombinationName(task, values)
	}
	return task
}

// Combination returns the matrix params of a child run of parent, with secrets hidden. It is empty if the child's task has no matrix.
func Combination(parent *crds.PipelineRun, child metav1.Object) map[string]string {
	var params crds.Params
	switch child := child.(type) {
	case *crds.TaskRun:
		params = child.Spec.Params
	case *crds.PipelineRun:
		params = child.Spec.Params
	case *crds.CustomRun:
		params = child.Spec.Params
	}
	name := child.GetLabels()[crds.LabelPipelineTask]
	for _, task := range Tasks(cmp.Or(parent.Status.PipelineSpec, parent.Spec.PipelineSpec, &crds.PipelineSpec{})) {
		if task.Name != name {
			continue
		}
		values, secrets := rerunplan.MatrixValues(task.Matrix, params), secretmarks.Parse(child.GetAnnotations()[crds.AnnotationSecretMarks])
		for param, value := range values {
			values[param] = secrets.Hide(value)
		}
		return values
	}
	return nil
}

// IsRun reports whether an owner is a PipelineRun or a TaskRun.
func IsRun(owner metav1.OwnerReference) bool {
	return owner.Kind == crds.KindPipelineRun || owner.Kind == crds.KindTaskRun
}
