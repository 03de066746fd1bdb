package simulation

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/test/simulation/schedule"
)

// These task names are neither English words nor substrings of each other, because the invariants search status messages for them.
const (
	firstTask   = "t-first"
	failingTask = "t-failing"
	matrixTask  = "t-matrix"
	retriedTask = "t-retried"
	gatherTask  = "t-gather"
	reportTask  = "f-report"
)

// flakyRetries is the retries value of tasks whose step fails in its first attempts.
const flakyRetries = 2

// dice makes the random choices for one run.
type dice struct {
	seed schedule.Seed
	name string
}

func (d dice) happens(chance float64, what string) bool { return d.seed.Happens(chance, what, d.name) }

func (d dice) below(n int, what string) int { return d.seed.Below(n, what, d.name) }

func (d dice) sleeps(most time.Duration, what string) string {
	return sleeping(d.seed.Between(0, most, "sleeps", what, d.name))
}

// A controlledPipeline is a generated PipelineRun with fail-fast, parallelism and retry settings, and its expected outcome.
type controlledPipeline struct {
	spec        crds.PipelineRunSpec
	expect      Expect
	controls    map[string]string // fail-fast, parallelism and retry annotations, to be set on the run or its Pipeline
	annotations map[string]string // other annotations of the run
	alwaysFails bool              // a task without retries fails, so the run is certain to fail
}

func newControlledPipeline() controlledPipeline {
	return controlledPipeline{
		spec: executes(crds.PipelineSpec{}), controls: map[string]string{}, annotations: map[string]string{},
		expect: Expect{Reason: succeeded, Work: controlledWork, TaskWork: controlledWork, Runs: map[string]int{}, Controls: &ExpectedControls{}},
	}
}

// drawControlled returns a random pipeline with random fail-fast, parallelism and retry settings. If endless is set and fail-fast is certain to
// trigger, the pipeline may include a task that runs until it is cancelled.
func drawControlled(d dice, endless bool) controlledPipeline {
	p := newControlledPipeline()
	p.drawLimits(d)
	if d.happens(0.5, firstTask) {
		p.add(d, pipelineTask(firstTask, d.sleeps(4*time.Second, firstTask)), false)
	}
	if d.happens(0.4, failingTask) {
		p.add(d, pipelineTask(failingTask, d.sleeps(12*time.Second, failingTask), "exit=3"), true)
	}
	if d.happens(0.5, retriedTask) {
		p.addRetried(d)
	}
	if d.happens(0.7, matrixTask) || len(p.expect.Runs) == 0 {
		p.addMatrix(d, 0.6)
	}
	p.addOtherKinds(d)
	if endless && p.alwaysFails && p.expect.Controls.FailFast && d.happens(0.6, "endless") {
		// Add the endless task last, so that under a parallelism limit it cannot prevent the failing task from starting.
		p.spec.PipelineSpec.Tasks = append(p.spec.PipelineSpec.Tasks, pipelineTask("t-endless", sleeping(time.Hour)))
		p.expect.Runs["t-endless"] = 1
	}
	p.addFinally(d)
	p.drawRunSettings(d)
	return p
}

func (p *controlledPipeline) drawLimits(d dice) {
	c := p.expect.Controls
	if c.FailFast = d.happens(0.55, "fail fast"); c.FailFast || d.happens(0.3, "does not fail fast") {
		p.controls[crds.AnnotationFailFast] = strconv.FormatBool(c.FailFast)
	}
	if d.happens(0.55, "limited") {
		c.MaxParallel = 1 + d.below(3, "limit")
		p.controls[crds.AnnotationMaxParallel] = strconv.Itoa(c.MaxParallel)
	}
}

// add appends a task to the pipeline. The task may randomly get runAfter on the first task, and a failing task may get onError: continue.
func (p *controlledPipeline) add(d dice, t crds.PipelineTask, fails bool) {
	if p.expect.Runs[firstTask] > 0 && d.happens(0.5, t.Name+" follows") {
		t = after(t, firstTask)
	}
	switch {
	case fails && t.PipelineSpec == nil && t.Retries == 0 && d.happens(0.3, t.Name+" is ignored"):
		t.OnError = crds.PipelineTaskContinue
	case fails:
		p.expect.Reason, p.expect.Partial = string(crds.PipelineRunReasonFailed), true
		p.alwaysFails = p.alwaysFails || t.Retries == 0
	}
	p.spec.PipelineSpec.Tasks = append(p.spec.PipelineSpec.Tasks, t)
	p.expect.Runs[t.Name] = combinationsOf(t)
}

