package simulation

import (
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/test/simulation/apiserver"
)

// A disruption is a fault that lasts for some time. To add one, add an entry to disruptions. A disruption that affects
// only active runs waits for a trigger, such as the creation of a run.
type disruption struct {
	kind      string
	chance    float64       // probability per disruptionInterval
	low, high time.Duration // range of its duration
	// trigger, if set, makes the disruption wait for a matching API call. The disruption then starts within the time in the field delay.
	trigger func(apiserver.Exchange) bool
	delay   time.Duration
	// begin starts the disruption. It returns a function that ends the disruption, or nil if there is nothing to end.
	begin   func(episode) (end func())
	counted bool // if true, the fault statistics count the disruption once; otherwise they count each affected request
}

// An episode is one occurrence of a disruption, such as one network partition.
type episode struct {
	*World

	kind, name string             // name is unique in the simulation
	trigger    apiserver.Exchange // zero if the disruption has no trigger
}

// disruptionInterval is how often the simulation randomly decides whether to start each disruption.
const disruptionInterval = 5 * time.Minute

// foreignWriter is the API client that changes objects behind the controller's back.
const foreignWriter = "foreign writer"

func disruptions() []disruption {
	const second, minute, hour = time.Second, time.Minute, time.Hour
	return slices.Concat([]disruption{
		{kind: "API server restarts", chance: 0.07, low: second, high: minute, counted: true, begin: episode.takeDown},
		{kind: "etcd restarts", chance: 0.05, low: second, high: 90 * second, begin: rejecting(all, statusError(500, "", "etcdserver: no leader"))},
		{kind: "compaction", chance: 0.1, low: second, high: 2 * second, counted: true, begin: func(e episode) func() {
			e.Server.Compact()
			e.Server.EndWatches(apiserver.Reset)
			return nil
		}},
		{kind: "compaction while disconnected", chance: 0.06, low: 2 * second, high: 30 * second, trigger: podCreated, delay: second, counted: true,
			begin: func(e episode) func() { return both(e.Server.Compact, e.takeDown()) }},
		{kind: "restore of a backup", chance: 0.08, low: 5 * second, high: minute, begin: episode.backUp},
		{kind: "partition", chance: 0.05, low: 20 * second, high: 10 * minute, counted: true, begin: episode.partition},
		{kind: "network stands still", chance: 0.05, low: 20 * second, high: 10 * minute, counted: true, begin: episode.stallNetwork},
		{kind: "conflict storm", chance: 0.1, low: 2 * second, high: 15 * second, trigger: runCreated, delay: 20 * time.Millisecond,
			begin: episode.causeConflicts},
		{kind: "token rotated", chance: 0.05, low: 5 * second, high: minute, begin: func(e episode) func() {
			e.Server.EndWatches(apiserver.Close)
			return e.reject(all, statusError(401, metav1.StatusReasonUnauthorized, "Unauthorized"))
		}},
		{kind: "CRD of TaskRuns removed", chance: 0.04, low: 5 * second, high: minute, counted: true, begin: func(e episode) func() {
			e.Server.RemoveCRD("taskruns")
			return func() { e.Server.RestoreCRD("taskruns") }
		}},
		{kind: "CRD of Tasks removed", chance: 0.04, low: 5 * second, high: minute, counted: true, begin: episode.removeTasks},
		{kind: "Lease stolen", chance: 0.05, low: second, high: 2 * second, counted: true, begin: stealLease(0)},
		{kind: "Lease stolen by one an hour ahead", chance: 0.05, low: second, high: 2 * second, counted: true, begin: stealLease(hour)},
		{kind: "Lease stolen by one an hour behind", chance: 0.05, low: second, high: 2 * second, counted: true, begin: stealLease(-hour)},
		{kind: "Lease cannot be renewed", chance: 0.06, low: 20 * second, high: minute, begin: rejecting(renewsLease, etcdTimeout())},
		{kind: "server's clock an hour ahead", chance: 0.05, low: 10 * second, high: 5 * minute, begin: skewServerClock(hour)},
		{kind: "server's clock an hour behind", chance: 0.05, low: 10 * second, high: 5 * minute, begin: skewServerClock(-hour)},
		{kind: hangs, chance: 0.06, low: 10 * minute, high: 11 * minute, trigger: runCreated, delay: 2 * second,
			begin: func(e episode) func() { return e.hangRequestsFor(e.trigger.Key) }},
		{kind: "killed at rest", chance: 0.06, low: second, high: 2 * second, counted: true, begin: func(e episode) func() {
			if p := e.anyProcess(e.name); p != nil {
				e.kill(p)
			}
			return nil
		}},
	}, revokedPermissions(), podRejections(), metadataDamages())
}

