package fifo_test

import (
	"errors"
	"slices"
	"testing"

	"millrace/fifo"
	"millrace/wire"
)

var errTransform = errors.New("cannot be transformed")

// counted returns a transform that records its calls and fails for the object with the given name.
func counted(calls *[]string, refuse string) func(*wire.Object) (*wire.Object, error) {
	return func(o *wire.Object) (*wire.Object, error) {
		*calls = append(*calls, o.Key().Name+"@"+o.ResourceVersion())
		if o.Key().Name == refuse {
			return nil, errTransform
		}
		return o.Cut(wire.Path{"metadata", "uid"})
	}
}

// Guarantee 8: the transform runs once per object version, and an error affects only that object.
func TestTransformRunsOncePerNewVersion(t *testing.T) {
	var calls []string
	r := newFixture(t, fifo.Config{Transform: counted(&calls, "")})
	r.do("begin =a/u1@1 =b/u2@2 commit@3")
	r.pop()
	r.do("begin =a/u1@1 =b/u2@4 commit@5 resync begin =a/u1@1 commit@6") // the last list deletes "b" without calling the transform
	r.pop()
	r.do("-a/u1@7")
	r.pop()
	want := []string{"a@1", "b@2", "b@4", "a@7"}
	if !slices.Equal(calls, want) {
		t.Errorf("transform calls = %q, want %q", calls, want)
	}
}

func TestConsumerSeesOnlyTransformedObjects(t *testing.T) {
	var calls []string
	r := newFixture(t, fifo.Config{Transform: counted(&calls, "")})
	r.do("+a/u1@1 ~a/u1@2 +b/u2@3 -b/u2@4")
	for !r.Idle() {
		err := r.Pop(t.Context(), func(e fifo.Entry) error {
			for _, d := range e.Deltas {
				if d.Object.Saved() == 0 {
					t.Errorf("%s of %s has not been transformed", d.Type, e.Key)
				}
			}
			return r.store.take(e)
		})
		if err != nil {
			t.Fatal(err)
		}
	}
}

// Guarantee 8: the transform runs once per object version, and an error affects only that object.
// In client-go, a transform error drops the watch event or fails the whole list.
func TestTransformErrorAffectsOnlyOneObject(t *testing.T) {
	var calls []string
	cfg := fifo.Config{Transform: counted(&calls, "bad")}
	r := newFixture(t, cfg)
	r.Begin()
	r.do("=a/u1@1")
	if err := r.Item(obj(t, "bad", "u2", "2")); !errors.Is(err, errTransform) {
		t.Errorf("Item returned %v, want the transform's error", err)
	}
	r.do("=c/u3@3 commit@4")
	r.expect("a Added u1@1 initial →", "c Added u3@3 initial →4")
	if !r.synced() {
		t.Error("the FIFO is not synced after its initial list was popped")
	}
	if err := r.Add(obj(t, "bad", "u2", "5")); !errors.Is(err, errTransform) {
		t.Errorf("Add returned %v, want the transform's error", err)
	}
	r.do("~c/u3@6")
	r.expect("Bookmark →5", "c Updated u3@6 →6")
}

// The FIFO must recover from a panic in the transform. Otherwise one bad object would crash every process that lists it.
func TestTransformPanicBecomesError(t *testing.T) {
	r := newFixture(t, fifo.Config{Transform: func(o *wire.Object) (*wire.Object, error) {
		if o.Key().Name == "bad" {
			panic("index out of range")
		}
		return o, nil
	}})
	r.Begin()
	if err := r.Item(obj(t, "bad", "u2", "2")); err == nil || err.Error() != "transform n/bad: panic: index out of range" {
		t.Errorf("Item returned %v, want the transform's panic as an error", err)
	}
	r.do("=c/u3@3 commit@4")
	r.expect("c Added u3@3 initial →4")
	if err := r.Delete(obj(t, "bad", "u2", "5")); err != nil {
		t.Errorf("Delete of an object that the transform panics on returned %v, want nil", err)
	}
	r.expect("Bookmark →5")
}

func TestRelistKeepsObjectRejectedByTransform(t *testing.T) {
	refuse := false
	r := newFixture(t, fifo.Config{Transform: func(o *wire.Object) (*wire.Object, error) {
		if refuse {
			return nil, errTransform
		}
		return o, nil
	}}).has(obj(t, "a", "u1", "1"))
	refuse = true
	r.Begin()
	if err := r.Item(obj(t, "a", "u1", "2")); !errors.Is(err, errTransform) {
		t.Errorf("Item returned %v, want the transform's error", err)
	}
	r.Commit("3")
	r.expect("Bookmark →3")
	if len(r.store) != 1 {
		t.Error("the rejected object was treated as deleted")
	}
	// A deletion must be delivered even if the transform rejects the final state.
	r.do("-a/u1@4")
	r.expect("a Deleted u1 unseen →4")
	if len(r.store) != 0 {
		t.Error("the object is still stored after its deletion")
	}
}

func TestAddFailsIfTransformChangesNameUIDOrResourceVersion(t *testing.T) {
	for name, other := range map[string]*wire.Object{
		"none":                    nil,
		"another name":            obj(t, "b", "u1", "1"),
		"another UID":             obj(t, "a", "u2", "1"),
		"another resourceVersion": obj(t, "a", "u1", "2"),
	} {
		r := newFixture(t, fifo.Config{Transform: func(*wire.Object) (*wire.Object, error) { return other, nil }})
		if err := r.Add(obj(t, "a", "u1", "1")); err == nil || r.Len() != 0 {
			t.Errorf("%s: Add returned %v and Len = %d, want an error and 0", name, err, r.Len())
		}
	}
}
