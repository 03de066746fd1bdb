package simulation

import (
	"fmt"
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
)

var aPipelineRun = types.NamespacedName{Namespace: "blue", Name: "p"}

// pipelineTraces holds valid and violating sequences of API calls, by invariant ID, for a PipelineRun with two sequential tasks, a and b.
var pipelineTraces = map[string][]tracePair{
	"I2": {{
		func(l *fixture) { l.pipeline("run", "a", "a ends", "b", "b ends", "ends") },
		func(l *fixture) { l.pipeline("run", "a", "a ends", "b", "b ends") },
	}},
	"I3": {{
		func(l *fixture) { l.pipeline("run", "a", "a ends", "b") },
		func(l *fixture) { l.pipeline("run", "a", "a ends", "b", "b again") },
	}, {
		func(l *fixture) { l.pipeline("run", "a", "a ends", "b") },
		func(l *fixture) { l.pipeline("run", "a", "b") },
	}, {
		// The controller may recreate a deleted child run only if no running controller process has any record of the child.
		func(l *fixture) { l.recreateChild(true, nothing) },
		func(l *fixture) { l.recreateChild(false, nothing) }, // a violation: the controller process that created the child is still running
	}, {
		func(l *fixture) { l.recreateChild(true, nothing) },
		func(l *fixture) { l.recreateChild(true, func() { l.pipeline("told") }) }, // childReferences lists the child
	}, {
		func(l *fixture) { l.recreateChild(true, nothing) },
		func(l *fixture) {
			l.recreateChild(true, l.successorListsChildren)
		},
	}, {
		func(l *fixture) { l.recreateChild(true, nothing) },
		func(l *fixture) { l.recreateChild(true, func() { l.shows(successor, "a") }) },
	}, {
		// After a graceful failover, the new leader may recreate a deleted child run only if the new leader never saw the child.
		func(l *fixture) { l.recreateChild(false, func() { l.stopsAndShows("millrace-1.1") }) },
		func(l *fixture) { l.recreateChild(false, func() { l.stopsAndShows(successor) }) },
	}, {
		// The controller may recreate a child run if the create response was lost and the child was deleted before its watch event arrived.
		func(l *fixture) { l.loseCreateResponse(nothing); l.pipeline("b") },
		func(l *fixture) { l.loseCreateResponse(func() { l.shows(leader, "b") }); l.pipeline("b") },
	}, {
		func(l *fixture) { l.loseCreateResponse(nothing); l.pipeline("b") },
		func(l *fixture) { l.loseCreateResponse(func() { l.pipeline("b ends") }); l.pipeline("b") },
	}, {
		// Reading the PipelineRun shows the controller no child if it then cannot list them.
		func(l *fixture) { l.loseCreateResponse(func() { l.readsAndLists(403) }); l.pipeline("b") },
		func(l *fixture) { l.loseCreateResponse(func() { l.readsAndLists(403, 200) }); l.pipeline("b") },
	}, {
		// A deleted child run must not be recreated if childReferences lists it, because the controller evidently knew about it.
		func(l *fixture) { l.deletedAfterCrash(); l.pipeline("a") },
		func(l *fixture) { l.deletedAfterCrash(); l.pipeline("told", "a") },
	}},
	"I4": {{
		func(l *fixture) { l.pipeline("run", "starts", "told", "ends") },
		func(l *fixture) { l.pipeline("run", "starts", "starts again", "ends") },
	}, {
		func(l *fixture) { l.pipeline("run", "starts", "ends") },
		func(l *fixture) { l.pipeline("run", "starts", "ends", "goes on") },
	}, {
		func(l *fixture) { l.pipeline("run", "starts", "ends") },
		func(l *fixture) { l.pipeline("run", "starts", "ends before") },
	}, {
		func(l *fixture) { l.pipeline("run", "frozen", "told") },
		func(l *fixture) { l.pipeline("run", "frozen", "thawed") },
	}, {
		func(l *fixture) { l.pipeline("run", "told", "ends") },
		func(l *fixture) { l.pipeline("run", "told", "forgotten") },
	}},
	"I5": {{
		func(l *fixture) { l.pipeline("run", "a", "a ends", "ends") },
		func(l *fixture) { l.pipeline("run", "a", "ends") },
	}, {
		func(l *fixture) { l.pipeline("run", "a", "a ends", "is invalid") },
		func(l *fixture) { l.pipeline("run", "a", "is invalid") },
	}, {
		func(l *fixture) { l.pipeline("run", "told", "ends") },
		func(l *fixture) { l.pipeline("run", "ends", "told") },
	}},
	"I8": {{
		func(l *fixture) { l.pipeline("run", "told") },
		func(l *fixture) {
			l.pipeline("run")
			l.must(l.server.Actor(leader).Patch("pipelineruns", "status", aPipelineRun, `{"status":`+pipelineStatus["told"]+`}`))
		},
	}},
	"I10": {{
		func(l *fixture) { l.pipeline("run"); l.scrapedPipelines(1) },
		func(l *fixture) { l.pipeline("run"); l.scrapedPipelines(2) },
	}, {
		// The key of a long-deleted run may stay in a work queue only while the leader is waiting for an informer's initial list.
		func(l *fixture) { l.scrapedAfterDeletion(1, 0) },
		func(l *fixture) { l.scrapedAfterDeletion(1, 1) },
	}, {
		func(l *fixture) { l.scrapedAfterDeletion(1, 0) },
		func(l *fixture) { l.scrapedAfterDeletion(0, 0) },
	}},
	"I12": {{
		func(l *fixture) { l.pipeline("run", "starts") },
		func(l *fixture) { l.pipeline("run", "tells") },
	}},
	"I16": {{
		func(l *fixture) { l.pipeline("run", "a", "a ends", "b", "b ends", "told", "ends") },
		func(l *fixture) { l.pipeline("run", "a", "a ends", "told", "ends") }, // a violation: the PipelineRun completes without running task b
	}, {
		func(l *fixture) { l.pipeline("run", "a", "a ends", "b", "b ends", "told", "ends") },
		func(l *fixture) { l.pipeline("run", "a", "a ends", "b", "b ends", "ends") }, // childReferences is empty
	}, {
		func(l *fixture) { l.pipeline("run", "a", "a ends", "b", "b ends", "told", "ends") },
		func(l *fixture) { l.pipeline("run", "a", "a ends", "b", "b ends", "told", "fails") },
	}, {
		func(l *fixture) { l.pipeline("run", "a", "a ends", "b", "b ends", "told", "ends") },
		func(l *fixture) { l.pipeline("run", "a", "a ends", "b", "b ends", "told", "ends without") }, // the result is missing
	}, {
		// childReferences may omit TaskRun "b" if its create response was lost and the TaskRun was deleted before the controller saw it.
		func(l *fixture) { l.loseCreateResponse(nothing); l.pipeline("forgotten", "fails") },
		func(l *fixture) {
			l.pipeline("run", "a", "a ends", "b")
			l.childGone("b")
			l.pipeline("forgotten", "fails")
		}, // a violation: the controller received the create response, so childReferences must list b
	}, {
		func(l *fixture) { l.loseCreateResponse(nothing); l.pipeline("told", "fails") }, // childReferences may also list the deleted child b
		func(l *fixture) {
			l.loseCreateResponse(func() { l.pipeline("goes on") })
			l.pipeline("forgotten", "fails")
		}, // a violation: the leader updated the PipelineRun while child b existed, so childReferences must list b
	}, {
		func(l *fixture) { l.loseCreateResponse(nothing); l.pipeline("forgotten", "fails") },
		func(l *fixture) {
			l.loseCreateResponse(l.successorListsChildren)
			l.pipeline("forgotten", "fails")
		},
	}, {
		// childReferences may omit a child whose create request was in flight when the PipelineRun completed.
		func(l *fixture) {
			l.pipeline("run", "a", "a ends", "forgotten", "ends")
			l.sent = time.Hour
			l.pipeline("b")
		},
		func(l *fixture) { l.pipeline("run", "a", "a ends", "forgotten", "ends", "b") }, // the create was sent after completion
	}, {
		// If task "a" fails during a controller restart, the pipeline stops, so task "b" is allowed never to start.
		func(l *fixture) { l.failFirstTask("with c", "a", "c", nothing) },
		func(l *fixture) {
			l.failFirstTask("with c", "a", "c", func() { // the restarted controller received a watch event for the PipelineRun
				run, _ := l.server.Object("pipelineruns", aPipelineRun)
				l.facts.seeEvent(apiserver.Event{Watch: apiserver.Request{Actor: successor, Resource: "pipelineruns"}, Object: run})
			})
		},
	}, {
		func(l *fixture) { l.failFirstTask("with c", "a", "c", nothing) },
		func(l *fixture) {
			l.failFirstTask("with c", "a", "c", func() { // the restarted controller listed the PipelineRun
				l.facts.see(apiserver.Exchange{Request: apiserver.Request{Actor: successor, Verb: "list", Resource: "pipelineruns"}, Code: 200})
			})
		},
	}, {
		func(l *fixture) { l.failFirstTask("with c", "a", "c", nothing) },
		func(l *fixture) { l.failFirstTask("with c", "a", "c", func() { l.pipeline("goes on") }) }, // the controller did not crash after creating task a
	}, {
		func(l *fixture) { l.failFirstTask("with c", "a", "c", nothing) },
		func(l *fixture) { l.failFirstTask("with c", "a", "", nothing) }, // the finally task did not run
	}, {
		func(l *fixture) { l.failFirstTask("with c", "a", "c", nothing) },
		func(l *fixture) { l.failFirstTask("with c, whatever becomes of a", "a", "c", nothing) }, // task a has onError: continue, so b must run
	}},
}

