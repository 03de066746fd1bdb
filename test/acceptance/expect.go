package main

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
)

// An expectation is the outcome that a YAML file expects of its runs. The zero value is invalid; use
// parseExpectation.
type expectation struct {
	refused bool   // kubectl create must fail
	status  string // the status of the Succeeded condition
	reason  string // the expected condition reason; "" matches any reason
	message string // a substring of the expected message; "" matches any message
}

var expectLine = regexp.MustCompile(`(?m)^#\s*expect:\s*(\S+)((?:\s+\w+=(?:"(?:[^"\\]|\\.)*"|\S+))*)\s*$`)
var expectField = regexp.MustCompile(`(\w+)=(?:("(?:[^"\\]|\\.)*")|(\S+))`)

// parseExpectation parses a file's "# expect:" comment, and defaults to success. A malformed comment is an error,
// so that a typo cannot silently select the default.
func parseExpectation(text string) (expectation, error) {
	m := expectLine.FindStringSubmatch(text)
	if m == nil {
		if strings.Contains(text, "# expect:") {
			return expectation{}, fmt.Errorf(`the "# expect:" comment cannot be read: want refused or Succeeded=STATUS, then reason=… and message="…"`)
		}
		return expectation{status: "True"}, nil
	}
	var e expectation
	if status, ok := strings.CutPrefix(m[1], "Succeeded="); ok {
		e.status = status
	} else if m[1] == "refused" {
		e.refused = true
	} else {
		return e, fmt.Errorf("expect: %q is neither refused nor Succeeded=STATUS", m[1])
	}
	for _, f := range expectField.FindAllStringSubmatch(m[2], -1) {
		value := f[3]
		if f[2] != "" {
			var err error
			if value, err = strconv.Unquote(f[2]); err != nil {
				return e, fmt.Errorf("expect: %s=%s: %w", f[1], f[2], err)
			}
		}
		switch f[1] {
		case "reason":
			e.reason = value
		case "message":
			e.message = value
		default:
			return e, fmt.Errorf("expect: unknown key %q; use reason or message", f[1])
		}
	}
	return e, nil
}

// A condition is a run's Succeeded condition.
type condition struct{ status, reason, message string }

func (c condition) String() string {
	if c.status == "" {
		return "no condition Succeeded"
	}
	return fmt.Sprintf("Succeeded=%s %s: %s", c.status, c.reason, c.message)
}

func (e expectation) met(c condition) bool {
	return c.status == e.status && (e.reason == "" || e.reason == c.reason) && strings.Contains(c.message, e.message)
}

// unreachable reports whether the run has completed with an outcome other than the expected one.
func (e expectation) unreachable(c condition) bool {
	return (c.status == "True" || c.status == "False") && !e.met(c)
}
