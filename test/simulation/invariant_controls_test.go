package simulation

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
	"millrace/test/simulation/kubelet"
)

var (
	fastFailure = ExpectedControls{FailFast: true}
	invalidB    = ExpectedControls{FailFast: true, Invalid: "b"}
	oneAtATime  = ExpectedControls{MaxParallel: 1}
	twoAtATime  = ExpectedControls{MaxParallel: 2}
	onlyOn75    = ExpectedControls{Retry: RetryPolicy{On: []string{"75"}}}
	onEviction  = ExpectedControls{Retry: RetryPolicy{On: []string{"PodEvicted"}}}
	tenSeconds  = ExpectedControls{Retry: RetryPolicy{Backoff: 10 * time.Second}}
)

// failedFast is a test script in which task a fails and the controller then cancels task b.
const failedFast = "create a; create b; fail a; cancel b a; fail b; "

// allButMatrix is a test script that runs the tasks that do not depend on the matrix, and only one of the two matrix combinations.
const allButMatrix = "run a; run b; run ignored; run t-matrix-0; "

// controlTraces holds test scripts for fixture.controlled, by invariant ID. Where a script has {x|y}, x satisfies the invariant and y violates it.
var controlTraces = map[string][]tracePair{
	"I26": {
		choice(fastFailure, "create a; create b; {fail|succeed} a; cancel b a"),
		choice(fastFailure, "create {a|ignored}; create b; fail {a|ignored}; cancel b {a|ignored}"),
		choice(ExpectedControls{}, "create a; create b; fail a; {succeed b|cancel b a}"),
		choice(fastFailure, "create a; create b; fail a; cancel b {a|b}"),
		choice(fastFailure, "create a; create b; fail a; wait {500ms|2s}; cancel b a"),
		choice(fastFailure, "create a; create b; fail a; {cancel b a|wait 2s}"),
		choice(fastFailure, failedFast+"create {f-report Failed|ignored}"),
		choice(fastFailure, failedFast+"create f-report {Failed|Completed}"),
		choice(fastFailure, failedFast+"create f-report Failed; {succeed f-report|cancel f-report a}"),
		choice(fastFailure, failedFast+"{create f-report Failed|wait 1s}; end Failed a"),
		choice(fastFailure, failedFast+"create f-report Failed; end {Failed|Cancelled} a"),
		choice(fastFailure, failedFast+"create f-report Failed; end Failed {a|b}"),
		choice(fastFailure, failedFast+"create f-report Failed; end {Failed|PipelineValidationFailed} a"),
		choice(invalidB, "create a; create ignored; {succeed a|wait 1s}; cancel ignored b"),
		choice(invalidB, "create a; succeed a; {create f-report Failed|wait 1s}; end PipelineValidationFailed b"),
		choice(invalidB, "create a; succeed a; create f-report Failed; end PipelineValidationFailed {b|a}"),
	},
	"I27": {
		choice(oneAtATime, "create a; {succeed a|wait 1s}; create b"),
		choice(oneAtATime, "create a; cancel a a; {fail a|wait 1s}; create f-report Failed"),
		choice(ExpectedControls{MatrixMaxParallel: 1}, "create t-matrix-0; create {a|t-matrix-1}"),
	},
	"I27b": {
		choice(oneAtATime, "create a; wait 1m; succeed a; wait {1s|5s}; create b"),
		choice(twoAtATime, "create a; wait {1s|1m}; succeed a; create b"),
		choice(oneAtATime, "create {a|b}; wait 1m; succeed {a|b}; create {b|a}"),
		choice(oneAtATime, "create t-matrix-{0|1}; wait 1m; succeed t-matrix-{0|1}; create t-matrix-{1|0}"),
		choice(oneAtATime, "create a; succeed a; reject b; wait {30s|1m}; create b"),
	},
	"I27c": {
		choice(oneAtATime, "create t-matrix-0; create {t-matrix-1|a}; end Succeeded"),
		choice(oneAtATime, "create t-matrix-0; create f-report Failed {Failed|Succeeded}"),
		choice(oneAtATime, "create t-matrix-0; fail t-matrix-0; create {t-matrix-1|a}; end Failed"),
		choice(oneAtATime, "create t-gather {x x|x}"),
	},
	"I29": {
		choice(ExpectedControls{}, "run t-matrix-0; {run|create} t-matrix-1; create t-gather"),
		choice(ExpectedControls{}, "run t-matrix-0; run t-matrix-{1|0-again}; create t-gather"),
		choice(ExpectedControls{}, "run t-matrix-0; create t-matrix-1; {run|fail} t-matrix-1; create t-gather"),
		choice(ExpectedControls{}, "run t-matrix-0; create f-report Failed {None|Succeeded}"),
		choice(ExpectedControls{}, allButMatrix+"run t-matrix-1; {run|create} t-gather; create f-report Succeeded"),
		choice(ExpectedControls{}, allButMatrix+"run f-report; skip t-gather; {run t-matrix-1|wait 1s}; end Succeeded"),
		choice(ExpectedControls{}, allButMatrix+"run t-matrix-1; run f-report; {skip|create} t-gather; end Succeeded"),
		choice(ExpectedControls{}, allButMatrix+"run f-report; skip t-gather t-matrix; end {Failed|Succeeded}"),
		choice(ExpectedControls{}, "run t-matrix-0; create t-matrix-1; {fail t-matrix-1|wait 1s}; result all; end Failed"),
		// With onError: continue, a task that ran no step is acceptable only if its TaskRun failed.
		choice(ExpectedControls{},
			"run a; run b; run t-matrix-0; run t-matrix-1; run t-gather; run f-report; create ignored; {fail ignored|wait 1s}; end Succeeded"),
		// A rerun may reuse the matrix TaskRuns that succeeded in the original run.
		choice(ExpectedControls{}, "{run|create} t-matrix-0; end Failed; rerun p; run t-matrix-1; create t-gather"),
	},
	"I30": {
		choice(ExpectedControls{}, "finally-timeout 10s; create f-report; wait {10s|20s}; end Failed"),
		choice(ExpectedControls{}, "finally-timeout 10s; reject f-report; wait {10s|20s}; end Failed"),
	},
	"I28": {
		choice(onlyOn75, "create a; retry a StepFailed {75|1}"),
		choice(onlyOn75, "create a; fail a StepFailed {1|75}"),
		choice(onEviction, "create a; fail a {StepFailed|PodDeleted} 143"),
		choice(onEviction, "create a; retry a {PodEvicted|StepOOM} 137"),
		choice(onEviction, "create a; fail a {StepOOM|PodEvicted} 137"),
		choice(onlyOn75, "create a; {wait 1s|cancel a a}; retry a StepFailed 75"),
	},
	"I28b": {
		choice(tenSeconds, "create a; retry a StepFailed 1; wait {10s|7s}; pod a"),
		choice(tenSeconds, "create a; retry a StepFailed 1; wait {10s|15s}; pod a"),
		choice(tenSeconds, "create a; retry a StepFailed 1; wait 10s; pod a; retry a StepFailed 1; wait {20s|10s}; pod a"),
		choice(tenSeconds, "create a; retry a StepFailed 1; wait {10s|1s}; start a"),
		choice(tenSeconds, "create a; retry a StepFailed 1; cancel a a; wait {100ms|9s}; fail a"),
		choice(tenSeconds, "create a; start a; hold a StepFailed 1; wait {10s|7s}; retry a StepFailed 1; pod a"),
		choice(tenSeconds, "create a; start a; hold a StepFailed 1; wait {10s|15s}; retry a StepFailed 1; pod a"),
		choice(tenSeconds, "create a; start a; hold a StepFailed 1; wait {10s|2s}; start a"),
	},
}

