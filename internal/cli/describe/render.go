package describe

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/cli/terminal"
	"millrace/internal/formats/runmessage"
)

type stateStyle struct {
	state      State
	icon, word string
	colour     colour
}

// stateStyles is ordered by how much attention a state needs.
var stateStyles = []stateStyle{ //nolint:gochecknoglobals // a constant table
	{Failed, "✗", "failed", red},
	{Retrying, "↻", "retrying", yellow},
	{Queued, "○", "queued", yellow},
	{Starting, "○", "starting", cyan},
	{Running, "●", "running", cyan},
	{Waiting, "○", "waiting", dim},
	{Ignored, "!", "ignored", yellow},
	{Cancelled, "⊘", "cancelled", yellow},
	{Deleted, "?", "deleted", dim},
	{Skipped, "-", "skipped", dim},
	{NotRun, "-", "not run", dim},
	{Reused, "✓", "reused", green},
	{Succeeded, "✓", "succeeded", green},
}

func styleOf(state State) stateStyle {
	if i := slices.IndexFunc(stateStyles, func(s stateStyle) bool { return s.state == state }); i >= 0 {
		return stateStyles[i]
	}
	return stateStyle{icon: " "}
}

var phaseGlyphs = map[PhaseKind]string{Queueing: "·", PodStart: "░", Steps: "█", Unknown: " "} //nolint:gochecknoglobals // a constant table

// The table's dimensions, in terminal columns.
const (
	defaultWidth, minWidth, maxWidth = 100, 30, 120

	stateWidth    = 11
	timeWidth     = 7
	fixedWidth    = 2 + 2 + stateWidth + 3*timeWidth + 2 // everything but the names and the bars
	minBarWidth   = 10
	keptNameWidth = 24 // the bars and then the times are dropped before a name is shortened to less than this
	minDetailRoom = 16 // with less room beside a name, a detail goes below it
	maxLogColumns = 500
)

// A renderer formats a Summary. Every string from the cluster passes through plain or terminal.LogLine.
type renderer struct {
	*Summary
	clusterFlags               string
	hint                       func(message string) string
	coloured, brief            bool
	timed                      bool // some row has times, and there is room for them
	width, nameWidth, barWidth int
	from, to                   time.Time // the ends of the timeline
}

func newRenderer(s *Summary, opts Options) *renderer {
	width := min(max(cmp.Or(opts.Width, defaultWidth), minWidth), maxWidth)
	return &renderer{Summary: s, clusterFlags: opts.ClusterFlags, hint: opts.Hint, coloured: opts.Colour, brief: opts.Brief, width: width}
}

// render returns the lines of the text output. If height is not 0, it returns at most that many.
func render(s *Summary, opts Options, height int) []string {
	r := newRenderer(s, opts)
	rows := tableRows(s)
	r.layOut(rows)
	heading, table := r.heading(), r.table(rows)
	lines := paragraphs(heading, table, append(r.criticalPath(), r.transferTime()...), r.usageTable(opts.Usage), r.notes(dim, r.cacheNotes), r.resultList(),
		r.failures(), r.pausedSteps(), r.notes(dim, r.Hints), r.notes(yellow, r.Warnings))
	if height == 0 || len(lines) <= height {
		return lines
	}
	// Keep what a user who watches needs most: the heading, and the rows that are failing or active.
	lines = paragraphs(heading, r.fit(rows, height-len(heading)-1))
	return lines[:min(len(lines), height)]
}

func paragraphs(all ...[]string) []string {
	var lines []string
	for _, paragraph := range all {
		if len(lines) > 0 && len(paragraph) > 0 {
			lines = append(lines, "")
		}
		lines = append(lines, paragraph...)
	}
	return lines
}

func (r *renderer) paint(c colour, text string) string {
	if !r.coloured || c == noColour || strings.TrimSpace(text) == "" {
		return text
	}
	return "\x1b[" + string(c) + "m" + text + "\x1b[0m"
}

func (r *renderer) layOut(rows []row) {
	r.nameWidth = len("TASK")
	for _, row := range rows {
		r.nameWidth = max(r.nameWidth, columns(row.branch+row.name))
		r.timed = r.timed || len(row.phases) > 0
	}
	besideBars, besideTimes := r.width-fixedWidth-max(minBarWidth, r.width/5), r.width-fixedWidth+2
	switch kept := min(r.nameWidth, keptNameWidth); {
	case kept <= besideBars:
		r.nameWidth = min(r.nameWidth, besideBars)
		r.barWidth = r.width - fixedWidth - r.nameWidth
	case kept <= besideTimes && r.timed:
		r.nameWidth = min(r.nameWidth, besideTimes)
	default:
		r.nameWidth, r.timed = min(r.nameWidth, besideTimes+3*timeWidth), false
	}
	r.from, r.to = r.Phases[0].Start, r.end
	if r.Kind == crds.KindPipelineRun {
		r.from = r.Phases[0].End // a long wait in a queue would squeeze the bars; the heading shows it
	}
}

