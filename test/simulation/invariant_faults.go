package simulation

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

// silentWatchIsDropped checks that a client closes a watch that has sent nothing for 90 s (fault 5 in README.md). A healthy watch gets a bookmark
// every minute.
func silentWatchIsDropped(f *Facts, report report) Check {
	const maxDelay = 95 * time.Second
	return Check{OnEnd: func() {
		for _, s := range f.SilentWatches {
			if took := s.To.Sub(s.From); took > maxDelay {
				report("%s was silent from %s, and the client took %s to close it", s.Watch, s.From.Sub(f.Start), took)
			}
		}
	}}
}

// rejectionsAreAwaitedOrReported checks TaskRuns whose pod the API server rejects (fault 17 in README.md). Unless such a run is cancelled or times
// out, it must keep waiting, or fail with a message that quotes a permanent rejection. Invariant I2 detects a run that waits forever.
func rejectionsAreAwaitedOrReported(_ *Facts, report report) Check {
	refused := map[types.NamespacedName]string{} // the last pod creation error of each run that has no pod
	pods := map[types.NamespacedName]int{}       // number of existing pods, by run
	hadPod := map[types.NamespacedName]bool{}
	return Check{OnExchange: func(e apiserver.Exchange) {
		run := e.Key
		run.Name, _, _ = strings.Cut(run.Name, "-pod")
		switch {
		case podCreated(e):
			pods[run]++
			hadPod[run] = true
			delete(refused, run)
		case e.Resource == "pods" && e.Committed() && e.After == nil:
			pods[run]--
		case createsPod(e.Request) && pods[run] == 0 && (containsAny(e.Message, awaitedRejections()) || containsAny(e.Message, finalRejections())):
			refused[run] = e.Message
		}
		before, after, ok := taskRunUpdate(e)
		if !ok || refused[e.Key] == "" || before.IsDone() || !after.IsDone() || failedForRejection(after.Succeeded()) {
			return
		}
		if hadPod[e.Key] && after.Succeeded().Status == corev1.ConditionTrue {
			return // an earlier pod of this run succeeded, and its watch event arrived late
		}
		switch crds.TaskRunReason(after.Succeeded().Reason) {
		case crds.TaskRunReasonCancelled, crds.TaskRunReasonTimedOut:
		case crds.TaskRunReasonPodDeleted: // an earlier pod had started and was deleted
		default:
			report("%s ends with %s, but its only problem was this rejection of its pod: %s", e.Key, condition(e.After), refused[e.Key])
		}
	}}
}

// memoryIsBounded checks invariant I10: cache and queue sizes are bounded by the number of objects. Recently deleted objects count too, because their
// watch events may still be in flight.
func memoryIsBounded(f *Facts, report report) Check {
	gone, slow, started := deletions{byResource: map[string][]deletion{}}, slowReads{}, processStarts{}
	var met []sizeSample
	seen := 0
	look := func() {
		for ; seen < len(f.Samples); seen++ {
			s := f.Samples[seen]
			m := sizeSample{Sample: s, objects: gone.recent(s, slow, gone.version)}
			if m.queueable = m.objects; leaderAwaitsFirstList(s.Metrics) {
				m.queueable = gone.recent(s, slow, started[s.Pod].version-listLag)
			}
			met = append(met, m)
		}
	}
	return Check{
		OnExchange: func(e apiserver.Exchange) { look(); gone.see(e); slow.see(e); started.see(e, gone.version) },
		OnEnd: func() {
			look()
			for _, m := range met {
				m.check(f, report)
			}
			for pod, metrics := range f.Metrics {
				if metrics != "" {
					sizeSample{Sample{Pod: pod, At: f.End, Metrics: metrics}, f.ObjectCounts, f.ObjectCounts}.check(f, report)
				}
			}
		},
	}
}

// A sizeSample pairs the metrics of a controller process with the number of existing and recently deleted objects of each resource.
type sizeSample struct {
	Sample

	objects   map[string]int
	queueable map[string]int // the objects whose keys may be in a work queue
}

// leaderAwaitsFirstList reports whether the leader is still waiting for an informer's initial list. Its workers have not started then, so the keys of
// deleted runs stay in its work queues.
func leaderAwaitsFirstList(metrics string) bool {
	standby := metric(metrics, `leader_election_master_status{name="`+leaseName+`"}`) == 0
	return !standby && slices.ContainsFunc(resourcesOf(metrics), func(resource string) bool {
		return metric(metrics, `informer_relists_total{cause="start",resource="`+resource+`"}`) < 1
	})
}

// listLag is the number of resourceVersions by which a simulated stale list is out of date.
const listLag = 20

// processStarts maps each controller pod to the API server's resourceVersion at the time that the pod's current process sent its first request.
type processStarts map[string]processStart

type processStart struct {
	actor   string
	version int
}

func (p processStarts) see(e apiserver.Exchange, version int) {
	if pod, _, _ := strings.Cut(e.Actor, "."); p[pod].actor != e.Actor {
		p[pod] = processStart{e.Actor, version}
	}
}

