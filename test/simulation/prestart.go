package simulation

import (
	"fmt"
	"maps"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
	"millrace/test/simulation/kubelet"
)

// Prestart names the randomized workload in which PipelineRuns create pods ahead of their TaskRuns.
const Prestart = "prestart"

// prestartDuration is the length of the fault injection period in the Prestart workload.
const prestartDuration = 15 * time.Minute

// prestartUsers creates PipelineRuns that prestart their pods. Some also use a randomly chosen feature: concurrency groups, reruns or cleanup.
func prestartUsers(w *World) {
	const ns = "early"
	seed := w.Plan.Seed
	at := func(name string) time.Duration {
		return seed.Between(soon, prestartDuration-time.Minute, "created", name)
	}
	w.tasks(ns)
	for i := range 4 {
		name := fmt.Sprint("p-", i)
		w.prestartsAndInterferes(at(name), ns, name)
	}
	switch seed.Below(4, "feature") {
	case 0:
		annotations := optedIn(group(1, []string{crds.ConcurrencyQueue, crds.ConcurrencyCancel}[seed.Below(2, "policy")]))
		for _, name := range []string{"q-0", "q-1", "q-2"} {
			w.joins(at("queue")+seed.Between(0, 10*time.Second, "joins", name), ns, name, true, annotations)
		}
	case 1:
		w.reruns(at("rerun")/2, ns, "rerun", optedIn(nil))
	case 2:
		w.cleansUp(at("tidy"), ns, "tidy", optedIn(nil))
	case 3:
		w.account(expiring)
		w.expiresRuns()
		w.prestarts(at("expires"), expiring, "expires", failsWithFinally)
	}
	limit := []func(*World) scarcity{(*World).limitsQuota, (*World).limitsNode}[seed.Below(2, "scarcity")](w)
	for i, what := range []pipelineTemplate{fanIn, withSkippedTask} {
		w.prestarts(at("tight")+time.Duration(i)*3*time.Second, tight, fmt.Sprint("t-", i), limit.apply(what))
	}
	w.competesWithWaitingPod(prestartDuration-time.Second, limit)
	w.crashesNearWaitingPod(at("crash"), 0)
	w.crashesNearWaitingPod(at("failover")/2, time.Minute)
}

// expiresRuns sets a cleanup TTL for the namespace "expiring".
func (w *World) expiresRuns() {
	w.configMap(namespace, "tekton-pruner-default-spec", map[string]string{
		"global-config": fmt.Sprintf("namespaces: {%s: {ttlSecondsAfterFinished: %d}}", expiring, cleanupTTL/time.Second),
	})
}

// prestartWorkloads returns short workloads that create pods ahead of their TaskRuns. Tests repeat each one with a crash at each API write in turn.
func prestartWorkloads() []Workload {
	one := func(what pipelineTemplate) func(*World) {
		return func(w *World) {
			w.account("blue")
			w.prestarts(soon, "blue", "p", what)
		}
	}
	return []Workload{
		{Name: "prestart: results", Users: one(chainOfResults)},
		{Name: "prestart: a replaced pod", Users: one(resultWithReference)},
		{Name: "prestart: a failure", Users: one(failureBeforeTwoTasks)},
		{Name: "prestart: quota", Users: func(w *World) { w.competesWithWaitingPod(time.Minute, w.limitsQuota()) }},
		{Name: "prestart: a full node", Users: func(w *World) { w.competesWithWaitingPod(time.Minute, w.limitsNode()) }},
	}
}

// optedIn returns a copy of the annotations with prestart enabled.
func optedIn(annotations map[string]string) map[string]string {
	all := map[string]string{crds.AnnotationPrestart: "true"}
	maps.Copy(all, annotations)
	return all
}

func (w *World) prestarts(at time.Duration, ns, name string, what pipelineTemplate) {
	w.does(at, "user run", ns+"/"+name, func() { w.createOptedIn(ns, name, what) })
}

func (w *World) createOptedIn(ns, name string, what pipelineTemplate) {
	spec, expect := what(drawer(w.Plan.Seed, ns+"/"+name))
	_, _ = w.user.Create("pipelineruns", &crds.PipelineRun{ObjectMeta: runMeta(ns, name, expect, optedIn(nil)), Spec: spec})
}

