package rerunplan

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/api/graph"
)

// This file holds the part of Verify that concerns the files in the source run's own PVCs.

// Each line of crds.StatusWrites has the name of a PVC, a space and one of these words. The entrypoint writes them too.
const (
	Unchanged = "unchanged"
	Changed   = "changed" // followed by a path
	Unknown   = "unknown" // followed by the reason
)

// An ownClaim is a PVC that was created for the source run, or for a run that it continued.
type ownClaim struct {
	*metav1.PartialObjectMetadata

	workspace string
	uploaded  bool // "millrace run" created and filled it; otherwise it comes from a volumeClaimTemplate
}

func (v *verifier) ownClaims() (claims []ownClaim) {
	uploads := strings.Split(v.source.Annotations[crds.AnnotationLocalSource], ",")
	for _, b := range v.source.Spec.Workspaces {
		claim := v.Claims[b.Name]
		if claim == nil {
			continue
		}
		// Anyone can write the annotation, but only "millrace run" gives a named PVC to a run.
		ownedByRun := slices.ContainsFunc(claim.OwnerReferences, func(o metav1.OwnerReference) bool { return o.Kind == crds.KindPipelineRun })
		uploaded := b.PersistentVolumeClaim != nil && slices.Contains(uploads, b.Name) && ownedByRun
		if uploaded || b.VolumeClaimTemplate != nil {
			claims = append(claims, ownClaim{PartialObjectMetadata: claim, workspace: b.Name, uploaded: uploaded})
		}
	}
	return claims
}

func (v *verifier) isOwnClaim(vol volume) bool {
	return slices.ContainsFunc(v.ownClaims(), func(c ownClaim) bool { return vol.isClaim(c.Name) })
}

// viewsOf is like execution.views, for a task without a child run.
func (c ownClaim) viewsOf(t *graph.Node) []volume {
	if mayUseWorkspace(t.PipelineTask, c.workspace) {
		return []volume{{unknown: true}}
	}
	return nil
}

func (v *verifier) reusedTasksUse(c ownClaim) bool {
	inherited := v.source.Status.Annotations[crds.StatusClaimOf+c.workspace] != ""
	return slices.ContainsFunc(v.executions, func(e execution) bool {
		if e.verified {
			return inherited
		}
		return e.reused && len(e.views(c)) > 0
	})
}

// useByAnotherRun names a run that could write to the PVC after the source run.
func (v *verifier) useByAnotherRun(c ownClaim) string {
	const format = "the later PipelineRun %q has used the PVC of the workspace %q"
	owners := c.OwnerReferences
	for _, later := range owners[slices.IndexFunc(owners, func(o metav1.OwnerReference) bool { return o.UID == v.source.UID })+1:] {
		if later.Kind == crds.KindPipelineRun && later.UID != v.Run.UID {
			return fmt.Sprintf(format, later.Name, c.workspace)
		}
	}
	name, uid, _ := strings.Cut(c.Annotations[crds.AnnotationLastRun], "/") // unlike an owner reference, it outlives that run
	switch other := c.Annotations[crds.AnnotationMountedBy]; {
	case c.uploaded: // later uploads reuse the PVC, so its annotations may be older than the source run
		return ""
	case other != "":
		return fmt.Sprintf("TaskRun %.63q of another run has mounted the PVC %q", other, c.Name)
	case uid != "" && uid != string(v.source.UID) && uid != string(v.Run.UID):
		return fmt.Sprintf(format, name, c.workspace)
	default:
		return ""
	}
}

// leftovers describes a change that a task which is not reused may have made to the PVC.
func (v *verifier) leftovers(c ownClaim) string {
	for _, e := range v.executions {
		if e.reused {
			continue
		}
		if change := e.describeChange(c); change != "" {
			return change
		}
	}
	return ""
}

