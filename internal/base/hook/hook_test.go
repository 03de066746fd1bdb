package hook

import (
	"fmt"
	"reflect"
	"slices"
	"testing"
)

func TestHooksRunInOrderAndNilIsSkipped(t *testing.T) {
	var calls []string
	record := func(who string, of ...any) { calls = append(calls, who+fmt.Sprint(of...)) }
	f0, g0 := func() { record("f") }, func() { record("g") }
	f1, g1 := func(a int) { record("f", a) }, func(a int) { record("g", a) }
	f2, g2 := func(a, b int) { record("f", a, b) }, func(a, b int) { record("g", a, b) }
	f3, g3 := func(a, b, c int) { record("f", a, b, c) }, func(a, b, c int) { record("g", a, b, c) }
	Zero(f0, g0)()
	One(f1, g1)(1)
	Two(f2, g2)(1, 2)
	Three(f3, g3)(1, 2, 3)
	if want := []string{"f", "g", "f1", "g1", "f1 2", "g1 2", "f1 2 3", "g1 2 3"}; !slices.Equal(calls, want) {
		t.Errorf("got calls %q, want %q", calls, want)
	}
	same := func(got, want any) {
		t.Helper()
		if reflect.ValueOf(got).Pointer() != reflect.ValueOf(want).Pointer() {
			t.Error("a hook combined with nil was wrapped")
		}
	}
	same(Zero(f0, nil), f0)
	same(Zero(nil, g0), g0)
	same(One(f1, nil), f1)
	same(One(nil, g1), g1)
	same(Two(f2, nil), f2)
	same(Two(nil, g2), g2)
	same(Three(f3, nil), f3)
	same(Three(nil, g3), g3)
	if Zero(nil, nil) != nil || One[int](nil, nil) != nil || Two[int, int](nil, nil) != nil || Three[int, int, int](nil, nil) != nil {
		t.Error("combining two nil hooks returned a non-nil hook")
	}
}
