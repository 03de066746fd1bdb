package crds

import (
	"testing"

	"k8s.io/apimachinery/pkg/util/json" // case-sensitive, like the decoder that the informer cache uses
)

func TestWorkspaceUsageAcceptsLowercaseMountPath(t *testing.T) {
	var task Task
	must(t, json.Unmarshal([]byte(`{"spec":{"steps":[{"workspaces":[{"name":"w","mountpath":"/w"}]}]}}`), &task))
	if got := task.Spec.Steps[0].Workspaces[0]; got != (WorkspaceUsage{Name: "w", MountPath: "/w"}) {
		t.Errorf("the step's workspace is %+v, want only the name w and the mount path /w", got)
	}
}
