package simulation

import (
	"fmt"
	"hash/fnv"
	"io"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/test/simulation/apiserver"
)

// A Line is one entry of the timeline.
type Line struct {
	At     time.Duration
	Text   string
	Actor  string // the sender of the request or the receiver of the event, if any
	Run    string // namespace/name of the run concerned, if any
	Parent string // namespace/name of that run's PipelineRun, if any
}

// IsFault reports whether the line records an injected fault.
func (l Line) IsFault() bool { return strings.Contains(l.Text, "⚡") }

// IsViolation reports whether the line records a violated invariant.
func (l Line) IsViolation() bool { return strings.HasPrefix(l.Text, "✗") }

// lines accumulates the timeline and its hash.
type lines struct {
	all  []Line
	hash uint64
	runs map[object]string // maps an object to the name of the run that it belongs to
	of   map[string]string // maps a child run's name to its PipelineRun's name
}

func newLines() lines {
	return lines{hash: fnv.New64a().Sum64(), runs: map[object]string{}, of: map[string]string{}}
}

func (l *lines) add(line Line) {
	line.Parent = l.of[line.Run]
	l.all = append(l.all, line)
	h := fnv.New64a()
	_, _ = fmt.Fprint(h, l.hash, int64(line.At), line.Text)
	l.hash = h.Sum64()
}

// exchange adds a line for a request and its response.
func (l *lines) exchange(at time.Duration, e apiserver.Exchange) {
	o := e.After
	if o == nil {
		o = e.Before
	}
	l.add(Line{At: at, Text: e.String(), Actor: e.Actor, Run: l.runOf(object{e.Resource, e.Key}, o)})
}

// event adds a line for a delivered watch event.
func (l *lines) event(at time.Duration, e apiserver.Event, fault string) {
	if fault != "" {
		fault = "  ⚡ " + fault
	}
	o := object{resource: e.Watch.Resource}
	o.key.Namespace, o.key.Name = e.Object.GetNamespace(), e.Object.GetName()
	text := fmt.Sprintf("%s is told %s %s@%d%s", e.Watch, e.Type, o.key, e.Object.Version(), fault)
	l.add(Line{At: at, Text: text, Actor: e.Watch.Actor, Run: l.runOf(o, e.Object)})
}

// note adds a line of free text.
func (l *lines) note(at time.Duration, text string) {
	line := Line{At: at, Text: text}
	if first, _, _ := strings.Cut(text, " "); isController(first) {
		line.Actor = first
	}
	l.add(line)
}

// podFault adds a timeline line that announces which fault will be injected into a pod.
func (l *lines) podFault(at time.Duration, pod *corev1.Pod, kind string) {
	o := object{resource: "pods"}
	o.key.Namespace, o.key.Name = pod.Namespace, pod.Name
	l.add(Line{At: at, Text: fmt.Sprintf("⚡ pods/%s is in for: %s", o.key, kind), Actor: "kubelet", Run: l.runOf(o, nil)})
}

func (l *lines) runOf(o object, is *apiserver.Object) string {
	if is != nil && is.Unstructured != nil && o.resource == "taskruns" {
		if owner := metav1.GetControllerOf(is); owner != nil && owner.Kind == "PipelineRun" {
			l.of[o.key.String()] = o.key.Namespace + "/" + owner.Name
		}
	}
	switch {
	case o.key.Name == "":
		return ""
	case o.resource == "taskruns" || o.resource == "pipelineruns":
		return o.key.String()
	case o.resource == "events": // an Event's name starts with that of its involved object
		return o.key.Namespace + "/" + o.key.Name[:max(0, strings.LastIndex(o.key.Name, "."))]
	}
	if is != nil && is.Unstructured != nil {
		if owner := metav1.GetControllerOf(is); owner != nil && owner.Kind == "TaskRun" {
			l.runs[o] = o.key.Namespace + "/" + owner.Name
		}
	}
	return l.runs[o]
}

// notef adds a line of free text to the timeline.
func (w *World) notef(format string, args ...any) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.lines.note(w.now(), fmt.Sprintf(format, args...))
}

// Timeline prints the timeline. If the filter is not nil, it prints just the matching lines.
func (r *Result) Timeline(out io.Writer, only func(Line) bool) {
	for _, l := range r.Lines {
		if only == nil || only(l) {
			_, _ = fmt.Fprintf(out, "%12.6fs  %s\n", l.At.Seconds(), l.Text)
		}
	}
}
