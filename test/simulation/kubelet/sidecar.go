package kubelet

import (
	"time"

	corev1 "k8s.io/api/core/v1"
)

// A regular sidecar runs once, next to the steps, and keeps the pod running. A native sidecar (KEP-753) is a
// restartable init container: later containers wait for it to start, and the kubelet stops it after the steps.

func (k *Kubelet) startSidecar(m *podState, c *container) {
	if m.over() || m.stopping || c.running != nil {
		return
	}
	p := c.step.program
	c.begin()
	k.report(m)
	run := c.restarts
	same := func(do func()) func(*podState) {
		return func(m *podState) {
			if !m.over() && c.running != nil && c.restarts == run {
				do()
			}
		}
	}
	if p.fails(int(run)) && (p.exit != 0 || p.oom) {
		code, reason := int32(p.exit), "Error"
		if p.oom {
			code, reason = 137, oomKilled
		}
		k.later(m, p.sleep+20*time.Millisecond, p.sleep+200*time.Millisecond, "sidecar ends", same(func() { k.endSidecar(m, c, code, reason) }))
	}
	if c.spec.ReadinessProbe != nil && !p.never {
		k.later(m, p.ready+50*time.Millisecond, p.ready+time.Second, "readiness probe", same(func() {
			c.ready = true
			k.report(m)
		}))
	}
	switch {
	case c.spec.StartupProbe == nil:
		k.later(m, 2*time.Millisecond, 15*time.Millisecond, "sidecar starts", same(func() { k.markStarted(m, c) }))
	case !p.never:
		// The startup probe runs once per second.
		k.later(m, p.ready+50*time.Millisecond, p.ready+time.Second, "sidecar is ready", same(func() { k.markStarted(m, c) }))
	}
}

// markStarted records that a sidecar's startup probe has succeeded.
func (k *Kubelet) markStarted(m *podState, c *container) {
	c.started, c.up = true, true
	k.report(m)
	k.startNext(m)
}

// endSidecar terminates a sidecar. A native sidecar restarts immediately the first time, and then with exponential
// backoff.
func (k *Kubelet) endSidecar(m *podState, c *container, code int32, reason string) {
	c.end(code, reason, "")
	if m.stopping || !c.native {
		k.settle(m)
		k.report(m)
		return
	}
	k.report(m)
	pause := time.Duration(0)
	if c.restarts > 0 {
		pause = min(10*time.Second<<(c.restarts-1), 5*time.Minute)
	}
	k.later(m, 500*time.Millisecond, time.Second, "sidecar waits", func(m *podState) {
		if m.over() || m.stopping || c.ended == nil {
			return
		}
		if pause > 0 {
			c.last, c.ended = c.ended, nil
			c.waitReason = &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff",
				Message: "back-off " + pause.String() + " restarting failed container=" + c.spec.Name}
			k.report(m)
		}
		k.later(m, pause, pause+time.Second, "sidecar again", func(m *podState) {
			if m.over() || m.stopping {
				return
			}
			if c.ended != nil {
				c.last = c.ended
			}
			c.restarts++
			k.startSidecar(m, c)
		})
	})
}

// stopSidecars sends SIGTERM to the native sidecars. A sidecar that ignores the signal is killed after the grace period.
func (k *Kubelet) stopSidecars(m *podState) {
	if m.stopping {
		return
	}
	m.stopping = true
	for _, c := range m.init {
		if c.running == nil {
			continue
		}
		low, high, code := 10*time.Millisecond, 500*time.Millisecond, int32(143)
		if c.step.program.stubborn {
			low, high, code = 30*time.Second, 31*time.Second, 137
		}
		k.later(m, low, high, "sidecar stops", func(m *podState) {
			if !m.over() && c.running != nil {
				k.endSidecar(m, c, code, "Error")
			}
		})
	}
}
