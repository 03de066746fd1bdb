package variables

import (
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/base/jsontree"
)

// ErrTooManyLiterals means that a child run uses too many results to list in LiteralsAnnotation.
var ErrTooManyLiterals = errors.New("results are used in too many places")

// LiteralsAnnotation records which text in a child run's spec came from results, and so must not be
// expanded. It must not be copied to another object.
const LiteralsAnnotation = crds.AnnotationLiterals

// maxLiteralsAnnotationBytes is half of the size that Kubernetes allows for all annotations.
const maxLiteralsAnnotationBytes = 128 << 10

// noExpandPositions records where the no-expand markers were in a spec. It maps each string's JSON
// path to the lengths of the text segments between the markers.
type noExpandPositions map[string][]int

// Seal prepares a child run's spec for storage. It removes the no-expand markers (see [Literal]),
// and records their positions in an annotation on meta so that [Unseal] can restore them.
func Seal[T any](meta *metav1.ObjectMeta, spec T) (T, error) {
	// Fast path: a TaskRun usually has markers only in its params, so the rest of the spec need not be rewritten.
	if run, ok := any(&spec).(*crds.TaskRunSpec); ok {
		params := run.Params
		if run.Params = nil; !jsontree.MayContain(run, noExpandMarker) {
			sealed, err := sealStrings(meta, paramsOnly{params})
			run.Params = sealed.Params
			return spec, err
		}
		run.Params = params
	}
	return sealStrings(meta, spec)
}

// paramsOnly wraps params, so that their JSON paths are the same as in a whole TaskRunSpec.
type paramsOnly struct {
	Params crds.Params `json:"params,omitempty"`
}

func sealStrings[T any](meta *metav1.ObjectMeta, spec T) (T, error) {
	delete(meta.Annotations, LiteralsAnnotation)
	positions, paramReferences := noExpandPositions{}, false
	spec, err := rewriteStrings(spec, func(path, s string) string {
		paramReferences = paramReferences || isParamPath(path) && strings.Contains(s, "$")
		if hasNoExpandMarker(s) {
			var lengths []int
			for piece := range strings.SplitSeq(s, noExpandMarker) {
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
	if len(raw) > maxLiteralsAnnotationBytes {
		return spec, fmt.Errorf("%w: the annotation that tracks where results are used needs %d bytes and the limit is %d; pass large data in a workspace",
			ErrTooManyLiterals, len(raw), maxLiteralsAnnotationBytes)
	}
	metav1.SetMetaDataAnnotation(meta, LiteralsAnnotation, string(raw))
	return spec, nil
}

// Unseal returns a run's spec with the no-expand markers that [Seal] removed. It does not modify
// its arguments.
//
// Older releases did not write the annotation. If a PipelineRun's child has no valid one, any param
// may hold an untrusted result, so Unseal protects all params from substitution.
func Unseal[T any](meta *metav1.ObjectMeta, spec T) (T, error) {
	raw, annotated := meta.Annotations[LiteralsAnnotation]
	var positions noExpandPositions
	if annotated && json.Unmarshal([]byte(raw), &positions) == nil {
		return rewriteStrings(spec, func(path, s string) string { return restoreNoExpandMarkers(s, positions[path]) })
	}
	child := slices.ContainsFunc(meta.OwnerReferences, func(o metav1.OwnerReference) bool { return o.Kind == crds.KindPipelineRun })
	if !annotated && !child {
		return spec, nil
	}
	return rewriteStrings(spec, func(path, s string) string {
		if isParamPath(path) && strings.Contains(s, "$") {
			return Literal(s)
		}
		return s
	})
}

func isParamPath(path string) bool { return strings.HasPrefix(path, "/params/") }

// restoreNoExpandMarkers splits s into segments of the given lengths and puts a marker between
// them. If the lengths do not add up, s was edited after Seal, so all of s is protected.
func restoreNoExpandMarkers(s string, lengths []int) string {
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
	return strings.Join(pieces, noExpandMarker)
}

// rewriteStrings applies f to every string in value. If any string changes, it returns a copy.
func rewriteStrings[T any](value T, f func(path, s string) string) (T, error) {
	tree, err := toJSONTree(value)
	if err != nil {
		return value, err
	}
	changed := false
	tree = rewriteJSONStrings(tree, "", func(path, s string) string {
		out := f(path, s)
		changed = changed || out != s
		return out
	})
	if !changed {
		return value, nil
	}
	return fromJSONTree[T](tree)
}

func rewriteJSONStrings(tree any, path string, f func(path, s string) string) any {
	switch node := tree.(type) {
	case string:
		if rewritten := f(path, node); rewritten != node {
			return rewritten
		}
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
			node[i] = rewriteJSONStrings(node[i], path+"/"+key, f)
		}
	case map[string]any:
		for key, value := range node {
			node[key] = rewriteJSONStrings(value, path+"/"+key, f)
		}
	}
	return tree
}

func toJSONTree(value any) (any, error) {
	tree, err := jsontree.Of(value)
	if err != nil {
		return nil, fmt.Errorf("encode %T: %w", value, err)
	}
	return tree, nil
}

func fromJSONTree[T any](tree any) (T, error) {
	out, err := jsontree.To[T](tree)
	if err != nil {
		return out, fmt.Errorf("after replacing variables: %w", err)
	}
	return out, nil
}
