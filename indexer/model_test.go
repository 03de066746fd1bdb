package indexer_test

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"strconv"
	"testing"

	"k8s.io/apimachinery/pkg/types"

	"millrace/fifo"
	"millrace/indexer"
	"millrace/wire"
)

// model holds a simulated server's objects and a mirror built only from the indexer's change notifications.
type model struct {
	*rand.Rand
	t       *testing.T
	f       *fifo.FIFO
	x       *indexer.Indexer
	byApp   *indexer.Index[string]
	byOwner *indexer.Index[types.UID]
	packer  *indexer.Packer

	version int
	now     map[types.NamespacedName]*wire.Object
	mirror  map[types.NamespacedName]*wire.Object
}

func newModel(t *testing.T, seed uint64) *model {
	t.Helper()
	x := indexer.New("things")
	packer := indexer.NewPacker(x, indexer.PackConfig{After: 1, Every: 1})
	if err := packer.Learn(obj(t, "a", "u1", "1", "app=1", "^o1", "^o2")); err != nil {
		t.Fatal(err)
	}
	return &model{
		packer:  packer,
		Rand:    rand.New(rand.NewPCG(seed, 5)),
		t:       t,
		f:       fifo.New(x, fifo.Config{}),
		x:       x,
		byApp:   indexer.AddIndex(x, "app", indexer.Label("app")),
		byOwner: indexer.AddIndex(x, "owner", indexer.OwnerUID),
		now:     map[types.NamespacedName]*wire.Object{},
		mirror:  map[types.NamespacedName]*wire.Object{},
	}
}

// write makes a random change on the server. If deliver is false, the FIFO gets no event and only a relist can
// find the change.
func (m *model) write(deliver bool) {
	m.version++
	name := string(rune('a' + m.IntN(8)))
	was, exists := m.now[key(name)]
	uid := fmt.Sprint("u", m.version)
	if exists {
		uid = string(was.UID())
	}
	o := obj(m.t, name, uid, strconv.Itoa(m.version), fmt.Sprint("app=", m.IntN(3)), fmt.Sprint("^o", m.IntN(3)), fmt.Sprint("^o", m.IntN(3)))
	send := m.f.Add
	switch {
	case exists && m.IntN(3) == 0:
		delete(m.now, o.Key())
		send = m.f.Delete
	case exists:
		m.now[o.Key()] = o
		send = m.f.Update
	default:
		m.now[o.Key()] = o
	}
	if deliver {
		m.must(send(o))
	}
}

func (m *model) must(err error) {
	if err != nil {
		m.t.Fatal(err)
	}
}

// disconnectAndRelist makes changes without delivering their events, and then relists.
func (m *model) disconnectAndRelist() {
	for range m.IntN(6) {
		m.write(false)
	}
	m.f.Begin()
	for _, o := range m.sorted(m.now) {
		m.must(m.f.Item(o))
	}
	m.f.Commit(strconv.Itoa(m.version + 1))
	m.version++
}

func (m *model) sorted(objects map[types.NamespacedName]*wire.Object) []*wire.Object {
	return slices.SortedFunc(maps.Values(objects), func(a, b *wire.Object) int {
		if a.Key().Name < b.Key().Name {
			return -1
		}
		return 1
	})
}

// applyToMirror applies a change notification to the test's own copy of the cache. The test fails if the change contradicts that copy.
func (m *model) applyToMirror(c indexer.Change) {
	has := m.mirror[c.Key]
	switch c.Type {
	case indexer.Created:
		if has != nil || c.Old != nil {
			m.t.Errorf("%s: the object already exists", show(c))
		}
		m.mirror[c.Key] = c.New
	case indexer.Updated:
		if has == nil || !same(has, c.Old) {
			m.t.Errorf("%s: Old differs from the previous state", show(c))
		}
		if c.Resync != (c.Old == c.New) {
			m.t.Errorf("%s: Resync must be set exactly when Old == New", show(c))
		}
		m.mirror[c.Key] = c.New
	case indexer.Deleted:
		if has != nil && has.UID() != c.Old.UID() || c.New != nil {
			m.t.Errorf("%s: wrong UID, or New is set", show(c))
		}
		delete(m.mirror, c.Key)
	default:
		m.t.Errorf("the handler received %s, want a create, update or delete", show(c))
	}
}

