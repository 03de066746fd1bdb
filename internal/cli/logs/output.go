package logs

import (
	"fmt"
	"io"
	"sync"
	"sync/atomic"

	"millrace/internal/cli/terminal"
)

// A lineWriter serializes writes, so that lines from concurrent goroutines are not mixed.
type lineWriter struct {
	useColour bool
	onError   func(error)  // called when a write fails
	lines     atomic.Int64 // written so far, including notes

	mu          sync.Mutex
	out         io.Writer
	colourIndex map[string]int // maps each log prefix to an index into colours()
}

// colours returns ANSI colour codes that are readable on light and dark backgrounds.
func colours() []int { return []int{36, 33, 32, 35, 34, 31} }

// prefix returns the text that precedes each line with the given label.
func (p *lineWriter) prefix(label string) string {
	text := "[" + terminal.Plain(label, "") + "]"
	if !p.useColour {
		return text + " "
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if _, ok := p.colourIndex[label]; !ok {
		p.colourIndex[label] = len(p.colourIndex) % len(colours())
	}
	return fmt.Sprintf("\x1b[%dm%s\x1b[0m ", colours()[p.colourIndex[label]], text)
}

func (p *lineWriter) write(line string) error {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.lines.Add(1)
	_, err := io.WriteString(p.out, line)
	if err != nil {
		p.onError(err)
	}
	return err
}

// notef prints a status message, prefixed with "-- " to distinguish it from log lines.
func (p *lineWriter) notef(format string, args ...any) {
	_ = p.write("-- " + terminal.Plain(fmt.Sprintf(format, args...), "") + "\n") // onError has the error
}
