package simulation

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

// A fixture tests one invariant: it makes scripted calls to a fake API server and collects the violations that the invariant reports.
type fixture struct {
	*testing.T

	server       *apiserver.Server
	facts        *Facts
	check        Check
	found        []string
	dropResponse bool              // the client does not receive the response
	sent         time.Duration     // how long ago the request was sent
	later        time.Duration     // offset added to the timestamp of each API call
	rerun        *apiserver.Object // if set, this PipelineRun owns the child runs that the fixture creates
}

const leader = "millrace-0.1"

func newFixture(t *testing.T, id string) *fixture {
	t.Helper()
	now := time.Now()
	w := &World{begun: now, setting: Config{RenewDeadline: 30 * time.Second, RetryPeriod: 7 * time.Second}}
	l := &fixture{T: t, facts: newFacts(w)}
	l.facts.FaultsEnd = now
	for _, i := range Invariants() {
		if i.ID == id {
			l.check = i.New(l.facts, func(format string, _ ...any) { l.found = append(l.found, format) })
		}
	}
	l.server = apiserver.New(apiserver.Config{OnExchange: func(e apiserver.Exchange) {
		e.Lost, e.Sent, e.At = e.Lost || l.dropResponse, e.Sent.Add(l.later-l.sent), e.At.Add(l.later)
		l.facts.see(e)
		if l.check.OnExchange != nil {
			l.check.OnExchange(e)
		}
	}})
	lease := &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: leaseName}}
	holder := "millrace-0"
	lease.Spec.HolderIdentity = &holder
	l.must(l.server.Actor(leader).Create("leases", lease))
	return l
}

func (l *fixture) must(o *apiserver.Object, err error) *apiserver.Object {
	l.Helper()
	if err != nil {
		l.Fatal(err)
	}
	return o
}

var (
	aRun = types.NamespacedName{Namespace: "blue", Name: "a"}
	aPod = types.NamespacedName{Namespace: "blue", Name: "a-pod"}
)

// run creates the TaskRun "a" as a user.
func (l *fixture) run() *apiserver.Object {
	l.Helper()
	run := &crds.TaskRun{ObjectMeta: metav1.ObjectMeta{Namespace: "blue", Name: "a", Annotations: Expect{Reason: succeeded, Work: time.Second}.annotation()}}
	run.Spec.Retries = 1
	run.Spec.Workspaces = []crds.WorkspaceBinding{{Name: "source", VolumeClaimTemplate: &corev1.PersistentVolumeClaim{}}}
	return l.must(l.server.Actor("user").Create("taskruns", run))
}

// looksForMissingTask edits a run of the given age 40 times. After each edit, the leader looks for a missing Task.
func (l *fixture) looksForMissingTask(age time.Duration, lookupsPerEdit int) {
	l.Helper()
	l.run()
	l.later = age
	for i := range 40 {
		l.must(l.server.Actor("user").Patch("taskruns", "", aRun, fmt.Sprintf(`{"metadata":{"annotations":{"edit":"%d"}}}`, i)))
		for range lookupsPerEdit {
			lookup := apiserver.Request{Actor: leader, Verb: "get", Resource: "tasks", Key: aRun}
			l.check.OnExchange(apiserver.Exchange{Request: lookup, At: time.Now().Add(age), Code: 404})
		}
	}
}

// pod creates a pod for a run, acting as the leading controller replica.
func (l *fixture) pod(name string, of *apiserver.Object) {
	l.Helper()
	l.must(l.server.Actor(leader).Create("pods", podFor(name, of)))
}

// retriesDeletedPod creates the pod of a retry while the first attempt's pod, which has the given phase, is still terminating.
func (l *fixture) retriesDeletedPod(phase string) {
	l.Helper()
	run := l.run()
	pod := podFor("a-pod", run)
	pod.Spec.NodeName = "node-1"
	l.must(l.server.Actor(leader).Create("pods", pod))
	l.must(l.server.Actor(leader).Delete("pods", aPod, metav1.DeleteOptions{}))
	l.must(l.server.Actor("kubelet").Patch("pods", "status", aPod, `{"status":{"phase":"`+phase+`"}}`))
	l.pod("a-pod-retry1", run)
}