// pop applies one FIFO entry, then compares the cache and its indexes with the copy that the test built from change notifications.
func (m *model) pop() {
	m.must(m.f.Pop(context.Background(), func(e fifo.Entry) error {
		for _, c := range m.x.Apply(e) {
			m.applyToMirror(c)
		}
		return nil
	}))
	apps, owners := map[string][]types.NamespacedName{}, map[types.UID][]types.NamespacedName{}
	var size int64
	for _, o := range m.sorted(m.mirror) {
		app, _ := o.Label("app")
		apps[app] = append(apps[app], o.Key())
		uids := map[types.UID]bool{}
		indexer.OwnerUID(o, func(uid types.UID) { uids[uid] = true })
		for uid := range uids {
			owners[uid] = append(owners[uid], o.Key())
		}
		size += int64(o.Size())
	}
	for i := range 3 {
		app, owner := strconv.Itoa(i), types.UID(fmt.Sprint("o", i))
		m.same("app "+app, m.byApp.Keys(app), apps[app])
		m.same("owner "+string(owner), m.byOwner.Keys(owner), owners[owner])
	}
	if m.IntN(2) == 0 && !slices.EqualFunc(m.x.Objects(""), m.sorted(m.mirror), same) {
		m.t.Errorf("the cache differs from the mirror")
	}
	s := m.x.Stats()
	if s.Objects != len(m.mirror) || s.Bytes > size || s.Packed.Objects == 0 && s.Bytes != size {
		m.t.Errorf("%+v, want %d objects of %d bytes", s, len(m.mirror), size)
	}
	if err := m.x.Check(); err != nil {
		m.t.Error(err)
	}
	if m.byApp.Values() != len(apps) || m.byOwner.Values() != len(owners) {
		m.t.Errorf("an index holds values that no object has")
	}
}

// same compares two objects by content, because decompression returns a new pointer.
func same(a, b *wire.Object) bool {
	return a == b || a.Key() == b.Key() && a.UID() == b.UID() && a.ResourceVersion() == b.ResourceVersion() && bytes.Equal(a.Bytes(), b.Bytes())
}

// sweepAndRead may compress the idle objects, and may then read one object, which can decompress it. Both choices are random.
func (m *model) sweepAndRead() {
	for range 3 * max(0, m.IntN(3)-1) {
		m.must(m.packer.Sweep(context.Background()))
	}
	k := key(string(rune('a' + m.IntN(8))))
	has := m.mirror[k]
	for range m.IntN(3) {
		if o, ok := m.x.Object(k); ok != (has != nil) || ok && !same(o, has) {
			m.t.Errorf("%s: %v, want %v", k, o, has)
		}
	}
}

func (m *model) same(what string, got, want []types.NamespacedName) {
	if !slices.Equal(got, want) {
		m.t.Errorf("%s: %v, want %v", what, got, want)
	}
}

// Guarantee 2: replaying the change notifications reproduces the cache contents.
func TestReplayingNotificationsReproducesCacheAfterRandomOperations(t *testing.T) {
	seeds := uint64(60)
	if testing.Short() {
		seeds = 20
	}
	for seed := range seeds {
		t.Run(strconv.FormatUint(seed, 10), func(t *testing.T) {
			m := newModel(t, seed)
			m.disconnectAndRelist()
			for range 250 {
				switch m.IntN(15) {
				case 12, 13, 14:
					m.sweepAndRead()
				case 0:
					m.disconnectAndRelist()
				case 1:
					m.f.Resync()
				case 2, 3, 4:
					if m.f.Len() > 0 {
						m.pop()
					}
				default:
					m.write(true)
				}
			}
			m.disconnectAndRelist()
			for m.f.Len() > 0 {
				m.pop()
			}
			for k, o := range m.now {
				if got := m.mirror[k]; got == nil || got.ResourceVersion() != o.ResourceVersion() || got.UID() != o.UID() {
					t.Errorf("%s: %v, the server has %s", k, got, o.ResourceVersion())
				}
			}
			if len(m.mirror) != len(m.now) {
				t.Errorf("%d objects, the server has %d", len(m.mirror), len(m.now))
			}
			if s := m.x.Stats(); s.Packs == 0 || s.Unpacks == 0 {
				t.Errorf("nothing was packed: %+v", s)
			}
		})
	}
}
