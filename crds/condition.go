package crds

import (
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// ConditionSucceeded is the type of the condition that reports a run's outcome.
const ConditionSucceeded = "Succeeded"

// Condition describes one aspect of the object's state.
type Condition struct {
	// Type names the condition, such as Succeeded.
	Type string `json:"type"`
	// Status is Unknown, True or False.
	Status corev1.ConditionStatus `json:"status"`
	// Severity is Warning or Info. Empty means Error.
	Severity string `json:"severity,omitempty"`
	// LastTransitionTime is when status last changed.
	LastTransitionTime metav1.Time `json:"lastTransitionTime,omitzero"`
	// Reason is a one-word, machine-readable reason for the status.
	Reason string `json:"reason,omitempty"`
	// Message explains the status to users.
	Message string `json:"message,omitempty"`
}

// Conditions holds at most one Condition per type. Unlike metav1.Condition, a Condition has no
// observedGeneration and may have an empty reason, as Tekton's clients expect.
type Conditions []Condition

// Get returns a copy of the condition with the given type and reports whether it exists.
func (c Conditions) Get(conditionType string) (Condition, bool) {
	for _, condition := range c {
		if condition.Type == conditionType {
			return condition, true
		}
	}
	return Condition{}, false
}

func (c Conditions) succeeded() Condition {
	if condition, ok := c.Get(ConditionSucceeded); ok {
		return condition
	}
	return Condition{Type: ConditionSucceeded, Status: corev1.ConditionUnknown}
}

// Set replaces or appends the condition and reports whether anything changed. It sets
// LastTransitionTime to now, truncated to JSON's one-second precision, only if the status changed.
// A new reason or message is not a transition, so alerts can detect a stuck run.
func (c *Conditions) Set(condition Condition, now time.Time) (changed bool) {
	condition.LastTransitionTime = metav1.NewTime(now.Truncate(time.Second))
	i := slices.IndexFunc(*c, func(old Condition) bool { return old.Type == condition.Type })
	if i < 0 {
		*c = append(*c, condition)
		return true
	}
	old := (*c)[i]
	if old.Status == condition.Status {
		condition.LastTransitionTime = old.LastTransitionTime
	}
	(*c)[i] = condition
	return old != condition
}
