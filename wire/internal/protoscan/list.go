package protoscan

import (
	"errors"
	"fmt"
	"io"
	"math"
	"strings"

	"millrace/wire/internal/input"
	"millrace/wire/internal/metadata"
)

// ItemFunc receives a list item. It may set the Buffer's Err to stop the scan.
type ItemFunc func(apiVersion, kind, body []byte)

// ScanList scans one page of a list. For each item it fills m and calls onItem. It reads
// the envelope field by field, so only one item is in memory at a time.
func ScanList(in *input.Buffer, list *metadata.List, m *metadata.Fields, onItem ItemFunc) {
	if !in.Ensure(len(magicPrefix)) || string(in.Data[:len(magicPrefix)]) != magicPrefix {
		if in.Err == nil {
			in.Err = errMissingMagic
		}
		return
	}
	in.Pos = len(magicPrefix)
	r := listReader{buffer: in, listMeta: list, remainingBytes: math.MaxInt64}
	for r.hasNextField() {
		switch number, k := r.readTag(); {
		case number == rawFieldNumber && k == wireBytes:
			r.scanListMessage(m, onItem)
		case number == typeMetaFieldNumber && k == wireBytes:
			r.scanTypeMeta()
		default:
			r.skipField(number, k)
		}
	}
	if errors.Is(in.Err, io.EOF) && len(in.Data) == 0 {
		in.Err = nil
	}
}

// listReader reads protobuf fields from a stream.
type listReader struct {
	buffer         *input.Buffer
	listMeta       *metadata.List
	remainingBytes int64 // unread bytes of the current message
}

// hasNextField drops the previous field from the buffer and reports whether another follows.
func (r *listReader) hasNextField() bool {
	if r.buffer.Err != nil {
		return false
	}
	r.buffer.Release()
	r.buffer.Begin()
	return r.remainingBytes > 0 && r.buffer.Ensure(1)
}

func (r *listReader) scanTypeMeta() {
	var e Envelope
	w := r.readMessage()
	e.scanTypeMeta(&w)
	if r.propagateError(&w) {
		r.listMeta.Kind, r.listMeta.APIVersion = string(r.buffer.Text(e.Kind)), string(r.buffer.Text(e.APIVersion))
	}
}

// scanListMessage scans the list message: ListMeta in field 1, and items in field 2.
func (r *listReader) scanListMessage(m *metadata.Fields, onItem ItemFunc) {
	in := r.buffer
	length := r.readVarint()
	itemKind, ok := strings.CutSuffix(r.listMeta.Kind, "List")
	switch {
	case in.Err != nil:
		return
	case !ok || itemKind == "":
		in.Err = fmt.Errorf("kind %q: %w", r.listMeta.Kind, metadata.ErrNotList)
		return
	case r.listMeta.HasItems:
		in.FailProtobuf("the response contains more than one list")
		return
	case length > uint64(r.remainingBytes):
		in.FailProtobuf("field length exceeds the remaining data")
		return
	}
	r.listMeta.HasItems = true
	apiVersion, kind := []byte(r.listMeta.APIVersion), []byte(itemKind)
	afterBody := r.remainingBytes - int64(length)
	r.remainingBytes = int64(length)
	for r.hasNextField() {
		switch number, k := r.readTag(); {
		case number == 1 && k == wireBytes:
			r.scanListMeta()
		case number == 2 && k == wireBytes:
			if w := r.readMessage(); in.Err == nil {
				scanObject(in, m, input.Span{From: w.pos, To: w.end})
				onItem(apiVersion, kind, in.Data[w.pos:w.end])
			}
		default:
			r.skipField(number, k)
		}
	}
	if r.remainingBytes > 0 {
		in.Err = input.UnexpectedEOF(in.Err)
	}
	r.remainingBytes = afterBody
}

func (r *listReader) scanListMeta() {
	w := r.readMessage()
	for n, k, ok := w.nextField(); ok; n, k, ok = w.nextField() {
		switch n {
		case 2:
			r.listMeta.ResourceVersion = string(r.buffer.Text(w.readBytesField(k)))
		case 3:
			r.listMeta.Continue = string(r.buffer.Text(w.readBytesField(k)))
		case 4:
			r.listMeta.RemainingItemCount = int64(w.readVarintField(k))
		default:
			w.skipField(k)
		}
	}
	r.propagateError(&w)
}

func (r *listReader) readTag() (number int32, k wireType) {
	tag := r.readVarint()
	return int32(tag >> 3), wireType(tag & 7)
}

func (r *listReader) readVarint() uint64 {
	in := r.buffer
	var n uint64
	for shift := uint(0); shift < 64; shift += 7 {
		if r.remainingBytes == 0 {
			in.FailProtobuf("varint is truncated")
			return 0
		}
		if !in.Ensure(in.Pos + 1) {
			return 0
		}
		b := in.Data[in.Pos]
		in.Pos++
		r.remainingBytes--
		n |= uint64(b&0x7f) << shift
		if b < 0x80 {
			return n
		}
	}
	in.FailProtobuf("varint is longer than ten bytes")
	return 0
}

// readMessage reads a whole length-delimited field. It returns an empty message on error.
func (r *listReader) readMessage() messageReader {
	length := r.readVarint()
	return r.readBytes(length)
}

func (r *listReader) readBytes(n uint64) messageReader {
	in := r.buffer
	switch {
	case in.Err != nil:
	case n > uint64(r.remainingBytes):
		in.FailProtobuf("field length exceeds the remaining data")
	case n > input.MaxFrame:
		in.Err = input.ErrTooLarge
	case in.Ensure(in.Pos + int(n)):
		in.Pos += int(n)
		r.remainingBytes -= int64(n)
		return messageReader{data: in.Data, pos: in.Pos - int(n), end: in.Pos}
	}
	return messageReader{}
}

// propagateError stops the list if w has failed, and reports whether the scan can continue.
func (r *listReader) propagateError(w *messageReader) bool {
	if r.buffer.Err == nil {
		r.buffer.Err = w.err
	}
	return r.buffer.Err == nil
}

func (r *listReader) skipField(number int32, k wireType) {
	switch {
	case r.buffer.Err != nil:
	case number <= 0:
		r.buffer.FailProtobuf("field number must be positive")
	case k == wireVarint:
		r.readVarint()
	case k == wireFixed64:
		r.readBytes(8)
	case k == wireBytes:
		r.readMessage()
	case k == wireFixed32:
		r.readBytes(4)
	default:
		r.buffer.FailProtobuf("field has an unknown wire type")
	}
}
