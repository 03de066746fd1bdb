package wire

import (
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/types"

	"millrace/wire/internal/input"
	"millrace/wire/internal/jsonscan"
	"millrace/wire/internal/metadata"
	"millrace/wire/internal/protoscan"
)

var (
	// ErrTooLarge means that a watch event or list item exceeds MaxFrame. The stream cannot
	// continue.
	ErrTooLarge = input.ErrTooLarge

	// ErrManyOwners rejects an object with more than 32768 owner references, which the
	// standard decoder would accept.
	ErrManyOwners = metadata.ErrManyOwners

	// ErrMapEntry rejects a malformed protobuf label or annotation: its key or value is not a
	// string, or extends past the end of the map entry. No encoder writes such an entry. The
	// standard decoder accepts it by reading into the next field, so Cut could change its value.
	ErrMapEntry = errors.New("malformed protobuf map entry: key and value must be strings")

	// ErrWrongKind means that an object or a resource does not have the kind given to Scanner.Only,
	// or the type given to NewFacetOf.
	ErrWrongKind = errors.New("wrong kind")

	errMissingName            = errors.New("metadata.name is missing")
	errMissingResourceVersion = errors.New("bookmark event has no resourceVersion")
)

// ScanError reports one unreadable object; the list or stream can continue. Key and ResourceVersion
// are set if the scan reached them.
type ScanError struct {
	Key             types.NamespacedName
	ResourceVersion string
	Err             error
}

func (e *ScanError) Error() string {
	if e.Key.Name == "" {
		return "scan object: " + e.Err.Error()
	}
	return fmt.Sprintf("scan object %s at resourceVersion %q: %v", e.Key, e.ResourceVersion, e.Err)
}

func (e *ScanError) Unwrap() error { return e.Err }

func newScanError(in *input.Buffer, m *metadata.Fields) *ScanError {
	err := in.Invalid
	if in.Err != nil {
		err = input.UnexpectedEOF(in.Err)
	}
	e := &ScanError{Err: toExportedError(err)}
	// in.Text may overwrite its previous result, so copy each string before the next call.
	e.Key.Namespace = string(in.Text(m.Namespace))
	e.Key.Name = string(in.Text(m.Name))
	e.ResourceVersion = string(in.Text(m.ResourceVersion))
	return e
}

func newSyntaxScanError(e *jsonscan.SyntaxError) *ScanError {
	key := types.NamespacedName{Namespace: e.Identity.Namespace, Name: e.Identity.Name}
	return &ScanError{Key: key, ResourceVersion: e.Identity.ResourceVersion, Err: toExportedError(e.Err)}
}

// SyntaxError reports malformed JSON or protobuf.
type SyntaxError struct {
	Format Format // the expected format; zero means JSON
	Offset int    // bytes from the start of the JSON value or protobuf frame
	What   string // description of the problem
}

func (e *SyntaxError) Error() string {
	name := "JSON"
	if e.Format == Protobuf {
		name = "protobuf"
	}
	return fmt.Sprintf("invalid %s at byte %d: %s", name, e.Offset, e.What)
}

// toExportedError converts a scanner's error to the type that this package documents.
func toExportedError(err error) error {
	if e, ok := errors.AsType[*protoscan.MapEntryError](err); ok {
		return errors.Join(ErrMapEntry, toExportedError(e.Err))
	}
	e, ok := errors.AsType[*input.SyntaxError](err)
	if !ok {
		return err
	}
	syntax := &SyntaxError{Offset: e.Offset, What: e.Problem}
	if e.Protobuf {
		syntax.Format = Protobuf
	}
	return syntax
}

// DecodeError means that a scanned object does not fit the requested Go type, for example because
// it was stored under an older schema.
type DecodeError struct {
	Key  types.NamespacedName
	Type string // the requested Go type
	Err  error
}

func (e *DecodeError) Error() string {
	return fmt.Sprintf("decode %s as %s: %v", e.Key, e.Type, e.Err)
}

func (e *DecodeError) Unwrap() error { return e.Err }
