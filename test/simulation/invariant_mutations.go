package simulation

import (
	"net/http"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/test/simulation/apiserver"
)

// The invariants in this file detect the injected bugs (see package mutation) that no other invariant detects.

// timestampsAreConsistent checks invariant I4b: lastTransitionTime changes only with the condition's status, results appear only at completion, and
// no timeout fires early.
func timestampsAreConsistent(_ *Facts, report report) Check {
	return Check{OnExchange: func(e apiserver.Exchange) {
		before, after, ok := taskRunUpdate(e)
		if !ok {
			return
		}
		was, is := before.Succeeded(), after.Succeeded()
		if was.Status == is.Status && !was.LastTransitionTime.IsZero() && !was.LastTransitionTime.Equal(&is.LastTransitionTime) {
			report("%s kept the status %s, but lastTransitionTime changed from %s to %s", e.Key, is.Status, was.LastTransitionTime, is.LastTransitionTime)
		}
		if !after.IsDone() && len(after.Status.Results) > 0 {
			report("%s has results but has not completed", e.Key)
		}
		if limit := after.Spec.Timeout; is.Reason == timedOut && !before.IsDone() && limit != nil &&
			after.Status.CompletionTime != nil && after.Status.StartTime != nil {
			if took := after.Status.CompletionTime.Sub(after.Status.StartTime.Time); took < limit.Duration {
				report("%s timed out after %s, but its timeout is %s", e.Key, took, limit.Duration)
			}
		}
	}}
}

// completedRunPodStops checks invariant I5b: at the end of the simulation, no completed run has a running pod.
func completedRunPodStops(f *Facts, report report) Check {
	records := podRecords{}
	return Check{
		OnExchange: records.see,
		OnEnd: func() {
			for uid, run := range f.Runs {
				for _, record := range records.of(uid) {
					if record.live && record.owned && !run.Completed.IsZero() && !run.Deleted {
						report("%s has completed, but its pod %s is still running", run.Key, record.key)
					}
				}
			}
		},
	}
}

// reconcilesAreBounded checks invariant I6b: without faults, the controller reconciles at most 20 times per TaskRun attempt, including resyncs. Each
// polled ResolutionRequest and each PipelineRun in a concurrency group gets the same budget. The budget grows by four per sidecar restart, by two for
// recording the final state of sidecars, and by four per prestarted pod, to cover the extra watch events.
func reconcilesAreBounded(f *Facts, report report) Check {
	const each, forRestart, forFinalState, forWaitingPod = 20, 4, 2, 4
	var finalStates, requests float64
	again := false // a controller process has restarted
	restarts := map[types.UID]int32{}
	return Check{
		OnExchange: func(e apiserver.Exchange) {
			again = again || isController(e.Actor) && !strings.HasSuffix(e.Actor, ".1")
			if before, after, ok := taskRunUpdate(e); ok && before.IsDone() && onlySidecarsStopped(before.Status, after.Status) {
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
				report("%g reconciles are too many for %d runs", done, len(f.Runs))
			}
		},
	}
}

// attemptsOf returns the number of TaskRun attempts plus the number of PipelineRuns that are nested or in a concurrency group.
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

// reconciles returns the number of reconciles of all controller processes.
func reconciles(f *Facts) (total float64) {
	for _, text := range f.Metrics {
		total += sum(text, "controller_runtime_reconcile_total{")
	}
	return total
}

// sum adds up the series whose names start with prefix.
func sum(text, prefix string) float64 {
	total := 0.0
	for line := range strings.Lines(text) {
		if name, _, ok := strings.Cut(line, " "); ok && strings.HasPrefix(line, prefix) {
			total += metric(line, name)
		}
	}
	return total
}

// An UnexpectedExit is the exit of a controller process that was not asked to stop.
type UnexpectedExit struct {
	Actor string
	At    time.Time
	Err   error
}

