package lint

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"millrace/internal/base/yamlread"
)

// maxInvalidLines limits how many lines with invalid UTF-8 are reported per document. A few are enough: saving the file as UTF-8 fixes them all.
const maxInvalidLines = 10

// replaceInvalidBytes replaces the bytes that are not UTF-8 with U+FFFD, so that the rest of the
// document can be checked. It returns an error for the first such byte of each line.
func (d *document) replaceInvalidBytes() (errs []*yamlread.Error) {
	if utf8.Valid(d.text) {
		return nil
	}
	line, column := 1, 1
	for rest := d.text; len(rest) > 0 && len(errs) < maxInvalidLines; column++ {
		switch r, size := utf8.DecodeRune(rest); {
		case r == '\n':
			line, column, rest = line+1, 0, rest[size:]
		case r == utf8.RuneError && size == 1 && (len(errs) == 0 || errs[len(errs)-1].Line != line):
			message := fmt.Sprintf("the byte 0x%02X is not UTF-8: save the file as UTF-8", rest[0])
			errs = append(errs, &yamlread.Error{Line: line, Column: column, Message: message})
			fallthrough
		default:
			rest = rest[size:]
		}
	}
	d.text = bytes.ToValidUTF8(d.text, []byte(string(utf8.RuneError)))
	return errs
}

// hasGarbledValue reports whether any string in value contains U+FFFD, which replaceInvalidBytes puts in place of invalid UTF-8.
// It skips description fields, because they do not affect what runs.
func hasGarbledValue(value any) bool {
	switch value := value.(type) {
	case string:
		return strings.ContainsRune(value, utf8.RuneError)
	case []any:
		return slices.ContainsFunc(value, hasGarbledValue)
	case map[string]any:
		for key, item := range value {
			if hasGarbledValue(key) || key != "description" && hasGarbledValue(item) {
				return true
			}
		}
	}
	return false
}
