package simulation

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/test/simulation/apiserver"
)

// A disruption is a fault that lasts for some time. To add one, add an entry to disruptions. A disruption that affects
// only active runs waits for a trigger, such as the creation of a run.
type disruption struct {
	kind      string
	chance    float64       // probability per disruptionInterval
	low, high time.Duration // range of its duration
	// trigger, if set, selects an API call. The disruption starts within delay after that call.
	trigger func(apiserver.Exchange) bool
	delay   time.Duration
	// begin starts the disruption and returns a function that ends the disruption, or nil. If the counted field is true, the fault statistics count
	// the disruption once. Otherwise they count each affected request.
	begin   func(w *World, name string, trigger apiserver.Exchange) (end func())
	counted bool
}

// disruptionInterval is how often the simulation randomly decides whether to start each disruption.
const disruptionInterval = 5 * time.Minute

func runCreated(e apiserver.Exchange) bool {
	return e.Verb == "create" && e.Resource == "taskruns" && e.Committed()
}

func podCreated(e apiserver.Exchange) bool {
	return e.Verb == "create" && e.Resource == "pods" && e.Committed()
}

func pvcCreated(e apiserver.Exchange) bool {
	return e.Verb == "create" && e.Resource == "persistentvolumeclaims" && e.Committed() && isController(e.Actor)
}

func runCancelled(e apiserver.Exchange) bool {
	return e.Verb == "patch" && e.Resource == "taskruns" && e.Committed() && e.Actor == "user"
}

