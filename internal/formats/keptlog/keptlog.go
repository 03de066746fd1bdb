// Package keptlog is the form in which a failed TaskRun's status holds the ends of logs; see crds.AnnotationKeepFailedLog.
package keptlog

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"millrace/crds"
	"millrace/internal/base/collect"
)

// A Log is the end of one container's log. The zero value means that none is kept.
type Log struct{ Container, Text string }

// Of returns the logs of the failed step and of a sidecar that has crashed, from a TaskRun's status.annotations.
func Of(annotations map[string]string) (step, sidecar Log) {
	return Log{annotations[crds.StatusFailedContainer], annotations[crds.StatusFailedLog]},
		Log{annotations[crds.StatusFailedSidecar], annotations[crds.StatusFailedSidecarLog]}
}

// Add returns a TaskRun's status.annotations with the logs that are not empty. It does not modify the map.
func Add(annotations map[string]string, step, sidecar Log) map[string]string {
	if step.Text != "" {
		annotations = collect.Merged(annotations, map[string]string{crds.StatusFailedContainer: step.Container, crds.StatusFailedLog: step.Text})
	}
	if sidecar.Text != "" {
		annotations = collect.Merged(annotations, map[string]string{crds.StatusFailedSidecar: sidecar.Container, crds.StatusFailedSidecarLog: sidecar.Text})
	}
	return annotations
}

// colourCode matches only what masking looks past, so removing it cannot join the pieces of a secret.
var colourCode = regexp.MustCompile("\x1b\\[[0-9;]{0,60}[A-Za-z]")

// PlainLines returns the lines that are not blank, without colours and control characters.
func (l Log) PlainLines() []string {
	lines := strings.FieldsFunc(colourCode.ReplaceAllString(l.Text, ""), func(r rune) bool { return r == '\n' || r == '\r' })
	return slices.DeleteFunc(collect.Map(lines, OneLine), func(line string) bool { return strings.TrimSpace(line) == "" })
}

// OneLine replaces each control character, such as a line break, with a space.
func OneLine(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsControl(r) {
			return ' '
		}
		return r
	}, text)
}