// recreateShownPod creates a pod again after a watch event has shown its start, with a request that was sent a while ago.
func (l *fixture) recreateShownPod(sent time.Duration) {
	l.Helper()
	run := l.run()
	l.pod("a-pod", run)
	const started = `{"status":{"containerStatuses":[{"name":"step-only","state":{"running":{}}}]}}`
	pod := l.must(l.server.Actor("kubelet").Patch("pods", "status", aPod, started))
	l.check.OnEvent(apiserver.Event{Watch: apiserver.Request{Actor: leader, Resource: "pods"}, Object: pod})
	l.gone(aPod)
	l.sent = sent
	l.pod("a-pod", run)
}

// podWith creates a pod that mounts the given PVC.
func (l *fixture) podWith(claim string, of *apiserver.Object) {
	l.Helper()
	pod := podFor("a-pod", of)
	pod.Spec.Volumes = []corev1.Volume{{VolumeSource: corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: claim}}}}
	l.must(l.server.Actor(leader).Create("pods", pod))
}

func podFor(name string, of *apiserver.Object) *corev1.Pod {
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "blue", Name: name, OwnerReferences: controlledBy(of)}}
	pod.Spec.Containers = []corev1.Container{{Name: "step-only"}}
	return pod
}

func controlledBy(run *apiserver.Object) []metav1.OwnerReference {
	yes := true
	return []metav1.OwnerReference{{APIVersion: "tekton.dev/v1", Kind: "TaskRun", Name: "a", UID: run.GetUID(), Controller: &yes}}
}

// claim creates a PVC for a run, acting as the leading controller replica.
func (l *fixture) claim(name string, of *apiserver.Object) {
	l.Helper()
	l.must(l.server.Actor(leader).Create("persistentvolumeclaims", &corev1.PersistentVolumeClaim{
		ObjectMeta: metav1.ObjectMeta{Namespace: "blue", Name: name, OwnerReferences: controlledBy(of)},
	}))
}

// recreatePVC deletes and recreates a run's PVC after a first attempt with the given pod phase and step state.
func (l *fixture) recreatePVC(phase, step string) {
	l.Helper()
	run := l.run()
	l.claim("pvc-1", run)
	l.podWith("pvc-1", run)
	l.must(l.server.Actor("kubelet").Patch("pods", "status", aPod,
		`{"status":{"phase":"`+phase+`","containerStatuses":[{"name":"step-only","state":{`+step+`}}]}}`))
	l.status(`{"retriesStatus":[{"podName":"a-pod","steps":[{"name":"only","container":"step-only",` + step + `}]}]}`)
	l.gone(aPod)
	l.must(l.server.Actor("user").Delete("persistentvolumeclaims", types.NamespacedName{Namespace: "blue", Name: "pvc-1"}, metav1.DeleteOptions{}))
	l.claim("pvc-1", run)
}

// leaderDeletesPod deletes a pod whose first step is in the given state, and then sets the run's status.
func (l *fixture) leaderDeletesPod(state, status string) {
	l.Helper()
	l.pod("a-pod", l.run())
	l.must(l.server.Actor("kubelet").Patch("pods", "status", aPod,
		`{"status":{"containerStatuses":[{"name":"step-only","state":{"`+state+`":{"startedAt":"2026-01-01T00:00:05Z"}}}]}}`))
	l.must(l.server.Actor(leader).Delete("pods", aPod, metav1.DeleteOptions{}))
	l.status(status)
}

func ends(reason string) string {
	return `{"podName":"a-pod","conditions":[{"type":"Succeeded","status":"False","reason":"` + reason + `"}]}`
}