// successor is the process that replaces the leader after a restart.
const successor = "millrace-0.2"

func nothing() {}

func (l *fixture) successorListsChildren() {
	list := apiserver.Request{Actor: successor, Verb: "list", Resource: "taskruns", Key: types.NamespacedName{Namespace: "blue"}}
	l.facts.see(apiserver.Exchange{Request: list, Code: 200})
}

// loseCreateResponse completes task "a" and creates the TaskRun of task "b", dropping the create response. It then runs the callback and
// deletes that TaskRun.
func (l *fixture) loseCreateResponse(meanwhile func()) {
	l.Helper()
	l.pipeline("run", "a", "a ends")
	l.dropResponse = true
	l.pipeline("b")
	l.dropResponse = false
	meanwhile()
	l.childGone("b")
}

// recreateChild creates the TaskRun of task "a", runs the callback, and optionally kills the leader. The TaskRun is then deleted, and the next
// leader creates it again.
func (l *fixture) recreateChild(dies bool, meanwhile func()) {
	l.Helper()
	l.pipeline("run", "a")
	meanwhile()
	l.facts.dead[leader] = dies
	l.childGone("a")
	l.must(l.server.Actor(successor).Create("taskruns", l.childOf("a")))
}

// stopsAndShows shuts down the leader, and delivers the watch event for the TaskRun of task "a" to the given controller process.
func (l *fixture) stopsAndShows(actor string) {
	l.facts.exited[leader] = true
	l.shows(actor, "a")
}

