package fifo_test

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"maps"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/types"

	"millrace/fifo"
	"millrace/wire"
)

// obj returns a minimal object in namespace "n".
func obj(tb testing.TB, name, uid, version string) *wire.Object {
	tb.Helper()
	o, err := wire.Scan(wire.JSON, fmt.Appendf(nil,
		`{"metadata":{"namespace":"n","name":%q,"uid":%q,"resourceVersion":%q}}`, name, uid, version))
	if err != nil {
		tb.Fatal(err)
	}
	return o
}

func key(name string) types.NamespacedName {
	return types.NamespacedName{Namespace: "n", Name: name}
}

// store is a minimal FIFO consumer that keeps objects in a map.
type store map[types.NamespacedName]*wire.Object

func (s store) Known(key types.NamespacedName) (types.UID, string, bool) {
	o, ok := s[key]
	if !ok {
		return "", "", false
	}
	return o.UID(), o.ResourceVersion(), true
}

func (s store) Keys() iter.Seq[types.NamespacedName] { return maps.Keys(s) }

// take applies an entry's deltas. It returns an error if a delta is inconsistent with the stored object.
func (s store) take(e fifo.Entry) error {
	for _, d := range e.Deltas {
		has := s[e.Key]
		switch d.Type {
		case fifo.Added:
			if has != nil {
				return fmt.Errorf("Added delta for %s, which is already stored", e.Key)
			}
			s[e.Key] = d.Object
		case fifo.Updated:
			if has == nil || has.UID() != d.Object.UID() {
				return fmt.Errorf("Updated delta for %s, which is not stored", e.Key)
			}
			s[e.Key] = d.Object
		case fifo.Deleted:
			if has != nil && has.UID() != d.UID {
				return fmt.Errorf("Deleted delta for %s has UID %s, but the stored UID is %s", e.Key, d.UID, has.UID())
			}
			delete(s, e.Key)
		case fifo.Sync:
			if has == nil || has.UID() != d.UID {
				return fmt.Errorf("Sync delta for %s, which is not stored", e.Key)
			}
		default: // a bookmark changes nothing
		}
	}
	return nil
}

// fixture is a FIFO and the store that consumes it.
type fixture struct {
	*fifo.FIFO
	t     testing.TB
	store store
}

func newFixture(tb testing.TB, cfg fifo.Config) *fixture {
	tb.Helper()
	s := store{}
	return &fixture{FIFO: fifo.New(s, cfg), t: tb, store: s}
}

// has fills the store with the given objects, by delivering them as an initial list at resourceVersion 1.
func (r *fixture) has(objects ...*wire.Object) *fixture {
	r.t.Helper()
	r.Begin()
	for _, o := range objects {
		if err := r.Item(o); err != nil {
			r.t.Fatal(err)
		}
	}
	r.Commit("1")
	r.pop()
	return r
}

// do calls one FIFO method for each word of script. For example, "+a/u1@2" calls Add for object a with UID u1 and resourceVersion 2.
// The prefixes ~, -, = and ? call Update, Delete, Item and Keep. The words begin, abort, commit@RV, bookmark@RV and resync call the method of that name.
func (r *fixture) do(script string) {
	r.t.Helper()
	for step := range strings.FieldsSeq(script) {
		word, version, _ := strings.Cut(step, "@")
		var err error
		switch word {
		case "begin":
			r.Begin()
		case "abort":
			r.Abort()
		case "resync":
			r.Resync()
		case "commit":
			r.Commit(version)
		case "bookmark":
			r.Bookmark(version)
		default:
			if name, unread := strings.CutPrefix(word, "?"); unread {
				r.Keep(key(name))
				continue
			}
			name, uid, _ := strings.Cut(word[1:], "/")
			o := obj(r.t, name, uid, version)
			err = map[byte]func(*wire.Object) error{'+': r.Add, '~': r.Update, '-': r.Delete, '=': r.Item}[word[0]](o)
		}
		if err != nil {
			r.t.Fatalf("the step %s failed: %v", step, err)
		}
	}
}

// pop drains the queue into the store and returns one formatted line per entry.
func (r *fixture) pop() []string {
	r.t.Helper()
	var lines []string
	for !r.Idle() {
		err := r.Pop(context.Background(), func(e fifo.Entry) error {
			lines = append(lines, show(e))
			return r.store.take(e)
		})
		if err != nil {
			r.t.Fatal(err)
		}
	}
	return lines
}

func (r *fixture) expect(want ...string) {
	r.t.Helper()
	if got := strings.Join(r.pop(), "\n"); got != strings.Join(want, "\n") {
		r.t.Errorf("popped:\n%s\nwant:\n%s", got, strings.Join(want, "\n"))
	}
}

func (r *fixture) synced() bool {
	select {
	case <-r.Synced():
		return true
	default:
		return false
	}
}

// show formats an entry's deltas and resourceVersion on one line.
func show(e fifo.Entry) string {
	var b strings.Builder
	b.WriteString(e.Key.Name)
	for _, d := range e.Deltas {
		fmt.Fprintf(&b, " %s", d.Type)
		if d.Type != fifo.Bookmark {
			fmt.Fprintf(&b, " %s", d.UID)
		}
		if d.Object != nil {
			fmt.Fprintf(&b, "@%s", d.Object.ResourceVersion())
		}
		if d.Merged > 0 {
			fmt.Fprintf(&b, "+%d", d.Merged)
		}
		if d.Initial {
			b.WriteString(" initial")
		}
		if d.FinalStateUnknown {
			b.WriteString(" unseen")
		}
	}
	return strings.TrimSpace(b.String()) + " →" + e.ResourceVersion
}

var errProcess = errors.New("cannot be processed")