func disruptions() []disruption {
	all := []disruption{
		{kind: "API server restarts", chance: 0.07, low: time.Second, high: time.Minute, counted: true,
			begin: func(w *World, _ string, _ apiserver.Exchange) func() {
				return w.takeDown()
			}},
		{kind: "etcd restarts", chance: 0.05, low: time.Second, high: 90 * time.Second, begin: func(w *World, _ string, _ apiserver.Exchange) func() {
			return w.forbid("etcd restarts", all, apiserver.Verdict{Reject: statusError(500, "", "etcdserver: no leader")})
		}},
		{kind: "compaction", chance: 0.1, low: time.Second, high: 2 * time.Second, counted: true, begin: func(w *World, _ string, _ apiserver.Exchange) func() {
			w.Server.Compact()
			w.Server.EndWatches(apiserver.Reset)
			return nil
		}},
		{kind: "compaction while disconnected", chance: 0.06, low: 2 * time.Second, high: 30 * time.Second,
			trigger: podCreated, delay: time.Second, counted: true, begin: func(w *World, _ string, _ apiserver.Exchange) func() {
				return both(w.Server.Compact, w.takeDown())
			}},
		{kind: "restore of a backup", chance: 0.08, low: 5 * time.Second, high: 60 * time.Second, begin: func(w *World, _ string, _ apiserver.Exchange) func() {
			backup := w.Server.Backup()
			w.watchForWork()
			const bump = 1_000_000 // without a revision bump, clients cannot detect the restore
			return func() {
				if !w.worked() { // skip the restore if it would roll back runs, pods or Tasks
					w.Server.Restore(backup, bump)
					w.countFault("restore of a backup")
					w.notef("the store is restored from a backup at version %d", w.Server.Version())
				}
			}
		}},
		{kind: "partition", chance: 0.05, low: 20 * time.Second, high: 10 * time.Minute, counted: true,
			begin: func(w *World, name string, _ apiserver.Exchange) func() {
				return w.disruptLink(name, (*apiserver.Link).Partition, (*apiserver.Link).Heal)
			}},
		{kind: "network stands still", chance: 0.05, low: 20 * time.Second, high: 10 * time.Minute, counted: true,
			begin: func(w *World, name string, _ apiserver.Exchange) func() {
				from := time.Now()
				return w.disruptLink(name, (*apiserver.Link).Stall, func(link *apiserver.Link) {
					w.mu.Lock()
					w.facts.Stalls = append(w.facts.Stalls, Outage{From: from, To: time.Now()})
					w.mu.Unlock()
					link.Resume()
				})
			}},
		{kind: "conflict storm", chance: 0.1, low: 2 * time.Second, high: 15 * time.Second, trigger: runCreated, delay: 20 * time.Millisecond,
			begin: func(w *World, name string, trigger apiserver.Exchange) func() {
				conflict := func(e apiserver.Exchange) bool {
					return isController(e.Actor) && e.Resource == "taskruns" && e.Code == 409 && e.Fault == ""
				}
				return both(w.counts("conflict storm", conflict), w.foreignWriter(name, trigger.Key))
			}},
		{kind: "token rotated", chance: 0.05, low: 5 * time.Second, high: 60 * time.Second, begin: func(w *World, _ string, _ apiserver.Exchange) func() {
			w.Server.EndWatches(apiserver.Close)
			return w.forbid("token rotated", all, apiserver.Verdict{Reject: statusError(401, metav1.StatusReasonUnauthorized, "Unauthorized")})
		}},
		{kind: "CRD of TaskRuns removed", chance: 0.04, low: 5 * time.Second, high: 60 * time.Second, counted: true,
			begin: func(w *World, _ string, _ apiserver.Exchange) func() {
				w.Server.RemoveCRD("taskruns")
				return func() { w.Server.RestoreCRD("taskruns") }
			}},
		{kind: "CRD of Tasks removed", chance: 0.04, low: 5 * time.Second, high: 60 * time.Second, counted: true, begin: removeTasks},
		{kind: "Lease stolen", chance: 0.05, low: time.Second, high: 2 * time.Second, counted: true, begin: stealLease(0)},
		{kind: "Lease stolen by one an hour ahead", chance: 0.05, low: time.Second, high: 2 * time.Second, counted: true, begin: stealLease(time.Hour)},
		{kind: "Lease stolen by one an hour behind", chance: 0.05, low: time.Second, high: 2 * time.Second, counted: true, begin: stealLease(-time.Hour)},
		{kind: "Lease cannot be renewed", chance: 0.06, low: 20 * time.Second, high: 60 * time.Second,
			begin: func(w *World, _ string, _ apiserver.Exchange) func() {
				renewal := func(r apiserver.Request) bool { return r.Resource == "leases" && r.Verb == "update" }
				return w.forbid("Lease cannot be renewed", renewal, apiserver.Verdict{Reject: statusError(503, "", "etcdserver: request timed out")})
			}},
		{kind: "server's clock an hour ahead", chance: 0.05, low: 10 * time.Second, high: 5 * time.Minute,
			begin: serverClock("server's clock an hour ahead", time.Hour)},
		{kind: "server's clock an hour behind", chance: 0.05, low: 10 * time.Second, high: 5 * time.Minute,
			begin: serverClock("server's clock an hour behind", -time.Hour)},
		{kind: "calls for one run hang", chance: 0.06, low: 10 * time.Minute, high: 11 * time.Minute, trigger: runCreated, delay: 2 * time.Second,
			begin: func(w *World, _ string, trigger apiserver.Exchange) func() {
				return w.forbid("calls for one run hang", requestsFor(trigger.Key), apiserver.Verdict{Lose: apiserver.BeforeActing, Hang: true})
			}},
		{kind: "killed at rest", chance: 0.06, low: time.Second, high: 2 * time.Second, counted: true,
			begin: func(w *World, name string, _ apiserver.Exchange) func() {
				if p := w.anyProcess(name); p != nil {
					w.kill(p)
				}
				return nil
			}},
	}
	all = append(all, revokedPermissions()...)
	all = append(all, podRejections()...)
	return append(all, metadataDamages()...)
}

