package simulation

import (
	"net/http"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/internal/testing/simulation/apiserver"
)

// The invariants here came of faults that were planted in the program (see package
// mutation), and that none of the others caught.

// inItsTime is I4b: a condition's time moves with its status alone, results come
// at the end, and nobody is out of time before it is over.
func inItsTime(_ *Facts, report report) Check {
	return Check{OnExchange: func(e apiserver.Exchange) {
		before, after, ok := changes(e)
		if !ok {
			return
		}
		was, is := before.Succeeded(), after.Succeeded()
		if was.Status == is.Status && !was.LastTransitionTime.IsZero() && !was.LastTransitionTime.Equal(&is.LastTransitionTime) {
			report("%s is %s since %s, and now since %s", e.Key, is.Status, was.LastTransitionTime, is.LastTransitionTime)
		}
		if !after.IsDone() && len(after.Status.Results) > 0 {
			report("%s has results and has not ended", e.Key)
		}
		if limit := after.Spec.Timeout; is.Reason == timedOut && !before.IsDone() && limit != nil && after.Status.CompletionTime != nil && after.Status.StartTime != nil {
			if took := after.Status.CompletionTime.Sub(after.Status.StartTime.Time); took < limit.Duration {
				report("%s was out of time after %s, and had %s", e.Key, took, limit.Duration)
			}
		}
	}}
}

// nothingGoesOn is I5b: when a run has ended, and all is quiet, so has its pod.
func nothingGoesOn(f *Facts, report report) Check {
	lives := podLives{}
	return Check{
		OnExchange: lives.see,
		OnEnd: func() {
			for uid, run := range f.Runs {
				for _, life := range lives.of(uid) {
					if life.live && life.owned && !run.Completed.IsZero() && !run.Deleted {
						report("%s has ended, and %s goes on", run.Key, life.key)
					}
				}
			}
		},
	}
}

// littleWork is I6b: where nothing goes wrong, each attempt of a run is looked at
// twenty times at most, resyncs included, and four times more for each restart of a
// sidecar, which causes four watch events. Recording the final state of sidecars adds two.
// A ResolutionRequest, which is polled, and a PipelineRun in a group count as one attempt.
// A waiting pod adds four: for its predecessor's node, its creation, its node and its fate.
func littleWork(f *Facts, report report) Check {
	const each, forRestart, forFinalState, forWaitingPod = 20, 4, 2, 4
	var finalStates, requests float64
	again := false // a process has been started again
	restarts := map[types.UID]int32{}
	return Check{
		OnExchange: func(e apiserver.Exchange) {
			again = again || program(e.Actor) && !strings.HasSuffix(e.Actor, ".1")
			if before, after, ok := changes(e); ok && before.IsDone() && onlySidecarsStopped(before.Status, after.Status) {
				finalStates++
			}
			if e.Resource == "resolutionrequests" && e.Committed() && e.Before == nil {
				requests++
			}
			if e.Resource == "pods" && e.After != nil {
				for _, s := range apiserver.As[corev1.Pod](e.After).Status.InitContainerStatuses {
					restarts[e.After.GetUID()] = max(restarts[e.After.GetUID()], s.RestartCount)
				}
			}
		},
		OnEnd: func() {
			if again || len(f.Faults) > 0 {
				return
			}
			most := forFinalState*finalStates + each*(requests+attemptsOf(f)) + forWaitingPod*float64(f.Prestart.Created)
			for _, n := range restarts {
				most += forRestart * float64(n)
			}
			if done := reconciles(f); done > most {
				report("%g reconciles of %d runs", done, len(f.Runs))
			}
		},
	}
}

// attemptsOf counts the attempts of TaskRuns, and the PipelineRuns that are nested or in a group.
func attemptsOf(f *Facts) (n float64) {
	for uid := range f.Runs {
		n += float64(max(1, f.PodsCreated[uid]))
	}
	for _, run := range f.PipelineRuns {
		if run.Parent != nil || asGroupRun("pipelineruns", run.Last).group != "" {
			n++
		}
	}
	return n
}

// reconciles returns the number of reconciles of all processes.
func reconciles(f *Facts) (total float64) {
	for _, text := range f.Metrics {
		total += sum(text, "controller_runtime_reconcile_total{")
	}
	return total
}

// sum adds up the metrics whose names begin so.
func sum(text, prefix string) float64 {
	total := 0.0
	for line := range strings.Lines(text) {
		if name, _, ok := strings.Cut(line, " "); ok && strings.HasPrefix(line, prefix) {
			total += metric(line, name)
		}
	}
	return total
}

// An UnexpectedExit is the exit of a process that was not asked to stop.
type UnexpectedExit struct {
	Actor string
	At    time.Time
	Err   error
}

// nobodyGivesUp is I9b: a process ends because it was told to, or has not got its
// Lease any more, or could not even begin; nothing that a server says is a reason.
func nobodyGivesUp(f *Facts, report report) Check {
	type change struct {
		at     time.Time
		holder string
	}
	var holders []change
	renewed := map[string]time.Time{} // when the last renewal of a process was sent
	begun := map[string]bool{}        // it has listed something
	holderAt := func(at time.Time) (holder string) {
		for _, c := range holders {
			if c.at.Before(at) {
				holder = c.holder
			}
		}
		return holder
	}
	return Check{
		OnExchange: func(e apiserver.Exchange) {
			begun[e.Actor] = begun[e.Actor] || e.Verb == "list" || e.Verb == "watch"
			if e.Resource != "leases" || !e.Committed() || e.After == nil || e.Key.Name != leaseName {
				return
			}
			id := apiserver.As[coordinationv1.Lease](e.After).Spec.HolderIdentity
			if id == nil || *id == "" || e.Lost { // who gives it back had it; and an answer that is lost renews nothing
				return
			}
			holders = append(holders, change{e.At, *id})
			renewed[e.Actor] = e.Sent
		},
		OnEnd: func() {
			for _, q := range f.Exits {
				pod, _, _ := strings.Cut(q.Actor, ".")
				// The process counts from when it first asked, though the server has
				// put it off for some seconds before it was heard. If an outage cuts off the
				// last reply, it counts from one period and one request earlier.
				if begun[q.Actor] && holderAt(q.At) == pod && q.At.Sub(renewed[q.Actor]) < f.RenewDeadline-f.RetryPeriod-time.Second {
					report("%s has ended though nobody told it to: %v", q.Actor, q.Err)
				}
			}
		},
	}
}

// retriesWait is I11b: what a worker asks or writes, and is refused, it tries again at
// most once a second, averaged over half a minute.
func retriesWait(_ *Facts, report report) Check {
	const window, most = 30 * time.Second, 30
	type what struct {
		actor, verb, resource, subresource string
		key                                types.NamespacedName
	}
	refused := map[what][]time.Time{}
	return Check{OnExchange: func(e apiserver.Exchange) {
		others := e.Verb == "list" || e.Verb == "watch" || e.Resource == "leases" || e.Resource == "events"
		// Runs share a ServiceAccount. Each one's retries are counted when it creates its pod.
		shared := e.Resource == "serviceaccounts" && e.Code == http.StatusNotFound
		if !program(e.Actor) || others || shared || e.Code < 400 {
			return
		}
		w := what{e.Actor, e.Verb, e.Resource, e.Subresource, e.Key}
		refused[w] = append(refused[w], e.At)
		for e.At.Sub(refused[w][0]) > window {
			refused[w] = refused[w][1:]
		}
		if n := len(refused[w]); n > most {
			report("%s was refused %d times in %s", e.Request, n, window)
		}
	}}
}
