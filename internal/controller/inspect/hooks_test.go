package inspect

import (
	"reflect"
	"testing"

	"millrace/reconcile"
	"millrace/reflector"
	"millrace/workqueue"
)

// A hook added to a Trace struct must also be added to its Then method, or combining two traces silently drops the hook.
func TestCombiningTwoSetsOfTraceHooksKeepsEveryHook(t *testing.T) {
	for _, none := range []any{workqueue.Trace[string]{}, reconcile.Trace{}, reflector.Trace{}} {
		kind := reflect.TypeOf(none)
		calls := make([]string, kind.NumField())
		watching := func(who string) reflect.Value {
			trace := reflect.New(kind).Elem()
			for i := range calls {
				trace.Field(i).Set(reflect.MakeFunc(kind.Field(i).Type, func([]reflect.Value) []reflect.Value {
					calls[i] += who
					return nil
				}))
			}
			return trace
		}
		then := func(f, g reflect.Value) reflect.Value {
			return f.MethodByName("Then").Call([]reflect.Value{g})[0]
		}
		both := then(watching("f"), watching("g"))
		neither := then(reflect.ValueOf(none), reflect.ValueOf(none))
		for i := range calls {
			field := kind.Field(i)
			if !neither.Field(i).IsNil() {
				t.Errorf("%s: combining two nil %s hooks returned a non-nil hook", kind, field.Name)
			}
			if both.Field(i).IsNil() {
				t.Errorf("%s: Then drops %s", kind, field.Name)
				continue
			}
			args := make([]reflect.Value, field.Type.NumIn())
			for n := range args {
				args[n] = reflect.Zero(field.Type.In(n))
			}
			both.Field(i).Call(args)
			if calls[i] != "fg" {
				t.Errorf("%s: %s called %q, want f and then g", kind, field.Name, calls[i])
			}
		}
	}
}
