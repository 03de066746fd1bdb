package simulation

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

// Scenarios returns workloads that inject their own fixed faults and can add a check of their own. Tests run these as they are, whereas the
// workloads from [Workloads] are repeated with a controller crash at each API write.
func Scenarios() []Workload {
	return []Workload{
		refusal("quota", quotaExceeded(), time.Minute, waitsAndSaysWhy("exceeded quota")),
		refusal("LimitRange", limitRange(), 90*time.Second, failsAndSaysWhy("maximum cpu", time.Minute)),
		refusal("webhook", webhookDenied(), 90*time.Second, failsAndSaysWhy("denied the request", time.Minute)),
		refusal("webhook away", webhookUnavailable(), time.Minute, waitsAndSaysWhy("failed calling webhook")),
		// Reject the pod for only 45 s. The run would fail if its ServiceAccount were missing for a minute.
		refusal("ServiceAccount", noServiceAccount(), 45*time.Second, waitsAndSaysWhy("service account")),
		refusal("namespace", namespaceTerminating("blue"), time.Minute, failsAndSaysWhy("being terminated", 0)),
		quotaWait("pods", lasting(time.Second), 1),
		quotaWait("taskruns", oneTask(), 0),
		quotaWait("persistentvolumeclaims", oneTask().withSharedVolume(), 10), // one for each attempt, because PVCs are not cached
		{Name: FloodScenario, Duration: soon + 5*time.Second, Users: flood, brief: true, quick: true, check: namespacesAreFair},
		{Name: "refers to what is not there", Duration: time.Minute, Users: missingReferences},
		{Name: "retry after a rejected pod", Duration: 2 * time.Minute, Users: retriesRejectedPod},
		{Name: "settings go wrong", Duration: 6 * time.Minute, Users: settingBecomesInvalid, check: reportsInvalidSetting("1 minute", 0)},
		{Name: "settings make no sense at the start", Duration: 3 * time.Minute, Users: invalidSettingAtStartup, check: reportsInvalidSetting("soon", fixedAt)},
		{Name: hangs, Duration: 12 * time.Minute, Users: oneHangs, check: othersAreNotDelayed},
		{Name: "a child comes late", Duration: 2 * time.Minute, Users: childComesLate, check: lateChildIsStopped},
		{Name: "only a watch shows a child", Duration: 2 * time.Minute, Users: childSeenOnlyInWatch},
		{Name: LostChildHistory, Duration: 3 * time.Minute, Users: losesChildHistory, check: untracedChildIsExplained},
		{Name: InterruptedChildHistory, Duration: 3 * time.Minute, Users: interruptsChildHistory},
		{Name: PodsGoLate, Duration: 4 * time.Minute, Users: podsGoLate, PodFaults: podFault("a-pod", "deleted", 3*time.Second)},
		lostFiles(),
		lateReports(),
		{Name: MissedDeadline, Duration: 2 * time.Minute, Users: missesDeadline},
		{Name: LateQuota, Duration: 2 * time.Minute, Users: lateQuota},
		{Name: QueuedAcrossRestart, Duration: 2 * time.Minute, Users: queuedAcrossRestart, noWatchList: true},
		{Name: "the only replica loses its Lease", Duration: 5 * time.Minute, Users: onlyReplicaLosesLease, check: leaseIsRegained},
		{Name: "a leader returns with a stale cache", Replicas: 2, Duration: 7 * time.Minute, Users: leaderReturnsStale, check: leaseIsRegained},
		{Name: "a leader returns to a concurrency group", Replicas: 2, Duration: 8 * time.Minute, Users: leaderReturnsToGroup, check: leaseIsRegained},
		{Name: "a term without workers", Duration: 30 * time.Minute, Users: termWithoutWorkers, check: formerLeaderKeepsOneKey},
		{Name: stalls, Duration: stallsFor + time.Minute, Users: stallsPodHandlers, check: progressesWithoutPodEvents},
	}
}

// PodsGoLate names the scenario in which started pods are deleted while their runs cannot be written. With shards, that happens after the first
// replica has given part of its range to the others.
const PodsGoLate = "pods go after the shards have settled"