// choice expands a script with {x|y} placeholders into a valid script that uses each x and an invariant-violating script that uses each y.
func choice(controls ExpectedControls, trace string) tracePair {
	var traces [2]string
	for rest := trace; rest != ""; {
		var common, options string
		common, rest, _ = strings.Cut(rest, "{")
		options, rest, _ = strings.Cut(rest, "}")
		correct, violation, _ := strings.Cut(options, "|")
		traces[0], traces[1] = traces[0]+common+correct, traces[1]+common+violation
	}
	return tracePair{func(l *fixture) { l.controlled(controls, traces[0]) }, func(l *fixture) { l.controlled(controls, traces[1]) }}
}

// controlled creates a PipelineRun after fault injection has ended, and runs a script of commands such as "create a; fail a" on its child runs.
func (l *fixture) controlled(controls ExpectedControls, trace string) {
	l.Helper()
	l.facts.FaultsEnd = l.facts.Start.Add(-time.Hour)
	ignored := pipelineTask("ignored")
	ignored.OnError = crds.PipelineTaskContinue
	b := pipelineTask("b")
	if controls.Invalid != "" {
		b = after(b, "a")
	}
	l.must(l.server.Actor("user").Create("pipelineruns", &crds.PipelineRun{
		ObjectMeta: runMeta("blue", "p", Expect{Runs: map[string]int{"a": 1, matrixTask: 2}, Controls: &controls}),
		Spec: executes(crds.PipelineSpec{
			Tasks:   []crds.PipelineTask{pipelineTask("a"), b, ignored, matrixOf("0", "1"), after(pipelineTask(gatherTask), matrixTask)},
			Finally: []crds.PipelineTask{withParam(pipelineTask(reportTask), "$(tasks.status) $(tasks."+matrixTask+".status)")},
			Results: resultsOfMatrix(),
		}),
	}))
	for event := range strings.SplitSeq(trace, ";") {
		words := strings.Fields(event)
		l.controlEvent(words[0], words[1], words[2:])
	}
}

