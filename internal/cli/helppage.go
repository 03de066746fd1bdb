package cli

import (
	"cmp"
	"io"
	"regexp"
	"strings"
	"unicode/utf8"

	"millrace/internal/cli/command"
)

// A helpPage collects text that is wrapped to a terminal's width.
type helpPage struct {
	strings.Builder

	width int
}

func newHelpPage(out io.Writer) *helpPage {
	width, _ := command.TerminalSize(out)
	return &helpPage{width: cmp.Or(width, 80)}
}

// wrap writes text. first starts its first line, and rest starts the others.
func (p *helpPage) wrap(first, rest, text string) {
	p.WriteString(strings.Join(wrapWords(first, rest, strings.Fields(text), p.width), "\n") + "\n")
}

// wrapWords never splits a word, so that a flag or a path can be copied.
func wrapWords(first, rest string, words []string, width int) (lines []string) {
	line := first
	for i, word := range words {
		switch {
		case i == 0:
			line += word
		case utf8.RuneCountInString(line+" "+word) > width:
			lines, line = append(lines, line), rest+word
		default:
			line += " " + word
		}
	}
	return append(lines, line)
}

// softBreak matches a line break inside a sentence. The next line is neither empty nor indented.
var softBreak = regexp.MustCompile(`([^.:\n])\n(\S)`)

// paragraphs writes a command's description. It keeps the line breaks that follow a sentence, and the indentation.
func (p *helpPage) paragraphs(text string) {
	for line := range strings.Lines(softBreak.ReplaceAllString(text, "$1 $2")) {
		indent := line[:len(line)-len(strings.TrimLeft(line, " \t"))]
		p.wrap(indent, indent, line)
	}
}

// shellWord matches a word of a command, which may have spaces in quotes.
var shellWord = regexp.MustCompile(`(?:'[^']*'|"[^"]*"|\S)+`)

// examples writes commands and comments. A line that is too long is continued so that a shell still accepts it.
func (p *helpPage) examples(text string) {
	p.WriteString("examples:\n")
	for line := range strings.Lines(text) {
		if line = strings.TrimRight("  "+strings.TrimSpace(line), " "); utf8.RuneCountInString(line) <= p.width {
			p.WriteString(line + "\n")
			continue
		}
		code, comment, hasComment := strings.Cut(line, " # ")
		if hasComment {
			p.wrap("  # ", "  # ", comment)
		}
		if words := shellWord.FindAllString(code, -1); len(words) > 0 {
			p.WriteString(strings.Join(wrapWords("  ", "    ", words, p.width-2), " \\\n") + "\n")
		}
	}
	p.WriteString("\n")
}
