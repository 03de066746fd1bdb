package workqueue

import (
	"os"
	"strings"
	"testing"
	"time"
)

// The function merge must compute the same state transitions as the table in doc.go.
func TestStateTransitionsMatchDocumentedTable(t *testing.T) {
	early, late := time.Unix(5, 0), time.Unix(9, 0)
	type row struct {
		held bool
		have schedule
	}
	rows := []row{
		{false, schedule{}},
		{false, schedule{state: Waiting, dueAt: early}},
		{false, schedule{state: BackingOff, dueAt: early}},
		{false, schedule{state: Ready}},
		{true, schedule{}},
		{true, schedule{state: Waiting, dueAt: early}},
		{true, schedule{state: BackingOff, dueAt: early}},
		{true, schedule{state: Ready}},
		{true, schedule{state: Ready, skipsBackoff: true}},
	}
	asks := []schedule{
		{state: Ready},
		{state: Ready, skipsBackoff: true},
		{state: Waiting, dueAt: late},
		{state: BackingOff, dueAt: late},
	}
	doc, err := os.ReadFile("doc.go")
	if err != nil {
		t.Fatal(err)
	}
	documented := map[string]bool{}
	for line := range strings.Lines(string(doc)) {
		documented[strings.Join(columns(line), " | ")] = true
	}
	for _, r := range rows {
		line := []string{name(r.held, r.have, true)}
		for _, ask := range asks {
			cell := name(r.held, merge(r.held, r.have, ask), false)
			if ask.isDelayed() && ask.state == r.have.state && merge(r.held, r.have, ask) == r.have {
				earlier := ask
				earlier.dueAt = early.Add(-1)
				if merge(r.held, r.have, earlier) == earlier {
					cell += " *"
				}
			}
			line = append(line, cell)
		}
		if got := strings.Join(line, " | "); !documented[got] {
			t.Errorf("doc.go has no such line:\n%s", got)
		}
	}
}

// columns splits a line of the table, whose columns are two spaces apart.
func columns(line string) []string {
	var out []string
	for cell := range strings.SplitSeq(strings.TrimPrefix(line, "//"), "  ") {
		if cell = strings.TrimSpace(cell); cell != "" {
			out = append(out, cell)
		}
	}
	return out
}

func name(held bool, w schedule, showUrgent bool) string {
	then := w.state.String()
	if w.skipsBackoff && showUrgent {
		then = "urgent"
	}
	switch {
	case !held:
		return then
	case w.state == Idle:
		return "processing"
	default:
		return "processing, then " + then
	}
}