// status patches the run's status as the leader, with a resourceVersion precondition.
func (l *fixture) status(change string) {
	l.Helper()
	o, _ := l.server.Object("taskruns", aRun)
	l.must(l.server.Actor(leader).Patch("taskruns", "status", aRun, `{"metadata":{"resourceVersion":"`+o.GetResourceVersion()+`"},"status":`+change+`}`))
}

func (l *fixture) succeeds() {
	l.Helper()
	l.status(`{"startTime":"2026-01-01T00:00:00Z","completionTime":"2026-01-01T00:00:09Z","conditions":[{"type":"Succeeded",` +
		`"status":"True","reason":"Succeeded"}]}`)
}

// A tracePair holds two similar sequences of API calls: one satisfies an invariant and the other violates it.
type tracePair struct{ valid, violating func(*fixture) }

// taskRunTraces holds valid and violating sequences of API calls for TaskRuns, by invariant ID.
var taskRunTraces = map[string][]tracePair{
	"I1b": {{
		func(l *fixture) { l.retriesDeletedPod("Failed") },
		func(l *fixture) { l.retriesDeletedPod("Running") },
	}},
	"I1": {{
		func(l *fixture) { l.pod("a-pod", l.run()) },
		func(l *fixture) { run := l.run(); l.pod("a-pod", run); l.pod("a-pod-again", run) },
	}, {
		// A retry may get a pod once the previous pod has been asked to stop.
		func(l *fixture) {
			run := l.run()
			l.pod("a-pod", run)
			l.must(l.server.Actor(leader).Patch("pods", "", aPod, `{"spec":{"activeDeadlineSeconds":1}}`))
			l.status(secondAttempt)
			l.pod("a-pod-retry1", run)
		},
		func(l *fixture) {
			run := l.run()
			l.pod("a-pod", run)
			l.status(secondAttempt)
			l.pod("a-pod-retry1", run)
		},
	}},
	"I2": {{
		func(l *fixture) { l.run(); l.succeeds() },
		func(l *fixture) { l.run() },
	}},
	"I3": {{
		func(l *fixture) { run := l.run(); l.pod("a-pod", run); l.gone(aPod); l.pod("a-pod", run) },
		func(l *fixture) {
			run := l.run()
			l.pod("a-pod", run)
			l.must(l.server.Actor("kubelet").Patch("pods", "status", aPod, `{"status":{"containerStatuses":[{"name":"step-only","state":{"running":{}}}]}}`))
			l.status(`{"podName":"a-pod","steps":[{"name":"only","container":"step-only","running":{"startedAt":"2026-01-01T00:00:00Z"}}]}`)
			l.gone(aPod)
			l.pod("a-pod", run)
		},
	}, {
		func(l *fixture) { l.recreateShownPod(time.Hour) },
		func(l *fixture) { l.recreateShownPod(0) },
	}, {
		func(l *fixture) { run := l.run(); l.status(secondAttempt); l.pod("a-pod-retry1", run) },
		func(l *fixture) { run := l.run(); l.pod("a-pod-retry1", run) },
	}, {
		func(l *fixture) { run := l.run(); l.claim("pvc-1", run); l.podWith("pvc-1", run) },
		func(l *fixture) { l.podWith("pvc-1", l.run()) },
	}, {
		// A PVC may be recreated as long as no step of any attempt has started.
		func(l *fixture) { l.recreatePVC("Pending", `"waiting":{}`) },
		func(l *fixture) {
			l.recreatePVC("Failed", `"terminated":{"exitCode":1,"startedAt":"2026-01-01T00:00:00Z"}`)
		},
	}, {
		func(l *fixture) { l.claim("pvc-1", l.run()) },
		func(l *fixture) { run := l.run(); l.claim("pvc-1", run); l.claim("pvc-2", run) },
	}},
	"I4": {{
		func(l *fixture) {
			l.run()
			l.status(`{"startTime":"2026-01-01T00:00:00Z"}`)
			l.succeeds()
		},
		func(l *fixture) {
			l.run()
			l.status(`{"startTime":"2026-01-01T00:00:07Z"}`)
			l.succeeds()
		},
	}, {
		func(l *fixture) { l.run(); l.status(firstAttempt); l.status(secondAttempt); l.succeeds() },
		func(l *fixture) {
			l.run()
			l.status(firstAttempt)
			l.status(secondAttempt)
			l.status(`{"retriesStatus":null}`)
		},
	}, {
		func(l *fixture) { l.run(); l.status(firstAttempt); l.status(secondAttempt) },
		// A terminated step's exit code must not change when its attempt moves to retriesStatus.
		func(l *fixture) {
			l.run()
			l.status(firstAttempt)
			l.status(strings.Replace(secondAttempt, `"exitCode":1`, `"exitCode":2`, 1))
		},
	}, {
		func(l *fixture) { l.run(); l.status(secondAttempt) },
		func(l *fixture) { l.run(); l.status(secondAttempt); l.status(thirdAttempt) }, // a third attempt exceeds spec.retries, which is 1
	}, {
		func(l *fixture) { l.run(); l.status(`{"taskSpec":{"steps":[{"image":"a"}]}}`); l.succeeds() },
		func(l *fixture) {
			l.run()
			l.status(`{"taskSpec":{"steps":[{"image":"a"}]}}`)
			l.status(`{"taskSpec":{"steps":[{"image":"b"}]}}`)
		},
	}},
	"I5": {{
		func(l *fixture) { l.run(); l.succeeds() },
		func(l *fixture) { l.run(); l.succeeds(); l.status(`{"podName":"another"}`) },
	}, {
		func(l *fixture) { run := l.run(); l.claim("pvc-1", run); l.pod("a-pod", run); l.succeeds() },
		func(l *fixture) { run := l.run(); l.succeeds(); l.claim("pvc-1", run) },
	}, {
		func(l *fixture) { l.pod("a-pod", l.run()); l.succeeds() },
		func(l *fixture) { run := l.run(); l.succeeds(); l.pod("a-pod", run) },
	}},
	"I6": {{
		func(l *fixture) { l.run(); l.succeeds(); l.facts.QuietStart = time.Now() },
		func(l *fixture) { l.run(); l.facts.QuietStart = time.Now(); l.succeeds() },
	}},
	"I7": {{
		func(l *fixture) { l.scraped("informer_store_objects{resource=\"pods\",tier=\"plain\"} 2\n") },
		func(l *fixture) { l.scraped("informer_store_objects{resource=\"pods\",tier=\"plain\"} 3\n") },
	}},
	"I8": {{
		func(l *fixture) { l.run(); l.succeeds() },
		func(l *fixture) {
			l.run()
			l.must(l.server.Actor(leader).Patch("taskruns", "status", aRun, `{"status":{"podName":"a-pod"}}`))
		},
	}},
	"I9": {{
		func(l *fixture) { l.facts.Shutdowns = []Shutdown{{Actor: leader, Took: time.Second}} },
		func(l *fixture) { l.facts.Leaks = "goroutine 7 [select]" },
	}},
	"I10": {{
		func(l *fixture) { l.run(); l.scraped("workqueue_depth{name=\"taskrun\"} 1\n") },
		func(l *fixture) { l.run(); l.scraped("workqueue_depth{name=\"taskrun\"} 2\n") },
	}},
	"I13": {{
		func(l *fixture) { l.granted("create", "pods"); l.pod("a-pod", l.run()) },
		func(l *fixture) { l.granted("create", "persistentvolumeclaims"); l.pod("a-pod", l.run()) },
	}},
	"fault 5": {{
		func(l *fixture) { l.silence(91 * time.Second) },
		func(l *fixture) { l.silence(2 * time.Minute) },
	}},
	"fault 17": {{
		func(l *fixture) { l.run(); l.refusedPod(quotaExceeded()); l.pod("a-pod", l.stored()); l.succeeds() },
		func(l *fixture) {
			l.run()
			l.refusedPod(quotaExceeded())
			l.creationFails(quotaExceeded().Error())
		},
	}, {
		func(l *fixture) { l.run(); l.refusedPod(limitRange()); l.creationFails(limitRange().Error()) },
		func(l *fixture) { l.run(); l.refusedPod(limitRange()); l.creationFails("forbidden") },
	}, {
		func(l *fixture) { l.run(); l.refusedPod(webhookDenied()); l.creationFails(webhookDenied().Error()) },
		func(l *fixture) {
			l.run()
			l.refusedPod(webhookUnavailable())
			l.creationFails(webhookUnavailable().Error())
		},
	}},
	"I11": {{
		func(l *fixture) { l.rejectedWatches(20) },
		func(l *fixture) { l.rejectedWatches(40) },
	}},
	"I12": {{
		func(l *fixture) { _, _ = l.facts.logs.Write([]byte("all is well")) },
		func(l *fixture) { _, _ = l.facts.logs.Write([]byte("the token is " + canary)) },
	}},
	"I4b": {{
		func(l *fixture) { l.run(); l.status(runningSince("01")); l.status(runningSince("01")) },
		func(l *fixture) { l.run(); l.status(runningSince("01")); l.status(runningSince("02")) },
	}, {
		func(l *fixture) {
			l.run()
			l.status(`{"results":[{"name":"x","value":"1"}],"completionTime":"2026-01-01T00:00:09Z",` +
				`"conditions":[{"type":"Succeeded","status":"True","reason":"Succeeded"}]}`)
		},
		func(l *fixture) { l.run(); l.status(`{"results":[{"name":"x","value":"1"}]}`) },
	}},
	"I5b": {{
		func(l *fixture) {
			l.pod("a-pod", l.run())
			l.must(l.server.Actor("kubelet").Patch("pods", "status", aPod, `{"status":{"phase":"Succeeded"}}`))
			l.succeeds()
		},
		func(l *fixture) { l.pod("a-pod", l.run()); l.succeeds() },
	}},
	"I5c": {{
		func(l *fixture) { l.leaderDeletesPod("running", ends(cancelled)) },
		func(l *fixture) { l.leaderDeletesPod("running", ends(failed)) },
	}, {
		func(l *fixture) { l.leaderDeletesPod("waiting", ends(failed)) },
		func(l *fixture) { l.leaderDeletesPod("terminated", ends(failed)) },
	}, {
		func(l *fixture) { l.leaderDeletesPod("running", `{"retriesStatus":[`+ends(timedOut)+`]}`) },
		func(l *fixture) {
			l.leaderDeletesPod("running", `{"podName":"a-pod-retry1","retriesStatus":[{"podName":"a-pod"}]}`)
		},
	}},
	"I6b": {{
		func(l *fixture) { l.run(); l.reconciled(20) },
		func(l *fixture) { l.run(); l.reconciled(21) },
	}, {
		func(l *fixture) { run := l.run(); l.pod("a-pod", run); l.pod("a-pod-retry1", run); l.reconciled(40) },
		func(l *fixture) { run := l.run(); l.pod("a-pod", run); l.pod("a-pod-retry1", run); l.reconciled(41) },
	}},
	"I9b": {{
		func(l *fixture) {
			l.lists()
			l.facts.Exits = []UnexpectedExit{{Actor: leader, At: time.Now().Add(time.Minute)}}
		},
		func(l *fixture) { l.lists(); l.facts.Exits = []UnexpectedExit{{Actor: leader, At: time.Now()}} },
	}, {
		func(l *fixture) { l.exitsAfterAStall(0) },
		func(l *fixture) { l.exitsAfterAStall(time.Second) },
	}},
	"I11b": {{
		func(l *fixture) { l.refusedWrites(20) },
		func(l *fixture) { l.refusedWrites(40) },
	}, {
		func(l *fixture) { l.looksForMissingTask(0, 1) },
		func(l *fixture) { l.looksForMissingTask(0, 2) },
	}, {
		func(l *fixture) { l.looksForMissingTask(2*time.Second, 1) },
		func(l *fixture) { l.looksForMissingTask(4*time.Second, 1) },
	}},
	"I16": {{
		func(l *fixture) { l.run(); l.succeeds() },
		func(l *fixture) {
			l.run()
			l.status(`{"completionTime":"2026-01-01T00:00:09Z","conditions":[{"type":"Succeeded","status":"False","reason":"StepFailed"}]}`)
		},
	}, {
		func(l *fixture) { l.run(); l.succeeds() },
		func(l *fixture) { l.run(); l.status(secondAttempt); l.succeeds() }, // a violation, because no fault explains the retry
	}, {
		// A fault affected the pod of a deleted run. A new run with the same name needs the same pod name, so the new run is allowed to fail.
		func(l *fixture) {
			l.recreateAndFail(func(first, _ types.UID) { l.facts.disturbNext(aRun, first, "pod loses its owner") })
		},
		func(l *fixture) {
			l.recreateAndFail(func(_, now types.UID) { l.facts.disturbNext(aRun, now, "pod loses its owner") })
		},
	}},
}

