// Package frozen records the default timeout that applied when a run started.
//
// A later change to config-defaults must not time out a running run. The default is stored
// in status.annotations, so it survives a restart. A run with its own timeout needs no record.
package frozen

import (
	"maps"
	"time"

	"millrace/crds"
)

// Annotation is the status annotation that holds the recorded timeout as a Go duration.
const Annotation = crds.StatusDefaultTimeout

// TektonDefault is Tekton's default timeout, which applies to a started run without the annotation.
const TektonDefault = time.Hour

// Timeout returns the timeout of a run that specifies none: the recorded default if the run has
// started, or else the current one. Zero means no timeout. A malformed annotation is ignored.
func Timeout(annotations map[string]string, started bool, currentDefault time.Duration) time.Duration {
	recorded, err := time.ParseDuration(annotations[Annotation])
	switch {
	case !started:
		return currentDefault
	case err != nil || recorded < 0:
		return TektonDefault
	default:
		return recorded
	}
}

// Record adds the current default to the status annotations, without modifying its input. It adds
// nothing for TektonDefault, which a missing annotation already means.
func Record(annotations map[string]string, currentDefault time.Duration) map[string]string {
	if currentDefault == TektonDefault {
		return annotations
	}
	updated := maps.Clone(annotations)
	if updated == nil {
		updated = map[string]string{}
	}
	updated[Annotation] = currentDefault.String()
	return updated
}
