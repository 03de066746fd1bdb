package plan

import (
	"maps"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/api/defaulting"
	"millrace/internal/api/reference"
	"millrace/internal/cli/runspec"
)

// In an embedded definition these variables hold the run's name, so the embedder replaces them.
const (
	varPipelineName = "context.pipeline.name"
	varTaskName     = "context.task.name"
)

// A replacer returns the text that replaces $(name), or false to keep the reference.
type replacer func(name string) (text string, ok bool)

// constants maps variable names to their replacements.
type constants map[string]string

func (c constants) replace(name string) (string, bool) {
	text, ok := c[name]
	return text, ok
}

// rewriteText replaces the references in text, in one pass.
func rewriteText(text string, replace replacer) string {
	var out strings.Builder
	for {
		before, name, after, found := reference.Next(text)
		out.WriteString(before)
		if !found {
			return out.String()
		}
		replacement, ok := replace(name)
		if !ok {
			replacement = "$(" + name + ")"
		}
		out.WriteString(replacement)
		text = after
	}
}

// rewrite replaces the references in every string of a part of a spec.
func rewrite[T any](spec *T, replace replacer) {
	tree := runspec.Tree(spec)
	*spec = *new(T)
	runspec.Convert(rewriteTree(tree, replace), spec)
}

func rewriteTree(tree any, replace replacer) any {
	switch node := tree.(type) {
	case string:
		return rewriteText(node, replace)
	case []any:
		for i := range node {
			node[i] = rewriteTree(node[i], replace)
		}
	case map[string]any:
		for _, key := range slices.Sorted(maps.Keys(node)) { // sorted, so that warnings have a fixed order
			node[key] = rewriteTree(node[key], replace)
		}
	}
	return tree
}

// rewriteGroup replaces the references in the concurrency group, the only annotation that has any.
func rewriteGroup(annotations map[string]string, replace replacer) {
	if group, ok := annotations[crds.AnnotationConcurrencyGroup]; ok {
		annotations[crds.AnnotationConcurrencyGroup] = rewriteText(group, replace)
	}
}

// eachReference calls found for each reference in a part of a spec.
func eachReference[T any](spec T, found func(name string)) {
	rewrite(&spec, func(name string) (string, bool) {
		found(name)
		return "", false
	})
}

// referencedParam returns the param that a variable refers to, or nil. selector is the index or key
// that follows the param's name, such as [*] or .url.
func referencedParam(specs paramIndex, variable string) (spec *crds.ParamSpec, selector string) {
	variable = strings.TrimPrefix(variable, "inputs.")
	if rest, ok := strings.CutPrefix(variable, "params."); ok { // a name may contain dots without being quoted
		name, _, _ := strings.Cut(rest, "[")
		if spec := specs[name]; spec != nil {
			return spec, rest[len(name):]
		}
	}
	v, ok := reference.Of("params", variable)
	spec = specs[v.Name]
	if !ok || spec == nil {
		return nil, ""
	}
	if selectsKey := strings.HasPrefix(v.Rest, "."); selectsKey && defaulting.ParamType(*spec) != crds.ParamTypeObject {
		return nil, ""
	}
	return spec, v.Rest
}
