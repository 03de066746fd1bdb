//go:build e2e

package e2e

import (
	"fmt"
	"strings"
	"testing"
)

const echoRun = `---
{apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: %s}, spec: {taskSpec: {steps: [{name: a, image: busybox, script: echo hello}]}}}`

const taskB = `    - {name: b, runAfter: [a], taskSpec: {steps: [{image: busybox, script: echo}]}}`

func TestServerSideApplyKeepsOtherControllersFields(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	apply := func(flags ...string) {
		if out, err := kubectl(fmt.Sprintf(echoRun, "r"), append([]string{"-n", s.ns, "apply", "-f", "-"}, flags...)...); err != nil {
			t.Fatal(out, err)
		}
	}
	apply()
	s.untilReason("r", "Succeeded")
	s.must("patch", "taskrun", "r", "--type=merge", "--field-manager=chains",
		"-p", `{"metadata":{"finalizers":["example.com/sign"],"labels":{"signed":"yes"}}}`)
	apply("--server-side")
	apply("--server-side")
	s.wantField("taskrun/r", ".metadata.finalizers[*]", "example.com/sign")
	s.wantField("taskrun/r", ".metadata.labels.signed", "yes")
	if managers := s.must("get", "pod", "r-pod", "-o", "jsonpath={.metadata.managedFields[*].manager}"); !strings.Contains(managers, "millrace") {
		t.Errorf("the pod's field managers are %q", managers)
	}
	s.must("patch", "taskrun", "r", "--type=merge", "-p", `{"metadata":{"finalizers":null}}`)
}

// mutatePods sets up a mutating admission policy for the namespace's pods that match a CEL condition. The policy appends
// an item named "added" to the given list in the pod spec, such as volumes.
func (s space) mutatePods(condition, list string) {
	s.t.Helper()
	needsKubernetes(s.t, "1.36", usesMutatingPolicy)
	s.create(fmt.Sprintf(`
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicy
metadata: {name: %[1]s}
spec:
  reinvocationPolicy: Never
  matchConstraints:
    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %[1]s}}
    resourceRules: [{apiGroups: [""], apiVersions: [v1], resources: [pods], operations: [CREATE]}]
  matchConditions: [{name: selected, expression: "object.metadata.name == 'probe' || %[2]s"}]
  mutations:
  - patchType: JSONPatch
    jsonPatch:
      expression: >-
        has(object.spec.%[3]s) ? [JSONPatch{op: 'add', path: '/spec/%[3]s/-', value: {'name': 'added'}}] :
        [JSONPatch{op: 'add', path: '/spec/%[3]s', value: [{'name': 'added'}]}]
---
apiVersion: admissionregistration.k8s.io/v1
kind: MutatingAdmissionPolicyBinding
metadata: {name: %[1]s}
spec: {policyName: %[1]s}`, s.ns, condition, list))
	s.t.Cleanup(func() { s.kubectl("delete", "mutatingadmissionpolicy,mutatingadmissionpolicybinding", s.ns) })
	eventually(s.t, "the policy to apply", func() bool {
		out, _ := kubectl("", "-n", s.ns, "run", "probe", "--image=busybox", "--dry-run=server", "-o", "jsonpath={.spec."+list+"[*].name}")
		return strings.Contains(out, "added")
	})
}

// If Millrace's webhook changed pods, the API server would reinvoke earlier webhooks, and one that appends a
// volume would append it twice.
func TestMillraceWebhooksDoNotMutatePods(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.mutatePods("true", "volumes")
	s.create(fmt.Sprintf(echoRun, "r"))
	s.untilReason("r", "Succeeded")
	s.wantField("pod/r-pod", `.spec.volumes[?(@.name=="added")].name`, "added")
	s.wantField("pod/r-pod", `.metadata.annotations.tekton\.dev/ready`, "READY")
	resources := s.kubectl("get", "mutatingwebhookconfiguration", "millrace-webhook", "-o", "jsonpath={.webhooks[*].rules[*].resources[*]}")
	if !strings.Contains(resources, "taskruns") || strings.Contains(resources, "pods") {
		t.Errorf("the mutating webhook matches %s, want runs but not pods", resources)
	}
}

// wantNoWaitingPod runs a pipeline that opts in to early pod creation (prestart), and checks that its second pod was not created early.
func (s space) wantNoWaitingPod(run string) {
	s.t.Helper()
	s.create(gatedPipelineRun(run, true, "x", taskB))
	s.openGate(run, 0)
	s.untilCreated(run + "-b")
	s.untilField("pod/"+run+"-b-pod", "{.metadata.labels}", "taskRunUID")
	if command := s.field("pod/"+run+"-b-pod", "{.spec.containers[0].command}"); strings.Contains(command, "await") {
		s.t.Errorf("%s: the pod of task b was a waiting pod", run)
	}
}

func TestPodWithSchedulingGateIsNotCreatedAheadOfItsTask(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.mutatePods("object.metadata.name == 'r-b-pod'", "schedulingGates")
	s.wantNoWaitingPod("r")
	s.must("patch", "pod", "r-b-pod", "--type=merge", "-p", `{"spec":{"schedulingGates":null}}`)
	s.untilPipelineRun("r", "Succeeded")
}

// PriorityClasses affect every namespace, so this test is not parallel.
func TestPodThatCouldPreemptOthersIsNotCreatedAheadOfItsTask(t *testing.T) {
	s := newSpace(t)
	t.Cleanup(func() { s.kubectl("delete", "priorityclass", s.ns, "--ignore-not-found") })
	for run, flags := range map[string][]string{"negative": {"--value=-1"}, "global": {"--value=5", "--global-default"}} {
		s.kubectl(append([]string{"create", "priorityclass", s.ns}, flags...)...)
		s.wantNoWaitingPod(run)
		s.untilPipelineRun(run, "Succeeded")
		s.kubectl("delete", "priorityclass", s.ns)
	}
}

func TestRunSucceedsUnderRestrictedPodSecurity(t *testing.T) {
	s := newSpace(t)
	s.kubectl("label", "namespace", s.ns, "pod-security.kubernetes.io/enforce=restricted")
	s.configure("feature-flags", "set-security-context=true")
	eventually(t, "the flag to apply", func() bool {
		s.create(runYAML("TaskRun", "probe", "podTemplate: {securityContext: {runAsNonRoot: true, runAsUser: 65532, seccompProfile: {type: RuntimeDefault}}}, "+
			"taskSpec: {stepTemplate: {securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}}, "+
			"steps: [{image: busybox, workingDir: /workspace/new, script: touch file}]}"))
		defer s.must("delete", "taskrun", "probe")
		return s.until("probe", "done", func(r run) bool { return r.reason() != "" && r.Status.Conditions[0].Status != "Unknown" }).reason() == "Succeeded"
	})
}
