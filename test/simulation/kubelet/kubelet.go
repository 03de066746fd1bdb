package kubelet

import (
	"fmt"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/test/simulation/apiserver"
	"millrace/test/simulation/schedule"
)

// Config configures a Kubelet. Server and Agenda are required.
type Config struct {
	Server *apiserver.Server
	Agenda *schedule.Agenda
	Seed   schedule.Seed
	// PodFault chooses a pod's fault when the pod is scheduled. Default: no fault.
	PodFault func(*corev1.Pod) PodFault
	// Clock returns the clock offset of a pod's node. Default: zero.
	Clock func(*corev1.Pod) time.Duration
	// OnStep is called when a step's command starts. Optional.
	OnStep func(StepStart)
	// OnSuccess is called when the last step of a pod has succeeded, which may be long before the status shows it. Optional.
	OnSuccess func(pod types.UID)
	// Files performs the file operations of steps and transfers. Optional.
	Files Files
	// Recorded replaces the simulated programs. It is called when a step's turn comes, even if the step will be skipped. Optional.
	Recorded func(pod types.NamespacedName, container string) RecordedStep
}

// A RecordedStep is how a step container ended on a real kubelet.
type RecordedStep struct {
	Duration time.Duration
	ExitCode int32
	Message  string // the termination message
}

// Files lets a test read and write files for steps and transfers. Without it, simulated containers touch no files.
type Files interface {
	// Transfer runs a container that pulls or pushes workspaces, or restores or saves caches, and returns its termination message.
	Transfer(pod types.UID, c corev1.Container) (message string, ok bool)
	// Step is called when a step's command starts. Returning false fails the step.
	Step(s StepStart) (ok bool)
	// ChangedFile returns a file below a container's directory that any pod has written since this pod's first step started, or "".
	ChangedFile(pod types.UID, c corev1.Container, dir string) string
}

// A StepStart records that a step's command has started. The pod status shows only when the step's container started, which is earlier.
type StepStart struct {
	Pod       types.NamespacedName
	UID       types.UID
	Container string
	Words     []string // the command, its arguments and the words of its script
	Env       map[string]string
}

const actorName = "kubelet"

// Kubelet simulates the scheduler and all kubelets. It is safe for concurrent use. Its work runs on the simulation's event loop.
type Kubelet struct {
	cfg   Config
	actor apiserver.Actor

	mu     sync.Mutex
	pods   map[types.UID]*podState
	lives  map[types.NamespacedName]int // number of pods that have had each name
	claims map[types.NamespacedName]*claim
}

// New returns a Kubelet without pods.
func New(cfg Config) *Kubelet {
	if cfg.PodFault == nil {
		cfg.PodFault = func(*corev1.Pod) PodFault { return PodFault{} }
	}
	if cfg.Clock == nil {
		cfg.Clock = func(*corev1.Pod) time.Duration { return 0 }
	}
	if cfg.OnStep == nil {
		cfg.OnStep = func(StepStart) {}
	}
	k := &Kubelet{
		cfg: cfg, actor: cfg.Server.Actor(actorName),
		pods: map[types.UID]*podState{}, lives: map[types.NamespacedName]int{}, claims: map[types.NamespacedName]*claim{},
	}
	// Register the node 1 ns late, so that this write cannot race with the caller's setup, which runs at simulated time zero.
	cfg.Agenda.After(time.Nanosecond, func() { k.registerNode(sharedNode) })
	return k
}

// podState is the actual state of a simulated pod. The pod's status in the API server lags behind it. Once the pod is scheduled, only the simulation's event
// loop accesses this state.
type podState struct {
	key  types.NamespacedName
	uid  types.UID
	name string // unique name that seeds the pod's random delays
	spec corev1.PodSpec

	unbound    bool // the pod is waiting for a PVC
	started    metav1.Time
	init, main []*container
	phase      corev1.PodPhase // the final phase, set when the pod terminates
	unknown    bool            // the phase is temporarily Unknown
	reason     string
	message    string
	conditions []corev1.PodCondition
	posted     []post // the outcome that each step has signalled to the next step

	ended    bool // the pod has terminated
	ready    bool // the downward API volume shows the ready annotation
	killing  bool
	saving   bool          // the pod is being stopped, but its workspace-push container keeps running during the grace period
	stopping bool          // the steps have finished, and the sidecars have received SIGTERM
	lost     bool          // the node is down, so nothing runs or is reported
	clock    time.Duration // offset of the node's clock
	reported bool          // a status update is already scheduled
	draws    int

	registryFault string // the injected workspace transfer fault, such as PullFails, or empty
	lateValues    string // the content of the downward API file

	node        string
	partitioned bool // the pod's containers run, but its kubelet and the API server cannot reach each other
	muted       bool // the kubelet's status updates fail
	faultLasts  time.Duration
}