func (l *fixture) controlEvent(verb, subject string, args []string) {
	l.Helper()
	controller, key := l.server.Actor(leader), types.NamespacedName{Namespace: "blue", Name: "p-" + subject}
	now := metav1.NewTime(time.Now().Add(l.later))
	switch verb {
	case "wait":
		d, _ := time.ParseDuration(subject)
		l.later += d
	case "create":
		l.must(controller.Create("taskruns", l.controlledChild(subject, args)))
	case "reject":
		l.server.SetQuota(key.Namespace, "taskruns", 0)
		_, _ = controller.Create("taskruns", l.controlledChild(subject, args))
		l.server.SetQuota(key.Namespace, "taskruns", ampleQuota)
	case "run":
		l.runsStep(key, subject)
	case "skip":
		var status crds.PipelineRunStatus
		for _, name := range append(args, subject) {
			status.SkippedTasks = append(status.SkippedTasks, crds.SkippedTask{Name: name})
		}
		l.must(controller.Patch("pipelineruns", "status", aPipelineRun, `{"status":`+text(status)+`}`))
	case "result":
		l.must(controller.Patch("pipelineruns", "status", aPipelineRun, fmt.Sprintf(`{"status":{"results":[{"name":%q,"value":["x"]}]}}`, subject)))
	case "finally-timeout":
		l.must(l.server.Actor("user").Patch("pipelineruns", "", aPipelineRun, fmt.Sprintf(`{"spec":{"timeouts":{"finally":%q}}}`, subject)))
	case "rerun":
		source, _ := l.server.Object("pipelineruns", aPipelineRun)
		l.rerun = l.must(l.server.Actor("user").Create("pipelineruns", &crds.PipelineRun{
			ObjectMeta: runMeta("blue", "again", Expect{}, map[string]string{crds.AnnotationRerunOf: subject}),
			Spec:       apiserver.As[crds.PipelineRun](source).Spec,
		}))
	case "cancel":
		l.must(controller.Patch("taskruns", "", key, fmt.Sprintf(`{"spec":{"status":"TaskRunCancelled","statusMessage":"task \"%s\" failed"}}`, args[0])))
	case "pod":
		run, _ := l.server.Object("taskruns", key)
		l.pod(podOf(run).Name, run)
	case "end":
		status := crds.PipelineRunStatus{Conditions: conditions(map[bool]string{true: "True", false: "False"}[subject == succeeded], subject)}
		status.Conditions[0].Message = fmt.Sprintf("task %q failed", strings.Join(args, ""))
		l.must(controller.Patch("pipelineruns", "status", aPipelineRun, `{"status":`+text(status)+`}`))
	default:
		l.must(apiserver.Change(controller, "taskruns", "status", key, func(run *crds.TaskRun) { changeAttempt(&run.Status, verb, args, now) }))
	}
}

