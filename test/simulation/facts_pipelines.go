package simulation

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

// A PipelineRun tracks a PipelineRun object, its expected outcome and its children.
type PipelineRun struct {
	Run

	Parent   *PipelineRun // nil unless the run is nested
	Children map[types.UID]*Child

	quotaRejections []quotaRejection

	runVisibility
}

// A Child is a TaskRun, CustomRun or nested PipelineRun that a PipelineRun created.
type Child struct {
	Key  types.NamespacedName
	Task string // name of the pipeline task
	Done bool   // completed or deleted
	Late bool   // its create request was in flight when the PipelineRun completed

	childVisibility
	childHistory
}

// childCounts counts the child runs of each task, except those that were deleted before the controller could observe them.
func (p *PipelineRun) childCounts() map[string]int {
	made := map[string]int{}
	for _, c := range p.Children {
		if !c.forgotten {
			made[c.Task]++
		}
	}
	return made
}

// parent returns the PipelineRun that owns a run, or nil.
func (f *Facts) parent(run *apiserver.Object) *PipelineRun {
	if owner := metav1.GetControllerOf(run); owner != nil && owner.Kind == "PipelineRun" {
		return f.PipelineRuns[owner.UID]
	}
	return nil
}

func (f *Facts) seePipelineRun(e apiserver.Exchange) {
	done := isDone[crds.PipelineRun]
	if e.Before == nil {
		run := &PipelineRun{Run: newRun(e), Parent: f.parent(e.After), Children: map[types.UID]*Child{},
			runVisibility: runVisibility{shownTo: map[string]bool{}}}
		if run.Parent != nil {
			run.Expect = Expect{Controls: run.Parent.Expect.Controls.inherited()} // discard the expected outcome copied from the parent
		}
		f.PipelineRuns[e.After.GetUID()] = run
	} else if run := f.PipelineRuns[e.Before.GetUID()]; run != nil {
		if isController(e.Actor) && e.After != nil && run.Completed.IsZero() && done(e.After) {
			f.forgetUnseenBy(run, e.Actor)
		}
		run.see(e, done)
		run.remember()
		run.writtenBy(e.Actor)
	}
	f.seeChild(e, done)
}

// seeChild tracks the children of PipelineRuns. It reads the task label only at creation, because faults may remove labels.
func (f *Facts) seeChild(e apiserver.Exchange, done func(*apiserver.Object) bool) {
	if e.Before == nil {
		if p := f.parent(e.After); p != nil {
			p.writtenBy(e.Actor)
			p.shownTo[e.Actor] = true
			late := !p.Completed.IsZero() && e.Sent.Before(p.Completed)
			f.forgetUnseenBy(p, e.Actor)
			p.Children[e.After.GetUID()] = &Child{
				Key: e.Key, Late: late, Task: e.After.GetLabels()["tekton.dev/pipelineTask"],
				childVisibility: childVisibility{by: e.Actor, responseLost: e.Lost, unlisted: e.Lost}, childHistory: childHistory{created: e.At},
			}
		}
		return
	}
	over := e.After == nil || done(e.After)
	for _, p := range f.PipelineRuns {
		if c := p.Children[e.Before.GetUID()]; c != nil {
			if over && !c.Done {
				p.childEnded(c, e)
			}
			c.Done = c.Done || over
			c.noticed = c.noticed || e.After != nil
			c.record(e)
			if e.After == nil {
				f.childDeleted(p, c)
			}
		}
	}
}

// isDisturbed reports whether a fault or user action may have changed the outcome of a PipelineRun or of any run below it.
func (f *Facts) isDisturbed(p *PipelineRun) bool {
	troubled := len(p.Disturbances) > 0
	for uid := range p.Children {
		if within := f.PipelineRuns[uid]; within != nil {
			troubled = troubled || within.Deleted || f.isDisturbed(within)
			continue
		}
		child := f.leafRun(uid)
		troubled = troubled || child.Deleted || len(child.Disturbances) > 0
	}
	return troubled
}

// allowanceOf returns how long a PipelineRun may take: its steps, one pod start per child, and delays from node faults.
func (f *Facts) allowanceOf(p *PipelineRun) time.Duration {
	own := p.Expect.Work
	for _, n := range p.Expect.Runs {
		own += time.Duration(n) * startOfPod
	}
	for uid := range p.Children {
		if within := f.PipelineRuns[uid]; within != nil {
			own += time.Duration(len(within.Children))*startOfPod + f.allowanceOf(within)
			continue
		}
		own += f.leafRun(uid).lostTime()
	}
	return own
}
