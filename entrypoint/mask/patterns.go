package main

import (
	"encoding/base64"
	"fmt"
	"slices"
	"strings"
	"unicode/utf16"
	"unicode/utf8"
)

// maxShortValueBytes separates passwords and tokens from keys and files. A longer value gets fewer patterns for each byte, to save memory.
const maxShortValueBytes = 512

// whitespace is ignored at both ends of a value and of a line.
const whitespace = " \t\r\n"

// isMaskable reports whether text is rare enough to be replaced.
func isMaskable(text string) bool {
	switch strings.ToLower(text) {
	case "default", "latest", "master", "enabled", "disabled", "production", "staging", "development", "localhost", "127.0.0.1",
		"secret", "password", "username", "tekton", "docker", "github", "gitlab", "docker.io", "github.com", "oauth2",
		"bearer", "workspace", "x-access-token", "x-oauth-basic", "x-token-auth", "gitlab-ci-token", "oauth2accesstoken":
		return false
	case "entrypoint", "paused", "debugging": // the CLI looks for these in the log
		return false
	}
	return len(text) >= minPatternBytes && strings.Trim(text, "-=#*_. \t\r\n") != ""
}

// maxEncodedValueBytes bounds the memory for a large file, such as a key store. It gets patterns only for its lines and for base64(1).
const maxEncodedValueBytes = 32 << 10

// patternsOf appends the texts that reveal value in a log, which may repeat. lines are those of its lines that are secret by themselves.
// With plain, it leaves out the encoded forms that it can do without.
func patternsOf(patterns []string, value string, lines []string, plain bool) []string {
	if isLarge := len(value) > maxEncodedValueBytes; isLarge || plain {
		for _, line := range withWhole(lines, strings.Trim(value, whitespace)) {
			patterns = appendWindows(patterns, line, 0, maxPatternBytes, maxPatternBytes)
		}
		if isLarge {
			patterns = appendWindows(patterns, encodeBase64("", value), 0, base64Line, base64Line)
		}
		return patterns
	}
	trimmed, short, binary := strings.Trim(value, whitespace), len(value) <= maxShortValueBytes, !utf8.ValidString(value)
	texts := withWhole(lines, trimmed)
	for _, text := range texts {
		for _, form := range formsOf(text, short, binary) {
			patterns = appendWindows(patterns, form, 0, maxPatternBytes, maxPatternBytes)
		}
	}
	if key := strings.Trim(decodeBase64(trimmed), whitespace); short && len(key) >= base64Window && !isText(key) { // decoded text is a value of its own
		patterns = appendWindows(patterns, key, 0, maxPatternBytes, maxPatternBytes)
	}
	encoded := appendBase64(nil, value)
	if rest := strings.TrimLeft(value, whitespace); rest != value {
		encoded = appendBase64(encoded, rest)
	}
	if short {
		for _, pattern := range encoded {
			patterns = append(patterns, asciiLocale.escape(pattern, bashPattern))
		}
	}
	return append(patterns, encoded...)
}

// withWhole adds a short value to its lines, which also hides the lines that are too short to be masked by themselves.
func withWhole(lines []string, trimmed string) []string {
	if len(lines) == 0 || lines[0] != trimmed && len(trimmed) <= maxShortValueBytes {
		return append(slices.Clip(lines), trimmed)
	}
	return lines
}

// formsOf returns text and its escaped forms. short and binary describe the value that contains it.
func formsOf(text string, short, binary bool) []string {
	if binary && !short { // a large binary file gets no escaped forms, to save memory
		return []string{text}
	}
	forms := encodedForms(text)
	for _, form := range forms {
		if short || form == text {
			forms = append(forms, shellForms(form)...)
		}
	}
	slices.Sort(forms)
	return slices.Compact(forms)
}

// appendWindows appends pieces of text, each of size bytes, that together cover it. One starts every step bytes from first.
func appendWindows(patterns []string, text string, first, size, step int) []string {
	if len(text) <= size {
		return append(patterns, text)
	}
	for at := first; at+size <= len(text); at += step {
		patterns = append(patterns, text[at:at+size])
	}
	return append(patterns, text[:size], text[len(text)-size:])
}

// base64Window is the shortest part of a value's base64 form that is masked by itself: 9 bytes of the value.
const base64Window = 12

// base64Line is the length of the lines that base64(1) prints.
const base64Line = 76

