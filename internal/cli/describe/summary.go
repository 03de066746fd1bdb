package describe

import (
	"cmp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/cli/runspec"
	"millrace/internal/formats/cachespec"
	"millrace/internal/formats/runwarning"
	"millrace/internal/formats/secretmarks"
	"millrace/internal/formats/stepusage"
)

// A Summary describes a run. Its JSON form is the output of -o json.
type Summary struct {
	Namespace string `json:"namespace"`
	UID       string `json:"uid"`
	// Definition names the Pipeline or Task, unless it is embedded.
	Definition string `json:"definition,omitempty"`
	// StartTime is when the run left the queue. It is zero until then.
	StartTime time.Time `json:"startTime,omitzero"`
	Done      bool      `json:"done"`
	*Task               // the run itself, which is the root of the tree
	Overview

	// CriticalPath lists the paths of the tasks that determined the run's duration, in order.
	CriticalPath []string `json:"criticalPath,omitempty"`
	// Failures lists the failed tasks: first those that failed the run, earliest first.
	Failures []*Failure `json:"failures,omitempty"`
	// Results holds the results of the run itself, not those of its tasks.
	Results []Result `json:"results,omitempty"`
	// Paused lists the failed steps that millrace run --debug has paused for debugging.
	Paused []*PausedStep `json:"paused,omitempty"`
	// Hints holds advice, such as how to keep a log that was lost.
	Hints    []string `json:"hints,omitempty"`
	Warnings []string `json:"warnings,omitempty"`

	cacheNotes []string
	startDelay string // how the run spent the time before StartTime, such as "in the queue"; empty if the table shows it
	uploading  bool   // this process is uploading the run's files; only Live sets it
}

// A Result is a named value that the described run has reported in status.results.
type Result struct {
	Name string `json:"name"`
	// Value is a string, or an array or object of strings.
	Value crds.ParamValue `json:"value"`
}

// A Task is a node of the tree: a run, a pipeline task or one combination of a matrix.
type Task struct {
	Name        string `json:"name"`
	DisplayName string `json:"displayName,omitempty"`
	// Kind is TaskRun, CustomRun, PipelineRun or Matrix. It is empty if the task has no run.
	Kind    string `json:"kind,omitempty"`
	RunName string `json:"runName,omitempty"`
	State   State  `json:"state"`
	// Reason and Message are those of the run's condition. For a skip, Reason is the skip reason.
	Reason  string `json:"reason,omitempty"`
	Message string `json:"message,omitempty"`
	// Detail explains the state to users, such as what the task is waiting for.
	Detail   string               `json:"detail,omitempty"`
	Finally  bool                 `json:"finally,omitempty"`
	Critical bool                 `json:"critical,omitempty"`
	Matrix   map[string]string    `json:"matrix,omitempty"`
	When     crds.WhenExpressions `json:"when,omitempty"`
	Retries  int                  `json:"retries,omitempty"` // failed attempts before the current one
	// NotStarted counts the combinations of a matrix that have no run.
	NotStarted      int   `json:"notStarted,omitempty"`
	notStartedState State // the state of those combinations

	// Phases is the timeline, without gaps or overlaps, and Seconds has its totals. A matrix or
	// pipeline has the phases of its own critical path.
	Phases  []Phase  `json:"phases,omitempty"`
	Seconds *Seconds `json:"seconds,omitempty"`
	// TransferSeconds is the time that the last attempt spent pulling and pushing workspace files. The Seconds field includes this time.
	TransferSeconds float64 `json:"transferSeconds,omitempty"`

	// Memory lists the steps that ran out of memory, if the task has the annotation millrace.dev/retry-memory.
	Memory       []StepMemory `json:"memory,omitempty"`
	memoryAdvice []memoryAdvice

	Steps []*Step `json:"steps,omitempty"`
	Tasks []*Task `json:"tasks,omitempty"`
	// Usage is what the steps of a completed TaskRun used in its last attempt.
	Usage []stepusage.Step `json:"usage,omitempty"`
	// Caches reports on the build caches of a completed TaskRun.
	Caches []cachespec.Report `json:"caches,omitempty"`
	// hasRunWarnings is set if the TaskRun has crds.StatusWarnings, which then include those of its caches.
	hasRunWarnings bool

	end         time.Time // when it completed or, until then, now; zero if unknown
	needs       []*Task   // the tasks that it depends on
	critical    []*Task   // the critical path through Tasks
	failure     *Failure
	wait        wait   // zero unless Detail explains a wait that the run's condition does not
	failedFirst string // the value of crds.StatusFailedFirst
	results     []crds.TaskRunResult
	stoppedPods []string // the pods that a timeout or cancellation stopped after a step had started
	warnings    runwarning.List
	debuggedPod string // the TaskRun's pod, set only while the TaskRun is running under millrace run --debug
}

