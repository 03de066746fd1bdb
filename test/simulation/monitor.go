package simulation

import (
	"fmt"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
	"millrace/test/simulation/kubelet"
)

// A monitor records each event of a simulation in Facts, and then calls the callbacks that the invariants have registered for the event. It is not safe for
// concurrent use.
type monitor struct {
	*Facts

	exchangeHooks []func(apiserver.Exchange)
	eventHooks    []func(apiserver.Event)
	stepHooks     []func(kubelet.StepStart, *Pod)
	restoreHooks  []func(apiserver.Backup)
	endHooks      []func()
}

// A checker is what one invariant is given: the shared monitor, and a way to report violations.
type checker struct {
	*monitor

	report func(message string)
}

func (c checker) reportf(format string, args ...any) { c.report(fmt.Sprintf(format, args...)) }

func (m *monitor) see(e apiserver.Exchange) {
	m.Facts.see(e)
	for _, do := range m.exchangeHooks {
		do(e)
	}
}

func (m *monitor) seeEvent(e apiserver.Event) {
	m.Facts.seeEvent(e)
	for _, do := range m.eventHooks {
		do(e)
	}
}

func (m *monitor) seeStep(s kubelet.StepStart) {
	pod := m.podsByUID[s.UID]
	pod.commands = append(pod.commands, s)
	for _, do := range m.stepHooks {
		do(s, pod)
	}
}

func (m *monitor) seeRestore(b apiserver.Backup) {
	for _, do := range m.restoreHooks {
		do(b)
	}
}

func (m *monitor) finish() {
	for _, do := range m.endHooks {
		do()
	}
}

// onExchange calls do for every API request.
func (m *monitor) onExchange(do func(apiserver.Exchange)) {
	m.exchangeHooks = append(m.exchangeHooks, do)
}

// onEvent calls do for every watch event that reaches a controller process intact.
func (m *monitor) onEvent(do func(apiserver.Event)) { m.eventHooks = append(m.eventHooks, do) }

// onStep calls do when a step's command starts.
func (m *monitor) onStep(do func(kubelet.StepStart, *Pod)) { m.stepHooks = append(m.stepHooks, do) }

// onRestore calls do when the store has been restored from a backup. No API request reports the writes that a restore undoes.
func (m *monitor) onRestore(do func(apiserver.Backup)) { m.restoreHooks = append(m.restoreHooks, do) }

// onEnd calls do when the simulation is over.
func (m *monitor) onEnd(do func()) { m.endHooks = append(m.endHooks, do) }

// on calls do for the API requests that match.
func (m *monitor) on(matches func(apiserver.Exchange) bool, do func(apiserver.Exchange)) {
	m.onExchange(func(e apiserver.Exchange) {
		if matches(e) {
			do(e)
		}
	})
}

// onWrite calls do when any client has created or updated an object of the resource.
func (m *monitor) onWrite(resource string, do func(apiserver.Exchange)) {
	m.on(func(e apiserver.Exchange) bool { return e.Resource == resource && e.Committed() && e.After != nil }, do)
}

// onRunUpdate calls do when the controller has updated a TaskRun or PipelineRun.
func (m *monitor) onRunUpdate(do func(e apiserver.Exchange, run *Run)) {
	m.on(runUpdated, func(e apiserver.Exchange) { do(e, m.runs[e.After.GetUID()]) })
}

// onTaskRunUpdate calls do when the controller has updated a TaskRun. before is the previous version.
func (m *monitor) onTaskRunUpdate(do func(e apiserver.Exchange, run *Run, before, after *crds.TaskRun)) {
	m.onRunUpdate(func(e apiserver.Exchange, run *Run) {
		if e.Resource == "taskruns" {
			do(e, run, apiserver.As[crds.TaskRun](e.Before), run.taskRun())
		}
	})
}

// onPipelineRunUpdate calls do when the controller has updated a PipelineRun. before is the previous version.
func (m *monitor) onPipelineRunUpdate(do func(p *Run, before, after *crds.PipelineRun)) {
	m.onRunUpdate(func(e apiserver.Exchange, p *Run) {
		if e.Resource == "pipelineruns" {
			do(p, apiserver.As[crds.PipelineRun](e.Before), p.pipelineRun())
		}
	})
}

// onPipelineRunCompleted calls do when the controller has completed a PipelineRun.
func (m *monitor) onPipelineRunCompleted(do func(p *Run)) {
	m.onPipelineRunUpdate(func(p *Run, before, after *crds.PipelineRun) {
		if !before.IsDone() && after.IsDone() {
			do(p)
		}
	})
}

// onChildCreated calls do when a child run of any kind is created. p is the parent PipelineRun.
func (m *monitor) onChildCreated(do func(e apiserver.Exchange, p, child *Run)) {
	m.on(anyRunCreated, func(e apiserver.Exchange) {
		if child := m.runs[e.After.GetUID()]; child.parent != nil {
			do(e, child.parent, child)
		}
	})
}

// onPodCreated calls do when a TaskRun's pod is created, or when a TaskRun adopts a pod that was created ahead of it.
func (m *monitor) onPodCreated(do func(e apiserver.Exchange, run *Run, pod *Pod)) {
	m.on(givesPodToRun, func(e apiserver.Exchange) {
		if pod := m.podsByUID[e.After.GetUID()]; pod.run != nil {
			do(e, pod.run, pod)
		}
	})
}

// The following predicates select API calls for invariants, faults and users.

func created(e apiserver.Exchange) bool       { return e.Committed() && e.Before == nil }
func anyRunCreated(e apiserver.Exchange) bool { return created(e) && isRunResource(e.Resource) }
func runCreated(e apiserver.Exchange) bool    { return created(e) && e.Resource == "taskruns" }
func podCreated(e apiserver.Exchange) bool    { return created(e) && e.Resource == "pods" }

func pvcCreated(e apiserver.Exchange) bool {
	return created(e) && e.Resource == "persistentvolumeclaims" && isController(e.Actor)
}

func runUpdated(e apiserver.Exchange) bool {
	return isReconciled(e.Resource) && isController(e.Actor) && e.Committed() && e.Before != nil && e.After != nil
}

func runCancelled(e apiserver.Exchange) bool {
	return e.Verb == "patch" && e.Resource == "taskruns" && e.Committed() && e.Actor == "user"
}

// workWritten reports whether the controller has changed a run, a pod or a PVC.
func workWritten(e apiserver.Exchange) bool {
	return isController(e.Actor) && e.Committed() && work(e.Request)
}
