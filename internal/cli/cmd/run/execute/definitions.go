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
	"millrace/internal/api/defaulting"
	"millrace/internal/base/collect"
	"millrace/internal/cli/cluster"
	"millrace/internal/cli/cmd/run/definitions"
	"millrace/internal/cli/command"
	"millrace/internal/cli/lint"
	"millrace/internal/cli/project"
	"millrace/internal/cli/runspec"
	"millrace/internal/cli/worktree"
	"millrace/reconcile/call"
)

// checkDefinitions finds the user's definitions that did not run, in the uploads and in the rest of the repository. runs ends with the top-level run.
func (e *execution) checkDefinitions(ctx context.Context, runs []runspec.Run) (v verdict) {
	sources, lookups := e.plan.Uploads, e.lookupsOf(ctx, runs)
	root := project.RepositoryOf(ctx, filepath.Dir(cmp.Or(e.plan.Files...)), os.Getenv("HOME"))
	if p, err := project.Find(ctx, os.Getenv); err == nil && worktree.Exists(filepath.Join(p.Root(), ".git")) {
		root = p.Root()
	}
	if root != "" && !slices.ContainsFunc(sources, func(s worktree.Source) bool { return worktree.SameFile(s.Root, root) }) {
		repository, err := worktree.ListRepository(root)
		if err != nil {
			return verdict{warnings: []string{"cannot check the definitions in your repository: " + err.Error()}}
		}
		sources = append(slices.Clip(sources), repository)
		absent, _ := repository.LeftOut(ctx)
		absent = slices.DeleteFunc(absent, func(name string) bool { return !worktree.IsManifest(name) })
		v.warnings = notCheckedOut(repository, absent) // the run need not use them
	}
	for _, s := range sources {
		var found []localDefinition
		manifests := s.Manifests(ctx, len(lookups) > 0)
		for name, versions := range manifests {
			found = append(found, e.definitionsIn(filepath.Join(s.Dir, name), versions)...)
		}
		v.add(e.checkConfigData(ctx, s.Dir, manifests, runs))
		for _, d := range e.followMoves(found, lookups) {
			if !s.IsRepository { // without git, every definition would be new
				d.version = cmp.Or(d.version, d.latest)
			}
			v.add(e.checkDefinition(ctx, d, runs, lookups))
		}
	}
	v.warnings = slices.DeleteFunc(v.warnings, func(line string) bool { return slices.Contains(v.untested, line) }) // from another version of the file
	for _, lines := range [][]string{v.untested, v.warnings, v.facts} {
		slices.Sort(lines)
	}
	return verdict{untested: slices.Compact(v.untested), warnings: slices.Compact(v.warnings), facts: slices.Compact(v.facts)}
}

// A localDefinition is one version of an object in the user's files.
type localDefinition struct {
	file             string
	version, latest  *lint.Object // version is nil if the file did not have the object yet, and latest is nil if it no longer has it
	wasRead, changed bool         // whether the command has read the file, and whether this version of it differs from the latest
}

// definitionsIn returns the objects in each version of a file, newest first.
func (e *execution) definitionsIn(file string, versions []string) (found []localDefinition) {
	latest, wasRead := map[string]*lint.Object{}, slices.ContainsFunc(e.plan.Files, func(read string) bool { return worktree.SameFile(read, file) })
	config := lint.Config{KeepUnparsed: true, IsPlaceholder: func(string) bool { return wasRead }}
	for i, text := range versions {
		in, _ := lint.Load([]string{"-"}, strings.NewReader(text), config) // only a path can cause an error
		added := maps.Clone(latest)
		for _, o := range in.Objects {
			if delete(added, definitions.Describe(o)); i == 0 {
				latest[definitions.Describe(o)] = o
			}
			found = append(found, localDefinition{
				file: file, version: o, latest: latest[definitions.Describe(o)], wasRead: wasRead, changed: text != versions[0],
			})
		}
		for _, o := range added {
			found = append(found, localDefinition{file: file, latest: o, wasRead: wasRead, changed: true})
		}
	}
	return found
}

// followMoves makes each object that a file has lost an earlier version of the same object in another file, if it is new there.
// It leaves those that the run may have fetched, because a URL names the file.
func (e *execution) followMoves(all []localDefinition, lookups []lookup) []localDefinition {
	moved := map[*lint.Object]bool{}
	for _, lost := range all {
		o := lost.version
		if lost.latest != nil || slices.ContainsFunc(lookups, func(l lookup) bool { return l.inCluster.Name == "" && l.mayMean(o, e.client.Namespace) }) {
			continue
		}
		for _, d := range all {
			if d.version == nil && d.latest.Namespace == o.Namespace && definitions.Describe(d.latest) == definitions.Describe(o) {
				all = append(all, localDefinition{
					file: d.file, version: o, latest: d.latest, wasRead: d.wasRead, changed: !collect.Same(o.Typed, d.latest.Typed),
				})
				moved[o], moved[d.latest] = true, true
			}
		}
	}
	return slices.DeleteFunc(all, func(d localDefinition) bool {
		movedIn := d.version == nil && moved[d.latest]
		movedOut := d.latest == nil && moved[d.version]
		return movedIn || movedOut
	})
}

