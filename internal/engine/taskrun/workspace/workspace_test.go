package workspace

import (
	"fmt"
	"path"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/validation"
)

// A hash collision would silently merge two workspaces into one volume. These inputs collide with a five-digit hash.
func TestVolumeNamesOfWorkspacesDiffer(t *testing.T) {
	seen := map[string]bool{}
	for run := range 100 {
		for workspace := range 100 {
			seen[volumeName(fmt.Sprint("run", run), fmt.Sprint("workspace", workspace))] = true
		}
	}
	if len(seen) != 100*100 {
		t.Errorf("%d names", len(seen))
	}
}

// FuzzWorkspaces checks that a valid workspace keeps its subPath and is never mounted over a directory that the entrypoint needs.
func FuzzWorkspaces(f *testing.F) {
	for _, at := range []string{"", "/src", "/tekton/run/0", "/workspace/../tekton/./bin", "tekton/scripts",
		"//tekton//steps/x", "/tekton/home", "/tekton/runs", "/", "."} {
		f.Add(at, "here", at)
		f.Add("/src", "../x", at)
	}
	f.Fuzz(func(t *testing.T, mountPath, subPath, own string) {
		spec := &crds.TaskSpec{Workspaces: []crds.WorkspaceDeclaration{{Name: "w", MountPath: mountPath}}}
		step := crds.Step{Image: "x", Script: "x", Workspaces: []crds.WorkspaceUsage{{Name: "w", MountPath: own}}}
		spec.Steps = []crds.Step{step}
		if len(validation.ResolvedTask(spec, field.NewPath("spec"), validation.Options{})) > 0 {
			return
		}
		w := Set{volumeSeed: "u", Declared: spec.Workspaces,
			bindings: []crds.WorkspaceBinding{{Name: "w", SubPath: subPath, EmptyDir: &corev1.EmptyDirVolumeSource{}}}}
		mounts := w.Mounts(spec, step.Workspaces)
		if len(mounts) != 1 || mounts[0].SubPath != subPath {
			t.Fatalf("%+v", mounts)
		}
		at := path.Clean("/" + mounts[0].MountPath)
		for _, dir := range []string{"/tekton/bin", "/tekton/run/0", "/tekton/steps/x", "/tekton/scripts", "/tekton/termination"} {
			if at == dir || strings.HasPrefix(at, dir+"/") {
				t.Errorf("mounted at %q", mounts[0].MountPath)
			}
		}
	})
}