// noUnexpectedExit checks invariant I9b: a controller process exits only on SIGTERM, after losing its Lease, or during startup. An API error must
// never cause an exit.
func noUnexpectedExit(f *Facts, report report) Check {
	type change struct {
		at     time.Time
		holder string
	}
	var holders []change
	renewed := map[string]time.Time{} // when each controller process last sent a Lease renewal
	begun := map[string]bool{}        // processes that have sent a list or watch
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
			if id == nil || *id == "" || e.Lost { // not a renewal: the leader released the Lease, or never received the response
				return
			}
			holders = append(holders, change{e.At, *id})
			renewed[e.Actor] = e.Sent
		},
		OnEnd: func() {
			for _, q := range f.Exits {
				pod, _, _ := strings.Cut(q.Actor, ".")
				sent := renewed[q.Actor]
				for _, stall := range f.Stalls {
					if stall.To.Equal(renewed[q.Actor]) { // the stall held the renewal back, and the leader counts from when it sent it
						sent = stall.From
					}
				}
				// Allow the leader to exit up to one RetryPeriod plus a second before RenewDeadline. After a delayed request or a lost response,
				// the leader's own deadline timer starts earlier than the Lease renewal recorded here.
				if begun[q.Actor] && holderAt(q.At) == pod && q.At.Sub(sent) < f.RenewDeadline-f.RetryPeriod-time.Second {
					report("%s exited unexpectedly while holding the Lease: %v", q.Actor, q.Err)
				}
			}
		},
	}
}

// newRunEdits tracks other clients' edits of runs that are less than three seconds old. Such a run waits for a missing
// definition, and each edit causes a reconcile that looks for the definition. That lookup is not a retry.
type newRunEdits struct {
	created    map[types.UID]time.Time
	unanswered map[string]bool // by namespace: no lookup has followed the latest edit
}

// explain records an exchange, and reports whether it is the one lookup that an edit explains.
func (n newRunEdits) explain(e apiserver.Exchange) bool {
	switch namespace := e.Key.Namespace; {
	case (e.Resource == "taskruns" || e.Resource == "pipelineruns") && e.After != nil:
		if e.Before == nil {
			n.created[e.After.GetUID()] = e.At
		} else if !isController(e.Actor) && e.At.Sub(n.created[e.After.GetUID()]) < 3*time.Second {
			n.unanswered[namespace] = true
		}
	case (e.Resource == "tasks" || e.Resource == "pipelines") && e.Verb == "get" && e.Code == http.StatusNotFound && n.unanswered[namespace]:
		delete(n.unanswered, namespace)
		return true
	}
	return false
}

// retriesAreRateLimited checks invariant I11b: a worker retries a rejected request at most once per second, averaged over 30 s.
func retriesAreRateLimited(_ *Facts, report report) Check {
	const window, most = 30 * time.Second, 30
	type what struct {
		actor, verb, resource, subresource string
		key                                types.NamespacedName
	}
	refused, edits := map[what][]time.Time{}, newRunEdits{created: map[types.UID]time.Time{}, unanswered: map[string]bool{}}
	return Check{OnExchange: func(e apiserver.Exchange) {
		if edits.explain(e) {
			return
		}
		others := e.Verb == "list" || e.Verb == "watch" || e.Resource == "leases" || e.Resource == "events"
		// Many runs look up the same missing ServiceAccount, which would look like one run retrying too fast. Ignore those lookups.
		shared := e.Resource == "serviceaccounts" && e.Code == http.StatusNotFound
		if !isController(e.Actor) || others || shared || e.Code < 400 {
			return
		}
		w := what{e.Actor, e.Verb, e.Resource, e.Subresource, e.Key}
		refused[w] = append(refused[w], e.At)
		for e.At.Sub(refused[w][0]) > window {
			refused[w] = refused[w][1:]
		}
		if n := len(refused[w]); n > most {
			report("%s was rejected %d times in %s", e.Request, n, window)
		}
	}}
}
