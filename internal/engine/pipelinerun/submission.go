package pipelinerun

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/engine/pipelinerun/dag"
	"millrace/internal/engine/pipelinerun/planner"
	"millrace/internal/engine/pipelinerun/runinfo"
	"millrace/internal/engine/runclient"
)

// A child can run and be deleted before status.childReferences lists it. Tools expect a listed child to exist, so the status first
// names the child in crds.StatusChildrenSubmitted. A submitted child that is missing counts as deleted, unless a fact rules that out:
//   - This process wrote the submission, and the API server has accepted no such child from it since.
//   - The API server's history shows no such child. It reaches back a few minutes, which covers a restart.

// A submission is one line of crds.StatusChildrenSubmitted.
type submission struct {
	dag.ChildID

	task  string
	stamp string // tells this submission from another leader's
	since string // a resourceVersion of the child's kind from before the create
}

type submissions map[dag.ChildID]submission

func submissionsOf(run *crds.PipelineRun) submissions {
	all := submissions{}
	for line := range strings.Lines(run.Status.Annotations[crds.StatusChildrenSubmitted]) {
		if words := strings.Split(strings.TrimSpace(line), ","); len(words) == 5 {
			id := dag.ChildID{Kind: words[0], Name: words[1]}
			all[id] = submission{ChildID: id, task: words[2], stamp: words[3], since: words[4]}
		}
	}
	return all
}

func (all submissions) sorted() []submission {
	return slices.SortedFunc(maps.Values(all), func(a, b submission) int { return dag.CompareNames(a.Kind+a.Name, b.Kind+b.Name) })
}

// storedIn returns a copy of annotations with these submissions.
func (all submissions) storedIn(annotations map[string]string) map[string]string {
	if len(all) == 0 {
		return collect.Without(annotations, crds.StatusChildrenSubmitted)
	}
	lines := collect.Map(all.sorted(), func(s submission) string {
		return strings.Join([]string{s.Kind, s.Name, s.task, s.stamp, s.since}, ",")
	})
	return collect.Merged(annotations, map[string]string{crds.StatusChildrenSubmitted: strings.Join(lines, "\n")})
}

func (all submissions) dropListed(refs []crds.ChildStatusReference) {
	for i := len(refs) - 1; i >= 0 && len(all) > 0; i-- { // new children are listed last
		delete(all, dag.ChildID{Kind: refs[i].Kind, Name: refs[i].Name})
	}
}

func (all submissions) dropExisting(children []*dag.Child) {
	for i := 0; i < len(children) && len(all) > 0; i++ {
		delete(all, children[i].ID())
	}
}

// plannedChild returns the child that an action creates.
func plannedChild(action planner.Action) (_ dag.Child, ok bool) {
	switch a := action.(type) {
	case planner.CreateTaskRun:
		return summarizeTaskRun(a.Run), true
	case planner.CreateCustomRun:
		return summarizeCustomRun(a.Run), true
	case planner.CreatePipelineRun:
		return summarizePipelineRun(a.Run), true
	default:
		return dag.Child{}, false
	}
}

// nextSubmissions returns what a write of status must name as submitted: the children that the plan has yet to create, and those
// that may exist although status does not list them. No create has used the submissions in unused.
func (p *Pass) nextSubmissions(status *crds.PipelineRunStatus) (all, unused submissions) {
	if status.CompletionTime != nil {
		return nil, submissions{}
	}
	all, unused = submissionsOf(p.Run), submissions{}
	p.unused.dropExisting(p.Children)
	maps.DeleteFunc(all, func(id dag.ChildID, s submission) bool { return p.unused[id] == s })

	stamp, tasks := strconv.FormatInt(time.Now().UnixNano(), 36), map[string]bool{}
	add := func(c *dag.Child) (added bool) {
		if _, exists := all[c.ID()]; exists {
			return false
		}
		all[c.ID()] = submission{ChildID: c.ID(), task: c.PipelineTask, stamp: stamp, since: p.r.parts.Caches.versionOf(c.Kind)}
		return true
	}
	for _, action := range p.remaining {
		c, ok := plannedChild(action)
		if s, kept := p.unused[c.ID()]; kept {
			all[c.ID()], unused[c.ID()] = s, s
		} else if ok && add(&c) {
			unused[c.ID()], tasks[c.PipelineTask] = all[c.ID()], true
		}
	}
	for _, c := range p.Index.UnlistedChildren() { // Tekton or an earlier release may have created part of a matrix
		if tasks[c.PipelineTask] {
			add(c)
		}
	}
	all.dropListed(status.ChildReferences)
	return all, unused
}

// missingSubmissions returns the submitted children that the observation lacks, and that may have been created.
func (p *Pass) missingSubmissions() submissions {
	if p.Run.IsDone() || p.Run.DeletionTimestamp != nil {
		clear(p.unused)
		return nil
	}
	missing := submissionsOf(p.Run)
	missing.dropListed(p.Run.Status.ChildReferences)
	missing.dropExisting(p.Children)
	maps.DeleteFunc(p.unused, func(id dag.ChildID, s submission) bool { return missing[id] != s })
	maps.DeleteFunc(missing, func(id dag.ChildID, s submission) bool { return p.unused[id] == s })
	return missing
}

// observeSubmissions finds out what became of the missing children. A child that is gone counts as failed.
func (p *Pass) observeSubmissions(ctx context.Context) error {
	histories := map[[2]string]childHistory{}
	for _, s := range p.missingSubmissions().sorted() {
		if !p.Gone[s.Name] {
			history, read := histories[[2]string{s.Kind, s.since}]
			if runinfo.IsUntraced(p.Run, s.Name) {
				history = childHistory{} // the run has acted on this child's failure, so that verdict stands
			} else if !read {
				var err error
				if history, err = p.readChildHistory(ctx, s); err != nil {
					return err
				}
				histories[[2]string{s.Kind, s.since}] = history
			}
			if history.complete && !history.names[s.Name] {
				p.unused[s.ChildID] = s
				continue
			}
			if err := p.readChild(ctx, s.Kind, s.Name); err != nil {
				return err
			}
			if p.Gone[s.Name] && !history.complete {
				p.Untraced = append(p.Untraced, s.Name)
			}
		}
		if p.Gone[s.Name] {
			deleted := dag.Child{Kind: s.Kind, Name: s.Name, PipelineTask: s.task, Status: corev1.ConditionFalse, Reason: string(crds.TaskRunReasonFailed)}
			p.Children, p.Results[s.Name] = append(p.Children, &deleted), nil
		}
	}
	return nil
}

// A childHistory has the names of the run's children of one kind that have changed since a submission.
type childHistory struct {
	complete bool
	names    map[string]bool
}

func (p *Pass) readChildHistory(ctx context.Context, s submission) (childHistory, error) {
	changes, err := p.API.ChildHistory(ctx, s.Kind, p.Key, s.since)
	if errors.Is(err, runclient.ErrNoHistory) || err != nil && p.Run.IsCancelled() {
		return childHistory{}, nil
	}
	if err != nil {
		return childHistory{}, fmt.Errorf("read the history of the missing %s: %w", s.Kind, err)
	}
	history := childHistory{complete: true, names: map[string]bool{}}
	for _, change := range changes {
		if metav1.IsControlledBy(change.Object, p.Run) {
			history.names[change.Object.Name] = true
		}
	}
	return history, nil
}
