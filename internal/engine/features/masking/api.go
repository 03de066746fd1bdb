package masking

import (
	"context"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/engine/pipelinerun"
)

// addMarksResult adds marksResult to the results of a child that the PipelineRun has read.
func addMarksResult(_ context.Context, _ *pipelinerun.Pass, child metav1.Object, results []crds.TaskRunResult) ([]crds.TaskRunResult, error) {
	var marks string
	switch run := child.(type) {
	case *crds.TaskRun:
		marks = run.Status.Annotations[crds.AnnotationSecretMarks]
	case *crds.PipelineRun:
		marks = run.Status.Annotations[crds.AnnotationSecretMarks]
	}
	if marks == "" {
		return results, nil
	}
	return append(slices.Clip(results), crds.TaskRunResult{Name: marksResult, Value: crds.NewString(marks)}), nil
}
