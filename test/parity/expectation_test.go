package parity

import (
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"testing"

	"millrace/test/util/testcluster"
)

// An expectation is the outcome that a file's "# expect:" comment asks of its runs.
type expectation struct {
	refused bool   // the API server must reject an object
	status  string // the status of the Succeeded condition
	reason  string // the condition's reason; "" matches any
	message string // a part of the condition's or the rejection's message
}

func (e expectation) String() string {
	text := strings.TrimSpace("Succeeded=" + e.status + " " + e.reason)
	if e.refused {
		text = "a rejection"
	}
	if e.message != "" {
		text += fmt.Sprintf(" with %q in the message", e.message)
	}
	return text
}

var (
	expectLine  = regexp.MustCompile(`(?m)^#\s*expect:\s*(\S+)((?:\s+\w+=(?:"(?:[^"\\]|\\.)*"|\S+))*)\s*$`)
	expectField = regexp.MustCompile(`(\w+)=(?:("(?:[^"\\]|\\.)*")|(\S+))`)
)

// parseExpectation parses a file's "# expect:" comment. A file without one is expected to succeed. A malformed comment is an error,
// so that a typo cannot silently select that default.
func parseExpectation(text string) (e expectation, err error) {
	m := expectLine.FindStringSubmatch(text)
	if m == nil {
		if strings.Contains(text, "# expect:") {
			return e, errors.New(`the "# expect:" comment cannot be read: want refused or Succeeded=STATUS, then reason=… and message="…"`)
		}
		return expectation{status: "True"}, nil
	}
	if status, ok := strings.CutPrefix(m[1], "Succeeded="); ok {
		e.status = status
	} else if e.refused = m[1] == "refused"; !e.refused {
		return e, fmt.Errorf("expect: %q is neither refused nor Succeeded=STATUS", m[1])
	}
	for _, field := range expectField.FindAllStringSubmatch(m[2], -1) {
		key, quoted, value := field[1], field[2], field[3]
		if quoted != "" {
			if value, err = strconv.Unquote(quoted); err != nil {
				return e, fmt.Errorf("expect: %s=%s: %w", key, quoted, err)
			}
		}
		switch key {
		case "reason":
			e.reason = value
		case "message":
			e.message = value
		default:
			return e, fmt.Errorf("expect: unknown key %q; use reason or message", key)
		}
	}
	return e, nil
}

// met reports whether a run has the expected condition. A run without a condition meets no expectation.
func (e expectation) met(s testcluster.RunStatus) bool {
	c := s.Succeeded()
	return c.Type != "" && c.Status == e.status && (e.reason == "" || e.reason == c.Reason) && strings.Contains(c.Message, e.message)
}

// decided reports whether the test can stop waiting, because the run meets the expectation or has completed.
func (e expectation) decided(s testcluster.RunStatus) bool { return e.met(s) || s.Done() }

func TestExpectedOutcomeIsReadFromYAMLCommentAndDefaultsToSuccess(t *testing.T) {
	for text, want := range map[string]expectation{
		"kind: TaskRun\n": {status: "True"},
		"# expect: Succeeded=False reason=Failed\nkind: TaskRun":            {status: "False", reason: "Failed"},
		"# expect: refused message=steps\n":                                 {refused: true, message: "steps"},
		"# about it\n# expect: Succeeded=False message=\"a \\\"b\\\" c\"\n": {status: "False", message: `a "b" c`},
	} {
		if got, err := parseExpectation(text); err != nil || got != want {
			t.Errorf("%q: got %s, %v; want %s", text, got, err, want)
		}
	}
	for _, text := range []string{"# expect: Success=True\n", "# expect: Succeeded=True because=x\n", "# expect:\n", "x # expect: Succeeded=True\n"} {
		if got, err := parseExpectation(text); err == nil {
			t.Errorf("%q: got %s, want an error", text, got)
		}
	}
}

func TestRunMissesItsExpectationOnlyAfterItCompletes(t *testing.T) {
	for _, test := range []struct {
		want            expectation
		status, message string // an empty status means no condition
		met, decided    bool
	}{
		{want: expectation{status: "True"}},
		{want: expectation{status: "Unknown"}},
		{want: expectation{status: "True"}, status: "Unknown"},
		{want: expectation{status: "True"}, status: "True", met: true, decided: true},
		{want: expectation{status: "True"}, status: "False", decided: true},
		{want: expectation{status: "False", message: "code 3"}, status: "False", message: "code 4", decided: true},
	} {
		var s testcluster.RunStatus
		if test.status != "" {
			s.Conditions = []testcluster.Condition{{Type: "Succeeded", Status: test.status, Message: test.message}}
		}
		if met, decided := test.want.met(s), test.want.decided(s); met != test.met || decided != test.decided {
			t.Errorf("expecting %s, with %s: got met=%t decided=%t, want %t and %t", test.want, s.Succeeded(), met, decided, test.met, test.decided)
		}
	}
}
