package wire

import (
	"math"
	"slices"
	"strings"
	"unsafe"

	"k8s.io/apimachinery/pkg/types"

	"millrace/wire/internal/input"
	"millrace/wire/internal/jsonscan"
	"millrace/wire/internal/metadata"
	"millrace/wire/internal/protoscan"
)

// A loan is what a reader hands out: one Object, again and again, whose bytes
// are still where they were read. Most of what a list brings is known already
// and dropped, and what is kept loses some fields first, so a copy made here
// would be thrown away. Whoever keeps an object copies it once, with Own or
// with Cut.
//
// Key, UID and resourceVersion are no part of the loan: these strings anybody
// may keep, as everybody does.
type objectBuffer struct {
	object  Object
	scanner *Scanner // whose strings an owned object shares; nil: nobody's

	// prefix goes before the object's raw when it is kept: the members that an
	// item of a list lacks, or the envelope of protobuf. Empty: raw is all.
	prefix []byte
	// apiVersion and kind are what the envelope says, in protobuf.
	apiVersion, kind []byte
	// managedFields is where in raw the value of managedFields is. It is often the
	// longest of metadata, and the first to be cut: nobody need look for its
	// end a second time. Empty where that is not known.
	managedFields input.Range

	encodedFacets string // what o.facets.text will be; "" if that is not known
	facetBuf      []byte // where it is

	// jsonCutter and messages are what Cut works with.
	jsonCutter     jsonscan.Cutter
	protobufCutter protoscan.Cutter

	unquoted []byte // decoded strings: those that do not stand in raw as they are
}

// borrowJSON returns the scanned JSON object. It adds a missing kind or apiVersion from t.
func (b *objectBuffer) borrowJSON(in *input.Buffer, m *metadata.Fields, object input.Range, t jsonscan.TypeMeta) (*Object, error) {
	if err := b.scanner.validate(in, m, in.Text(m.Kind)); err != nil {
		return nil, err
	}
	raw := in.Data[object.From:object.To:object.To]
	b.prefix = t.AppendPrefix(b.prefix[:0], m, raw)
	if len(b.prefix) > 0 {
		raw = raw[1:] // The opening brace is in the prefix.
	}
	start := object.To - len(raw)
	b.managedFields = input.Range{From: m.ManagedFields.From - start, To: m.ManagedFields.To - start}
	o := b.build(in, m, JSON, raw)
	if shift := len(b.prefix) - start; m.To > 0 && m.To+shift <= math.MaxUint32 {
		o.metadataFrom, o.metadataTo = uint32(m.From+shift), uint32(m.To+shift)
	}
	return o, nil
}

// borrowProtobuf returns the scanned protobuf object, with a canonical envelope as prefix.
func (b *objectBuffer) borrowProtobuf(in *input.Buffer, m *metadata.Fields, apiVersion, kind, body []byte) (*Object, error) {
	if err := b.scanner.validate(in, m, kind); err != nil {
		return nil, err
	}
	b.apiVersion, b.kind = apiVersion, kind
	b.prefix = protoscan.AppendEnvelope(b.prefix[:0], apiVersion, kind, len(body))
	return b.build(in, m, Protobuf, slices.Clip(body)), nil
}

// build makes the loan's Object of what m has noted; its bytes are raw, a part
// of the buffer.
func (b *objectBuffer) build(in *input.Buffer, m *metadata.Fields, f Format, raw []byte) *Object {
	o := &b.object
	labels, owners := input.Reuse(o.labels), input.Reuse(o.owners)
	b.unquoted = input.Reuse(b.unquoted)
	b.facetBuf = input.Reuse(b.facetBuf)
	if f == JSON || m.Facets.Tree.HasProtobufFacets() {
		b.facetBuf = m.Facets.Encode(b.facetBuf, in)
	}
	b.encodedFacets = unsafeString(b.facetBuf)
	*o = Object{borrowedFrom: b, raw: raw, format: f, generation: m.Generation, deleting: m.Deleting}
	o.setIdentity(in, m)
	o.key.Namespace = b.scanner.intern(unsafeString(in.Text(m.Namespace)))
	o.labels = b.appendLabels(labels, in, m.Labels)
	for _, ref := range m.Owners {
		owners = append(owners, Owner{
			APIVersion: b.borrowString(in, ref.APIVersion),
			Kind:       b.borrowString(in, ref.Kind),
			Name:       b.borrowString(in, ref.Name),
			UID:        types.UID(b.borrowString(in, ref.UID)),
			Controller: ref.Controller,
		})
	}
	o.owners = owners
	return o
}