func podsGoLate(w *World) {
	const settled = 2 * time.Minute
	for _, ns := range []string{"amber", "blue", "cyan", "green", "lilac", "olive", "red", "white"} { // enough for every shard
		w.creates(settled, ns, "a", twoSteps)
	}
	updatesRun := func(r apiserver.Request) bool { return updates(r) && r.Resource == "taskruns" }
	w.rejects(settled+200*time.Millisecond, 15*time.Second, "503", updatesRun, shuttingDown())
}

// refusal returns a scenario with one run. The API server rejects that run's pod with err for the given duration (fault 17 in README.md).
func refusal(name string, err *apierrors.StatusError, lasts time.Duration, check func(checker)) Workload {
	return Workload{Name: "refused: " + name, Duration: 2 * time.Minute, check: check, Users: func(w *World) {
		w.creates(soon, "blue", "a", oneStep)
		w.rejects(0, soon+lasts, "refused", createsPod, err)
	}}
}

// waitsAndSaysWhy checks that a run whose pod is rejected keeps waiting, and that its condition's message contains the given text.
func waitsAndSaysWhy(why string) func(checker) {
	return func(c checker) {
		c.onPodCreated(func(_ apiserver.Exchange, run *Run, _ *Pod) {
			if s := run.state(); s.Reason == "" || s.Reason == string(crds.TaskRunReasonStarted) || !strings.Contains(s.Message, why) {
				c.reportf("%s waited for its pod with %s, want a message that contains %q", run, s, why)
			}
		})
	}
}

// failsAndSaysWhy checks that a run whose pod keeps being rejected fails with the given text in its message. The run must keep trying for the given grace
// period, and then fail within ten seconds.
func failsAndSaysWhy(why string, grace time.Duration) func(checker) {
	return func(c checker) {
		c.onEnd(func() {
			for _, run := range c.TaskRuns {
				onTime := run.completedWithin(grace+10*time.Second) && run.Completed.Sub(run.created) >= grace
				if s := run.state(); !onTime || s.Reason != string(crds.TaskRunReasonPodCreationFailed) || !strings.Contains(s.Message, why) {
					c.reportf("%s %s, want PodCreationFailed with %q after %s to %s", run, run.progress(), why, grace, grace+10*time.Second)
				}
			}
		})
	}
}

// retriesRejectedPod creates a run with one retry. A webhook rejects the pod of the first attempt.
func retriesRejectedPod(w *World) {
	firstPod := func(r apiserver.Request) bool { return createsPod(r) && r.Key.Name == podName("a", 0) }
	w.forbid("another webhook's No", firstPod, apiserver.Verdict{Reject: webhookDenied()})
	m := lasting(time.Second).expecting(Expect{Reason: succeeded, Work: 2 * time.Minute, Controls: &ExpectedControls{}})
	m.task.Retries = 1
	w.submits(soon, "blue", "a", m)
}

// FloodScenario names the fairness scenario, in which one namespace has floodSize runs and another has a single run.
const FloodScenario = "flood"

const floodSize = 10_000

// Flood holds the measurements of FloodScenario.
type Flood struct {
	Waiting       int           // runs waiting in the busy namespace when the other namespace's run was created
	Service, Wait time.Duration // mean time that a worker spends on a run, and how long the quiet namespace's run waited for its pod
}

func flood(w *World) {
	w.namespace("flood")
	w.Agenda.After(soon, func() {
		for i := range floodSize {
			name := fmt.Sprint("drop-", i)
			w.create("flood", name, w.drawn("flood", name, oneStep))
		}
	})
	w.creates(soon+time.Second, "brook", "only", oneStep)
}

