package wire

import "errors"

// Format is the encoding of one response. A server may respond to a protobuf request in JSON.
type Format uint8

const (
	// JSON is application/json, which every resource supports.
	JSON Format = iota + 1
	// Protobuf is application/vnd.kubernetes.protobuf, which only built-in kinds support. It is
	// about half the size of JSON and faster to scan.
	Protobuf
)

// ErrFormat means that the format is neither JSON nor Protobuf.
var ErrFormat = errors.New("wire: format is not supported")

// String returns the format's name for metrics and logs.
func (f Format) String() string {
	switch f {
	case JSON:
		return "json"
	case Protobuf:
		return "protobuf"
	default:
		return "unknown"
	}
}