// earlyFiles describes a change of a reused task that a remaining task would find, although in a full run it would start without it.
func (v *verifier) earlyFiles(c ownClaim) string {
	for _, step := range v.plan.Steps[:len(v.graph.Order)] { // a finally task always starts last
		if step.Action != Run && step.Action != Repeat {
			continue
		}
		i, _ := v.graph.Find(step.Task)
		t := &v.graph.Nodes[i]
		views, start := v.viewsAndStart(t, c)
		before := v.ancestors(t, map[*graph.Node]bool{})
		for _, e := range v.executions {
			inTime := before[e.task] || !e.end.IsZero() && e.end.Before(start)
			if !e.reused || e.verified || inTime {
				continue
			}
			visible := slices.ContainsFunc(e.views(c), func(written volume) bool { return slices.ContainsFunc(views, written.overlaps) })
			switch change := e.describeChange(c); {
			case !visible || change == "":
			case e.task == t:
				return "the combinations of a matrix do not wait for each other, and " + change
			default:
				return fmt.Sprintf("task %q does not wait for task %q, and %s", t.Name, e.task.Name, change)
			}
		}
	}
	return ""
}

// viewsAndStart returns what a remaining task sees of a PVC, and when it started in the source run.
// If it did not start, the time is that of the first failure, which kept it from starting.
func (v *verifier) viewsAndStart(t *graph.Node, c ownClaim) (views []volume, start time.Time) {
	var starts, failures []time.Time
	for _, e := range v.executions {
		if !e.reused && e.task == t {
			views, starts = append(views, e.views(c)...), append(starts, e.start)
		} else if !e.reused && !e.task.Final {
			failures = append(failures, e.end)
		}
	}
	if len(starts) == 0 {
		return c.viewsOf(t), slices.MinFunc(append(failures, timeOf(v.source.Status.CompletionTime)), time.Time.Compare)
	}
	return views, slices.MinFunc(starts, time.Time.Compare)
}

// ancestors adds to found the tasks that t depends on, directly or not.
func (v *verifier) ancestors(t *graph.Node, found map[*graph.Node]bool) map[*graph.Node]bool {
	for _, i := range t.Needs {
		if n := &v.graph.Nodes[i]; !found[n] {
			found[n] = true
			v.ancestors(n, found)
		}
	}
	return found
}

// describeChange says how e may have changed a PVC. It returns "" only if e is known to have left the PVC as it was.
func (e execution) describeChange(c ownClaim) string {
	if !slices.ContainsFunc(e.views(c), func(v volume) bool { return !v.readOnly }) {
		return ""
	}
	word, detail := Unknown, e.name+" did not report its changes"
	switch {
	case e.deleted:
		return fmt.Sprintf("%s has been deleted, and may have changed the workspace %q", e.name, c.workspace)
	case e.taskRun != nil && e.taskRun.IsDone():
		word, detail = reportedWrites(e.taskRun, c.Name, detail)
	}
	switch word {
	case Unchanged:
		return ""
	case Changed:
		return fmt.Sprintf("%.120q in the workspace %q changed while task %q ran", detail, c.workspace, e.task.Name)
	default:
		return fmt.Sprintf("task %q may have changed the workspace %q: %.200s; if the task only reads, declare its workspace readOnly",
			e.task.Name, c.workspace, detail)
	}
}

// reportedWrites returns the first line about a PVC, of any attempt, that is not Unchanged. A missing line counts as Unknown.
func reportedWrites(run *crds.TaskRun, claim, ifMissing string) (word, detail string) {
	for _, attempt := range attemptsOf(run) {
		word = ""
		for line := range strings.SplitSeq(attempt.Annotations[crds.StatusWrites], "\n") {
			if report, ok := strings.CutPrefix(line, claim+" "); ok && (word == "" || word == Unchanged) {
				word, detail, _ = strings.Cut(report, " ")
			}
		}
		if word != Unchanged {
			return word, cmp.Or(detail, ifMissing)
		}
	}
	return Unchanged, ""
}
