package simulation

import (
	"encoding/json"
	"slices"
	"strconv"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
	"millrace/test/simulation/schedule"
)

// filesWorkspace names the workspace that is added to pipelines when Plan.Registry is set.
const filesWorkspace = "files"

// A user is the API client that creates a workload's objects. If Plan.Registry is set, the user makes each run pass its workspaces through an OCI registry, and
// also turns on the reserve-largest-step annotation for about half of the runs.
type user struct {
	apiserver.Actor

	seed     schedule.Seed
	registry bool
}

func (u user) Create(resource string, object any) (*apiserver.Object, error) {
	if !u.registry {
		return u.Actor.Create(resource, object)
	}
	switch run := object.(type) {
	case *crds.TaskRun:
		run = clone(run)
		u.annotate(&run.ObjectMeta)
		object = run
	case *crds.PipelineRun:
		run = clone(run)
		u.annotate(&run.ObjectMeta)
		isCopy := slices.ContainsFunc(run.Spec.Workspaces, func(b crds.WorkspaceBinding) bool { return b.Name == filesWorkspace })
		if run.Spec.PipelineSpec != nil && !isCopy {
			u.bindFiles(run.Spec.PipelineSpec)
			run.Spec.Workspaces = append(run.Spec.Workspaces, crds.WorkspaceBinding{Name: filesWorkspace, VolumeClaimTemplate: minimalPVC()})
		}
		object = run
	}
	return u.Actor.Create(resource, object)
}

func clone[T any](object *T) *T {
	copied := new(T)
	if err := json.Unmarshal([]byte(text(object)), copied); err != nil {
		panic(err) // the text was just encoded from the same type
	}
	return copied
}

func (u user) annotate(run *metav1.ObjectMeta) {
	metav1.SetMetaDataAnnotation(run, crds.AnnotationWorkspaceRepository, "registry.example/workspaces")
	metav1.SetMetaDataAnnotation(run, crds.AnnotationReserveLargestStep, strconv.FormatBool(u.seed.Happens(0.5, "reserve", run.Name)))
}

// bindFiles adds filesWorkspace to a random 70% of the embedded tasks. The choice depends only on the seed and the task's name, so a rerun gets the same spec.
func (u user) bindFiles(spec *crds.PipelineSpec) {
	spec.Workspaces = append(spec.Workspaces, crds.PipelineWorkspaceDeclaration{Name: filesWorkspace})
	for _, tasks := range [][]crds.PipelineTask{spec.Tasks, spec.Finally} {
		for i, t := range tasks {
			switch {
			case t.PipelineSpec != nil:
				u.bindFiles(t.PipelineSpec)
			case t.TaskSpec != nil && len(t.TaskSpec.Steps) > 0 && u.seed.Happens(0.7, "files", t.Name):
				t.TaskSpec.Workspaces = append(t.TaskSpec.Workspaces, crds.WorkspaceDeclaration{Name: filesWorkspace})
			default:
				continue
			}
			tasks[i].Workspaces = append(tasks[i].Workspaces, crds.WorkspacePipelineTaskBinding{Name: filesWorkspace})
		}
	}
}