// revokedPermissions returns disruptions that temporarily revoke an RBAC permission. Revocation does not affect open
// watches, so these disruptions close them.
func revokedPermissions() []disruption {
	taken := func(verb, resource string, trigger func(apiserver.Exchange) bool) disruption {
		return disruption{kind: fmt.Sprintf("may not %s %s", verb, resource), chance: 0.02, low: 30 * time.Second, high: 4 * time.Minute, trigger: trigger,
			begin: func(e episode) func() {
				if verb == "list" {
					e.Server.Compact()
				}
				if verb == "list" || verb == "watch" {
					e.Server.EndWatches(apiserver.Close)
				}
				return e.reject(func(r apiserver.Request) bool { return r.Verb == verb && r.Resource == resource },
					statusError(403, metav1.StatusReasonForbidden, fmt.Sprintf("User cannot %s resource %s", verb, resource)))
			}}
	}
	return []disruption{
		taken("patch", "taskruns", runCreated), taken("create", "pods", runCreated), taken("create", "events", runCreated),
		taken("delete", "pods", runCancelled),
		taken("watch", "taskruns", nil), taken("watch", "pods", nil), taken("watch", "tasks", nil), taken("list", "taskruns", nil), taken("list", "pods", nil),
		taken("update", "leases", nil),
	}
}

// podRejections returns disruptions in which admission rejects all pods for a while.
func podRejections() []disruption {
	lasts := func(kind string, begin func(episode) func()) disruption {
		return disruption{kind: kind, chance: 0.03, low: 10 * time.Second, high: 3 * time.Minute, trigger: runCreated, delay: time.Millisecond, begin: begin}
	}
	return []disruption{
		lasts("quota exceeded for a while", rejecting(createsPod, quotaExceeded())),
		lasts("LimitRange for a while", rejecting(createsPod, limitRange())),
		lasts("another webhook's No for a while", rejecting(createsPod, webhookDenied())),
		lasts("another webhook is away for a while", rejecting(createsPod, webhookUnavailable())),
		lasts("namespace terminating", func(e episode) func() {
			ns := e.trigger.Key.Namespace
			return e.reject(func(r apiserver.Request) bool { return r.Verb == "create" && r.Key.Namespace == ns }, namespaceTerminating(ns))
		}),
		lasts("ServiceAccount removed", func(e episode) func() {
			ns := e.trigger.Key.Namespace
			_, _ = e.Server.Actor("cluster").Delete("serviceaccounts", keyOf(ns, "default"), metav1.DeleteOptions{})
			end := e.reject(func(r apiserver.Request) bool { return createsPod(r) && r.Key.Namespace == ns }, noServiceAccount())
			return both(end, func() { e.createAccount(ns) })
		}),
	}
}

// metadataDamages returns disruptions in which another client damages labels or owner references. The simulation never undoes the damage.
func metadataDamages() []disruption {
	const unknownUID = "00000000-0000-4000-8000-ffffffffffff"
	damage := func(kind string, chance float64, trigger func(apiserver.Exchange) bool, do func(episode) (done bool)) disruption {
		return disruption{kind: kind, chance: chance, high: time.Nanosecond, trigger: trigger, delay: 6 * time.Second, begin: func(e episode) func() {
			if do(e) {
				e.countFault(kind)
			}
			return nil
		}}
	}
	pod := func(kind string, change func(*corev1.Pod)) disruption {
		return damage(kind, 0.04, podCreated, func(e episode) bool { return e.damagePod(change) })
	}
	claim := func(kind string, collected bool, change func(*corev1.PersistentVolumeClaim)) disruption {
		return damage(kind, 0.13, pvcCreated, func(e episode) bool { return e.damageClaim(collected, change) })
	}
	return []disruption{
		claim("claim loses its owner", false, func(c *corev1.PersistentVolumeClaim) { c.OwnerReferences = nil }),
		claim("claim gets an owner that is not there", true, func(c *corev1.PersistentVolumeClaim) { c.OwnerReferences[0].UID = unknownUID }),
		pod("pod loses its label", func(p *corev1.Pod) { delete(p.Labels, labelTaskRun) }),
		pod("pod gets the label of another run", func(p *corev1.Pod) { p.Labels[labelTaskRun] = "another" }),
		pod("pod loses its owner", func(p *corev1.Pod) { p.OwnerReferences = nil }),
		pod("pod gets an owner that is not there", func(p *corev1.Pod) { p.OwnerReferences[0].UID = unknownUID }),
		damage("run loses its labels", 0.05, runCreated, func(e episode) bool {
			const patch = `{"metadata":{"labels":null,"annotations":{"tekton.dev/taskRunUID":"another"}}}`
			_, err := e.Server.Actor(foreignWriter).Patch("taskruns", "", e.trigger.Key, patch)
			return err == nil
		}),
	}
}

