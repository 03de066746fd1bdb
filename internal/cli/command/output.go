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

	"sigs.k8s.io/yaml"

	"millrace/internal/cli/lint"
)

// PrintJSONOrYAML prints a value in the format "json" or "yaml".
func PrintJSONOrYAML(out io.Writer, format string, report any) error {
	text, err := json.MarshalIndent(report, "", "  ")
	if err == nil && format == "yaml" {
		text, err = yaml.JSONToYAML(text)
	}
	if err != nil {
		return fmt.Errorf("print as %s: %w", format, err)
	}
	_, err = fmt.Fprintln(out, strings.TrimSpace(string(text)))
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

// TableCell formats a value on one line, and makes an empty value visible.
func TableCell(text string) string {
	if text == "" || strings.ContainsFunc(text, unicode.IsControl) {
		return fmt.Sprintf("%q", text)
	}
	return text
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
	if f.File, f.Message = TableCell(f.File), TableCell(f.Message); f.Field != "" {
		f.Field = TableCell(f.Field)
	}
	return f.String()
}
