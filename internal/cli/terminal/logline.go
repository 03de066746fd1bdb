package terminal

import (
	"regexp"
	"strings"
	"unicode"

	"github.com/charmbracelet/x/ansi"
)

var (
	// controlSequence matches what ordinary programs send to a terminal: CSI sequences, the choice of a character set, and hyperlinks.
	controlSequence = regexp.MustCompile(`\x1b(?:\[[0-9;:?]*[A-Za-z]|\([0AB]|\]8;[^\a\x1b]*(?:\a|\x1b\\))`)
	// attribute matches one attribute of an SGR sequence. Its group is set for a colour, and for a style that keeps the text visible and steady.
	attribute = regexp.MustCompile(`([345]8;5;\d{1,3};|[345]8;2(?:;\d{1,3}){3};|[34]8:[25](?::\d{0,3}){1,4};` +
		`|(?:0?[0-479]|2[2-479]|[34][0-79]|9[0-7]|10[0-7])?;)|[345]8;.*|[^;]*;`)
)

// LogLine is like StepOutput, but expands tabs, so that the line's width can be measured.
func LogLine(line string, colour bool) string {
	return strings.ReplaceAll(StepOutput(line, colour), "\t", "    ")
}

// StepOutput makes a line of a step's log safe to print. It drops the text that a carriage return overwrites, and control sequences, except
// for colours if colour is true. It escapes all other control characters but tabs. No colour stays set after the line.
func StepOutput(line string, colour bool) string {
	line = AfterCarriageReturn(line)
	var out strings.Builder
	end, reset := 0, ""
	for _, match := range controlSequence.FindAllStringIndex(line, -1) {
		out.WriteString(plainText(line[end:match[0]]))
		if sequence := line[match[0]:match[1]]; colour && strings.HasSuffix(sequence, "m") {
			if kept := onlyColours(sequence); kept != "" {
				out.WriteString(kept)
				reset = ansi.ResetStyle
			}
		}
		end = match[1]
	}
	return out.String() + plainText(line[end:]) + reset
}

// plainText is Plain for a log, in which other kinds of space, such as U+00A0, are ordinary.
func plainText(text string) string {
	var out strings.Builder
	start := 0
	for i, r := range text {
		if r > unicode.MaxASCII && unicode.Is(unicode.Zs, r) {
			out.WriteString(Plain(text[start:i], "\t") + string(r))
			start = i + len(string(r))
		}
	}
	return out.String() + Plain(text[start:], "\t")
}

// onlyColours removes attributes such as conceal and blink from an SGR sequence. It returns "" if no attribute is left.
func onlyColours(sequence string) string {
	kept := attribute.ReplaceAllString(sequence[len("\x1b["):len(sequence)-1]+";", "$1")
	if kept == "" {
		return ""
	}
	return "\x1b[" + strings.TrimSuffix(kept, ";") + "m"
}

// AfterCarriageReturn returns the last text of a line that carriage returns overwrite, such as the final state of a progress bar.
func AfterCarriageReturn(line string) string {
	for {
		i := strings.LastIndexByte(line, '\r')
		if i < 0 || controlSequence.ReplaceAllString(line[i+1:], "") != "" {
			return line[i+1:]
		}
		line = line[:i]
	}
}
