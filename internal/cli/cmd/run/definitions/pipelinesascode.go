package definitions

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/api/expression"
	"millrace/internal/base/collect"
	"millrace/internal/cli/git"
	"millrace/internal/cli/lint"
	"millrace/internal/formats/pac"
	"millrace/internal/formats/redirect"
)

var (
	// standardPlaceholder matches the names of the built-in {{ NAME }} placeholders of Pipelines-as-Code. Without further
	// configuration, Pipelines-as-Code leaves other {{ }} text unchanged.
	standardPlaceholder = regexp.MustCompile(`^(` + strings.Join(pac.Placeholders(), "|") + `|(body|headers|files)([.\[].*)?|cel:.*)$`)
	// definitionAnnotation matches the keys of the Pipelines-as-Code annotations that list Tasks or Pipelines to embed, by file, URL or hub name.
	definitionAnnotation = regexp.MustCompile(`^pipelinesascode\.tekton\.dev/(pipeline|task(-\d+)?)$`)
)

func parsePlaceholders(assignments []string) (map[string]string, error) {
	values := map[string]string{}
	for _, assignment := range assignments {
		end := strings.Index(assignment, "=")
		if strings.HasPrefix(assignment, "cel:") { // the expression can contain ==
			end = strings.LastIndex(assignment, "=")
		}
		if end <= 0 {
			return nil, fmt.Errorf("--placeholder %s: use NAME=VALUE", assignment)
		}
		name := assignment[:end]
		if _, repeated := values[name]; repeated {
			return nil, fmt.Errorf("--placeholder %s is repeated; pass it once", name)
		}
		values[name] = assignment[end+1:]
	}
	return values, nil
}

