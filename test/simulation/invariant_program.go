package simulation

import (
	"regexp"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

// noWritesWhenIdle checks invariant I6: an idle controller writes nothing except Lease renewals and delayed Events.
func noWritesWhenIdle(f *Facts, report report) Check {
	return Check{OnExchange: func(e apiserver.Exchange) {
		if !f.QuietStart.IsZero() && isController(e.Actor) && work(e.Request) {
			report("unexpected write %s, %s into the idle period", e, e.At.Sub(f.QuietStart).Round(time.Second))
		}
	}}
}

// cachesConverge checks invariant I7 through the metrics: in the end, the caches match the server and the queues are empty.
func cachesConverge(f *Facts, report report) Check {
	return Check{OnEnd: func() {
		for pod, metrics := range f.Metrics {
			if metrics == "" {
				report("%s has no metrics", pod)
				continue
			}
			for resource, held := range f.ObjectCounts {
				checkCache(pod, metrics, resource, held, f.LatestVersions[resource], report)
			}
			if metric(metrics, `leader_election_master_status{name="millrace-controller"}`) == 1 {
				queuesAreEmpty(pod, metrics, report)
			}
		}
	}}
}

func checkCache(pod, metrics, resource string, held int, newest uint64, report report) {
	of := func(name string) float64 { return metric(metrics, name+`{resource="`+resource+`"}`) }
	tier := func(name string) float64 {
		return metric(metrics, `informer_store_objects{resource="`+resource+`",tier="`+name+`"}`)
	}
	if got := tier("plain") + max(0, tier("packed")); got != float64(held) {
		report("%s caches %g %s, but the server has %d", pod, got, resource, held)
	}
	checkFIFODrained(pod, metrics, resource, report)
	if got := of("informer_store_resource_version"); got < float64(newest) && held > 0 {
		report("the %s cache of %s is at resourceVersion %g, want at least %d", resource, pod, got, newest)
	}
}

func checkFIFODrained(pod, metrics, resource string, report report) {
	of := func(name string) float64 { return metric(metrics, name+`{resource="`+resource+`"}`) }
	if got := of("informer_queued_items"); got > 0 {
		report("%s still has %g %s in its FIFO", pod, got, resource)
	}
	if got := of("quarantined_keys"); got > 0 {
		report("%s has %g %s in quarantine", pod, got, resource)
	}
}

func queuesAreEmpty(pod, metrics string, report report) {
	for queue := range queues() {
		if got := metric(metrics, `workqueue_depth{name="`+queue+`"}`); got > 0 {
			report("%s has %g keys in its queue of %ss", pod, got, queue)
		}
	}
}

// queues maps the name of each work queue to the resource that it reconciles.
func queues() map[string]string {
	return map[string]string{"taskrun": "taskruns", "pipelinerun": "pipelineruns"}
}

// writesAreGuarded checks invariant I8: only the leader writes, and it uses UID or resourceVersion preconditions.
func writesAreGuarded(f *Facts, report report) Check {
	lease := leaseLog{sent: map[string]time.Time{}}
	return Check{OnExchange: func(e apiserver.Exchange) {
		lease.see(e)
		if !isController(e.Actor) || !work(e.Request) || !e.Committed() {
			return
		}
		if what := missingPrecondition(e); what != "" {
			report("%s has no %s precondition", e.Request, what)
		}
		lease.check(e, f.RenewDeadline+f.RetryPeriod, report)
	}}
}

// missingPrecondition names the precondition that a write needs but lacks, or returns "".
func missingPrecondition(e apiserver.Exchange) string {
	switch {
	case e.Verb == "create":
		return ""
	case (e.Resource == "taskruns" || e.Resource == "pipelineruns") && e.ResourceVersion == "":
		return "resourceVersion"
	case e.Resource == "pods" && e.UID == "":
		return "UID"
	case e.Verb == "delete" && isWaiting(e.Before) && e.ResourceVersion == "":
		return "resourceVersion" // a UID precondition is not enough, because a pod keeps its UID when a TaskRun adopts it
	default:
		return ""
	}
}

// leaseLog tracks the holder and the renewals of the leader Lease.
type leaseLog struct {
	sent   map[string]time.Time // when each controller process last sent a Lease renewal
	holder string
	since  time.Time
}

func (l *leaseLog) see(e apiserver.Exchange) {
	if e.Resource != "leases" || !e.Committed() || e.After == nil || e.Key.Name != leaseName {
		return
	}
	lease := apiserver.As[coordinationv1.Lease](e.After)
	if id := lease.Spec.HolderIdentity; id != nil && *id != l.holder {
		l.holder, l.since = *id, e.At
	}
	if isController(e.Actor) {
		l.sent[e.Actor] = e.Sent
	}
}

// check reports a violation if a controller process sent a write after its leader Lease had expired or passed to another replica.
func (l *leaseLog) check(e apiserver.Exchange, maxDelay time.Duration, report report) {
	last, ok := l.sent[e.Actor]
	if !ok {
		report("%s was sent by a process that never held the Lease", e.Request)
	} else if late := e.Sent.Sub(last); late > maxDelay {
		report("%s was sent %s after the last Lease renewal", e.Request, late)
	}
	if pod, _, _ := strings.Cut(e.Actor, "."); l.holder != pod && e.Sent.After(l.since.Add(maxDelay)) {
		report("%s was sent while %q held the Lease", e.Request, l.holder)
	}
}

// shutdownIsClean checks invariant I9: a controller process stops within 30 s and leaks no goroutines.
func shutdownIsClean(f *Facts, report report) Check {
	return Check{OnEnd: func() {
		if f.Leaks != "" {
			report("leaked goroutines:\n%s", f.Leaks)
		}
		for _, s := range f.Shutdowns {
			if s.Took > 30*time.Second {
				report("%s took %s to stop", s.Actor, s.Took)
			}
		}
	}}
}

// backsOff checks invariant I11: rejected lists and watches are retried at most once per second, averaged over 30 s, and connection attempts are
// limited similarly. Each run backs off separately, so lists are counted per label selector.
func backsOff(f *Facts, report report) Check {
	const window = 30 * time.Second
	type who struct{ actor, resource, selector string }
	refused := map[who][]time.Time{}
	return Check{
		OnExchange: func(e apiserver.Exchange) {
			if !isController(e.Actor) || e.Verb != "list" && e.Verb != "watch" || e.Code == 200 {
				return
			}
			w := who{e.Actor, e.Resource, e.Labels}
			refused[w] = append(refused[w], e.At)
			for e.At.Sub(refused[w][0]) > window {
				refused[w] = refused[w][1:]
			}
			if n := len(refused[w]); float64(n) > window.Seconds() {
				report("%s had its list or watch of %s rejected %d times in %s", e.Actor, e.Resource, n, window)
			}
		},
		OnEnd: func() {
			const resources = 7 // independent retry loops allowed per replica: Lease, Events, worker writes, and four for informers
			for _, o := range f.Outages {
				if o.To.IsZero() {
					continue
				}
				if most := resources * (o.To.Sub(o.From).Seconds() + 10) * 2; float64(o.Dials) > most {
					report("%d connection attempts are too many for an outage of %s", o.Dials, o.To.Sub(o.From))
				}
			}
		},
	}
}

var secret = regexp.MustCompile(canary)

// secretsAreNotDisclosed checks invariant I12: a test secret never appears in Events, conditions, labels, logs or metrics. It may appear in a run's
// spec, resolved spec and results.
func secretsAreNotDisclosed(f *Facts, report report) Check {
	return Check{
		OnExchange: func(e apiserver.Exchange) {
			if !e.Committed() || e.After == nil || !isController(e.Actor) {
				return
			}
			switch e.Resource {
			case "events":
				if secret.Match(e.After.JSON()) {
					report("an Event contains the secret: %s", e.After.JSON())
				}
			case "taskruns":
				run := apiserver.As[crds.TaskRun](e.After)
				if secret.MatchString(text(run.Status.Conditions)) || secret.MatchString(text(run.Labels)) {
					report("the conditions or labels of %s contain the secret", e.Key)
				}
			case "pipelineruns":
				run := apiserver.As[crds.PipelineRun](e.After)
				if secret.MatchString(text(run.Status.Conditions)) || secret.MatchString(text(run.Labels)) {
					report("the conditions or labels of %s contain the secret", e.Key)
				}
			}
		},
		OnEnd: func() {
			if i := strings.Index(f.Logs(), canary); i >= 0 {
				logs := f.Logs()
				report("the log contains the secret after: %s", logs[max(0, i-200):i])
			}
			for pod, text := range f.Metrics {
				if strings.Contains(text, canary) {
					report("the metrics of %s contain the secret", pod)
				}
			}
		},
	}
}
