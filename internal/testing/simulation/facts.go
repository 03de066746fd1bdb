package simulation

import (
	"encoding/json"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/testing/simulation/apiserver"
	"millrace/internal/testing/simulation/kubelet"
)

// Facts are what invariants may know beside the exchanges.
type Facts struct {
	Start, FaultsEnd, QuietStart, End time.Time // Calm, Quiet and Over are zero until then

	Runs           map[types.UID]*Run // TaskRuns
	PipelineRuns   map[types.UID]*PipelineRun
	Faults         map[string]int    // by kind
	PodsCreated    map[types.UID]int // by run
	ClaimsCreated  map[types.UID]int // likewise
	claims         map[types.NamespacedName]bool
	Outages        []Outage
	Shutdowns      []Shutdown
	Violations     []Violation
	Metrics        map[string]string // by pod, at the end
	Leaks          string            // goroutines that should be gone
	ObjectCounts   map[string]int    // objects at the end, by resource; of pods those of runs
	LatestVersions map[string]uint64 // version of the last change before the metrics were read, by resource

	RenewDeadline, RetryPeriod time.Duration

	FaultFacts

	Prestart   PrestartCounts
	prestarted map[types.UID]*prestartedPod

	Controls   ControlCounts
	customRuns map[types.UID]*Run
	faultless  bool // the plan injects no fault

	Failovers int    // how often another replica took over the writes
	writer    string // the replica that wrote last

	Exits  []UnexpectedExit // of processes
	dead   map[string]bool  // processes that were killed
	exited map[string]bool  // processes that returned by themselves or on request

	logs  lockedBuffer
	links []*apiserver.Link
}

// Logs are all that the programs have logged.
func (f *Facts) Logs() string { return f.logs.String() }

// Crashes returns the number of processes that were killed.
func (f *Facts) Crashes() int { return len(f.dead) }

// seeWriter counts failovers.
func (f *Facts) seeWriter(e apiserver.Exchange) {
	if !program(e.Actor) || !work(e.Request) {
		return
	}
	replica, _, _ := strings.Cut(e.Actor, ".")
	if f.writer != "" && f.writer != replica {
		f.Failovers++
	}
	f.writer = replica
}

// A Run is a TaskRun, or what a PipelineRun has in common with one, and what is
// expected of it.
type Run struct {
	Key     types.NamespacedName
	Created time.Time
	Expect  Expect
	// Disturbances is what happened to it besides its work; empty: nothing.
	Disturbances []string
	Deleted      bool // deleted
	Completed    time.Time
	Last         *apiserver.Object
}

// Expect is what a run comes to if nothing happens to it but its work.
type Expect struct {
	Reason   string        `json:"reason"`   // of its condition in the end
	Results  string        `json:"results"`  // name=value, with commas
	Work     time.Duration `json:"work"`     // how long the steps of all attempts take, at most
	Attempts int           `json:"attempts"` // that it is given; 0 and 1 are the same
	Claims   int           `json:"claims"`   // that are made for it

	// Runs are how many TaskRuns each task of a PipelineRun has; one that is not named
	// has none.
	Runs map[string]int `json:"runs,omitempty"`
	// TaskWork is the Work of each TaskRun of a PipelineRun, if that is more than a few seconds.
	TaskWork time.Duration `json:"taskWork,omitempty"`
	// Partial is true if a failure stops the run at a point that depends on timing. Runs is then an upper bound.
	Partial bool `json:"partial,omitempty"`
	// Controls are nil unless the invariants of the controls apply to the run.
	Controls *ExpectedControls `json:"controls,omitempty"`
}

// An Outage is a period in which the API server is unavailable.
type Outage struct {
	From, To time.Time
	Dials    int // connections that were asked for in it
}

// A Shutdown is the exit of a process that was asked to stop.
type Shutdown struct {
	Actor string
	Took  time.Duration
	Err   error
}

func newFacts(w *World) *Facts {
	return &Facts{
		Start: w.begun, Runs: map[types.UID]*Run{}, PipelineRuns: map[types.UID]*PipelineRun{}, Faults: map[string]int{}, PodsCreated: map[types.UID]int{}, ClaimsCreated: map[types.UID]int{}, claims: map[types.NamespacedName]bool{},
		ObjectCounts: map[string]int{}, LatestVersions: map[string]uint64{}, dead: map[string]bool{}, exited: map[string]bool{},
		prestarted:    map[types.UID]*prestartedPod{},
		customRuns:    map[types.UID]*Run{},
		faultless:     w.Plan.Chaos == 0 && w.Plan.Crash == nil && w.Plan.StaleRestart == nil && w.Plan.MissedEvent == nil,
		RenewDeadline: w.setting.RenewDeadline, RetryPeriod: w.setting.RetryPeriod,
		FaultFacts: FaultFacts{Grants: w.setting.Grants, Used: map[Grant]int{}},
	}
}

