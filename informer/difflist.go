package informer

import (
	"bytes"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"

	"k8s.io/apimachinery/pkg/util/sets"
)

// A patch replaces a whole list, so it must carry over what the program cannot see. Only the API server knows a list's keys.
// Here, an item is therefore known only by its whole value: an edited item cannot be told from a new one in its place.

// applyToList returns the new list. An item that the change left as it was keeps its stored form.
func (r *editor) applyToList(e edit, afterItems []any) ([]any, error) {
	stored, _ := e.stored.([]any)
	seenItems, _ := e.seen.([]any)
	beforeItems, _ := e.before.([]any)
	r.needsSeen = true
	r.needsStored = r.needsStored || len(afterItems) > 0 && slices.ContainsFunc(beforeItems, isComposite)

	seen, after := encodeEach(seenItems), encodeEach(afterItems)
	if len(seen) != len(stored) || slices.Contains(partners(seen, encodeEach(beforeItems)), noPartner) {
		return nil, fmt.Errorf("%s has items or fields on the server that the object lacks, and a patch would erase them; "+
			"if the transform strips them, use Apply or ApplyStatus; otherwise read the object again", e.path)
	}
	change, result := compareLists(seen, after), slices.Clone(afterItems)
	for i, place := range change.places {
		if !change.isCertain(i) && hasHiddenFields(stored[i], seenItems[i], e.value) {
			return nil, fmt.Errorf("%s[%d] has fields that the Go type lacks, and a patch cannot tell which item they belong to after this change; "+
				"use Apply or ApplyStatus if the list has keys; otherwise declare those fields, or only add or only remove items in one patch", e.path, i)
		}
		if place != noPartner {
			result[place] = stored[i]
		}
	}
	return result, nil
}

// A listChange says what has become of a list's items.
type listChange struct {
	places []int // for each old item, its index in the new list, or noPartner

	// mayHaveEdited is set if some items went and others came.
	mayHaveEdited bool
	// isShuffled is set if the items that remain differ in order or number. The program may then have exchanged the values of
	// two items, or kept either of two that look alike.
	isShuffled bool
}

// compareLists compares two lists of encoded items.
func compareLists(before, after []string) listChange {
	oldKept, newKept := common(before, after), common(after, before)
	return listChange{
		places:        partners(before, after),
		mayHaveEdited: len(oldKept) < len(before) && len(newKept) < len(after),
		isShuffled:    !slices.Equal(oldKept, newKept),
	}
}

// isCertain reports whether the old item i has surely been kept or removed. An edit can give an item the value that another
// one had, so beside an edit, only an item that is still in its place is certain.
func (c listChange) isCertain(i int) bool {
	return !c.isShuffled && (!c.mayHaveEdited || c.places[i] == i)
}

const noPartner = -1

// partners returns, for each item, the index of an equal one in others, or noPartner. Equal items are paired in order.
func partners(items, others []string) []int {
	free := map[string][]int{}
	for j, other := range others {
		free[other] = append(free[other], j)
	}
	indexes := make([]int, len(items))
	for i, item := range items {
		indexes[i] = noPartner
		if candidates := free[item]; len(candidates) > 0 {
			indexes[i], free[item] = candidates[0], candidates[1:]
		}
	}
	return indexes
}

// common returns the items that also occur in others.
func common(items, others []string) (found []string) {
	occurs := sets.New(others...)
	for _, item := range items {
		if occurs.Has(item) {
			found = append(found, item)
		}
	}
	return found
}

func encodeEach(items []any) []string {
	encoded := make([]string, len(items))
	for i, item := range items {
		raw, _ := json.Marshal(item) //nolint:errchkjson // the item was decoded from JSON
		encoded[i] = string(raw)
	}
	return encoded
}

func isComposite(value any) bool {
	return isList(value) || asObject(value) != nil
}

// hasHiddenFields reports whether a stored item of slice has fields that the program cannot see. The encoding of the Go value
// also lacks a declared field that is empty, such as false with the tag omitempty. Only the Go type tells the two apart.
func hasHiddenFields(stored, seen any, slice reflect.Value) bool {
	missing := missingValues(nil, stored, seen)
	return len(missing) > 0 && (slices.ContainsFunc(missing, isNotEmpty) || hasUndeclaredFields(stored, indirect(slice)))
}

// missingValues appends the values in stored, at any depth, that seen has no place for. Two spellings of a value, such as 1h
// and 1h0m0s, count as the same.
func missingValues(missing []any, stored, seen any) []any {
	if list, ok := stored.([]any); ok {
		seenList, _ := seen.([]any)
		if len(seenList) != len(list) {
			return append(missing, list)
		}
		for i := range list {
			missing = missingValues(missing, list[i], seenList[i])
		}
	}
	for name, value := range asObject(stored) {
		if seenValue, ok := asObject(seen)[name]; ok {
			missing = missingValues(missing, value, seenValue)
		} else {
			missing = append(missing, value)
		}
	}
	return missing
}

// isNotEmpty reports whether omitempty and omitzero would keep a value.
func isNotEmpty(value any) bool {
	switch value := value.(type) {
	case []any:
		return len(value) > 0
	case map[string]any:
		return slices.ContainsFunc(slices.Collect(maps.Values(value)), isNotEmpty)
	default:
		return !slices.Contains([]any{nil, false, "", json.Number("0")}, value)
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
