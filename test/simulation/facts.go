package simulation

import (
	"encoding/json"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
	"millrace/test/simulation/kubelet"
)

// Facts is the state of a simulation that all invariants share.
type Facts struct {
	Start, FaultsEnd, QuietStart, End time.Time // boundaries of the simulation's phases; zero until reached

	Runs           map[types.UID]*Run // all TaskRuns, by UID
	PipelineRuns   map[types.UID]*PipelineRun
	Faults         map[string]int    // number of injected faults, by kind
	PodsCreated    map[types.UID]int // number of pods created, by run UID
	ClaimsCreated  map[types.UID]int // number of PVCs created, by run UID
	claims         map[types.NamespacedName]bool
	Outages        []Outage
	Stalls         []Outage // the times during which one replica's network delayed all data
	Shutdowns      []Shutdown
	Violations     []Violation
	Metrics        map[string]string // the final /metrics output of each controller pod
	Leaks          string            // stacks of leaked goroutines
	ObjectCounts   map[string]int    // final counts by resource; pods count only if labelled with a TaskRun
	LatestVersions map[string]uint64 // each resource's latest resourceVersion at the final metrics scrape

	RenewDeadline, RetryPeriod time.Duration

	FaultFacts

	Prestart   PrestartCounts
	prestarted map[types.UID]*prestartedPod

	Controls   ControlCounts
	customRuns map[types.UID]*Run
	faultless  bool // the plan injects no fault

	Failovers int    // how often a different replica became the active controller
	writer    string // the replica that wrote last

	Exits  []UnexpectedExit
	dead   map[string]bool // processes that were killed
	exited map[string]bool // controller processes that exited without being killed

	logs  lockedBuffer
	links []*apiserver.Link
}

// Logs returns the log output of all controller processes.
func (f *Facts) Logs() string { return f.logs.String() }

// Crashes returns the number of processes that were killed.
func (f *Facts) Crashes() int { return len(f.dead) }

// seeWriter counts failovers.
func (f *Facts) seeWriter(e apiserver.Exchange) {
	if !isController(e.Actor) || !work(e.Request) {
		return
	}
	replica, _, _ := strings.Cut(e.Actor, ".")
	if f.writer != "" && f.writer != replica {
		f.Failovers++
	}
	f.writer = replica
}

// A Run tracks a run of any kind and its expected outcome.
type Run struct {
	Key     types.NamespacedName
	Created time.Time
	Expect  Expect
	// Disturbances lists the faults and user actions that may legitimately change the run's outcome.
	Disturbances []string
	Deleted      bool
	Completed    time.Time
	Last         *apiserver.Object
}

// Expect is the outcome of a run without faults or user interference.
type Expect struct {
	Reason   string        `json:"reason"`   // final reason of the Succeeded condition
	Results  string        `json:"results"`  // comma-separated name=value pairs
	Work     time.Duration `json:"work"`     // how long the steps of all attempts take, at most
	Attempts int           `json:"attempts"` // number of attempts; 0 means 1
	Claims   int           `json:"claims"`   // number of PVCs created for the run

	// Runs is the number of child runs of each pipeline task. An unlisted task has none.
	Runs map[string]int `json:"runs,omitempty"`
	// TaskWork is the maximum step time of each TaskRun of a PipelineRun. It can be omitted if the steps take only a few seconds.
	TaskWork time.Duration `json:"taskWork,omitempty"`
	// Partial is true if timing decides how many tasks start before a failure stops the run. The counts in the Runs field are then upper bounds.
	Partial bool `json:"partial,omitempty"`
	// Controls holds the expected fail-fast, parallelism and retry settings. If it is nil, they are not checked.
	Controls *ExpectedControls `json:"controls,omitempty"`
}

// An Outage is a period in which the API server is unavailable.
type Outage struct {
	From, To time.Time
	Dials    int // connection attempts during the outage
}

// A Shutdown is the exit of a controller process that was asked to stop.
type Shutdown struct {
	Actor string
	Took  time.Duration
	Err   error
}

func newFacts(w *World) *Facts {
	return &Facts{
		Start: w.begun, Runs: map[types.UID]*Run{}, PipelineRuns: map[types.UID]*PipelineRun{}, Faults: map[string]int{},
		PodsCreated: map[types.UID]int{}, ClaimsCreated: map[types.UID]int{}, claims: map[types.NamespacedName]bool{},
		ObjectCounts: map[string]int{}, LatestVersions: map[string]uint64{}, dead: map[string]bool{}, exited: map[string]bool{},
		prestarted:    map[types.UID]*prestartedPod{},
		customRuns:    map[types.UID]*Run{},
		faultless:     w.Plan.Chaos == 0 && w.Plan.Crash == nil && w.Plan.StaleRestart == nil && w.Plan.MissedEvent == nil,
		RenewDeadline: w.setting.RenewDeadline, RetryPeriod: w.setting.RetryPeriod,
		FaultFacts: FaultFacts{Grants: w.setting.Grants, Used: map[Grant]int{}},
	}
}

