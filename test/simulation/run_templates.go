package simulation

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/test/simulation/kubelet"
	"millrace/test/simulation/schedule"
)

// canary stands for a secret value. It may appear only in pods, specs and results.
const canary = "canary-5ecr3t"

// A runTemplate returns the spec and the expected outcome of one kind of TaskRun. To add one, list it in runTemplates.
// Package kubelet documents the arguments of simulated steps.
type runTemplate func(draw func(low, high time.Duration, what string) time.Duration) (crds.TaskRunSpec, Expect)

type draw = func(low, high time.Duration, what string) time.Duration

const (
	succeeded = string(crds.TaskRunReasonSuccessful)
	failed    = string(crds.TaskRunReasonStepFailed)
	timedOut  = string(crds.TaskRunReasonTimedOut)
	cancelled = string(crds.TaskRunReasonCancelled)
)

func stepOf(name string, words ...string) crds.Step {
	return crds.Step{Name: name, Image: "registry.example.com/busybox", Command: []string{"sim"}, Args: words}
}

func embedded(steps ...crds.Step) crds.TaskRunSpec {
	return crds.TaskRunSpec{TaskSpec: &crds.TaskSpec{Steps: steps}}
}

func sleeping(d time.Duration) string { return "sleep=" + d.Round(time.Millisecond).String() }

func runTemplates() []runTemplate { //nolint:ireturn // The slice holds functions, not interfaces.
	return []runTemplate{
		oneStep, failingMiddle, withResults, fromTask, tooSlow, continuesOnError, slowStep, scripted, stepResults, fromAction,
		succeedsOnThirdAttempt, exhaustsRetries, twiceTooSlow, stepTimesOutOnce,
		withSidecar, sidecarThatRecovers, sidecarThatNeverComes, sidecarOutOfMemory, stubbornSidecar,
		ownClaim, sharedClaim,
	}
}

func oneStep(draw draw) (crds.TaskRunSpec, Expect) {
	work := draw(0, 8*time.Second, "work")
	return embedded(stepOf("only", sleeping(work))), Expect{Reason: succeeded, Work: work}
}

func failingMiddle(draw draw) (crds.TaskRunSpec, Expect) {
	work := draw(0, 4*time.Second, "work")
	return embedded(stepOf("first", sleeping(work)), stepOf("middle", sleeping(work), "exit=3"), stepOf("last", sleeping(work))),
		Expect{Reason: failed, Work: 2 * work}
}

func withResults(draw draw) (crds.TaskRunSpec, Expect) {
	work := draw(0, 4*time.Second, "work")
	spec := embedded(stepOf("first", sleeping(work), "result=colour=red"), stepOf("second", "result=token="+canary, "result=undeclared=x"))
	spec.TaskSpec.Results = []crds.TaskResult{{Name: "colour"}, {Name: "token"}}
	return spec, Expect{Reason: succeeded, Work: work, Results: "colour=red,token=" + canary}
}

// fromTask returns a TaskRun spec that references the Task "build", which simulated users edit during the simulation.
func fromTask(draw draw) (crds.TaskRunSpec, Expect) {
	work := draw(0, 6*time.Second, "work")
	return crds.TaskRunSpec{
		TaskRef: &crds.TaskRef{Name: "build"},
		Params:  crds.Params{{Name: "words", Value: crds.NewString(sleeping(work))}, {Name: "token", Value: crds.NewString(canary)}},
	}, Expect{Reason: succeeded, Work: work}
}

func tooSlow(draw draw) (crds.TaskRunSpec, Expect) {
	return endless(draw(3*time.Second, 9*time.Second, "limit").Round(time.Second))
}

// endless returns a run with the given timeout, whose step would take an hour.
func endless(limit time.Duration) (crds.TaskRunSpec, Expect) {
	spec := embedded(stepOf("endless", sleeping(time.Hour)))
	spec.Timeout = &metav1.Duration{Duration: limit}
	return spec, Expect{Reason: timedOut, Work: limit}
}

func continuesOnError(draw draw) (crds.TaskRunSpec, Expect) {
	work := draw(0, 3*time.Second, "work")
	first := stepOf("first", sleeping(work), "exit=7")
	first.OnError = crds.OnErrorContinue
	return embedded(first, stepOf("second")), Expect{Reason: succeeded, Work: work}
}

func slowStep(draw draw) (crds.TaskRunSpec, Expect) {
	slow := stepOf("slow", sleeping(time.Hour))
	limit := draw(time.Second, 5*time.Second, "limit").Round(time.Second)
	slow.Timeout = &metav1.Duration{Duration: limit}
	return embedded(slow, stepOf("never")), Expect{Reason: failed, Work: limit}
}

func scripted(draw draw) (crds.TaskRunSpec, Expect) {
	work := draw(0, 5*time.Second, "work")
	return embedded(crds.Step{Name: "script", Image: "registry.example.com/busybox", Script: "#!/bin/sh\n" + sleeping(work) + "\nexit=0\n"}),
		Expect{Reason: succeeded, Work: work}
}

