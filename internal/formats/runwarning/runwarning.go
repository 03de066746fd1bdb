// Package runwarning is the one form in which a run says that something had no effect; see crds.StatusWarnings.
//
// A reconciler stores a warning with a status write that it makes anyway. It then records an Event and counts the warning, and
// "millrace describe" prints it. A message is only for people: it states the problem and then the fix, and no code reads it back.
package runwarning

import (
	"encoding/json"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/base/collect"
)

// A Reason is the reason of a warning's Event, and the label of its metric.
type Reason string

// These are all the reasons. docs/reference/reasons.md explains them.
const (
	AnnotationIgnored       Reason = "AnnotationIgnored"
	CacheFailed             Reason = "CacheFailed"
	CacheNotRecorded        Reason = "CacheNotRecorded"
	ClaimNotMarked          Reason = "ClaimNotMarked"
	DefinitionWarning       Reason = "DefinitionWarning"
	FailedToRetrieveSecret  Reason = "FailedToRetrieveSecret"
	FailuresNotListed       Reason = "FailuresNotListed"
	InvalidAnnotation       Reason = "InvalidAnnotation"
	InvalidNamespaceDefault Reason = "InvalidNamespaceDefault"
	LogNotKept              Reason = "LogNotKept"
	NotPrestarted           Reason = "NotPrestarted"
	NotReused               Reason = "NotReused"
	ParamValueIgnored       Reason = "ParamValueIgnored"
	StaleReference          Reason = "StaleReference"
	WaitingPodReplaced      Reason = "WaitingPodReplaced"
	WorkspaceFilesDiffer    Reason = "WorkspaceFilesDiffer"
)

// Reasons lists every value that the label of the metric can have. Add a new Reason here too.
func Reasons() []Reason {
	return []Reason{
		AnnotationIgnored, CacheFailed, CacheNotRecorded, ClaimNotMarked, DefinitionWarning, FailedToRetrieveSecret, FailuresNotListed, InvalidAnnotation,
		InvalidNamespaceDefault, LogNotKept, NotPrestarted, NotReused, ParamValueIgnored, StaleReference, WaitingPodReplaced, WorkspaceFilesDiffer,
	}
}

// These limits keep a run's warnings below 10 KB. One reason cannot crowd out the others.
const (
	maxWarnings     = 16
	maxPerReason    = 5
	maxMessageBytes = 600
)

// A Warning says what had no effect on a run.
type Warning struct {
	Reason  Reason `json:"reason"`
	Message string `json:"message"`
}

// A List holds a run's warnings, oldest first.
type List []Warning

// Of returns the warnings in a run's status.annotations.
func Of(annotations map[string]string) (l List) {
	if text := annotations[crds.StatusWarnings]; text != "" {
		_ = json.Unmarshal([]byte(text), &l) // only the controller writes the status
	}
	if text := annotations[crds.StatusWorkspaceWarning]; text != "" {
		l = l.With(Warning{WorkspaceFilesDiffer, text})
	}
	return l
}

// With returns l with those of more that it lacks and has room for. It does not modify l.
func (l List) With(more ...Warning) List {
	for _, w := range more {
		w.Message = shorten(w.Message)
		if l.HasRoomFor(w.Reason) && !slices.Contains(l, w) {
			l = append(slices.Clip(l), w)
		}
	}
	return l
}

// HasRoomFor reports whether With would add another warning of this reason.
func (l List) HasRoomFor(reason Reason) bool {
	sameReason := 0
	for _, other := range l {
		if other.Reason == reason {
			sameReason++
		}
	}
	return len(l) < maxWarnings && sameReason < maxPerReason
}

// shorten keeps both ends of a long message, because the fix comes last.
func shorten(message string) string {
	const gap = " … "
	if kept := (maxMessageBytes - len(gap)) / 2; len(message) > maxMessageBytes {
		message = message[:kept] + gap + message[len(message)-kept:]
	}
	return strings.ToValidUTF8(strings.ReplaceAll(message, "\x00", ""), "") // Tekton Results cannot store NUL
}

// Add returns a run's status.annotations with more warnings. It does not modify the map. A planner may call it for a write that it plans
// anyway, with messages in which it has hidden the run's secrets.
func Add(annotations map[string]string, more ...Warning) map[string]string {
	if len(more) == 0 {
		return annotations
	}
	text, _ := json.Marshal(Of(annotations).With(more...)) //nolint:errchkjson // strings always encode
	return collect.Merged(annotations, map[string]string{crds.StatusWarnings: string(text)})
}
