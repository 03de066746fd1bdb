package describe

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/cli/logs"
	"millrace/internal/cli/runspec"
	"millrace/internal/formats/externalqueue"
	"millrace/internal/formats/layout"
	"millrace/internal/formats/retrywait"
	"millrace/internal/formats/runmessage"
	"millrace/internal/formats/runwarning"
	"millrace/internal/formats/stepusage"
)

// newRunTask returns a task with the outcome in a run's condition, or the state Running.
func newRunTask(kind string, c crds.Condition) *Task {
	t := &Task{Kind: kind, State: Running, Reason: c.Reason, Message: c.Message}
	switch {
	case c.Status == corev1.ConditionTrue:
		t.State = Succeeded
	case c.Status != corev1.ConditionFalse:
	case c.Reason == string(crds.TaskRunReasonFailureIgnored):
		t.State = Ignored
	case strings.HasSuffix(c.Reason, "Cancelled") && !runmessage.SaysParentTimedOut(c.Message):
		t.State = Cancelled
	default:
		t.State = Failed
	}
	return t
}

// endOf returns when a run completed, or now if it has not.
func endOf(c crds.Condition, completion *metav1.Time, now time.Time) time.Time {
	if c.Status != corev1.ConditionTrue && c.Status != corev1.ConditionFalse {
		return now
	}
	return cmp.Or(timeOf(completion), timeOf(&c.LastTransitionTime))
}

// attempts returns the status of each attempt, oldest first.
func attempts(tr *crds.TaskRun) []crds.TaskRunStatus {
	return append(slices.Clip(tr.Status.RetriesStatus), tr.Status)
}

func (b *builder) taskRun(tr *crds.TaskRun, ready, now time.Time) *Task {
	warnings := runwarning.Of(tr.Status.Annotations)
	if failed, ok := retrywait.FailedAttempt(tr.Status); ok {
		waiting := *tr
		waiting.Status = crds.TaskRunStatus{Conditions: tr.Status.Conditions, RetriesStatus: append(slices.Clip(tr.Status.RetriesStatus), failed)}
		waiting.Status.Annotations = failed.Annotations
		tr = &waiting
	}
	t := newRunTask(crds.KindTaskRun, tr.Succeeded())
	t.Retries, t.results, t.warnings = len(tr.Status.RetriesStatus), tr.Status.Results, warnings
	t.TransferSeconds, _ = strconv.ParseFloat(cmp.Or(tr.Status.Annotations[crds.StatusWorkspaceSeconds], "0"), 64)
	_ = json.Unmarshal([]byte(tr.Status.Annotations[crds.StatusCaches]), &t.Caches) // most runs have none
	t.hasRunWarnings = tr.Status.Annotations[crds.StatusWarnings] != ""
	t.Usage = stepusage.Of(tr.Status)
	t.startTimeline(ready, tr)
	for _, attempt := range attempts(tr) {
		b.addAttempt(t, tr, attempt, now)
	}
	pod := b.pods[tr.Status.PodName]
	switch t.State {
	case Running:
		t.State, t.Detail = progress(t, tr, pod, b.events[tr.Status.PodName])
		if tr.Annotations[crds.AnnotationDebug] == "true" && !tr.IsCancelled() {
			t.debuggedPod = tr.Status.PodName
		}
	case Failed, Ignored:
		t.failure = b.taskRunFailure(t, tr, pod)
	case Cancelled:
		t.Detail = cancelDetail(string(tr.Spec.StatusMessage))
	default:
	}
	if t.Retries > 0 && t.State != Retrying {
		previous, _ := tr.Status.RetriesStatus[t.Retries-1].Conditions.Get(crds.ConditionSucceeded)
		t.Detail = joinNonEmpty("; ", fmt.Sprintf("attempt %d of %d, after %s", t.Retries+1, max(tr.Spec.Retries, t.Retries)+1, causeOf(previous)), t.Detail)
	}
	t.addMemory(tr)
	return t
}

// causeOf returns why an attempt failed. If the reason is Failed, it adds the message, because Tekton uses that reason both for
// a failed step and for a pod that the cluster stopped.
func causeOf(c crds.Condition) string {
	if c.Reason == string(crds.TaskRunReasonFailed) {
		return joinNonEmpty(": ", c.Reason, c.Message)
	}
	return c.Reason
}

