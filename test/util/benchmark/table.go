package benchmark

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"unicode/utf8"
)

// Missing is the text of a table cell whose value was not measured.
const Missing = "–"

// A Table has a header row followed by data rows, all of the same length.
type Table struct {
	Rows [][]string
	// NumberColumns is how many columns after the first are aligned to the right.
	NumberColumns int
}

// String returns the rows as aligned text.
func (t Table) String() string {
	widths := make([]int, len(t.Rows[0]))
	for _, row := range t.Rows {
		for i, cell := range row {
			widths[i] = max(widths[i], utf8.RuneCountInString(cell))
		}
	}
	var text strings.Builder
	for _, row := range t.Rows {
		var line strings.Builder
		for i, cell := range row {
			if t.isNumber(i) {
				fmt.Fprintf(&line, "%*s  ", widths[i], cell)
			} else {
				fmt.Fprintf(&line, "%-*s  ", widths[i], cell)
			}
		}
		text.WriteString(strings.TrimRight(line.String(), " ") + "\n")
	}
	return text.String()
}

// Markdown returns the rows as a Markdown table, followed by an empty line.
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
	return text.String() + "\n"
}

func (t Table) isNumber(column int) bool { return column > 0 && column <= t.NumberColumns }

// Number formats n with three significant digits. Values of 100 or more are formatted as integers.
func Number(n float64) string {
	switch {
	case math.IsNaN(n):
		return Missing
	case n > 0 && n < 0.001:
		return "<0.001"
	case n < 100:
		return strconv.FormatFloat(n, 'g', 3, 64)
	}
	return strconv.FormatFloat(n, 'f', 0, 64)
}

// A Target is a goal for a measured value.
type Target struct {
	name, sign   string
	value, limit float64
	met          bool
}

// AtMost returns a Target that is met if value <= limit.
func AtMost(name string, value, limit float64) Target {
	return Target{name, "≤ ", value, limit, value <= limit}
}

// AtLeast returns a Target that is met if value >= limit.
func AtLeast(name string, value, limit float64) Target {
	return Target{name, "≥ ", value, limit, value >= limit}
}

// Verdicts returns a table that shows whether each target was met. It leaves out those whose value is NaN.
func Verdicts(targets []Target) Table {
	table := Table{Rows: [][]string{{"Target", "Result", "Limit", ""}}, NumberColumns: 2}
	for _, t := range targets {
		verdict := "missed"
		if t.met {
			verdict = "met"
		}
		if !math.IsNaN(t.value) {
			table.Rows = append(table.Rows, []string{t.name, Number(t.value), t.sign + Number(t.limit), verdict})
		}
	}
	return table
}
