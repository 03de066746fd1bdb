package main

import (
	"encoding/base64"
	"encoding/json/jsontext"
	"net/url"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"
)

// The decoders in this file return a zero value for invalid input.

// decodeBase64 accepts both alphabets, wrapped or not, with or without padding.
func decodeBase64(text string) string {
	encoding := base64.RawStdEncoding
	if strings.ContainsAny(text, "-_") {
		encoding = base64.RawURLEncoding
	}
	decoded, err := encoding.DecodeString(strings.Trim(text, whitespace+"="))
	if err != nil {
		return ""
	}
	return string(decoded)
}

func isText(data string) bool {
	isUnprintable := func(r rune) bool { return unicode.IsControl(r) && !unicode.IsSpace(r) }
	return data != "" && utf8.ValidString(data) && !strings.ContainsFunc(data, isUnprintable)
}

func jsonDecoder(text string) *jsontext.Decoder {
	return jsontext.NewDecoder(strings.NewReader(text), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
}

func isJSON(text string) bool {
	d := jsonDecoder(text)
	return d.SkipValue() == nil && d.InputOffset() == int64(len(text))
}

// decodeYAMLBlock returns the indented lines that start text, without their indentation.
func decodeYAMLBlock(text string) string {
	indent := text[:len(text)-len(strings.TrimLeft(text, " "))]
	var block strings.Builder
	for line := range strings.Lines(text) {
		content, indented := strings.CutPrefix(line, indent)
		isInBlock := indent != "" && (indented || line == "\n")
		// Stopping at the next block's header keeps the blocks of a text from overlapping.
		if !isInBlock || isBlockHeader(line) {
			break
		}
		block.WriteString(content)
	}
	return block.String()
}

func percentDecode(text string) string {
	decoded, _ := url.PathUnescape(text)
	return decoded
}

// withUnescaped returns texts, and what each means in a URL, in a quoted string and in XML, without duplicates.
func withUnescaped(texts []string) (all []string) {
	for _, text := range texts {
		readings := []string{text}
		if strings.ContainsAny(text, `%\&`) {
			unquoted, err := jsontext.AppendUnquote(nil, `"`+text+`"`)
			if err != nil {
				unquoted = nil
			}
			entities := strings.NewReplacer("&amp;", "&", "&lt;", "<", "&gt;", ">", "&quot;", `"`, "&apos;", "'")
			readings = append(readings, percentDecode(text), string(unquoted), entities.Replace(text))
		}
		for _, reading := range readings {
			if !slices.Contains(all, reading) {
				all = append(all, reading)
			}
		}
	}
	return all
}

// isBlockHeader reports whether a line of YAML ends with the | or > that starts a block scalar.
func isBlockHeader(line string) bool {
	indicators := line[len(strings.TrimRight(line, whitespace+"|>-+={[")):]
	return strings.ContainsAny(indicators, "|>")
}
