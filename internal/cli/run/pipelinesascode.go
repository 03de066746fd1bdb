package run

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/cli/lint"
)

var (
	// standardPlaceholder matches the names of the built-in {{ NAME }} placeholders of Pipelines-as-Code. Without further
	// configuration, Pipelines-as-Code leaves other {{ }} text unchanged.
	standardPlaceholder = regexp.MustCompile(`^(revision|repo_(url|owner|name)|source_(branch|url)|target_(branch|namespace)|git_(tag|auth_secret)` +
		`|sender|event_type|trigger_comment|pull_request_(number|labels)|(body|headers|files)([.\[].*)?|cel:.*)$`)
	wholePlaceholder = regexp.MustCompile(`^\{\{\s*([\w-]+)\s*\}\}$`)
	// definitionAnnotation matches the keys of the Pipelines-as-Code annotations that list Tasks or Pipelines to embed, by file, URL or hub name.
	definitionAnnotation = regexp.MustCompile(`^pipelinesascode\.tekton\.dev/(pipeline|task(-\d+)?)$`)
)

func isStandardPlaceholder(name string) bool { return standardPlaceholder.MatchString(name) }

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

func placeholdersIn(objects []*lint.Object) (names []string) {
	for _, o := range objects {
		names = append(names, o.Placeholders()...)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// usesPipelinesAsCode reports whether target is written for Pipelines-as-Code. If it is not,
// text such as {{ revision }} is meant for another tool and is not filled from git.
func usesPipelinesAsCode(target *lint.Object) bool {
	if target.Typed != nil && isExported(target.Typed) {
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
	git := checkout(filepath.Dir(r.loaded.Target.File()))
	root := tektonFolderParent(r.loaded.Target)
	if root == "" {
		root = git.output(ctx, "rev-parse", "--show-toplevel")
	}
	fromGit, given := git.placeholders(ctx), r.config.PlaceholderValues
	r.config.PlaceholderValues = maps.Clone(fromGit)
	if r.Namespace != "" {
		r.config.PlaceholderValues["target_namespace"] = r.Namespace
	}
	maps.Copy(r.config.PlaceholderValues, given)
	for stale := len(placeholdersIn(r.loaded.Objects)) > 0; ; stale = false { // loop, because a newly read Pipeline can name more files
		for _, d := range annotatedDefinitions(r.loaded.Target, pipelineOf(r.loaded.Inputs, r.loaded.Target)) {
			if path := d.localFile(root); path != "" && !slices.Contains(r.config.Overrides, path) {
				r.config.Overrides, stale = append(r.config.Overrides, path), true
			}
		}
		if !stale {
			return fromGit, nil
		}
		if err := r.read(); err != nil {
			return nil, err
		}
	}
}

// pipelineOf returns the local Pipeline that a PipelineRun refers to, or nil.
func pipelineOf(in *lint.Inputs, target *lint.Object) (pipeline *lint.Object) {
	if run, ok := target.Typed.(*crds.PipelineRun); ok && run.Spec.PipelineRef != nil {
		pipeline, _ = in.Resolve(target, crds.KindPipeline, run.Spec.PipelineRef.Name) // New reports an ambiguous reference
	}
	return pipeline
}

// An annotatedDefinition is a Task or Pipeline that an annotation tells Pipelines-as-Code to fetch.
type annotatedDefinition struct{ kind, annotation, location string }

// annotatedDefinitions lists the Tasks and Pipelines that the objects' Pipelines-as-Code annotations refer to. It skips nil objects.
func annotatedDefinitions(objects ...*lint.Object) (found []annotatedDefinition) {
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
				found = append(found, annotatedDefinition{kind, key, strings.ReplaceAll(strings.TrimSpace(item), "&#44;", ",")})
			}
		}
	}
	return found
}

// localFile returns the path of d's file in the git repository at root, or "" if d does not name a file there.
func (d annotatedDefinition) localFile(root string) string {
	relative := filepath.FromSlash(strings.TrimPrefix(d.location, "/"))
	if !strings.Contains(d.location, "/") || strings.Contains(d.location, "://") || !filepath.IsLocal(relative) {
		return ""
	}
	path := filepath.Join(root, relative)
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return ""
	}
	return path
}

// warnOfRemoteDefinitions warns if a Task or Pipeline is missing from the local files and a Pipelines-as-Code annotation may
// point to it. This is not an error, because the cluster may have the definition.
func (e *embedder) warnOfRemoteDefinitions(target, pipeline *lint.Object) {
	for _, ref := range e.unresolved {
		var locations []string
		for _, d := range annotatedDefinitions(target, pipeline) {
			hubName, _, _ := strings.Cut(d.location, ":")
			isLoaded := slices.ContainsFunc(e.inputs.Objects, func(o *lint.Object) bool {
				return strings.HasSuffix(filepath.ToSlash(o.File()), filepath.ToSlash(filepath.Clean(d.location)))
			})
			if d.kind == ref.kind && (hubName == ref.name || strings.Contains(d.location, "/") && !isLoaded) {
				locations = append(locations, fmt.Sprintf("%s (%s)", d.location, d.annotation))
			}
		}
		if len(locations) > 0 {
			advice := "add its file with -f"
			if e.run.args.substitution != nil { // -f would turn the substitution off
				advice = "put a copy beside the run"
			}
			e.warnf("%s %q is not in the files, and only Pipelines-as-Code fetches %s; %s, or apply it to the cluster",
				ref.kind, ref.name, strings.Join(locations, " or "), advice)
		}
	}
}

// checkPlaceholders returns an error for each {{ NAME }} placeholder that is still unfilled after the run is built.
func (e *embedder) checkPlaceholders(target *lint.Object) error {
	if run, ok := e.run.Object.(*crds.PipelineRun); ok && usesPipelinesAsCode(target) {
		for _, p := range run.Spec.Params {
			if custom := wholePlaceholder.FindStringSubmatch(p.Value.StringVal); custom != nil {
				e.warnf("the param %q stays %s; if a Repository defines that name, %s", p.Name, custom[0], placeholderAdvice(custom[1]))
			}
		}
	}
	raw, err := json.Marshal(e.run.Object)
	_, missing := e.inputs.Unmask(string(raw))
	for _, name := range missing {
		advice := placeholderAdvice(name)
		if s := e.run.args.substitution; s != nil && s.facts.commit == "" && name == "revision" && usesPipelinesAsCode(target) {
			advice = "the repository has no commit, so commit once, or " + advice
		}
		err = errors.Join(err, fmt.Errorf("the placeholder {{ %s }} has no value; %s", name, advice))
	}
	return err
}

func placeholderAdvice(name string) string {
	if strings.ContainsAny(name, " []()'\"$`\\|&<>*?!;") {
		return "pass --placeholder '" + strings.ReplaceAll(name, "'", `'\''`) + "=VALUE'"
	}
	return "pass --placeholder " + name + "=VALUE"
}
