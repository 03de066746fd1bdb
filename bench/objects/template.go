package objects

import (
	"encoding/binary"
	"slices"
	"strings"
	"time"
)

// A template is an encoded object and the offsets of the values to replace in it.
type template struct {
	raw   []byte
	holes []hole
}

type hole struct {
	at    int
	value int
	// seconds marks a protobuf timestamp: Unix seconds as a varint, which takes five bytes in this century.
	seconds bool
}

const secondsLen = 5

func templates(encoded [][]byte, values []value) []template {
	all := make([]template, len(encoded))
	for i, raw := range encoded {
		all[i] = newTemplate(raw, values)
	}
	return all
}

// newTemplate locates the values to replace in an encoded object. If two matches overlap, the value that is listed first wins.
func newTemplate(raw []byte, values []value) template {
	t := template{raw: raw}
	taken := make([]bool, len(raw))
	text := string(raw)
	mark := func(part string, h hole, within int) {
		for from := 0; ; {
			at := strings.Index(text[from:], part)
			if at < 0 {
				return
			}
			at += from
			from = at + len(part)
			if !slices.Contains(taken[at+within:from], true) {
				for i := at + within; i < from; i++ {
					taken[i] = true
				}
				h.at = at + within
				t.holes = append(t.holes, h)
			}
		}
	}
	for i, v := range values {
		mark(v.text, hole{value: i}, 0)
		if at, err := time.Parse(time.RFC3339, v.text); v.kind == instant && err == nil {
			// Search for the timestamp in protobuf form: the field tag 0x08, then Unix seconds. No other number in a pod is large enough to match.
			mark("\x08"+string(seconds(at)), hole{value: i, seconds: true}, 1)
		}
	}
	return t
}

func seconds(at time.Time) []byte { return binary.AppendUvarint(nil, uint64(at.Unix())) }

// fill appends a copy of the template to b, with the given replacement strings and resourceVersion written into the copy.
func (t template) fill(b []byte, texts []string, version string) []byte {
	from := len(b)
	b = append(b, t.raw...)
	object := b[from:]
	for _, h := range t.holes {
		switch text := texts[h.value]; {
		case text == placeholder:
			copy(object[h.at:], version)
		case h.seconds:
			at, _ := time.Parse(time.RFC3339, text) // both recorded and generated times are valid RFC 3339
			binary.PutUvarint(object[h.at:h.at+secondsLen], uint64(at.Unix()))
		default:
			copy(object[h.at:], text)
		}
	}
	return b
}