// damagePod modifies a pod that a run still owns, and reports whether it did.
func (e episode) damagePod(change func(*corev1.Pod)) bool {
	pod, ok := e.Server.Object("pods", e.trigger.Key)
	if !ok || metav1.GetControllerOf(pod) == nil || pod.GetLabels()[labelTaskRun] == "" {
		return false
	}
	owner := metav1.GetControllerOf(pod)
	run := keyOf(pod.GetNamespace(), owner.Name)
	e.record(func(f *Facts) {
		f.ownerOf(pod).disturb(e.kind)
		f.disturbNext(run, owner.UID, e.kind)
	})
	e.listen(func(x apiserver.Exchange) { // a later run with the same name may find its pod name taken by the damaged pod, so allow that run to fail too
		if runCreated(x) && x.Key == run {
			e.facts.runs[x.After.GetUID()].disturb(e.kind)
		}
	})
	_, err := apiserver.Change(e.Server.Actor(foreignWriter), "pods", "", pod.Key(), change)
	return err == nil
}

// damageClaim modifies a PVC that a run still owns, and reports whether it did. The argument collected says that the change makes the garbage collector delete
// the PVC. In that case, the run is allowed to have an unexpected outcome.
func (e episode) damageClaim(collected bool, change func(*corev1.PersistentVolumeClaim)) bool {
	claim, ok := e.Server.Object("persistentvolumeclaims", e.trigger.Key)
	if !ok || metav1.GetControllerOf(claim) == nil {
		return false
	}
	if collected {
		e.record(func(f *Facts) { f.ownerOf(claim).disturb(e.kind) })
	}
	_, err := apiserver.Change(e.Server.Actor(foreignWriter), "persistentvolumeclaims", "", claim.Key(), change)
	return err == nil
}

func (e episode) reject(which func(apiserver.Request) bool, err *apierrors.StatusError) (end func()) {
	return e.forbid(e.kind, which, apiserver.Verdict{Reject: err})
}

func rejecting(which func(apiserver.Request) bool, err *apierrors.StatusError) func(episode) func() {
	return func(e episode) func() { return e.reject(which, err) }
}

// counts counts each matching API call as a fault, until the returned function is called.
func (e episode) counts(matches func(apiserver.Exchange) bool) (over func()) {
	return e.listen(func(x apiserver.Exchange) {
		if matches(x) {
			e.facts.Faults[e.kind]++
		}
	})
}

// backUp backs up the API server's store. The returned function restores the backup, unless that would undo another restore or a write
// that must be kept (see isLastingWrite).
func (e episode) backUp() (restore func()) {
	const bump = 1_000_000 // without a revision bump, clients cannot detect the restore
	backup := e.Server.Backup()
	var before, now int
	e.record(func(*Facts) { before = e.lastingWrites })
	return func() {
		if e.record(func(*Facts) { now = e.lastingWrites }); now != before {
			return
		}
		e.Server.Restore(backup, bump)
		e.record(func(*Facts) {
			e.lastingWrites++
			e.monitor.seeRestore(backup)
		})
		e.countFault(e.kind)
		e.notef("the store is restored from a backup at version %d", e.Server.Version())
	}
}

// isLastingWrite reports whether an API call is a write that an etcd restore must not undo. Undoing it would break the invariant checks, or lose an object or
// change that its simulated sender never sends again.
func isLastingWrite(e apiserver.Exchange) bool {
	return e.Committed() && (work(e.Request) || slices.Contains([]string{"tasks", "serviceaccounts", "resolutionrequests"}, e.Resource))
}

