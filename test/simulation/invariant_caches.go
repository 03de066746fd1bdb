package simulation

import (
	"fmt"
	"maps"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/test/simulation/apiserver"
)

// cachesConverge checks invariant I7 in the final metrics: the caches match the API server, and the queues are empty.
func cachesConverge(c checker) {
	c.onFinalMetrics(func(pod string, m metrics) {
		for resource := range c.objectCounts {
			if slices.Contains(m.resources(), resource) {
				c.checkCache(pod, resource, m.cached(resource), m.version(resource))
			} else {
				c.reportf("%s has no cache of %s", pod, resource)
			}
		}
		c.checkDrained(pod, m, m.leading() == 1)
	})
}

// shardCachesConverge checks invariant I7s in the final metrics. For each resource, the shards' cache sizes must add up to the server's object count, and at
// least one cache must have the latest resourceVersion. Nodes are not sharded, so each replica that watches pods must cache every Node.
func shardCachesConverge(c checker) {
	total, newest := map[string]float64{}, map[string]float64{}
	c.onFinalMetrics(func(pod string, m metrics) {
		c.checkDrained(pod, m, true)
		for resource := range c.objectCounts {
			total[resource], newest[resource] = total[resource]+m.cached(resource), max(newest[resource], m.version(resource))
		}
		if _, counted := c.objectCounts["nodes"]; counted && slices.Contains(m.resources(), "pods") {
			c.checkCache(pod, "nodes", m.cached("nodes"), m.version("nodes"))
		}
	})
	c.onEnd(func() {
		for resource := range c.objectCounts {
			if resource != "nodes" {
				c.checkCache("the set of all shards", resource, total[resource], newest[resource])
			}
		}
	})
}

// onFinalMetrics calls do with each controller pod's metrics when the simulation ends. A pod without metrics is a violation.
func (c checker) onFinalMetrics(do func(pod string, m metrics)) {
	c.onEnd(func() {
		for pod, text := range c.Metrics {
			if text == "" {
				c.reportf("%s has no metrics", pod)
			} else {
				do(pod, metrics(text))
			}
		}
	})
}

// checkCache compares the size and the resourceVersion of a cache with the server's.
func (c checker) checkCache(holder, resource string, cached, version float64) {
	if cached != float64(c.objectCounts[resource]) {
		c.reportf("%s caches %g %s, but the server has %d", holder, cached, resource, c.objectCounts[resource])
	}
	if version < float64(c.latestVersions[resource]) && c.objectCounts[resource] > 0 {
		c.reportf("%s caches %s at resourceVersion %g, want at least %d", holder, resource, version, c.latestVersions[resource])
	}
}

// checkDrained checks that a controller process has empty informer FIFOs and no quarantined keys (objects that it could not parse and must fetch again). If
// hasWorkers is set, its work queues must be empty too.
func (c checker) checkDrained(pod string, m metrics, hasWorkers bool) {
	for resource := range c.objectCounts {
		c.checkInformerQueues(pod, m, resource, 0)
	}
	for queue := range queues() {
		if got := m.depth(queue); hasWorkers && got > 0 {
			c.reportf("%s has %g keys in its queue of %ss, want 0", pod, got, queue)
		}
	}
}

func (c checker) checkInformerQueues(who string, m metrics, resource string, most float64) {
	if got := m.of("informer_queued_items", resource); got > most {
		c.reportf("%s has %g %s in its FIFO, want at most %g", who, got, resource, most)
	}
	if got := m.of("quarantined_keys", resource); got > most {
		c.reportf("%s has %g %s in quarantine, want at most %g", who, got, resource, most)
	}
}

// memoryIsBounded checks invariant I10: cache and queue sizes are bounded by the number of objects. Recently deleted objects count too, because their
// watch events may still be in flight.
func memoryIsBounded(c checker) {
	h := &deletionHistory{
		created: map[types.UID]time.Time{}, deletions: map[string][]deletion{},
		slowReads: map[[2]string]time.Time{}, starts: map[string]processStart{}, renewals: map[string]time.Time{},
	}
	var checks []func()
	boundNewSamples := func() { // computes the size limits for new metrics samples; call it before each h.see
		for _, s := range c.samples[len(checks):] {
			cacheable, queueable := h.mayBeCached(s), h.mayBeQueued(s)
			checks = append(checks, func() { c.checkSizes(s, cacheable, queueable) })
		}
	}
	c.onExchange(func(e apiserver.Exchange) {
		boundNewSamples()
		h.see(e)
	})
	c.onEnd(func() {
		boundNewSamples()
		for _, check := range checks {
			check()
		}
		for pod, text := range c.Metrics {
			c.checkSizes(sample{metrics: metrics(text), pod: pod, at: c.end}, c.objectCounts, c.objectCounts)
		}
	})
}

// awaitsFirstList reports whether a process is still waiting for an informer's initial list. Until that list arrives, no workers run.
func (m metrics) awaitsFirstList() bool {
	return slices.ContainsFunc(m.resources(), func(resource string) bool {
		return m.value(`informer_relists_total{cause="start",resource="`+resource+`"}`) < 1
	})
}