// title returns the run's name and state, on one line if they fit.
func (r *renderer) title() []string {
	style := styleOf(r.State)
	outcome := style.icon + " " + style.word
	if r.uploading {
		outcome = style.icon + " uploading files"
	}
	switch {
	case r.StartTime.IsZero() || r.State == Queued:
		outcome += " for " + between(r.Phases[0].Start, r.end)
	case r.Done:
		outcome += " after " + between(r.from, r.to)
	default:
		outcome += " for " + between(r.from, r.to)
	}
	title := r.Kind + " " + plain(r.Namespace+"/"+r.Name)
	if columns(title+"  "+outcome) > r.width {
		return []string{r.paint(bold, title), r.paint(style.colour, outcome)}
	}
	return []string{r.paint(bold, title) + "  " + r.paint(style.colour, outcome)}
}

func (r *renderer) heading() []string {
	lines := r.title()
	var facts []string
	if r.Definition != "" {
		facts = append(facts, strings.TrimSuffix(r.Kind, "Run")+" "+plain(r.Definition))
	}
	if !r.StartTime.IsZero() {
		facts = append(facts, "started "+r.StartTime.Format("2006-01-02 15:04:05 MST"))
		if created := r.Phases[0].Start; r.startDelay != "" && r.StartTime.Sub(created) > time.Second {
			facts = append(facts, "after "+between(created, r.StartTime)+" "+r.startDelay)
		}
	}
	lines = append(lines, r.wrapped(dim, "", strings.Join(facts, ", "), 2)...)

	// A TaskRun's failure is shown below, with its log.
	explanation := r.shownDetail()
	isStartedPipeline := r.Kind == crds.KindPipelineRun && r.State != Queued
	cancelledWithoutDetail := r.State == Cancelled && explanation == ""
	if isStartedPipeline || cancelledWithoutDetail {
		explanation = joinNonEmpty(": ", r.Reason, r.Message)
		if strings.EqualFold(r.Reason, styleOf(r.State).word) {
			explanation = r.Message
		}
	}
	return append(lines, r.wrapped(noColour, "", plain(explanation), 12)...)
}

func (r *renderer) wrapped(c colour, indent, text string, maxLines int) []string {
	lines := wrap(text, r.width-columns(indent), maxLines)
	for i, line := range lines {
		lines[i] = indent + r.paint(c, line)
	}
	return lines
}

func (r *renderer) table(rows []row) []string {
	if len(rows) == 0 {
		return nil
	}
	lines := []string{r.tableHeader()}
	for _, row := range rows {
		lines = append(lines, r.row(row)...)
	}
	var legend string
	if r.timed && r.barWidth > 0 {
		legend = "· queueing  ░ pod start  █ steps"
	}
	if len(r.CriticalPath) > 0 {
		legend = joinNonEmpty("  ", "* critical path", legend)
	}
	if legend == "" {
		return lines
	}
	return append(lines, r.paint(dim, pad("", r.width-columns(legend))+legend))
}

func (r *renderer) tableHeader() string {
	header := "  " + pad("TASK", r.nameWidth) + "  STATE"
	if r.timed {
		header += pad("", stateWidth-len("STATE")) + formatTimes([3]string{"QUEUE", "POD", "STEPS"})
	}
	if total := between(r.from, r.to); r.timed && r.barWidth > 0 {
		header += "  " + pad("0s", r.barWidth-len(total)) + total
	}
	return r.paint(dim, header)
}

func formatTimes(times [3]string) string {
	return fmt.Sprintf("%*s%*s%*s", timeWidth, times[0], timeWidth, times[1], timeWidth, times[2])
}

