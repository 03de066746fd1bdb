package resolution

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
)

func TestInvalidMaskingAnnotationOfADefinitionTurnsMaskingOn(t *testing.T) {
	for _, c := range []struct{ onTask, onRun, want string }{{"yes", "", "true"}, {"true", "", "true"}, {"false", "", "false"}, {"yes", "false", ""}} {
		task, run := &crds.Task{}, &metav1.ObjectMeta{}
		metav1.SetMetaDataAnnotation(&task.ObjectMeta, crds.AnnotationMaskSecrets, c.onTask)
		if c.onRun != "" {
			metav1.SetMetaDataAnnotation(run, crds.AnnotationMaskSecrets, c.onRun)
		}
		if _, inherited := Inherited(task, run); inherited[crds.AnnotationMaskSecrets] != c.want {
			t.Errorf("with %q on the Task and %q on the run, the run inherits %v, want %q", c.onTask, c.onRun, inherited, c.want)
		}
	}
}