// combinationsOf returns the number of matrix combinations of a task, or 1 if it has no matrix.
func combinationsOf(t crds.PipelineTask) int {
	if t.Matrix == nil {
		return 1
	}
	return len(t.Matrix.Params[0].Value.ArrayVal)
}

// addRetried adds a task with a retry policy. The policy annotations go on the whole pipeline, on the embedded task or in taskRunSpecs.
func (p *controlledPipeline) addRetried(d dice) {
	policy, t := drawRetryPolicy(d), pipelineTask(retriedTask)
	step, fails := flakyStep(d, policy, 0)
	t.TaskSpec.Steps, t.Retries, p.expect.Controls.Retry = []crds.Step{step}, flakyRetries, policy
	switch d.below(3, "place of the policy") {
	case 0:
		maps.Copy(p.controls, policy.annotations())
	case 1:
		t.TaskSpec.Metadata.Annotations = policy.annotations()
	default:
		p.spec.TaskRunSpecs = []crds.PipelineTaskRunSpec{{PipelineTaskName: t.Name, Metadata: &crds.PipelineTaskMetadata{Annotations: policy.annotations()}}}
	}
	p.add(d, t, fails)
}

func drawRetryPolicy(d dice) RetryPolicy {
	evicted := string(crds.TaskRunReasonPodEvicted)
	causes := [][]string{nil, {"75"}, {evicted, "75"}, {evicted, "75"}, {evicted}, {string(crds.TaskRunReasonStepOOM), "75"}, {failed}}
	return RetryPolicy{
		On:      causes[d.below(len(causes), "retry on")],
		Backoff: []time.Duration{0, 4 * time.Second, 15 * time.Second}[d.below(3, "backoff")],
	}
}

// flakyStep returns a step that fails a random number of times, and reports whether the TaskRun will fail despite its retry policy.
func flakyStep(d dice, policy RetryPolicy, work time.Duration) (step crds.Step, fails bool) {
	failure, until := []string{"exit=75", "exit=75", "exit=1", "oom"}[d.below(4, "failure")], 1+d.below(flakyRetries+1, "failed attempts")
	causes := []string{string(crds.TaskRunReasonStepOOM)}
	if code, ok := strings.CutPrefix(failure, "exit="); ok {
		causes = []string{failed, code}
	}
	step = stepOf("only", sleeping(work+time.Second), failure, "attempt=$(context.task.retry-count)", fmt.Sprint("until=", until))
	return step, until > flakyRetries || !policy.retries(causes...)
}

// matrixOf returns a matrix task with one combination for each simulated step argument, such as "sleep=1s".
func matrixOf(words ...string) crds.PipelineTask {
	t := pipelineTask(matrixTask, "$(params.word)", "result=r=x")
	t.TaskSpec.Params = crds.ParamSpecs{{Name: "word"}}
	t.Matrix = &crds.Matrix{Params: crds.Params{{Name: "word", Value: crds.NewArray(words...)}}}
	return t
}

// addMatrix adds a matrix, in which one combination may fail, and maybe a task that uses its results.
func (p *controlledPipeline) addMatrix(d dice, chanceOfLimit float64) {
	words := make([]string, 3+d.below(2, "combinations"))
	for i := range words {
		words[i] = sleeping(time.Duration(i+1)*time.Millisecond + time.Duration(d.below(6, fmt.Sprint("combination ", i)))*time.Second) // keep values unique
	}
	fails := d.happens(0.35, "a combination fails")
	if fails {
		words[d.below(len(words), "failing combination")] = "exit=3"
	}
	t := matrixOf(words...)
	if d.happens(0.15, "combinations queue") {
		t.TaskSpec.Metadata.Annotations = map[string]string{crds.AnnotationConcurrencyGroup: "combinations"}
	}
	p.add(d, t, fails)
	if d.happens(chanceOfLimit, "matrix is limited") {
		p.expect.Controls.MatrixMaxParallel = 1 + d.below(2, "matrix limit")
		form := []string{"%d", matrixTask + "=%d", "9, " + matrixTask + "=%d"}[d.below(3, "form of the matrix limit")]
		p.controls[crds.AnnotationMatrixMaxParallel] = fmt.Sprintf(form, p.expect.Controls.MatrixMaxParallel)
	}
	if !fails && d.happens(0.4, gatherTask) {
		p.add(d, withParam(pipelineTask(gatherTask), "$(tasks."+matrixTask+".results.r[*])"), false)
	}
}