// namespacesAreFair checks invariant I14: a backlog of runs in one namespace does not delay a run in another.
func namespacesAreFair(c checker) {
	const namespaces = 2
	began := map[types.NamespacedName]time.Time{} // time of the controller's first API write for each run
	var delivered, started time.Time
	var service time.Duration // total time from first write to pod creation
	served, waiting, only := 0, 0, keyOf("brook", "only")
	c.onEvent(func(e apiserver.Event) {
		if delivered.IsZero() && e.Object.Key() == only && e.Watch.Resource == "taskruns" {
			delivered, waiting = time.Now(), len(c.TaskRuns)-len(began)
		}
	})
	c.on(func(e apiserver.Exchange) bool { return isController(e.Actor) && work(e.Request) }, func(e apiserver.Exchange) {
		run := runOf(e.Request)
		since, hasBegun := began[run]
		if createsPod(e.Request) && run == only {
			started = e.At
		}
		if podCreated(e) && hasBegun {
			served, service = served+1, service+e.At.Sub(since)
		}
		if !createsPod(e.Request) && !hasBegun {
			began[run] = e.Sent
		}
	})
	c.onEnd(func() {
		switch {
		case served == 0 || waiting < floodSize/2:
			c.reportf("the backlog is too small for this check: %d runs got pods and %d were waiting", served, waiting)
		case started.IsZero():
			c.reportf("%s got no pod, behind %d runs of another namespace", only, waiting)
		default:
			c.Flood = Flood{Waiting: waiting, Service: service / time.Duration(served), Wait: started.Sub(delivered)}
			if most := 2 * namespaces * c.Flood.Service; c.Flood.Wait > most {
				c.reportf("%s got its pod after %s, behind %d runs of another namespace; want at most %s", only, c.Flood.Wait, waiting, most)
			}
		}
	})
}

// missingReferences creates runs that refer to a missing Task and a missing StepAction. Before failing the runs, the controller confirms with an
// uncached read that the objects are missing.
func missingReferences(w *World) {
	unresolved := Expect{Reason: string(crds.TaskRunReasonFailedResolution)}
	w.submits(soon, "blue", "task", manifest{task: &crds.TaskRunSpec{TaskRef: &crds.TaskRef{Name: "nobody's"}}, expect: unresolved})
	w.submits(soon, "blue", "action", taskRun(crds.Step{Name: "only", Ref: &crds.Ref{Name: "nobody's"}}).expecting(unresolved))
}

// settingBecomesInvalid changes the default timeout from a valid to an invalid value, and expects a new run to get the last valid value. It then deletes the
// settings ConfigMap, and expects a new run to get Tekton's default.
func settingBecomesInvalid(w *World) {
	w.setsDefaults(soon, "1")
	w.setsDefaults(soon+10*time.Second, "1 minute")
	w.submits(soon+20*time.Second, "blue", "mistyped", endless(time.Minute))
	w.setsDefaults(soon+2*time.Minute, "")
	w.submits(soon+2*time.Minute+10*time.Second, "blue", "deleted", lasting(3*time.Minute))
}

const fixedAt = soon + time.Minute

// invalidSettingAtStartup starts the controller with an invalid default timeout, and corrects the setting at the time fixedAt.
func invalidSettingAtStartup(w *World) {
	w.submits(soon, "blue", "waits", lasting(2*time.Second))
	w.setsDefaults(0, "soon")
	w.setsDefaults(fixedAt, "5")
}

// reportsInvalidSetting checks that an Event on the settings ConfigMap names the invalid key and value, and that no pod is created before the given time.
func reportsInvalidSetting(wrong string, until time.Duration) func(checker) {
	return func(c checker) {
		reported := false
		c.on(podCreated, func(e apiserver.Exchange) {
			if e.At.Sub(c.start) < until {
				c.reportf("pod %s was created before the default timeout had a valid value", e.Key)
			}
		})
		c.onWrite("events", func(e apiserver.Exchange) {
			event := apiserver.As[corev1.Event](e.After)
			reported = reported || event.Namespace == namespace && event.Reason == "InvalidSetting" && event.InvolvedObject.Name == settingsConfigMap &&
				strings.Contains(event.Message, "default-timeout-minutes") && strings.Contains(event.Message, wrong)
		})
		c.onEnd(func() {
			if !reported {
				c.reportf("no Event reports the invalid timeout %q", wrong)
			}
		})
	}
}

// createsSteadily creates n TaskRuns, one per interval, alternating between two namespaces.
func (w *World) createsSteadily(prefix string, n int, interval time.Duration) {
	for i := range n {
		w.creates(soon+time.Second+time.Duration(i)*interval, []string{"blue", "green"}[i%2], fmt.Sprint(prefix, i), fromTask)
	}
}