// fit returns a table of at most height lines, without the rows that need the least attention.
func (r *renderer) fit(rows []row, height int) []string {
	if table := r.table(rows); len(table) <= height {
		return table
	}
	room, kept := height-2, make([][]string, len(rows))
	omitted := make([]*Task, 0, len(rows))
	for _, style := range stateStyles {
		for i, row := range rows {
			if row.state != style.state {
				continue
			}
			if room > 0 {
				lines := r.row(row)
				kept[i] = lines[:min(len(lines), room)]
				room -= len(kept[i])
			} else {
				omitted = append(omitted, &Task{State: row.state})
			}
		}
	}
	lines := append([]string{r.tableHeader()}, slices.Concat(kept...)...)
	if len(omitted) == 0 {
		return lines
	}
	return append(lines, r.wrapped(dim, "  ", "not shown: "+countStates(omitted), 1)...)
}

// row returns a row's lines. Its detail takes the place of the times and bar, or goes below them.
func (r *renderer) row(row row) []string {
	style := styleOf(row.state)
	marker, nameColour := "  ", noColour
	if row.critical {
		marker, nameColour = r.paint(bold, "*")+" ", bold
	} else if row.state == "" {
		nameColour = dim
	}
	branch, _ := splitAt(row.branch, r.nameWidth-min(columns(row.name), 4)) // very deep nesting must leave room for a name
	name := truncateMiddle(row.name, r.nameWidth-columns(branch))
	line := marker + r.paint(dim, branch) + r.paint(nameColour, name) + pad("", r.nameWidth-columns(branch+name)+2)
	trunk, _ := splitAt(row.trunk, r.nameWidth)
	indent := "  " + r.paint(dim, pad(trunk, r.nameWidth)) + "  "
	room, timed := r.width-r.nameWidth-4, r.timed && len(row.phases) > 0

	if row.state != "" {
		line += r.paint(style.colour, style.icon+" "+style.word) + pad("", stateWidth-2-len(style.word))
		skip := 2
		if !timed {
			skip = stateWidth + 1
			line += " "
		}
		indent, room = indent+pad("", skip), room-skip
	}
	below := room < minDetailRoom
	if below {
		trunk, _ = splitAt(row.trunk, r.width-minDetailRoom-4)
		indent, room = "  "+r.paint(dim, trunk)+"  ", r.width-columns(trunk)-4
	}
	details := wrap(row.detail, room, 4)
	switch {
	case timed && r.barWidth > 0:
		line += formatTimes(row.times) + "  " + r.bar(row.phases, style.colour)
	case timed:
		line += formatTimes(row.times)
	case len(details) > 0 && !below:
		line, details = line+r.paint(dim, details[0]), details[1:]
	}
	lines := append(make([]string, 0, 1+len(details)), strings.TrimRight(line, " "))
	for _, detail := range details {
		lines = append(lines, indent+r.paint(dim, detail))
	}
	for _, text := range row.log {
		lines = append(lines, "  "+r.paint(dim, row.trunk+"› ")+text)
	}
	return lines
}

// bar draws the phases on the run's timeline. The last phase always gets a column, so that a task
// shorter than the scale or than one second is visible.
func (r *renderer) bar(phases []Phase, stepsColour colour) string {
	total := max(r.to.Unix()-r.from.Unix(), 1)
	column := func(t time.Time) int {
		return int((min(max(t.Unix()-r.from.Unix(), 0), total)*int64(r.barWidth) + total/2) / total)
	}
	at := min(column(phases[0].Start), r.barWidth-1)
	bar := pad("", at)
	for i, phase := range phases {
		end, c := min(column(phase.End), r.barWidth-1), dim
		if i == len(phases)-1 {
			end = max(column(phase.End), at+1)
		}
		if phase.Kind == Steps {
			c = stepsColour
		}
		if end > at {
			bar, at = bar+r.paint(c, strings.Repeat(phaseGlyphs[phase.Kind], end-at)), end
		}
	}
	return bar
}

func (r *renderer) criticalPath() []string {
	if len(r.CriticalPath) == 0 {
		return nil
	}
	var total Seconds
	for _, phase := range r.Phases[1:] { // the first phase is the run's own wait in a queue
		total.add(phase)
	}
	return r.labelled("Critical path:", fmt.Sprintf("%s queueing, %s pod start, %s steps",
		duration(total.Queueing), duration(total.PodStart), duration(total.Steps)))
}

// labelled wraps text after a bold label.
func (r *renderer) labelled(label, text string) []string {
	lines := wrap(label+" "+text, r.width, 3)
	lines[0] = r.paint(bold, label) + strings.TrimPrefix(lines[0], label)
	return lines
}

func (r *renderer) transferTime() []string {
	total := r.TransferSeconds
	walk(r.Task, "", func(_ string, t *Task) { total += t.TransferSeconds })
	if total == 0 {
		return nil
	}
	return r.labelled("Moving files:", fmt.Sprintf("%.1fs in all tasks, to and from the registry", total))
}