// see updates the recorded state from one API request and its response.
func (f *Facts) see(e apiserver.Exchange) {
	f.seeAccess(e)
	f.seeQuotaRejection(e)
	if !e.Committed() {
		return
	}
	f.seeWriter(e)
	if e.After != nil && f.Metrics == nil { // caches are not checked after the final scrape
		f.LatestVersions[e.Resource] = e.After.Version()
	}
	if run, ok := createdFor(e, "pods"); ok {
		f.PodsCreated[run]++
	}
	if run, ok := createdFor(e, "persistentvolumeclaims"); ok {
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
			run.Expect = Expect{Work: p.Expect.TaskWork, Controls: p.Expect.Controls.inherited()} // discard the expected outcome copied from the parent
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

// isDone reports whether o, a run of type T, has completed.
func isDone[T any, P interface {
	*T
	IsDone() bool
}](o *apiserver.Object) bool {
	return P(apiserver.As[T](o)).IsDone()
}

func newRun(e apiserver.Exchange) Run {
	return Run{Key: e.Key, Created: e.At, Expect: expectation(e.After), Last: e.After}
}

// see records an update or the deletion of the run.
func (r *Run) see(e apiserver.Exchange, isDone func(*apiserver.Object) bool) {
	if e.After == nil {
		r.Deleted = true
		return
	}
	r.Last = e.After
	if r.Completed.IsZero() && isDone(e.After) {
		r.Completed = e.At
	}
	if !isController(e.Actor) && e.Before.GetGeneration() != e.After.GetGeneration() {
		r.Disturbances = append(r.Disturbances, "its spec was changed")
	}
}

const expectAnnotation = "simulation/expect"

// expectation decodes the expected outcome that the workload stored in the run's annotation.
func expectation(o *apiserver.Object) (x Expect) {
	// If the expected-outcome annotation is missing, any outcome is accepted as long as the run completes.
	_ = json.Unmarshal([]byte(o.GetAnnotations()[expectAnnotation]), &x)
	if o.GetAnnotations()[crds.AnnotationWorkspaceRepository] != "" {
		x.Claims = 0 // the registry replaces them
	}
	return x
}

func (x Expect) annotation() map[string]string { return map[string]string{expectAnnotation: text(x)} }

// disturbOwner records that a fault affected o, so the run that owns o may have a different outcome than expected.
func (f *Facts) disturbOwner(o metav1.Object, kind string) {
	if owner := metav1.GetControllerOf(o); owner != nil {
		if run := f.Runs[owner.UID]; run != nil {
			run.Disturbances = append(run.Disturbances, kind)
		} else if p := f.PipelineRuns[owner.UID]; p != nil {
			p.Disturbances = append(p.Disturbances, kind)
		}
	}
}

// disturbNext allows a recreated run to have an unexpected outcome after a fault on the old run's pod, because both runs use the same pod name.
func (f *Facts) disturbNext(key types.NamespacedName, gone types.UID, kind string) {
	for uid, run := range f.Runs {
		if run.Key == key && uid != gone && !run.Deleted && run.Completed.IsZero() {
			run.Disturbances = append(run.Disturbances, kind)
		}
	}
}

// longestAllowance returns the longest time that any run is allowed to take.
func (f *Facts) longestAllowance() time.Duration {
	longest := time.Duration(0)
	for _, run := range f.Runs {
		longest = max(longest, run.allowance())
	}
	for _, run := range f.PipelineRuns {
		longest = max(longest, f.allowanceOf(run))
	}
	return longest
}

// startOfPod is the time allowed for the containers of one pod to start.
const startOfPod = 15 * time.Second

// allowance returns how long the run may take: its steps, one pod start per possible attempt, and delays from node faults.
func (r *Run) allowance() time.Duration {
	attempts := 1 + apiserver.As[crds.TaskRun](r.Last).Spec.Retries
	return r.Expect.Work + time.Duration(attempts)*startOfPod + r.lostTime()
}

// lostTime returns the extra time allowed for detecting failed nodes.
func (r *Run) lostTime() (lost time.Duration) {
	for _, what := range r.Disturbances {
		if kubelet.IsNodeFault(what) {
			lost += 3 * time.Minute
		}
	}
	return lost
}

// countObjects records how many objects the server has at the end of the simulation.
func (f *Facts) countObjects(s *apiserver.Server) {
	for _, resource := range []string{"taskruns", "tasks", "stepactions", "serviceaccounts", "pipelineruns", "pipelines", "customruns", "nodes"} {
		f.ObjectCounts[resource] = len(s.Objects(resource))
	}
	for _, o := range s.Objects("pods") {
		if o.GetLabels()["tekton.dev/taskRun"] != "" {
			f.ObjectCounts["pods"]++
		}
	}
}