// stepResults passes the results of one step to the next step and to the Task's results.
func stepResults(draw draw) (crds.TaskRunSpec, Expect) {
	work := draw(0, 4*time.Second, "work")
	look := stepOf("look", sleeping(work), "step-result=colour=green", "step-result=token="+canary)
	look.Results = []crds.StepResult{{Name: "colour"}, {Name: "token"}}
	spec := embedded(look, stepOf("tell", "result=said=$(steps.look.results.colour)", "--token=$(steps.look.results.token)"))
	from := crds.NewString("$(steps.look.results.colour)")
	spec.TaskSpec.Results = []crds.TaskResult{{Name: "said"}, {Name: "seen", Value: &from}}
	return spec, Expect{Reason: succeeded, Work: work, Results: "seen=green,said=green"}
}

// fromAction returns a TaskRun spec whose step references the StepAction "greet".
func fromAction(draw draw) (crds.TaskRunSpec, Expect) {
	work := draw(0, 4*time.Second, "work")
	ref := crds.Step{Name: "greet", Ref: &crds.Ref{Name: "greet"},
		Params: crds.Params{{Name: "whom", Value: crds.NewString("world")}, {Name: "words", Value: crds.NewString(sleeping(work))}}}
	spec := embedded(ref, stepOf("after"))
	from := crds.NewString("$(steps.greet.results.greeting)")
	spec.TaskSpec.Results = []crds.TaskResult{{Name: "greeting", Value: &from}}
	return spec, Expect{Reason: succeeded, Work: work, Results: "greeting=hello-world"}
}

// greet is the StepAction that fromAction refers to.
func greet(ns string) *crds.StepAction {
	a := &crds.StepAction{Spec: crds.StepActionSpec{
		Image: "registry.example.com/busybox", Command: []string{"sim"}, Args: []string{"$(params.words)", "step-result=greeting=hello-$(params.whom)"},
		Params:  crds.ParamSpecs{{Name: "whom"}, {Name: "words"}},
		Results: []crds.StepResult{{Name: "greeting"}},
	}}
	a.Namespace, a.Name = ns, "greet"
	return a
}

// withRetries sets spec.retries. The first step stops failing when the retry count reaches the value of the "until" parameter.
func withRetries(spec crds.TaskRunSpec, retries, until int) crds.TaskRunSpec {
	spec.Retries = retries
	first := &spec.TaskSpec.Steps[0]
	first.Args = append(first.Args, "attempt=$(context.task.retry-count)", "result=attempt=$(context.task.retry-count)", fmt.Sprint("until=", until))
	spec.TaskSpec.Results = []crds.TaskResult{{Name: "attempt"}}
	return spec
}

func succeedsOnThirdAttempt(draw draw) (crds.TaskRunSpec, Expect) {
	work := draw(0, 3*time.Second, "work")
	return withRetries(embedded(stepOf("try", sleeping(work), "exit=5"), stepOf("rest", sleeping(work))), 2, 2),
		Expect{Reason: succeeded, Work: 6 * work, Attempts: 3, Results: "attempt=2"}
}

func exhaustsRetries(draw draw) (crds.TaskRunSpec, Expect) {
	work := draw(0, 3*time.Second, "work")
	return withRetries(embedded(stepOf("try", sleeping(work), "exit=5")), 1, 9), Expect{Reason: failed, Work: 2 * work, Attempts: 2, Results: "attempt=1"}
}

// twiceTooSlow returns a TaskRun spec that times out, is retried, and times out again. Each attempt gets the full timeout.
func twiceTooSlow(draw draw) (crds.TaskRunSpec, Expect) {
	spec, expect := tooSlow(draw)
	spec.Retries = 1
	return spec, Expect{Reason: expect.Reason, Work: 2 * expect.Work, Attempts: 2}
}

// stepTimesOutOnce returns a TaskRun spec that exceeds a step timeout in the first attempt and then succeeds. A TaskRun timeout would not work
// here, because injected faults could make the second attempt time out too.
func stepTimesOutOnce(draw draw) (crds.TaskRunSpec, Expect) {
	limit := draw(time.Second, 4*time.Second, "limit").Round(time.Second)
	step := stepOf("try", "hang")
	step.Timeout = &metav1.Duration{Duration: limit}
	return withRetries(embedded(step), 2, 1), Expect{Reason: succeeded, Work: 3 * limit, Attempts: 2, Results: "attempt=1"}
}

// addSidecar adds a sidecar with a readiness probe.
func addSidecar(spec crds.TaskRunSpec, words ...string) crds.TaskRunSpec {
	spec.TaskSpec.Sidecars = append(spec.TaskSpec.Sidecars, crds.Sidecar{
		Name: "server", Image: "registry.example.com/server", Command: []string{"sim"}, Args: words, ReadinessProbe: &corev1.Probe{PeriodSeconds: 1},
	})
	return spec
}

// addNativeSidecar adds a native sidecar, which the kubelet restarts.
func addNativeSidecar(spec crds.TaskRunSpec, words ...string) crds.TaskRunSpec {
	spec = addSidecar(spec, words...)
	spec.TaskSpec.Sidecars[0].RestartPolicy = new(corev1.ContainerRestartPolicyAlways)
	return spec
}

