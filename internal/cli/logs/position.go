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

	"millrace/internal/base/kubetext"
)

// A logPosition records how much of one container's log has been printed. The zero value is the
// start of the log.
//
// The log API can resume only at a whole second. Timestamps can also be slightly out of order,
// because stdout and stderr are stamped separately. So a logPosition keeps hashes of the last two
// seconds of lines, which are skipped when the stream resumes.
type logPosition struct {
	latestTimestamp time.Time      // the latest timestamp, in whole seconds; zero before the first line
	printedCounts   map[lineID]int // how often each recent line was printed
	hashSeed        maphash.Seed
	kubeletMessage  string // the last line without a timestamp, which comes from the kubelet
	partialLine     string // a line whose newline has not arrived

	// These bound printedCounts for a step that prints very fast. All lines before forgotten were printed, although their hashes are
	// gone. Every rememberedLines lines, forgotten advances to checkpoint. Both are in Unix nanoseconds.
	forgotten, checkpoint int64
	sinceCheckpoint       int
}

// rememberedLines is far more than the number of lines by which a log can be out of order.
const rememberedLines = 20_000

type lineID struct {
	at   int64 // the line's timestamp in Unix nanoseconds
	hash uint64
}

// resumeTime returns the time from which to resume the stream. It is one second before the latest
// timestamp, because lines can be that far out of order.
func (p *logPosition) resumeTime() time.Time {
	if p.latestTimestamp.IsZero() {
		return p.latestTimestamp
	}
	return p.latestTimestamp.Add(-time.Second)
}

func (p *logPosition) hasOutput() bool {
	return !p.latestTimestamp.IsZero() || p.kubeletMessage != "" || p.partialLine != ""
}

// A deduplicator skips the lines that a resumed stream repeats.
type deduplicator struct {
	*logPosition

	expectedRepeats map[lineID]int
	caughtUp        bool // the stream is past the repeated lines
}

func (p *logPosition) newDeduplicator() deduplicator {
	first := p.printedCounts == nil
	if first {
		p.printedCounts, p.hashSeed = map[lineID]int{}, maphash.MakeSeed()
	}
	return deduplicator{logPosition: p, expectedRepeats: maps.Clone(p.printedCounts), caughtUp: first}
}

// accept strips a line's timestamp and records the line. isNew is false if it was already printed.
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
	m := lineID{at: timestamp.UnixNano(), hash: maphash.String(r.hashSeed, line)}
	if r.expectedRepeats[m] > 0 {
		if r.expectedRepeats[m]--; r.expectedRepeats[m] == 0 {
			delete(r.expectedRepeats, m)
		}
		return text, false
	}
	if !r.caughtUp && m.at < r.forgotten {
		return text, false
	}
	r.caughtUp, r.partialLine = true, ""
	if second.After(r.latestTimestamp) {
		r.latestTimestamp = second
		r.dropHashesBefore(r.resumeTime().UnixNano())
	}
	if r.sinceCheckpoint++; r.sinceCheckpoint == rememberedLines {
		r.forgotten, r.checkpoint, r.sinceCheckpoint = r.checkpoint, m.at, 0
		r.dropHashesBefore(r.forgotten)
	}
	if !second.Before(r.resumeTime()) { // record only lines that a resumed stream can repeat
		r.printedCounts[m]++
	}
	return text, true
}

func (p *logPosition) dropHashesBefore(at int64) {
	maps.DeleteFunc(p.printedCounts, func(m lineID, _ int) bool { return m.at < at })
}

// savePartial saves an unterminated line, so that it can be printed if the pod is deleted. It keeps
// the longest version received, and ignores fragments of lines that were already printed.
func (r *deduplicator) savePartial(line string) {
	if (r.caughtUp || len(r.expectedRepeats) == 0) && !strings.HasPrefix(r.partialLine, line) {
		r.partialLine = line
	}
}

// takePartial returns and clears the text of the unterminated line, if any.
func (p *logPosition) takePartial() string {
	line := p.partialLine
	if p.partialLine = ""; !strings.Contains(line, " ") {
		return "" // the line was truncated within its timestamp
	}
	_, text := splitTimestamp(line)
	return text
}

// splitTimestamp splits a log line into timestamp and text. A missing timestamp is the zero time.
func splitTimestamp(line string) (timestamp time.Time, text string) {
	stamp, text, _ := strings.Cut(line, " ")
	timestamp, err := time.Parse(time.RFC3339Nano, stamp)
	if err != nil {
		return time.Time{}, line
	}
	return timestamp, text
}

var errLogRemoved = apierrors.NewBadRequest("the node cannot find the container, which may have been removed")

// streamLog prints a container's log starting at position, and advances position. progressed is
// true if output arrived or the stream stayed open for maxRetryDelay. With follow, an unterminated
// last line is saved instead of printed, because the next read returns the whole line.
func (p *logPrinter) streamLog(ctx context.Context, pod types.NamespacedName, container string, write func(text string) error,
	position *logPosition, follow bool) (progressed bool, err error) {
	if pod.Name == "" { // the pod has not been created yet
		return false, apierrors.NewNotFound(corev1.Resource("pods"), "")
	}
	log, err := p.Log(ctx, pod, container, Part{Follow: follow, Since: position.resumeTime(), Tail: p.Tail})
	if err != nil {
		return false, err
	}
	defer log.Close()
	start, oldPartial := time.Now(), position.partialLine
	defer func() {
		progressed = progressed || position.partialLine != oldPartial || time.Since(start) >= maxRetryDelay
	}()
	reader, dedup := lineReader{Reader: bufio.NewReader(log), split: p.OpenStep != nil}, position.newDeduplicator()
	for {
		line, err := reader.next()
		eof := errors.Is(err, io.EOF)
		if kubetext.IsRemovedLogLine(line) {
			return progressed, errLogRemoved
		}
		isUnterminatedLast := eof && line != ""
		if err == nil || isUnterminatedLast && !follow {
			if text, isNew := dedup.accept(strings.TrimSuffix(line, "\n")); isNew {
				progressed = true
				if writeErr := write(p.shown(position, strings.TrimSuffix(line, "\n"), text)); writeErr != nil {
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

// shown returns what to print of a new line. With Tail, it also keeps a resumed stream from adding the lines before the first one.
func (p *logPrinter) shown(position *logPosition, line, text string) string {
	if p.Tail > 0 && position.forgotten == 0 {
		if at, _ := splitTimestamp(line); !at.IsZero() {
			position.forgotten = at.UnixNano()
		}
	}
	if p.Timestamps {
		return line
	}
	return text
}