// addAttempt appends the phases that an attempt has reached, and replaces t.Steps with its steps.
func (b *builder) addAttempt(t *Task, tr *crds.TaskRun, attempt crds.TaskRunStatus, now time.Time) {
	condition, _ := attempt.Conditions.Get(crds.ConditionSucceeded)
	end := latest(t.end, endOf(condition, attempt.CompletionTime, now))
	if attempt.PodName == "" {
		attempt.Steps = nil // Tekton keeps the previous attempt's steps until the retry has a pod
	}
	pod := b.pods[attempt.PodName]
	commandStart := firstCommandStart(tr, attempt, pod)
	if attempt.PodName == tr.Status.PodName && b.blockingProbe(tr) != nil {
		commandStart = time.Time{} // the status has only the start of the step's container
	}

	// An adopted pod is older than its TaskRun. The task did not wait for that part of its start.
	scheduled := scheduledAt(attempt, pod)
	if scheduled.IsZero() && commandStart.IsZero() {
		t.extend(Queueing, end)
	} else {
		t.extend(Queueing, earliest(end, latest(scheduled, cmp.Or(timeOf(attempt.StartTime), tr.CreationTimestamp.Time))))
		t.extend(PodStart, earliest(end, cmp.Or(commandStart, end)))
	}
	var stepsStart time.Time
	if !commandStart.IsZero() {
		stepsStart = t.end
		t.extend(Steps, end)
		if stopDeletedPod(tr, condition) && attempt.Annotations[crds.StatusFailedLog] == "" {
			t.stoppedPods = append(t.stoppedPods, attempt.PodName)
		}
	}
	t.Steps = steps(attempt, t.State, stepsStart, end)
}

// stopDeletedPod reports whether the controller deleted an attempt's pod because the TaskRun was cancelled or timed out. c is the attempt's
// final condition. Its reason is not enough to decide: "onError: continue" overwrites the reason, and a step timeout must not count.
func stopDeletedPod(tr *crds.TaskRun, c crds.Condition) bool {
	if p := tr.Status.Provenance; c.Status != corev1.ConditionFalse || p != nil && p.FeatureFlags["enableKeepPodOnCancel"] == true {
		return false
	}
	switch runmessage.Parse(c.Message).Kind {
	case runmessage.Cancelled, runmessage.TimedOut:
		return true
	default:
		return c.Reason == string(crds.TaskRunReasonCancelled)
	}
}

// scheduledAt returns when the attempt's pod was bound to a node, or zero if it was not. Without the
// pod, it returns the attempt's start if a kubelet has reported the steps.
func scheduledAt(attempt crds.TaskRunStatus, pod *corev1.Pod) time.Time {
	if pod == nil {
		if slices.ContainsFunc(attempt.Steps, func(s crds.StepState) bool { return s.ContainerState != crds.ContainerState{} }) {
			return timeOf(attempt.StartTime)
		}
		return time.Time{}
	}
	if pod.Spec.NodeName == "" {
		return time.Time{}
	}
	return latest(pod.CreationTimestamp.Time, podScheduled(pod).LastTransitionTime.Time)
}

func podScheduled(pod *corev1.Pod) corev1.PodCondition {
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodScheduled {
			return c
		}
	}
	return corev1.PodCondition{}
}

// firstCommandStart returns when the first step's command started, or zero if it did not.
//
// The entrypoint reports that time when the step exits. Until then, the best estimate is when the
// step's container and the sidecars had all started.
func firstCommandStart(tr *crds.TaskRun, attempt crds.TaskRunStatus, pod *corev1.Pod) time.Time {
	if len(attempt.Steps) == 0 {
		return time.Time{}
	}
	switch first := attempt.Steps[0]; {
	case first.Terminated != nil:
		// When the controller stops a run, a step that never started gets its end as its start. Tekton before v1.20 uses the run's creation time.
		// A container that could not start has the Unix epoch.
		started := first.Terminated.StartedAt
		isMadeUp := started.Equal(&first.Terminated.FinishedAt) || started.Equal(&tr.CreationTimestamp)
		hadNoContainer := first.ImageID == "" && first.Terminated.ContainerID == ""
		if started.Unix() <= 0 || isMadeUp && hadNoContainer {
			return time.Time{}
		}
		// The controller stopped the step while it was still waiting for the sidecars.
		condition, _ := attempt.Conditions.Get(crds.ConditionSucceeded)
		declared := len(attempt.Sidecars) > 0 && pod != nil && pod.Annotations[crds.AnnotationReady] == ""
		injected := slices.ContainsFunc(strings.Split(condition.Message, "\n")[1:], runmessage.AwaitsInjectedSidecar.Starts)
		if first.Terminated.ContainerID == "" && (declared || injected) {
			return time.Time{}
		}
		return started.Time
	case first.Running != nil && unreadySidecar(pod) == "":
		start := first.Running.StartedAt.Time
		for _, sidecar := range attempt.Sidecars {
			if sidecar.Running != nil {
				start = latest(start, sidecar.Running.StartedAt.Time)
			}
		}
		return start
	default:
		return time.Time{}
	}
}

