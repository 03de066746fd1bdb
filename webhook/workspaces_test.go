package webhook

import (
	"maps"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
)

func TestDefaultRepositoryAppliesOnlyToTemplatesWithoutAChoice(t *testing.T) {
	const setting, own = "r.example/default", "r.example/own"
	template := crds.WorkspaceBinding{Name: "w", VolumeClaimTemplate: &corev1.PersistentVolumeClaim{}}
	for _, test := range []struct {
		binding                  crds.WorkspaceBinding
		setting, inherited, want string
	}{
		{template, setting, "", setting},
		{template, setting, crds.NoWorkspaceRepository, ""},
		{template, setting, own, own},
		{template, "", "", ""},
		{crds.WorkspaceBinding{Name: "w", EmptyDir: &corev1.EmptyDirVolumeSource{}}, setting, "", ""},
	} {
		run := &crds.PipelineRun{Spec: crds.PipelineRunSpec{Workspaces: []crds.WorkspaceBinding{test.binding}}}
		run.Annotations = map[string]string{crds.AnnotationDefaultRepository: "r.example/copied"}
		defaultWorkspaceRepository(test.setting, run)
		annotations := map[string]string{crds.AnnotationWorkspaceRepository: test.inherited}
		maps.Copy(annotations, run.Annotations) // a run's annotations override its Pipeline's
		if got, err := crds.RegistryWorkspacesOf(annotations, run.Spec.Workspaces); got.Repository != test.want || err != nil {
			t.Errorf("with the setting %q and the annotation %q: got %q (%v), want %q", test.setting, test.inherited, got.Repository, err, test.want)
		}
	}
}