// recreateAndFail deletes and recreates the run, passes the old and new UIDs to the callback, and then fails the new run.
func (l *fixture) recreateAndFail(then func(first, now types.UID)) {
	l.Helper()
	first := l.run()
	l.must(l.server.Actor("user").Delete("taskruns", aRun, metav1.DeleteOptions{}))
	then(first.GetUID(), l.run().GetUID())
	l.status(`{"completionTime":"2026-01-01T00:00:09Z","conditions":[{"type":"Succeeded","status":"False","reason":"PodCreationFailed"}]}`)
}

// Status patches for the successive attempts of a retried run.
const (
	firstAttempt = `{"startTime":"2026-01-01T00:00:00Z","steps":[{"container":"step-only","terminated":{"exitCode":1}}],` +
		`"conditions":[{"type":"Succeeded","status":"Unknown","reason":"Running"}]}`
	anAttempt = `{"startTime":"2026-01-01T00:00:00Z","completionTime":"2026-01-01T00:00:00Z",` +
		`"steps":[{"container":"step-only","terminated":{"exitCode":1}}],"conditions":[{"type":"Succeeded","status":"False","reason":"StepFailed"}]}`
	secondAttempt = `{"startTime":null,"steps":null,"retriesStatus":[` + anAttempt + `],"conditions":[{"type":"Succeeded",` +
		`"status":"Unknown","reason":"ToBeRetried"}]}`
	thirdAttempt = `{"startTime":null,"steps":null,"retriesStatus":[` + anAttempt + `,` + anAttempt + `],"conditions":[{"type":"Succeeded",` +
		`"status":"Unknown","reason":"ToBeRetried"}]}`
)

