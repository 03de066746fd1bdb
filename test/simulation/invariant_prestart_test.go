package simulation

import (
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/test/simulation/apiserver"
	"millrace/test/simulation/kubelet"
)

// prestartTraces holds test cases, by invariant ID, for a PipelineRun whose second task, b, has a pod created ahead of its TaskRun.
var prestartTraces = map[string][]tracePair{
	"I1": {{
		func(l *fixture) { l.prestarted("a ends", "b", "adopt") },
		func(l *fixture) { l.prestarted("a ends", "b"); l.pod("p-b-pod-retry1", l.taskRunB()); l.then("adopt") },
	}},
	"I5": {{
		func(l *fixture) { l.prestarted("a ends", "b", "adopt", "b ends") },
		func(l *fixture) { l.prestarted("a ends", "b", "b ends", "adopt") },
	}},
	"I8": {{
		func(l *fixture) { l.prestarted("discard") },
		func(l *fixture) { l.prestarted("discard by UID") },
	}},
	"I21": {{
		func(l *fixture) { l.prestarted("a ends", "b", "adopt", "step") },
		func(l *fixture) { l.prestarted("a ends", "b", "step") },
	}, {
		func(l *fixture) { l.prestarted("b", "adopt", "a ends", "step") },
		func(l *fixture) { l.prestarted("b", "adopt", "step") },
	}, {
		func(l *fixture) { l.prestarted("bind", "a ends", "b", "timeout of 1m", "adopt") },
		func(l *fixture) { l.prestarted("bind", "a ends", "b", "timeout of 2h", "adopt") },
	}},
	"I22": {{
		func(l *fixture) { l.prestarted("a ends", "b", "late value", "adopt"); l.step("a$b", "a$b") },
		func(l *fixture) { l.prestarted("a ends", "b", "late value", "adopt"); l.step("a$$b", "a$b") },
	}, {
		func(l *fixture) { l.prestarted("a ends", "b", "late value", "adopt"); l.step("a$b", "a$b") },
		func(l *fixture) { l.prestarted("a ends", "b", "late value", "adopt"); l.step("a$b", "pending") },
	}},
	"I23": {{
		func(l *fixture) { l.prestarted("a ends", "b", "discard", "normal pod", "step") },
		func(l *fixture) { l.prestarted("a ends", "b", "adopt", "step", "discard", "normal pod", "step") },
	}},
	"I24": {{
		func(l *fixture) { l.prestarted("discard", "fails") },
		func(l *fixture) { l.prestarted("fails") },
	}},
	"I25": {{
		func(l *fixture) {
			l.prestarted("bind", "c", "no quota for c", "discard", "c gets a node", "a minute passes")
		},
		func(l *fixture) { l.prestarted("bind", "c", "no quota for c", "discard", "a minute passes") },
	}, {
		func(l *fixture) { l.prestarted("discard", "c", "no quota for c", "a minute passes") },
		func(l *fixture) { l.prestarted("bind", "c", "no quota for c", "a minute passes") },
	}},
}

var podOfB = types.NamespacedName{Namespace: "blue", Name: "p-b-pod"}

// prestarted starts task "a", creates the pod of task "b" ahead of its TaskRun, and then runs the named test steps.
func (l *fixture) prestarted(events ...string) {
	l.Helper()
	l.facts.FaultsEnd = l.facts.Start.Add(-time.Hour)
	run := twoTasks()
	run.Annotations = optedIn(run.Annotations)
	pod := podFor(podOfB.Name, l.must(l.server.Actor("user").Create("pipelineruns", run)))
	pod.OwnerReferences[0].Kind, pod.Labels = crds.KindPipelineRun, map[string]string{crds.LabelWaiting: "true"}
	l.pipeline("a")
	l.must(l.server.Actor(leader).Create("pods", pod))
	l.then(events...)
}

// then runs the named test steps in order. Steps that do not involve the prestarted pod are delegated to fixture.pipeline.
func (l *fixture) then(events ...string) {
	l.Helper()
	controller := l.server.Actor(leader)
	changeB := func(patch string) { l.must(l.server.Actor("user").Patch("taskruns", "", l.taskRunB().Key(), patch)) }
	bind := func(key types.NamespacedName) {
		l.must(l.server.Actor("kubelet").Patch("pods", "", key, `{"spec":{"nodeName":"node-1"}}`))
	}
	timeout := func(limit string) {
		changeB(fmt.Sprintf(`{"spec":{"timeout":%q}}`, limit))
		l.must(controller.Patch("taskruns", "status", l.taskRunB().Key(), fmt.Sprintf(`{"status":{"startTime":%q}}`, time.Now().UTC().Format(time.RFC3339))))
	}
	podOfC := types.NamespacedName{Namespace: "blue", Name: "p-c-pod"}
	actions := map[string]func(){
		"bind": func() { bind(podOfB) },
		"adopt": func() {
			l.must(apiserver.Change(controller, "pods", "", podOfB, func(pod *corev1.Pod) {
				hour := int64(3600)
				pod.Labels, pod.OwnerReferences, pod.Spec.ActiveDeadlineSeconds = nil, controlledBy(l.taskRunB()), &hour
			}))
		},
		"discard":        func() { l.discard(true) },
		"discard by UID": func() { l.discard(false) },
		"normal pod":     func() { l.pod(podOfB.Name, l.taskRunB()) },
		"step":           func() { l.step("", "") },
		"timeout of 1m":  func() { timeout("1m") },
		"timeout of 2h":  func() { timeout("2h") },
		"late value": func() {
			changeB(`{"spec":{"params":[{"name":"p","value":"a$$b"}],` +
				`"taskSpec":{"steps":[{"name":"only","args":["$(params.p)"],"env":[{"name":"LATE","value":"$(params.p)"}]}]}}}`)
		},
		"no quota for c": func() {
			l.check.OnExchange(apiserver.Exchange{Request: apiserver.Request{Actor: leader, Verb: "create", Resource: "pods", Key: podOfC},
				At: time.Now(), Code: 403})
		},
		"c gets a node": func() {
			c, _ := l.server.Object("taskruns", types.NamespacedName{Namespace: "blue", Name: "p-c"})
			l.pod(podOfC.Name, c)
			bind(podOfC)
		},
		"a minute passes": func() { l.check.OnExchange(apiserver.Exchange{At: time.Now().Add(time.Minute)}) },
	}
	for _, event := range events {
		if do := actions[event]; do != nil {
			do()
		} else {
			l.pipeline(event)
		}
	}
}

func (l *fixture) taskRunB() *apiserver.Object {
	o, _ := l.server.Object("taskruns", types.NamespacedName{Namespace: "blue", Name: "p-b"})
	return o
}

func (l *fixture) discard(withVersion bool) {
	l.Helper()
	pod, _ := l.server.Object("pods", podOfB)
	uid, version := pod.GetUID(), pod.GetResourceVersion()
	options := metav1.DeleteOptions{GracePeriodSeconds: new(int64), Preconditions: &metav1.Preconditions{UID: &uid}}
	if withVersion {
		options.Preconditions.ResourceVersion = &version
	}
	l.must(l.server.Actor(leader).Delete("pods", podOfB, options))
}

// step simulates the start of task b's step, with the given argument and the given value of the environment variable LATE.
func (l *fixture) step(argument, variable string) {
	pod, _ := l.server.Object("pods", podOfB)
	l.check.OnStep(kubelet.StepStart{
		Pod: podOfB, UID: pod.GetUID(), Container: "step-only", Words: []string{"sim", argument}, Env: map[string]string{"LATE": variable},
	})
}
