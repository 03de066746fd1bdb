package simulation

import (
	"encoding/json"
	"slices"
	"strings"
	"time"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

// The most common final reasons of a TaskRun.
const (
	succeeded = string(crds.TaskRunReasonSuccessful)
	failed    = string(crds.TaskRunReasonStepFailed)
	timedOut  = string(crds.TaskRunReasonTimedOut)
	cancelled = string(crds.TaskRunReasonCancelled)
)

// Expect is the outcome of a run without faults or user interference.
type Expect struct {
	Reason   string        `json:"reason"`   // final reason of the Succeeded condition; empty accepts any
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

// once returns a value of Expect.Runs in which each of the tasks has one child run.
func once(tasks ...string) map[string]int {
	runs := map[string]int{}
	for _, task := range tasks {
		runs[task] = 1
	}
	return runs
}

// expectAnnotation is the annotation in which a workload stores a run's expected outcome.
const expectAnnotation = "simulation/expect"

// expectation decodes the expected outcome of a run. Without the annotation, any outcome is accepted as long as the run completes.
func expectation(o *apiserver.Object) (x Expect) {
	_ = json.Unmarshal([]byte(o.GetAnnotations()[expectAnnotation]), &x)
	if o.GetAnnotations()[crds.AnnotationWorkspaceRepository] != "" {
		x.Claims = 0 // the run's workspaces are stored in an OCI registry, so it gets no PVCs
	}
	return x
}

// ofChild returns what is expected of a child run of the given resource, such as "taskruns". A child does not inherit its parent's parallelism limits.
func (x Expect) ofChild(resource string) (child Expect) {
	if resource == "taskruns" {
		child.Work = x.TaskWork
	}
	if c := x.Controls; c != nil {
		child.Controls = &ExpectedControls{FailFast: c.FailFast, Retry: c.Retry}
	}
	return child
}

// ExpectedControls are the fail-fast, parallelism and retry settings that must apply to a run. The workload specifies
// them separately from the annotations, so the invariants do not depend on the controller's parsing or inheritance.
type ExpectedControls struct {
	FailFast          bool        `json:"failFast,omitempty"`
	MaxParallel       int         `json:"maxParallel,omitempty"`
	MatrixMaxParallel int         `json:"matrixMaxParallel,omitempty"`
	Retry             RetryPolicy `json:"retry,omitzero"` // applies to the TaskRun, or to the pipeline task that has retries
	// Invalid names a pipeline task that must fail validation, because it uses a result that earlier tasks do not provide.
	Invalid string `json:"invalid,omitempty"`
}

// A RetryPolicy specifies which failures are retried, and when.
type RetryPolicy struct {
	On      []string      `json:"on,omitempty"` // the failure reasons and exit codes to retry; empty retries every failure
	Backoff time.Duration `json:"backoff,omitempty"`
}

func (p RetryPolicy) retries(causes ...string) bool {
	return len(p.On) == 0 || slices.ContainsFunc(causes, func(cause string) bool { return slices.Contains(p.On, cause) })
}

func (p RetryPolicy) annotations() map[string]string {
	all := map[string]string{}
	if len(p.On) > 0 {
		all[crds.AnnotationRetryOn] = strings.Join(p.On, ", ")
	}
	if p.Backoff > 0 {
		all[crds.AnnotationRetryBackoff] = p.Backoff.String()
	}
	return all
}

// text returns v as JSON.
func text(v any) string {
	raw, err := json.Marshal(v)
	if err != nil {
		return err.Error()
	}
	return string(raw)
}