func (l *fixture) gone(pod types.NamespacedName) {
	l.Helper()
	l.must(l.server.Actor("user").Delete("pods", pod, metav1.DeleteOptions{}))
}

func (l *fixture) scraped(metrics string) {
	l.facts.ObjectCounts = map[string]int{"taskruns": len(l.server.Objects("taskruns"))}
	if strings.Contains(metrics, "pods") {
		l.facts.ObjectCounts = map[string]int{"pods": 2}
		metrics += "informer_queued_items{resource=\"pods\"} 0\ninformer_store_resource_version{resource=\"pods\"} 9\n"
	}
	l.facts.Metrics = map[string]string{"millrace-0": metrics + "workqueue_depth{name=\"taskrun\"} 0\n"}
}

// granted gives the controller a single RBAC permission.
func (l *fixture) granted(verb, resource string) {
	l.facts.Grants = []Grant{{Verb: verb, Resource: resource}}
}

func (l *fixture) silence(lasts time.Duration) {
	l.facts.SilentWatches = []SilentWatch{{From: l.facts.Start, To: l.facts.Start.Add(lasts)}}
}

func (l *fixture) creationFails(why string) {
	l.Helper()
	l.status(`{"conditions":[{"type":"Succeeded","status":"False","reason":"PodCreationFailed","message":` + text("failed to create a pod: "+why) + `}]}`)
}