// unreadySidecar returns the name of a sidecar that keeps the first step from starting, or "".
func unreadySidecar(pod *corev1.Pod) string {
	if pod == nil || pod.Annotations[crds.AnnotationReady] != "" {
		return ""
	}
	for _, c := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		if isSidecar(pod, c.Name) && !c.Ready && c.State.Terminated == nil {
			return sidecarName(c.Name)
		}
	}
	return ""
}

// isSidecar reports whether a container is a sidecar that the task declares, or that admission has injected.
func isSidecar(pod *corev1.Pod, container string) bool {
	runsBesideSteps := slices.ContainsFunc(pod.Spec.Containers, func(c corev1.Container) bool { return c.Name == container }) ||
		slices.ContainsFunc(pod.Spec.InitContainers, func(c corev1.Container) bool { return c.Name == container && c.RestartPolicy != nil })
	return strings.HasPrefix(container, layout.SidecarPrefix) || runsBesideSteps && layout.IsInjected(container)
}

func sidecarName(container string) string { return strings.TrimPrefix(container, layout.SidecarPrefix) }

// steps returns the steps of an attempt whose commands ran from start to end. start is zero if none
// ran. All step containers start together, so a step's state also depends on the step before it.
func steps(attempt crds.TaskRunStatus, outcome State, start, end time.Time) []*Step {
	all := make([]*Step, 0, len(attempt.Steps))
	blocked := start.IsZero() // an earlier step is running or has stopped the task
	for _, status := range attempt.Steps {
		step := &Step{Name: status.Name, State: Waiting, container: status.Container}
		all = append(all, step)
		switch exit := status.Terminated; {
		case status.TerminationReason == "Skipped" || blocked && outcome.done():
			step.State = Skipped
		case blocked:
		case exit == nil:
			step.State, step.Start, step.End, blocked = Running, start, end, true
			if outcome.done() {
				step.State = outcome
			}
		default:
			step.Start = earliest(end, latest(start, exit.StartedAt.UTC()))
			step.End = earliest(end, latest(step.Start, exit.FinishedAt.UTC()))
			step.State, step.ExitCode = stepOutcome(status, outcome)
			start, blocked = step.End, (step.State == Failed || step.State == Cancelled) && status.TerminationReason != "Continued"
		}
	}
	return all
}

func stepOutcome(status crds.StepState, outcome State) (State, *int32) {
	exit := status.Terminated
	code := &exit.ExitCode
	hasRuntimeReason := exit.Reason == "Error" || exit.Reason == "Completed" || exit.Reason == "OOMKilled"
	if exit.ContainerID == "" && !hasRuntimeReason {
		code = nil // the controller stopped the step and made up an exit code
	}
	switch {
	case status.IsFailureIgnored():
		return Ignored, code
	case !crds.StepFailed(exit):
		return Succeeded, code
	case outcome == Cancelled:
		return Cancelled, code
	default:
		return Failed, code
	}
}

// progress returns the state of an unfinished TaskRun, and what it is doing or waiting for.
func progress(t *Task, tr *crds.TaskRun, pod *corev1.Pod, events []corev1.Event) (State, string) {
	cause := runmessage.Parse(t.Message)
	switch phase := t.Phases[len(t.Phases)-1].Kind; {
	case tr.IsCancelled() && cause.Kind != runmessage.AboutNode:
		return Running, t.waitsFor(logs.RoutineWait, "being cancelled")
	case t.Reason == string(crds.TaskRunReasonToBeRetried):
		return Retrying, fmt.Sprintf("attempt %d of %d failed: %s", t.Retries, tr.Spec.Retries+1, t.Message)
	case cause.Kind == runmessage.AboutNode, // the pod's status may be out of date
		cause.Kind == runmessage.TransferRetrying && cause.Subject == layout.PushContainer:
		return Running, t.waitsFor(logs.ShortWait, t.Message)
	case cause.Kind == runmessage.SavingFiles:
		return Running, t.waitsFor(logs.RoutineWait, t.Message)
	case phase == Steps:
		return Running, t.stepsDetail(pod)
	case phase == PodStart:
		if name := startedUnreadySidecar(tr, pod); name != "" {
			return Starting, t.sidecarDetail(name, tr, pod, events)
		}
		return Starting, startDetail(t, tr, startActivity(pod, events))
	case pod != nil:
		return Queued, joinNonEmpty(": ", "waiting for a node", podScheduled(pod).Message)
	default:
		return Queued, queueDetail(t, tr, tr.IsPending(), tr.Spec.ManagedBy)
	}
}

