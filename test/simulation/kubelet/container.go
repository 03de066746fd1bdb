package kubelet

import (
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// container is the actual state of a simulated container. The pod status shows that state only after a delay.
type container struct {
	spec       corev1.Container
	native     bool // a native sidecar: an init container with restartPolicy Always
	sidecar    bool // true for both native and regular sidecars
	step       step // the parsed command line; unused for ordinary init containers
	running    *metav1.Time
	ended      *corev1.ContainerStateTerminated
	waitReason *corev1.ContainerStateWaiting // why the container cannot start

	commandStarted bool              // the entrypoint has started the step's command
	began          metav1.Time       // when the command started
	results        map[string]string // the step-level results, which later steps can use

	// The remaining fields apply to sidecars.
	started  bool // it has started at least once, so later containers may start
	up       bool // it runs, and its startup probe has succeeded
	ready    bool // its readiness probe has succeeded
	restarts int32
	last     *corev1.ContainerStateTerminated // the previous termination
}

func containers(specs []corev1.Container) []*container {
	all := make([]*container, 0, len(specs))
	for _, spec := range specs {
		c := &container{spec: spec, step: parseStep(spec)}
		c.native = spec.RestartPolicy != nil && *spec.RestartPolicy == corev1.ContainerRestartPolicyAlways
		c.sidecar = c.native || strings.HasPrefix(spec.Name, "sidecar-")
		all = append(all, c)
	}
	return all
}

// isStep reports whether a regular container is a step.
func (c *container) isStep() bool {
	return !c.sidecar && c.spec.Name != pushContainer && c.spec.Name != saveContainer
}

// waiting reports whether the container is neither running nor terminated.
func (c *container) waiting() bool { return c.running == nil && c.ended == nil }

func (c *container) begin() {
	at := now()
	c.running, c.ended, c.waitReason = &at, nil, nil
}

func (c *container) end(code int32, reason, message string) {
	t := corev1.ContainerStateTerminated{ExitCode: code, Reason: reason, Message: message, FinishedAt: now()}
	if c.running != nil {
		t.StartedAt = *c.running
	}
	c.running, c.ended, c.up, c.ready = nil, &t, false, false
}

// markUnknown sets the state that a kubelet reports for a container that had not started when its pod terminated.
func (c *container) markUnknown() {
	c.ended = &corev1.ContainerStateTerminated{
		ExitCode: 137, Reason: "ContainerStatusUnknown", Message: "The container could not be located when the pod was terminated",
	}
}

func (c *container) status() corev1.ContainerStatus {
	s := corev1.ContainerStatus{Name: c.spec.Name, Image: c.spec.Image, RestartCount: c.restarts}
	if c.last != nil {
		s.LastTerminationState.Terminated = c.last
	}
	started := c.running != nil && (c.up || !c.sidecar)
	s.Started = &started
	switch {
	case c.ended != nil:
		s.State.Terminated = c.ended
	case c.running != nil:
		s.State.Running = &corev1.ContainerStateRunning{StartedAt: *c.running}
		s.Ready = started && (c.ready || c.spec.ReadinessProbe == nil)
	case c.waitReason != nil:
		s.State.Waiting = c.waitReason
	default:
		s.State.Waiting = &corev1.ContainerStateWaiting{Reason: "PodInitializing"}
	}
	if s.State.Waiting == nil {
		s.ImageID = "sha256:" + c.spec.Image
	}
	return s
}

// kill terminates all running containers. If graceful is set, the entrypoints write termination messages.
func (m *podState) kill(code int32, graceful bool) {
	for i, c := range m.main {
		switch {
		case c.running == nil:
		case !graceful || c.sidecar || c.spec.Name == saveContainer:
			c.end(code, "Error", "")
		case c.commandStarted && c.step.onError == "continue":
			c.end(0, "Completed", c.step.message(c.began, outcome{ran: true, code: int(code), signalled: true}))
		case c.commandStarted:
			c.end(code, "Error", c.step.message(c.began, outcome{ran: true, code: int(code), signalled: true}))
			m.posted[i] = failed
		default:
			c.end(code, "Error", c.step.message(now(), outcome{code: int(code), reason: "Skipped"}))
		}
	}
	for _, c := range m.init {
		if c.running != nil {
			c.end(code, "Error", "")
		}
	}
}

// close sets the final phase of a pod whose containers have stopped. Containers that never started get
// ContainerStatusUnknown, but only if the pod had finished initializing.
func (m *podState) close() {
	m.ended = true
	m.phase = corev1.PodSucceeded
	initialized := m.initialized()
	for _, c := range m.main {
		if c.ended == nil || c.ended.ExitCode != 0 {
			m.phase = corev1.PodFailed
		}
		if c.ended == nil && initialized {
			c.markUnknown()
		}
	}
}

// initialized reports whether all init containers have succeeded and all native sidecars have started.
func (m *podState) initialized() bool {
	for _, c := range m.init {
		if c.native && !c.started || !c.native && (c.ended == nil || c.ended.ExitCode != 0) {
			return false
		}
	}
	return true
}

// currentPhase computes the pod's phase.
func (m *podState) currentPhase() corev1.PodPhase {
	switch {
	case m.ended:
		return m.phase
	case m.unknown:
		return corev1.PodUnknown //nolint:staticcheck // the API still accepts this phase, so the controller must handle it
	}
	for _, c := range m.main {
		if c.waiting() {
			return corev1.PodPending // even if other containers are running
		}
	}
	return corev1.PodRunning
}
