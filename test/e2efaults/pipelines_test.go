//go:build e2e

package e2efaults

import (
	"encoding/json"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/test/faultproxy"
	"millrace/test/simulation/apiserver"
)

// pipelines returns the scenarios for a PipelineRun of two sequential tasks. Each kills the controller, or loses
// the response, at a status update or a TaskRun create.
func pipelines() []scenario {
	var all []scenario
	for _, of := range []struct {
		name string
		on   faultproxy.Selector
	}{
		{"first-status", faultproxy.Selector{Verb: "patch", Resource: "pipelineruns/status"}.Nth(1)},
		{"first-child", faultproxy.Selector{Verb: "create", Resource: crds.ResourceTaskRuns}.Nth(1)},
		{"second-child", faultproxy.Selector{Verb: "create", Resource: crds.ResourceTaskRuns}.Nth(2)},
		{"third-status", faultproxy.Selector{Verb: "patch", Resource: "pipelineruns/status"}.Nth(3)},
	} {
		for _, when := range crashPhases {
			fault := faultproxy.Fault{On: of.on, Verdict: apiserver.Verdict{Fault: "killed at a write", Kill: when.at}}
			all = append(all, scenario{name: "pipeline-kill-9-at-" + of.name + "-" + when.word, numbers: []int{13}, try: pipelineKilled(fault)})
		}
		lost := faultproxy.Fault{On: of.on, Verdict: apiserver.Verdict{Fault: "connection breaks after the server acted", Lose: apiserver.BeforeResponse}}
		all = append(all, scenario{name: "pipeline-answer-lost-" + of.name, numbers: []int{7}, try: pipelineDone(lost)})
	}
	return all
}

func pipelineKilled(fault faultproxy.Fault) func(*testEnv) {
	return func(s *testEnv) {
		s.start()
		first := s.current()
		endFaults := s.plan(fault)
		s.createPipeline()
		s.awaitExit(s.replica, first)
		s.pipelineSucceeds()
		endFaults()
		s.checkRecovery()
	}
}

func pipelineDone(fault faultproxy.Fault) func(*testEnv) {
	return func(s *testEnv) {
		s.start()
		endFaults := s.plan(fault)
		s.createPipeline()
		s.pipelineSucceeds()
		endFaults()
		s.checkRecovery()
	}
}

func (s *testEnv) createPipeline() {
	s.t.Helper()
	task := func(name, after string) string {
		return fmt.Sprintf(`{name: %s, runAfter: [%s], taskSpec: {steps: [{name: s, image: busybox, script: "true"}]}}`, name, after)
	}
	s.post(s.ns, "pipelineruns", fmt.Sprintf(`{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {name: p}, spec: {managedBy: %s,
	  pipelineSpec: {tasks: [%s, %s]}}}`, s.ns, task("one", ""), task("two", "one")))
	s.podCounts["p-one"], s.podCounts["p-two"] = 1, 1
}

// pipelineSucceeds waits for the PipelineRun to succeed, and checks that exactly one TaskRun was created per task
// (invariant I3).
func (s *testEnv) pipelineSucceeds() {
	s.t.Helper()
	var run crds.PipelineRun
	s.eventually("PipelineRun p to end", func() bool {
		raw, err := s.cluster.tekton.Get().Namespace(s.ns).Resource("pipelineruns").Name("p").Do(s.ctx).Raw()
		if err != nil || json.Unmarshal(raw, &run) != nil {
			return false
		}
		for _, c := range run.Status.Conditions {
			if c.Type == "Succeeded" && c.Status != corev1.ConditionUnknown {
				return true
			}
		}
		return false
	})
	if text := fmt.Sprint(run.Status.Conditions); !strings.Contains(text, "True") {
		s.fatalf("PipelineRun p: %s", text)
	}
	children := map[string]int{}
	for _, x := range s.proxy.Matching(faultproxy.Selector{Verb: "create", Resource: crds.ResourceTaskRuns}) {
		if x.Committed() {
			children[x.Key.Name]++
		}
	}
	if len(children) != 2 || children["p-one"] != 1 || children["p-two"] != 1 {
		s.fatalf("duplicated or lost (I3): TaskRuns created: %v", children)
	}
}
