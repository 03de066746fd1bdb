package jsonscan

import (
	"millrace/wire/internal/fieldpath"
	"millrace/wire/internal/input"
	"millrace/wire/internal/metadata"
)

// scanObject fills m from one API object. It matches the standard decoder for
// PartialObjectMetadata: the last duplicate key wins, duplicate maps and owners merge, null leaves
// a string unchanged and empties a map, and any field of the wrong type is an error.
func (l *Lexer) scanObject(m *metadata.Fields) {
	m.Reset()
	if !l.expectBracket('{', "an object") {
		return
	}
	for more := l.enter('{'); more; more = l.nextElement('{') {
		key := l.Text(l.readKey())
		node, from := m.Facets.Tree.Member(key), l.Pos
		switch string(key) {
		case "metadata":
			l.scanMetadata(m)
		case "kind":
			l.stringField(&m.Kind)
		case "apiVersion":
			l.stringField(&m.APIVersion)
		default:
			l.collectMember(&m.Facets, node, 0)
			continue
		}
		l.rescanForFacets(&m.Facets, node, from)
	}
}

func (l *Lexer) scanMetadata(m *metadata.Fields) {
	if l.acceptNull() || !l.expectBracket('{', "an object for metadata") {
		return
	}
	m.From = l.Pos
	for more := l.enter('{'); more; more = l.nextElement('{') {
		l.scanMetadataField(m, l.readKey())
	}
	m.To = l.Pos
	if m.Occurrences++; m.Occurrences > 1 {
		m.From, m.To = 0, 0
	}
}

// scanMetadataField handles every ObjectMeta field. Unused fields are only type-checked.
func (l *Lexer) scanMetadataField(m *metadata.Fields, key input.Span) {
	var unused input.Span
	var number int64
	var flag bool
	switch string(l.Text(key)) {
	case "name":
		l.stringField(&m.Name)
	case "namespace":
		l.stringField(&m.Namespace)
	case "generateName", "selfLink":
		l.stringField(&unused)
	case "uid":
		l.stringField(&m.UID)
	case "resourceVersion":
		l.stringField(&m.ResourceVersion)
	case "generation":
		l.intField(&m.Generation)
	case "creationTimestamp":
		l.timeField(&flag)
	case "deletionTimestamp":
		l.timeField(&m.Deleting)
	case "deletionGracePeriodSeconds":
		l.intField(&number)
	case "labels":
		l.scanLabels(m)
	case "annotations":
		l.checkAnnotations()
	case "ownerReferences":
		l.scanOwners(m)
	case "finalizers":
		l.checkFinalizers()
	case "managedFields":
		l.peek()
		m.ManagedFields.From = l.Pos
		l.checkManagedFields()
		m.ManagedFields.To = l.Pos
	default:
		l.skipValue()
	}
}

func (l *Lexer) scanLabels(m *metadata.Fields) {
	if l.acceptNull() {
		m.Labels = m.Labels[:0]
		return
	}
	if !l.expectBracket('{', "an object for labels") {
		return
	}
	for more := l.enter('{'); more; more = l.nextElement('{') {
		label := metadata.MapEntry{Key: l.readKey()}
		l.stringField(&label.Value)
		m.Labels = append(m.Labels, label)
	}
}

func (l *Lexer) checkAnnotations() {
	if l.acceptNull() || !l.expectBracket('{', "an object for annotations") {
		return
	}
	for more := l.enter('{'); more; more = l.nextElement('{') {
		var unused input.Span
		l.readKey()
		l.stringField(&unused)
	}
}

func (l *Lexer) checkFinalizers() {
	if l.acceptNull() || !l.expectBracket('[', "a list for finalizers") {
		return
	}
	for more := l.enter('['); more; more = l.nextElement('[') {
		var unused input.Span
		l.stringField(&unused)
	}
}

func (l *Lexer) scanOwners(m *metadata.Fields) {
	if l.acceptNull() {
		m.ClearOwners()
		return
	}
	if !l.expectBracket('[', "a list for ownerReferences") {
		return
	}
	n := 0
	for more := l.enter('['); more; more = l.nextElement('[') {
		if n == metadata.MaxOwners {
			l.Reject(metadata.ErrManyOwners)
			l.skipValue()
			continue
		}
		if n++; n > len(m.Owners) {
			m.GrowOwners()
		}
		l.scanOwner(&m.Owners[n-1])
	}
	if m.Owners = m.Owners[:n]; n == 0 {
		m.ClearOwners()
	}
}

func (l *Lexer) scanOwner(o *metadata.OwnerReference) {
	if l.acceptNull() || !l.expectBracket('{', "an object for an owner") {
		return
	}
	for more := l.enter('{'); more; more = l.nextElement('{') {
		var flag bool
		switch string(l.Text(l.readKey())) {
		case "apiVersion":
			l.stringField(&o.APIVersion)
		case "kind":
			l.stringField(&o.Kind)
		case "name":
			l.stringField(&o.Name)
		case "uid":
			l.stringField(&o.UID)
		case "controller":
			l.boolField(&o.Controller)
		case "blockOwnerDeletion":
			l.boolField(&flag)
		default:
			l.skipValue()
		}
	}
}

func (l *Lexer) checkManagedFields() {
	if l.acceptNull() || !l.expectBracket('[', "a list for managedFields") {
		return
	}
	for more := l.enter('['); more; more = l.nextElement('[') {
		l.checkManagedFieldsEntry()
	}
}

func (l *Lexer) checkManagedFieldsEntry() {
	if l.acceptNull() || !l.expectBracket('{', "an object for a manager") {
		return
	}
	for more := l.enter('{'); more; more = l.nextElement('{') {
		var unused input.Span
		var flag bool
		switch string(l.Text(l.readKey())) {
		case "manager", "operation", "apiVersion", "fieldsType", "subresource":
			l.stringField(&unused)
		case "time":
			l.timeField(&flag)
		default:
			l.skipValue()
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

// lookupPath returns the value at p. The last duplicate wins, and arrays are not searched.
func lookupPath(data []byte, p fieldpath.Path) (value []byte, ok bool) {
	l := NewLexer(data)
	if len(p) == 0 {
		return data, true
	}
	if l.peek() != '{' {
		return nil, false
	}
	for more := l.enter('{'); more; more = l.nextElement('{') {
		matches := string(l.Text(l.readKey())) == p[0]
		inner := l.rawValue()
		if !matches {
			continue
		}
		if v, found := lookupPath(inner, p[1:]); found {
			value, ok = v, true
		}
	}
	return value, ok
}
