package main

import (
	"encoding/json"
	"os"

	"millrace/internal/formats/secretmarks"
)

// A result is an entry of a termination message.
type result struct {
	Key   string `json:"key"`
	Value string `json:"value"`
}

// secretsIn returns the secrets in the results, as they are written there.
func secretsIn(results []result, known *secrets) (found []string) {
	for _, r := range results {
		before := len(found)
		texts := append(secretmarks.Strings(json.RawMessage(r.Value)), r.Value) // later tasks get the elements of an array or object
		for _, text := range texts {
			found = known.matcher().appendSpans(found, text)
		}
		if len(found) > before {
			known.notef("result %s contains a secret; later tasks mask it, but anyone who can read the run can read it", r.Key)
		}
	}
	return found
}

// maskMessage masks a termination message, which the kubelet copies to the pod's status. It keeps only the end, as the kubelet does.
func maskMessage(file string, known *secrets) error {
	const keptBytes = 64 << 10
	text, _ := os.ReadFile(file) // most containers have no message
	if len(text) == 0 {
		return nil
	}
	return os.WriteFile(file, new(stream).mask(known.matcher(), text[max(0, len(text)-keptBytes):], true), 0o666)
}

// appendSpans appends each part of text that a stream would replace.
func (m *matcher) appendSpans(spans []string, text string) []string {
	first, last := 0, -1
	for start, end := range m.matches([]byte(text)) {
		if start > last {
			first, spans = start, append(spans, "")
		}
		last = max(last, end)
		spans[len(spans)-1] = text[first:last]
	}
	return spans
}