// prestartsAndInterferes creates a PipelineRun, and often cancels, deletes or recreates it.
func (w *World) prestartsAndInterferes(at time.Duration, ns, name string) {
	seed, kinds := w.Plan.Seed, prestartTemplates()
	what := kinds[seed.Below(len(kinds), "kind", name)]
	w.prestarts(at, ns, name, what)
	at += seed.Between(time.Second, 12*time.Second, "soon", name)
	switch seed.Below(14, "then", name) {
	case 0:
		w.cancelsPipeline(at, ns, name, crds.PipelineRunSpecStatusCancelled)
	case 1:
		w.cancelsPipeline(at, ns, name, crds.PipelineRunSpecStatusCancelledRunFinally)
	case 2:
		w.cancelsPipeline(at, ns, name, crds.PipelineRunSpecStatusStoppedRunFinally)
	case 3:
		w.deletesA("pipelineruns", at, ns, name)
	case 4: // the old run's prestarted pods occupy the names that the new run needs
		w.does(at, "user recreates a run", ns+"/"+name, func() {
			if _, err := w.user.Delete("pipelineruns", types.NamespacedName{Namespace: ns, Name: name}, metav1.DeleteOptions{}); err == nil {
				w.createOptedIn(ns, name, what)
			}
		})
	case 5:
		w.editsTask(at, ns, 2)
	}
}

// crashesNearWaitingPod kills the leader soon after its next write to a prestarted pod that no TaskRun has adopted. If downtime exceeds the Lease
// duration, another replica takes over.
func (w *World) crashesNearWaitingPod(at, downtime time.Duration) {
	const kind = "killed near a waiting pod"
	name := "down for " + downtime.String()
	written := func(e apiserver.Exchange) bool {
		return e.Resource == "pods" && isController(e.Actor) && e.Committed() && (isWaiting(e.Before) || isWaiting(e.After))
	}
	w.killsAfter(written, at, w.Plan.Seed.Between(0, 3*time.Second, kind, name), kind, downtime)
}

// killsAfter may kill the controller process that makes the first matching API write after the given time. The kill follows after the given delay.
func (w *World) killsAfter(written func(apiserver.Exchange) bool, at, delay time.Duration, kind string, downtime time.Duration) {
	name := "down for " + downtime.String()
	w.Agenda.After(at, func() {
		w.afterNext(written, delay, func(e apiserver.Exchange) {
			pod, _, _ := strings.Cut(e.Actor, ".")
			if p := w.alive[pod]; p != nil && time.Since(w.begun)+downtime < w.workload.Duration && w.draws.happens(kind, 0.7, name) {
				p.downtime = downtime
				w.countFault(kind)
				w.kill(p)
			}
		})
	})
}

// tight is the namespace in which only two pods can run at once.
const tight = "tight"

// A scarcity limits the pods in the namespace "tight", either by a quota or by a pod template that selects a small node.
type scarcity struct{ template *crds.PodTemplate }

func (w *World) limitsQuota() scarcity {
	w.account(tight)
	w.Server.SetQuota(tight, "pods", kubelet.SmallNodePods)
	return scarcity{}
}

func (w *World) limitsNode() scarcity {
	w.account(tight)
	return scarcity{&crds.PodTemplate{NodeSelector: map[string]string{kubelet.SmallNode: "true"}}}
}

func (s scarcity) apply(what pipelineTemplate) pipelineTemplate {
	const others = time.Minute // extra time allowed for waiting while other runs occupy the quota or node
	return func(draw draw) (crds.PipelineRunSpec, Expect) {
		spec, expect := what(draw)
		spec.TaskRunTemplate.PodTemplate = s.template
		expect.Work, expect.TaskWork = expect.Work+others, expect.TaskWork+others
		return spec, expect
	}
}

// competesWithWaitingPod uses up a namespace's pod capacity with a long-running task and the next task's prestarted pod. After fault injection
// ends, it creates a TaskRun that can start only if the controller deletes the prestarted pod.
func (w *World) competesWithWaitingPod(at time.Duration, limit scarcity) {
	const long = 6 * time.Minute
	w.prestarts(at, tight, "long", limit.apply(func(draw) (crds.PipelineRunSpec, Expect) {
		return executes(crds.PipelineSpec{Tasks: []crds.PipelineTask{pipelineTask("a", sleeping(long)), after(pipelineTask("b"), "a")}}),
			Expect{Reason: succeeded, Work: long, TaskWork: long, Runs: map[string]int{"a": 1, "b": 1}}
	}))
	w.Agenda.After(w.workload.Duration+time.Second, w.deleteOrphanedPods)
	w.creates(w.workload.Duration+recoveryTime+5*time.Second, tight, "urgent", func(draw draw) (crds.TaskRunSpec, Expect) {
		spec, expect := oneStep(draw)
		spec.PodTemplate = limit.template
		return spec, expect
	})
}

// deleteOrphanedPods frees capacity in the namespace "tight" by deleting pods that lost their owner reference to an injected fault. The controller
// never deletes such pods. Prestarted pods are skipped, because the controller is responsible for deleting those.
func (w *World) deleteOrphanedPods() {
	for _, pod := range w.Server.Objects("pods") {
		if pod.GetNamespace() == tight && controllerUID(pod) == "" && !isWaiting(pod) {
			_, _ = w.user.Delete("pods", pod.Key(), metav1.DeleteOptions{GracePeriodSeconds: new(int64(0))})
		}
	}
}
