package apiserver

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// LimitPods acts as a ResourceQuota on the number of pods in a namespace that have not completed.
func (s *Server) LimitPods(namespace string, limit int) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.podLimits == nil {
		s.podLimits = map[string]int{}
	}
	s.podLimits[namespace] = limit
}

// checkQuotaLocked rejects a pod that exceeds its namespace's limit. As in a real server, this
// happens before a duplicate name is detected.
func (s *Server) checkQuotaLocked(w write) *apierrors.StatusError {
	limit, limited := s.podLimits[w.Key.Namespace]
	if !limited || w.Resource != "pods" {
		return nil
	}
	used := 0
	for key, o := range s.objects["pods"] {
		if key.Namespace != w.Key.Namespace {
			continue
		}
		if phase := As[corev1.Pod](o).Status.Phase; phase != corev1.PodSucceeded && phase != corev1.PodFailed {
			used++
		}
	}
	if used < limit {
		return nil
	}
	return apierrors.NewForbidden(w.resource.GroupResource(), w.Key.Name,
		fmt.Errorf("exceeded quota: pods, requested: pods=1, used: pods=%d, limited: pods=%d", used, limit))
}