func (r *renderer) failures() []string {
	var all [][]string
	detailed := min(len(r.Failures), maxDetailedFailures)
	for _, f := range r.Failures[:detailed] {
		all = append(all, r.failure(f))
	}
	if rest := r.Failures[detailed:]; len(rest) > 0 {
		names := collect.Map(rest, func(f *Failure) string { return plain(f.Task) })
		all = append(all, r.wrapped(noColour, "", fmt.Sprintf("%d more failed: %s", len(rest), strings.Join(names, ", ")), 3))
		run := plain(r.Namespace + " pipelinerun/" + r.Name + " --failed " + r.clusterFlags)
		all[detailed] = append(all[detailed], r.paint(dim, "  Their logs: millrace logs -n "+run))
	}
	return paragraphs(all...)
}

func failureTitle(f *Failure) string {
	title := plain(f.Task) + " failed"
	switch sidecar, inSidecar := strings.CutPrefix(f.Container, "sidecar-"); {
	case f.probe != nil:
		title += " while waiting for sidecar " + plain(f.probe.sidecar)
	case f.Step != "":
		title += " in step " + plain(f.Step)
	case inSidecar:
		title += " in sidecar " + plain(sidecar)
	case f.Container != "":
		title += " in init container " + plain(f.Container)
	}
	if f.ExitCode != nil && *f.ExitCode != 0 { // a step fails with 0 if the kernel killed one of its other processes for lack of memory
		title += fmt.Sprintf(" with exit code %d", *f.ExitCode)
	}
	return title
}

func (r *renderer) failure(f *Failure) []string {
	style, title := styleOf(Failed), failureTitle(f)
	if f.Ignored {
		style, title = styleOf(Ignored), title+" (ignored)"
	}
	lines := r.wrapped(style.colour, "", style.icon+" "+title, 3)
	repeatsTitle := f.ExitCode != nil && strings.TrimSuffix(f.Message, ": Error") == runmessage.Exited.Format(f.Container, *f.ExitCode)
	if !r.brief || !repeatsTitle {
		lines = append(lines, r.wrapped(noColour, "  ", plain(joinNonEmpty(": ", f.Reason, f.Message)), 12)...)
	}
	if r.hint != nil && r.hint(f.Message) != "" { // never wrapped, so that it can be copied
		lines = append(lines, "  "+r.paint(yellow, plain(r.hint(f.Message))))
	}
	if f.probe != nil {
		lines = append(lines, r.paint(dim, "  The probe's errors: "+plain(eventsCommand(r.Namespace, f.Pod)+" "+r.clusterFlags)))
	}
	lines = append(lines, r.logLines(f.Log)...)
	if len(f.OtherLog) > 0 {
		lines = append(append(lines, r.paint(dim, "  The end of the log of "+plain(f.OtherContainer)+":")), r.logLines(f.OtherLog)...)
	}
	if f.LogError != "" && (!r.brief || f.LogError != podDeleted) { // millrace run has just printed the log
		label := map[bool]string{false: "No log: ", true: "The log is not quoted: "}[f.LogWithheld]
		lines = append(lines, r.wrapped(dim, "  ", label+plain(f.LogError), 6)...)
	}
	if len(f.Log) > 0 || f.LogWithheld { // never wrapped, so that it can be copied
		what := map[bool]string{false: "Full log", true: "Kept log"}[f.LogKept]
		target := r.Namespace + " taskrun/" + f.RunName
		if strings.HasPrefix(f.Container, "sidecar-") { // without the flag, millrace logs prints only the steps
			target += " --sidecars"
		}
		lines = append(lines, r.paint(dim, "  "+what+": millrace logs -n "+plain(target+" "+r.clusterFlags)))
	}
	return lines
}

func (r *renderer) logLines(log []string) (lines []string) {
	for _, line := range log {
		for line = truncate(terminal.LogLine(line, false), maxLogColumns); ; {
			var head string
			head, line = splitAt(line, r.width-4)
			lines = append(lines, strings.TrimRight("  "+r.paint(dim, "│")+" "+head, " "))
			if line == "" {
				break
			}
		}
	}
	return lines
}

func (r *renderer) notes(c colour, notes []string) []string {
	lines := make([]string, 0, len(notes))
	for _, note := range notes {
		lines = append(lines, r.wrapped(c, "", plain(note), 6)...)
	}
	return lines
}
