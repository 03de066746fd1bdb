package describe

import (
	"context"
	"slices"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/internal/cli/runspec"
)

// liveLogLines is the most log lines that a Live shows below a task.
const liveLogLines = 5

// A Live is the table of a run in progress. Rendering it sends no request. It is safe for concurrent use.
type Live struct {
	client *client

	mu        sync.Mutex
	snap      *snapshot
	err       error    // why the last Refresh failed
	summary   *Summary // of snap, as of the second in summed
	summed    int64
	refreshed bool // whether snap is newer than the run's creation
}

// NewLive returns the table of a run that has just been created. It keeps no reference to run.
func NewLive(api rest.Interface, run metav1.Object) *Live {
	l := &Live{client: newClient(api, 0), snap: &snapshot{}}
	if runspec.Kind(run) == crds.KindPipelineRun {
		runspec.Convert(run, &l.snap.pipelineRun)
	} else {
		runspec.Convert(run, &l.snap.taskRun)
	}
	return l
}

// Refresh reads the run and its children. If that fails, the table keeps its rows and shows the error.
func (l *Live) Refresh(ctx context.Context, target Target) {
	ctx, cancel := context.WithTimeout(ctx, pollTimeout)
	defer cancel()
	snap, err := l.client.fetch(ctx, target)
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.err = err; err == nil {
		l.snap, l.summary, l.refreshed = snap, nil, true
	}
}

// Render returns at most height lines, which may be wider than opts.Width. The function lastLines returns the end of the
// log of a TaskRun's running step, already safe to print.
func (l *Live) Render(opts Options, height int, now time.Time, lastLines func(taskRun string) []string) []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.summary == nil || l.summed != now.Unix() {
		l.summary, l.summed = summarize(l.snap, now), now.Unix()
		pending, uploading := l.snap.pending()
		isAboutToStart := uploading || pending && !l.refreshed
		if l.summary.State == Queued && isAboutToStart {
			l.summary.Detail, l.summary.uploading = "", uploading // the detail's advice is wrong while this process is about to start the run
		}
	}
	r := newRenderer(l.summary, opts)
	rows := tableRows(l.summary)
	r.layOut(rows)
	heading := r.heading()
	if r.State == Running && r.Kind == crds.KindPipelineRun {
		heading = r.title() // the rows show the rest
	}
	if l.err != nil {
		heading = append(heading, r.wrapped(yellow, "", "The table is out of date: "+plain(l.err.Error()), 2)...)
	}
	room := max(height-len(heading), 0)
	r.addLogs(rows, room, lastLines)
	lines := slices.Concat(heading, r.fit(rows, room))
	return lines[:min(len(lines), height)]
}

// pending reports whether the run is pending, and whether it is marked as waiting for millrace run to upload its files.
func (s *snapshot) pending() (pending, uploading bool) {
	if run := s.pipelineRun; run != nil {
		return run.IsPending(), run.Labels[crds.LabelUploading] != ""
	}
	return s.taskRun.IsPending(), s.taskRun.Labels[crds.LabelUploading] != ""
}

// addLogs puts the last log lines below the running tasks. The tasks share the room that the table leaves, or else a third of
// its height. If that is only one line each, the line replaces the task's detail.
func (r *renderer) addLogs(rows []row, height int, lastLines func(taskRun string) []string) {
	logs := map[int][]string{} // by the index in rows
	for i, row := range rows {
		if row.runName == "" || row.state.done() {
			continue
		}
		if r.Kind == crds.KindTaskRun { // the other rows are its steps
			i += 1 + slices.IndexFunc(r.Steps, func(s *Step) bool { return s.State == Running })
		}
		if lines := lastLines(row.runName); len(lines) > 0 {
			logs[i] = lines
		}
	}
	spare := max(height-len(r.table(rows)), height/3)
	for i, lines := range logs {
		n := min(max(spare/len(logs), 1), liveLogLines)
		if rows[i].log = lines[max(len(lines)-n, 0):]; n == 1 {
			rows[i].detail = ""
		}
	}
}
