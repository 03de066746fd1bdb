package simulation

import (
	"fmt"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
	"millrace/test/simulation/kubelet"
)

// A monitor records in Facts everything that happens in a simulation, such as API requests and watch events. It then calls the callbacks that the invariants
// have registered. It is not safe for concurrent use.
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

// onExchange registers a callback for every API request.
func (m *monitor) onExchange(do func(apiserver.Exchange)) {
	m.exchangeHooks = append(m.exchangeHooks, do)
}

// onEvent registers a callback for every watch event that reaches a controller process intact.
func (m *monitor) onEvent(do func(apiserver.Event)) { m.eventHooks = append(m.eventHooks, do) }

// onStep registers a callback for the start of each step's command.
func (m *monitor) onStep(do func(kubelet.StepStart, *Pod)) { m.stepHooks = append(m.stepHooks, do) }

// onRestore registers a callback that runs after the API server's storage is restored from a backup. A restore undoes writes without any API request, so
// onExchange does not show it.
func (m *monitor) onRestore(do func(apiserver.Backup)) { m.restoreHooks = append(m.restoreHooks, do) }

// onEnd registers a callback for the end of the simulation.
func (m *monitor) onEnd(do func()) { m.endHooks = append(m.endHooks, do) }

// on registers a callback for the API requests that satisfy a predicate.
func (m *monitor) on(matches func(apiserver.Exchange) bool, do func(apiserver.Exchange)) {
	m.onExchange(func(e apiserver.Exchange) {
		if matches(e) {
			do(e)
		}
	})
}

// onWrite registers a callback that runs after any client creates or updates an object of the resource.
func (m *monitor) onWrite(resource string, do func(apiserver.Exchange)) {
	m.on(func(e apiserver.Exchange) bool { return e.Resource == resource && e.Committed() && e.After != nil }, do)
}

// onRunUpdate registers a callback that runs after the controller updates a TaskRun or PipelineRun.
func (m *monitor) onRunUpdate(do func(e apiserver.Exchange, run *Run)) {
	m.on(runUpdated, func(e apiserver.Exchange) { do(e, m.runs[e.After.GetUID()]) })
}

// onTaskRunUpdate registers a callback that runs after the controller updates a TaskRun. The callback gets the old and new versions.
func (m *monitor) onTaskRunUpdate(do func(e apiserver.Exchange, run *Run, before, after *crds.TaskRun)) {
	m.onRunUpdate(func(e apiserver.Exchange, run *Run) {
		if e.Resource == "taskruns" {
			do(e, run, apiserver.As[crds.TaskRun](e.Before), run.taskRun())
		}
	})
}

// onPipelineRunUpdate registers a callback that runs after the controller updates a PipelineRun. The callback gets the old and new versions.
func (m *monitor) onPipelineRunUpdate(do func(p *Run, before, after *crds.PipelineRun)) {
	m.onRunUpdate(func(e apiserver.Exchange, p *Run) {
		if e.Resource == "pipelineruns" {
			do(p, apiserver.As[crds.PipelineRun](e.Before), p.pipelineRun())
		}
	})
}

// onPipelineRunCompleted registers a callback that runs after the controller marks a PipelineRun as completed.
func (m *monitor) onPipelineRunCompleted(do func(p *Run)) {
	m.onPipelineRunUpdate(func(p *Run, before, after *crds.PipelineRun) {
		if !before.IsDone() && after.IsDone() {
			do(p)
		}
	})
}

// onChildCreated registers a callback that runs after a child run of any kind is created. The argument p is the parent PipelineRun.
func (m *monitor) onChildCreated(do func(e apiserver.Exchange, p, child *Run)) {
	m.on(anyRunCreated, func(e apiserver.Exchange) {
		if child := m.runs[e.After.GetUID()]; child.parent != nil {
			do(e, child.parent, child)
		}
	})
}

// onPodCreated registers a callback that runs after a TaskRun's pod is created, or after a TaskRun adopts a pod that was created in advance.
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
