package simulation

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/testing/simulation/apiserver"
)

// A PipelineRun is one, what is expected of it, and the runs that were made for it.
type PipelineRun struct {
	Run

	Parent   *PipelineRun // the one that it was made for; nil for a user's
	Children map[types.UID]*Child

	quotaRejections []quotaRejection

	watched
}

// A Child is a TaskRun or CustomRun of a PipelineRun, or a PipelineRun within it.
type Child struct {
	Key  types.NamespacedName
	Task string // of the pipeline
	Done bool   // it has ended, or is gone
	Late bool   // it was on its way to the server when the PipelineRun ended

	making
	childHistory
}

// made counts a PipelineRun's runs by task, but for those of which nobody knows any more.
func (p *PipelineRun) made() map[string]int {
	made := map[string]int{}
	for _, c := range p.Children {
		if !c.forgotten {
			made[c.Task]++
		}
	}
	return made
}

// parent is the PipelineRun that a run was made for, or nil.
func (f *Facts) parent(run *apiserver.Object) *PipelineRun {
	if owner := metav1.GetControllerOf(run); owner != nil && owner.Kind == "PipelineRun" {
		return f.PipelineRuns[owner.UID]
	}
	return nil
}

// seePipelineRun follows the PipelineRuns.
func (f *Facts) seePipelineRun(e apiserver.Exchange) {
	done := isDone[crds.PipelineRun]
	if e.Before == nil {
		run := &PipelineRun{Run: newRun(e), Parent: f.parent(e.After), Children: map[types.UID]*Child{}, watched: watched{shownTo: map[string]bool{}}}
		if run.Parent != nil {
			run.Expect = Expect{Controls: run.Parent.Expect.Controls.inherited()} // what its annotations tell is of the one around it, which has handed them down
		}
		f.PipelineRuns[e.After.GetUID()] = run
	} else if run := f.PipelineRuns[e.Before.GetUID()]; run != nil {
		if program(e.Actor) && e.After != nil && run.Completed.IsZero() && done(e.After) {
			f.forgetUnseenBy(run, e.Actor)
		}
		run.see(e, done)
		run.remember()
		run.follows(e.Actor)
	}
	f.seeChild(e, done)
}

// seeChild follows the runs of PipelineRuns. What their label said at first holds,
// whatever becomes of the label.
func (f *Facts) seeChild(e apiserver.Exchange, done func(*apiserver.Object) bool) {
	if e.Before == nil {
		if p := f.parent(e.After); p != nil {
			p.follows(e.Actor)
			p.shownTo[e.Actor] = true
			late := !p.Completed.IsZero() && e.Sent.Before(p.Completed)
			f.forgetUnseenBy(p, e.Actor)
			p.Children[e.After.GetUID()] = &Child{
				Key: e.Key, Late: late, Task: e.After.GetLabels()["tekton.dev/pipelineTask"],
				making: making{by: e.Actor, unheard: e.Lost}, childHistory: childHistory{created: e.At},
			}
		}
		return
	}
	over := e.After == nil || done(e.After)
	for _, p := range f.PipelineRuns {
		if c := p.Children[e.Before.GetUID()]; c != nil {
			if over && !c.Done {
				p.fails(c, e)
			}
			c.Done = c.Done || over
			c.noticed = c.noticed || e.After != nil
			c.record(e)
			if e.After == nil {
				f.forgets(p, c)
			}
		}
	}
}

// troubled tells whether anything happened to a PipelineRun or its runs besides their
// work.
func (f *Facts) troubled(p *PipelineRun) bool {
	troubled := len(p.Disturbances) > 0
	for uid := range p.Children {
		if within := f.PipelineRuns[uid]; within != nil {
			troubled = troubled || within.Deleted || f.troubled(within)
			continue
		}
		child := f.leafRun(uid)
		troubled = troubled || child.Deleted || len(child.Disturbances) > 0
	}
	return troubled
}

// allowanceOf is the own time of a PipelineRun: its work, and the starts of its
// containers, one task after the other, with what was lost with nodes.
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