func withSidecar(draw draw) (crds.TaskRunSpec, Expect) {
	work, ready := draw(0, 4*time.Second, "work"), draw(0, 4*time.Second, "ready")
	spec := addSidecar(embedded(stepOf("first", sleeping(work)), stepOf("second", sleeping(work))), "ready="+ready.String())
	// The second sidecar has no readiness probe.
	spec.TaskSpec.Sidecars = append(spec.TaskSpec.Sidecars, crds.Sidecar{Name: "logger", Image: "registry.example.com/logger", Script: "exit=0"})
	return spec, Expect{Reason: succeeded, Work: 2*work + ready + 2*time.Second}
}

// sidecarThatRecovers returns a TaskRun spec with a sidecar that fails twice before the steps start.
func sidecarThatRecovers(draw draw) (crds.TaskRunSpec, Expect) {
	work := draw(0, 4*time.Second, "work")
	return addNativeSidecar(embedded(stepOf("only", sleeping(work))), "exit=1", "until=2", "ready=500ms"),
		Expect{Reason: succeeded, Work: work + 20*time.Second}
}

func sidecarOutOfMemory(draw draw) (crds.TaskRunSpec, Expect) {
	return addNativeSidecar(embedded(stepOf("never")), "oom", "ready=never"), Expect{Reason: string(crds.TaskRunReasonSidecarOOM), Work: 45 * time.Second}
}

func sidecarThatNeverComes(draw draw) (crds.TaskRunSpec, Expect) {
	return addNativeSidecar(embedded(stepOf("never")), "exit=4", "ready=never"), Expect{Reason: string(crds.TaskRunReasonSidecarFailed), Work: 45 * time.Second}
}

// stubbornSidecar returns a TaskRun spec whose sidecar ignores SIGTERM. The pod takes 30 s longer to stop, but the run must complete without delay.
func stubbornSidecar(draw draw) (crds.TaskRunSpec, Expect) {
	work := draw(0, 4*time.Second, "work")
	return withRetries(addSidecar(embedded(stepOf("try", sleeping(work), "exit=2")), "stubborn", "ready=100ms"), 1, 1),
		Expect{Reason: succeeded, Work: 2*work + 4*time.Second, Attempts: 2, Results: "attempt=1"}
}

// withWorkspace declares a workspace and binds it.
func withWorkspace(spec crds.TaskRunSpec, to crds.WorkspaceBinding) crds.TaskRunSpec {
	to.Name = "source"
	spec.TaskSpec.Workspaces = append(spec.TaskSpec.Workspaces, crds.WorkspaceDeclaration{Name: to.Name})
	spec.Workspaces = append(spec.Workspaces, to)
	return spec
}

// ownClaim returns a TaskRun spec with a volumeClaimTemplate. Both attempts of the run share the PVC.
func ownClaim(draw draw) (crds.TaskRunSpec, Expect) {
	work := draw(0, 4*time.Second, "work")
	template := &corev1.PersistentVolumeClaim{Spec: minimalPVCSpec()}
	if draw(0, 2, "class") == 1 {
		class := kubelet.FirstConsumer
		template.Spec.StorageClassName = &class
	}
	return withWorkspace(withRetries(embedded(stepOf("try", sleeping(work), "exit=1")), 1, 1), crds.WorkspaceBinding{VolumeClaimTemplate: template}),
		Expect{Reason: succeeded, Work: 2*work + 6*time.Second, Attempts: 2, Results: "attempt=1", Claims: 1}
}

// minimalPVCSpec returns a PVC spec with only the required fields.
func minimalPVCSpec() corev1.PersistentVolumeClaimSpec {
	return corev1.PersistentVolumeClaimSpec{
		AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
		Resources:   corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")}},
	}
}

// sharedClaim returns a TaskRun spec that mounts the existing PVC "shared".
func sharedClaim(draw draw) (crds.TaskRunSpec, Expect) {
	work := draw(0, 4*time.Second, "work")
	to := crds.WorkspaceBinding{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: "shared"}, SubPath: "here"}
	return withWorkspace(embedded(stepOf("only", sleeping(work))), to), Expect{Reason: succeeded, Work: work + 6*time.Second}
}

// buildTask returns the Task "build". Each edition number gives different step args, to simulate a user editing the Task.
func buildTask(ns string, edition int) *crds.Task {
	t := &crds.Task{Spec: crds.TaskSpec{
		Params: crds.ParamSpecs{{Name: "words"}, {Name: "token"}},
		Steps:  []crds.Step{stepOf("build", "$(params.words)", fmt.Sprint("edition=", edition), "--token=$(params.token)"), stepOf("pack")},
	}}
	t.Namespace, t.Name = ns, "build"
	return t
}

// drawer returns a function that draws random durations for the named run.
func drawer(seed schedule.Seed, name string) draw {
	return func(low, high time.Duration, what string) time.Duration {
		return seed.Between(low, high, "recipe", name, what)
	}
}