// checkSizes checks the cache and queue sizes in a metrics sample. The maps cacheable and queueable give the maximum number of objects, by resource.
func (c checker) checkSizes(s sample, cacheable, queueable map[string]int) {
	who := fmt.Sprintf("%s, %s after the start,", s.pod, s.at.Sub(c.start).Round(time.Second))
	for queue, resource := range queues() {
		runs := float64(queueable[resource])
		for _, state := range []string{"waiting", "backing_off", "ready", "processing"} {
			if got := s.value(`workqueue_keys{name="` + queue + `",state="` + state + `"}`); got > runs {
				c.reportf("%s has %g work queue keys in state %s, but there are only %g %s", who, got, state, runs, resource)
			}
		}
		if got := s.depth(queue); got > runs {
			c.reportf("%s has %g keys in its work queue, but there are only %g %s", who, got, runs, resource)
		}
	}
	for _, resource := range s.resources() {
		const least, each, huge = 64 << 10, 24 << 10, 2 << 20
		objects := float64(cacheable[resource])
		if got := s.cached(resource); got > objects {
			c.reportf("%s caches %g %s, want at most %g", who, got, resource, objects)
		}
		if size, most := s.inCache("informer_store_bytes", resource), least+each*objects+huge*float64(c.Faults["object of 1.5 MB"]); size > most {
			c.reportf("%s uses %g bytes to cache %g %s, want at most %g", who, size, s.cached(resource), resource, most)
		}
		c.checkInformerQueues(who, s.metrics, resource, objects)
	}
}

// A deletionHistory records every deletion. It also records slow reads and process starts, which can delay a controller's view of a deletion.
type deletionHistory struct {
	version   int                     // the server's latest resourceVersion
	created   map[types.UID]time.Time // when each object was created
	deletions map[string][]deletion   // by resource
	slowReads map[[2]string]time.Time // when an informer opened a list or watch that "slow network" delays, by controller pod and resource
	starts    map[string]processStart // by controller pod
	renewals  map[string]time.Time    // when each process last wrote the leader Lease
}

type deletion struct {
	created time.Time
	at      time.Time
	version int
}

// A processStart holds the server's resourceVersion at the time that a process sent its first request.
type processStart struct {
	actor   string
	version int
}

func (h *deletionHistory) see(e apiserver.Exchange) {
	pod := replicaOf(e.Actor)
	switch {
	case e.Committed() && e.After != nil:
		h.version = int(e.After.Version())
		if created(e) {
			h.created[e.After.GetUID()] = e.At
		}
		if e.Resource == "leases" && e.After.GetName() == leaseName {
			h.renewals[e.Actor] = e.At
		}
	case e.Committed():
		h.version++
		h.deletions[e.Resource] = append(h.deletions[e.Resource], deletion{h.created[e.Before.GetUID()], e.At, h.version})
	case e.Verb != "watch" && (e.Verb != "list" || e.Key.Namespace != ""):
	case e.Fault == "slow network":
		h.slowReads[[2]string{pod, e.Resource}] = e.At
	default:
		delete(h.slowReads, [2]string{pod, e.Resource})
	}
	if h.starts[pod].actor != e.Actor {
		h.starts[pod] = processStart{e.Actor, h.version}
	}
}

// mayBeCached returns the maximum number of objects of each resource that a controller may have cached.
func (h *deletionHistory) mayBeCached(s sample) map[string]int {
	counts := maps.Clone(s.objects)
	for resource, all := range h.deletions {
		counts[resource] += count(all, h.mayBeInFlight(s, resource))
	}
	return counts
}

// mayBeQueued returns the maximum number of keys of each resource in a controller's work queues. Until the workers first start, the queues
// also keep the key of each object that the process saw as the leader, even if the object is deleted or the Lease is lost.
func (h *deletionHistory) mayBeQueued(s sample) map[string]int {
	if !s.awaitsFirstList() {
		return h.mayBeCached(s)
	}
	start, termEnd := h.starts[s.pod], s.at
	if s.leading() == 0 {
		renewed, hasLed := h.renewals[start.actor]
		if !hasLed {
			return h.mayBeCached(s)
		}
		termEnd = renewed.Add(time.Minute) // the Lease has expired by then
	}
	counts := maps.Clone(s.objects)
	for resource, all := range h.deletions {
		inFlight := h.mayBeInFlight(s, resource)
		counts[resource] += count(all, func(d deletion) bool {
			return inFlight(d) || d.version > start.version-listLag && d.created.Before(termEnd)
		})
	}
	return counts
}

// mayBeInFlight returns a predicate for the deletions whose watch event may not have reached a controller yet. Such a deletion happened
// in the last 15 minutes, which is long enough to cover a network partition, or a slow list or watch may be delaying it.
func (h *deletionHistory) mayBeInFlight(s sample, resource string) func(deletion) bool {
	opened, isSlow := h.slowReads[[2]string{s.pod, resource}]
	cached := int(s.version(resource))
	return func(d deletion) bool {
		return s.at.Sub(d.at) < 15*time.Minute || d.version > h.version || isSlow && (d.at.After(opened) || cached > 0 && d.version > cached)
	}
}