// see follows the runs.
func (f *Facts) see(e apiserver.Exchange) {
	f.shown(e)
	f.seeQuotaRejection(e)
	if !e.Committed() {
		return
	}
	f.seeWriter(e)
	if e.After != nil && f.Metrics == nil { // afterwards nobody asks what is in the caches (seed 1251)
		f.LatestVersions[e.Resource] = e.After.Version()
	}
	if run, ok := born(e, "pods"); ok {
		f.PodsCreated[run]++
	}
	if run, ok := born(e, "persistentvolumeclaims"); ok {
		f.ClaimsCreated[run]++
	}
	if e.Resource == "persistentvolumeclaims" {
		f.claims[e.Key] = e.After != nil
	}
	switch e.Resource {
	case "pods":
		f.seePod(e)
	case "taskruns":
		f.seeTaskRun(e)
		f.seeChild(e, isDone[crds.TaskRun])
	case "pipelineruns":
		f.seePipelineRun(e)
	case "customruns":
		f.seeCustomRun(e)
	}
}

func (f *Facts) seeTaskRun(e apiserver.Exchange) {
	if e.Before == nil {
		run := newRun(e)
		if p := f.parent(e.After); p != nil {
			run.Expect = Expect{Work: p.Expect.TaskWork, Controls: p.Expect.Controls.inherited()} // what its annotations tell is of the PipelineRun, which has handed them down
		}
		f.Runs[e.After.GetUID()] = &run
		return
	}
	if run := f.Runs[e.Before.GetUID()]; run != nil {
		run.see(e, isDone[crds.TaskRun])
		if e.After != nil && failedForRejection(apiserver.As[crds.TaskRun](e.After).Succeeded()) {
			run.Disturbances = append(run.Disturbances, "its pod was rejected")
		}
	}
}

// isDone tells that a run of that kind has ended.
func isDone[T any, P interface {
	*T
	IsDone() bool
}](o *apiserver.Object) bool {
	return P(apiserver.As[T](o)).IsDone()
}

func newRun(e apiserver.Exchange) Run {
	return Run{Key: e.Key, Created: e.At, Expect: expectation(e.After), Last: e.After}
}

// see is told of a change of the run.
func (r *Run) see(e apiserver.Exchange, isDone func(*apiserver.Object) bool) {
	if e.After == nil {
		r.Deleted = true
		return
	}
	r.Last = e.After
	if r.Completed.IsZero() && isDone(e.After) {
		r.Completed = e.At
	}
	if !program(e.Actor) && e.Before.GetGeneration() != e.After.GetGeneration() {
		r.Disturbances = append(r.Disturbances, "its spec was changed")
	}
}

const expectAnnotation = "simulation/expect"

// expectation is what the users have written on the run.
func expectation(o *apiserver.Object) (x Expect) {
	// A run of which nobody has said what it comes to is expected to end, and no more.
	_ = json.Unmarshal([]byte(o.GetAnnotations()[expectAnnotation]), &x)
	return x
}

func (x Expect) annotation() map[string]string { return map[string]string{expectAnnotation: text(x)} }

// disturbOwner notes what happened to an object of a run.
func (f *Facts) disturbOwner(o metav1.Object, kind string) {
	if owner := metav1.GetControllerOf(o); owner != nil {
		if run := f.Runs[owner.UID]; run != nil {
			run.Disturbances = append(run.Disturbances, kind)
		} else if p := f.PipelineRuns[owner.UID]; p != nil {
			p.Disturbances = append(p.Disturbances, kind)
		}
	}
}

// disturbNext notes what happened to an object of a run that has gone, whose name another
// has already that waits for the object to go, too.
func (f *Facts) disturbNext(key types.NamespacedName, gone types.UID, kind string) {
	for uid, run := range f.Runs {
		if run.Key == key && uid != gone && !run.Deleted && run.Completed.IsZero() {
			run.Disturbances = append(run.Disturbances, kind)
		}
	}
}

// ownWork is the longest that a run may take by itself, with what happened to it.
func (f *Facts) ownWork() time.Duration {
	longest := time.Duration(0)
	for _, run := range f.Runs {
		longest = max(longest, run.allowance())
	}
	for _, run := range f.PipelineRuns {
		longest = max(longest, f.allowanceOf(run))
	}
	return longest
}

// startOfPod is what the start of the containers of one pod may take.
const startOfPod = 15 * time.Second

// allowance is the run's own time: its work, starts of containers in each attempt
// that it may have, and what lost nodes take to be given up.
func (r *Run) allowance() time.Duration {
	attempts := 1 + apiserver.As[crds.TaskRun](r.Last).Spec.Retries
	return r.Expect.Work + time.Duration(attempts)*startOfPod + r.lostTime()
}

// lostTime is what lost nodes take to be given up.
func (r *Run) lostTime() (lost time.Duration) {
	for _, what := range r.Disturbances {
		if kubelet.IsNodeFault(what) {
			lost += 3 * time.Minute
		}
	}
	return lost
}

// final counts what is there at the end.
func (f *Facts) final(s *apiserver.Server) {
	for _, resource := range []string{"taskruns", "tasks", "stepactions", "serviceaccounts", "pipelineruns", "pipelines", "customruns", "nodes"} {
		f.ObjectCounts[resource] = len(s.Objects(resource))
	}
	for _, o := range s.Objects("pods") {
		if o.GetLabels()["tekton.dev/taskRun"] != "" {
			f.ObjectCounts["pods"]++
		}
	}
}
