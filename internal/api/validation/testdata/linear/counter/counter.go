// Package counter counts the steps of the code that TestGraphValidationIsLinear instruments.
package counter

import "reflect"

// Steps is the count so far.
var Steps int

// Elements counts one step per element of a slice or map, and returns it.
func Elements[T any](collection T) T {
	if v := reflect.ValueOf(collection); v.Kind() == reflect.Slice || v.Kind() == reflect.Map {
		Steps += v.Len()
	}
	return collection
}