const kindMatrix = "Matrix"

// A State is the progress or outcome of a task or step.
type State string

// These states apply until a task is done.
const (
	Waiting  State = "waiting"  // it has no run yet
	Queued   State = "queued"   // it has a run, but no pod on a node
	Starting State = "starting" // its pod is on a node, but no command has started
	Running  State = "running"
	Retrying State = "retrying" // an attempt failed and the next has not started
)

// These states are final.
const (
	Succeeded State = "succeeded"
	Failed    State = "failed"
	Ignored   State = "ignored" // it failed with onError: continue
	Cancelled State = "cancelled"
	Skipped   State = "skipped"
	Reused    State = "reused"  // the task did not run; its outcome comes from an earlier run
	Deleted   State = "deleted" // its run no longer exists, so the outcome is unknown
	NotRun    State = "notRun"  // the run completed without starting or skipping it
)

func (s State) done() bool {
	switch s {
	case Waiting, Queued, Starting, Running, Retrying:
		return false
	default:
		return true
	}
}

// A Step is a step of a TaskRun's current attempt.
type Step struct {
	Name     string    `json:"name"`
	State    State     `json:"state"`
	ExitCode *int32    `json:"exitCode,omitempty"`
	Start    time.Time `json:"start,omitzero"`
	End      time.Time `json:"end,omitzero"`

	container string
}

// A Failure says which task, step and container failed, and holds the end of the log that explains it.
type Failure struct {
	Task      string   `json:"task"` // the path in the tree, such as deploy/test[os=linux]
	Kind      string   `json:"kind"`
	RunName   string   `json:"runName"`
	Ignored   bool     `json:"ignored,omitempty"`
	Step      string   `json:"step,omitempty"`
	ExitCode  *int32   `json:"exitCode,omitempty"`
	Reason    string   `json:"reason"`
	Message   string   `json:"message,omitempty"`
	Pod       string   `json:"pod,omitempty"`
	Container string   `json:"container,omitempty"`
	Log       []string `json:"log,omitempty"`
	LogError  string   `json:"logError,omitempty"` // why the log is unavailable
	LogKept   bool     `json:"logKept,omitempty"`  // Log comes from the TaskRun's status, because the pod's log is unavailable
	// LogWithheld is true if Log is left out because it could show a secret. LogError has the reason.
	LogWithheld bool `json:"logWithheld,omitempty"`
	// OtherLog is the kept log of the step beside a failed sidecar, or of a crashed sidecar beside a failed step.
	OtherContainer string   `json:"otherContainer,omitempty"`
	OtherLog       []string `json:"otherLog,omitempty"`

	at                    time.Time
	keptLog, otherKeptLog string
	probe                 *probeFailure // set if the steps were still waiting for a sidecar
}

// A builder indexes a snapshot while summarize builds the tree.
type builder struct {
	children   map[string][]metav1.Object // by the name in their parent label
	pods       map[string]*corev1.Pod
	podsListed bool
	events     map[string][]corev1.Event // by the name of their pod
	secrets    secretmarks.Set
}

