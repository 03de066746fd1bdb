package simulation

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"millrace/crds"
)

// These task names are neither English words nor substrings of each other, because the invariants search status messages for them.
const (
	firstTask   = "t-first"
	failingTask = "t-failing"
	matrixTask  = "t-matrix"
	retriedTask = "t-retried"
	gatherTask  = "t-gather"
	reportTask  = "f-report"

	matrixResults = "$(tasks." + matrixTask + ".results.r[*])"
)

// flakyRetries is the retries value of tasks whose step fails in its first attempts.
const flakyRetries = 2

// A controlledPipeline generates a PipelineRun with random tasks and random fail-fast, parallelism and retry settings.
type controlledPipeline struct {
	manifest
	dice

	controls    map[string]string // fail-fast, parallelism and retry annotations, to be set on the run or its Pipeline
	alwaysFails bool              // a task without retries fails, so the run is certain to fail
}

func newControlledPipeline(d dice) *controlledPipeline {
	expect := Expect{Reason: succeeded, Work: controlledWork, TaskWork: controlledWork, Runs: once(), Controls: &ExpectedControls{}}
	return &controlledPipeline{manifest: pipelineRun().expecting(expect), dice: d, controls: map[string]string{}}
}

// drawControlled returns a random pipeline that can mix every kind of task. If endless is true, the pipeline may get a one-hour task,
// but only if fail-fast is certain to cancel that task.
func drawControlled(d dice, endless bool) *controlledPipeline {
	p := newControlledPipeline(d)
	p.drawLimits()
	if d.happens(0.5, firstTask) {
		p.add(pipelineTask(firstTask, p.sleeps(4*time.Second, firstTask)), false)
	}
	if d.happens(0.4, failingTask) {
		p.add(pipelineTask(failingTask, p.sleeps(12*time.Second, failingTask), "exit=3"), true)
	}
	if d.happens(0.5, retriedTask) {
		p.addRetried()
	}
	if d.happens(0.7, matrixTask) || len(p.expect.Runs) == 0 {
		p.addMatrix(0.6)
	}
	p.addOtherKinds()
	if endless && p.alwaysFails && p.expect.Controls.FailFast && d.happens(0.6, "endless") {
		// Add the endless task last, so that under a parallelism limit it cannot prevent the failing task from starting.
		p.push(pipelineTask("t-endless", sleeping(time.Hour)))
	}
	p.addFinally()
	p.drawRunSettings()
	return p
}

// drawMatrixPipeline returns a random pipeline with a matrix task and a later task that depends on the matrix task.
func drawMatrixPipeline(d dice) *controlledPipeline {
	p := newControlledPipeline(d)
	if d.happens(0.5, "has controls") {
		p.drawLimits()
	}
	if d.happens(0.3, firstTask) {
		p.add(pipelineTask(firstTask), false)
	}
	p.addMatrix(0.35)
	if p.expect.Runs[gatherTask] == 0 {
		if p.expect.Reason == succeeded && d.happens(0.4, "failures are ignored") {
			p.matrix().OnError = crds.PipelineTaskContinue
		}
		p.push(pipelineTask("t-deploy").after(matrixTask))
	}
	p.addFinally()
	if !slices.Contains(p.matrix().Matrix.Params[0].Value.ArrayVal, "exit=3") { // if a combination fails, the pipeline result is unpredictable
		p.manifest = p.withResult("all", matrixResults)
		p.expect.Results = "all="
	}
	p.manifest = p.annotated(p.controls)
	return p
}

func (p *controlledPipeline) sleeps(most time.Duration, task string) string {
	return sleeping(p.seed.Between(0, most, "sleeps", task, p.name))
}

func (p *controlledPipeline) drawLimits() {
	c := p.expect.Controls
	if c.FailFast = p.happens(0.55, "fail fast"); c.FailFast || p.happens(0.3, "does not fail fast") {
		p.controls[crds.AnnotationFailFast] = strconv.FormatBool(c.FailFast)
	}
	if p.happens(0.3, "reports failures") {
		p.controls[crds.AnnotationMaskSecrets], p.controls[crds.AnnotationKeepFailedLog] = "true", "true"
	}
	if p.happens(0.55, "limited") {
		c.MaxParallel = 1 + p.below(3, "limit")
		p.controls[crds.AnnotationMaxParallel] = strconv.Itoa(c.MaxParallel)
	}
}

