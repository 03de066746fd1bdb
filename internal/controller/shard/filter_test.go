package shard

import (
	"errors"
	"fmt"
	"slices"
	"testing"

	"millrace/fifo"
	"millrace/reflector"
	"millrace/wire"
)

// recordingSink is a reflector.Sink that records the events it receives.
type recordingSink struct {
	reflector.Sink

	events []string
	err    error
}

func (h *recordingSink) note(what string) func(*wire.Object) error {
	return func(o *wire.Object) error {
		h.events = append(h.events, what+" "+o.Key().String())
		return h.err
	}
}

func (h *recordingSink) Item(o *wire.Object) error   { return h.note("item")(o) }
func (h *recordingSink) Add(o *wire.Object) error    { return h.note("add")(o) }
func (h *recordingSink) Update(o *wire.Object) error { return h.note("update")(o) }
func (h *recordingSink) Delete(o *wire.Object) error { return h.note("delete")(o) }
func (h *recordingSink) Found(o *wire.Object) error  { return h.note("found")(o) }
func (h *recordingSink) Bookmark(version string)     { h.events = append(h.events, "bookmark "+version) }

func pod(t *testing.T, namespace, version string) *wire.Object {
	t.Helper()
	o, err := wire.NewScanner().Scan(wire.JSON,
		fmt.Appendf(nil, `{"apiVersion":"v1","kind":"Pod","metadata":{"namespace":%q,"name":"p","uid":"u","resourceVersion":%q}}`, namespace, version))
	if err != nil {
		t.Fatal(err)
	}
	return o
}

// The filter drops objects that belong to other shards. It replaces their add and update events with bookmarks, so the resourceVersion still advances.
func TestShardFilterForwardsOwnObjectsAndCountsThoseOfOtherShards(t *testing.T) {
	h, foreign := &recordingSink{err: errors.New("full")}, 0
	at := Hash("ours")
	sink := Over(h, Range{at, at + 1}, func() { foreign++ })
	for _, send := range []func(*wire.Object) error{sink.Item, sink.Add, sink.Update, sink.Delete, sink.Found} {
		if err := send(pod(t, "ours", "7")); !errors.Is(err, h.err) {
			t.Errorf("the sink's error was not returned: %v", err)
		}
		if err := send(pod(t, "theirs", "8")); err != nil {
			t.Error(err)
		}
	}
	want := []string{"item ours/p", "add ours/p", "bookmark 8", "update ours/p", "bookmark 8", "delete ours/p", "found ours/p"}
	if !slices.Equal(h.events, want) || foreign != 5 {
		t.Errorf("%d foreign, and heard: %q\nwant %q", foreign, h.events, want)
	}
}

func TestShardThatOwnsAllNamespacesDoesNotFilterEvents(t *testing.T) {
	f := fifo.New(nil, fifo.Config{})
	if Over(f, Range{}, nil) != reflector.Sink(f) {
		t.Error("the FIFO was wrapped in a filter")
	}
}
