package simulation

import (
	"bytes"
	"cmp"
	_ "embed"
	"fmt"
	htmltemplate "html/template"
	"io"
	"math"
	"slices"
	"strings"
	"time"
)

//go:embed page.html
var pageText string

// maxRows is the most timeline lines that the HTML report shows unfiltered. A longer timeline is reduced to the lines that help explain a violation.
const maxRows = 4000

// page is the data for the template page.html.
type page struct {
	Title, Commit, Words, Command string
	Violations                    []violationLink
	Fired                         []string
	Lanes                         []lane
	Runs                          []filter
	Rows                          []row
	LeftOut                       int
	Lasted                        string
}

// violationLink is a violation and the number of its timeline row.
type violationLink struct {
	ID, Says, What, At string
	Row                int
}

// lane is the timeline column of one actor.
type lane struct {
	Name, Class string // Class is the CSS class
	Marks       []mark
}

// filter is an option in the HTML report that shows only the timeline rows of one run.
type filter struct {
	Name   string
	N      int
	Broken bool
}

// row is a line of the timeline.
type row struct {
	N                      int
	At, Who, Text, Note    string
	Lane                   string // CSS class of the lane
	Column                 int    // 1-based
	Run                    int    // 1-based index into page.Runs, or 0
	Fault, Breach, Matters bool
	Next                   int // row number of the next fault or violation, or 0; set only on fault and violation rows

	at time.Duration
}

// mark is a fault or violation in the overview strip at the top of the page.
type mark struct {
	Row    int
	Left   float64 // horizontal position, in percent
	Breach bool
	Text   string
}

// Report returns the text report and the HTML report of a simulation.
func (r *Result) Report(commit string) (text string, html []byte) {
	var words, marked bytes.Buffer
	r.Explain(&words, commit)
	if err := r.Page(&marked, commit); err != nil {
		panic(err) // the template is embedded, so this is a programming error
	}
	return words.String(), marked.Bytes()
}

// Page writes the report as a self-contained HTML page without scripts. It has a filter by run, and a column each for
// the users, the API server, each replica and the kubelets.
func (r *Result) Page(out io.Writer, commit string) error {
	t, err := htmltemplate.New("page").Parse(pageText)
	if err != nil {
		return fmt.Errorf("parse page.html: %w", err)
	}
	return t.Execute(out, r.page(commit))
}

func (r *Result) page(commit string) page {
	p := page{
		Title: "nothing is broken", Commit: commit, Words: r.Plan.Describe(), Command: r.Plan.Command(),
		Fired: r.inOrder(), Lanes: r.lanes(), Lasted: formatTime(r.Duration),
	}
	broken := r.runsNamedBy(r.Violations...)
	for i, run := range r.runs() {
		p.Runs = append(p.Runs, filter{Name: run, N: i + 1, Broken: slices.Contains(broken, run)})
	}
	p.Rows, p.LeftOut = r.rows(p.Lanes, r.runs())
	for _, v := range r.Violations {
		at := slices.IndexFunc(p.Rows, func(row row) bool { return row.Breach && strings.Contains(row.Text, v.Message) })
		p.Violations = append(p.Violations, violationLink{v.Invariant, descriptionOf(v.Invariant), v.Message, formatTime(v.At), at + 1})
	}
	if len(r.Violations) > 0 {
		p.Title = r.Violations[0].Invariant + " is broken: " + descriptionOf(r.Violations[0].Invariant)
	}
	r.mark(p.Lanes, p.Rows)
	return p
}

// The timeline columns that every report has, in order. One column per controller replica is inserted before kubeletLane.
const (
	usersLane, serverLane, kubeletLane = "users", "API server", "kubelets"
)

func (r *Result) lanes() []lane {
	lanes := []lane{{Name: usersLane, Class: "users"}, {Name: serverLane, Class: "server"}}
	var replicas []string
	for _, l := range r.Lines {
		if isController(l.Actor) {
			replicas = append(replicas, laneOf(l.Actor))
		}
	}
	slices.Sort(replicas)
	for i, name := range slices.Compact(replicas) {
		lanes = append(lanes, lane{Name: name, Class: fmt.Sprint("replica", i%2)})
	}
	return append(lanes, lane{Name: kubeletLane, Class: "kubelets"})
}

// laneOf returns the timeline column for an API client. A controller replica keeps its column across restarts.
func laneOf(actor string) string {
	switch {
	case isController(actor):
		return replicaOf(actor)
	case strings.HasPrefix(actor, "kubelet"):
		return kubeletLane
	case actor == "user" || actor == foreignWriter:
		return usersLane
	default: // free-text lines and Kubernetes controllers share the API server's column
		return serverLane
	}
}

func (r *Result) rows(lanes []lane, runs []string) (rows []row, leftOut int) {
	matters := r.relevant()
	fewer := len(r.Lines) > maxRows
	for _, l := range r.Lines {
		if fewer && !matters(l) {
			leftOut++
			continue
		}
		rows = append(rows, newRow(len(rows)+1, l, lanes, runs, matters(l)))
	}
	next := 0
	for i := len(rows) - 1; i >= 0; i-- {
		if rows[i].Fault || rows[i].Breach {
			rows[i].Next, next = next, i+1
		}
	}
	return rows, leftOut
}

func newRow(n int, l Line, lanes []lane, runs []string, matters bool) row {
	column := slices.IndexFunc(lanes, func(x lane) bool { return x.Name == laneOf(l.Actor) })
	text, note, _ := strings.Cut(l.Text, "  ⚡ ")
	text = strings.TrimPrefix(strings.TrimPrefix(text, "⚡ "), "✗ ")
	run, found := slices.BinarySearch(runs, l.Run)
	if found {
		run++
	} else {
		run = 0
	}
	return row{
		N: n, At: formatTime(l.At), Who: cmp.Or(l.Actor, lanes[column].Name), Text: strings.TrimPrefix(text, l.Actor+" "), Note: note,
		Lane: lanes[column].Class, Column: column + 1, Run: run, Fault: l.IsFault(), Breach: l.IsViolation(), Matters: matters, at: l.At,
	}
}

// mark positions the faults and violations on the overview strip by time.
func (r *Result) mark(lanes []lane, rows []row) {
	for _, row := range rows {
		if row.Fault || row.Breach {
			left := min(100*row.at.Seconds()/max(r.Duration.Seconds(), 1), 100)
			on := &lanes[row.Column-1]
			on.Marks = append(on.Marks, mark{row.N, math.Round(100*left) / 100, row.Breach, strings.TrimSpace(row.At + " " + row.Text + " " + row.Note)})
		}
	}
}

// formatTime formats a duration like 1:23:45.678901.
func formatTime(d time.Duration) string {
	hours, minutes, seconds := int(d.Hours()), int(d.Minutes())%60, d-d.Truncate(time.Minute)
	if hours > 0 {
		return fmt.Sprintf("%d:%02d:%09.6f", hours, minutes, seconds.Seconds())
	}
	return fmt.Sprintf("%d:%09.6f", minutes, seconds.Seconds())
}
