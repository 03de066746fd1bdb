package upload

import (
	"fmt"
	"io"
	"strings"
	"time"

	"millrace/internal/cli/command"
	"millrace/internal/cli/terminal"
)

// A progressBar formats the progress of a transfer as one line.
type progressBar struct {
	show  func(line string) // nil if there is no terminal
	label string
	total int64
	drawn time.Time
}

func (u Uploader) newProgressBar(label string, total int64) *progressBar {
	bar := &progressBar{show: u.ShowProgress, label: label[:min(len(label), 30)], total: total} // the line must fit in 80 columns
	if bar.show == nil && command.IsTerminal(u.Err) {
		bar.show = func(line string) { _, _ = io.WriteString(u.Err, "\r"+line+"\x1b[K") }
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
	b.show(fmt.Sprintf("%s %s%s %s of %s", b.label, strings.Repeat("█", filled), strings.Repeat("░", width-filled),
		terminal.ByteSize(done), terminal.ByteSize(b.total)))
}

func (b *progressBar) clear() {
	if !b.drawn.IsZero() {
		b.show("")
	}
}