// push adds a task to the pipeline. It expects one child run for the task, or one per combination if the task has a matrix.
func (p *controlledPipeline) push(t taskBuilder) {
	p.manifest = p.withTasks(t)
	p.expect.Runs[t.Name] = 1
	if t.Matrix != nil {
		p.expect.Runs[t.Name] = len(t.Matrix.Params[0].Value.ArrayVal)
	}
}

// add adds a task to the pipeline, and may make it run after firstTask. The argument fails says that the task will fail. A failing task may get
// onError: continue; otherwise the PipelineRun is expected to fail.
func (p *controlledPipeline) add(t taskBuilder, fails bool) {
	if p.expect.Runs[firstTask] > 0 && p.happens(0.5, t.Name+" follows") {
		t = t.after(firstTask)
	}
	switch {
	case fails && t.PipelineSpec == nil && t.Retries == 0 && p.happens(0.3, t.Name+" is ignored"):
		t = t.ignoringFailure()
	case fails:
		p.expect.Reason, p.expect.Partial = "Failed", true
		p.alwaysFails = p.alwaysFails || t.Retries == 0
	}
	p.push(t)
}

// addRetried adds a task with a retry policy. The policy's annotations go in one of three places, chosen at random.
func (p *controlledPipeline) addRetried() {
	policy := drawRetryPolicy(p.dice)
	words, fails := flakyWords(p.dice, policy, 0)
	t := pipelineTask(retriedTask, words...).withRetries(flakyRetries)
	t.TaskSpec.Steps[0].ComputeResources.Limits = corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("64Mi")}
	p.controls[crds.AnnotationRetryMemory] = "max=192Mi"
	switch p.below(3, "place of the policy") {
	case 0:
		maps.Copy(p.controls, policy.annotations())
	case 1:
		t.TaskSpec.Metadata.Annotations = policy.annotations()
	default:
		metadata := &crds.PipelineTaskMetadata{Annotations: policy.annotations()}
		p.pipeline.TaskRunSpecs = []crds.PipelineTaskRunSpec{{PipelineTaskName: t.Name, Metadata: metadata}}
	}
	p.expect.Controls.Retry = policy
	p.add(t, fails)
}

func drawRetryPolicy(d dice) RetryPolicy {
	evicted, oom := string(crds.TaskRunReasonPodEvicted), string(crds.TaskRunReasonStepOOM)
	return RetryPolicy{
		On:      pick(d, "retry on", [][]string{nil, {"75"}, {evicted, "75"}, {evicted, "75"}, {evicted}, {oom, "75"}, {failed}}...),
		Backoff: pick(d, "backoff", 0, 4*time.Second, 15*time.Second),
	}
}

// flakyWords returns the arguments of a step that fails a random number of times. It also reports whether the TaskRun will fail despite its retries.
func flakyWords(d dice, policy RetryPolicy, work time.Duration) (words []string, fails bool) {
	failure, until := pick(d, "failure", "exit=75", "exit=75", "exit=1", "oom"), 1+d.below(flakyRetries+1, "failed attempts")
	causes := []string{string(crds.TaskRunReasonStepOOM)}
	if code, ok := strings.CutPrefix(failure, "exit="); ok {
		causes = []string{failed, code}
	}
	return []string{sleeping(work + time.Second), failure, countsAttempts, fmt.Sprint("until=", until)}, until > flakyRetries || !policy.retries(causes...)
}

// matrixOf returns a matrix task with one combination per word. Each word is an instruction for the simulated step, such as "sleep=1s".
func matrixOf(words ...string) taskBuilder {
	return pipelineTask(matrixTask, "$(params.word)", "result=r=x").withMatrix("word", words...)
}

