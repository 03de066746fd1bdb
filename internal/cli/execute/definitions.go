package execute

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/crds/defaulting"
	"millrace/internal/base/pure"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/command"
	"millrace/internal/cli/definitions"
	"millrace/internal/cli/lint"
	"millrace/internal/cli/project"
	"millrace/internal/cli/runspec"
	"millrace/internal/cli/worktree"
	"millrace/reconcile/call"
)

// checkDefinitions warns about the user's definitions that did not run, in the uploads and in the rest of the repository. runs ends with the top-level run.
func (e *execution) checkDefinitions(ctx context.Context, runs []runspec.Run) (warnings []string) {
	sources := e.plan.Uploads
	if p, err := project.Find(ctx, os.Getenv); err == nil && worktree.Exists(filepath.Join(p.Root(), ".git")) &&
		!slices.ContainsFunc(sources, func(s worktree.Source) bool { return worktree.SameFile(s.Root, p.Root()) }) {
		repository, err := worktree.ParseSource("", p.Root())
		if err != nil {
			return []string{"cannot check the definitions in your repository: " + err.Error()}
		}
		sources = append(slices.Clip(sources), repository)
	}
	for _, s := range sources {
		for name, versions := range s.Manifests(ctx, len(e.plan.External) > 0) {
			warnings = append(warnings, e.checkManifest(ctx, filepath.Join(s.Dir, name), versions, runs)...)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(warnings)))
}

// checkManifest checks the objects in each version of a file, newest first. The user may have deleted or renamed one since an earlier version.
func (e *execution) checkManifest(ctx context.Context, file string, versions []string, runs []runspec.Run) (warnings []string) {
	inFile := func(o *lint.Object) bool { return worktree.SameFile(o.File(), file) }
	latest, wasRead := map[string]*lint.Object{}, e.plan.HasRead(inFile)
	for i, text := range versions {
		in, err := lint.Load([]string{"-"}, strings.NewReader(text), lint.Config{KeepUnparsed: true, IsPlaceholder: func(string) bool { return wasRead }})
		if err != nil {
			return []string{fmt.Sprintf("cannot tell what %s defines: %v", file, err)}
		}
		for _, o := range in.Objects {
			name, need := definitions.Describe(o), e.plan.NeedOf(o)
			lookedUp := o.Name != "" && slices.ContainsFunc(runs, func(run runspec.Run) bool { return mayReferTo(run, o, wasRead) })
			switch latest[name] = cmp.Or(latest[name], o); {
			case latest[name] != o && !lookedUp:
				for _, edit := range e.plan.UnusedEdits(runs[len(runs)-1], inFile, o, latest[name]) {
					warnings = append(warnings, fmt.Sprintf("%s has your changes to %s, which this run does not use", file, edit))
				}
			case latest[name] != o, !lookedUp:
			case i > 0:
				warnings = append(warnings, fmt.Sprintf("%s no longer defines %s, but the run may have used a copy from the cluster or a resolver", file, name))
			case len(versions) > 1 && need.Name == "":
				warnings = append(warnings, fmt.Sprintf("%s has your changes to %s, but the run may have used a copy from the cluster or a resolver; "+
					"refer to it by name, and keep it in the directory of your Pipeline", file, name))
			default:
				if err := e.compare(ctx, file, o, need.Namespace); call.UnlessGone(err) != nil {
					warnings = append(warnings, fmt.Sprintf("the run may have used the cluster's %s instead of %s: %v", name, file, err))
				}
			}
		}
	}
	return warnings
}

// compare returns an error unless the cluster has had the spec of a local definition since the run was created.
func (e *execution) compare(ctx context.Context, file string, o *lint.Object, namespace string) error {
	if o.Typed == nil {
		return errors.New("the file is not valid; run millrace lint " + command.ShellQuote(file))
	}
	stored := map[string]metav1.Object{crds.KindTask: &crds.Task{}, crds.KindPipeline: &crds.Pipeline{}, crds.KindStepAction: &crds.StepAction{}}[o.Kind]
	client := *e.client
	client.Namespace = cmp.Or(namespace, client.Namespace)
	raw, err := cluster.Read[json.RawMessage](ctx, client.Object(o.Kind, "", o.Name))
	switch err = cmp.Or(err, json.Unmarshal(*raw, stored)); {
	case err == nil && !pure.Same(specOf(o.Typed), specOf(stored)):
		return fmt.Errorf("they differ; run kubectl apply -f %s %s", command.ShellQuote(file), client.ScopeFlags())
	case slices.ContainsFunc(stored.GetManagedFields(), func(write metav1.ManagedFieldsEntry) bool {
		return new(e.run.GetCreationTimestamp()).Before(write.Time)
	}):
		return errors.New("the cluster's copy changed during the run; run it again")
	default:
		return err
	}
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

// mayReferTo relies on the labels in which the controller names a resolved definition. A StepAction has none, so a Task that is not local may
// use any, except one whose file the command has read.
func mayReferTo(run runspec.Run, o *lint.Object, wasRead bool) bool {
	task, ok := run.(*crds.TaskRun)
	switch pipeline, _ := run.(*crds.PipelineRun); {
	case !ok:
		return o.Kind == crds.KindPipeline && pipeline.Spec.PipelineRef != nil && pipeline.Labels[crds.LabelPipeline] == o.Name
	case task.Spec.TaskRef != nil:
		return o.Kind == crds.KindTask && task.Labels[crds.LabelTask] == o.Name ||
			o.Kind == crds.KindStepAction && task.Spec.TaskRef.Resolver != "hub" && !wasRead
	default:
		return o.Kind == crds.KindStepAction && task.Spec.TaskSpec != nil && slices.ContainsFunc(task.Spec.TaskSpec.Steps, func(s crds.Step) bool {
			return s.Ref != nil && (s.Ref.Name == o.Name || s.Ref.Resolver != "")
		})
	}
}
