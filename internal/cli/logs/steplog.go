package logs

import (
	"bufio"
	"errors"
	"strings"
	"sync"
	"unicode/utf8"

	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/cli/terminal"
)

// A StepLog receives the log of one attempt of a step. See Config.OpenStep.
type StepLog interface {
	// Line receives a line verbatim, without its newline. A line of more than about 64 KiB arrives as several lines.
	Line(text string)
	// Close follows the last line. failed is true if the step failed its attempt, including by a timeout, but not by a cancellation.
	Close(failed bool)
}

// openStep returns the functions that write a step's lines and end its log.
func (p *logPrinter) openStep(taskRun, label string) (write func(text string) error, closeLog func(failed bool)) {
	if p.OpenStep == nil {
		prefix := sync.OnceValue(func() string { return p.writer.prefix(label) }) // a step without output uses up no colour
		return func(text string) error { return p.writer.write(prefix() + p.filtered(text) + "\n") }, func(bool) {}
	}
	log := p.OpenStep(taskRun, p.writer.prefix(label))
	return func(text string) error {
		p.writer.lines.Add(1)
		log.Line(text)
		return nil
	}, log.Close
}

// filtered returns a line as it is written to the output.
func (p *logPrinter) filtered(line string) string {
	if !p.Terminal {
		return line
	}
	text := line
	if p.Timestamps { // a carriage return must not drop the timestamp
		_, text = splitTimestamp(line)
	}
	return line[:len(line)-len(text)] + terminal.StepOutput(text, p.Colour)
}

// failed reports whether c is the step at which an attempt failed.
func (c container) failed(run *crds.TaskRun, attempt int) bool {
	tried := &crds.TaskRun{Spec: run.Spec, Status: attemptStatus(run, attempt)}
	hasEnded := c.terminated(tried) || tried.IsFailed()
	return failedStepContainer(tried) == c.name && hasEnded && !failedTaskRun(types.NamespacedName{}, tried, "").cancelled
}

// maxLineBytes is the length after which a lineReader splits a line.
const maxLineBytes = 64 << 10

// A lineReader reads the lines of a log.
type lineReader struct {
	*bufio.Reader

	// split limits the memory that a long line takes. Each piece gets the line's timestamp, and a line always splits at the same
	// places, so that a resumed stream repeats the same pieces.
	split bool
	carry []byte // the start of the next piece
}

// next is like ReadString('\n').
func (r *lineReader) next() (string, error) {
	if !r.split {
		return r.ReadString('\n')
	}
	line := r.carry
	for r.carry = nil; ; {
		chunk, err := r.ReadSlice('\n')
		if line = append(line, chunk...); !errors.Is(err, bufio.ErrBufferFull) {
			return string(line), err
		}
		if len(line) < maxLineBytes {
			continue
		}
		end := len(line) - 1 // keep the last character for the next piece, because it may be incomplete
		for end > len(line)-utf8.UTFMax && !utf8.RuneStart(line[end]) {
			end--
		}
		piece := string(line[:end]) + "\n"
		_, text := splitTimestamp(piece)
		r.carry = append([]byte(strings.TrimSuffix(piece, text)), line[end:]...)
		return piece, nil
	}
}
