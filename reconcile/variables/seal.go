package variables

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
)

// ErrTooManyLiterals means that Seal cannot fit the positions of results into an annotation.
var ErrTooManyLiterals = errors.New("results are used in too many places")

// LiteralsAnnotation records which text in a child run's spec came from results.
// It describes that one object and must not be propagated to another.
const LiteralsAnnotation = "millrace.dev/literals"

// maxLiteralsBytes is half of what Kubernetes allows for an object's annotations.
const maxLiteralsBytes = 128 << 10

// literals maps the path of each marked string to the lengths of its unmarked pieces.
type literals map[string][]int

// Seal returns a child run's spec without the marks of Literal, and records their
// positions in an annotation on meta so that Unseal can restore them.
func Seal[T any](meta *metav1.ObjectMeta, spec T) (T, error) {
	delete(meta.Annotations, LiteralsAnnotation)
	positions, paramReferences := literals{}, false
	spec, err := rewriteStrings(spec, func(path, s string) string {
		paramReferences = paramReferences || isParam(path) && strings.Contains(s, "$")
		if isMarked(s) {
			var lengths []int
			for piece := range strings.SplitSeq(s, marker) {
				lengths = append(lengths, len(piece))
			}
			positions[path] = lengths
		}
		return Plain(s)
	})
	if err != nil || len(positions) == 0 && !paramReferences {
		return spec, err
	}
	raw, err := json.Marshal(positions)
	if err != nil {
		return spec, fmt.Errorf("encode annotation %s: %w", LiteralsAnnotation, err)
	}
	if len(raw) > maxLiteralsBytes {
		return spec, fmt.Errorf("%w: their positions take %d bytes and the limit is %d; pass large data in a workspace", ErrTooManyLiterals, len(raw), maxLiteralsBytes)
	}
	metav1.SetMetaDataAnnotation(meta, LiteralsAnnotation, string(raw))
	return spec, nil
}

// Unseal returns a run's spec with the marks that Seal removed. It does not modify
// its arguments.
//
// A PipelineRun's child without a valid annotation may come from a version that
// recorded none. Any of its params may hold a result, so none is expanded.
func Unseal[T any](meta *metav1.ObjectMeta, spec T) (T, error) {
	raw, annotated := meta.Annotations[LiteralsAnnotation]
	var positions literals
	if annotated && json.Unmarshal([]byte(raw), &positions) == nil {
		return rewriteStrings(spec, func(path, s string) string { return restoreMarks(s, positions[path]) })
	}
	child := slices.ContainsFunc(meta.OwnerReferences, func(o metav1.OwnerReference) bool { return o.Kind == crds.KindPipelineRun })
	if !annotated && !child {
		return spec, nil
	}
	return rewriteStrings(spec, func(path, s string) string {
		if isParam(path) && strings.Contains(s, "$") {
			return Literal(s)
		}
		return s
	})
}

func isParam(path string) bool { return strings.HasPrefix(path, "/params/") }

// restoreMarks puts a mark between pieces of the given lengths. If they do not add up,
// the string was edited after Seal and all of it is treated as literal.
func restoreMarks(s string, lengths []int) string {
	if len(lengths) == 0 {
		return s
	}
	pieces, rest := make([]string, len(lengths)), s
	for i, n := range lengths {
		if n < 0 || n > len(rest) {
			return Literal(s)
		}
		pieces[i], rest = rest[:n], rest[n:]
	}
	if rest != "" {
		return Literal(s)
	}
	return strings.Join(pieces, marker)
}

// rewriteStrings applies f to every string of value. It returns a copy if any changed.
func rewriteStrings[T any](value T, f func(path, s string) string) (T, error) {
	tree, err := toTree(value)
	if err != nil {
		return value, err
	}
	changed := false
	tree = rewriteTree(tree, "", func(path, s string) string {
		out := f(path, s)
		changed = changed || out != s
		return out
	})
	if !changed {
		return value, nil
	}
	return fromTree[T](tree)
}

func rewriteTree(tree any, path string, f func(path, s string) string) any {
	switch node := tree.(type) {
	case string:
		return f(path, node)
	case []any:
		// Elements are addressed by name where possible, so that a path survives a
		// mutating webhook that inserts a param or a step.
		seen := map[string]int{}
		for i := range node {
			object, _ := node[i].(map[string]any)
			name, _ := object["name"].(string)
			name = Plain(name)
			key := name
			if name == "" || seen[name] > 0 {
				key += "#" + strconv.Itoa(seen[name])
			}
			seen[name]++
			node[i] = rewriteTree(node[i], path+"/"+key, f)
		}
	case map[string]any:
		for key := range node {
			node[key] = rewriteTree(node[key], path+"/"+key, f)
		}
	}
	return tree
}

func toTree(value any) (any, error) {
	raw, err := json.Marshal(value)
	if err != nil {
		return nil, fmt.Errorf("encode %T: %w", value, err)
	}
	var tree any
	decoder := json.NewDecoder(bytes.NewReader(raw))
	decoder.UseNumber()
	if err := decoder.Decode(&tree); err != nil {
		return nil, fmt.Errorf("decode %T: %w", value, err)
	}
	return tree, nil
}

func fromTree[T any](tree any) (T, error) {
	var out T
	raw, err := json.Marshal(tree)
	if err != nil {
		return out, fmt.Errorf("encode %T: %w", out, err)
	}
	if err := json.Unmarshal(raw, &out); err != nil {
		return out, fmt.Errorf("after replacing variables: %w", err)
	}
	return out, nil
}
