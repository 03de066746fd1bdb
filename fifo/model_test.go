package fifo_test

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"k8s.io/apimachinery/pkg/types"

	"millrace/fifo"
	"millrace/wire"
)

// server models an API server as a log of changes, each with its own resourceVersion.
type server struct {
	*rand.Rand
	t       *testing.T
	version int
	uids    int
	now     map[string]*wire.Object
	log     []change
}

// change is one write. Its object is the new state, or the final state for a deletion.
type change struct {
	version int
	deleted bool
	created bool
	object  *wire.Object
}

func (s *server) write() {
	s.version++
	name := string(rune('a' + s.IntN(6)))
	is, exists := s.now[name]
	switch {
	case !exists:
		s.uids++
		o := obj(s.t, name, fmt.Sprint("u", s.uids), strconv.Itoa(s.version))
		s.now[name] = o
		s.log = append(s.log, change{version: s.version, object: o, created: true})
	case s.IntN(3) == 0:
		o := obj(s.t, name, string(is.UID()), strconv.Itoa(s.version))
		delete(s.now, name)
		s.log = append(s.log, change{version: s.version, object: o, deleted: true})
	default:
		o := obj(s.t, name, string(is.UID()), strconv.Itoa(s.version))
		s.now[name] = o
		s.log = append(s.log, change{version: s.version, object: o})
	}
}

// held reports whether o was the server's current version of the object at any time from the given resourceVersion onward.
// A nil o stands for "the object does not exist".
func (s *server) held(key types.NamespacedName, o *wire.Object, since int) bool {
	version := func(o *wire.Object) string {
		if o == nil {
			return ""
		}
		return o.ResourceVersion()
	}
	state := "" // the resourceVersion of the object so far; empty if absent
	for _, c := range s.log {
		if c.object.Key() != key {
			continue
		}
		if c.version > since && state == version(o) {
			return true
		}
		if state = c.object.ResourceVersion(); c.deleted {
			state = ""
		}
	}
	return state == version(o)
}

// stream acts as the reflector: it feeds the server's changes to the FIFO.
type stream struct {
	*server
	r         *fixture
	delivered int    // how many of the changes in server.log have been delivered
	last      string // the last resourceVersion that the consumer received
	busy      bool   // the consumer is processing an entry

	// corrupts selects the fault to inject into lists: unparsable objects if true, aborted lists if false.
	corrupts bool
	unread   map[types.NamespacedName]bool
}

// event delivers the next change, if any.
func (s *stream) event() {
	if s.delivered == len(s.log) {
		return
	}
	c := s.log[s.delivered]
	s.delivered++
	deliver := s.r.Update
	switch {
	case c.deleted:
		deliver = s.r.Delete
	case c.created:
		deliver = s.r.Add
	}
	if err := deliver(c.object); err != nil {
		s.t.Fatal(err)
	}
}

// list delivers the server's objects in random order while the consumer keeps running. If complete is false, it
// delivers a subset and aborts, and the watch resumes from its previous position.
func (s *stream) list(complete bool) {
	s.r.Begin()
	names := slices.Sorted(maps.Keys(s.now))
	s.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
	for _, name := range names {
		s.consume()
		if !complete && s.IntN(2) == 0 {
			continue
		}
		if s.corrupts && s.IntN(4) == 0 {
			s.unread[key(name)] = true
			s.r.Keep(key(name))
			continue
		}
		if err := s.r.Item(s.now[name]); err != nil {
			s.t.Fatal(err)
		}
	}
	if !complete {
		s.r.Abort()
		return
	}
	s.delivered = len(s.log)
	s.changes()
	s.r.Commit(strconv.Itoa(s.version))
}

// changes delivers writes that occur during a streaming list (KEP-3157). They arrive before the final bookmark and
// count as part of the list.
func (s *stream) changes() {
	for range s.IntN(4) {
		s.write()
	}
	for s.delivered < len(s.log) {
		s.consume()
		c := s.log[s.delivered]
		s.delivered++
		deliver := s.r.Item
		if c.deleted {
			deliver = s.r.Delete
		}
		if err := deliver(c.object); err != nil {
			s.t.Fatal(err)
		}
	}
}

// consume decides at random whether to pop an entry. It does nothing while another entry is being processed.
func (s *stream) consume() {
	if !s.busy && !s.r.Idle() && s.IntN(3) == 0 {
		s.pop(0)
	}
}

