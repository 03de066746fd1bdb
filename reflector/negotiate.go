package reflector

import (
	"bytes"
	"errors"
	"fmt"

	"millrace/wire"
)

const (
	mediaTypeJSON     = "application/json"
	mediaTypeProtobuf = "application/vnd.kubernetes.protobuf"
	// dropManagedFieldsParam is the media type parameter that omits managedFields (KEP-5958).
	dropManagedFieldsParam = ";drop=metadata.managedFields"
)

// acceptHeaders returns the Accept headers to try, in order. Each 406 moves to the next header for
// the rest of the Run. A protobuf header also allows JSON, for custom and aggregated resources.
func (c Config) acceptHeaders() []string {
	headers := []string{mediaTypeJSON}
	if c.Format == wire.Protobuf {
		headers = []string{acceptProtobufOrJSON(""), mediaTypeJSON}
	}
	if !c.DropManagedFields {
		return headers
	}
	if c.Format == wire.Protobuf {
		return append([]string{acceptProtobufOrJSON(dropManagedFieldsParam)}, headers...)
	}
	return append([]string{mediaTypeJSON + dropManagedFieldsParam}, headers...)
}

func acceptProtobufOrJSON(parameter string) string {
	return mediaTypeProtobuf + parameter + "," + mediaTypeJSON + parameter + ";q=0.9"
}

// acceptHeader returns the first header that the server has not rejected.
func (r *Reflector) acceptHeader(m loopState) string {
	headers := r.cfg.acceptHeaders()
	return headers[len(headers)-1-m.server.acceptHeadersLeft]
}

var errTableResponse = errors.New("the response is a Table; check for a proxy that adds as=Table to the Accept header")

const jsonWhitespace = " \t\r\n"

// detectFormat identifies a response by its first bytes, because the REST client hides Content-Type
// and some proxies set it wrongly. JSON starts with a brace, a protobuf list with "k8s\x00", and a
// protobuf watch with a frame length whose first byte is 0 or 1.
func detectFormat(head []byte) (wire.Format, error) {
	text := bytes.TrimLeft(head, jsonWhitespace)
	switch {
	case len(text) == 0:
		return wire.JSON, nil
	case isTableResponse(text):
		return 0, errTableResponse
	case text[0] == '{':
		return wire.JSON, nil
	case head[0] == 'k', head[0] <= 1:
		return wire.Protobuf, nil
	}
	const maxQuoted = 80
	return 0, fmt.Errorf("the response is neither JSON nor Kubernetes protobuf: it starts with %.*q", maxQuoted, head)
}

// isTableResponse reports whether text starts with a metav1.Table, alone or inside a watch event.
// Checking a prefix is enough, because servers always write kind and apiVersion first.
func isTableResponse(text []byte) bool {
	const table = `{"kind":"Table","apiVersion":"meta.k8s.io/`
	if object, ok := bytes.CutPrefix(text, []byte(`{"type":"ADDED","object":`)); ok {
		text = object
	}
	return bytes.HasPrefix(text, []byte(table))
}

// readFormat reads the first bytes of the response and detects its format.
func (s *responseStream) readFormat() (wire.Format, error) {
	head := make([]byte, 512)
	for {
		n, err := s.Read(head)
		if n > 0 {
			s.peekedBytes = head[:n]
			s.detectedFormat, err = detectFormat(s.peekedBytes)
			return s.detectedFormat, err
		}
		if err != nil {
			return 0, err
		}
	}
}

// chooseFormat falls back to JSON if a field in Config.Facets cannot be extracted from protobuf.
func (r *Reflector) chooseFormat() {
	for _, facet := range r.cfg.Facets {
		if !facet.Supports(r.cfg.Format) {
			r.log.Info("A field in Config.Facets cannot be read from protobuf; requesting JSON. Declare the field with wire.NewFacetOf to use protobuf",
				"resource", r.resource, "facet", facet)
			r.cfg.Format = wire.JSON
		}
	}
}
