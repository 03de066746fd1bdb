package informer

import (
	"bytes"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
)

// applyToList returns the whole new list, because a merge patch cannot change one item. Each item that was in the list
// before keeps its stored fields.
func (r *editor) applyToList(e edit, after []any) ([]any, error) {
	before, _ := e.before.([]any)
	if len(after) == 0 || !slices.ContainsFunc(before, isComposite) {
		return after, nil
	}
	r.needsStored = true
	stored, err := storedItems(e, before)
	if err != nil {
		return nil, err
	}
	items := matchItems(before, after, reflect.DeepEqual)
	result, slice := slices.Clone(after), indirect(e.value)
	for _, i := range items.removed {
		if items.isUncertain(i, stored) && (hasMoreFields(stored[i], before[i]) || hasUndeclaredFields(stored[i], slice)) {
			return nil, fmt.Errorf("%s[%d] has fields that the Go type lacks, and it is unclear whether the change edits or removes that item; "+
				"declare those fields, or make separate patches to edit, remove and add items", e.path, i)
		}
	}
	for j, i := range items.origins {
		if stored[i] == nil {
			continue
		}
		item := edit{stored[i], before[i], after[j], fmt.Sprintf("%s[%d]", e.path, j), reflect.Value{}}
		if slice.Kind() == reflect.Slice && j < slice.Len() {
			item.value = slice.Index(j)
		}
		if result[j], err = r.apply(item); err != nil {
			return nil, err
		}
	}
	return result, nil
}

// storedItems returns the stored item, or nil, for each item of before. The caller may have sorted or extended its copy of the list.
func storedItems(e edit, before []any) ([]any, error) {
	stored, _ := e.stored.([]any)
	m := matchItems(stored, before, agree)
	if len(m.removed) > 0 {
		return nil, fmt.Errorf("the object lacks the stored item %s[%d], which the patch would remove; "+
			"read the object again, and remove items only in the function that you pass", e.path, m.removed[0])
	}
	items := make([]any, len(before))
	for j, i := range m.origins {
		items[j] = stored[i]
	}
	return items, nil
}

// agree reports whether two values are equal in the fields that both have.
func agree(a, b any) bool {
	switch a := a.(type) {
	case []any:
		list, _ := b.([]any)
		return slices.EqualFunc(a, list, agree)
	case map[string]any:
		for name, value := range a {
			if other, ok := asObject(b)[name]; ok && !agree(value, other) {
				return false
			}
		}
		return asObject(b) != nil
	default:
		return a == b
	}
}

func isComposite(value any) bool {
	_, isList := value.([]any)
	return isList || asObject(value) != nil
}

// hasMoreFields reports whether stored has a field, at any depth, that seen lacks. It ignores the values that omitempty leaves out.
func hasMoreFields(stored, seen any) bool {
	switch stored := stored.(type) {
	case []any:
		list, _ := seen.([]any)
		return !slices.EqualFunc(stored, list, func(s, v any) bool { return !hasMoreFields(s, v) })
	case map[string]any:
		for name, value := range stored {
			if hasMoreFields(value, asObject(seen)[name]) {
				return true
			}
		}
		return false
	default:
		return seen == nil && !slices.Contains([]any{nil, false, "", json.Number("0")}, stored)
	}
}

// hasUndeclaredFields reports whether the element type of slice lacks a field of item.
func hasUndeclaredFields(item any, slice reflect.Value) bool {
	raw, err := json.Marshal(item)
	if err != nil || slice.Kind() != reflect.Slice {
		return true
	}
	decoder := json.NewDecoder(bytes.NewReader(raw))
	decoder.DisallowUnknownFields()
	return decoder.Decode(reflect.New(slice.Type().Elem()).Interface()) != nil
}

// An itemMatching pairs the items of a changed list with those that it had before.
type itemMatching struct {
	before, after []any

	origins        map[int]int // from an index in after to one in before
	removed, added []int       // the indexes in before and in after that have no partner
}

// matchItems pairs equal items, then items with the same name or type, and then items without either that were edited in place.
func matchItems(before, after []any, equal func(old, item any) bool) *itemMatching {
	m := &itemMatching{before: before, after: after, origins: map[int]int{}}
	for i := range before {
		m.removed = append(m.removed, i)
	}
	for j := range after {
		m.added = append(m.added, j)
	}
	for _, same := range []func(old, item any) bool{equal, sameID} {
		m.pair(func(i, j int) bool { return i == j && same(before[i], after[j]) }) // items that look alike keep their places
		m.pair(func(i, j int) bool { return same(before[i], after[j]) })
	}
	if slices.Equal(m.removed, m.added) {
		m.pair(func(i, j int) bool {
			return i == j && (idOf(before[i]) == "" || idOf(after[j]) == "") && !differInEveryField(before[i], after[j])
		})
	}
	return m
}

// pair gives each added item the first removed item that matches.
func (m *itemMatching) pair(matches func(i, j int) bool) {
	m.added = slices.DeleteFunc(m.added, func(j int) bool {
		at := slices.IndexFunc(m.removed, func(i int) bool { return matches(i, j) })
		if at >= 0 {
			m.origins[j] = m.removed[at]
			m.removed = slices.Delete(m.removed, at, at+1)
		}
		return at >= 0
	})
}

// isUncertain reports whether the change may not have removed item i. It may have edited or renamed the item, or removed
// another one that the Go type cannot tell from it.
func (m *itemMatching) isUncertain(i int, stored []any) bool {
	old := m.before[i]
	for j, twin := range m.origins {
		edited := !reflect.DeepEqual(m.before[twin], m.after[j])
		if reflect.DeepEqual(old, m.before[twin]) && !reflect.DeepEqual(stored[i], stored[twin]) || edited && sameID(old, m.before[twin]) {
			return true
		}
	}
	return slices.Contains(m.added, i) || len(m.added) > 0 && idOf(old) == ""
}

// differInEveryField reports whether an item with several fields has kept none of them. It may then be another item, not an edited one.
func differInEveryField(old, item any) bool {
	for name, value := range asObject(old) {
		if reflect.DeepEqual(value, asObject(item)[name]) {
			return false
		}
	}
	return len(asObject(old)) > 1
}

func sameID(a, b any) bool { return idOf(a) != "" && idOf(a) == idOf(b) }

// idOf returns the item's name or type, by which most Kubernetes lists identify an item, or "".
func idOf(item any) string {
	for _, key := range []string{"name", "type"} {
		if id, _ := asObject(item)[key].(string); id != "" {
			return id
		}
	}
	return ""
}