// shows delivers the watch event for a pipeline task's TaskRun to the given controller process.
func (l *fixture) shows(actor, task string) {
	child, _ := l.server.Object("taskruns", types.NamespacedName{Namespace: "blue", Name: "p-" + task})
	l.facts.seeEvent(apiserver.Event{Watch: apiserver.Request{Actor: actor, Resource: "taskruns"}, Object: child})
}

// deletedAfterCrash creates the TaskRun of task a, kills the controller process that created it, and deletes the TaskRun.
func (l *fixture) deletedAfterCrash() {
	l.pipeline("run", "a")
	l.facts.dead[leader] = true
	l.childGone("a")
}

// scrapedAfterDeletion fakes a metrics scrape that shows one key in the work queue an hour after the only TaskRun was deleted.
func (l *fixture) scrapedAfterDeletion(leading, firstLists int) {
	l.pipeline("run", "a")
	l.childGone("a")
	l.facts.Samples = append(l.facts.Samples, Sample{Pod: "millrace-0", At: time.Now().Add(time.Hour), Objects: map[string]int{}, Metrics: fmt.Sprintf(`
workqueue_depth{name="taskrun"} 1
leader_election_master_status{name=%q} %d
informer_store_objects{resource="pods",tier="plain"} 0
informer_relists_total{cause="start",resource="pods"} %d
`, leaseName, leading, firstLists)})
}