// partition disconnects a random controller process from the API server.
func (e episode) partition() (heal func()) {
	p := e.anyProcess(e.name)
	if p == nil {
		return nil
	}
	p.link.Partition()
	return p.link.Heal
}

// stallNetwork delays all data between a random controller process and the API server.
func (e episode) stallNetwork() (resume func()) {
	p := e.anyProcess(e.name)
	if p == nil {
		return nil
	}
	p.link.Stall()
	return p.link.Resume
}

// causeConflicts simulates another API client that annotates a run every 50 ms.
func (e episode) causeConflicts() (end func()) {
	stopCounting := e.counts(func(x apiserver.Exchange) bool {
		return isController(x.Actor) && x.Resource == "taskruns" && x.Code == 409 && x.Fault == ""
	})
	over := false
	var write func(n int)
	write = func(n int) {
		if !over {
			_, _ = e.Server.Actor(foreignWriter).Patch("taskruns", "", e.trigger.Key, fmt.Sprintf(`{"metadata":{"annotations":{"foreign":"%d"}}}`, n))
			e.Agenda.After(e.Plan.Seed.Between(45*time.Millisecond, 55*time.Millisecond, "foreign", e.name, fmt.Sprint(n)), func() { write(n + 1) })
		}
	}
	write(1)
	return both(stopCounting, func() { over = true })
}

// removeTasks removes the Task CRD and with it all Tasks. When the disruption ends, it restores the CRD and the Tasks.
func (e episode) removeTasks() (restore func()) {
	tasks := e.Server.Objects("tasks")
	e.record((*Facts).withoutTask)
	e.Server.RemoveCRD("tasks")
	over := e.listen(func(apiserver.Exchange) { e.facts.withoutTask() })
	return func() {
		e.Server.RestoreCRD("tasks")
		for _, t := range tasks {
			_, _ = e.user.Create("tasks", buildTask(t.GetNamespace(), 1))
		}
		over()
	}
}

// stealLease gives the leader Lease to a fake holder. The argument clock is how far that holder's clock is ahead of the true time.
func stealLease(clock time.Duration) func(episode) func() {
	return func(e episode) func() {
		now := time.Now().Add(clock).UTC().Format(metav1.RFC3339Micro)
		patch := fmt.Sprintf(`{"spec":{"holderIdentity":"a-thief","renewTime":%q,"acquireTime":%q}}`, now, now)
		_, _ = e.user.Patch("leases", "", keyOf(namespace, leaseName), patch)
		return nil
	}
}

// skewServerClock gives new objects a wrong creationTimestamp.
func skewServerClock(ahead time.Duration) func(episode) func() {
	return func(e episode) func() {
		e.Server.SetClock(ahead)
		return both(e.counts(func(x apiserver.Exchange) bool { return runCreated(x) || podCreated(x) }), func() { e.Server.SetClock(0) })
	}
}

func both(a, b func()) func() { return func() { a(); b() } }

// disrupt schedules random disruptions throughout the fault injection period.
func (w *World) disrupt() {
	for _, d := range disruptions() {
		for at := disruptionInterval / 2; at < w.workload.Duration; at += disruptionInterval {
			name := fmt.Sprintf("at about %s", at)
			start := func(trigger apiserver.Exchange) { w.startDisruption(d, name, trigger) }
			w.Agenda.After(at+w.Plan.Seed.Between(0, disruptionInterval, d.kind, "begins", name), func() {
				switch {
				case !w.draws.happens(d.kind, d.chance, name):
				case d.trigger == nil:
					start(apiserver.Exchange{})
				default:
					w.afterNext(d.trigger, w.Plan.Seed.Between(0, max(d.delay, time.Nanosecond), d.kind, "after", name), start)
				}
			})
		}
	}
}

// startDisruption starts a disruption, unless it would outlast the fault injection period.
func (w *World) startDisruption(d disruption, name string, trigger apiserver.Exchange) {
	length := w.Plan.Seed.Between(d.low, d.high, d.kind, "lasts", name)
	if w.now()+length > w.workload.Duration {
		return
	}
	w.notef("⚡ %s, for %s", d.kind, length.Round(time.Millisecond))
	if d.counted {
		w.countFault(d.kind)
	}
	if end := d.begin(episode{w, d.kind, d.kind + name, trigger}); end != nil {
		w.Agenda.After(length, func() {
			w.notef("⚡ %s: over", d.kind)
			end()
		})
	}
}