func (e *execution) checkDefinition(ctx context.Context, d localDefinition, runs []runspec.Run, lookups []lookup) (v verdict) {
	version := cmp.Or(d.version, d.latest)
	name := definitions.Describe(version)
	matching := collect.Filter(lookups, func(l lookup) bool { return l.mayMean(version, e.client.Namespace) })
	// A guess is not enough to doubt a file that the command has read, but the cluster's copy is still compared.
	likely := collect.Filter(matching, func(l lookup) bool { return !l.guessed || !d.wasRead })
	remote := collect.Filter(likely, func(l lookup) bool { return l.inCluster.Name == "" })
	isAddedOrRemoved := d.version == nil || d.latest == nil
	isEdit := d.changed && (isAddedOrRemoved || !collect.Same(d.version.Typed, d.latest.Typed)) // of this object, not only of its file
	const advice = "refer to it by name, and keep it in the directory of your Pipeline"
	switch {
	case d.latest == nil && len(likely) > 0:
		v.warnf("%s no longer defines %s, but the run may have used a copy from the cluster or a resolver", d.file, name)
		return v
	case d.latest == nil:
		return v
	case isEdit && slices.ContainsFunc(remote, func(l lookup) bool { return l.name != "" }):
		v.failf("%s has your changes to %s, but the run used a copy from a resolver; %s", d.file, name, advice)
		return v
	case isEdit && len(remote) > 0:
		v.warnf("%s has your changes to %s, but the run may have used a copy from the cluster or a resolver; %s", d.file, name, advice)
		return v
	}
	inFile := func(o *lint.Object) bool { return worktree.SameFile(o.File(), d.file) }
	for _, edit := range e.plan.UnusedEdits(runs, inFile, d.version, d.latest, len(likely) > 0) {
		if d.version != nil { // the last line names the skipped tasks of a new pipeline
			v.warnf("%s has your changes to %s, which this run does not use", d.file, edit)
		} else {
			v.facts = append(v.facts, fmt.Sprintf("%s has your changes to %s, which this run does not use", d.file, edit))
		}
	}
	for _, l := range matching {
		switch err := e.compare(ctx, d.file, version, d.latest, l.inCluster.Namespace); {
		case call.UnlessGone(err) == nil:
		case !errors.Is(err, errDiffer) || l.inCluster.Name == "":
			v.warnf("the run may have used the cluster's %s instead of %s: %v", name, d.file, err)
		case isEdit, d.changed && d.version == d.latest: // without git, a file that differs counts as edited
			v.failf("the run used the cluster's %s instead of %s: %v", name, d.file, err)
			v.facts = append(v.facts, "To test "+d.file+" without changing the cluster, move it to the directory of your Pipeline")
		default: // a pull request would get the cluster's copy too
			v.warnf("the run used the cluster's %s instead of %s: %v", name, d.file, err)
		}
	}
	return v
}

var errDiffer = errors.New("they differ")

// compare returns an error unless the cluster has had the spec, labels and annotations of a local definition since the run was created.
func (e *execution) compare(ctx context.Context, file string, earlier, o *lint.Object, namespace string) error {
	if o.Typed == nil || slices.ContainsFunc(o.Findings, func(f lint.Finding) bool { return f.Rule == lint.RuleUnknownField }) {
		return errors.New("the file is not valid; run millrace lint " + command.ShellQuote(file))
	}
	client, stored, local := *e.client, lint.NewTypedObject(o.Kind), lint.NewTypedObject(o.Kind)
	runspec.Convert(o.Typed, local)
	client.Namespace = cmp.Or(namespace, client.Namespace)
	raw, err := cluster.Read[json.RawMessage](ctx, client.Object(o.Kind, "", o.Name))
	switch err = cmp.Or(err, json.Unmarshal(*raw, stored)); {
	case err == nil && (!collect.Same(specOf(local), specOf(stored)) || !hasMetadataOf(stored, cmp.Or(earlier.Typed, local), local)):
		return fmt.Errorf("%w; %s", errDiffer, applyAdvice(&client, file, o.Namespace))
	case e.changedDuringRun(stored):
		return errors.New("the cluster's copy changed during the run; run it again")
	default:
		return err
	}
}

func (e *execution) changedDuringRun(stored metav1.Object) bool {
	return slices.ContainsFunc(stored.GetManagedFields(), func(write metav1.ManagedFieldsEntry) bool {
		return new(e.run.GetCreationTimestamp()).Before(write.Time)
	})
}

// hasMetadataOf reports whether stored agrees with local on each label and annotation that local or its earlier version has. Runs inherit
// them. Other programs may have added more, and an exported file has an outdated copy of kubectl's annotation.
func hasMetadataOf(stored, earlier, local metav1.Object) bool {
	for _, of := range []func(metav1.Object) map[string]string{metav1.Object.GetLabels, metav1.Object.GetAnnotations} {
		for key := range collect.Merged(of(earlier), of(local)) {
			if of(stored)[key] != of(local)[key] && key != corev1.LastAppliedConfigAnnotation {
				return false
			}
		}
	}
	return true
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
