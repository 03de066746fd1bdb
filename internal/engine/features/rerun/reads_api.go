package rerun

import (
	"context"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/base/notes"
	"millrace/internal/engine/pipelinerun/planner"
	"millrace/internal/engine/pipelinerun/runinfo"
	"millrace/internal/engine/rerunplan"
	"millrace/internal/engine/resolution"
	"millrace/internal/engine/taskrun"
	taskplanner "millrace/internal/engine/taskrun/planner"
	"millrace/internal/formats/objectstate"
	"millrace/internal/formats/origin"
)

// This file records in crds.StatusReads what a child run reads. The status write that precedes its pod or its children stores the record.

// newReads is the note of a reconcile that may create a child's pod. It holds the versions that the reconcile has read.
type newReads struct{ rerunplan.Reads }

func expectReads(_ context.Context, p *taskrun.Pass) error {
	if !p.DryRun && origin.Parent(crds.KindTaskRun, p.Run) != nil {
		p.Notes.Put(&newReads{})
	}
	return nil
}

// readsOf returns what a run has read so far. An object keeps its first version, so that a change between two attempts counts too.
func readsOf(pl *taskplanner.Planner, note *newReads) rerunplan.Reads {
	stored, _ := rerunplan.StoredReads(pl.Run.Status.Annotations)
	observed := rerunplan.Reads{}
	if pl.Task != nil {
		addDefinition(observed, crds.KindTask, pl.Task, pl.TaskLookup)
	}
	for _, lookup := range pl.StepActions {
		if lookup.Action != nil {
			addDefinition(observed, crds.KindStepAction, lookup.Action, lookup.Outcome)
		}
	}
	var logins []string
	for _, c := range pl.Credentials {
		logins = append(logins, c.Flags...)
	}
	if pl.Config.Pod.DisableCredentials {
		observed[rerunplan.LoginsOf(pl.Run)] = rerunplan.Unchecked
	} else if len(logins) > 0 {
		observed[rerunplan.LoginsOf(pl.Run)] = objectstate.LoginsDigest(logins)
	}
	return collect.Merged(collect.Merged(observed, note.Reads), stored)
}

func addDefinition(reads rerunplan.Reads, kind string, definition metav1.Object, lookup resolution.Outcome) {
	if doc := lookup.Document; doc != nil {
		reads[kind+"/"+rerunplan.RemoteName(doc.Ref)] = objectstate.DocumentDigest(doc.Raw)
	} else {
		reads[kind+"/"+definition.GetName()] = objectstate.DefinitionDigest(definition)
	}
}

// recordNestedPipeline stores which version of its Pipeline a nested run executes.
func recordNestedPipeline(p *planner.Planner, started *crds.PipelineRun) {
	if p.Pipeline != nil && runinfo.IsNested(p.Run) && runinfo.PipelineRef(p.Run) != nil {
		reads := rerunplan.Reads{}
		addDefinition(reads, crds.KindPipeline, p.Pipeline, p.Lookup)
		started.Status.Annotations = collect.Merged(started.Status.Annotations, reads.Record())
	}
}

func recordReads(pl *taskplanner.Planner, s *crds.TaskRunStatus) (taskplanner.Plan, bool) {
	if note := notes.Get[*newReads](pl.Notes); note != nil {
		if reads := readsOf(pl, note); len(reads) > 0 {
			s.Annotations = collect.Merged(s.Annotations, reads.Record())
		}
	}
	return taskplanner.Plan{}, false
}

// readBeforePod replaces a plan that would create a pod whose ConfigMaps and Secrets are not all recorded.
func readBeforePod(pl *taskplanner.Planner, p taskplanner.Plan) taskplanner.Plan {
	note := notes.Get[*newReads](pl.Notes)
	if note == nil || pl.Built == nil {
		return p
	}
	objects := rerunplan.ObjectsOf(pl.Run, &pl.Built.Pod.Spec)
	if len(objects) > 0 {
		known := readsOf(pl, note)
		objects = slices.DeleteFunc(objects, func(object string) bool { _, ok := known[object]; return ok })
	}
	if len(objects) == 0 {
		return p
	}
	pl.Built = nil
	return taskplanner.Plan{Why: "a rerun must know what the pod reads", Actions: []taskplanner.Action{readVersions(objects)}}
}

// readVersions reads objects by their keys in rerunplan.Reads.
type readVersions []string

func (a readVersions) String() string { return "read " + strings.Join(a, ", ") }

func (a readVersions) Perform(ctx context.Context, p *taskrun.Pass) (replan bool, err error) {
	read := rerunplan.Reads{}
	for _, object := range a {
		kind, name, _ := strings.Cut(object, "/")
		if read[object], err = readVersion(ctx, p.API.Core(), p.Run.Namespace, kind, name); err != nil {
			return false, err
		}
	}
	p.Notes.Put(&newReads{collect.Merged(notes.Get[*newReads](p.Notes).Reads, read)})
	return true, nil
}

func readVersion(ctx context.Context, client rest.Interface, namespace, kind, name string) (string, error) {
	state, err := objectstate.Read(ctx, client, namespace, kind, name)
	if apierrors.IsForbidden(err) {
		return rerunplan.Unreadable, nil
	}
	return state.Digest, err
}
