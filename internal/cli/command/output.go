package command

import (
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

	"millrace/internal/cli/lint"
	"millrace/internal/cli/terminal"
)

// PrintJSONOrYAML prints a value in the format "json" or "yaml".
func PrintJSONOrYAML(out io.Writer, format string, report any) error {
	if format == "json" {
		return WriteJSON(out, report, "  ")
	}
	text, err := yaml.Marshal(report)
	if err == nil {
		_, err = out.Write(text)
	}
	return err
}

// WriteJSON also escapes the control characters that JSON allows in strings, such as U+009B,
// because a terminal would interpret them.
func WriteJSON(out io.Writer, report any, indent string) error {
	var raw, escaped strings.Builder
	encoder := json.NewEncoder(&raw)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", indent)
	if err := encoder.Encode(report); err != nil {
		return fmt.Errorf("print as JSON: %w", err)
	}
	for _, r := range raw.String() {
		if r == '\n' || unicode.IsPrint(r) {
			escaped.WriteRune(r)
			continue
		}
		for _, unit := range utf16.AppendRune(nil, r) {
			fmt.Fprintf(&escaped, `\u%04x`, unit)
		}
	}
	_, err := io.WriteString(out, escaped.String())
	return err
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
