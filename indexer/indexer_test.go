package indexer_test

import (
	"testing"

	"millrace/fifo"
	"millrace/indexer"
)

// Guarantee 1: applying the same deltas always produces the same cache contents and change notifications.
func TestApplyingDeltasReturnsMatchingChangeNotifications(t *testing.T) {
	old := obj(t, "a", "u1", "1")
	now := obj(t, "a", "u1", "2")
	next := obj(t, "a", "u2", "3")
	unseen := fifo.Delta{Type: fifo.Deleted, UID: "u1", FinalStateUnknown: true}
	tests := []struct {
		name   string
		has    bool // the cache starts with the old object
		deltas []fifo.Delta
		want   string
		holds  string
	}{
		{"add", false, []fifo.Delta{added(old)}, "create a - u1@1", "u1@1"},
		{"update", true, []fifo.Delta{updated(now)}, "update a u1@1 u1@2", "u1@2"},
		{"add then update", false, []fifo.Delta{added(old), updated(now)}, "create a - u1@1\nupdate a u1@1 u1@2", "u1@2"},
		{"delete", true, []fifo.Delta{deleted(now)}, "delete a u1@2 -", ""},
		{"delete with unknown final state", true, []fifo.Delta{unseen}, "delete a u1@1 - unseen", ""},
		{"recreate", true, []fifo.Delta{deleted(now), added(next)}, "delete a u1@2 -\ncreate a - u2@3", "u2@3"},
		{"recreate with unknown final state", true, []fifo.Delta{unseen, added(next)}, "delete a u1@1 - unseen\ncreate a - u2@3", "u2@3"},
		{"resync", true, []fifo.Delta{{Type: fifo.Sync, UID: "u1"}}, "update a u1@1 u1@1 resync", "u1@1"},
		{"delete of an uncached object", false, []fifo.Delta{deleted(now)}, "delete a u1@2 -", ""},
		{"delete of an uncached object with unknown final state", false, []fifo.Delta{unseen}, "", ""},
		{"resync of an uncached object", false, []fifo.Delta{{Type: fifo.Sync, UID: "u1"}}, "", ""},
		{"a bookmark", true, []fifo.Delta{{Type: fifo.Bookmark}}, "", "u1@1"},
		{"update with a new UID", true, []fifo.Delta{updated(next)}, "delete a u1@1 - unseen\ncreate a - u2@3", "u2@3"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			x := indexer.New("things")
			if test.has {
				put(x, old)
			}
			if got := showAll(x.Apply(entry("a", "", test.deltas...))); got != test.want {
				t.Errorf("changes:\n%s\nwant:\n%s", got, test.want)
			}
			holds := ""
			if o, ok := x.Object(key("a")); ok {
				holds = string(o.UID()) + "@" + o.ResourceVersion()
			}
			if holds != test.holds {
				t.Errorf("holds %q, want %q", holds, test.holds)
			}
		})
	}
}

func TestApplyCopiesInitialAndMergedFieldsFromDeltaToNotification(t *testing.T) {
	d := added(obj(t, "a", "u1", "1"))
	d.Initial, d.Merged = true, 4
	if got := showAll(indexer.New("things").Apply(entry("a", "", d))); got != "create a - u1@1 initial +4" {
		t.Errorf("Apply returned %q, want an initial create with 4 merged changes", got)
	}
}

func TestChangeNotificationReturnsOldObjectOnlyIfNewObjectIsNil(t *testing.T) {
	old, now := obj(t, "a", "u1", "1"), obj(t, "a", "u1", "2")
	if (indexer.Change{Old: old, New: now}).Object() != now || (indexer.Change{Old: old}).Object() != old {
		t.Error("Object must return New if it is set, and Old otherwise")
	}
}

// Guarantee 10: the cache's statistics match its contents exactly.
func TestStatsTrackCacheContents(t *testing.T) {
	a, b := obj(t, "a", "u1", "1"), obj(t, "b", "u2", "2", "app=web")
	bigger := obj(t, "a", "u1", "3", "app=web", "tier=front")
	cut, err := bigger.Cut([]string{"metadata", "labels"})
	if err != nil {
		t.Fatal(err)
	}
	x := indexerWith(t, a, b)
	expect := func(objects int, bytes, saved int) {
		t.Helper()
		if s := x.Stats(); s.Objects != objects || s.Bytes != int64(bytes) || s.SavedBytes != int64(saved) {
			t.Errorf("%+v, want %d objects, %d bytes, %d saved", s, objects, bytes, saved)
		}
	}
	expect(2, a.Size()+b.Size(), 0)
	x.Apply(entry("a", "", updated(cut)))
	expect(2, cut.Size()+b.Size(), cut.Saved())
	x.Apply(entry("b", "", deleted(b)))
	x.Apply(entry("a", "", deleted(cut), added(a)))
	expect(1, a.Size(), cut.Saved())
	x.Apply(entry("a", "", deleted(a)))
	expect(0, 0, cut.Saved())
}

// Guarantee 6: listing the cache returns a consistent snapshot, sorted by key.
func TestObjectsAreSortedByKey(t *testing.T) {
	x := indexerWith(t, obj(t, "c", "u3", "1"), obj(t, "a", "u1", "1"), obj(t, "b", "u2", "1"),
		scan(t, `{"metadata":{"namespace":"m","name":"z"}}`), scan(t, `{"metadata":{"namespace":"o","name":"a"}}`))
	list := func(namespace string) string {
		s := ""
		for _, o := range x.Objects(namespace) {
			s += o.Key().String() + " "
		}
		return s
	}
	if got := list(""); got != "m/z n/a n/b n/c o/a " {
		t.Errorf("listing all namespaces returned %q, want m/z n/a n/b n/c o/a", got)
	}
	if got := list("n"); got != "n/a n/b n/c " {
		t.Errorf("listing the namespace n returned %q, want n/a n/b n/c", got)
	}
	if got := list("nowhere"); got != "" {
		t.Errorf("listing an empty namespace returned %q, want nothing", got)
	}
}
