package kubelet

import (
	"encoding/json"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
)

const pullContainer, pushContainer = "workspace-pull", "workspace-push"

// These faults affect a pod whose workspaces pass through a registry.
const (
	PullFails     = "cannot pull its files"
	PullIsSlow    = "pulls slowly"
	FilesConflict = "gets conflicting files"
	PushFails     = "cannot push its files"
	PushIsSlow    = "pushes slowly"
)

// TransferError is the termination message of a failed workspace pull or push, except for a push that fails while its pod is being stopped.
// Conflict is the termination message of a pull that finds two versions of a file but succeeds because of the flag -allow_conflicts.
const TransferError, Conflict = "the registry refuses the transfer", "parallel tasks changed a path differently"

// A slow transfer takes between slowFrom and slowTo, so it may outlast the pod's termination grace period.
const slowFrom, slowTo, gracePeriod = 6 * time.Second, 45 * time.Second, 30 * time.Second

func registryFault(kind string) faultType {
	pushes := func(pod *corev1.Pod) bool { return len(Authors(pod.Spec)) > 0 }
	return faultType{kind, 0.03, time.Millisecond, pushes, func(_ *Kubelet, m *podState) { m.registryFault = kind }}
}

// Authors returns, for each workspace that the pod pulls from a registry, the names of the pods that wrote the workspace's files. It reads the names from the
// workspace's digest. A simulated digest is not a hash, but a list of pod names joined by "+".
func Authors(pod corev1.PodSpec) map[string][]string { return LateAuthors(pod, "") }

// LateAuthors is like Authors, for a pod that may have been adopted with these late values.
func LateAuthors(pod corev1.PodSpec, lateValues string) map[string][]string {
	authors := map[string][]string{}
	for _, c := range pod.Containers {
		c = withLateDigests(c, lateValues)
		for i, arg := range c.Args {
			if c.Name == pushContainer && arg == "-workspace" {
				name, digests, _ := strings.Cut(c.Args[i+1], "=")
				authors[name] = strings.FieldsFunc(digests, func(r rune) bool { return r == ',' || r == '+' })
			}
		}
	}
	return authors
}

func (k *Kubelet) runPull(m *podState, c *container) {
	low, high := 20*time.Millisecond, 300*time.Millisecond
	if m.registryFault == PullIsSlow {
		low, high = slowFrom, slowTo
	}
	k.later(m, low, high, "init", func(m *podState) {
		switch {
		case m.registryFault == FilesConflict && slices.Contains(c.spec.Args, "-allow_conflicts"):
			k.endInit(m, c, 0, "Completed", `{"conflict":"`+Conflict+`"}`)
		case m.registryFault == FilesConflict, m.registryFault == PullFails:
			k.endInit(m, c, 1, "Error", TransferError)
		case k.cfg.Files != nil:
			code, reason, message := k.transferFiles(m, c)
			k.endInit(m, c, code, reason, message)
		default:
			k.endInit(m, c, 0, "Completed", "")
		}
	})
}

func (k *Kubelet) transferFiles(m *podState, c *container) (code int32, reason, message string) {
	message, ok := k.cfg.Files.Transfer(m.uid, withLateDigests(c.spec, m.lateValues))
	if !ok {
		return 1, "Error", message
	}
	return 0, "Completed", message
}

// runningPush returns the container that pushes the workspaces to the registry, or nil if that container is not running.
func (m *podState) runningPush() *container {
	if i := slices.IndexFunc(m.main, func(c *container) bool { return c.spec.Name == pushContainer && c.running != nil }); i >= 0 {
		return m.main[i]
	}
	return nil
}

// pushTime returns how long the pod takes to push its workspaces to the registry. A failing push is slow, to simulate retries.
func (k *Kubelet) pushTime(m *podState) time.Duration {
	if m.registryFault == PushIsSlow || m.registryFault == PushFails {
		return k.cfg.Seed.Between(slowFrom, slowTo, "push", m.name)
	}
	return k.cfg.Seed.Between(10*time.Millisecond, time.Second, "push", m.name)
}

// awaitPush schedules the exit of the container that pushes the workspaces, once the last step's entrypoint has signaled that the step has finished. A killed
// entrypoint never signals, so that container then runs until the pod is stopped.
func (k *Kubelet) awaitPush(m *podState) {
	push := m.runningPush()
	if push == nil || m.lastPost() == nothing {
		return
	}
	k.later(m, k.pushTime(m), k.pushTime(m)+time.Millisecond, "push", func(m *podState) {
		if !m.over() && push.running != nil {
			k.endPush(m, push, TransferError)
			k.settle(m)
			k.report(m)
		}
	})
}

// stop sends SIGTERM to all containers, and runs the callback once they have exited. A running workspace push may use the grace period to finish.
func (k *Kubelet) stop(m *podState, code int32, then func()) {
	push := m.runningPush()
	if push == nil {
		m.kill(code, true)
		then()
		return
	}
	before := *push
	m.kill(code, true)
	*push, m.saving = before, true
	wait := min(k.pushTime(m), gracePeriod)
	k.later(m, wait, wait+time.Millisecond, "save", func(m *podState) {
		if m.saving = false; wait < gracePeriod {
			k.endPush(m, push, "the registry is unavailable")
		} else {
			push.end(137, "Error", "")
		}
		then()
	})
}

func (k *Kubelet) endPush(m *podState, push *container, failure string) {
	if m.registryFault == PushFails {
		push.end(1, "Error", failure)
		return
	}
	if k.cfg.Files != nil {
		push.end(k.transferFiles(m, push))
		return
	}
	outputs := map[string]string{}
	for name, authors := range LateAuthors(m.spec, m.lateValues) {
		outputs[name] = strings.Join(slices.Compact(slices.Sorted(slices.Values(append(authors, m.key.Name)))), "+")
	}
	message, err := json.Marshal(map[string]any{"outputs": outputs, "seconds": 0.5})
	if err != nil {
		panic(err) // cannot fail for strings and numbers
	}
	push.end(0, "Completed", string(message))
}
