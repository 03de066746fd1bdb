package reconcile

import (
	"fmt"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// SetCondition adds c to conditions or replaces the condition of the same type, and reports whether
// anything changed. LastTransitionTime changes only with Status. It defaults to now and is
// truncated to seconds.
//
// SetCondition returns an error and changes nothing if c has no Type, an invalid Status, or a
// Reason that is not CamelCase.
func SetCondition(conditions *[]metav1.Condition, c metav1.Condition) (changed bool, err error) {
	if err := validateCondition(c); err != nil {
		return false, err
	}
	if c.LastTransitionTime.IsZero() {
		c.LastTransitionTime = metav1.NewTime(time.Now())
	}
	c.LastTransitionTime = metav1.NewTime(c.LastTransitionTime.Truncate(time.Second))
	if existing := meta.FindStatusCondition(*conditions, c.Type); existing != nil && existing.LastTransitionTime.IsZero() {
		existing.LastTransitionTime, changed = c.LastTransitionTime, true // The API server requires this field.
	}
	return meta.SetStatusCondition(conditions, c) || changed, nil
}

func validateCondition(c metav1.Condition) error {
	switch c.Status {
	case metav1.ConditionTrue, metav1.ConditionFalse, metav1.ConditionUnknown:
	default:
		return fmt.Errorf("condition %q: status %q is not True, False or Unknown", c.Type, c.Status)
	}
	switch {
	case c.Type == "":
		return fmt.Errorf("condition with reason %q has no type", c.Reason)
	case !isCamelCase(c.Reason):
		return fmt.Errorf("condition %q: reason %q is not in CamelCase", c.Type, c.Reason)
	}
	return nil
}

func isCamelCase(s string) bool {
	for i, r := range s {
		upper := 'A' <= r && r <= 'Z'
		lowerOrDigit := 'a' <= r && r <= 'z' || '0' <= r && r <= '9'
		if !upper && (i == 0 || !lowerOrDigit) {
			return false
		}
	}
	return s != ""
}
