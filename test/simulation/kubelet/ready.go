package kubelet

import (
	"slices"
	"time"

	"millrace/test/simulation/apiserver"
)

func markedReady(pod *apiserver.Object) bool { return pod.GetAnnotations()["tekton.dev/ready"] != "" }

// projectReady makes the pod's ready annotation visible in the downward API volume, after the kubelet's sync delay.
func (k *Kubelet) projectReady(m *podState) {
	k.later(m, 5*time.Millisecond, 500*time.Millisecond, "ready", func(m *podState) {
		m.ready = true
		k.awaitTurn(m, 0)
	})
}

// gated reports whether a step is still blocked. A step can wait for the pod's ready annotation, or for another step's container to start. If the pod was
// created before its TaskRun, a step also waits until the controller supplies the step's arguments.
func (m *podState) gated(s step) bool {
	return s.held || s.awaitsReady && !m.ready || slices.ContainsFunc(m.main, func(c *container) bool {
		return c.waiting() && slices.Contains(s.steps, c.spec.Name)
	})
}