// addOtherKinds may add a custom task, a nested pipeline, a remote Task and a task that times out.
func (p *controlledPipeline) addOtherKinds(d dice) {
	if d.happens(0.3, "custom") {
		p.add(d, crds.PipelineTask{Name: "t-custom", TaskRef: &crds.TaskRef{APIVersion: "example.com/v1", Kind: "Wait"}}, false)
	}
	if d.happens(0.25, "nested") {
		fails := d.happens(0.4, "nested fails")
		p.add(d, crds.PipelineTask{Name: "t-nested", PipelineSpec: &crds.PipelineSpec{Tasks: []crds.PipelineTask{
			pipelineTask("n-short", d.sleeps(4*time.Second, "n-short"), map[bool]string{false: "exit=0", true: "exit=3"}[fails]),
			pipelineTask("n-long", "sleep=15s"),
		}}}, fails)
	}
	if d.happens(0.15, "remote") {
		ref := fromRepository("task.yaml")
		ref.Resolver = unsteadyResolver
		p.add(d, crds.PipelineTask{Name: "t-remote", TaskRef: &crds.TaskRef{ResolverRef: ref}}, false)
	}
	if d.happens(0.1, "too slow") {
		t := pipelineTask("t-slow", sleeping(time.Hour))
		t.Timeout = &metav1.Duration{Duration: 8 * time.Second}
		p.add(d, t, true)
	}
}

// addFinally adds up to two finally tasks, whose params reference $(tasks.status) and the status and reason of the matrix task.
func (p *controlledPipeline) addFinally(d dice) {
	status, notify := "$(tasks.status)", pipelineTask("f-notify", "sleep=6s")
	if p.expect.Runs[matrixTask] > 0 {
		status += " $(tasks." + matrixTask + ".status)"
		notify = withParam(notify, "$(tasks."+matrixTask+".reason)")
	}
	all := []crds.PipelineTask{withParam(pipelineTask(reportTask, "sleep=1s"), status), notify}
	p.spec.PipelineSpec.Finally = all[:[]int{0, 1, 1, 2}[d.below(4, "finally")]]
	for _, t := range p.spec.PipelineSpec.Finally {
		p.expect.Runs[t.Name] = 1
	}
}

// drawRunSettings may give the run a short timeout, and a PVC that is deleted when the run completes.
func (p *controlledPipeline) drawRunSettings(d dice) {
	limit := &metav1.Duration{Duration: time.Duration(6+d.below(20, "timeout")) * time.Second}
	switch d.below(12, "times out") {
	case 0:
		p.spec.Timeouts, p.expect.Reason = &crds.TimeoutFields{Pipeline: limit}, ""
	case 1:
		p.spec.Timeouts, p.expect.Reason = &crds.TimeoutFields{Pipeline: &metav1.Duration{Duration: time.Hour}, Tasks: limit}, ""
	}
	if p.expect.Runs[matrixTask] > 0 && d.happens(0.15, "PVC") {
		p.addPVC()
	}
}

func (p *controlledPipeline) matrix() *crds.PipelineTask {
	tasks := p.spec.PipelineSpec.Tasks
	return &tasks[slices.IndexFunc(tasks, hasName(matrixTask))]
}

// addPVC gives the matrix a PVC that is deleted at the end of the run.
func (p *controlledPipeline) addPVC() {
	p.matrix().Workspaces = []crds.WorkspacePipelineTaskBinding{{Name: "w"}}
	p.spec.PipelineSpec.Workspaces = []crds.PipelineWorkspaceDeclaration{{Name: "w"}}
	p.spec.Workspaces = []crds.WorkspaceBinding{{Name: "w", VolumeClaimTemplate: &corev1.PersistentVolumeClaim{Spec: minimalPVCSpec()}}}
	p.annotations[crds.AnnotationAutoCleanupPVC] = "true"
}
