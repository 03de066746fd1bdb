package reuse

import (
	"cmp"
	"context"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/internal/base/notes"
	"millrace/internal/base/pure"
	"millrace/internal/objectstate"
	"millrace/internal/origin"
	"millrace/reconcile/internal/taskrun"
	"millrace/reconcile/internal/taskrun/plan"
	"millrace/reconcile/internal/taskrun/taskspec"
	"millrace/reconcile/rerun"
)

// This file records in crds.StatusReads what a child TaskRun reads. The status write that precedes its pod stores the record.

// newReads is the note of a reconcile that may create a child's pod. It holds the versions that the reconcile has read.
type newReads struct{ rerun.Reads }

func expectReads(_ context.Context, p *taskrun.Pass) error {
	if !p.DryRun && p.API.Core != nil && origin.Parent(crds.KindTaskRun, p.Run) != nil {
		p.Notes.Put(&newReads{})
	}
	return nil
}

// readsOf returns what a run has read so far. An object keeps its first version, so that a change between two attempts counts too.
func readsOf(pl *plan.Planner, note *newReads) rerun.Reads {
	stored, _ := rerun.StoredReads(pl.Run.Status.Annotations)
	definitions := rerun.Reads{}
	if ref := pl.Run.Spec.TaskRef; pl.Task != nil && ref != nil && ref.Resolver == "" {
		definitions[crds.KindTask+"/"+pl.Task.Name] = objectstate.DefinitionDigest(pl.Task)
	}
	if len(pl.StepActions) > 0 {
		for _, name := range taskspec.ActionNames(taskspec.Written(pl.Run, pl.Task)) {
			if action := pl.StepActions[name].Action; action != nil {
				definitions[crds.KindStepAction+"/"+name] = objectstate.DefinitionDigest(action)
			}
		}
	}
	return pure.Merged(pure.Merged(definitions, note.Reads), stored)
}

func recordReads(pl *plan.Planner, s *crds.TaskRunStatus) (plan.Plan, bool) {
	if note := notes.Get[*newReads](pl.Notes); note != nil {
		if reads := readsOf(pl, note); len(reads) > 0 {
			s.Annotations = pure.Merged(s.Annotations, reads.Record())
		}
	}
	return plan.Plan{}, false
}

// readBeforePod replaces a plan that would create a pod whose ConfigMaps and Secrets are not all recorded.
func readBeforePod(pl *plan.Planner, p plan.Plan) plan.Plan {
	note := notes.Get[*newReads](pl.Notes)
	if note == nil || pl.Built == nil {
		return p
	}
	objects := rerun.ObjectsOf(pl.Run, &pl.Built.Pod.Spec)
	if len(pl.Credentials) > 0 { // the ServiceAccount decides which of them the pod has
		objects = append(objects, "ServiceAccount/"+cmp.Or(pl.Built.Pod.Spec.ServiceAccountName, "default"))
	}
	if len(objects) > 0 {
		known := readsOf(pl, note)
		objects = slices.DeleteFunc(objects, func(object string) bool { _, ok := known[object]; return ok })
	}
	if len(objects) == 0 {
		return p
	}
	pl.Built = nil
	return plan.Plan{Why: "a rerun must know what the pod reads", Actions: []plan.Action{readVersions(objects)}}
}

// readVersions reads objects by their keys in rerun.Reads.
type readVersions []string

func (a readVersions) String() string { return "read " + strings.Join(a, ", ") }

func (a readVersions) Perform(ctx context.Context, p *taskrun.Pass) (replan bool, err error) {
	read := rerun.Reads{}
	for _, object := range a {
		kind, name, _ := strings.Cut(object, "/")
		if read[object], err = readVersion(ctx, p.API.Core, p.Run.Namespace, kind, name); err != nil {
			return false, err
		}
	}
	p.Notes.Put(&newReads{pure.Merged(notes.Get[*newReads](p.Notes).Reads, read)})
	return true, nil
}

func readVersion(ctx context.Context, client rest.Interface, namespace, kind, name string) (string, error) {
	state, err := objectstate.Read(ctx, client, namespace, kind, name)
	if apierrors.IsForbidden(err) {
		return rerun.Unreadable, nil
	}
	return state.Digest, err
}
