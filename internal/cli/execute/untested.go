package execute

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"path"
	"path/filepath"
	"reflect"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/crds/defaulting"
	"millrace/internal/base/pure"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/definitions"
	"millrace/internal/cli/lint"
	"millrace/internal/cli/runspec"
	"millrace/internal/cli/worktree"
	"millrace/reconcile/call"
)

// checkLocalFiles warns about the user's changes that no step has checked. It also returns the paths of the changes in each workspace,
// and what to call the files in the last line.
func (e *execution) checkLocalFiles(ctx context.Context, runs []runspec.Run) (changed map[string][]string, subject string, warnings []string) {
	changed, subject = map[string][]string{}, "Your files"
	sent, _ := e.uploader.Sent()
	isOwn := func(file string) bool {
		return e.isDownloaded != nil && e.isDownloaded(file) || worktree.IsOwnOutput(file, e.run.GetName())
	}
	for _, s := range e.plan.Uploads {
		names := s.Changed(ctx, sent[s.Root])
		if len(e.plan.External) > 0 {
			warnings = append(warnings, e.differingCopies(ctx, s.TektonFiles(sent[s.Root], names), runs)...)
		}
		for _, name := range names {
			subject = "Your latest changes"
			if worktree.IsManifest(name) && len(changed[s.Workspace]) <= worktree.MaxEdits { // more files cause a warning anyway
				warnings = append(warnings, untestedDefinitions(filepath.Join(s.Dir, name), s.Versions(ctx, name), runs, e.unusedIn(s, name))...)
			}
			if !s.IsDefinition(name) && !isOwn(filepath.Join(s.Root, name)) {
				changed[s.Workspace] = append(changed[s.Workspace], path.Join(s.Into, name))
			}
		}
		if n := len(changed[s.Workspace]); n > worktree.MaxEdits {
			warnings = append(warnings, fmt.Sprintf("the steps checked only %d of your %d changed files in %s", worktree.MaxEdits, n, s.Dir))
		}
		saved, err := s.SavedSince(sent[s.Root], e.plan.ReadAt)
		if saved = slices.DeleteFunc(saved, isOwn); err != nil {
			warnings = append(warnings, "cannot tell whether a file has changed during the run: "+err.Error())
		} else if len(saved) > 0 {
			names := pure.Map(saved, func(file string) string { return strings.TrimPrefix(file, s.Root+"/") })
			warnings = append(warnings, pure.List(names)+" changed after the upload, so the run did not test that; run it again")
		}
	}
	return changed, subject, warnings
}

// unusedIn returns the objects of a file that the command has read, and has not put in the run.
func (e *execution) unusedIn(s worktree.Source, name string) []*lint.Object {
	return slices.DeleteFunc(slices.Clone(e.plan.Unused), func(o *lint.Object) bool { return !worktree.SameFile(o.File(), filepath.Join(s.Root, name)) })
}

// untestedDefinitions warns if a changed file defines something that one of the runs took from the cluster or a resolver, or if the user has
// edited one of its unused objects. The file's earlier versions count too, because the user may have deleted or renamed a definition.
func untestedDefinitions(file string, versions []string, runs []runspec.Run, unused []*lint.Object) (warnings []string) {
	latest := map[string]*lint.Object{}
	for _, text := range slices.DeleteFunc(versions, func(text string) bool { return !strings.Contains(text, crds.Group) }) {
		in, err := lint.Load([]string{"-"}, strings.NewReader(text), lint.Config{KeepUnparsed: true, IsPlaceholder: func(string) bool { return true }})
		if err != nil {
			return []string{fmt.Sprintf("cannot tell what %s defines: %v", file, err)}
		}
		for _, o := range in.Objects {
			name := definitions.Describe(o)
			switch latest[name] = cmp.Or(latest[name], o); {
			case slices.ContainsFunc(runs, func(run runspec.Run) bool { return mayReferTo(run, o) }):
				return []string{fmt.Sprintf("%s has your changes to %s, but the run may have used a copy from the cluster or a resolver; "+
					"refer to it by name, and keep it in the directory of your Pipeline", file, name)}
			case !pure.Same(o.Typed, latest[name].Typed) && slices.Contains(pure.Map(unused, definitions.Describe), name):
				warnings = []string{fmt.Sprintf("%s has your changes to %s, which this run does not use", file, name)}
			}
		}
	}
	return warnings
}

// differingCopies warns if files define something that one of the runs took from the cluster, unless one of them has the cluster's spec.
func (e *execution) differingCopies(ctx context.Context, files []string, runs []runspec.Run) (warnings []string) {
	local, err := lint.Load(files, nil, lint.Config{})
	if err != nil {
		return []string{"cannot compare your definitions with the cluster's: " + err.Error()}
	}
	for _, o := range local.Objects {
		if o.Typed == nil || o.Name == "" || !slices.ContainsFunc(runs, func(run runspec.Run) bool { return mayReferTo(run, o) }) {
			continue
		}
		stored := reflect.New(reflect.TypeOf(o.Typed).Elem()).Interface()
		raw, err := cluster.Read[json.RawMessage](ctx, e.client.Object(o.Kind, e.plan.NamespaceOf(o), o.Name))
		isStored := func(other *lint.Object) bool {
			return other.Name == o.Name && pure.Same(specOf(other.Typed), specOf(stored))
		}
		if err = cmp.Or(err, json.Unmarshal(*raw, stored)); err == nil && !slices.ContainsFunc(local.Objects, isStored) {
			err = errors.New("they differ; apply the file, or refer to it by name and keep it in the directory of your Pipeline")
		}
		if call.UnlessGone(err) != nil {
			warnings = append(warnings, fmt.Sprintf("the run may have used the cluster's %s instead of %s: %v", definitions.Describe(o), o.File(), err))
		}
	}
	return warnings
}

// specOf adds the defaults to a definition, as admission does, and returns its spec.
func specOf(definition any) any {
	switch o := definition.(type) {
	case *crds.Task:
		defaulting.Defaults{}.Task(o)
	case *crds.Pipeline:
		defaulting.Defaults{}.Pipeline(o)
	case *crds.StepAction:
		defaulting.Defaults{}.StepAction(o)
	}
	fields, _ := runspec.Tree(definition).(map[string]any)
	return fields["spec"]
}

// mayReferTo relies on the labels in which the controller names a resolved definition. A StepAction has none.
func mayReferTo(run runspec.Run, o *lint.Object) bool {
	task, ok := run.(*crds.TaskRun)
	switch pipeline, _ := run.(*crds.PipelineRun); {
	case !ok:
		return o.Kind == crds.KindPipeline && pipeline.Spec.PipelineRef != nil && pipeline.Labels[crds.LabelPipeline] == o.Name
	case task.Spec.TaskRef != nil:
		return o.Kind == crds.KindTask && task.Labels[crds.LabelTask] == o.Name || o.Kind == crds.KindStepAction && task.Spec.TaskRef.Resolver != "hub"
	default:
		return o.Kind == crds.KindStepAction && task.Spec.TaskSpec != nil && slices.ContainsFunc(task.Spec.TaskSpec.Steps, func(s crds.Step) bool {
			return s.Ref != nil && (s.Ref.Name == o.Name || s.Ref.Resolver != "")
		})
	}
}
