package simulation

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/test/simulation/kubelet"
)

// canary stands for a secret value. It may appear only in pods, specs and results.
const canary = "canary-5ecr3t"

// taskRunTemplates returns the kinds of TaskRun that the default workload chooses from.
func taskRunTemplates() []template {
	return []template{
		oneStep, failingMiddle, withResults, fromTask, tooSlow, continuesOnError, slowStep, scripted, stepResults, fromAction,
		succeedsOnThirdAttempt, exhaustsRetries, twiceTooSlow, stepTimesOutOnce,
		withSidecar, sidecarThatRecovers, sidecarThatNeverComes, sidecarOutOfMemory, stubbornSidecar,
		ownClaim, sharedClaim,
	}
}

func lasting(work time.Duration) manifest {
	return taskRun(stepOf("only", sleeping(work))).expecting(Expect{Reason: succeeded, Work: work})
}

// endless returns a TaskRun whose step would take an hour, and expects it to time out after limit. It sets no timeout: the caller must do that.
func endless(limit time.Duration) manifest {
	return taskRun(stepOf("endless", sleeping(time.Hour))).expecting(Expect{Reason: timedOut, Work: limit})
}

// withTimeout sets the timeout of a TaskRun.
func (m manifest) withTimeout(limit time.Duration) manifest {
	m.task.Timeout = duration(limit)
	return m
}

func oneStep(draw draw) manifest { return lasting(draw(0, 8*time.Second, "work")) }

func twoSteps(draw) manifest {
	return taskRun(stepOf("first", "sleep=5s"), stepOf("second", "sleep=5s")).expecting(Expect{Reason: succeeded, Work: 10 * time.Second})
}

// longRun returns a run that keeps running until a user cancels it.
func longRun(draw) manifest {
	return taskRun(stepOf("long", sleeping(30*time.Minute))).expecting(Expect{Reason: cancelled, Work: 5 * time.Second})
}

func failingMiddle(draw draw) manifest {
	work := draw(0, 4*time.Second, "work")
	return taskRun(stepOf("first", sleeping(work)), stepOf("middle", sleeping(work), "exit=3"), stepOf("last", sleeping(work))).
		expecting(Expect{Reason: failed, Work: 2 * work})
}

func withResults(draw draw) manifest {
	work := draw(0, 4*time.Second, "work")
	m := taskRun(stepOf("first", sleeping(work), "result=colour=red"), stepOf("second", "result=token="+canary, "result=undeclared=x"))
	m.task.TaskSpec.Results = []crds.TaskResult{{Name: "colour"}, {Name: "token"}}
	return m.expecting(Expect{Reason: succeeded, Work: work, Results: "colour=red,token=" + canary})
}

// fromTask returns a TaskRun that refers to the Task "build", which simulated users edit during the simulation.
func fromTask(draw draw) manifest {
	work := draw(0, 6*time.Second, "work")
	spec := crds.TaskRunSpec{TaskRef: &crds.TaskRef{Name: "build"}, Params: params("words", sleeping(work), "token", canary)}
	return manifest{task: &spec, expect: Expect{Reason: succeeded, Work: work}}
}

// buildTask returns the Task "build". Each edition number gives different step args, to simulate a user editing the Task.
func buildTask(ns string, edition int) *crds.Task {
	return &crds.Task{ObjectMeta: named(ns, "build"), Spec: crds.TaskSpec{
		Params: crds.ParamSpecs{{Name: "words"}, {Name: "token"}},
		Steps:  []crds.Step{stepOf("build", "$(params.words)", fmt.Sprint("edition=", edition), "--token=$(params.token)"), stepOf("pack")},
	}}
}

func tooSlow(draw draw) manifest {
	limit := draw(3*time.Second, 9*time.Second, "limit").Round(time.Second)
	return endless(limit).withTimeout(limit)
}

func continuesOnError(draw draw) manifest {
	work := draw(0, 3*time.Second, "work")
	first := stepOf("first", sleeping(work), "exit=7")
	first.OnError = crds.OnErrorContinue
	return taskRun(first, stepOf("second")).expecting(Expect{Reason: succeeded, Work: work})
}

func slowStep(draw draw) manifest {
	slow := stepOf("slow", sleeping(time.Hour))
	slow.Timeout = duration(draw(time.Second, 5*time.Second, "limit").Round(time.Second))
	return taskRun(slow, stepOf("never")).expecting(Expect{Reason: failed, Work: slow.Timeout.Duration})
}

