package definitions

import (
	"cmp"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/cli/lint"
	"millrace/internal/cli/runspec"
)

// selectTarget returns the object to run. It looks for a run first, then for a Pipeline that is not nested in another, and then
// for a Task. Finding several candidates is an error. The argument choice, NAME, KIND/NAME or FILE, narrows the search.
func selectTarget(in *lint.Inputs, choice string) (*lint.Object, error) {
	switch found, runnable := candidates(in, choice); {
	case len(found) == 1:
		return found[0], nil
	case len(found) > 1 && !slices.ContainsFunc(found, func(o *lint.Object) bool { return choiceOf(o) != choiceOf(found[0]) }):
		return nil, fmt.Errorf("%s is defined %d times; pass only the files that you mean with -f:%s", Describe(found[0]), len(found), listChoices(found))
	case len(found) > 1 && choice == "":
		return nil, fmt.Errorf("the files have %d objects that could run; name one as an argument:%s", len(found), listChoices(found))
	case len(found) > 1:
		return nil, fmt.Errorf("%q matches %d objects; use KIND/NAME, or leave the other files out:%s", choice, len(found), listChoices(found))
	case len(runnable) == 0:
		return nil, errors.New("the files have no PipelineRun, TaskRun, Pipeline or Task; check -f")
	default:
		return nil, fmt.Errorf("the files have no object named %q; put -f before each path, or name one of these:%s", choice, listChoices(runnable))
	}
}

// candidates returns the objects of the most preferred kind that choice matches, and all objects that can run.
func candidates(in *lint.Inputs, choice string) (found, runnable []*lint.Object) {
	for _, kinds := range [][]string{{crds.KindPipelineRun, crds.KindTaskRun}, {crds.KindPipeline}, {crds.KindTask}} {
		decided := len(found) > 0
		for _, o := range in.Objects {
			if slices.Contains(kinds, o.Kind) {
				runnable = append(runnable, o)
				if !decided && (choice == "" || isNamedBy(o, choice)) {
					found = append(found, o)
				}
			}
		}
	}
	if topLevel := withoutNested(in, found); len(topLevel) > 0 {
		found = topLevel
	}
	return found, runnable
}

// isNamedBy reports whether choice is one of the ways to name o on the command line.
func isNamedBy(o *lint.Object, choice string) bool {
	return choice == NameOf(o) || strings.EqualFold(choice, choiceOf(o)) || isFile(o.File(), choice)
}

// isFile reports whether choice is the path of file, or the end of that path.
func isFile(file, choice string) bool {
	if filepath.Ext(choice) != filepath.Ext(file) || filepath.Ext(choice) == "" {
		return false
	}
	file, _ = filepath.Abs(file)
	chosen, _ := filepath.Abs(choice)
	return file == chosen || strings.HasSuffix(file, string(filepath.Separator)+filepath.Clean(choice))
}

// A Choice is an object that can run.
type Choice struct {
	Name       string // a value for Source.Choice that selects the object, from any directory
	Kind, File string
	Problem    string // the error that keeps the object from being decoded, if any
}

// Choices returns the objects that source.Choice matches, and all objects that can run. Without a choice, it also offers the Pipelines that
// nothing refers to, so that a sample TaskRun does not hide them.
// all is nil if the matching objects are intact, but a broken document may hide another object or its name.
func Choices(source Source) (matching, all []Choice, err error) {
	given, _ := parsePlaceholders(source.Placeholders) // Load reports the error
	r := newReader(source, given)
	r.config.IsPlaceholder = func(string) bool { return true } // a custom placeholder is not a syntax error
	if err := r.read(); r.set == nil {
		return nil, nil, err
	}
	in := r.set.Inputs
	if err := checkProjectChoice(in, source); err != nil {
		return nil, nil, err
	}
	found, runnable := candidates(in, source.Choice)
	unreferenced := withoutNested(in, runnable)
	for _, o := range runnable {
		pipeline := PipelineOf(in, o)
		unreferenced = slices.DeleteFunc(unreferenced, func(other *lint.Object) bool { return other == pipeline })
	}
	for _, o := range runnable {
		choice := Choice{Name: uniqueName(in, o), Kind: o.Kind, File: o.File(), Problem: decodingError(o)}
		all = append(all, choice)
		isUnreferencedPipeline := o.Kind == crds.KindPipeline && slices.Contains(unreferenced, o)
		if slices.Contains(found, o) || source.Choice == "" && isUnreferencedPipeline {
			matching = append(matching, choice)
		}
	}
	if len(brokenDocuments(in)) > 0 && !slices.ContainsFunc(matching, func(c Choice) bool { return c.Problem != "" }) {
		all = nil
	}
	return matching, all, nil
}