func (m sizeSample) check(f *Facts, report report) {
	at := fmt.Sprintf("%s, %s after the start,", m.Pod, m.At.Sub(f.Start).Round(time.Second))
	for queue, resource := range queues() {
		m.checkQueue(at, queue, m.queueable[resource], report)
	}
	for _, resource := range resourcesOf(m.Metrics) {
		of := func(name, labels string) float64 {
			return max(0, metric(m.Metrics, name+`{resource="`+resource+`"`+labels+`}`))
		}
		there := float64(m.objects[resource])
		held := of("informer_store_objects", `,tier="plain"`) + of("informer_store_objects", `,tier="packed"`)
		if held > there {
			report("%s caches %g %s, want at most %g", at, held, resource, there)
		}
		if got := of("informer_queued_items", ""); got > there {
			report("%s has %g %s in its FIFO, want at most %g", at, got, resource, there)
		}
		if got := of("quarantined_keys", ""); got > there {
			report("%s has %g %s in quarantine, want at most %g", at, got, resource, there)
		}
		const least, each, huge = 64 << 10, 24 << 10, 2 << 20
		size := of("informer_store_bytes", `,tier="plain"`) + of("informer_store_bytes", `,tier="packed"`)
		if most := least + each*there + huge*float64(f.Faults["object of 1.5 MB"]); size > most {
			report("%s uses %g bytes to cache %g %s, want at most %g", at, size, held, resource, most)
		}
	}
}

func (m sizeSample) checkQueue(at, queue string, runs int, report report) {
	for _, state := range []string{"waiting", "backing_off", "ready", "processing"} {
		if got := metric(m.Metrics, `workqueue_keys{name="`+queue+`",state="`+state+`"}`); got > float64(runs) {
			report("%s has %g work queue keys in state %s, but there are only %d %ss", at, got, state, runs, queue)
		}
	}
	if got := metric(m.Metrics, `workqueue_depth{name="`+queue+`"}`); got > float64(runs) {
		report("%s has %g keys in its work queue, but there are only %d %ss", at, got, runs, queue)
	}
}

var stored = regexp.MustCompile(`informer_store_objects\{resource="([a-z]+)",tier="plain"\}`)

func resourcesOf(metrics string) []string {
	matches := stored.FindAllStringSubmatch(metrics, -1)
	all := make([]string, 0, len(matches))
	for _, m := range matches {
		all = append(all, m[1])
	}
	return all
}

// deletions records every deletion, and the server's latest resourceVersion.
type deletions struct {
	byResource map[string][]deletion
	version    int
}

type deletion struct {
	at      time.Time
	version int
}

func (d *deletions) see(e apiserver.Exchange) {
	switch {
	case !e.Committed():
	case e.After != nil:
		d.version, _ = strconv.Atoi(e.After.GetResourceVersion())
	default:
		d.version++
		d.byResource[e.Resource] = append(d.byResource[e.Resource], deletion{e.At, d.version})
	}
}

// slowReads records when each informer started a list or watch that the "slow network" fault delays, by controller pod and resource. While that
// request is open, the informer's cache may still hold deleted objects.
type slowReads map[[2]string]time.Time

func (w slowReads) see(e apiserver.Exchange) {
	if e.Verb != "watch" && (e.Verb != "list" || e.Key.Namespace != "") {
		return
	}
	pod, _, _ := strings.Cut(e.Actor, ".")
	key := [2]string{pod, e.Resource}
	delete(w, key)
	if e.Fault == "slow network" {
		w[key] = e.At
	}
}

// recent returns the maximum number of objects of each resource that a controller may have cached. It counts existing objects, plus objects whose
// delete event may still be undelivered: those deleted in the last 15 minutes (enough for a network partition), after the given resourceVersion,
// or during a slow list or watch.
func (d *deletions) recent(s Sample, slow slowReads, from int) map[string]int {
	counts := maps.Clone(s.Objects)
	for resource, all := range d.byResource {
		opened, isSlow := slow[[2]string{s.Pod, resource}]
		cached := int(metric(s.Metrics, `informer_store_resource_version{resource="`+resource+`"}`))
		for _, gone := range all {
			undelivered := isSlow && (gone.at.After(opened) || cached > 0 && gone.version > cached)
			if s.At.Sub(gone.at) < 15*time.Minute || gone.version > from || undelivered {
				counts[resource]++
			}
		}
	}
	return counts
}

// metric returns the value of a series in Prometheus text output, or -1 if the series is missing.
func metric(text, name string) float64 {
	rest, ok := strings.CutPrefix(text, name+" ")
	if !ok {
		_, rest, ok = strings.Cut(text, "\n"+name+" ")
	}
	if !ok {
		return -1
	}
	value, _, _ := strings.Cut(rest, "\n")
	if v, err := strconv.ParseFloat(strings.TrimSpace(value), 64); err == nil {
		return v
	}
	return -1
}
