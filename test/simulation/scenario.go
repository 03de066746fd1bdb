package simulation

import (
	"fmt"
	"strings"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

// Scenarios returns workloads that inject their own fixed faults and can add a check of their own. Tests run these as they are, whereas the
// workloads from [Workloads] are repeated with a controller crash at each API write.
func Scenarios() []Workload {
	refusals := []struct {
		kind, says string
		err        *apierrors.StatusError
	}{
		{"quota", "exceeded quota", quotaExceeded()},
		{"LimitRange", "maximum cpu", limitRange()},
		{"webhook", "denied the request", webhookDenied()},
		{"webhook away", "failed calling webhook", webhookUnavailable()},
		{"ServiceAccount", "service account", noServiceAccount()},
		{"namespace", "being terminated", namespaceTerminating("blue")},
	}
	all := make([]Workload, 0, len(refusals)+8)
	for _, r := range refusals {
		check, lasts := waitsAndSaysWhy(r.says), time.Minute
		switch r.kind {
		case "ServiceAccount": // stop rejecting the pod within a minute, after which the controller would fail the run
			lasts = 45 * time.Second
		case "LimitRange", "webhook":
			check, lasts = failsAndSaysWhy(r.says, time.Minute), 90*time.Second
		case "namespace":
			check = failsAndSaysWhy(r.says, 0)
		}
		all = append(all, Workload{Name: "refused: " + r.kind, Duration: 2 * time.Minute, Users: refusedFor(r.err, lasts), check: check})
	}
	return append(all,
		Workload{Name: FloodScenario, Duration: floodBegins + 5*time.Second, Users: flood, brief: true, quick: true, check: namespacesAreFair},
		Workload{Name: "refers to what is not there", Duration: time.Minute, Users: missingReferences},
		Workload{Name: "retry after a rejected pod", Duration: 2 * time.Minute, Users: retriesRejectedPod},
		Workload{Name: "settings go wrong", Duration: 6 * time.Minute, Users: settingBecomesInvalid, check: reportsInvalidSetting("1 minute", 0)},
		Workload{Name: "settings make no sense at the start", Duration: 3 * time.Minute, Users: invalidSettingAtStartup,
			check: reportsInvalidSetting("soon", settingFixedAt)},
		Workload{Name: "calls for one run hang", Duration: 12 * time.Minute, Users: oneHangs, check: othersAreNotDelayed},
		Workload{Name: "a child comes late", Duration: 2 * time.Minute, Users: childComesLate, check: lateChildIsStopped},
		lostFiles(),
		Workload{Name: stalls, Duration: stallsFor + time.Minute, Users: stallsPodHandlers, check: progressesWithoutPodEvents},
	)
}

// FloodScenario names the fairness scenario, in which one namespace has FloodSize runs and another has a single run.
const FloodScenario = "flood"

// soon is a time by which the controller has synced its caches and acquired its Lease.
const soon = 5 * time.Second

// FloodSize is the number of runs in the busy namespace of FloodScenario.
const FloodSize = 10_000

const floodBegins = soon

func flood(w *World) {
	w.account("flood")
	w.account("brook")
	w.Agenda.After(floodBegins, func() {
		for i := range FloodSize {
			w.create("flood", fmt.Sprint("drop-", i), oneStep)
		}
	})
	w.creates(floodBegins+time.Second, "brook", "only", oneStep)
}

// namespacesAreFair checks invariant I14: a backlog of runs in one namespace does not delay a run in another.
func namespacesAreFair(f *Facts, report report) Check {
	const namespaces = 2
	began := map[types.NamespacedName]time.Time{} // time of the controller's first API write for each run
	var told, started time.Time
	var service time.Duration // total time from first write to pod creation
	made, served, waiting := 0, 0, 0
	only := types.NamespacedName{Namespace: "brook", Name: "only"}
	return Check{
		OnEvent: func(e apiserver.Event) {
			if told.IsZero() && e.Object.GetName() == only.Name && e.Watch.Resource == "taskruns" {
				told, waiting = time.Now(), made-len(began)
			}
		},
		OnExchange: func(e apiserver.Exchange) {
			run := e.Key
			run.Name, _, _ = strings.Cut(run.Name, "-pod")
			switch {
			case runCreated(e):
				made++
			case !isController(e.Actor) || run.Namespace != "flood" && run.Namespace != "brook":
			case createsPod(e.Request):
				if run == only {
					started = e.At
				}
				if since, ok := began[run]; ok && e.Committed() {
					served, service = served+1, service+e.At.Sub(since)
				}
			case work(e.Request) && began[run].IsZero():
				began[run] = e.Sent
			}
		},
		OnEnd: func() {
			if served == 0 || waiting < FloodSize/2 || told.IsZero() {
				report("the backlog is too small for this check: %d runs got pods and %d were waiting", served, waiting)
				return
			}
			each := service / time.Duration(served)
			f.Flood = Flood{Waiting: waiting, Service: each, Wait: started.Sub(told)}
			if started.IsZero() || f.Flood.Wait > 2*namespaces*each {
				report("the run in the idle namespace got its pod after %s, behind %d runs of another namespace that take %s each", f.Flood.Wait, waiting, each)
			}
		},
	}
}

// Flood holds the measurements of FloodScenario.
type Flood struct {
	Waiting       int           // runs waiting in the busy namespace when the other namespace's run was created
	Service, Wait time.Duration // mean time that a worker spends on a run, and how long the quiet namespace's run waited for its pod
}

// oneHangs creates a run whose API requests hang for ten minutes, and 40 normal runs.
func oneHangs(w *World) {
	w.tasks("blue", "green")
	w.afterNext(runCreated, 50*time.Millisecond, func(e apiserver.Exchange) {
		end := w.forbid("calls for one run hang", requestsFor(e.Key), apiserver.Verdict{Lose: apiserver.BeforeActing, Hang: true})
		w.Agenda.After(10*time.Minute, end)
	})
	w.creates(soon, "blue", "stuck", oneStep)
	for i := range 40 {
		w.creates(soon+time.Second+time.Duration(i)*14*time.Second, []string{"blue", "green"}[i%2], fmt.Sprint("free-", i), fromTask)
	}
}

// othersAreNotDelayed checks that hanging requests for one run do not delay other runs (fault 24 in README.md).
func othersAreNotDelayed(f *Facts, report report) Check {
	return Check{OnEnd: func() {
		hung := f.Faults["calls for one run hang"]
		if hung < 5 {
			report("only %d requests hung, want at least 5", hung)
		}
		for _, run := range f.Runs {
			if took := run.Completed.Sub(run.Created); run.Key.Name != "stuck" && (run.Completed.IsZero() || took > run.allowance()) {
				report("%s took %s, while the calls of another run hung", run.Key, took)
			}
		}
	}}
}

// missingReferences creates runs that refer to a missing Task and a missing StepAction. Before failing the runs, the controller confirms with an
// uncached read that the objects are missing.
func missingReferences(w *World) {
	w.account("blue")
	unresolved := Expect{Reason: string(crds.TaskRunReasonFailedResolution)}
	w.creates(soon, "blue", "task", func(draw) (crds.TaskRunSpec, Expect) {
		return crds.TaskRunSpec{TaskRef: &crds.TaskRef{Name: "nobody's"}}, unresolved
	})
	w.creates(soon, "blue", "action", func(draw) (crds.TaskRunSpec, Expect) {
		return embedded(crds.Step{Name: "only", Ref: &crds.Ref{Name: "nobody's"}}), unresolved
	})
}

// refusedFor creates a run, whose pod is rejected for the given time.
func refusedFor(err *apierrors.StatusError, lasts time.Duration) func(*World) {
	return func(w *World) {
		w.account("blue")
		end := w.forbid("refused", createsPod, apiserver.Verdict{Reject: err})
		w.creates(soon, "blue", "a", oneStep)
		w.Agenda.After(soon+lasts, end)
	}
}

// waitsAndSaysWhy checks that a run reports the rejection in its condition while it waits for its pod (fault 17 in README.md).
func waitsAndSaysWhy(why string) func(*Facts, report) Check {
	return func(f *Facts, report report) Check {
		return Check{OnExchange: func(e apiserver.Exchange) {
			if !podCreated(e) {
				return
			}
			for _, run := range f.Runs {
				c := apiserver.As[crds.TaskRun](run.Last).Succeeded()
				if c.Reason == "" || c.Reason == string(crds.TaskRunReasonStarted) || !strings.Contains(c.Message, why) {
					report("the run did not report why its pod was rejected; got %s: %s", c.Reason, c.Message)
				}
			}
		}}
	}
}

// failsAndSaysWhy checks that a run whose pod is persistently rejected fails with the rejection in its message, at most ten seconds after the grace
// period ends.
func failsAndSaysWhy(why string, grace time.Duration) func(*Facts, report) Check {
	return func(f *Facts, report report) Check {
		return Check{OnEnd: func() {
			for _, run := range f.Runs {
				c := apiserver.As[crds.TaskRun](run.Last).Succeeded()
				if took := run.Completed.Sub(run.Created); c.Reason != string(crds.TaskRunReasonPodCreationFailed) ||
					!strings.Contains(c.Message, why) || took < grace || took > grace+10*time.Second {
					report("the pod was rejected, and after %s the run reported %s: %s", took, c.Reason, c.Message)
				}
			}
		}}
	}
}