// revokedPermissions returns disruptions that temporarily revoke an RBAC permission. Revocation does not affect open
// watches, so these disruptions close them.
func revokedPermissions() []disruption {
	taken := func(verb, resource string, trigger func(apiserver.Exchange) bool) disruption {
		kind := fmt.Sprintf("may not %s %s", verb, resource)
		return disruption{kind: kind, chance: 0.02, low: 30 * time.Second, high: 4 * time.Minute, trigger: trigger,
			begin: func(w *World, _ string, _ apiserver.Exchange) func() {
				if verb == "list" {
					w.Server.Compact()
				}
				if verb == "list" || verb == "watch" {
					w.Server.EndWatches(apiserver.Close)
				}
				return w.forbid(kind, func(r apiserver.Request) bool { return r.Verb == verb && r.Resource == resource },
					apiserver.Verdict{Reject: statusError(403, metav1.StatusReasonForbidden, fmt.Sprintf("User cannot %s resource %s", verb, resource))})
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
	lasts := func(kind string, with apiserver.Verdict) disruption {
		return disruption{kind: kind, chance: 0.03, low: 10 * time.Second, high: 3 * time.Minute, trigger: runCreated, delay: time.Millisecond,
			begin: func(w *World, _ string, _ apiserver.Exchange) func() {
				return w.forbid(kind, createsPod, with)
			}}
	}
	return []disruption{
		lasts("quota exceeded for a while", apiserver.Verdict{Reject: quotaExceeded()}),
		lasts("LimitRange for a while", apiserver.Verdict{Reject: limitRange()}),
		lasts("another webhook's No for a while", apiserver.Verdict{Reject: webhookDenied()}),
		lasts("another webhook is away for a while", apiserver.Verdict{Reject: webhookUnavailable()}),
		{kind: "namespace terminating", chance: 0.03, low: 10 * time.Second, high: 3 * time.Minute, trigger: runCreated, delay: time.Millisecond,
			begin: func(w *World, _ string, trigger apiserver.Exchange) func() {
				in := func(r apiserver.Request) bool { return r.Verb == "create" && r.Key.Namespace == trigger.Key.Namespace }
				return w.forbid("namespace terminating", in, apiserver.Verdict{Reject: namespaceTerminating(trigger.Key.Namespace)})
			}},
		{kind: "ServiceAccount removed", chance: 0.03, low: 10 * time.Second, high: 3 * time.Minute, trigger: runCreated, delay: time.Millisecond,
			begin: func(w *World, _ string, trigger apiserver.Exchange) func() {
				ns := trigger.Key.Namespace
				_, _ = w.Server.Actor("cluster").Delete("serviceaccounts", types.NamespacedName{Namespace: ns, Name: "default"}, metav1.DeleteOptions{})
				in := func(r apiserver.Request) bool { return createsPod(r) && r.Key.Namespace == ns }
				return both(w.forbid("ServiceAccount removed", in, apiserver.Verdict{Reject: noServiceAccount()}), func() { w.account(ns) })
			}},
	}
}

// unknownUID belongs to no object.
const unknownUID = "00000000-0000-4000-8000-ffffffffffff"

// metadataDamages returns disruptions in which another client damages labels or owner references.
func metadataDamages() []disruption {
	pod := func(kind string, damage func(*corev1.Pod)) disruption {
		return disruption{kind: kind, chance: 0.04, high: time.Nanosecond, trigger: podCreated, delay: 6 * time.Second,
			begin: func(w *World, _ string, trigger apiserver.Exchange) func() {
				w.damagePod(kind, trigger.Key, damage)
				return nil
			}}
	}
	claim := func(kind string, damage func(*corev1.PersistentVolumeClaim)) disruption {
		return disruption{kind: kind, chance: 0.13, high: time.Nanosecond, trigger: pvcCreated, delay: 6 * time.Second,
			begin: func(w *World, _ string, trigger apiserver.Exchange) func() {
				w.damageClaim(kind, trigger.Key, damage)
				return nil
			}}
	}
	return []disruption{
		claim("claim loses its owner", func(c *corev1.PersistentVolumeClaim) { c.OwnerReferences = nil }),
		claim(claimCollected, func(c *corev1.PersistentVolumeClaim) { c.OwnerReferences[0].UID = unknownUID }),
		pod("pod loses its label", func(p *corev1.Pod) { delete(p.Labels, "tekton.dev/taskRun") }),
		pod("pod gets the label of another run", func(p *corev1.Pod) { p.Labels["tekton.dev/taskRun"] = "another" }),
		pod("pod loses its owner", func(p *corev1.Pod) { p.OwnerReferences = nil }),
		pod("pod gets an owner that is not there", func(p *corev1.Pod) { p.OwnerReferences[0].UID = unknownUID }),
		{kind: "run loses its labels", chance: 0.05, high: time.Nanosecond, trigger: runCreated, delay: 6 * time.Second,
			begin: func(w *World, _ string, trigger apiserver.Exchange) func() {
				_, err := w.Server.Actor("foreign writer").Patch("taskruns", "", trigger.Key,
					`{"metadata":{"labels":null,"annotations":{"tekton.dev/taskRunUID":"another"}}}`)
				if err == nil {
					w.countFault("run loses its labels")
				}
				return nil
			}},
	}
}

func (w *World) damagePod(kind string, key types.NamespacedName, damage func(*corev1.Pod)) {
	o, ok := w.Server.Object("pods", key)
	if !ok || metav1.GetControllerOf(o) == nil || o.GetLabels()["tekton.dev/taskRun"] == "" {
		return
	}
	run := types.NamespacedName{Namespace: key.Namespace, Name: metav1.GetControllerOf(o).Name}
	w.mu.Lock()
	w.facts.disturbOwner(o, kind)
	w.facts.disturbNext(run, metav1.GetControllerOf(o).UID, kind)
	w.mu.Unlock()
	w.listen(func(e apiserver.Exchange) { // a later run with the same name needs this pod's name, so that run may fail too
		if runCreated(e) && e.Key == run {
			made := w.facts.Runs[e.After.GetUID()]
			made.Disturbances = append(made.Disturbances, kind)
		}
	})
	if _, err := apiserver.Change(w.Server.Actor("foreign writer"), "pods", "", key, damage); err == nil {
		w.countFault(kind)
	}
}

// claimCollected is the fault that makes the garbage collector delete a PVC.
const claimCollected = "claim gets an owner that is not there"

// damageClaim modifies a PVC that a run still owns. The run's outcome may change only if the PVC gets deleted as a result.
func (w *World) damageClaim(kind string, key types.NamespacedName, damage func(*corev1.PersistentVolumeClaim)) {
	o, ok := w.Server.Object("persistentvolumeclaims", key)
	if !ok || metav1.GetControllerOf(o) == nil {
		return
	}
	if kind == claimCollected {
		w.mu.Lock()
		w.facts.disturbOwner(o, kind)
		w.mu.Unlock()
	}
	if _, err := apiserver.Change(w.Server.Actor("foreign writer"), "persistentvolumeclaims", "", key, damage); err == nil {
		w.countFault(kind)
	}
}

// requestsFor matches the controller's requests for a run and its first pod.
func requestsFor(run types.NamespacedName) func(apiserver.Request) bool {
	return func(r apiserver.Request) bool {
		return isController(r.Actor) && r.Key.Namespace == run.Namespace && (r.Key.Name == run.Name || r.Key.Name == run.Name+"-pod")
	}
}

// stealLease gives the leader Lease to another holder, whose clock has the given offset.
func stealLease(clock time.Duration) func(*World, string, apiserver.Exchange) func() {
	return func(w *World, _ string, _ apiserver.Exchange) func() {
		key := types.NamespacedName{Namespace: namespace, Name: leaseName}
		now := time.Now().Add(clock).UTC().Format("2006-01-02T15:04:05.000000Z07:00")
		_, _ = w.user.Patch("leases", "", key, fmt.Sprintf(`{"spec":{"holderIdentity":"a-thief","renewTime":%q,"acquireTime":%q}}`, now, now))
		return nil
	}
}

// serverClock skews the API server's clock, so that new objects get a wrong creationTimestamp.
func serverClock(kind string, ahead time.Duration) func(*World, string, apiserver.Exchange) func() {
	return func(w *World, _ string, _ apiserver.Exchange) func() {
		w.Server.SetClock(ahead)
		made := func(e apiserver.Exchange) bool { return runCreated(e) || podCreated(e) }
		return both(w.counts(kind, made), func() { w.Server.SetClock(0) })
	}
}

// The names of the faults that skew a node's clock.
const (
	nodeAhead  = "node's clock an hour ahead"
	nodeBehind = "node's clock an hour behind"
)

// clockOf returns the clock offset of a pod's node.
func (w *World) clockOf(pod *corev1.Pod) time.Duration {
	name := pod.Namespace + "/" + pod.Name + " " + string(pod.UID)
	for _, off := range []struct {
		kind  string
		ahead time.Duration
	}{{nodeAhead, time.Hour}, {nodeBehind, -time.Hour}} {
		if w.draws.happens(off.kind, 0.03, name) {
			w.countFault(off.kind)
			return off.ahead
		}
	}
	return 0
}

// removeTasks removes the Task CRD and with it all Tasks. When the disruption ends, it restores the CRD and the Tasks.
func removeTasks(w *World, _ string, _ apiserver.Exchange) func() {
	tasks := w.Server.Objects("tasks")
	w.mu.Lock()
	w.facts.withoutTask()
	w.mu.Unlock()
	w.Server.RemoveCRD("tasks")
	over := w.listen(func(apiserver.Exchange) { w.facts.withoutTask() })
	return func() {
		w.Server.RestoreCRD("tasks")
		for _, t := range tasks {
			_, _ = w.user.Create("tasks", buildTask(t.GetNamespace(), 1))
		}
		over()
	}
}

func both(a, b func()) func() { return func() { a(); b() } }

// disruptLink disrupts the connection between a random controller process and the API server, and returns a function that repairs it.
func (w *World) disruptLink(name string, begin, end func(*apiserver.Link)) func() {
	link := w.anyLink(name)
	if link == nil {
		return nil
	}
	begin(link)
	return func() { end(link) }
}

// disrupt schedules the random disruptions of the fault injection period.
func (w *World) disrupt(until time.Duration) {
	for _, d := range disruptions() {
		for at := disruptionInterval / 2; at < until; at += disruptionInterval {
			name := fmt.Sprintf("at about %s", at)
			begin := at + w.Plan.Seed.Between(0, disruptionInterval, d.kind, "begins", name)
			w.Agenda.After(begin, func() {
				if !w.draws.happens(d.kind, d.chance, name) {
					return
				}
				if d.trigger == nil {
					w.startDisruption(d, name, until, apiserver.Exchange{})
					return
				}
				w.afterNext(d.trigger, w.Plan.Seed.Between(0, max(d.delay, time.Nanosecond), d.kind, "after", name),
					func(e apiserver.Exchange) { w.startDisruption(d, name, until, e) })
			})
		}
	}
}

// startDisruption starts a disruption, unless it would outlast the fault injection period.
func (w *World) startDisruption(d disruption, name string, until time.Duration, trigger apiserver.Exchange) {
	length := w.Plan.Seed.Between(d.low, d.high, d.kind, "lasts", name)
	if time.Since(w.begun)+length > until {
		return
	}
	w.notef("⚡ %s, for %s", d.kind, length.Round(time.Millisecond))
	if d.counted {
		w.countFault(d.kind)
	}
	if end := d.begin(w, d.kind+name, trigger); end != nil {
		w.Agenda.After(length, func() {
			w.notef("⚡ %s: over", d.kind)
			end()
		})
	}
}

// countFault counts a fault that took effect.
func (w *World) countFault(kind string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.facts.Faults[kind]++
}

// listen registers a callback for every API call and returns a function that removes it. The callback runs with w.mu held and must not call the
// server.
func (w *World) listen(to func(apiserver.Exchange)) (over func()) {
	l := &listener{to}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.listeners = append(w.listeners, l)
	return func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.removeListenerLocked(l)
	}
}

type listener struct{ notify func(apiserver.Exchange) }

// counts counts each matching API call as a fault of the given kind, until the returned function is called.
func (w *World) counts(kind string, of func(apiserver.Exchange) bool) (over func()) {
	return w.listen(func(e apiserver.Exchange) {
		if of(e) {
			w.facts.Faults[kind]++
		}
	})
}

// afterNext waits for the next matching API call, and then runs the callback once after the given delay.
func (w *World) afterNext(is func(apiserver.Exchange) bool, wait time.Duration, do func(apiserver.Exchange)) {
	l := &listener{}
	l.notify = func(e apiserver.Exchange) {
		if is(e) {
			w.removeListenerLocked(l)
			w.Agenda.After(wait, func() { do(e) })
		}
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.listeners = append(w.listeners, l)
}