// setIdentity fills in what is kept of every object: three strings, in one piece.
func (o *Object) setIdentity(in *input.Buffer, m *metadata.Fields) {
	var buf [384]byte
	b := append(buf[:0], in.Text(m.Name)...)
	name := len(b)
	b = append(b, in.Text(m.UID)...)
	uid := len(b)
	b = append(b, in.Text(m.ResourceVersion)...)
	all := string(b)
	o.key.Name, o.uid, o.resourceVersion = all[:name], types.UID(all[name:uid]), all[uid:]
}

// borrowString is the text of a string for as long as the loan lasts.
func (b *objectBuffer) borrowString(in *input.Buffer, s input.Span) string {
	if !s.Escaped {
		return unsafeString(in.Data[s.From:s.To])
	}
	from := len(b.unquoted)
	b.unquoted = input.AppendUnquoted(b.unquoted, in.Data[s.From:s.To])
	return unsafeString(b.unquoted[from:])
}

// unsafeString is a string in the place of some bytes, which must stay as they are
// while anybody has it.
func unsafeString(b []byte) string {
	return unsafe.String(unsafe.SliceData(b), len(b)) //nolint:gosec // That is what a loan is; the race detector's build looks for who breaks it.
}

// maxLinearLabels is up to where looking through the labels is cheaper than a map of
// them.
const maxLinearLabels = 32

// appendLabels appends the last of several values of each key. Whatever the number of
// labels, it takes time in proportion.
func (b *objectBuffer) appendLabels(labels []label, in *input.Buffer, spans []metadata.MapEntry) []label {
	var index map[string]int
	if len(spans) > maxLinearLabels {
		index = make(map[string]int, len(spans))
	}
	for _, entry := range spans {
		key := b.borrowString(in, entry.Key)
		i := labelIndex(labels, key, index)
		if i == len(labels) {
			labels = append(labels, label{key: key})
		}
		labels[i].value = b.borrowString(in, entry.Value)
	}
	return labels
}

// labelIndex is where the label of that key is, or the end. at is an index of all
// keys found so far, or nil.
func labelIndex(labels []label, key string, index map[string]int) int {
	if index == nil {
		for i := range labels {
			if labels[i].key == key {
				return i
			}
		}
		return len(labels)
	}
	if i, ok := index[key]; ok {
		return i
	}
	index[key] = len(labels)
	return len(labels)
}

// invalidate ends the loan. With the race detector on, it sees to it that whoever
// has kept the object finds out.
func (b *objectBuffer) invalidate() {
	if !poisonBorrowed || b.object.borrowedFrom == nil {
		return
	}
	o := &b.object
	for _, used := range [][]byte{o.raw, b.unquoted, b.facetBuf} {
		for i := range used {
			used[i] = '#'
		}
	}
	clear(o.labels)
	clear(o.owners)
	*o = Object{labels: o.labels[:0], owners: o.owners[:0], key: types.NamespacedName{Name: "an object that was not its holder's any more"}}
}

// prefix is what raw lacks at its beginning.
func (o *Object) prefix() []byte {
	if o.borrowedFrom == nil {
		return nil
	}
	return o.borrowedFrom.prefix
}

// length is how many bytes Bytes has.
func (o *Object) length() int { return len(o.prefix()) + len(o.raw) }

// cloneMetadata is a copy of this object with facts of its own; its bytes have to follow.
// The owners are copied in any case: they may be in one piece with o, which then
// would be kept too, and its bytes (see room).
func (o *Object) cloneMetadata() *Object {
	n, owners := allocObject(len(o.owners))
	*n = *o
	n.borrowedFrom, n.raw, n.owners = nil, nil, owners
	copy(n.owners, o.owners)
	if o.borrowedFrom == nil {
		return n
	}
	n.labels = append([]label(nil), o.labels...)
	o.borrowedFrom.scanner.internMetadata(n)
	n.facets = o.borrowedFrom.scanner.internFacets(o.borrowedFrom.encodedFacets)
	return n
}

// allocObject is an Object, and room for its owners. Most have one or none, which
// takes no allocation of its own.
func allocObject(owners int) (*Object, []Owner) {
	switch owners {
	case 0:
		return new(Object), nil
	case 1:
		combined := new(struct {
			Object
			owner [1]Owner
		})
		return &combined.Object, combined.owner[:]
	default:
		return new(Object), make([]Owner, owners)
	}
}

// concat is a copy of two pieces, one after the other. A Builder does not wipe
// its room before it is written to, as make would.
func concat(prefix, rest []byte) []byte {
	var b strings.Builder
	b.Grow(len(prefix) + len(rest))
	b.Write(prefix)
	b.Write(rest)
	return input.BuilderBytes(&b)
}