// uniqueName returns the shortest choice that selects o: its name, KIND/NAME, or the end of its file's path.
func uniqueName(in *lint.Inputs, o *lint.Object) string {
	var choices []string
	if _, placeholders := in.Unmask(NameOf(o)); len(placeholders) == 0 && NameOf(o) != "" {
		choices = []string{NameOf(o), choiceOf(o)}
	}
	elements := strings.Split(filepath.ToSlash(o.File()), "/")
	for i := range slices.Backward(elements) {
		choices = append(choices, strings.Join(elements[i:], "/"))
	}
	for _, choice := range choices {
		if found, _ := candidates(in, choice); len(found) == 1 && found[0] == o {
			return choice
		}
	}
	return choiceOf(o)
}

// withoutNested removes the Pipelines that one of the objects refers to.
func withoutNested(in *lint.Inputs, objects []*lint.Object) []*lint.Object {
	nested := map[*lint.Object]bool{}
	var visit func(*lint.Object, *crds.PipelineSpec)
	visit = func(referrer *lint.Object, spec *crds.PipelineSpec) {
		for _, t := range runspec.Tasks(spec) {
			if t.PipelineSpec != nil {
				visit(referrer, t.PipelineSpec)
			} else if ref := t.PipelineRef; ref != nil && ref.Resolver == "" {
				target, _ := in.Resolve(referrer, crds.KindPipeline, ref.Name) // New reports an ambiguous reference
				nested[target] = true
			}
		}
	}
	for _, o := range objects {
		if pipeline, ok := o.Typed.(*crds.Pipeline); ok {
			visit(o, &pipeline.Spec)
		}
	}
	return collect.Filter(objects, func(o *lint.Object) bool { return !nested[o] })
}

// PipelineSpecOf returns the spec of a Pipeline, or the one that a PipelineRun embeds. For any other object, the spec is empty.
func PipelineSpecOf(o *lint.Object) *crds.PipelineSpec {
	if pipeline, ok := o.Typed.(*crds.Pipeline); ok {
		return &pipeline.Spec
	} else if run, ok := o.Typed.(*crds.PipelineRun); ok && run.Spec.PipelineSpec != nil {
		return run.Spec.PipelineSpec
	}
	return &crds.PipelineSpec{}
}

// NameOf returns an object's name, or else its generateName without the trailing hyphen.
func NameOf(o *lint.Object) string {
	if o.Typed == nil {
		return o.Name
	}
	return cmp.Or(o.Name, strings.TrimRight(o.Typed.GetGenerateName(), "-"))
}

func choiceOf(o *lint.Object) string { return strings.ToLower(o.Kind) + "/" + o.Unmask(NameOf(o)) }

// Describe returns an object's kind and name, for messages.
func Describe(o *lint.Object) string { return fmt.Sprintf("%s %q", o.Kind, o.Unmask(NameOf(o))) }

func listChoices(objects []*lint.Object) string {
	return indented(collect.Map(objects, func(o *lint.Object) string { return fmt.Sprintf("%s (%s)", choiceOf(o), o.Position()) }))
}
