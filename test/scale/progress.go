package main

import (
	"fmt"
	"os"
	"time"

	"golang.org/x/term"
)

// progress prints the benchmark's progress. It redraws one line on a terminal, and otherwise prints a line periodically.
type progress struct {
	out         *os.File
	terminal    bool
	began       time.Time
	lastPrinted time.Time
}

// logInterval is the time between progress lines when the output is not a terminal.
const logInterval = 15 * time.Second

func newProgress(out *os.File) *progress {
	return &progress{out: out, terminal: term.IsTerminal(int(out.Fd())), began: time.Now()}
}

// at prints the progress of a benchmark phase, as the number of completed items out of the total.
func (p *progress) at(step string, done, all int, note string) {
	now := time.Now()
	if !p.terminal && now.Sub(p.lastPrinted) < logInterval {
		return
	}
	p.lastPrinted = now
	p.line(step, fmt.Sprintf("%7s of %7s  %s", thousands(done), thousands(all), note), !p.terminal)
}

// done prints the final result of a benchmark phase.
func (p *progress) done(step, what string) { p.line(step, what, true) }

func (p *progress) line(step, what string, keep bool) {
	begin, end := "", "\n"
	if p.terminal {
		begin = "\r\x1b[K"
	}
	if !keep {
		end = ""
	}
	took := time.Since(p.began).Round(time.Second)
	_, _ = fmt.Fprintf(p.out, "%s%3d:%02d  %-34s  %s%s", begin, int(took.Minutes()), int(took.Seconds())%60, step, what, end)
}
