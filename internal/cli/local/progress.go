package local

import (
	"fmt"
	"io"
	"strings"
	"time"
)

// A progressBar formats the progress of a transfer as one line.
type progressBar struct {
	show  func(line string) // nil if there is no terminal
	label string
	total int64
	drawn time.Time
}

func (s *Session) newProgressBar(label string, total int64) *progressBar {
	bar := &progressBar{show: s.ShowProgress, label: label[:min(len(label), 30)], total: total} // the line must fit in 80 columns
	if bar.show == nil && s.ProgressBar {
		bar.show = func(line string) { _, _ = io.WriteString(s.Stderr, "\r"+line+"\x1b[K") }
	}
	return bar
}

func (b *progressBar) update(done int64) {
	const width = 20
	if b.show == nil || b.total == 0 || time.Since(b.drawn) < 100*time.Millisecond {
		return
	}
	b.drawn = time.Now()
	filled := int(min(done, b.total) * width / b.total)
	b.show(fmt.Sprintf("%s %s%s %s of %s", b.label, strings.Repeat("█", filled), strings.Repeat("░", width-filled), byteSize(done), byteSize(b.total)))
}

func (b *progressBar) clear() {
	if !b.drawn.IsZero() {
		b.show("")
	}
}
