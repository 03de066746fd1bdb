package conformance

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/google/go-cmp/cmp"
)

// A Script is a sequence of API requests and their expected responses. Each script runs in its own namespace.
type Script struct {
	Name      string
	Exchanges []*Exchange

	preamble string
}

// ManagesFields reports whether the script tests server-side apply. Only the responses of such a script include managedFields.
func (s *Script) ManagesFields() bool { return strings.HasPrefix(s.Name, "apply") }

// An Exchange is one request and its recorded response.
type Exchange struct {
	// Title describes the behaviour that the exchange checks.
	Title string
	// Differs, if set, explains a known difference between the simulated and the real response. The test then fails if they are equal.
	Differs string
	// Answer is the masked response of a real server, or empty if none is recorded yet.
	Answer string

	method, path string
	name         string // lets later requests refer to the response
	until        int    // if not 0, repeat the request until it gets this status
	take         int    // number of watch events to read; 0 reads until the watch ends
	header       [][2]string
	body         string
	text         string // the request as written in the file
}

const (
	titleMark  = "## "
	answerMark = "→ "
)

// Parse reads a script.
func Parse(name, text string) (*Script, error) {
	head, rest, _ := strings.Cut("\n"+text, "\n"+titleMark)
	s := &Script{Name: name, preamble: strings.TrimPrefix(head, "\n")}
	if rest == "" {
		return nil, fmt.Errorf("%s: no exchange begins with %q", name, titleMark)
	}
	for part := range strings.SplitSeq(rest, "\n"+titleMark) {
		e, err := parseExchange(part)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		s.Exchanges = append(s.Exchanges, e)
	}
	return s, nil
}

var headerLine = regexp.MustCompile(`^([A-Z][A-Za-z-]+): (.*)$`)

func parseExchange(text string) (*Exchange, error) {
	request, answer, _ := strings.Cut(text, "\n"+answerMark)
	e := &Exchange{text: strings.TrimSpace(request)}
	if answer != "" {
		e.Answer = answerMark + strings.TrimSpace(answer)
	}
	lines := strings.Split(e.text, "\n")
	e.Title, lines = lines[0], lines[1:]
	if len(lines) > 0 {
		if why, differs := strings.CutPrefix(lines[0], "differs: "); differs {
			e.Differs, lines = why, lines[1:]
		}
	}
	if len(lines) == 0 {
		return nil, fmt.Errorf("%q has no request line", e.Title)
	}
	if err := e.parseRequest(lines[0]); err != nil {
		return nil, fmt.Errorf("%q: %w", e.Title, err)
	}
	for lines = lines[1:]; len(lines) > 0; lines = lines[1:] {
		h := headerLine.FindStringSubmatch(lines[0])
		if h == nil {
			break
		}
		e.header = append(e.header, [2]string{h[1], h[2]})
	}
	e.body = strings.Join(lines, "\n")
	return e, nil
}

// parseRequest reads a line like
//
//	GET pods?watch=1 as events take 3
func (e *Exchange) parseRequest(line string) error {
	words := strings.Fields(line)
	if len(words) < 2 || len(words)%2 != 0 {
		return fmt.Errorf("invalid request line %q: want METHOD PATH and optional OPTION VALUE pairs", line)
	}
	e.method, e.path = words[0], words[1]
	for words = words[2:]; len(words) > 0; words = words[2:] {
		var err error
		switch words[0] {
		case "as":
			e.name = words[1]
		case "until":
			e.until, err = strconv.Atoi(words[1])
		case "take":
			e.take, err = strconv.Atoi(words[1])
		default:
			err = fmt.Errorf("unknown option %q: use as, until or take", words[0])
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// String returns the script in its file format.
func (s *Script) String() string {
	var out strings.Builder
	out.WriteString(strings.TrimSpace(s.preamble) + "\n")
	for _, e := range s.Exchanges {
		fmt.Fprintf(&out, "\n%s%s\n", titleMark, e.text)
		if e.Answer != "" {
			out.WriteString(e.Answer + "\n")
		}
	}
	return out.String()
}

// Compare returns a diff between the simulated server's response and the recorded one, or "" if they match.
// For a response that is marked as a known difference, the check is inverted: matching responses are reported as a problem.
func (e *Exchange) Compare(answer string) string {
	switch {
	case e.Differs == "" && answer != e.Answer:
		return fmt.Sprintf("%s\n%s", e.Title, diff(e.Answer, answer))
	case e.Differs != "" && answer == e.Answer:
		return fmt.Sprintf("%s\nthe responses are equal; remove the line that starts with differs:", e.Title)
	default:
		return ""
	}
}

// diff returns a line-by-line diff (-want +got).
func diff(want, got string) string {
	return cmp.Diff(strings.Split(want, "\n"), strings.Split(got, "\n"))
}
