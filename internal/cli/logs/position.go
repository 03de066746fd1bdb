package logs

import (
	"bufio"
	"context"
	"errors"
	"hash/maphash"
	"io"
	"maps"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
)

// A position records how much of one container's log has been printed. The zero value is the start.
//
// The API resumes a log only at whole seconds, and stdout and stderr are stamped separately, so
// timestamps can be slightly out of order. A position therefore keeps hashes of the lines from the
// last two seconds, to skip them when the stream resumes.
type position struct {
	lastSecond     time.Time      // the latest timestamp, truncated; zero before the first line
	printed        map[lineID]int // how often each recent line was printed
	seed           maphash.Seed
	kubeletMessage string // the last line without a timestamp, which comes from the kubelet
	partialLine    string // a line whose newline has not arrived
}

// A lineID identifies a log line.
type lineID struct {
	second int64 // Unix time
	hash   uint64
}

// since returns the time from which to resume. Lines are at most one second out of order.
func (p *position) since() time.Time {
	if p.lastSecond.IsZero() {
		return p.lastSecond
	}
	return p.lastSecond.Add(-time.Second)
}

// started reports whether any output has been received.
func (p *position) started() bool {
	return !p.lastSecond.IsZero() || p.kubeletMessage != "" || p.partialLine != ""
}

// A deduplicator skips the lines that a resumed stream repeats.
type deduplicator struct {
	*position

	repeats  map[lineID]int
	caughtUp bool // the stream is past the repeated lines
}

func (p *position) resume() deduplicator {
	first := p.printed == nil
	if first {
		p.printed, p.seed = map[lineID]int{}, maphash.MakeSeed()
	}
	return deduplicator{position: p, repeats: maps.Clone(p.printed), caughtUp: first}
}

// accept returns a line without its timestamp, and false if it was already printed.
func (r *deduplicator) accept(line string) (text string, isNew bool) {
	timestamp, text := splitTimestamp(line)
	if timestamp.IsZero() {
		if !r.caughtUp && line == r.kubeletMessage {
			return text, false
		}
		r.caughtUp, r.partialLine, r.kubeletMessage = true, "", line
		return text, true
	}
	second := timestamp.Truncate(time.Second)
	m := lineID{second.Unix(), maphash.String(r.seed, line)}
	if r.repeats[m] > 0 {
		if r.repeats[m]--; r.repeats[m] == 0 {
			delete(r.repeats, m)
		}
		return text, false
	}
	r.caughtUp, r.partialLine = true, ""
	if second.After(r.lastSecond) {
		r.lastSecond = second
		oldest := r.since().Unix()
		maps.DeleteFunc(r.printed, func(m lineID, _ int) bool { return m.second < oldest })
	}
	if !second.Before(r.since()) { // older lines are never sent again
		r.printed[m]++
	}
	return text, true
}

// savePartial keeps the longest received prefix of an unterminated line, in case the log
// disappears. It ignores fragments of repeated lines.
func (r *deduplicator) savePartial(line string) {
	if (r.caughtUp || len(r.repeats) == 0) && !strings.HasPrefix(r.partialLine, line) {
		r.partialLine = line
	}
}

// takePartial returns and clears the text of the unterminated line, if any.
func (p *position) takePartial() string {
	line := p.partialLine
	if p.partialLine = ""; !strings.Contains(line, " ") {
		return "" // the line was truncated within its timestamp
	}
	_, text := splitTimestamp(line)
	return text
}

// splitTimestamp separates a line's timestamp, which is zero if there is none, from its text.
func splitTimestamp(line string) (timestamp time.Time, text string) {
	stamp, text, _ := strings.Cut(line, " ")
	timestamp, err := time.Parse(time.RFC3339Nano, stamp)
	if err != nil {
		return time.Time{}, line
	}
	return timestamp, text
}

// streamLog prints a container's log from a position, and advances the position. It reports
// progress if output arrived or the stream stayed open for a while. When following, an unterminated
// last line is saved instead of printed, because the next read will return it whole.
func (p *printer) streamLog(ctx context.Context, pod types.NamespacedName, container, label string, from *position, follow bool) (progressed bool, err error) {
	if pod.Name == "" { // the pod has not been created yet
		return false, apierrors.NewNotFound(corev1.Resource("pods"), "")
	}
	log, err := p.Log(ctx, pod, container, Part{Follow: follow, Since: from.since()})
	if err != nil {
		return false, err
	}
	defer log.Close()
	start, oldPartial := time.Now(), from.partialLine
	defer func() {
		progressed = progressed || from.partialLine != oldPartial || time.Since(start) >= maxRetryDelay
	}()
	reader, dedup := bufio.NewReader(log), from.resume()
	for {
		line, err := reader.ReadString('\n')
		eof := errors.Is(err, io.EOF)
		if err == nil || eof && line != "" && !follow {
			if text, isNew := dedup.accept(strings.TrimSuffix(line, "\n")); isNew {
				progressed = true
				if writeErr := p.printLine(label, text); writeErr != nil {
					return progressed, writeErr
				}
			}
		} else {
			dedup.savePartial(line)
		}
		switch {
		case eof:
			return progressed, nil
		case err != nil:
			return progressed, err
		}
	}
}

// printLine prints one log line. A write error cancels all streams.
func (p *printer) printLine(label, text string) error {
	err := p.writer.writeLine(label, text)
	if err != nil {
		p.cancel(err)
	}
	return err
}