// OnExchange notifies the kubelet of an API request and must be called for each one. It only schedules work, and never calls the server.
func (k *Kubelet) OnExchange(e apiserver.Exchange) {
	if e.Resource == "persistentvolumeclaims" && e.Committed() {
		k.sawClaim(e)
	}
	if e.Resource != "pods" || !e.Committed() || e.Actor == actorName {
		return
	}
	switch {
	case e.Before == nil:
		k.addPod(e.After)
	case e.After == nil:
		k.forget(e.Before.GetUID())
	case e.After.GetDeletionTimestamp() != nil && e.Before.GetDeletionTimestamp() == nil:
		k.with(e.After.GetUID(), func(m *podState) { k.later(m, 5*time.Millisecond, 400*time.Millisecond, "terminate", k.terminate) })
	default:
		if markedReady(e.After) && !markedReady(e.Before) {
			k.with(e.After.GetUID(), k.projectReady)
		}
		if values := lateValues(e.After); values != lateValues(e.Before) {
			k.with(e.After.GetUID(), func(m *podState) { k.projectLateValues(m, values) })
		}
		before, after := deadline(e.Before), deadline(e.After)
		if before != after && after > 0 {
			k.with(e.After.GetUID(), func(m *podState) { k.awaitDeadline(m, after) })
		}
	}
}

func deadline(o *apiserver.Object) time.Duration {
	pod := apiserver.As[corev1.Pod](o)
	if d := pod.Spec.ActiveDeadlineSeconds; d != nil {
		return time.Duration(*d) * time.Second
	}
	return 0
}

func (k *Kubelet) addPod(o *apiserver.Object) {
	k.mu.Lock()
	defer k.mu.Unlock()
	pod := apiserver.As[corev1.Pod](o)
	key := types.NamespacedName{Namespace: pod.Namespace, Name: pod.Name}
	k.lives[key]++
	m := &podState{
		key: key, uid: pod.UID, name: fmt.Sprint(key, "/", k.lives[key]), spec: pod.Spec,
		posted: make([]post, len(pod.Spec.Containers)), ready: markedReady(o),
	}
	m.init, m.main = containers(pod.Spec.InitContainers), containers(pod.Spec.Containers)
	k.pods[pod.UID] = m
	m.release(lateValues(o))
	k.laterLocked(m, 10*time.Millisecond, 300*time.Millisecond, "bind", k.bind)
}

// with runs the callback on the state of the pod with this UID, if the pod still exists.
func (k *Kubelet) with(uid types.UID, do func(*podState)) {
	k.mu.Lock()
	m := k.pods[uid]
	k.mu.Unlock()
	if m != nil {
		do(m)
	}
}

func (k *Kubelet) forget(uid types.UID) {
	k.mu.Lock()
	defer k.mu.Unlock()
	delete(k.pods, uid)
}

// later runs the callback after a random delay, if the pod still exists by then.
func (k *Kubelet) later(m *podState, low, high time.Duration, what string, do func(*podState)) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.laterLocked(m, low, high, what, do)
}

func (k *Kubelet) laterLocked(m *podState, low, high time.Duration, what string, do func(*podState)) {
	m.draws++
	wait := k.cfg.Seed.Between(low, high, "kubelet", m.name, what, fmt.Sprint(m.draws))
	k.cfg.Agenda.After(wait, func() { k.with(m.uid, do) })
}

// bind schedules the pod to a node, if its PVCs are bound and the node has room.
func (k *Kubelet) bind(m *podState) {
	if !m.started.IsZero() || !k.claimsBound(m) || !k.fits(m) {
		return
	}
	stored, ok := k.cfg.Server.Object("pods", m.key)
	if !ok || stored.GetUID() != m.uid || stored.GetDeletionTimestamp() != nil {
		return
	}
	fault := k.cfg.PodFault(apiserver.As[corev1.Pod](stored))
	m.clock, m.node = k.cfg.Clock(apiserver.As[corev1.Pod](stored)), k.nodeFor(m, fault)
	gone := false
	_, err := apiserver.Change(k.actor, "pods", "", m.key, func(pod *corev1.Pod) {
		if gone = pod.UID != m.uid || pod.DeletionTimestamp != nil; !gone {
			pod.Spec.NodeName = m.node
		}
	})
	if err != nil || gone {
		return
	}
	m.started = now()
	m.set(corev1.PodScheduled, "", "")
	if fault.Kind != "" {
		k.scheduleFault(m, fault)
	}
	k.report(m)
	if d := m.spec.ActiveDeadlineSeconds; d != nil {
		k.awaitDeadline(m, time.Duration(*d)*time.Second)
	}
	k.later(m, 50*time.Millisecond, 900*time.Millisecond, "pull", k.startNext)
}