// readsAndLists makes the leader get the PipelineRun, and then list TaskRuns with the given outcomes.
func (l *fixture) readsAndLists(codes ...int) {
	l.facts.see(apiserver.Exchange{Request: apiserver.Request{Actor: leader, Verb: "get", Resource: "pipelineruns", Key: aPipelineRun}, Code: 200})
	list := apiserver.Request{Actor: leader, Verb: "list", Resource: "taskruns", Key: types.NamespacedName{Namespace: "blue"}}
	for _, code := range codes {
		l.facts.see(apiserver.Exchange{Request: list, Code: code})
	}
}

func (l *fixture) childGone(task string) {
	l.Helper()
	l.must(l.server.Actor("user").Delete("taskruns", types.NamespacedName{Namespace: "blue", Name: "p-" + task}, metav1.DeleteOptions{}))
}

// failFirstTask simulates a task failure during a failover. The old leader creates the first TaskRun, and the callback runs. The new leader then
// marks the TaskRun as failed, optionally starts a finally task, and fails the PipelineRun without running task "b".
func (l *fixture) failFirstTask(spec, first, last string, meanwhile func()) {
	l.Helper()
	run := twoTasks()
	run.Annotations = Expect{Reason: string(crds.PipelineRunReasonFailed), Runs: map[string]int{"a": 1, "b": 1, "c": 1}}.annotation()
	l.must(l.server.Actor("user").Create("pipelineruns", run))
	l.pipeline(spec, first)
	meanwhile()
	const fails = `"conditions":[{"type":"Succeeded","status":"False","reason":"Failed"}]}}`
	l.must(l.server.Actor(successor).Patch("taskruns", "status", types.NamespacedName{Namespace: "blue", Name: "p-" + first}, `{"status":{`+fails))
	told := `{"name":"p-a"}`
	if last != "" {
		l.must(l.server.Actor(successor).Create("taskruns", l.childOf(last)))
		told += `,{"name":"p-c"}`
	}
	l.must(l.server.Actor(successor).Patch("pipelineruns", "status", aPipelineRun,
		`{"status":{"childReferences":[`+told+`],"completionTime":"2026-01-01T00:00:09Z",`+fails))
}

func TestOutcomeCheckAllowsSkippedTaskWhenAnotherTaskFailsDuringControllerRestart(t *testing.T) {
	for want, meanwhile := range map[string]func(l *fixture) func(){
		notStarted: func(*fixture) func() { return nothing },
		"":         func(l *fixture) func() { return func() { l.pipeline("goes on") } },
	} {
		l := newFixture(t, "I16")
		l.failFirstTask("with c", "a", "c", meanwhile(l))
		ends := (&Result{Facts: l.facts}).outcomes()
		if got := ends[types.NamespacedName{Namespace: "blue", Name: "p-b"}].Reason; got != want {
			t.Errorf("got the outcome %q, want %q", got, want)
		}
		if x := (exception{workload: "w", reason: notStarted, pods: -1}); x.covers("w", outcome{Reason: succeeded, Attempts: 1, Pods: 1}, outcome{}) {
			t.Error("the exception for an excused task also covers a missing TaskRun")
		}
	}
}

// pipelineStatus maps the name of each test step to the status patch that it applies to the PipelineRun.
var pipelineStatus = map[string]string{
	"starts":                        `{"startTime":"2026-01-01T00:00:05Z"}`,
	"starts again":                  `{"startTime":"2026-01-01T00:00:06Z"}`,
	"frozen":                        `{"pipelineSpec":{"tasks":[{"name":"a"},{"name":"b"}]}}`,
	"thawed":                        `{"pipelineSpec":{"tasks":[{"name":"a"}]}}`,
	"with c":                        `{"pipelineSpec":{"tasks":[{"name":"a"},{"name":"b"}],"finally":[{"name":"c"}]}}`,
	"with c, whatever becomes of a": `{"pipelineSpec":{"tasks":[{"name":"a","onError":"continue"},{"name":"b"}],"finally":[{"name":"c"}]}}`,

	"told":      `{"childReferences":[{"name":"p-a"},{"name":"p-b"}]}`,
	"forgotten": `{"childReferences":[{"name":"p-a"}]}`,
	"tells":     `{"conditions":[{"type":"Succeeded","status":"Unknown","reason":"Running","message":"` + canary + `"}]}`,
	"goes on":   `{"conditions":[{"type":"Succeeded","status":"Unknown","reason":"Running"}]}`,
	"ends": `{"completionTime":"2026-01-01T00:00:09Z","results":[{"name":"r","value":"1"}],` +
		`"conditions":[{"type":"Succeeded","status":"True","reason":"Succeeded"}]}`,
	"ends before":  `{"completionTime":"2026-01-01T00:00:04Z","conditions":[{"type":"Succeeded","status":"True","reason":"Succeeded"}]}`,
	"ends without": `{"completionTime":"2026-01-01T00:00:09Z","conditions":[{"type":"Succeeded","status":"True","reason":"Succeeded"}]}`,
	"is invalid":   `{"conditions":[{"type":"Succeeded","status":"False","reason":"PipelineValidationFailed"}]}`,
	"fails": `{"completionTime":"2026-01-01T00:00:09Z","results":[{"name":"r","value":"1"}],` +
		`"conditions":[{"type":"Succeeded","status":"False","reason":"Failed"}]}`,
}

