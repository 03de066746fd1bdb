package rerunplan

import (
	"cmp"
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/graph"
)

// Facts is what [Verify] knows about the cluster. Read all of it from the API server, because a cache may be stale.
type Facts struct {
	Run   *crds.PipelineRun // the run that would reuse the tasks; it need not exist yet
	Child Getter
	// Claims holds the PVC of each workspace of the source run that has one, by the workspace's name.
	Claims map[string]*metav1.PartialObjectMetadata
	// Version returns the current version of an object in [Reads].
	Version     func(kind, name string) (string, error)
	PodTemplate *crds.PodTemplate // the cluster's default
}

// A Verdict says whether a rerun can safely reuse tasks, and what it then takes over from the source run; see [Verify].
type Verdict struct {
	// Obstacle says why every task must run again. If it is set, the other fields are empty.
	Obstacle string
	// Claims holds the PVCs from volumeClaimTemplates that the reused tasks have used, by workspace. The other workspaces get new PVCs.
	Claims map[string]*metav1.PartialObjectMetadata
	// Reads is what the reused tasks have read. The run stores it, because their TaskRuns may be deleted before the next rerun.
	Reads Reads
}

// Verify answers one question: if a run reuses the tasks in plan, will each remaining task find what it would find in a
// full run? It answers yes only if it can show all of this:
//
//  1. No other run can have changed the volumes of the reused tasks.
//  2. The PVCs of the reused tasks hold what those tasks left there. No failed, cancelled or finally task has changed them.
//  3. No remaining task finds changes that a reused task made beside it or after it.
//  4. The ConfigMaps, Secrets and definitions that the reused tasks read are unchanged, and so are their
//     ServiceAccounts, logins and pod templates.
//
// A full run cannot replace files that "millrace run" has uploaded. If those may have changed, the error is an [UploadError].
func Verify(source *crds.PipelineRun, plan Plan, facts Facts) (Verdict, error) {
	v := &verifier{Facts: facts, source: source, plan: plan}
	var problems []graph.Fault
	if v.graph, problems = graph.Draw(source.Status.PipelineSpec, field.NewPath("spec")); len(problems) > 0 {
		return Verdict{}, UnavailableError(problems[0].Detail + RerunAll)
	}
	var err error
	if v.executions, err = v.readExecutions(); err != nil {
		return Verdict{}, err
	}
	verdict, changedFiles := Verdict{Claims: map[string]*metav1.PartialObjectMetadata{}}, ""
	for _, claim := range v.ownClaims() {
		if !claim.uploaded && !v.reusedTasksUse(claim) {
			continue
		}
		change := cmp.Or(v.useByAnotherRun(claim), v.leftovers(claim), v.earlyFiles(claim))
		if change != "" && claim.uploaded {
			return Verdict{}, UploadError(change)
		} else if !claim.uploaded {
			changedFiles, verdict.Claims[claim.workspace] = cmp.Or(changedFiles, change), claim.PartialObjectMetadata
		}
	}
	if obstacle := cmp.Or(v.uncheckedSource(), v.sharedVolume(), changedFiles, v.reboundWorkspace(), v.otherPodSettings()); obstacle != "" {
		return Verdict{Obstacle: obstacle}, nil
	}
	reads, obstacle, err := v.checkReads()
	if obstacle != "" || err != nil {
		return Verdict{Obstacle: obstacle}, err
	}
	verdict.Reads = reads
	return verdict, nil
}

// An UploadError says how the uploaded files of a run may have changed.
type UploadError string

func (e UploadError) Error() string {
	return string(e) + "; use millrace run to upload your files again"
}

type verifier struct {
	Facts

	source     *crds.PipelineRun
	plan       Plan
	graph      *graph.Graph
	executions []execution
}

// uncheckedSource is an obstacle if the source run has itself reused tasks without this check, as releases before 0.8.0 did.
func (v *verifier) uncheckedSource() string {
	if _, checked := v.source.Status.Annotations[crds.StatusReads]; IsRerun(v.source) && !checked && len(v.plan.Reused) > 0 {
		return fmt.Sprintf("PipelineRun %q reused tasks without recording what they had read", v.source.Name)
	}
	return ""
}

// sharedVolume names a volume of a reused task whose content may have changed unnoticed.
func (v *verifier) sharedVolume() string {
	for _, e := range v.executions {
		if e.reused && e.deleted {
			return fmt.Sprintf("%s of task %q has been deleted, so its volumes are unknown", e.name, e.task.Name)
		}
		for _, vol := range e.volumes {
			switch {
			case !e.reused, vol.isPrivate(), v.isOwnClaim(vol):
			case vol.CSI != nil:
				return fmt.Sprintf("a CSI driver may have changed the files of task %q in %s; use a volumeClaimTemplate or a Secret",
					e.task.Name, vol.description)
			default:
				return fmt.Sprintf("other runs may have changed the files of task %q in %s; use a workspace with a volumeClaimTemplate",
					e.task.Name, vol.description)
			}
		}
	}
	return ""
}
