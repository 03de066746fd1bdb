package deepcopy_test

import (
	"reflect"
	"slices"
	"testing"
	"time"
	"unique"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/randfill"

	"millrace/crds"
	"millrace/internal/base/deepcopy"
)

func TestCopyIsEqualAndSharesNoMutableMemory(t *testing.T) {
	type objects struct {
		Pod         corev1.Pod
		TaskRun     *crds.TaskRun
		PipelineRun crds.PipelineRun
		Lists       map[string][]*int
	}
	for seed := range int64(100) {
		var original objects
		randfill.NewWithSeed(seed).NumElements(0, 2).MaxDepth(14).Funcs(
			func(v *any, _ randfill.Continue) { *v = []any{map[string]any{"a": true}} },
			func(e *runtime.RawExtension, _ randfill.Continue) { e.Raw = []byte("{}") },
			func(q *resource.Quantity, _ randfill.Continue) { *q = resource.MustParse("123456789012345678901") }, // needs a big.Int
		).Fill(&original)
		copied := *deepcopy.New(&original)
		if !reflect.DeepEqual(copied, original) {
			t.Fatalf("seed %d: the copy differs", seed)
		}
		wantDisjoint(t, "", reflect.ValueOf(copied), reflect.ValueOf(original))
		pod := *deepcopy.New(&original.Pod) // for a Pod, New calls the generated DeepCopyInto
		if !reflect.DeepEqual(pod, original.Pod) {
			t.Fatalf("seed %d: the pod's copy differs", seed)
		}
		wantDisjoint(t, "pod", reflect.ValueOf(pod), reflect.ValueOf(original.Pod))
	}
}

// outdated has a stale DeepCopyInto method, which does not copy the elements of Items.
type outdated struct{ Items []string }

func (o *outdated) DeepCopyInto(out *outdated) { *out = *o }

func TestOutdatedGeneratedMethodIsNotUsed(t *testing.T) {
	original := outdated{[]string{"a"}}
	wantDisjoint(t, "", reflect.ValueOf(*deepcopy.New(&original)), reflect.ValueOf(original))
}

func TestChangingACopiedQuantityLeavesTheOriginal(t *testing.T) {
	const large = "123456789012345678901" // needs a big.Int, which the copy shares
	original := struct{ Size resource.Quantity }{resource.MustParse(large)}
	copied := deepcopy.New(&original)
	copied.Size.Add(resource.MustParse("1"))
	copied.Size.Neg()
	if got := original.Size.AsDec().String(); got != large {
		t.Errorf("the original became %s", got)
	}
}

func wantDisjoint(t *testing.T, path string, a, b reflect.Value) {
	t.Helper()
	mutable := false
	switch a.Kind() {
	case reflect.Struct:
		// These types never change what their pointers refer to.
		immutable := []reflect.Type{reflect.TypeFor[time.Time](), reflect.TypeFor[resource.Quantity](), reflect.TypeFor[unique.Handle[string]]()}
		for i := 0; i < a.NumField() && !slices.Contains(immutable, a.Type()); i++ {
			wantDisjoint(t, path+"."+a.Type().Field(i).Name, a.Field(i), b.Field(i))
		}
	case reflect.Pointer:
		mutable = !a.IsNil() && a.Type().Elem().Size() > 0
		wantDisjoint(t, path, a.Elem(), b.Elem())
	case reflect.Interface:
		wantDisjoint(t, path, a.Elem(), b.Elem())
	case reflect.Slice:
		mutable = a.Cap() > 0
		for i := range a.Len() {
			wantDisjoint(t, path, a.Index(i), b.Index(i))
		}
	case reflect.Map:
		mutable = !a.IsNil()
		for key, value := range a.Seq2() {
			wantDisjoint(t, path, value, b.MapIndex(key))
		}
	default:
	}
	if mutable && a.Pointer() == b.Pointer() {
		t.Fatalf("the copy shares %s with the original", path)
	}
}

func TestTypesWithHiddenReferencesAreNotSupported(t *testing.T) {
	for _, v := range []any{[]any{}, struct{ p *int }{nil}, [1][]int{}, map[*int]int{}, []func(){}} {
		if deepcopy.Supports(reflect.TypeOf(v)) {
			t.Errorf("%T is supported, but a copy would share memory", v)
		}
	}
}
