package webhook

import (
	"fmt"
	"maps"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/api/validation"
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
		{template, "r.example/$(context.namespace)/ci", "", "r.example/team/ci"},
		{crds.WorkspaceBinding{Name: "w", EmptyDir: &corev1.EmptyDirVolumeSource{}}, setting, "", ""},
	} {
		run := &crds.PipelineRun{Spec: crds.PipelineRunSpec{Workspaces: []crds.WorkspaceBinding{test.binding}}}
		run.Namespace, run.Annotations = "team", map[string]string{crds.AnnotationDefaultRepository: "r.example/copied"}
		defaultWorkspaceRepository(test.setting, run)
		annotations := map[string]string{crds.AnnotationWorkspaceRepository: test.inherited}
		maps.Copy(annotations, run.Annotations) // a run's annotations override its Pipeline's
		if got, err := crds.RegistryWorkspacesOf(annotations, run.Spec.Workspaces); got.Repository != test.want || err != nil {
			t.Errorf("with the setting %q and the annotation %q: got %q (%v), want %q", test.setting, test.inherited, got.Repository, err, test.want)
		}
	}
}

func TestRunThatTektonDefaultsGetsTheDefaultRepository(t *testing.T) {
	const copied = `,"annotations":{"a":"b","millrace.dev/default-workspace-repository":"r.example/old"}`
	for _, test := range []struct{ setting, metadata, binding, want string }{
		{"r.example/$(context.namespace)", "", "volumeClaimTemplate", "map[millrace.dev/default-workspace-repository:r.example/team]"},
		{"r.example/new", copied, "volumeClaimTemplate", "map[a:b millrace.dev/default-workspace-repository:r.example/new]"},
		{"", copied, "volumeClaimTemplate", "map[a:b]"},
		{"r.example/new", "", "emptyDir", "map[]"},
	} {
		h := NewHandler(Config{Options: func() (o validation.Options) {
			o.Defaults.WorkspaceRepository = test.setting
			return o
		}})
		object := fmt.Sprintf(`{"metadata":{"namespace":"team"%s},"spec":{"workspaces":[{"name":"w",%q:{}}]}}`, test.metadata, test.binding)
		var run metav1.PartialObjectMetadata
		decode(t, apply(t, object, admit(t, h, pathChooseMillrace, review{object: object}).Patch), &run)
		if got := fmt.Sprint(run.Annotations); got != test.want || run.Labels[crds.LabelEngine] == "" {
			t.Errorf("%s with the setting %q: got %s and the labels %v, want %s", object, test.setting, got, run.Labels, test.want)
		}
	}
}
