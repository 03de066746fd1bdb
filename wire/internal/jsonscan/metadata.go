package jsonscan

import (
	"millrace/wire/internal/fieldpath"
	"millrace/wire/internal/input"
	"millrace/wire/internal/metadata"
)

// scanObject fills m from one API object. It follows the standard decoder for
// PartialObjectMetadata. The last duplicate key wins, except that duplicate maps and owners merge.
// A null leaves a string unchanged and empties a map. A field of the wrong type is an error.
func (s *Scanner) scanObject(m *metadata.Fields) {
	m.Reset()
	if !s.expectBracket('{', "an object") {
		return
	}
	for key := range s.Members() {
		node, from := m.Facets.Tree.Member(key), s.Pos
		switch string(key) {
		case "metadata":
			s.scanMetadata(m)
		case "kind":
			s.readStringField(&m.Kind)
		case "apiVersion":
			s.readStringField(&m.APIVersion)
		default:
			s.extractFromMember(&m.Facets, node, 0)
			continue
		}
		s.rescanToExtract(&m.Facets, node, from)
	}
}

func (s *Scanner) scanMetadata(m *metadata.Fields) {
	if s.Null() || !s.expectBracket('{', "an object for metadata") {
		return
	}
	m.From = s.Pos
	for key := range s.Members() {
		s.scanMetadataField(m, key)
	}
	m.To = s.Pos
	if m.Occurrences++; m.Occurrences > 1 {
		m.From, m.To = 0, 0
	}
}

// scanMetadataField reads one ObjectMeta field. Fields that m does not store are only type-checked.
func (s *Scanner) scanMetadataField(m *metadata.Fields, key []byte) {
	var unused input.Span
	var number int64
	var flag bool
	switch string(key) {
	case "name":
		s.readStringField(&m.Name)
	case "namespace":
		s.readStringField(&m.Namespace)
	case "generateName", "selfLink":
		s.readStringField(&unused)
	case "uid":
		s.readStringField(&m.UID)
	case "resourceVersion":
		s.readStringField(&m.ResourceVersion)
	case "generation":
		s.readIntField(&m.Generation)
	case "creationTimestamp":
		s.readTimeField(&flag)
	case "deletionTimestamp":
		s.readTimeField(&m.Deleting)
	case "deletionGracePeriodSeconds":
		s.readIntField(&number)
	case "labels":
		s.scanLabels(m)
	case "annotations":
		s.checkAnnotations()
	case "ownerReferences":
		s.scanOwners(m)
	case "finalizers":
		s.checkFinalizers()
	case "managedFields":
		s.Peek()
		m.ManagedFields.From = s.Pos
		s.checkManagedFields()
		m.ManagedFields.To = s.Pos
	default:
		s.Value()
	}
}

func (s *Scanner) scanLabels(m *metadata.Fields) {
	if s.Null() {
		m.Labels = m.Labels[:0]
		return
	}
	if !s.expectBracket('{', "an object for labels") {
		return
	}
	for more := s.Enter(); more; more = s.Next() {
		label := metadata.MapEntry{Key: s.readString()}
		s.Colon()
		s.readStringField(&label.Value)
		m.Labels = append(m.Labels, label)
	}
}

func (s *Scanner) checkAnnotations() {
	if s.Null() || !s.expectBracket('{', "an object for annotations") {
		return
	}
	for range s.Members() {
		var unused input.Span
		s.readStringField(&unused)
	}
}

func (s *Scanner) checkFinalizers() {
	if s.Null() || !s.expectBracket('[', "a list for finalizers") {
		return
	}
	for range s.Items() {
		var unused input.Span
		s.readStringField(&unused)
	}
}

func (s *Scanner) scanOwners(m *metadata.Fields) {
	if s.Null() {
		m.ClearOwners()
		return
	}
	if !s.expectBracket('[', "a list for ownerReferences") {
		return
	}
	n := 0
	for range s.Items() {
		if n == metadata.MaxOwners {
			s.In.Reject(metadata.ErrManyOwners)
			s.Value()
			continue
		}
		if n++; n > len(m.Owners) {
			m.GrowOwners()
		}
		s.scanOwner(&m.Owners[n-1])
	}
	if m.Owners = m.Owners[:n]; n == 0 {
		m.ClearOwners()
	}
}

func (s *Scanner) scanOwner(o *metadata.OwnerReference) {
	if s.Null() || !s.expectBracket('{', "an object for an owner") {
		return
	}
	for name := range s.Members() {
		var flag bool
		switch string(name) {
		case "apiVersion":
			s.readStringField(&o.APIVersion)
		case "kind":
			s.readStringField(&o.Kind)
		case "name":
			s.readStringField(&o.Name)
		case "uid":
			s.readStringField(&o.UID)
		case "controller":
			s.readBoolField(&o.Controller)
		case "blockOwnerDeletion":
			s.readBoolField(&flag)
		default:
			s.Value()
		}
	}
}

func (s *Scanner) checkManagedFields() {
	if s.Null() || !s.expectBracket('[', "a list for managedFields") {
		return
	}
	for range s.Items() {
		s.checkManagedFieldsEntry()
	}
}

func (s *Scanner) checkManagedFieldsEntry() {
	if s.Null() || !s.expectBracket('{', "an object for a manager") {
		return
	}
	for name := range s.Members() {
		var unused input.Span
		var flag bool
		switch string(name) {
		case "manager", "operation", "apiVersion", "fieldsType", "subresource":
			s.readStringField(&unused)
		case "time":
			s.readTimeField(&flag)
		default:
			s.Value()
		}
	}
}

// Annotation returns the value of an object's annotation and whether it is set.
func Annotation(object []byte, key string) (string, bool) {
	value, ok := lookupPath(object, fieldpath.Path{"metadata", "annotations", key})
	if !ok || len(value) < 2 || value[0] != '"' {
		return "", false
	}
	return string(unquote(value)), true
}

// lookupPath returns the JSON value at path p. The last duplicate key wins. Arrays are not
// searched.
func lookupPath(data []byte, p fieldpath.Path) (value []byte, ok bool) {
	c := cursor{Data: data}
	if len(p) == 0 {
		return data, true
	}
	if c.Peek() != '{' {
		return nil, false
	}
	for name := range c.Members() {
		inner := c.Value()
		if string(name) != p[0] {
			continue
		}
		if v, found := lookupPath(inner, p[1:]); found {
			value, ok = v, true
		}
	}
	return value, ok
}
