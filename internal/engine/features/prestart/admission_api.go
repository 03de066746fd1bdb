package prestart

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	schedulingv1 "k8s.io/api/scheduling/v1"
	"k8s.io/client-go/rest"
)

// PriorityClasses returns a function for Parts.PriorityClasses. The function lists them from the API server's watch cache.
func PriorityClasses(client rest.Interface) func(context.Context) ([]schedulingv1.PriorityClass, error) {
	return func(ctx context.Context) ([]schedulingv1.PriorityClass, error) {
		var list schedulingv1.PriorityClassList
		err := client.Get().MaxRetries(0).AbsPath("/apis/scheduling.k8s.io/v1/priorityclasses").Param("resourceVersion", "0").Do(ctx).Into(&list)
		return list.Items, err
	}
}

// disturbsOthers reports whether the pod could preempt another pod, or take a place in a queue such as
// Kueue's. Admission sets the priority and the scheduling gates.
func (m *Manager) disturbsOthers(ctx context.Context, admitted *corev1.Pod) (bool, error) {
	if isGated(admitted) {
		return true, nil
	}
	priority := int32(0)
	if admitted.Spec.Priority != nil {
		priority = *admitted.Spec.Priority
	}
	switch policy := admitted.Spec.PreemptionPolicy; {
	case policy != nil && *policy == corev1.PreemptNever:
		return false, nil
	case priority > 0, m.parts.PriorityClasses == nil: // any priority above 0 can preempt the pods that have no PriorityClass
		return priority > 0, nil
	}
	classes, err := m.parts.PriorityClasses(ctx)
	if err != nil {
		return true, fmt.Errorf("list PriorityClasses: %w", err)
	}
	return slices.ContainsFunc(classes, func(c schedulingv1.PriorityClass) bool { return c.Value < priority }), nil
}

func isGated(pod *corev1.Pod) bool { return len(pod.Spec.SchedulingGates) > 0 }
