package command

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"regexp"
	"strings"
	"text/tabwriter"
	"unicode"
	"unicode/utf16"

	"sigs.k8s.io/yaml"

	"millrace/internal/base/yamlread"
	"millrace/internal/cli/lint"
	"millrace/internal/cli/terminal"
)

// PrintJSONOrYAML prints a value in the format "json" or "yaml".
func PrintJSONOrYAML(out io.Writer, format string, report any) error {
	if format == "json" {
		return WriteJSON(out, report, "  ")
	}
	// JSON is YAML, except that YAML does not join surrogate pairs.
	flow, err := encodeJSON(report, "  ", func(r rune) string { return fmt.Sprintf(`\U%08x`, r) })
	if err != nil {
		return err
	}
	_, err = io.WriteString(out, blockStyle(flow))
	return err
}

// blockStyle rewrites YAML from flow style to block style. For a few unusual strings, the library would change the value or leave a control
// character unescaped. blockStyle then returns flow.
func blockStyle(flow string) string {
	isControl := func(r rune) bool {
		return r != '\n' && r != '\t' && unicode.In(r, unicode.Cc, unicode.Zl, unicode.Zp, unicode.Bidi_Control)
	}
	block, err := yaml.JSONToYAML([]byte(flow))
	if err != nil || bytes.ContainsFunc(block, isControl) {
		return flow
	}
	if want, err := yamlread.ToJSON([]byte(flow)); err == nil { // a huge document exceeds the reader's limits, and is not compared
		if got, err := yamlread.ToJSON(block); err != nil || !bytes.Equal(got, want) {
			return flow
		}
	}
	return string(block)
}

// WriteJSON also escapes the control characters that JSON allows in strings, such as U+009B,
// because a terminal would interpret them.
func WriteJSON(out io.Writer, report any, indent string) error {
	text, err := encodeJSON(report, indent, func(r rune) string {
		if high, low := utf16.EncodeRune(r); high != unicode.ReplacementChar {
			return fmt.Sprintf(`\u%04x\u%04x`, high, low)
		}
		return fmt.Sprintf(`\u%04x`, r)
	})
	if err == nil {
		_, err = io.WriteString(out, text)
	}
	return err
}

// encodeJSON calls escape for each character that is not printable.
func encodeJSON(report any, indent string, escape func(rune) string) (string, error) {
	var raw, escaped strings.Builder
	encoder := json.NewEncoder(&raw)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", indent)
	if err := encoder.Encode(report); err != nil {
		return "", fmt.Errorf("print as JSON: %w", err)
	}
	for _, r := range raw.String() {
		if r == '\n' || unicode.IsPrint(r) {
			escaped.WriteRune(r)
		} else {
			escaped.WriteString(escape(r))
		}
	}
	return escaped.String(), nil
}

// WriteColumns writes tab-separated lines as aligned columns.
func WriteColumns(out io.Writer, lines []string) error {
	w := tabwriter.NewWriter(out, 0, 0, 2, ' ', 0)
	_, err := io.WriteString(w, strings.Join(lines, "\n")+"\n")
	if err = errors.Join(err, w.Flush()); err != nil {
		return fmt.Errorf("print the table: %w", err)
	}
	return nil
}

var shellSafe = regexp.MustCompile(`^[\w@%+=:,./-]+$`)

// ShellQuote quotes a word of a command that is suggested to the user.
func ShellQuote(word string) string {
	if shellSafe.MatchString(word) {
		return word
	}
	return "'" + strings.ReplaceAll(word, "'", `'\''`) + "'"
}

// FindingLine formats a finding of lint as one line.
func FindingLine(f lint.Finding) string {
	if f.File, f.Message = terminal.Cell(f.File), terminal.Cell(f.Message); f.Field != "" {
		f.Field = terminal.Cell(f.Field)
	}
	return f.String()
}