// summarize describes the run in snap as of now.
func summarize(snap *snapshot, now time.Time) *Summary {
	b := &builder{children: map[string][]metav1.Object{}, pods: map[string]*corev1.Pod{}, podsListed: snap.podsErr == nil}
	b.events, b.secrets = snap.events, secretsOf(snap)
	addChildren(b, snap.pipelineRuns)
	addChildren(b, snap.taskRuns)
	addChildren(b, snap.customRuns)
	for i := range snap.pods {
		b.pods[snap.pods[i].Name] = &snap.pods[i]
	}

	now = now.Truncate(time.Second) // the precision of every stored timestamp
	s := &Summary{}
	var run metav1.Object
	if pr := snap.pipelineRun; pr != nil {
		run, s.Task, s.StartTime = pr, b.pipelineRun(pr, time.Time{}, now), timeOf(pr.Status.StartTime)
		if pr.Spec.PipelineRef != nil {
			s.Definition = cmp.Or(pr.Spec.PipelineRef.Name, pr.Labels[crds.LabelPipeline])
		}
	} else {
		tr := snap.taskRun
		run, s.Task, s.StartTime = tr, b.taskRun(tr, time.Time{}, now), timeOf(attempts(tr)[0].StartTime)
		if tr.Spec.TaskRef != nil {
			s.Definition = cmp.Or(tr.Spec.TaskRef.Name, tr.Labels[crds.LabelTask])
		}
	}
	s.Namespace, s.Name, s.UID, s.Done = run.GetNamespace(), run.GetName(), string(run.GetUID()), s.State.done()
	s.Overview, s.startDelay = overviewOf(run, s.Task), startDelay(run)
	if len(b.secrets) > 0 {
		s.hideSecrets(b.secrets)
	}
	s.CriticalPath = markCriticalPath(s.Task, "")
	s.Failures = collectFailures(s.Task)
	s.Results = collect.Map(s.results, func(r crds.TaskRunResult) Result { return Result{Name: r.Name, Value: r.Value} })
	s.cacheNotes, s.Warnings = cacheNotes(s.Task)
	s.Warnings = slices.Concat(s.Warnings, runWarnings(s.Task))
	if snap.podsErr != nil {
		s.Warnings = append(s.Warnings, "Cannot list pods, so the wait for a node counts as pod start: "+snap.podsErr.Error())
	}
	return s
}

func startDelay(run metav1.Object) string {
	annotations := run.GetAnnotations()
	// Children and reruns inherit the annotation of an upload, but do not wait for it.
	isRerun := annotations[crds.AnnotationRerunOf] != "" || strings.HasSuffix(run.GetGenerateName(), "-r-") // as millrace rerun names it
	uploaded := annotations[crds.AnnotationLocalSource] != "" && metav1.GetControllerOf(run) == nil && !isRerun
	switch {
	case uploaded && annotations[crds.AnnotationConcurrencyGroup] != "":
		return "for the upload and in the queue"
	case uploaded:
		return "for the upload"
	case runspec.Kind(run) == crds.KindPipelineRun:
		return "in the queue"
	default:
		return ""
	}
}

func addChildren[T metav1.Object](b *builder, runs []T) {
	for _, run := range runs {
		parent := run.GetLabels()[crds.LabelPipelineRun]
		b.children[parent] = append(b.children[parent], run)
	}
}

// childPath returns the path of a child of parent, given the path of parent. The root's is empty.
func childPath(path string, parent, child *Task) string {
	switch {
	case parent.Kind == kindMatrix:
		return strings.TrimSuffix(path, parent.Name) + child.Name
	case path == "":
		return child.Name
	default:
		return path + "/" + child.Name
	}
}

// walk calls visit for each descendant of t, parents first.
func walk(t *Task, path string, visit func(path string, t *Task)) {
	for _, child := range t.Tasks {
		p := childPath(path, t, child)
		visit(p, child)
		walk(child, p, visit)
	}
}

// walkWithRoot calls visit for root, with name as its path, and then for its descendants.
func walkWithRoot(root *Task, name string, visit func(path string, t *Task)) {
	visit(name, root)
	walk(root, "", visit)
}