func scripted(draw draw) manifest {
	work := draw(0, 5*time.Second, "work")
	return taskRun(scriptStep(sleeping(work) + "\nexit=0")).expecting(Expect{Reason: succeeded, Work: work})
}

// stepResults passes the results of one step to the next step and to the Task's results.
func stepResults(draw draw) manifest {
	work := draw(0, 4*time.Second, "work")
	look := stepOf("look", sleeping(work), "step-result=colour=green", "step-result=token="+canary)
	look.Results = []crds.StepResult{{Name: "colour"}, {Name: "token"}}
	m := taskRun(look, stepOf("tell", "result=said=$(steps.look.results.colour)", "--token=$(steps.look.results.token)"))
	m.task.TaskSpec.Results = []crds.TaskResult{{Name: "said"}, {Name: "seen", Value: new(crds.NewString("$(steps.look.results.colour)"))}}
	return m.expecting(Expect{Reason: succeeded, Work: work, Results: "seen=green,said=green"})
}

// fromAction has a step that refers to the StepAction "greet".
func fromAction(draw draw) manifest {
	work := draw(0, 4*time.Second, "work")
	m := taskRun(crds.Step{Name: "greet", Ref: &crds.Ref{Name: "greet"}, Params: params("whom", "world", "words", sleeping(work))}, stepOf("after"))
	m.task.TaskSpec.Results = []crds.TaskResult{{Name: "greeting", Value: new(crds.NewString("$(steps.greet.results.greeting)"))}}
	return m.expecting(Expect{Reason: succeeded, Work: work, Results: "greeting=hello-world"})
}

func greetAction(ns string) *crds.StepAction {
	return &crds.StepAction{ObjectMeta: named(ns, "greet"), Spec: crds.StepActionSpec{
		Image: "registry.example.com/busybox", Command: []string{"sim"}, Args: []string{"$(params.words)", "step-result=greeting=hello-$(params.whom)"},
		Params:  crds.ParamSpecs{{Name: "whom"}, {Name: "words"}},
		Results: []crds.StepResult{{Name: "greeting"}},
	}}
}

// withRetries sets spec.retries of a TaskRun, and makes its first step write the retry count as a result. That step stops failing
// when the retry count reaches the argument until.
func (m manifest) withRetries(retries, until int) manifest {
	first := &m.task.TaskSpec.Steps[0]
	first.Args = append(first.Args, countsAttempts, "result="+countsAttempts, fmt.Sprint("until=", until))
	m.task.Retries, m.task.TaskSpec.Results = retries, []crds.TaskResult{{Name: "attempt"}}
	return m
}

func succeedsOnThirdAttempt(draw draw) manifest {
	work := draw(0, 3*time.Second, "work")
	return taskRun(stepOf("try", sleeping(work), "exit=5"), stepOf("rest", sleeping(work))).withRetries(2, 2).
		expecting(Expect{Reason: succeeded, Work: 6 * work, Attempts: 3, Results: "attempt=2"})
}

func exhaustsRetries(draw draw) manifest {
	work := draw(0, 3*time.Second, "work")
	return taskRun(stepOf("try", sleeping(work), "exit=5")).withRetries(1, 9).
		expecting(Expect{Reason: failed, Work: 2 * work, Attempts: 2, Results: "attempt=1"})
}

// twiceTooSlow returns a TaskRun that times out, is retried, and times out again. Each attempt gets the full timeout.
func twiceTooSlow(draw draw) manifest {
	m := tooSlow(draw)
	m.task.Retries = 1
	return m.expecting(Expect{Reason: timedOut, Work: 2 * m.expect.Work, Attempts: 2})
}

// stepTimesOutOnce returns a TaskRun that exceeds a step timeout in its first attempt and succeeds in the second. A TaskRun timeout would not work
// here, because injected faults could delay the second attempt until it timed out too.
func stepTimesOutOnce(draw draw) manifest {
	step := stepOf("try", "hang")
	step.Timeout = duration(draw(time.Second, 4*time.Second, "limit").Round(time.Second))
	return taskRun(step).withRetries(2, 1).expecting(Expect{Reason: succeeded, Work: 3 * step.Timeout.Duration, Attempts: 2, Results: "attempt=1"})
}

