package tracing

import (
	"fmt"
	"net/url"
	"strings"
)

type nameValuePair struct{ name, value string }

// parseNameValuePairs parses URL-encoded name=value pairs separated by commas or newlines, as in
// OTEL_EXPORTER_OTLP_HEADERS. An error gives only the position of the bad pair, because its text
// may be a secret.
func parseNameValuePairs(text string, isValid func(nameValuePair) bool) (pairs []nameValuePair, err error) {
	for item := range strings.FieldsFuncSeq(text, func(r rune) bool { return r == ',' || r == '\n' }) {
		name, value, found := strings.Cut(item, "=")
		value, err := url.PathUnescape(strings.TrimSpace(value))
		p := nameValuePair{strings.TrimSpace(name), value}
		if !found || p.name == "" || err != nil || !isValid(p) {
			return nil, fmt.Errorf("pair %d: want name=value, with a URL-encoded value", len(pairs)+1)
		}
		pairs = append(pairs, p)
	}
	return pairs, nil
}