// addMatrix adds a matrix, in which one combination may fail, and maybe a task that uses its results.
func (p *controlledPipeline) addMatrix(chanceOfLimit float64) {
	words := make([]string, 3+p.below(2, "combinations"))
	for i := range words {
		words[i] = sleeping(time.Duration(i+1)*time.Millisecond + time.Duration(p.below(6, fmt.Sprint("combination ", i)))*time.Second) // keep values unique
	}
	fails := p.happens(0.35, "a combination fails")
	if fails {
		words[p.below(len(words), "failing combination")] = "exit=3"
	}
	t := matrixOf(words...)
	if p.happens(0.15, "combinations queue") {
		t.TaskSpec.Metadata.Annotations = map[string]string{crds.AnnotationConcurrencyGroup: "combinations"}
	}
	p.add(t, fails)
	if p.happens(chanceOfLimit, "matrix is limited") {
		p.expect.Controls.MatrixMaxParallel = 1 + p.below(2, "matrix limit")
		form := pick(p.dice, "form of the matrix limit", "%d", matrixTask+"=%d", "9, "+matrixTask+"=%d")
		p.controls[crds.AnnotationMatrixMaxParallel] = fmt.Sprintf(form, p.expect.Controls.MatrixMaxParallel)
	}
	if !fails && p.happens(0.4, gatherTask) {
		p.add(pipelineTask(gatherTask).withParam(matrixResults), false)
	}
}

func (p *controlledPipeline) matrix() *crds.PipelineTask {
	return &p.spec().Tasks[slices.IndexFunc(p.spec().Tasks, hasName(matrixTask))]
}

// addOtherKinds may add a custom task, a nested pipeline, a remote Task and a task that times out.
func (p *controlledPipeline) addOtherKinds() {
	if p.happens(0.3, "custom") {
		p.add(referringTask("t-custom", crds.TaskRef{APIVersion: "example.com/v1", Kind: "Wait"}), false)
	}
	if p.happens(0.25, "nested") {
		fails := p.happens(0.4, "nested fails")
		short := pipelineTask("n-short", p.sleeps(4*time.Second, "n-short"), map[bool]string{false: "exit=0", true: "exit=3"}[fails])
		p.add(nestedTask("t-nested", pipelineRun(short, pipelineTask("n-long", "sleep=15s"))), fails)
	}
	if p.happens(0.15, "remote") {
		p.add(remoteTask("t-remote", unsteadyResolver), false)
	}
	if p.happens(0.1, "too slow") {
		p.add(pipelineTask("t-slow", sleeping(time.Hour)).withTimeout(8*time.Second), true)
	}
}

// addFinally adds up to two finally tasks. Their params refer to $(tasks.status), and to the status and reason of the matrix task, if any.
func (p *controlledPipeline) addFinally() {
	status, notify := "$(tasks.status)", pipelineTask("f-notify", "sleep=6s")
	if p.expect.Runs[matrixTask] > 0 {
		status += " $(tasks." + matrixTask + ".status)"
		notify = notify.withParam("$(tasks." + matrixTask + ".reason)")
	}
	all := []taskBuilder{pipelineTask(reportTask, "sleep=1s").withParam(status), notify}
	for _, t := range all[:pick(p.dice, "finally", 0, 1, 1, 2)] {
		p.manifest = p.withFinally(t)
		p.expect.Runs[t.Name] = 1
	}
}

// drawRunSettings may give the run a short timeout, and a PVC.
func (p *controlledPipeline) drawRunSettings() {
	limit := duration(time.Duration(6+p.below(20, "timeout")) * time.Second)
	switch p.below(12, "times out") {
	case 0:
		p.pipeline.Timeouts, p.expect.Reason = &crds.TimeoutFields{Pipeline: limit}, ""
	case 1:
		p.pipeline.Timeouts, p.expect.Reason = &crds.TimeoutFields{Pipeline: duration(time.Hour), Tasks: limit}, ""
	}
	if p.expect.Runs[matrixTask] > 0 && p.happens(0.15, "PVC") {
		p.addPVC()
	}
}

// addPVC gives the matrix task a workspace on a PVC. The PVC is deleted when the PipelineRun completes.
func (p *controlledPipeline) addPVC() {
	p.matrix().Workspaces = []crds.WorkspacePipelineTaskBinding{{Name: "w"}}
	p.spec().Workspaces = []crds.PipelineWorkspaceDeclaration{{Name: "w"}}
	p.manifest = p.withVolume("w").with(crds.AnnotationAutoCleanupPVC, "true")
}