// oneHangs creates a run whose API requests hang for ten minutes, and 40 normal runs.
func oneHangs(w *World) {
	w.definitions("blue", "green")
	w.afterNext(runCreated, 50*time.Millisecond, func(e apiserver.Exchange) { w.Agenda.After(10*time.Minute, w.hangRequestsFor(e.Key)) })
	w.creates(soon, "blue", "stuck", oneStep)
	w.createsSteadily("free-", 40, 14*time.Second)
}

// othersAreNotDelayed checks that other runs are not delayed while the API requests for one run hang (fault 24 in README.md).
func othersAreNotDelayed(c checker) {
	c.onEnd(func() {
		if c.Faults[hangs] < 5 {
			c.reportf("only %d requests hung, want at least 5", c.Faults[hangs])
		}
		for _, run := range c.TaskRuns {
			if run.Key.Name != "stuck" && !run.completedWithin(run.allowance()) {
				c.reportf("%s %s while the calls of another run hung, want it to complete within %s", run, run.progress(), run.allowance())
			}
		}
	})
}

// childComesLate kills the controller while it creates a TaskRun, and then cancels the PipelineRun. The server commits
// the create only after the next process has completed the PipelineRun.
func childComesLate(w *World) {
	run := w.submits(soon, "blue", "p", pipelineRun(pipelineTask("a", "sleep=30m")).expecting(Expect{Reason: "Cancelled", Runs: once("a")}))
	createsChild := func(r apiserver.Request) bool {
		return isController(r.Actor) && r.Verb == "create" && r.Resource == "taskruns"
	}
	over := w.forbid("killed, and what it sent is done later", createsChild, apiserver.Verdict{Kill: apiserver.BeforeActing, Late: 30 * time.Second})
	w.afterNext(func(e apiserver.Exchange) bool { return createsChild(e.Request) }, 0, func(apiserver.Exchange) {
		over()
		run.stops(0, cancelAll)
	})
}

// lateChildIsStopped checks a TaskRun that is created after its PipelineRun has completed. The TaskRun must be stopped within a minute.
func lateChildIsStopped(c checker) {
	c.onEnd(func() {
		late := filtered(c.TaskRuns, func(run *Run) bool { return run.late })
		if len(late) == 0 {
			c.reportf("the scenario created no child after the PipelineRun completed")
		}
		for _, run := range late {
			if !run.completedWithin(time.Minute) {
				c.reportf("%s was created after %s completed, and %s; want it stopped within a minute", run, run.parent, run.progress())
			}
		}
	})
}

// childSeenOnlyInWatch loses the response to the request that creates a TaskRun, and deletes the TaskRun before any run can be updated.
// Only watch events tell the controller that the TaskRun existed, and the task must not run again.
func childSeenOnlyInWatch(w *World) {
	w.submits(soon, "blue", "p", pipelineRun(pipelineTask("a", "sleep=1m")).expecting(Expect{Reason: "Failed", Runs: once("a")}))
	createsChild := func(r apiserver.Request) bool {
		return isController(r.Actor) && r.Verb == "create" && r.Resource == "taskruns"
	}
	accessesRun := func(r apiserver.Request) bool {
		return isController(r.Actor) && isRunResource(r.Resource) && r.Verb != "watch"
	}
	over := w.forbid("connection breaks after the server acted", createsChild, apiserver.Verdict{Lose: apiserver.BeforeResponse})
	w.afterNext(func(e apiserver.Exchange) bool { return createsChild(e.Request) }, 0, func(apiserver.Exchange) {
		over()
		w.rejects(0, 15*time.Second, "503", accessesRun, shuttingDown())
		w.run("taskruns", "blue", "p-a").delete()
	})
}

// LostChildHistory names the scenario in which a missing child makes a run fail fast, and only the next process could see that it never existed.
const LostChildHistory = "a child's history is lost once"

