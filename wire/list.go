package wire

import (
	"fmt"
	"io"

	"millrace/wire/internal/input"
	"millrace/wire/internal/jsonscan"
	"millrace/wire/internal/metadata"
	"millrace/wire/internal/protoscan"
)

// ListMeta is what a list says about itself.
type ListMeta struct {
	ResourceVersion    string
	Continue           string // the token of the next page; empty on the last one
	RemainingItemCount int64  // how many items the next pages have; 0 when the server does not say
}

// List reads one page of a list as it arrives: item is called for each object
// before the next one is read, so what is held is one object and a read buffer,
// however long the list. That object is lent, and is item's until item returns:
// what is kept of it is its Own(), or its key, UID and resourceVersion. The
// list's own metadata may stand before the items or behind them; it is complete
// when List returns.
//
// An item that cannot be read comes as a *ScanError and no object. Its key
// still exists on the server: whoever counts it as vanished would delete it. If
// item returns an error, List stops and returns that error as it is. Otherwise
// an error means that the page is not complete: the source's,
// io.ErrUnexpectedEOF, ErrTooLarge, ErrFormat or a *SyntaxError.
//
// In protobuf a list must say what it is before it says what is in it; one whose
// kind does not name its items ("List") is refused.
//
// Items are normalised: where they lack kind and apiVersion (built-in kinds do)
// these are added from the list's, if it has named them by then.
func (s *Scanner) List(f Format, r io.Reader, item func(*Object, error) error) (ListMeta, error) {
	p := pageReader{current: objectBuffer{scanner: s}, fields: s.newFields(), onItem: item}
	p.lexer.Buffer = input.FromReader(r)
	var list metadata.List
	switch f {
	case JSON:
		p.lexer.ScanList(&list, &p.fields, p.jsonItem)
	case Protobuf:
		protoscan.ScanList(&p.lexer.Buffer, &list, &p.fields, p.protobufItem)
	default:
		return ListMeta{}, ErrFormat
	}
	switch in := &p.lexer.Buffer; {
	case p.stopped:
		return ListMeta{}, in.Err
	case in.Err != nil:
		return ListMeta{}, fmt.Errorf("read list: %w", publicError(input.UnexpectedEOF(in.Err)))
	case in.Invalid != nil:
		return ListMeta{}, fmt.Errorf("read list: %w", publicError(in.Invalid))
	case !list.HasItems:
		return ListMeta{}, fmt.Errorf("read list of kind %q: %w", list.Kind, metadata.ErrNotList)
	}
	return ListMeta{ResourceVersion: list.ResourceVersion, Continue: list.Continue, RemainingItemCount: list.RemainingItemCount}, nil
}

// pageReader turns the scanned items of one list page into Objects.
type pageReader struct {
	lexer   jsonscan.Lexer // protobuf lists use only its Buffer
	fields  metadata.Fields
	current objectBuffer
	onItem  func(*Object, error) error
	stopped bool // true if lexer.Err came from onItem
}

func (p *pageReader) jsonItem(object input.Range, t jsonscan.TypeMeta) {
	p.requireName()
	p.deliver(p.current.borrowJSON(&p.lexer.Buffer, &p.fields, object, t))
}

func (p *pageReader) protobufItem(apiVersion, kind, body []byte) {
	p.requireName()
	p.deliver(p.current.borrowProtobuf(&p.lexer.Buffer, &p.fields, apiVersion, kind, body))
}

func (p *pageReader) requireName() {
	if p.fields.Name.Empty() {
		p.lexer.Reject(errMissingName)
	}
}

func (p *pageReader) deliver(o *Object, err error) {
	if err := p.onItem(o, err); err != nil {
		p.lexer.Err, p.stopped = err, true
	}
	p.current.invalidate()
}