func (s *stream) step() {
	switch s.IntN(20) {
	case 0:
		s.list(true)
	case 1:
		s.list(s.corrupts)
	case 2:
		s.r.Resync()
	case 3:
		if s.delivered == len(s.log) && s.version > 0 {
			s.r.Bookmark(strconv.Itoa(s.version))
		}
	case 4, 5, 6, 7, 8, 9, 10:
		s.write()
	default:
		s.event()
	}
}

// pop processes and validates one entry. Meanwhile the producer performs the given number of operations, to simulate concurrency.
func (s *stream) pop(meanwhile int) {
	s.busy = true
	defer func() { s.busy = false }()
	err := s.r.Pop(context.Background(), func(e fifo.Entry) error {
		for range meanwhile {
			s.step()
		}
		if len(e.Deltas) > 3 {
			return fmt.Errorf("%d deltas", len(e.Deltas))
		}
		if err := s.r.store.take(e); err != nil {
			return fmt.Errorf("%w: %s", err, show(e))
		}
		if err := s.deletesNothingAlive(e); err != nil {
			return err
		}
		s.last = cmp.Or(e.ResourceVersion, s.last)
		return s.checkFreshness(e.ResourceVersion)
	})
	if err != nil {
		s.t.Fatal(err)
	}
}

// deletesNothingAlive returns an error if the entry deletes an object that still exists on the server. The check is skipped if the
// test injects aborted lists, because the watch that resumes after an aborted list may replay old deletions.
func (s *stream) deletesNothingAlive(e fifo.Entry) error {
	is := s.now[e.Key.Name]
	for _, d := range e.Deltas {
		if s.corrupts && d.Type == fifo.Deleted && is != nil && is.UID() == d.UID {
			return fmt.Errorf("Deleted delta for %s, which still exists: %s", is.UID(), show(e))
		}
	}
	return nil
}

// checkFreshness checks that every stored object is at least as recent as resourceVersion. It skips objects that a list reported as unparsable.
func (s *stream) checkFreshness(resourceVersion string) error {
	if resourceVersion == "" {
		return nil
	}
	since, err := strconv.Atoi(resourceVersion)
	if err != nil {
		return err
	}
	for c := range 6 {
		k := key(string(rune('a' + c)))
		if has := s.r.store[k]; !s.unread[k] && !s.held(k, has, since) {
			return fmt.Errorf("at %s, %s is older: %v", resourceVersion, k, has)
		}
	}
	return nil
}

// Guarantee 6: after processing a FIFO entry, the consumer has received every change up to that entry's resourceVersion.
func TestStoreEventuallyMatchesServerAfterRandomEventsAndRelists(t *testing.T) {
	seeds := uint64(150)
	if testing.Short() {
		seeds = 50
	}
	for seed := range seeds {
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			s := &stream{
				server:   &server{Rand: rand.New(rand.NewPCG(seed, 4)), t: t, now: map[string]*wire.Object{}},
				r:        newFixture(t, fifo.Config{}),
				corrupts: seed%5 == 0,
				unread:   map[types.NamespacedName]bool{},
			}
			s.list(true)
			for range 300 {
				s.step()
				for !s.r.Idle() && s.IntN(2) == 0 {
					s.pop(s.IntN(4))
				}
			}
			for s.delivered < len(s.log) {
				s.event()
			}
			if s.corrupts { // finish with a list in which every object can be parsed
				s.corrupts = false
				s.list(true)
			}
			s.r.Bookmark(strconv.Itoa(s.version))
			for !s.r.Idle() {
				s.pop(0)
			}
			s.compare()
		})
	}
}

func (s *stream) compare() {
	s.t.Helper()
	if len(s.r.store) != len(s.now) {
		s.t.Errorf("the store has %d objects, the server %d", len(s.r.store), len(s.now))
	}
	for name, want := range s.now {
		if got := s.r.store[key(name)]; got == nil || got.UID() != want.UID() || got.ResourceVersion() != want.ResourceVersion() {
			s.t.Errorf("%s: %v, want %v", name, got, want)
		}
	}
	if s.last != strconv.Itoa(s.version) {
		s.t.Errorf("published %q, the server is at %d", s.last, s.version)
	}
	if !s.r.synced() {
		s.t.Error("not synced")
	}
}