func (l *fixture) refusedPod(err error) {
	l.check.OnExchange(apiserver.Exchange{Request: apiserver.Request{Actor: leader, Verb: "create", Resource: "pods", Key: aPod},
		Code: 403, Message: err.Error()})
}

func (l *fixture) stored() *apiserver.Object {
	o, _ := l.server.Object("taskruns", aRun)
	return o
}

// rejectedWatches simulates n rejected watch requests within 30 s.
func (l *fixture) rejectedWatches(n int) {
	for i := range n {
		at := l.facts.Start.Add(time.Duration(i) * 29 * time.Second / time.Duration(n))
		l.check.OnExchange(apiserver.Exchange{Request: apiserver.Request{Actor: leader, Verb: "watch", Resource: "pods"}, At: at, Code: 503})
	}
}

func TestEachInvariantPassesOnCorrectAPICallsAndFailsOnIncorrectOnes(t *testing.T) {
	mutations, err := os.ReadFile("mutation/testdata/caught.golden") // some invariants are tested by mutating the controller
	if err != nil {
		t.Fatal(err)
	}
	for _, i := range Invariants() {
		cases := slices.Concat(taskRunTraces[i.ID], pipelineTraces[i.ID], prestartTraces[i.ID], controlTraces[i.ID], groupTraces[i.ID])
		if len(taskRunTraces[i.ID])+len(prestartTraces[i.ID])+len(controlTraces[i.ID]) == 0 && !strings.Contains(string(mutations), "| "+i.ID+"\n") {
			t.Errorf("no trace or mutation violates %s (%s)", i.ID, i.Description)
		}
		for n, tc := range cases {
			for _, violation := range []bool{false, true} {
				l := newFixture(t, i.ID)
				if violation {
					tc.violating(l)
				} else {
					tc.valid(l)
				}
				if l.check.OnEnd != nil {
					l.check.OnEnd()
				}
				if caught := len(l.found) > 0; caught != violation {
					t.Errorf("%s (%s), trace pair %d: want a violation: %t, got %q", i.ID, i.Description, n, violation, l.found)
				}
			}
		}
	}
}

func TestInvariantDetectsWriteByReplicaThatLostTheLeaderLease(t *testing.T) {
	l := newFixture(t, "I8")
	l.run()
	thief := "millrace-1"
	lease := types.NamespacedName{Namespace: namespace, Name: leaseName}
	l.must(apiserver.Change(l.server.Actor("millrace-1.1"), "leases", "", lease, func(x *coordinationv1.Lease) { x.Spec.HolderIdentity = &thief }))
	o, _ := l.server.Object("taskruns", aRun)
	late := apiserver.Exchange{
		Request: apiserver.Request{Actor: leader, Verb: "patch", Resource: "taskruns", Subresource: "status", Key: aRun},
		Sent:    time.Now().Add(40 * time.Second), At: time.Now().Add(40 * time.Second), Code: 200,
		ResourceVersion: "1", UID: o.GetUID(), Before: o,
		After: l.must(l.server.Actor("user").Patch("taskruns", "", aRun, `{"metadata":{"labels":{"x":"y"}}}`)),
	}
	l.check.OnExchange(late)
	if len(l.found) != 2 { // two violations: the writer's Lease had expired, and another replica held it
		t.Errorf("got violations %q, want 2", l.found)
	}
}