// pipeline runs the named test steps in order. "run" creates the PipelineRun, a key of pipelineStatus patches its status, a
// task name such as "a" creates that task's TaskRun, and "a ends" completes the TaskRun.
func (l *fixture) pipeline(events ...string) {
	l.Helper()
	for _, event := range events {
		task, ends := strings.CutSuffix(event, " ends")
		status, told := pipelineStatus[event]
		switch {
		case event == "run":
			l.must(l.server.Actor("user").Create("pipelineruns", twoTasks()))
		case told:
			o, _ := l.server.Object("pipelineruns", aPipelineRun)
			l.must(l.server.Actor(leader).Patch("pipelineruns", "status", aPipelineRun,
				`{"metadata":{"resourceVersion":"`+o.GetResourceVersion()+`"},"status":`+status+`}`))
		case ends:
			child := types.NamespacedName{Namespace: "blue", Name: "p-" + task}
			o, _ := l.server.Object("taskruns", child)
			l.must(l.server.Actor(leader).Patch("taskruns", "status", child,
				`{"metadata":{"resourceVersion":"`+o.GetResourceVersion()+`"},"status":{"startTime":"2026-01-01T00:00:05Z",`+
					`"completionTime":"2026-01-01T00:00:06Z","conditions":[{"type":"Succeeded","status":"True","reason":"Succeeded"}]}}`))
		default:
			l.must(l.server.Actor(leader).Create("taskruns", l.childOf(event)))
		}
	}
}

func twoTasks() *crds.PipelineRun {
	expect := Expect{Reason: succeeded, Runs: map[string]int{"a": 1, "b": 1}, Results: "r=1"}
	run := &crds.PipelineRun{ObjectMeta: metav1.ObjectMeta{Namespace: "blue", Name: "p", Annotations: expect.annotation()}}
	run.Spec.PipelineSpec = &crds.PipelineSpec{Tasks: []crds.PipelineTask{pipelineTask("a"), after(pipelineTask("b"), "a")}}
	return run
}

// childOf returns a TaskRun for the pipeline task that a test step starts with. For example, the step "a ends" refers to task "a".
func (l *fixture) childOf(event string) *crds.TaskRun {
	task, _, _ := strings.Cut(event, " ")
	run, _ := l.server.Object("pipelineruns", aPipelineRun)
	yes := true
	child := &crds.TaskRun{ObjectMeta: metav1.ObjectMeta{
		Namespace: "blue", Name: "p-" + strings.ReplaceAll(event, " ", "-"), Labels: map[string]string{"tekton.dev/pipelineTask": task},
		OwnerReferences: []metav1.OwnerReference{{APIVersion: "tekton.dev/v1", Kind: "PipelineRun", Name: "p", UID: run.GetUID(), Controller: &yes}},
	}}
	child.Spec.TaskSpec = &crds.TaskSpec{Steps: []crds.Step{stepOf("only")}}
	return child
}

func (l *fixture) scrapedPipelines(depth int) {
	l.facts.ObjectCounts = map[string]int{"pipelineruns": len(l.server.Objects("pipelineruns"))}
	l.facts.Metrics = map[string]string{"millrace-0": "workqueue_depth{name=\"pipelinerun\"} " + string(rune('0'+depth)) + "\n"}
}
