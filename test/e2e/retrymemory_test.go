//go:build e2e

package e2e

import (
	"cmp"
	"fmt"
	"strings"
	"testing"
)

// The kernel really kills the step "hungry", which needs 200 MiB. The step "small" shows that other steps keep their memory.
func TestRetryRaisesTheMemoryOfAKilledStep(t *testing.T) {
	slow(t)
	t.Parallel()
	const limited = "computeResources: {requests: {memory: 32Mi}, limits: {memory: 64Mi}},"
	for name, test := range map[string]struct {
		max, inStep, inRun string
		limitRange, quota  string
		memory             string // the request and limit of "hungry" in each pod
		failure            string // the end of the final message, or "" if the run succeeds
	}{
		"succeeds": {inStep: limited, memory: "32Mi/64Mi 64Mi/128Mi 128Mi/256Mi"},
		"fails at the maximum": {
			max: "128Mi", inStep: limited, memory: "32Mi/64Mi 64Mi/128Mi 64Mi/128Mi",
			failure: `OOMKilled; the memory limit of "step-hungry" was 128Mi, and millrace.dev/retry-memory allows at most 128Mi: ` +
				"raise max, or make the step use less memory",
		},
		"task-level resources": {inRun: limited, memory: "16Mi/64Mi 48Mi/128Mi 112Mi/256Mi"},
		"LimitRange for containers": {
			limitRange: "{type: Container, default: {memory: 64Mi}, defaultRequest: {memory: 32Mi}, max: {memory: 240Mi}, maxLimitRequestRatio: {memory: 2}}",
			memory:     "32Mi/64Mi 64Mi/128Mi 120Mi/240Mi",
		},
		"LimitRange for pods": { // the pod starts exactly at this ratio, so the request must grow faster than the limit
			inStep: limited, limitRange: "{type: Pod, max: {memory: 304Mi}, maxLimitRequestRatio: {memory: 1334m}}",
			memory: "32Mi/64Mi 80Mi/128Mi 164Mi/240Mi",
		},
		"quota": { // "small" requests 8Mi, its share of the default
			inStep: limited, quota: "requests.memory=88Mi", limitRange: "{type: Container, defaultRequest: {memory: 16Mi}}",
			memory:  "32Mi/64Mi 64Mi/128Mi 80Mi/160Mi",
			failure: `was 160Mi, and ResourceQuota "memory" allows no more: have its maximum raised, or make the step use less memory`,
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			s := newSpace(t)
			if test.limitRange != "" {
				s.create("{apiVersion: v1, kind: LimitRange, metadata: {name: memory}, spec: {limits: [" + test.limitRange + "]}}")
			}
			if test.quota != "" {
				s.must("create", "quota", "memory", "--hard="+test.quota)
				eventually(t, "the quota to have a status", func() bool { return s.field("quota/memory", "{.status.used}") != "" })
			}
			s.create(fmt.Sprintf(`{apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: r, annotations: {millrace.dev/retry-memory: max=%s}},
  spec: {retries: 2, %s taskSpec: {steps: [
    {name: hungry, image: busybox, %s script: dd if=/dev/zero of=/dev/null bs=200M count=1},
    {name: small, image: busybox, computeResources: {limits: {memory: 64Mi}}, script: "true"}]}}}`, cmp.Or(test.max, "1Gi"), test.inRun, test.inStep))
			s.untilField("taskrun/r", "{.status.completionTime}", "Z")
			reason := "Succeeded"
			if test.failure != "" {
				reason = "StepOOM"
			}
			s.wantField("taskrun/r", ".status.conditions[0].reason", reason)
			if message := s.field("taskrun/r", "{.status.conditions[0].message}"); !strings.HasSuffix(message, test.failure) {
				t.Errorf("the message is %q, want it to end with %q", message, test.failure)
			}
			s.wantField("taskrun/r", ".status.retriesStatus[*].steps[0].terminated.reason", "OOMKilled OOMKilled")
			s.wantField("pods", ".items[*].spec.containers[1].resources.limits.memory", "64Mi 64Mi 64Mi")
			const resources = ".spec.containers[0].resources"
			got := s.field("pods", "{range .items[*]}{"+resources+".requests.memory}/{"+resources+".limits.memory} {end}")
			if strings.TrimSpace(got) != test.memory {
				t.Errorf("the pods have the memory %s, want %s", got, test.memory)
			}
		})
	}
}
