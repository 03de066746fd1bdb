package wire

import (
	"fmt"
	"io"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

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
// object is valid only until item returns. An object without kind and apiVersion inherits them from
// the list, if the list declares them before its items. A protobuf list must do so, and must not
// have the generic kind "List".
//
// An unreadable item is passed as a *ScanError. It still exists on the server, so the caller must
// not treat it as deleted. If item returns an error, List stops and returns that error unwrapped.
// Any other error means that the page is incomplete: the source's error, io.ErrUnexpectedEOF,
// ErrTooLarge, ErrFormat or a *SyntaxError.
func (s *Scanner) List(f Format, r io.Reader, item func(*Object, error) error) (ListMeta, error) {
	meta, _, err := s.ListWithType(f, r, item)
	return meta, err
}

// ListWithType is like List, but also returns the list's own apiVersion and kind, such as "PodList".
func (s *Scanner) ListWithType(f Format, r io.Reader, item func(*Object, error) error) (ListMeta, metav1.TypeMeta, error) {
	p := pageReader{currentObject: objectBuffer{scanner: s}, scanResult: s.newScanResult(), onItem: item}
	p.in = input.FromReader(r)
	var list metadata.List
	switch f {
	case JSON:
		p.json.ScanList(&p.in, &list, &p.scanResult, p.handleJSONItem)
	case Protobuf:
		protoscan.ScanList(&p.in, &list, &p.scanResult, p.handleProtobufItem)
	default:
		return ListMeta{}, metav1.TypeMeta{}, ErrFormat
	}
	switch in := &p.in; {
	case p.stoppedByCallback:
		return ListMeta{}, metav1.TypeMeta{}, in.Err
	case in.Err != nil:
		return ListMeta{}, metav1.TypeMeta{}, fmt.Errorf("read list: %w", toExportedError(input.UnexpectedEOF(in.Err)))
	case in.Invalid != nil:
		return ListMeta{}, metav1.TypeMeta{}, fmt.Errorf("read list: %w", toExportedError(in.Invalid))
	case !list.HasItems:
		return ListMeta{}, metav1.TypeMeta{}, fmt.Errorf("read list of kind %q: %w", list.Kind, metadata.ErrNotList)
	}
	return ListMeta{ResourceVersion: list.ResourceVersion, Continue: list.Continue, RemainingItemCount: list.RemainingItemCount},
		metav1.TypeMeta{APIVersion: list.APIVersion, Kind: list.Kind}, nil
}

// pageReader turns the scanned items of one list page into Objects.
type pageReader struct {
	in                input.Buffer
	json              jsonscan.Scanner
	scanResult        metadata.Fields
	currentObject     objectBuffer
	onItem            func(*Object, error) error
	stoppedByCallback bool // true if in.Err came from onItem
}

func (p *pageReader) handleJSONItem(object input.Range, t jsonscan.TypeMeta) {
	p.requireName(&p.json.In)
	p.deliverItem(p.currentObject.borrowJSON(&p.json.In, &p.scanResult, object, t))
}

func (p *pageReader) handleProtobufItem(apiVersion, kind, body []byte) {
	p.requireName(&p.in)
	p.deliverItem(p.currentObject.borrowProtobuf(&p.in, &p.scanResult, apiVersion, kind, body))
}

func (p *pageReader) requireName(in *input.Buffer) {
	if p.scanResult.Name.Empty() {
		in.Reject(errMissingName)
	}
}

func (p *pageReader) deliverItem(o *Object, err error) {
	if err := p.onItem(o, err); err != nil {
		p.in.Err, p.stoppedByCallback = err, true
	}
	p.currentObject.invalidate()
}
