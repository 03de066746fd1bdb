package workspace

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/engine/variables"
)

func TestWorkspaceVolumeNameDoesNotDependOnTheChildTaskRunUID(t *testing.T) {
	name := func(uid types.UID, stored *crds.TaskSpec) string {
		run := &crds.TaskRun{Spec: crds.TaskRunSpec{Workspaces: []crds.WorkspaceBinding{{Name: "w", EmptyDir: &corev1.EmptyDirVolumeSource{}}}}}
		run.Name, run.UID, run.Status.TaskSpec = "child", uid, stored
		run.OwnerReferences = []metav1.OwnerReference{{Kind: crds.KindPipelineRun, UID: "parent", Controller: new(true)}}
		w, err := Bind(run, nil, variables.New(), Config{})
		if err != nil {
			t.Fatal(err)
		}
		return w.Volumes()[0].Name
	}
	mounting := func(volume string) *crds.TaskSpec {
		return &crds.TaskSpec{Steps: []crds.Step{{VolumeMounts: []corev1.VolumeMount{{Name: volume}}}}}
	}
	predicted := name(variables.Pending, nil)
	if first, retry := name("uid", nil), name("uid", mounting(predicted)); first != predicted || retry != predicted {
		t.Errorf("the volume is %s in the first attempt and %s in a retry, want %s", first, retry, predicted)
	}
	old := volumeName("uid", "w")
	if got := name("uid", mounting(old)); got != old {
		t.Errorf("a run that an older release started gets volume %s, want %s", got, old)
	}
}
