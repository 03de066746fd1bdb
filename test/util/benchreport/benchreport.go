// Package benchreport formats the results of the benchmarks in bench, test/scale and
// test/latency: as aligned text, as a Markdown table inside a page, and as JSON.
package benchreport

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"unicode/utf8"
)

// A Table has a header row followed by data rows, all of the same length.
type Table struct {
	Rows [][]string
	// NumberColumns is how many columns after the first are aligned to the right.
	NumberColumns int
}

// Lines returns the rows as aligned text.
func (t Table) Lines() []string {
	widths := make([]int, len(t.Rows[0]))
	for _, row := range t.Rows {
		for i, cell := range row {
			widths[i] = max(widths[i], utf8.RuneCountInString(cell))
		}
	}
	lines := make([]string, len(t.Rows))
	for n, row := range t.Rows {
		var line strings.Builder
		for i, cell := range row {
			if t.isNumber(i) {
				fmt.Fprintf(&line, "%*s  ", widths[i], cell)
			} else {
				fmt.Fprintf(&line, "%-*s  ", widths[i], cell)
			}
		}
		lines[n] = strings.TrimRight(line.String(), " ")
	}
	return lines
}

// String returns the aligned text, with a newline after each row.
func (t Table) String() string { return strings.Join(t.Lines(), "\n") + "\n" }

// Markdown returns the rows as a Markdown table.
func (t Table) Markdown() string {
	rule := slices.Repeat([]string{"---"}, len(t.Rows[0]))
	for i := range rule {
		if t.isNumber(i) {
			rule[i] = "--:"
		}
	}
	var text strings.Builder
	for _, row := range slices.Concat(t.Rows[:1], [][]string{rule}, t.Rows[1:]) {
		fmt.Fprintf(&text, "| %s |\n", strings.Join(row, " | "))
	}
	return text.String()
}

func (t Table) isNumber(column int) bool { return column > 0 && column <= t.NumberColumns }

// ReplaceSection replaces the text between two markers in a page. The callback receives the current text and returns the new text.
func ReplaceSection(page []byte, begin, end string, replace func(current string) string) ([]byte, error) {
	before, rest, hasBegin := bytes.Cut(page, []byte(begin))
	current, after, hasEnd := bytes.Cut(rest, []byte(end))
	if !hasBegin || !hasEnd {
		return nil, fmt.Errorf("no markers for the table: %s", begin)
	}
	return slices.Concat(before, []byte(begin+replace(string(current))+end), after), nil
}

// UpdatePage reads a file, passes its content to the callback, and writes the result back.
func UpdatePage(path string, edit func(page []byte) ([]byte, error)) error {
	page, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	if page, err = edit(page); err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	return os.WriteFile(path, page, 0o644)
}

// WriteJSON writes results to path as indented JSON.
func WriteJSON(path string, results any) error {
	raw, err := json.MarshalIndent(results, "", "  ")
	if err != nil {
		return fmt.Errorf("write results: %w", err)
	}
	return os.WriteFile(path, append(raw, '\n'), 0o644)
}

// Median returns the middle value, or the mean of the two middle values. values must not be empty.
func Median[T ~int64 | ~float64](values []T) T {
	sorted := slices.Sorted(slices.Values(values))
	return (sorted[(len(sorted)-1)/2] + sorted[len(sorted)/2]) / 2
}