// losesChildHistory kills the controller before it creates a TaskRun. The second process gets no history of that TaskRun, and is killed
// before it cancels the other task. The third process could get the history.
func losesChildHistory(w *World) {
	m := pipelineRun(pipelineTask("a", "sleep=30m"), pipelineTask("b")).with(crds.AnnotationFailFast, "true")
	w.submits(soon, "blue", "p", m.expecting(Expect{Reason: "Failed", Controls: &ExpectedControls{FailFast: true}}))
	w.failTaskRunRequest("killed before a write is sent", apiserver.Verdict{Kill: apiserver.BeforeActing}, "create", "p-b")
	w.failTaskRunRequest("410 when a watch opens", apiserver.Verdict{Reject: apierrors.NewResourceExpired("too old resource version")}, "watch", "")
	w.failTaskRunRequest("killed before a write is sent", apiserver.Verdict{Kill: apiserver.BeforeActing}, "patch", "p-a")
}

// InterruptedChildHistory names the scenario in which the replay of a missing child's history ends early, without a 410.
const InterruptedChildHistory = "a child's history is interrupted once"

func interruptsChildHistory(w *World) {
	m := pipelineRun(pipelineTask("a"), pipelineTask("b"))
	w.submits(soon, "blue", "p", m.expecting(Expect{Reason: succeeded, Runs: once("a", "b")}))
	w.failTaskRunRequest("killed before a write is sent", apiserver.Verdict{Kill: apiserver.BeforeActing}, "create", "p-b")
	w.interference.closesReplay.Store(true)
}

// failTaskRunRequest injects a fault into the controller's next request for a TaskRun in the namespace blue.
func (w *World) failTaskRunRequest(kind string, verdict apiserver.Verdict, verb, name string) {
	matches := func(r apiserver.Request) bool {
		return isController(r.Actor) && r.Verb == verb && r.Resource == "taskruns" && r.Subresource == "" && r.Key == keyOf("blue", name)
	}
	over := w.forbid(kind, matches, verdict)
	w.afterNext(func(e apiserver.Exchange) bool { return matches(e.Request) }, 0, func(apiserver.Exchange) { over() })
}

func untracedChildIsExplained(c checker) {
	c.onEnd(func() {
		if kills := c.Faults["killed before a write is sent"]; kills != 2 {
			c.reportf("the controller was killed %d times, want 2", kills)
		}
		for _, p := range c.PipelineRuns {
			if want := `"p-b" is missing, and nothing shows whether it ran`; !strings.Contains(p.state().Message, want) {
				c.reportf("%s ends with %s, want a message that contains %q", p, p.state(), want)
			}
		}
	})
}

// stallsFor is how long stallsPodHandlers blocks the handlers.
const stallsFor = 10 * time.Minute

// stallsPodHandlers blocks the pod event handlers while users create runs.
func stallsPodHandlers(w *World) {
	w.definitions("blue", "green")
	w.Agenda.After(soon, func() {
		for _, pod := range slices.Sorted(maps.Keys(w.alive)) {
			w.Agenda.After(stallsFor, w.stallHandlers(w.alive[pod], "pods"))
		}
	})
	w.sample(stallsFor)
	w.createsSteadily("a", 20, 28*time.Second)
}

// progressesWithoutPodEvents checks that runs make progress while the pod event handlers are blocked (fault 24 in README.md). Pods must be created promptly,
// because the TaskRun informer still works. Runs must complete at most a minute late, because a worker that has written a pod waits only 30 s for the cache to
// show that write. It then reads the pod from the API server.
func progressesWithoutPodEvents(c checker) {
	c.onPodCreated(func(e apiserver.Exchange, run *Run, pod *Pod) {
		if took := e.At.Sub(run.created); took > 5*time.Second {
			c.reportf("pod %s was created %s after its run while pod handlers were stalled, want at most 5s", pod, took)
		}
	})
	c.onEnd(func() {
		if c.Faults[stalls] != 1 || len(c.samples) == 0 {
			c.reportf("got %d handler stalls and %d metric samples, want exactly 1 and at least 1", c.Faults[stalls], len(c.samples))
		}
		for _, run := range c.TaskRuns {
			// A run may take a minute longer than it is normally allowed. It must also complete no later than 30 s after the pod handlers are unblocked.
			limit := min(run.allowance()+time.Minute, c.start.Add(soon+stallsFor+30*time.Second).Sub(run.created))
			if !run.completedWithin(limit) {
				c.reportf("%s %s while pod handlers were stalled, want it to complete within %s", run, run.progress(), limit)
			}
		}
	})
}
