package main

import (
	"os"
	"strings"

	"golang.org/x/term"
)

// A terminalStyle maps each pipeline stage to a colour. The zero value prints plain text.
type terminalStyle struct{ colourByStage map[string]string }

const resetColour = "\x1b[0m"

// styleFor uses colours if f is a terminal and NO_COLOR is not set.
func styleFor(f *os.File) terminalStyle {
	if !term.IsTerminal(int(f.Fd())) || os.Getenv("NO_COLOR") != "" {
		return terminalStyle{}
	}
	return terminalStyle{map[string]string{
		"sentence": "\x1b[1m", "command": "\x1b[2m",
		"server": "\x1b[35m", "reflector": "\x1b[34m", "transform": "\x1b[94m", "fifo": "\x1b[94m", "indexer": "\x1b[36m",
		"predicate": "\x1b[31m", "handler": "\x1b[31m", "queue": "\x1b[33m", "worker": "\x1b[32m",
	}}
}

func (s terminalStyle) colourize(colour, text string) string {
	if s.colourByStage[colour] == "" {
		return text
	}
	return s.colourByStage[colour] + text + resetColour
}

func (s terminalStyle) formatScene(sc scene, output string) string {
	var text strings.Builder
	for _, sentence := range sc.narration {
		text.WriteString(s.colourize("sentence", sentence) + "\n")
	}
	text.WriteString("    " + s.colourize("command", "› "+sc.commandText) + "\n")
	for line := range strings.Lines(output) {
		stageName, _, _ := strings.Cut(line, " ")
		text.WriteString("    " + s.colourize(stageName, strings.TrimSuffix(line, "\n")) + "\n")
	}
	text.WriteString("\n")
	return text.String()
}
