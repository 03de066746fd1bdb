package apiserver

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

type quotaKey struct{ namespace, resource string }

// SetQuota limits the number of objects of a resource in a namespace, like a ResourceQuota.
// There are two differences from a real cluster: quota is freed immediately, and a failed create uses no quota.
func (s *Server) SetQuota(namespace, resource string, limit int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.quotas == nil {
		s.quotas = map[quotaKey]int{}
	}
	s.quotas[quotaKey{namespace, resource}] = limit
}

// checkQuotaLocked rejects a create that exceeds its namespace's limit. As in a real server, this
// happens after validation and before a duplicate name is detected.
func (s *Server) checkQuotaLocked(w write) *apierrors.StatusError {
	limit, limited := s.quotas[quotaKey{w.Key.Namespace, w.Resource}]
	if !limited {
		return nil
	}
	used := 0
	for key, o := range s.objects[w.Resource] {
		if key.Namespace == w.Key.Namespace && (w.Resource != "pods" || usesQuota(As[corev1.Pod](o), time.Now().Add(s.clock))) {
			used++
		}
	}
	if used < limit {
		return nil
	}
	resource := w.resource.GroupResource()
	name := resource.String()
	if resource.Group != "" {
		name = "count/" + name
	}
	return apierrors.NewForbidden(resource, w.object.GetName(),
		fmt.Errorf("exceeded quota: %s, requested: %[2]s=1, used: %[2]s=%[3]d, limited: %[2]s=%[4]d", w.Resource, name, used, limit))
}

// usesQuota reports whether a pod counts against a ResourceQuota. Completed pods and pods that are stuck terminating do not.
func usesQuota(pod *corev1.Pod, now time.Time) bool {
	if pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed {
		return false
	}
	deleted, grace := pod.DeletionTimestamp, pod.DeletionGracePeriodSeconds
	return deleted == nil || grace == nil || !now.After(deleted.Add(time.Duration(*grace)*time.Second))
}
