package graph

import (
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/base/jsontree"
)

// A Place is a part of a pipeline task that can contain variables.
type Place int

const (
	Params      Place = iota // values of params
	Matrix                   // values of matrix.params and matrix.include
	When                     // input, values and cel of when
	DisplayName              // displayName, and the names of matrix.include
	Ref                      // name and params of taskRef or pipelineRef
	SubPath                  // workspaces[].subPath
	Steps                    // steps and sidecars of taskSpec
	Spec                     // the rest of taskSpec
)

// A Text is a string that contains "$(", with its location.
type Text struct {
	Place Place
	At    *field.Path // path of the field, element or key
	Text  string
}

// ChecksIndexEarly reports whether an index beyond an array fails the run here, even if the task is skipped. That follows Tekton.
// It is for the texts of [TextsOutsideSpec].
func (t Text) ChecksIndexEarly(inFinally bool) bool {
	isInclude := t.Place == Matrix && strings.Contains(t.At.String(), "matrix.include")
	isFinallySubPath := t.Place == SubPath && inFinally
	return t.Place != DisplayName && !isInclude && !isFinallySubPath
}

// Texts calls found for each string of a task that may contain variables, in a stable order. It
// skips an embedded task's params, results, artifacts and description, which are never substituted.
func Texts(t *crds.PipelineTask, fldPath *field.Path, found func(Text)) {
	textWalker{onText: found, embeddedFilter: "$("}.visitTask(t, fldPath)
}

// TextsWithTaskReferences is like [Texts], but may skip strings that do not contain "$(tasks.".
func TextsWithTaskReferences(t *crds.PipelineTask, fldPath *field.Path, found func(Text)) {
	textWalker{onText: found, embeddedFilter: "$(tasks."}.visitTask(t, fldPath)
}

// TextsOutsideSpec is like Texts, but skips the embedded taskSpec, which is the slowest part to visit.
func TextsOutsideSpec(t *crds.PipelineTask, fldPath *field.Path, found func(Text)) {
	textWalker{onText: found}.visitTask(t, fldPath)
}

type textWalker struct {
	onText         func(Text)
	embeddedFilter string // visit an embedded taskSpec only if one of its strings contains this text; "" skips every taskSpec
}

func (w textWalker) visitTask(t *crds.PipelineTask, fldPath *field.Path) {
	w.visitParams(Params, t.Params, fldPath.Child("params"))
	w.visitString(DisplayName, t.DisplayName, fldPath, "displayName")
	if t.Matrix != nil {
		w.visitMatrix(t.Matrix, fldPath.Child("matrix"))
	}
	if t.TaskRef != nil {
		w.visitString(Ref, t.TaskRef.Name, fldPath, "taskRef", "name")
		w.visitParams(Ref, t.TaskRef.Params, fldPath.Child("taskRef", "params"))
	}
	if t.PipelineRef != nil {
		w.visitString(Ref, t.PipelineRef.Name, fldPath, "pipelineRef", "name")
		w.visitParams(Ref, t.PipelineRef.Params, fldPath.Child("pipelineRef", "params"))
	}
	for i := range t.Workspaces {
		if sub := t.Workspaces[i].SubPath; mayHaveVariable(sub) {
			w.visitString(SubPath, sub, fldPath.Child("workspaces").Index(i), "subPath")
		}
	}
	w.visitWhen(t.When, fldPath)
	if t.TaskSpec != nil && w.embeddedFilter != "" {
		w.visitEmbeddedTask(t.TaskSpec, fldPath)
	}
}

// mayHaveVariable reports whether text contains "$(". Checking it first avoids allocating paths.
func mayHaveVariable(text string) bool { return strings.Contains(text, "$(") }

func (w textWalker) visitString(place Place, text string, fldPath *field.Path, children ...string) {
	if !mayHaveVariable(text) {
		return
	}
	if len(children) > 0 {
		fldPath = fldPath.Child(children[0], children[1:]...)
	}
	w.onText(Text{Place: place, At: fldPath, Text: text})
}

func (w textWalker) visitParams(place Place, params crds.Params, fldPath *field.Path) {
	for i := range params {
		if v := params[i].Value; mayHaveVariable(v.StringVal) || len(v.ArrayVal) > 0 || len(v.ObjectVal) > 0 {
			w.visitValue(place, v, fldPath.Index(i).Child("value"))
		}
	}
}

func (w textWalker) visitValue(place Place, value crds.ParamValue, fldPath *field.Path) {
	w.visitString(place, value.StringVal, fldPath)
	for i, element := range value.ArrayVal {
		if mayHaveVariable(element) {
			w.visitString(place, element, fldPath.Index(i))
		}
	}
	if len(value.ObjectVal) == 0 {
		return // sorting allocates even for no keys
	}
	for _, key := range slices.Sorted(maps.Keys(value.ObjectVal)) {
		w.visitString(place, value.ObjectVal[key], fldPath, key)
	}
}

func (w textWalker) visitMatrix(m *crds.Matrix, fldPath *field.Path) {
	if m == nil {
		return
	}
	w.visitParams(Matrix, m.Params, fldPath.Child("params"))
	for i := range m.Include {
		include := fldPath.Child("include").Index(i)
		w.visitString(DisplayName, m.Include[i].Name, include, "name")
		w.visitParams(Matrix, m.Include[i].Params, include.Child("params"))
	}
}

func (w textWalker) visitWhen(when crds.WhenExpressions, task *field.Path) {
	for i := range when {
		fldPath := task.Child("when").Index(i)
		w.visitString(When, when[i].Input, fldPath, "input")
		for j, value := range when[i].Values {
			if mayHaveVariable(value) {
				w.visitString(When, value, fldPath.Child("values").Index(j))
			}
		}
		w.visitString(When, when[i].CEL, fldPath, "cel")
	}
}

// visitEmbeddedTask visits an embedded task as JSON, because any string in it can have variables.
func (w textWalker) visitEmbeddedTask(spec *crds.EmbeddedTask, task *field.Path) {
	stripped := *spec
	stripped.Description, stripped.Params, stripped.Results, stripped.Artifacts = "", nil, nil, nil
	if !jsontree.MayContain(&stripped, w.embeddedFilter) {
		return
	}
	root, err := jsontree.Of(&stripped)
	if err != nil {
		return // a spec that was decoded from JSON always encodes
	}
	tree, _ := root.(map[string]any)
	for _, key := range slices.Sorted(maps.Keys(tree)) {
		place := Spec
		if key == "steps" || key == "sidecars" {
			place = Steps
		}
		w.visitJSON(place, tree[key], task.Child("taskSpec", key))
	}
}

func (w textWalker) visitJSON(place Place, tree any, fldPath *field.Path) {
	switch node := tree.(type) {
	case string:
		w.visitString(place, node, fldPath)
	case []any:
		for i, element := range node {
			w.visitJSON(place, element, fldPath.Index(i))
		}
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(node)) {
			w.visitJSON(place, node[key], fldPath.Child(key))
		}
	}
}