// appendBase64 appends the patterns for the base64 forms of value. The value may be part of a longer
// input, such as user:password, and the output may be wrapped.
func appendBase64(patterns []string, value string) []string {
	data := strings.TrimRight(value, whitespace)
	for before := range 3 { // the number of other bytes in the value's first group
		input := strings.Repeat("\x00", before) + data
		text, start := innerBase64(data, before)
		var found []string
		for _, text := range slices.Compact([]string{text, strings.ReplaceAll(strings.ReplaceAll(text, "+", "-"), "/", "_")}) {
			if len(value) <= maxShortValueBytes {
				found = appendWindows(found, text, (4-start)%4, base64Window, 4) // a line can end after any group
				continue
			}
			found = appendWindows(found, text, 0, 64, 64) // the lines of openssl
			if before == 0 {
				found = appendWindows(found, text, 0, base64Line, base64Line)
				found = append(found, text[min(len(text)/64*64, len(text)-base64Window):], text[min(len(text)/base64Line*base64Line, len(text)-base64Window):])
			}
		}
		from := max(0, len(input)/3*3-base64Window)
		for _, ending := range []string{"", "\n", value[len(data):]} { // include the padding if nothing else follows the value
			tail := base64.StdEncoding.EncodeToString([]byte(input[from:] + ending[:min(len(ending), 2)]))
			found = append(found, tail[max(start-from/3*4, len(tail)-base64Window, 0):])
		}
		patterns = append(patterns, found...)
	}
	return patterns
}

// innerBase64 returns the characters of data's base64 form that do not depend on the bytes around data, and where they start.
func innerBase64(data string, before int) (text string, start int) {
	start = (before*8 + 5) / 6
	return encodeBase64(strings.Repeat("\x00", before), data)[start : (before+len(data))*8/6], start
}

// encodeBase64 encodes prefix and data without copying data, which may be large.
func encodeBase64(prefix, data string) string {
	var out strings.Builder
	out.Grow(base64.StdEncoding.EncodedLen(len(prefix) + len(data)))
	var in [48]byte
	var encoded [64]byte
	for n := copy(in[:], prefix); n > 0 || data != ""; n = 0 {
		copied := copy(in[n:], data)
		out.Write(base64.StdEncoding.AppendEncode(encoded[:0], in[:n+copied]))
		data = data[copied:]
	}
	return out.String()
}

// encodedForms returns text, and the different ways in which common tools write it in a URL and in JSON.
func encodedForms(text string) []string {
	forms := []string{text}
	if strings.IndexFunc(text, func(r rune) bool { return !isAlphanumeric(r) }) < 0 {
		return forms
	}
	// Encoders differ in the punctuation that they keep. In order: RFC 3986, Python's quote, JavaScript's
	// encodeURIComponent, Java's URLEncoder, and Go's URL password and path segment.
	for _, kept := range []string{"-._~", "-._~/", "-._~!*'()", "-._*", "-._~$&+,;=", "-._~$&+=:@"} {
		for _, digits := range []string{"0123456789ABCDEF", "0123456789abcdef"} {
			encoded := percentEncode(text, kept, digits)
			forms = append(forms, encoded, strings.ReplaceAll(encoded, "%20", "+"))
		}
	}
	// Some encoders escape the U+FFFD that replaces an invalid byte. Others, such as Go's since 1.27, write it as it is.
	for _, text := range slices.Compact([]string{text, string([]rune(text))}) {
		plain := escapeJSON(text, func(rune) bool { return false })
		ascii := escapeJSON(text, func(r rune) bool { return r > '~' })                                   // Python and jq -a
		html := escapeJSON(text, func(r rune) bool { return strings.ContainsRune("<>&\u2028\u2029", r) }) // Go and kubectl
		forms = append(forms, plain, ascii, html, strings.ReplaceAll(ascii, "/", `\/`))
	}
	slices.Sort(forms)
	return slices.Compact(forms)
}

func isAlphanumeric(r rune) bool {
	return isASCIILetter(r) || '0' <= r && r <= '9'
}

func isASCIILetter(r rune) bool {
	isLower := 'a' <= r && r <= 'z'
	isUpper := 'A' <= r && r <= 'Z'
	return isLower || isUpper
}

func percentEncode(text, kept, digits string) string {
	out := make([]byte, 0, len(text))
	for _, c := range []byte(text) {
		if isAlphanumeric(rune(c)) || strings.IndexByte(kept, c) >= 0 {
			out = append(out, c)
		} else {
			out = append(out, '%', digits[c>>4], digits[c&15])
		}
	}
	return string(out)
}

// escapeJSON returns the inside of a JSON string, with a \u escape also for each rune that alsoEscape selects.
func escapeJSON(text string, alsoEscape func(rune) bool) string {
	var out []byte
	for at, r := range text {
		invalid := r == utf8.RuneError && !strings.HasPrefix(text[at:], string(utf8.RuneError))
		if i := strings.IndexRune("\"\\\b\f\n\r\t", r); i >= 0 {
			out = append(out, '\\', `"\bfnrt`[i])
		} else if r >= ' ' && !invalid && !alsoEscape(r) {
			out = utf8.AppendRune(out, r)
		} else {
			for _, unit := range utf16.AppendRune(nil, r) {
				out = fmt.Appendf(out, `\u%04x`, unit)
			}
		}
	}
	return string(out)
}