// withSidecar gives a TaskRun a sidecar with a readiness probe.
func (m manifest) withSidecar(words ...string) manifest {
	m.task.TaskSpec.Sidecars = []crds.Sidecar{{
		Name: "server", Image: "registry.example.com/server", Command: []string{"sim"}, Args: words, ReadinessProbe: &corev1.Probe{PeriodSeconds: 1},
	}}
	return m
}

// withNativeSidecar gives a TaskRun a sidecar that the kubelet restarts.
func (m manifest) withNativeSidecar(words ...string) manifest {
	m.withSidecar(words...).task.TaskSpec.Sidecars[0].RestartPolicy = new(corev1.ContainerRestartPolicyAlways)
	return m
}

// withSidecar returns a TaskRun with two sidecars. The second sidecar has no readiness probe.
func withSidecar(draw draw) manifest {
	work, ready := draw(0, 4*time.Second, "work"), draw(0, 4*time.Second, "ready")
	m := taskRun(stepOf("first", sleeping(work)), stepOf("second", sleeping(work))).withSidecar("ready=" + ready.String())
	m.task.TaskSpec.Sidecars = append(m.task.TaskSpec.Sidecars, crds.Sidecar{Name: "logger", Image: "registry.example.com/logger", Script: "exit=0"})
	return m.expecting(Expect{Reason: succeeded, Work: 2*work + ready + 2*time.Second})
}

// sidecarThatRecovers returns a TaskRun whose sidecar fails twice before the steps start.
func sidecarThatRecovers(draw draw) manifest {
	work := draw(0, 4*time.Second, "work")
	return lasting(work).withNativeSidecar("exit=1", "until=2", "ready=500ms").expecting(Expect{Reason: succeeded, Work: work + 20*time.Second})
}

func sidecarOutOfMemory(draw) manifest {
	return taskRun(stepOf("never")).withNativeSidecar("oom", "ready=never").
		expecting(Expect{Reason: string(crds.TaskRunReasonSidecarOOM), Work: 45 * time.Second})
}

func sidecarThatNeverComes(draw) manifest {
	return taskRun(stepOf("never")).withNativeSidecar("exit=4", "ready=never").
		expecting(Expect{Reason: string(crds.TaskRunReasonSidecarFailed), Work: 45 * time.Second})
}

// stubbornSidecar returns a TaskRun whose sidecar ignores SIGTERM. The run must complete without waiting 30 s for the pod to stop.
func stubbornSidecar(draw draw) manifest {
	work := draw(0, 4*time.Second, "work")
	return taskRun(stepOf("try", sleeping(work), "exit=2")).withSidecar("stubborn", "ready=100ms").withRetries(1, 1).
		expecting(Expect{Reason: succeeded, Work: 2*work + 4*time.Second, Attempts: 2, Results: "attempt=1"})
}

// withWorkspace declares a workspace of a TaskRun and binds it.
func (m manifest) withWorkspace(to crds.WorkspaceBinding) manifest {
	to.Name = "source"
	m.task.TaskSpec.Workspaces, m.task.Workspaces = []crds.WorkspaceDeclaration{{Name: to.Name}}, []crds.WorkspaceBinding{to}
	return m
}

// ownClaim returns a TaskRun with a volumeClaimTemplate. The run has two attempts, which share the PVC.
func ownClaim(draw draw) manifest {
	work, claim := draw(0, 4*time.Second, "work"), minimalPVC()
	if draw(0, 2, "class") == 1 {
		claim.Spec.StorageClassName = new(kubelet.FirstConsumer)
	}
	return taskRun(stepOf("try", sleeping(work), "exit=1")).withRetries(1, 1).withWorkspace(crds.WorkspaceBinding{VolumeClaimTemplate: claim}).
		expecting(Expect{Reason: succeeded, Work: 2*work + 6*time.Second, Attempts: 2, Results: "attempt=1", Claims: 1})
}

// sharedClaim mounts the existing PVC "shared".
func sharedClaim(draw draw) manifest {
	work := draw(0, 4*time.Second, "work")
	to := crds.WorkspaceBinding{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: "shared"}, SubPath: "here"}
	return lasting(work).withWorkspace(to).expecting(Expect{Reason: succeeded, Work: work + 6*time.Second})
}
