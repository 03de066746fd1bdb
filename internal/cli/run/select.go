package run

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/cli/lint"
)

// selectTarget returns the object to run. It looks for a run first, then for a Pipeline that is not nested in another, and then
// for a Task. Finding several candidates is an error. The argument choice, NAME or KIND/NAME, narrows the search.
func selectTarget(in *lint.Inputs, choice string) (*lint.Object, error) {
	var runnable []*lint.Object
	for _, kinds := range [][]string{{crds.KindPipelineRun, crds.KindTaskRun}, {crds.KindPipeline}, {crds.KindTask}} {
		var found []*lint.Object
		for _, o := range in.Objects {
			if slices.Contains(kinds, o.Kind) {
				runnable = append(runnable, o)
				if choice == "" || choice == nameOf(o) || strings.EqualFold(choice, choiceOf(o)) {
					found = append(found, o)
				}
			}
		}
		if topLevel := withoutNested(in, found); len(topLevel) > 0 {
			found = topLevel
		}
		switch {
		case len(found) == 1:
			return found[0], nil
		case len(found) > 1 && !slices.ContainsFunc(found, func(o *lint.Object) bool { return choiceOf(o) != choiceOf(found[0]) }):
			return nil, fmt.Errorf("%s is defined %d times; pass only the files that you mean with -f:%s", describe(found[0]), len(found), listChoices(found))
		case len(found) > 1 && choice == "":
			return nil, fmt.Errorf("the files have %d objects that could run; name one as an argument:%s", len(found), listChoices(found))
		case len(found) > 1:
			return nil, fmt.Errorf("%q matches %d objects; use KIND/NAME, or leave the other files out:%s", choice, len(found), listChoices(found))
		}
	}
	if len(runnable) == 0 {
		return nil, errors.New("the files have no PipelineRun, TaskRun, Pipeline or Task; check -f")
	}
	return nil, fmt.Errorf("the files have no object named %q; put -f before each path, or name one of these:%s", choice, listChoices(runnable))
}

// withoutNested removes the Pipelines that one of the objects refers to.
func withoutNested(in *lint.Inputs, objects []*lint.Object) []*lint.Object {
	nested := map[*lint.Object]bool{}
	var visit func(*lint.Object, *crds.PipelineSpec)
	visit = func(referrer *lint.Object, spec *crds.PipelineSpec) {
		for _, t := range tasksOf(spec) {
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
	return slices.DeleteFunc(slices.Clone(objects), func(o *lint.Object) bool { return nested[o] })
}

// nameOf returns an object's name, or else its generateName without the trailing hyphen.
func nameOf(o *lint.Object) string {
	if o.Typed == nil {
		return o.Name
	}
	return cmp.Or(o.Name, strings.TrimRight(o.Typed.GetGenerateName(), "-"))
}

func choiceOf(o *lint.Object) string { return strings.ToLower(o.Kind) + "/" + nameOf(o) }

func describe(o *lint.Object) string { return fmt.Sprintf("%s %q", o.Kind, nameOf(o)) }

func listChoices(objects []*lint.Object) string {
	var list strings.Builder
	for _, o := range objects {
		fmt.Fprintf(&list, "\n  %s (%s)", choiceOf(o), o.Position())
	}
	return list.String()
}
