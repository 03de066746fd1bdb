package main

import (
	"fmt"
	"io"
	"math"
	"runtime"
	"strconv"
	"strings"

	"millrace/test/util/benchreport"
)

const numberColumns = 3 // Millrace's value, client-go's value and their ratio

func header() []string {
	return []string{"id", "ours", "client-go's", "ratio", "unit", "target", "verdict"}
}

// pageHeader returns the columns of the published table, which are the first ones of header. Only the terminal shows targets.
func pageHeader() []string { return []string{"Benchmark", "Millrace", "client-go", "Ratio", "Unit"} }

// cells formats the row's columns.
func (r row) cells() []string {
	return []string{
		r.id, number(r.ours) + spread(r.oursSpread), number(r.peer) + spread(r.peerSpread), number(r.ratio()), r.unit, r.targetText(), r.verdict(),
	}
}

func (r row) targetText() string {
	if !r.hasTarget() {
		return "–"
	}
	if r.absolute {
		return "≤ " + number(r.target) + " absolute"
	}
	return "≤ " + number(r.target)
}

func (r row) verdict() string {
	if !r.hasTarget() {
		return "–"
	}
	if r.met() {
		return "met"
	}
	return "missed"
}

// number formats n with three significant digits, or as an integer from 100 up.
func number(n float64) string {
	switch {
	case math.IsNaN(n):
		return "–"
	case n >= 100:
		return strconv.FormatFloat(n, 'f', 0, 64)
	case n > 0 && n < 0.001:
		return "<0.001"
	}
	return strconv.FormatFloat(n, 'g', 3, 64)
}

// spread formats the variation between rounds as a ± percentage, or returns "" if it is below 1%.
func spread(part float64) string {
	if part < 0.01 {
		return ""
	}
	return fmt.Sprintf(" ±%.0f%%", part*50)
}

// table prints the rows aligned. With colours, met targets are green and missed ones red.
func table(w io.Writer, rows []row, colours bool) {
	t := benchreport.Table{Rows: [][]string{header()}, NumberColumns: numberColumns}
	for _, r := range rows {
		t.Rows = append(t.Rows, r.cells())
	}
	for i, line := range t.Lines() {
		if colours && i > 0 && rows[i-1].hasTarget() {
			line = coloured(line, rows[i-1].met())
		}
		_, _ = fmt.Fprintln(w, line)
	}
}

func coloured(text string, good bool) string {
	if good {
		return "\x1b[32m" + text + "\x1b[0m"
	}
	return "\x1b[31m" + text + "\x1b[0m"
}

// A result is a row in results.json. Peer and Ratio are null if they are undefined.
type result struct {
	ID     string   `json:"id"`
	Ours   float64  `json:"ours"`
	Peer   *float64 `json:"peer"`
	Ratio  *float64 `json:"ratio"`
	Unit   string   `json:"unit"`
	Target string   `json:"target"`
}

func writeResults(path string, rows []row) error {
	list := make([]result, len(rows))
	for i, r := range rows {
		list[i] = result{r.id, r.ours, known(r.peer), known(r.ratio()), r.unit, r.targetText()}
	}
	return benchreport.WriteJSON(path, list)
}

func known(n float64) *float64 {
	if math.IsNaN(n) || math.IsInf(n, 0) {
		return nil
	}
	return &n
}

const (
	beginTable = "<!-- the table: written by `make bench`, do not edit -->"
	endTable   = "<!-- end of the table -->"
)

// withTable updates the results table in a Markdown page. Benchmarks that did not run this time keep their previous results.
func withTable(page []byte, rows []row) ([]byte, error) {
	return benchreport.ReplaceSection(page, beginTable, endTable, func(current string) string {
		byID := map[string][]string{}
		for line := range strings.Lines(current) {
			if cells := strings.Split(strings.Trim(line, "| \n"), " | "); len(cells) == len(pageHeader()) {
				byID[cells[0]] = cells
			}
		}
		for _, r := range rows {
			byID[r.id] = r.cells()[:len(pageHeader())]
		}
		t := benchreport.Table{Rows: [][]string{pageHeader()}, NumberColumns: numberColumns}
		for _, e := range experiments() {
			for _, m := range e.metrics {
				if cells, ok := byID[m.id]; ok {
					t.Rows = append(t.Rows, cells)
				}
			}
		}
		return fmt.Sprintf("\n\nMeasured with %s on %d cores (%s/%s).\n\n%s\n", runtime.Version(), runtime.NumCPU(), runtime.GOOS, runtime.GOARCH, t.Markdown())
	})
}