func (l *fixture) controlledChild(name string, values []string) *crds.TaskRun {
	child := l.childOf(name)
	child.Spec.Retries = 2
	child.Spec.Params = crds.Params{{Name: "p", Value: crds.NewString(strings.Join(values, " "))}}
	switch {
	case name == gatherTask:
		child.Spec.Params[0].Value = crds.NewArray(values...)
	case strings.HasPrefix(name, matrixTask):
		child.Labels["tekton.dev/pipelineTask"] = matrixTask
		child.Spec.Params[0] = crds.Param{Name: "word", Value: crds.NewString(strings.Split(name, "-")[2])}
	}
	if l.rerun != nil {
		child.OwnerReferences[0].UID = l.rerun.GetUID()
	}
	return child
}

// runsStep creates the child TaskRun if it is missing, and simulates the start of its step.
func (l *fixture) runsStep(key types.NamespacedName, name string) {
	l.Helper()
	run, ok := l.server.Object("taskruns", key)
	if !ok {
		run = l.must(l.server.Actor(leader).Create("taskruns", l.controlledChild(name, nil)))
	}
	pod := l.must(l.server.Actor(leader).Create("pods", podFor(podOf(run).Name, run)))
	l.check.OnStep(kubelet.StepStart{Pod: pod.Key(), UID: pod.GetUID(), Words: []string{"sim", apiserver.As[crds.TaskRun](run).Spec.Params[0].Value.StringVal}})
}

// changeAttempt starts, completes or retries an attempt. A failure may have a reason and an exit code.
func changeAttempt(status *crds.TaskRunStatus, verb string, args []string, now metav1.Time) {
	failure := crds.TaskRunStatus{Conditions: conditions("False", failed), CompletionTime: &now}
	if len(args) > 0 {
		code, _ := strconv.ParseInt(args[1], 10, 32)
		failure.Conditions[0].Reason, failure.Steps = args[0], make([]crds.StepState, 1)
		failure.Steps[0].Terminated = &corev1.ContainerStateTerminated{ExitCode: int32(code)}
	}
	switch verb {
	case "start":
		status.StartTime = &now
	case "succeed":
		status.Conditions = conditions("True", succeeded)
	case "fail":
		status.Conditions, status.Steps = failure.Conditions, failure.Steps
	case "retry":
		status.Conditions, status.RetriesStatus = conditions("Unknown", "ToBeRetried"), append(status.RetriesStatus, failure)
		status.StartTime, status.Annotations = nil, nil
	case "hold":
		failure.Conditions[0].LastTransitionTime = now
		status.Conditions, status.Steps = conditions("Unknown", "ToBeRetried"), failure.Steps
		status.Annotations = map[string]string{annotationFailedAttempt: text(failure.Conditions[0])}
	default:
		panic("unknown event " + verb)
	}
}

func conditions(status, reason string) crds.Conditions {
	return crds.Conditions{{Type: crds.ConditionSucceeded, Status: corev1.ConditionStatus(status), Reason: reason}}
}