// PlaceholdersIn returns the sorted names of the objects' placeholders.
func PlaceholdersIn(objects []*lint.Object) (names []string) {
	for _, o := range objects {
		names = append(names, o.Placeholders()...)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// usesPipelinesAsCode reports whether target is written for Pipelines-as-Code. If it is not,
// text such as {{ revision }} is meant for another tool and is not filled from git.
func usesPipelinesAsCode(target *lint.Object) bool {
	if target.Typed != nil && IsExported(target.Typed) {
		return false
	}
	run, isRun := target.Typed.(*crds.PipelineRun)
	return isRun && lint.IsPipelinesAsCode(run) || tektonFolderParent(target) != ""
}

// tektonFolderParent returns the directory whose .tekton folder contains o, or "".
func tektonFolderParent(o *lint.Object) string {
	path, _ := filepath.Abs(o.File())
	for ; o.File() != "" && path != filepath.Dir(path); path = filepath.Dir(path) {
		if filepath.Base(path) == ".tekton" {
			return filepath.Dir(path)
		}
	}
	return ""
}

// readAsPipelinesAsCode reads the files again, and fills their placeholders with values from the git checkout. It also reads
// the local files that Pipelines-as-Code annotations name. It returns the values from git.
func (r *reader) readAsPipelinesAsCode(ctx context.Context) (map[string]string, error) {
	repository := git.In(filepath.Dir(r.set.Target.File()))
	root := tektonFolderParent(r.set.Target)
	if root == "" {
		root = repository.Line(ctx, "rev-parse", "--show-toplevel")
	}
	checkout := r.Uploaded
	if checkout == nil {
		checkout = new(repository.Checkout(ctx))
	}
	fromGit, given := commitValues(*checkout), r.config.PlaceholderValues
	if r.Uploaded != nil {
		fromGit["event_type"] = "pull_request"
	}
	if r.Uploaded != nil && checkout.Commit != "" && checkout.URL == "" {
		fromGit["repo_url"], fromGit["source_url"] = redirect.StandInURL, redirect.StandInURL
	}
	r.config.PlaceholderValues = maps.Clone(fromGit)
	if r.Namespace != "" {
		r.config.PlaceholderValues["target_namespace"] = r.Namespace
	}
	maps.Copy(r.config.PlaceholderValues, given)
	for stale := len(PlaceholdersIn(r.set.Objects)) > 0; ; stale = false { // loop, because a newly read Pipeline can name more files
		for _, d := range Annotated(r.set.Target, PipelineOf(r.set.Inputs, r.set.Target)) {
			if path := d.localFile(root); path != "" && !slices.Contains(r.config.Overrides, path) {
				r.config.Overrides, stale = append(r.config.Overrides, path), true
			}
		}
		if !stale {
			break
		}
		if err := r.read(); err != nil {
			return nil, err
		}
	}
	late := r.fileValues(cmp.Or(given["target_branch"], checkout.DefaultBranch, "main"))
	if slices.ContainsFunc(PlaceholdersIn(r.set.Objects), func(name string) bool { return strings.HasSuffix(name, "_branch") }) {
		maps.Copy(late, r.branchValues(*checkout))
	} else if len(late) == 0 {
		return fromGit, nil
	}
	r.config.PlaceholderValues = collect.Merged(late, r.config.PlaceholderValues)
	return collect.Merged(late, fromGit), r.read()
}

// fileValues returns the values of the placeholders that depend only on the files that a pull request to target changes.
func (r *reader) fileValues(target string) map[string]string {
	values, changes := map[string]string{}, sync.OnceValues(func() (map[string][]string, error) { return r.Changes(target) })
	for _, name := range PlaceholdersIn(r.set.Objects) {
		if r.Changes == nil || !strings.Contains(name, "files") {
			continue
		}
		c, err := changes()
		files := map[string][]string{"added": c["A"], "deleted": c["D"], "modified": slices.Concat(c["M"], c["T"]), "renamed": c["R"]}
		for kind, names := range files {
			files[kind] = append([]string{}, names...) // an empty list, not null
		}
		files["all"] = append([]string{}, slices.Concat(c["A"], c["D"], files["modified"], c["R"])...)
		if value, evalErr := expression.Text(strings.TrimPrefix(name, "cel:"), "files", files); err == nil && evalErr == nil {
			values[name] = value // otherwise the user is asked for the value
		}
	}
	return values
}

// PipelineOf returns the local Pipeline that a PipelineRun refers to, or nil.
func PipelineOf(in *lint.Inputs, target *lint.Object) (pipeline *lint.Object) {
	if run, ok := target.Typed.(*crds.PipelineRun); ok && run.Spec.PipelineRef != nil {
		pipeline, _ = in.Resolve(target, crds.KindPipeline, run.Spec.PipelineRef.Name) // New reports an ambiguous reference
	}
	return pipeline
}

// An AnnotatedDefinition is a Task or Pipeline that an annotation tells Pipelines-as-Code to fetch.
type AnnotatedDefinition struct{ Kind, Annotation, Location string }

// Annotated lists the Tasks and Pipelines that the objects' Pipelines-as-Code annotations refer to. It skips nil objects.
func Annotated(objects ...*lint.Object) (found []AnnotatedDefinition) {
	for _, o := range objects {
		if o == nil || o.Typed == nil {
			continue
		}
		annotations := o.Typed.GetAnnotations()
		for _, key := range slices.Sorted(maps.Keys(annotations)) {
			if !definitionAnnotation.MatchString(key) {
				continue
			}
			kind := crds.KindTask
			if strings.HasSuffix(key, "/pipeline") {
				kind = crds.KindPipeline
			}
			for item := range strings.SplitSeq(strings.Trim(annotations[key], "[] \t\n"), ",") {
				found = append(found, AnnotatedDefinition{Kind: kind, Annotation: key, Location: strings.ReplaceAll(strings.TrimSpace(item), "&#44;", ",")})
			}
		}
	}
	return found
}

// localFile returns the path of d's file in the git repository at root, or "" if d does not name a file there.
func (d AnnotatedDefinition) localFile(root string) string {
	relative := filepath.FromSlash(strings.TrimPrefix(d.Location, "/"))
	if !strings.Contains(d.Location, "/") || strings.Contains(d.Location, "://") || !filepath.IsLocal(relative) {
		return ""
	}
	path := filepath.Join(root, relative)
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return ""
	}
	return path
}

// IsExported reports whether an object was read from a cluster.
func IsExported(o metav1.Object) bool {
	hasIdentity := o.GetUID() != "" || !o.GetCreationTimestamp().Time.IsZero()
	hasVersion := o.GetResourceVersion() != "" || o.GetGeneration() != 0
	return hasIdentity || hasVersion
}
