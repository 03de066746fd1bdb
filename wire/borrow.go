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

// objectBuffer holds the memory of a borrowed Object, one whose bytes are still in the read buffer.
// It is reused for each object. Copying each object at once would be wasteful, because most listed
// objects are then dropped or stripped.
type objectBuffer struct {
	object  Object
	scanner *Scanner // interns the strings of owned copies; may be nil

	// rawPrefix holds the bytes to prepend to object.raw. In JSON, these are any missing kind and
	// apiVersion. In protobuf, they are the envelope.
	rawPrefix []byte
	// apiVersion and kind come from the protobuf envelope.
	apiVersion, kind []byte
	// managedFields locates metadata.managedFields in object.raw, so that Cut need not rescan it.
	managedFields input.Range

	encodedFacets    string // the encoded facet values; points into encodedFacetsBuf, and is empty if unknown
	encodedFacetsBuf []byte

	jsonCutter     jsonscan.Cutter
	protobufCutter protoscan.Cutter

	unescapedStrings []byte // storage for unescaped JSON strings
}

// borrowJSON returns the scanned JSON as a borrowed Object. It takes a missing kind or apiVersion
// from t.
func (b *objectBuffer) borrowJSON(in *input.Buffer, m *metadata.Fields, object input.Range, t jsonscan.TypeMeta) (*Object, error) {
	if err := b.scanner.validate(in, m, in.Text(m.Kind)); err != nil {
		return nil, err
	}
	raw := in.Data[object.From:object.To:object.To]
	b.rawPrefix = t.AppendPrefix(b.rawPrefix[:0], m, raw)
	if len(b.rawPrefix) > 0 {
		raw = raw[1:] // b.rawPrefix already starts with the object's opening brace.
	}
	start := object.To - len(raw)
	b.managedFields = input.Range{From: m.ManagedFields.From - start, To: m.ManagedFields.To - start}
	o := b.buildObject(in, m, JSON, raw)
	if shift := len(b.rawPrefix) - start; m.To > 0 && m.To+shift <= math.MaxUint32 {
		o.metadataStart, o.metadataEnd = uint32(m.From+shift), uint32(m.To+shift)
	}
	return o, nil
}

// borrowProtobuf returns the scanned protobuf as a borrowed Object. It encodes a new
// runtime.Unknown envelope, because list items arrive without one.
func (b *objectBuffer) borrowProtobuf(in *input.Buffer, m *metadata.Fields, apiVersion, kind, body []byte) (*Object, error) {
	if err := b.scanner.validate(in, m, kind); err != nil {
		return nil, err
	}
	b.apiVersion, b.kind = apiVersion, kind
	b.rawPrefix = protoscan.AppendEnvelope(b.rawPrefix[:0], apiVersion, kind, len(body))
	return b.buildObject(in, m, Protobuf, slices.Clip(body)), nil
}

// buildObject overwrites b.object with the scanned metadata m and the object's bytes raw.
func (b *objectBuffer) buildObject(in *input.Buffer, m *metadata.Fields, f Format, raw []byte) *Object {
	o := &b.object
	labels, owners := input.Reuse(o.labels), input.Reuse(o.owners)
	b.unescapedStrings = input.Reuse(b.unescapedStrings)
	b.encodedFacetsBuf = input.Reuse(b.encodedFacetsBuf)
	if f == JSON || m.Facets.Tree.HasProtobufFacets() {
		b.encodedFacetsBuf = m.Facets.Encode(b.encodedFacetsBuf, in)
	}
	b.encodedFacets = unsafeString(b.encodedFacetsBuf)
	*o = Object{borrowedFrom: b, raw: raw, format: f, generation: m.Generation, deleting: m.Deleting}
	o.setNameUIDAndVersion(in, m)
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

// setNameUIDAndVersion copies the name, UID and resourceVersion in a single allocation.
func (o *Object) setNameUIDAndVersion(in *input.Buffer, m *metadata.Fields) {
	var buf [384]byte
	b := append(buf[:0], in.Text(m.Name)...)
	nameEnd := len(b)
	b = append(b, in.Text(m.UID)...)
	uidEnd := len(b)
	b = append(b, in.Text(m.ResourceVersion)...)
	all := string(b)
	o.key.Name, o.uid, o.resourceVersion = all[:nameEnd], types.UID(all[nameEnd:uidEnd]), all[uidEnd:]
}

// borrowString returns a string that is valid until the next object is read.
func (b *objectBuffer) borrowString(in *input.Buffer, s input.Span) string {
	if !s.Escaped {
		return unsafeString(in.Data[s.From:s.To])
	}
	from := len(b.unescapedStrings)
	b.unescapedStrings = in.AppendUnescaped(b.unescapedStrings, s)
	return unsafeString(b.unescapedStrings[from:])
}

func unsafeString(b []byte) string {
	return unsafe.String(unsafe.SliceData(b), len(b)) //nolint:gosec // Borrowed strings alias the buffer; race builds detect misuse.
}

// maxLabelsForLinearSearch is the label count up to which a linear search is cheaper than a map.
const maxLabelsForLinearSearch = 32

// appendLabels appends the scanned labels to labels. For a duplicate key the last value wins.
func (b *objectBuffer) appendLabels(labels []label, in *input.Buffer, spans []metadata.MapEntry) []label {
	var index map[string]int
	if len(spans) > maxLabelsForLinearSearch {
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

// labelIndex returns the position of key, or len(labels) for a new key. index may be nil.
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

// invalidate overwrites the borrowed Object in -race builds, so that tests catch code that retains
// it.
func (b *objectBuffer) invalidate() {
	if !poisonBorrowed || b.object.borrowedFrom == nil {
		return
	}
	o := &b.object
	for _, used := range [][]byte{o.raw, b.unescapedStrings, b.encodedFacetsBuf} {
		for i := range used {
			used[i] = '#'
		}
	}
	clear(o.labels)
	clear(o.owners)
	*o = Object{labels: o.labels[:0], owners: o.owners[:0], key: types.NamespacedName{Name: "borrowed object used after the next read"}}
}

func (o *Object) borrowedRawPrefix() []byte {
	if o.borrowedFrom == nil {
		return nil
	}
	return o.borrowedFrom.rawPrefix
}

// encodedLength returns len(o.Bytes()) without allocating.
func (o *Object) encodedLength() int { return len(o.borrowedRawPrefix()) + len(o.raw) }

// cloneMetadata returns an owned copy of o without its bytes. It always copies the owner
// references, because they may share an allocation with o and would then keep o's bytes in memory.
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
	n.facetValues = o.borrowedFrom.scanner.internFacetValues(o.borrowedFrom.encodedFacets)
	return n
}

// allocObject allocates an Object and its owner references. A single owner shares the Object's
// allocation.
func allocObject(ownerCount int) (*Object, []Owner) {
	switch ownerCount {
	case 0:
		return new(Object), nil
	case 1:
		combined := new(struct {
			Object
			owner [1]Owner
		})
		return &combined.Object, combined.owner[:]
	default:
		return new(Object), make([]Owner, ownerCount)
	}
}

// concat joins two byte slices. It uses a strings.Builder to avoid zeroing the memory first.
func concat(prefix, rest []byte) []byte {
	var b strings.Builder
	b.Grow(len(prefix) + len(rest))
	b.Write(prefix)
	b.Write(rest)
	return input.BuilderBytes(&b)
}
