package jsonscan

import (
	"millrace/wire/internal/fieldpath"
	"millrace/wire/internal/input"
	"millrace/wire/internal/metadata"
)

// scanObject fills m from one API object. It follows the standard decoder for
// PartialObjectMetadata. The last duplicate key wins, except that duplicate maps and owners merge.
// A null leaves a string unchanged and empties a map. A field of the wrong type is an error.
func (l *Lexer) scanObject(m *metadata.Fields) {
	m.Reset()
	if !l.expectBracket('{', "an object") {
		return
	}
	for more := l.enterContainer('{'); more; more = l.nextElement('{') {
		key := l.Text(l.readKey())
		node, from := m.Facets.Tree.Member(key), l.Pos
		switch string(key) {
		case "metadata":
			l.scanMetadata(m)
		case "kind":
			l.readStringField(&m.Kind)
		case "apiVersion":
			l.readStringField(&m.APIVersion)
		default:
			l.extractFromMember(&m.Facets, node, 0)
			continue
		}
		l.rescanToExtract(&m.Facets, node, from)
	}
}

func (l *Lexer) scanMetadata(m *metadata.Fields) {
	if l.consumeIfNull() || !l.expectBracket('{', "an object for metadata") {
		return
	}
	m.From = l.Pos
	for more := l.enterContainer('{'); more; more = l.nextElement('{') {
		l.scanMetadataField(m, l.readKey())
	}
	m.To = l.Pos
	if m.Occurrences++; m.Occurrences > 1 {
		m.From, m.To = 0, 0
	}
}

// scanMetadataField reads one ObjectMeta field. Fields that m does not store are only type-checked.
func (l *Lexer) scanMetadataField(m *metadata.Fields, key input.Span) {
	var unused input.Span
	var number int64
	var flag bool
	switch string(l.Text(key)) {
	case "name":
		l.readStringField(&m.Name)
	case "namespace":
		l.readStringField(&m.Namespace)
	case "generateName", "selfLink":
		l.readStringField(&unused)
	case "uid":
		l.readStringField(&m.UID)
	case "resourceVersion":
		l.readStringField(&m.ResourceVersion)
	case "generation":
		l.readIntField(&m.Generation)
	case "creationTimestamp":
		l.readTimeField(&flag)
	case "deletionTimestamp":
		l.readTimeField(&m.Deleting)
	case "deletionGracePeriodSeconds":
		l.readIntField(&number)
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
	if l.consumeIfNull() {
		m.Labels = m.Labels[:0]
		return
	}
	if !l.expectBracket('{', "an object for labels") {
		return
	}
	for more := l.enterContainer('{'); more; more = l.nextElement('{') {
		label := metadata.MapEntry{Key: l.readKey()}
		l.readStringField(&label.Value)
		m.Labels = append(m.Labels, label)
	}
}

func (l *Lexer) checkAnnotations() {
	if l.consumeIfNull() || !l.expectBracket('{', "an object for annotations") {
		return
	}
	for more := l.enterContainer('{'); more; more = l.nextElement('{') {
		var unused input.Span
		l.readKey()
		l.readStringField(&unused)
	}
}

func (l *Lexer) checkFinalizers() {
	if l.consumeIfNull() || !l.expectBracket('[', "a list for finalizers") {
		return
	}
	for more := l.enterContainer('['); more; more = l.nextElement('[') {
		var unused input.Span
		l.readStringField(&unused)
	}
}

func (l *Lexer) scanOwners(m *metadata.Fields) {
	if l.consumeIfNull() {
		m.ClearOwners()
		return
	}
	if !l.expectBracket('[', "a list for ownerReferences") {
		return
	}
	n := 0
	for more := l.enterContainer('['); more; more = l.nextElement('[') {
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
	if l.consumeIfNull() || !l.expectBracket('{', "an object for an owner") {
		return
	}
	for more := l.enterContainer('{'); more; more = l.nextElement('{') {
		var flag bool
		switch string(l.Text(l.readKey())) {
		case "apiVersion":
			l.readStringField(&o.APIVersion)
		case "kind":
			l.readStringField(&o.Kind)
		case "name":
			l.readStringField(&o.Name)
		case "uid":
			l.readStringField(&o.UID)
		case "controller":
			l.readBoolField(&o.Controller)
		case "blockOwnerDeletion":
			l.readBoolField(&flag)
		default:
			l.skipValue()
		}
	}
}

func (l *Lexer) checkManagedFields() {
	if l.consumeIfNull() || !l.expectBracket('[', "a list for managedFields") {
		return
	}
	for more := l.enterContainer('['); more; more = l.nextElement('[') {
		l.checkManagedFieldsEntry()
	}
}

func (l *Lexer) checkManagedFieldsEntry() {
	if l.consumeIfNull() || !l.expectBracket('{', "an object for a manager") {
		return
	}
	for more := l.enterContainer('{'); more; more = l.nextElement('{') {
		var unused input.Span
		var flag bool
		switch string(l.Text(l.readKey())) {
		case "manager", "operation", "apiVersion", "fieldsType", "subresource":
			l.readStringField(&unused)
		case "time":
			l.readTimeField(&flag)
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

// lookupPath returns the JSON value at path p. The last duplicate key wins. Arrays are not
// searched.
func lookupPath(data []byte, p fieldpath.Path) (value []byte, ok bool) {
	l := NewLexer(data)
	if len(p) == 0 {
		return data, true
	}
	if l.peek() != '{' {
		return nil, false
	}
	for more := l.enterContainer('{'); more; more = l.nextElement('{') {
		matches := string(l.Text(l.readKey())) == p[0]
		inner := l.readRawValue()
		if !matches {
			continue
		}
		if v, found := lookupPath(inner, p[1:]); found {
			value, ok = v, true
		}
	}
	return value, ok
}
