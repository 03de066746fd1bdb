package simulation

import (
	"bytes"
	"cmp"
	"strings"
	"sync"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/test/simulation/apiserver"
)

// Facts is the record of a simulation that all invariants share. It has one Run for each run and one Pod for each pod that ever existed.
type Facts struct {
	TaskRuns, PipelineRuns []*Run // in order of creation
	// Faults counts the injected faults by kind.
	Faults map[string]int
	// Counts says how often each notable event, such as a failover, happened. Tests use it to confirm that a simulation exercised a feature.
	Counts map[string]int
	// Used counts the requests that each RBAC permission allowed.
	Used map[Grant]int
	// Metrics holds the final /metrics output of each controller pod.
	Metrics map[string]string
	// Flood holds the measurements of FloodScenario.
	Flood Flood

	config    Config
	faultless bool // the plan injects no fault

	start, faultsEnd, quietStart, end time.Time // when the simulation began, faults stopped, the idle period began, and the simulation ended; zero until then

	runs        map[types.UID]*Run
	pods        []*Pod // in order of creation
	podsByUID   map[types.UID]*Pod
	pvcExists   map[types.NamespacedName]bool
	imagePushes map[string][]time.Time // see World.pushImage
	builds      []*build               // the runs that the workload Trust has drawn, in order of creation
	deliveries  []*delivery            // the same for the workload Deployments

	objectCounts   map[string]int    // number of objects of each resource at the end; only pods with a TaskRun label are counted
	latestVersions map[string]uint64 // each resource's latest resourceVersion at the final metrics scrape
	samples        []sample

	outages       []outage
	silentWatches []silentWatch

	writer  string               // the replica that most recently wrote a run, pod or PVC
	renewed map[string]time.Time // when each controller process last wrote a Lease
	ranges  map[string]string    // the namespace range that each controller process last claimed in a shard Lease
	exits   []exit
	leaks   string // stacks of leaked goroutines
	logs    lockedBuffer
}

type period struct{ from, to time.Time }

func (p period) length() time.Duration { return p.to.Sub(p.from) }

// An outage is a period in which the API server is unavailable.
type outage struct {
	period

	dials int            // connection attempts during the outage
	reads map[string]int // how many of them were reads of a single Tekton object, by process and path
}

// A silentWatch is a watch on which the API server sent nothing until the client closed it.
type silentWatch struct {
	period

	watch apiserver.Request
}

// An exit records that a controller process exited without being killed.
type exit struct {
	actor      string
	terminated time.Time // when the process received SIGTERM, or zero if it did not
	at         time.Time
	err        error
}

func newFacts(p Plan, c Config) *Facts {
	return &Facts{
		Faults: map[string]int{}, Counts: map[string]int{}, Used: map[Grant]int{},
		config: c, start: time.Now(), faultless: p.Chaos == 0 && p.Crash == nil && p.StaleRestart == nil && p.MissedEvent == nil,
		runs: map[types.UID]*Run{}, podsByUID: map[types.UID]*Pod{}, pvcExists: map[types.NamespacedName]bool{},
		objectCounts: map[string]int{}, latestVersions: map[string]uint64{}, renewed: map[string]time.Time{},
		ranges: map[string]string{}, imagePushes: map[string][]time.Time{},
	}
}

// see records one API request and its response.
func (f *Facts) see(e apiserver.Exchange) {
	f.seeAccess(e)
	f.seeQuotaRejection(e)
	f.seeHistoryRequest(e)
	f.seeChildHistoryRequest(e)
	if !e.Committed() {
		return
	}
	if isController(e.Actor) && e.Resource == "leases" {
		if last, ok := f.renewed[e.Actor]; ok && e.At.Sub(last) > f.config.RenewDeadline {
			f.Counts["leases_regained"]++
		}
		f.renewed[e.Actor] = e.At
		if e.After != nil { // a shard that has released its range keeps that range's caches
			f.ranges[e.Actor] = cmp.Or(e.After.GetAnnotations()["millrace/claim"], f.ranges[e.Actor])
		}
	}
	if isController(e.Actor) && work(e.Request) {
		if f.writer != "" && f.writer != replicaOf(e.Actor) {
			f.Counts["failovers"]++
		}
		f.writer = replicaOf(e.Actor)
	}
	selected := func(o *apiserver.Object) bool { return o != nil && o.GetLabels()[labelTaskRun] != "" }
	unwatched := e.Resource == "pods" && !selected(e.Before) && !selected(e.After) // only a bookmark brings its version to a cache
	if e.After != nil && !unwatched && f.Metrics == nil {                          // caches are not checked after the final scrape
		f.latestVersions[e.Resource] = e.After.Version()
	}
	switch {
	case isRunResource(e.Resource):
		f.seeRun(e)
	case e.Resource == "pods":
		f.seePod(e)
	case e.Resource == "persistentvolumeclaims":
		f.pvcExists[e.Key] = e.After != nil
		if pvcCreated(e) && f.ownerOf(e.After) != nil {
			f.ownerOf(e.After).claims++
		}
	}
}

// seeEvent records that a watch has delivered an object to a controller process.
func (f *Facts) seeEvent(e apiserver.Event) {
	if f.outsideShard(e.Watch.Actor, e.Object.GetNamespace()) {
		return
	}
	if run := f.runs[e.Object.GetUID()]; run != nil {
		run.deliveredTo(e.Watch.Actor)
	}
}

// ownerOf returns the run that the object's controller owner reference points to, or nil.
func (f *Facts) ownerOf(o metav1.Object) *Run {
	if owner := metav1.GetControllerOf(o); owner != nil {
		return f.runs[owner.UID]
	}
	return nil
}

// recoveredBy reports whether, at time t, fault injection is over and the controller has had time to recover.
func (f *Facts) recoveredBy(t time.Time) bool {
	return f.faultless || !f.faultsEnd.IsZero() && t.Sub(f.faultsEnd) > recoveryTime
}

// countObjects records how many objects the server has at the end of the simulation.
func (f *Facts) countObjects(s *apiserver.Server) {
	for _, resource := range []string{"taskruns", "tasks", "stepactions", "serviceaccounts", "pipelineruns", "pipelines", "customruns", "nodes"} {
		f.objectCounts[resource] = len(s.Objects(resource))
	}
	for _, o := range s.Objects("pods") {
		if o.GetLabels()[labelTaskRun] != "" {
			f.objectCounts["pods"]++
		}
	}
}

// isController reports whether the API client name belongs to a process of the controller under test.
func isController(actor string) bool { return strings.HasPrefix(actor, "millrace-") }

// replicaOf returns the name of the pod in which a controller process runs. For example, the process millrace-0.2 runs in the pod millrace-0.
func replicaOf(actor string) string {
	pod, _, _ := strings.Cut(actor, ".")
	return pod
}

// lockedBuffer is a buffer that is safe for concurrent use.
type lockedBuffer struct {
	mu sync.Mutex
	b  bytes.Buffer
}

func (l *lockedBuffer) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.Write(p)
}

func (l *lockedBuffer) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.b.String()
}

// Logs returns what all controller processes have logged.
func (f *Facts) Logs() string { return f.logs.String() }
