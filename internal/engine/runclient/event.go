package runclient

import (
	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
)

// conditionEvent returns the Kubernetes event for a run's new Succeeded condition. The type and reason match
// Tekton's, because users filter by them.
func conditionEvent(hadCondition bool, condition crds.Condition) (eventType, reason, message string) {
	switch {
	case condition.Status == corev1.ConditionTrue:
		return corev1.EventTypeNormal, "Succeeded", condition.Message
	case condition.Status == corev1.ConditionFalse:
		return corev1.EventTypeWarning, "Failed", condition.Message
	case !hadCondition:
		return corev1.EventTypeNormal, "Started", condition.Message
	default:
		return corev1.EventTypeNormal, condition.Reason, condition.Message
	}
}
