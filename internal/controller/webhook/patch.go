package webhook

import (
	"bytes"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strconv"
	"strings"

	"millrace/internal/base/fastjson"
)

// A patchOperation is one operation of a JSON patch (RFC 6902).
type patchOperation struct {
	Op    string `json:"op"`
	Path  string `json:"path"`
	Value any    `json:"value,omitempty"`
}

// createPatch returns a JSON patch that applies the difference between before and after to
// original, the JSON that the client sent. before and after are encoded from the Go type, so fields
// that the type drops or reformats do not appear in the patch.
func createPatch(original, before, after []byte) ([]patchOperation, error) {
	if bytes.Equal(before, after) {
		return nil, nil
	}
	var trees [3]map[string]any
	for i, raw := range [][]byte{original, before, after} {
		var err error
		if trees[i], err = fastjson.Object(raw, nil); err != nil {
			return nil, fmt.Errorf("decode the object to patch: %w", err)
		}
	}
	var p patchBuilder
	p.diff(trees[0], trees[1], trees[2])
	return p.operations, nil
}

type patchBuilder struct {
	path       []string // the current JSON pointer, as segments
	operations []patchOperation
}

func (p *patchBuilder) addOperation(op string, value any) {
	p.operations = append(p.operations, patchOperation{Op: op, Path: "/" + strings.Join(p.path, "/"), Value: value})
}

func (p *patchBuilder) withPathSegment(name string, f func()) {
	p.path = append(p.path, escapePointer(name))
	f()
	p.path = p.path[:len(p.path)-1]
}

// diff adds the patch operations that turn before into after at the current path. original is the
// client's value at that path.
func (p *patchBuilder) diff(original, before, after any) {
	switch after := after.(type) {
	case map[string]any:
		c, originalOK := original.(map[string]any)
		if b, beforeOK := before.(map[string]any); originalOK && beforeOK {
			p.diffObjects(c, b, after)
			return
		}
	case []any:
		c, originalOK := original.([]any)
		b, beforeOK := before.([]any)
		keepsLength := len(c) == len(after) && len(b) == len(after)
		if originalOK && beforeOK && keepsLength {
			for i := range after {
				p.withPathSegment(strconv.Itoa(i), func() { p.diff(c[i], b[i], after[i]) })
			}
			return
		}
	}
	if !reflect.DeepEqual(before, after) {
		p.addOperation("replace", after)
	}
}

func (p *patchBuilder) diffObjects(original, before, after map[string]any) {
	for _, name := range slices.Sorted(maps.Keys(after)) {
		p.withPathSegment(name, func() {
			if value := original[name]; value != nil {
				p.diff(value, before[name], after[name])
			} else if !reflect.DeepEqual(before[name], after[name]) {
				p.addOperation("add", after[name])
			}
		})
	}
	for _, name := range slices.Sorted(maps.Keys(before)) {
		_, inAfter := after[name]
		if _, inOriginal := original[name]; inOriginal && !inAfter {
			p.withPathSegment(name, func() { p.addOperation("remove", nil) })
		}
	}
}

// escapePointer escapes a JSON pointer segment (RFC 6901).
func escapePointer(name string) string {
	return strings.ReplaceAll(strings.ReplaceAll(name, "~", "~0"), "/", "~1")
}
