package wire

import (
	"fmt"
	"io"

	"millrace/wire/internal/input"
	"millrace/wire/internal/jsonscan"
	"millrace/wire/internal/metadata"
	"millrace/wire/internal/protoscan"
)

// ListMeta is the metadata of one page of a list.
type ListMeta struct {
	ResourceVersion    string
	Continue           string // token for the next page; empty on the last page
	RemainingItemCount int64  // items on later pages; 0 if the server omits it
}

// List streams one page of a list, and calls item with each object before reading the next. The
// object is borrowed until item returns. An item without kind and apiVersion gets them from the
// list, if the list's fields come first. In protobuf they must come first, and the generic kind
// "List" is rejected.
//
// An unreadable item is passed as a *ScanError. It still exists on the server, so the caller must
// not treat it as deleted. If item returns an error, List stops and returns that error unwrapped.
// Any other error means that the page is incomplete: the source's error, io.ErrUnexpectedEOF,
// ErrTooLarge, ErrFormat or a *SyntaxError.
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
