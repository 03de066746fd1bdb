// Package metadata defines the result of a scan, which is the same for JSON and protobuf.
package metadata

import (
	"errors"

	"millrace/wire/internal/facet"
	"millrace/wire/internal/input"
)

// Fields locates the metadata of one object in the input. It is reused for each object.
type Fields struct {
	Name, Namespace, UID, ResourceVersion input.Span
	Kind, APIVersion                      input.Span

	Generation int64
	Deleting   bool
	Labels     []MapEntry
	Owners     []OwnerReference
	Facets     facet.Collector

	From, To      int         // byte range of the JSON "metadata" value; zero unless Occurrences is 1
	Occurrences   int         // number of "metadata" keys in the JSON object
	ManagedFields input.Range // byte range of the last JSON "managedFields" value
}

// MapEntry locates one label or annotation.
type MapEntry struct{ Key, Value input.Span }

// OwnerReference locates the fields of one owner reference.
type OwnerReference struct {
	APIVersion, Kind, Name, UID input.Span
	Controller                  bool
}

// Reset prepares m for the next object.
func (m *Fields) Reset() {
	m.ClearOwners()
	m.Facets.Reset()
	*m = Fields{Labels: input.Reuse(m.Labels), Owners: m.Owners, Facets: m.Facets}
}

const (
	// MaxOwners limits an object's owner references. etcd cannot store this many valid ones. The
	// limit bounds memory, because each empty reference takes 3 bytes of JSON but about 70 bytes
	// here.
	MaxOwners = 1 << 15
	// maxReusedOwners is the largest Owners slice to reuse, since it is zeroed for every object.
	maxReusedOwners = 16
)

// ErrManyOwners means that an object has more than MaxOwners owner references.
var ErrManyOwners = errors.New("the object has too many owner references")

// ClearOwners empties Owners and zeroes its spare capacity, which GrowOwners reuses.
func (m *Fields) ClearOwners() {
	if cap(m.Owners) > maxReusedOwners {
		m.Owners = nil
		return
	}
	clear(m.Owners[:cap(m.Owners)])
	m.Owners = m.Owners[:0]
}

// GrowOwners extends Owners by one element, which may keep earlier contents. If the JSON has the
// ownerReferences key twice, the two lists thus merge element by element, as in the standard
// decoder.
func (m *Fields) GrowOwners() {
	if n := len(m.Owners); n < cap(m.Owners) {
		m.Owners = m.Owners[:n+1]
		return
	}
	m.Owners = append(m.Owners, OwnerReference{})
}

// List is the metadata of one page of a list.
type List struct {
	Kind, APIVersion          string
	ResourceVersion, Continue string
	RemainingItemCount        int64
	HasItems                  bool // true if the items field is present, even if empty
}

// ErrNotList means that a response is not a list. It may be a Table, for example.
var ErrNotList = errors.New("the response is not a list: it has no items field")