func (k *Kubelet) scheduleFault(m *podState, what PodFault) {
	m.faultLasts = what.Lasts
	for _, known := range faultTypes() {
		if known.kind == what.Kind {
			k.later(m, what.After, what.After+time.Millisecond, what.Kind, func(m *podState) { known.do(k, m) })
		}
	}
}

func now() metav1.Time { return metav1.NewTime(time.Now().Truncate(time.Second)) }

// startNext starts the pod's next container. An init container must complete, and a native sidecar must start, before
// the next container starts.
func (k *Kubelet) startNext(m *podState) {
	if m.over() {
		return
	}
	for _, c := range m.init {
		switch {
		case c.started:
		case c.native:
			if c.waiting() && c.waitReason == nil {
				k.startSidecar(m, c)
			}
			return
		case c.ended == nil || c.ended.ExitCode != 0:
			if c.waiting() && c.waitReason == nil {
				c.begin()
				k.report(m)
				k.runInit(m, c)
			}
			return
		}
	}
	for i, c := range m.main {
		if c.waiting() && c.waitReason == nil {
			k.startMain(m, i)
			k.later(m, 5*time.Millisecond, 80*time.Millisecond, "start", k.startNext)
			return
		}
	}
}

func (k *Kubelet) startMain(m *podState, i int) {
	c := m.main[i]
	if c.sidecar {
		k.startSidecar(m, c)
		return
	}
	c.begin()
	k.report(m)
	k.awaitTurn(m, 0) // the first step may have been waiting for this container
	k.awaitTurn(m, i)
	k.awaitPush(m)
	k.awaitSave(m)
}

func (k *Kubelet) runInit(m *podState, c *container) {
	switch {
	case c == m.heldInit():
	case c.spec.Name == pullContainer:
		k.runPull(m, c)
	case c.spec.Name == restoreContainer:
		k.runRestore(m, c)
	default:
		k.later(m, 20*time.Millisecond, 300*time.Millisecond, "init", func(m *podState) { k.endInit(m, c, 0, "Completed", "") })
	}
}

// endInit terminates an init container. A non-zero exit code fails the pod.
func (k *Kubelet) endInit(m *podState, c *container, code int32, reason, message string) {
	if m.over() || c.running == nil {
		return
	}
	c.end(code, reason, message)
	if code != 0 {
		m.close()
	}
	k.report(m)
	k.startNext(m)
}

// over reports whether the pod has terminated, is being killed or is on a lost node.
func (m *podState) over() bool { return m.ended || m.killing || m.saving || m.lost }

// awaitDeadline kills the pod when its activeDeadlineSeconds expires.
func (k *Kubelet) awaitDeadline(m *podState, d time.Duration) {
	wait := max(0, d)
	if !m.started.IsZero() {
		wait = max(0, d-time.Since(m.started.Time))
	}
	k.later(m, wait+5*time.Millisecond, wait+900*time.Millisecond, "deadline", func(m *podState) {
		if pod, ok := k.cfg.Server.Object("pods", m.key); !ok || deadline(pod) > d || m.over() || m.partitioned {
			return
		}
		k.stop(m, 137, func() { k.fail(m, "DeadlineExceeded", "Pod was active on the node longer than the specified deadline") })
	})
}

// fail moves a pod to the Failed phase with a pod-level reason, such as Evicted.
func (k *Kubelet) fail(m *podState, reason, message string) {
	m.close()
	m.phase, m.reason, m.message = corev1.PodFailed, reason, message
	k.report(m)
}

// terminate stops the containers of a deleted pod, and then removes the pod.
func (k *Kubelet) terminate(m *podState) {
	if m.killing || m.lost || m.partitioned {
		return
	}
	if m.saving {
		k.later(m, 100*time.Millisecond, 200*time.Millisecond, "terminate", k.terminate)
		return
	}
	m.killing = true
	k.stop(m, 143, func() {
		if !m.ended {
			m.close()
		}
		k.report(m)
		k.later(m, 500*time.Millisecond, 2*time.Second, "remove", k.remove)
	})
}

func (k *Kubelet) remove(m *podState) {
	if m.muted { // the kubelet removes a pod only after it has written the last status
		k.later(m, time.Second, 2*time.Second, "remove", k.remove)
		return
	}
	grace := int64(0)
	_, err := k.actor.Delete("pods", m.key, metav1.DeleteOptions{GracePeriodSeconds: &grace, Preconditions: &metav1.Preconditions{UID: &m.uid}})
	if err == nil {
		k.forget(m.uid)
	}
}

// settle completes a pod once all its regular containers have terminated. It first stops any native sidecars.
func (k *Kubelet) settle(m *podState) {
	for _, c := range m.main {
		if c.ended == nil {
			return
		}
	}
	for _, c := range m.init {
		if c.running != nil {
			k.stopSidecars(m)
			return
		}
	}
	m.close()
}
