package inspect

import (
	"fmt"
	"io"
	"strings"
	"text/tabwriter"
	"time"

	"millrace/workqueue"
)

// timeLayout omits the date, which appears in the report's first line.
const timeLayout = "15:04:05.000"

// WriteText writes the report as human-readable tables.
func (r Report) WriteText(w io.Writer) error {
	if err := writeTable(w, r.summaryTable()); err != nil {
		return err
	}
	if len(r.Events) == 0 {
		_, err := io.WriteString(w, "\nThis key has no recorded history.\n")
		return err
	}
	return writeTable(w, r.eventTable())
}

// writeTable writes tab-separated lines as aligned columns.
func writeTable(w io.Writer, lines string) error {
	table := tabwriter.NewWriter(w, 0, 8, 2, ' ', 0)
	if _, err := io.WriteString(table, lines); err != nil {
		return err
	}
	return table.Flush()
}

// summaryTable formats the key's current state.
func (r Report) summaryTable() string {
	var out strings.Builder
	row := func(name, format string, values ...any) { fmt.Fprintf(&out, name+"\t"+format+"\n", values...) }
	row(r.Controller, "%s, at %s", r.Key, r.Now.Format("2006-01-02 "+timeLayout+" MST"))
	if !r.Leads {
		row("replica", "does not lead: query the leader for the queue state")
	}
	row("object", "%s", r.Object)
	if q := r.Quarantine; q != nil {
		row("quarantine", "latest version rejected since %s (%s); next retry at %s", q.Since.Format(timeLayout), q.Error, q.Next.Format(timeLayout))
	}
	row("queue", "%s", r.Queue.describe(r.Now))
	writeCauseRows(row, "running for", r.Queue.Running)
	writeCauseRows(row, "next run for", r.Queue.Next)
	if a := r.Alarm; a != nil {
		row("ALARM", "%s: %d consecutive reconciles since %s; delayed for %s, until %s %s",
			a.Kind, a.Runs, a.Since.Format(timeLayout), formatDuration(time.Duration(a.Delay*float64(time.Second))), a.Until.Format(timeLayout), a.Error)
	}
	row("runs", "%d recorded, recently about %.1f per minute", r.Runs, r.PerMinute)
	writeCauseRows(row, "last run for", r.Because)
	return out.String()
}

func writeCauseRows(row func(name, format string, values ...any), name string, causes []Cause) {
	for _, c := range causes {
		row(name, "%s, %s", c, formatTimeRange(c.First, c.Last))
		name = ""
	}
}

func formatTimeRange(first, last time.Time) string {
	if last.Equal(first) {
		return first.Format(timeLayout)
	}
	return first.Format(timeLayout) + " to " + last.Format(timeLayout)
}

// eventTable formats the history, one event per line.
func (r Report) eventTable() string {
	var out strings.Builder
	out.WriteString("\nTIME\tAFTER\tSTAGE\tWHAT\n")
	if r.Lost > 0 {
		fmt.Fprintf(&out, "\t\t\t(%d earlier events were discarded)\n", r.Lost)
	}
	previous := r.Events[0].Time
	for _, e := range r.Events {
		fmt.Fprintf(&out, "%s\t+%s\t%s\t%s\n", e.Time.Format(timeLayout), formatDuration(e.Time.Sub(previous)), e.Stage, e.Text)
		previous = e.Time
	}
	return out.String()
}

func (o *Object) String() string {
	if !o.Cached {
		return o.Resource + ": not in the cache"
	}
	return fmt.Sprintf("%s, resourceVersion %s, %d bytes, %s, uid %s", o.Resource, o.ResourceVersion, o.Bytes, o.Tier, o.UID)
}

func (s Standing) describe(now time.Time) string {
	words := []string{s.State}
	if !s.ProcessingSince.IsZero() {
		words = append(words, "for "+formatDuration(now.Sub(s.ProcessingSince)))
	}
	if !s.ReadySince.IsZero() {
		words = append(words, "ready for "+formatDuration(now.Sub(s.ReadySince)))
	}
	if !s.Due.IsZero() {
		words = append(words, fmt.Sprintf("due at %s, in %s", s.Due.Format(timeLayout), formatDuration(s.Due.Sub(now))))
	}
	if s.Ahead {
		words = append(words, "high priority in its namespace")
	}
	if s.Low {
		words = append(words, "low priority")
	}
	if s.Failures > 0 {
		words = append(words, fmt.Sprintf("%d failures in a row", s.Failures))
	}
	return strings.Join(words, ", ")
}

func (e Event) summary() string {
	switch e.Stage {
	case stageWorker:
		return e.describeReconcile()
	case stagePredicate:
		return fmt.Sprintf("%s: dropped: %s%s", e.Cause, e.Predicate, e.latencyText())
	default:
		return e.describeEnqueue()
	}
}

func (e Event) describeReconcile() string {
	words := []string{"taken after " + formatDuration(e.Waited), e.Outcome}
	if !e.Ended.IsZero() && e.Took > 0 {
		words[1] += " in " + formatDuration(e.Took)
	}
	if e.RequeueAfter > 0 {
		words = append(words, "again after "+formatDuration(e.RequeueAfter))
	}
	if e.Error != "" {
		words = append(words, e.Error)
	}
	return strings.Join(words, ", ")
}

func (e Event) describeEnqueue() string {
	text := e.Cause.String() + ": "
	switch {
	case e.From != e.To:
		text += e.From + " → " + e.To
	case e.Due.IsZero():
		text += e.To + " already"
	case e.To == workqueue.Processing.String():
		text += "after this reconcile"
	default:
		text += e.To + " still"
	}
	if e.Urgent {
		text += ", urgent"
	}
	if e.Low {
		text += ", low priority"
	}
	if !e.Due.IsZero() {
		text += ", not before " + e.Due.Format(timeLayout)
	}
	if last := e.Cause.Last; last.After(e.Time) {
		text += ", the last at " + last.Format(timeLayout)
	}
	return text + e.latencyText()
}

// latencyText formats the time between receiving an event and handling it.
func (e Event) latencyText() string {
	if e.Received.IsZero() || e.Behind < time.Microsecond {
		return ""
	}
	return ", received " + formatDuration(e.Behind) + " before"
}

// formatDuration rounds d to three significant digits.
func formatDuration(d time.Duration) string {
	for unit := 1000 * time.Second; unit > 100*time.Nanosecond; unit /= 10 {
		if d >= unit {
			return d.Round(unit / 100).String()
		}
	}
	return d.String()
}
