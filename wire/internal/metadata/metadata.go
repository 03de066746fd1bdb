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

	From, To      int         // range of the JSON "metadata" value; zero unless Occurrences is 1
	Occurrences   int         // number of "metadata" members
	ManagedFields input.Range // range of the last JSON "managedFields" value
}

type MapEntry struct{ Key, Value input.Span }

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
	// MaxOwners is how many owners an object may have. Of owners that have a
	// name and a UID, as a server demands, no more than this fit into what etcd
	// takes; without a bound, three bytes of a hostile object, {}, would become
	// seventy of ours.
	MaxOwners = 1 << 15
	// maxReusedOwners is more than usual: room for as many is not kept.
	maxReusedOwners = 16
)

// ErrManyOwners is the fault of an object with more than 32768 owners. The
// ordinary decoder would take it.
var ErrManyOwners = errors.New("more owners than an object can have")

// ClearOwners also wipes what lies behind the end of the list: an element that is
// decoded a second time keeps the fields that the second text does not mention.
func (m *Fields) ClearOwners() {
	if cap(m.Owners) > maxReusedOwners {
		m.Owners = nil // or every later object would pay for it
		return
	}
	clear(m.Owners[:cap(m.Owners)])
	m.Owners = m.Owners[:0]
}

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
var ErrNotList = errors.New("no items: the answer is not a list")
