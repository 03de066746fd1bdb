package execute

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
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
	sources, lookups := e.plan.Uploads, e.lookupsOf(ctx, runs)
	if p, err := project.Find(ctx, os.Getenv); err == nil && worktree.Exists(filepath.Join(p.Root(), ".git")) &&
		!slices.ContainsFunc(sources, func(s worktree.Source) bool { return worktree.SameFile(s.Root, p.Root()) }) {
		repository, err := worktree.ParseSource("", p.Root())
		if err != nil {
			return []string{"cannot check the definitions in your repository: " + err.Error()}
		}
		sources = append(slices.Clip(sources), repository)
	}
	for _, s := range sources {
		for name, versions := range s.Manifests(ctx, len(lookups) > 0) {
			warnings = append(warnings, e.checkManifest(ctx, filepath.Join(s.Dir, name), versions, runs, lookups)...)
		}
	}
	return slices.Compact(slices.Sorted(slices.Values(warnings)))
}

// checkManifest checks the objects in each version of a file, newest first. The user may have deleted or renamed one since an earlier version.
func (e *execution) checkManifest(ctx context.Context, file string, versions []string, runs []runspec.Run, lookups []lookup) (warnings []string) {
	inFile := func(o *lint.Object) bool { return worktree.SameFile(o.File(), file) }
	wasRead := slices.ContainsFunc(e.plan.Files, func(read string) bool { return worktree.SameFile(read, file) })
	latest, top := map[string]*lint.Object{}, runs[len(runs)-1]
	for i, text := range versions {
		in, err := lint.Load([]string{"-"}, strings.NewReader(text), lint.Config{KeepUnparsed: true, IsPlaceholder: func(string) bool { return wasRead }})
		if err != nil {
			return []string{fmt.Sprintf("cannot tell what %s defines: %v", file, err)}
		}
		for _, o := range in.Objects {
			name := definitions.Describe(o)
			matching := slices.DeleteFunc(slices.Clone(lookups), func(l lookup) bool { return !l.mayMean(o) })
			// A guess is not enough to doubt a file that the command has read, but the cluster's copy is still compared.
			likely := slices.DeleteFunc(slices.Clone(matching), func(l lookup) bool { return l.guessed && wasRead })
			switch latest[name] = cmp.Or(latest[name], o); {
			case latest[name] != o && len(likely) == 0:
				for _, edit := range e.plan.UnusedEdits(top, inFile, o, latest[name]) {
					warnings = append(warnings, fmt.Sprintf("%s has your changes to %s, which this run does not use", file, edit))
				}
			case latest[name] != o, i > 0 && len(likely) == 0:
			case i > 0:
				warnings = append(warnings, fmt.Sprintf("%s no longer defines %s, but the run may have used a copy from the cluster or a resolver", file, name))
			case len(versions) > 1 && slices.ContainsFunc(likely, func(l lookup) bool { return l.inCluster.Name == "" }):
				warnings = append(warnings, fmt.Sprintf("%s has your changes to %s, but the run may have used a copy from the cluster or a resolver; "+
					"refer to it by name, and keep it in the directory of your Pipeline", file, name))
			default:
				for _, l := range matching {
					if err := e.compare(ctx, file, o, l.inCluster.Namespace); call.UnlessGone(err) != nil {
						warnings = append(warnings, fmt.Sprintf("the run may have used the cluster's %s instead of %s: %v", name, file, err))
					}
				}
			}
		}
	}
	if len(versions) > 1 { // the edit may be in any step, even one that mounts no files
		for _, run := range runs {
			warnings = append(warnings, unfinished(run, top)...)
		}
	}
	return warnings
}

// compare returns an error unless the cluster has had the spec, labels and annotations of a local definition since the run was created.
func (e *execution) compare(ctx context.Context, file string, o *lint.Object, namespace string) error {
	if o.Typed == nil || slices.ContainsFunc(o.Findings, func(f lint.Finding) bool { return f.Rule == lint.RuleUnknownField }) {
		return errors.New("the file is not valid; run millrace lint " + command.ShellQuote(file))
	}
	stored := map[string]metav1.Object{crds.KindTask: &crds.Task{}, crds.KindPipeline: &crds.Pipeline{}, crds.KindStepAction: &crds.StepAction{}}[o.Kind]
	client := *e.client
	client.Namespace = cmp.Or(namespace, client.Namespace)
	raw, err := cluster.Read[json.RawMessage](ctx, client.Object(o.Kind, "", o.Name))
	switch err = cmp.Or(err, json.Unmarshal(*raw, stored)); {
	case err == nil && (!pure.Same(specOf(o.Typed), specOf(stored)) || !hasMetadataOf(stored, o.Typed)):
		return fmt.Errorf("they differ; run kubectl apply -f %s %s", command.ShellQuote(file), client.ScopeFlags())
	case slices.ContainsFunc(stored.GetManagedFields(), func(write metav1.ManagedFieldsEntry) bool {
		return new(e.run.GetCreationTimestamp()).Before(write.Time)
	}):
		return errors.New("the cluster's copy changed during the run; run it again")
	default:
		return err
	}
}

// hasMetadataOf reports whether stored has the labels and annotations of local, which runs inherit. Other programs may have added more.
func hasMetadataOf(stored, local metav1.Object) bool {
	includes := func(all, some map[string]string) bool { return maps.Equal(all, pure.Merged(all, some)) }
	delete(local.GetAnnotations(), corev1.LastAppliedConfigAnnotation) // an exported file has an outdated one
	return includes(stored.GetLabels(), local.GetLabels()) && includes(stored.GetAnnotations(), local.GetAnnotations())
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
