package simulation

import (
	"bytes"
	"net/http"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

// noWritesWhenIdle checks invariant I6: an idle controller writes nothing except Lease renewals and delayed Events.
func noWritesWhenIdle(c checker) {
	c.onExchange(func(e apiserver.Exchange) {
		if !c.quietStart.IsZero() && isController(e.Actor) && work(e.Request) {
			c.reportf("unexpected write %s, %s into the idle period", e, e.At.Sub(c.quietStart).Round(time.Second))
		}
	})
}

// reconcilesAreBounded checks invariant I6b: without faults, the total number of reconciles, including resyncs, stays within a budget. The budget grows with
// the work, such as TaskRun attempts, and with whatever causes extra watch events, such as sidecar restarts.
func reconcilesAreBounded(c checker) {
	const each, forRestart, forFinalState, forWaitingPod, forCaches = 20, 4, 2, 4, 4
	budget, restarted := 0, false
	restarts := map[types.UID]int{} // the highest restart count of a sidecar, by pod
	c.onExchange(func(e apiserver.Exchange) {
		restarted = restarted || isController(e.Actor) && !strings.HasSuffix(e.Actor, ".1")
		switch {
		case runUpdated(e) && stateOf(e.Before).done && onlySidecarsStopped(e):
			budget += forFinalState
		case e.Resource == "resolutionrequests" && created(e):
			budget += each
		case isController(e.Actor) && e.Resource == "taskruns" && e.Verb == "create" && e.Code == http.StatusForbidden:
			budget++ // a run tries again when a quota rejects its TaskRun; I11b limits how often
		}
	})
	c.onWrite("pods", func(e apiserver.Exchange) {
		for _, s := range apiserver.As[corev1.Pod](e.After).Status.InitContainerStatuses {
			if more := int(s.RestartCount) - restarts[e.After.GetUID()]; more > 0 {
				budget, restarts[e.After.GetUID()] = budget+forRestart*more, int(s.RestartCount)
			}
		}
	})
	c.onEnd(func() {
		budget += forWaitingPod * c.Counts["prestarted"]
		budget += forCaches * count(c.pods, (*Pod).hasCaches) // two more containers start and end
		budget += each * count(c.PipelineRuns, func(p *Run) bool { return p.parent != nil || memberOf(p.last).group != "" })
		for _, run := range c.TaskRuns {
			budget += each * max(1, len(run.Pods))
		}
		reconciles := 0
		for _, text := range c.Metrics {
			reconciles += int(metrics(text).sum("controller_runtime_reconcile_total{"))
		}
		if !restarted && len(c.Faults) == 0 && reconciles > budget {
			c.reportf("the controller reconciled %d times for %d TaskRuns, want at most %d", reconciles, len(c.TaskRuns), budget)
		}
	})
}

// shutdownIsClean checks invariant I9: a controller process stops within 30 s and leaks no goroutines.
func shutdownIsClean(c checker) {
	c.onEnd(func() {
		if c.leaks != "" {
			c.reportf("leaked goroutines:\n%s", c.leaks)
		}
		for _, x := range c.exits {
			if took := x.at.Sub(x.terminated); !x.terminated.IsZero() && took > 30*time.Second {
				c.reportf("%s took %s to stop, want at most 30s", x.actor, took)
			}
		}
	})
}

// silentWatchIsDropped checks that the controller closes a watch on which it has received nothing for 90 s (fault 5 in README.md). A healthy watch gets a
// bookmark every minute.
func silentWatchIsDropped(c checker) {
	const maxDelay = 95 * time.Second
	c.onEnd(func() {
		for _, s := range c.silentWatches {
			if s.length() > maxDelay {
				c.reportf("%s was silent from %s, and the client took %s to close it, want at most %s", s.watch, s.from.Sub(c.start), s.length(), maxDelay)
			}
		}
	})
}

// A retriedRequest is a key for grouping requests. Requests with the same key count as retries of each other.
type retriedRequest struct {
	actor, resource, detail string
	key                     types.NamespacedName
}

// limitRejections returns a function that records a rejected request. That function reports a violation if the same request is rejected more than
// 30 times in 30 s.
func (c checker) limitRejections() func(apiserver.Exchange, retriedRequest) {
	const window, most = 30 * time.Second, 30
	recent := map[retriedRequest][]time.Time{}
	return func(e apiserver.Exchange, r retriedRequest) {
		recent[r] = append(slices.DeleteFunc(recent[r], func(at time.Time) bool { return e.At.Sub(at) > window }), e.At)
		if n := len(recent[r]); n > most {
			c.reportf("%s was rejected %d times in %s, want at most %d", e.Request, n, window, most)
		}
	}
}

// backsOff checks invariant I11: the controller retries a rejected list or watch at most once per second, averaged over 30 s. The limit is per label selector,
// because the lists for different runs back off independently. backsOff also limits the connection attempts during an API server outage,
// apart from the reads that each key's own backoff allows.
func backsOff(c checker) {
	rejected := c.limitRejections()
	c.onExchange(func(e apiserver.Exchange) {
		if isController(e.Actor) && listsOrWatches(e.Request) && e.Code != http.StatusOK {
			rejected(e, retriedRequest{actor: e.Actor, resource: e.Resource, detail: e.Labels})
		}
	})
	c.onEnd(func() {
		const loops = 7 // independent retry loops allowed per replica: Lease, Events, worker writes, and four for informers
		for _, o := range c.outages {
			if most := loops*(o.length().Seconds()+10)*2 + float64(o.readsWithinBackoff()); !o.to.IsZero() && float64(o.dials) > most {
				c.reportf("the controller made %d connection attempts in an outage of %s, want at most %.0f", o.dials, o.length(), most)
			}
		}
	})
}

// retriesAreRateLimited checks invariant I11b: a worker retries a rejected request at most once per second, averaged over 30 s.
//
// If a run's Task or Pipeline is missing, the run waits three seconds for it. Editing the run in that time causes a new lookup, which is not a retry.
func retriesAreRateLimited(c checker) {
	rejected := c.limitRejections()
	edited := map[string]bool{} // namespaces where a client edited a new run, and the controller has not yet looked up its Task or Pipeline again
	c.onExchange(func(e apiserver.Exchange) {
		missing, ns := e.Code == http.StatusNotFound, e.Key.Namespace
		switch {
		case !isController(e.Actor):
			if isReconciled(e.Resource) && e.Before != nil && e.After != nil && e.At.Sub(c.runs[e.After.GetUID()].created) < 3*time.Second {
				edited[ns] = true
			}
		case missing && e.Verb == "get" && (e.Resource == "tasks" || e.Resource == "pipelines") && edited[ns]:
			delete(edited, ns)
		case missing && e.Resource == "serviceaccounts": // not counted: many runs look up the same ServiceAccount, which would resemble fast retries
		case e.Code >= 400 && !listsOrWatches(e.Request) && e.Resource != "leases" && e.Resource != "events":
			rejected(e, retriedRequest{e.Actor, e.Resource, e.Verb + " " + e.Subresource, e.Key})
		}
	})
}

// secretsAreNotDisclosed checks invariant I12: the secret test value (the constant canary) never appears in Events, conditions, labels, logs or metrics. It may
// appear in a run's spec, resolved spec and results.
func secretsAreNotDisclosed(c checker) {
	c.on(func(e apiserver.Exchange) bool { return e.Committed() && e.After != nil && isController(e.Actor) }, func(e apiserver.Exchange) {
		var conditions crds.Conditions
		switch e.Resource {
		case "events":
			if bytes.Contains(e.After.JSON(), []byte(canary)) {
				c.reportf("an Event contains the secret: %s", e.After.JSON())
			}
		case "taskruns":
			conditions = apiserver.As[crds.TaskRun](e.After).Status.Conditions
		case "pipelineruns":
			conditions = apiserver.As[crds.PipelineRun](e.After).Status.Conditions
		}
		if isReconciled(e.Resource) && strings.Contains(text(conditions)+text(e.After.GetLabels()), canary) {
			c.reportf("the conditions or labels of %s contain the secret: %s %s", e.Key, text(conditions), text(e.After.GetLabels()))
		}
	})
	c.onEnd(func() {
		if before, _, found := strings.Cut(c.logs.String(), canary); found {
			c.reportf("the log contains the secret after: %s", before[max(0, len(before)-200):])
		}
		for pod, text := range c.Metrics {
			if strings.Contains(text, canary) {
				c.reportf("the metrics of %s contain the secret", pod)
			}
		}
	})
}