// startedUnreadySidecar returns the name of a sidecar whose readiness is all that the pod waits for, or "".
// A native sidecar with a startup probe keeps the steps' containers from starting at all.
func startedUnreadySidecar(tr *crds.TaskRun, pod *corev1.Pod) string {
	name := unreadySidecar(pod)
	isRunning := func(c corev1.ContainerStatus) bool { return sidecarName(c.Name) == name && c.State.Running != nil }
	firstStepIsRunning := len(tr.Status.Steps) > 0 && tr.Status.Steps[0].Running != nil
	if name != "" && (firstStepIsRunning || slices.ContainsFunc(pod.Status.InitContainerStatuses, isRunning)) {
		return name
	}
	return ""
}

// startDetail prefers the kubelet's reason for a stuck container to the run's message. activity is the result of startActivity.
func startDetail(t *Task, tr *crds.TaskRun, activity string) string {
	for _, step := range tr.Status.Steps {
		if w := step.Waiting; w != nil && w.Message != "" {
			return fmt.Sprintf("step %s: %s: %s", step.Name, w.Reason, w.Message)
		}
	}
	const normal = "waiting for the pod's containers"
	isNormalStart := t.Message == "" || t.Message == runmessage.PodPending || runmessage.PodConditionUnmet.Starts(t.Message)
	switch isRunning := t.Reason == string(crds.TaskRunReasonRunning); {
	case !isNormalStart && !isRunning:
		return t.Message
	case activity != "" || isRunning:
		return t.waitsFor(logs.RoutineWait, cmp.Or(activity, normal))
	default:
		return normal
	}
}

// queueDetail explains why a run has not started.
func queueDetail(t *Task, run metav1.Object, pending bool, managedBy *string) string {
	queue, uploading := externalqueue.Controller(run), run.GetLabels()[crds.LabelUploading] != ""
	awaitsQueue := pending && queue != "" && !uploading
	hasOtherManager := managedBy != nil && *managedBy != "" && *managedBy != crds.ManagedBy
	switch {
	case awaitsQueue && runspec.Kind(run) == crds.KindPipelineRun:
		return "waiting for " + queue + " to admit it"
	case uploading && queue != "", pending && run.GetAnnotations()[crds.AnnotationLocalSource] != "":
		return "waiting for millrace run to upload its files; if that command has ended, delete this run and use millrace run again"
	case pending:
		return "pending: clear spec.status to start it"
	case t.Reason == "" && hasOtherManager:
		return "waiting for the controller that spec.managedBy names: " + *managedBy
	case t.Reason == "":
		return "waiting for a controller to start it" + checkController
	default:
		return logs.ConditionText(crds.Condition{Reason: t.Reason, Message: t.Message}, run.GetNamespace())
	}
}

// cancelDetail shortens the status message of a cancelled child.
func cancelDetail(message string) string {
	if runmessage.ParentCancelled.In(message) {
		return "" // the summary's first line already says so
	}
	return runmessage.WhyCancelled(message)
}

// customRun describes a custom task. It has no pod, so its whole work counts as steps.
func customRun(cr *crds.CustomRun, ready, now time.Time) *Task {
	t := newRunTask(crds.KindCustomRun, cr.Succeeded())
	if t.State == Failed && cr.IsCancelled() && !crds.CancelledByTimeout(cr.Spec.StatusMessage) {
		t.State = Cancelled // each controller chooses its own reason
	}
	t.Retries = len(cr.Status.RetriesStatus)
	t.startTimeline(ready, cr)
	end := endOf(cr.Succeeded(), cr.Status.CompletionTime, now)
	kind := "custom task"
	if ref := cr.Spec.CustomRef; ref != nil {
		kind += " " + ref.Kind
	} else if spec := cr.Spec.CustomSpec; spec != nil {
		kind += " " + spec.Kind
	}
	if len(cr.Status.Conditions) == 0 && cr.Status.StartTime == nil {
		t.State, t.Detail = Queued, "waiting for the controller of "+kind
		t.extend(Queueing, end)
		return t
	}
	first := cr.Status
	if t.Retries > 0 {
		first = cr.Status.RetriesStatus[0]
	}
	t.extend(Queueing, earliest(end, cmp.Or(timeOf(first.StartTime), cr.CreationTimestamp.Time)))
	t.extend(Steps, end)
	t.Detail = kind
	switch t.State {
	case Running:
		t.Detail = joinNonEmpty(": ", kind, t.Reason, t.Message)
	case Failed:
		t.failure = newFailure(t)
	default:
	}
	return t
}

func joinNonEmpty(separator string, parts ...string) string {
	return strings.Join(slices.DeleteFunc(parts, func(part string) bool { return part == "" }), separator)
}
