//go:build e2e

package e2e

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

func scenario(t *testing.T, name string) string { t.Helper(); return readYAML(t, "scenarios/"+name) }

func readYAML(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(name + ".yaml")
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func TestTaskRunWaitsForInjectedSidecarAndStopsItAfterSteps(t *testing.T) {
	needsKubernetes(t, "1.36", usesMutatingPolicy)
	t.Parallel()
	s := newSpace(t)
	s.create(strings.ReplaceAll(scenario(t, "injected-sidecar.setup"), "spec-mesh", s.ns))
	t.Cleanup(func() { s.kubectl("delete", "mutatingadmissionpolicy,mutatingadmissionpolicybinding", s.ns) })
	eventually(t, "the injection policy to apply", func() bool {
		out, err := kubectl("", "-n", s.ns, "run", "probe", "--image=busybox", "--dry-run=server", "-o", "jsonpath={.spec.containers[*].name}",
			`--overrides={"spec":{"volumes":[{"name":"tekton-internal-workspace"}]}}`)
		return err == nil && strings.Contains(out, "proxy")
	})
	s.create(strings.ReplaceAll(scenario(t, "injected-sidecar"), "spec-mesh", s.ns))
	pod := s.untilReason("waits", "Succeeded").Status.PodName
	want := `result "r"`                                                    // the kubelet has truncated it
	if s.field("pod/"+pod, "{.spec.initContainers[*].name}") == "prepare" { // with that container's share gone, the step itself finds no room
		want = `"r" has 3400 bytes`
	}
	if r := s.untilReason("cut", "TaskRunResultLargerThanAllowedLimit"); !strings.Contains(r.Status.Conditions[0].Message, want) {
		t.Errorf("the condition does not name the result: %s", r)
	}
	eventually(t, "the injected sidecar to stop", func() bool {
		return s.field("pod/"+pod, "{.status.containerStatuses[*].state.running}") == ""
	})
}

func TestPodWithNoSidecarsAnnotationIsRejectedIfItHasASidecar(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	const step = "{name: step-a, image: busybox}"
	for spec, rejected := range map[string]bool{
		"containers: [" + step + "]":                                                                         false,
		"containers: [" + step + ", {name: proxy, image: busybox}]":                                          true,
		"containers: [" + step + "], initContainers: [{name: proxy, image: busybox, restartPolicy: Always}]": true,
	} {
		pod := "{apiVersion: v1, kind: Pod, metadata: {name: p, labels: {app.kubernetes.io/managed-by: x}, " +
			"annotations: {millrace.dev/no-sidecars: 'true'}}, spec: {" + spec + "}}"
		_, err := kubectl(pod, "-n", s.ns, "create", "-f", "-", "--dry-run=server", "--as=system:serviceaccount:tekton-pipelines:millrace-controller")
		if strings.Contains(fmt.Sprint(err), "ValidatingAdmissionPolicy 'millrace-sidecars'") != rejected {
			t.Errorf("%s: got %v, want a rejection by the policy: %t", spec, err, rejected)
		}
	}
}

func TestFeatureFlagsEnableNativeSidecarsAndResultsFromLogs(t *testing.T) {
	s := newSpace(t)
	s.configure("feature-flags", "enable-cel-in-whenexpression=true", "enable-kubernetes-sidecar=true", "results-from=sidecar-logs")
	eventually(t, "the webhook to accept CEL", func() bool {
		_, err := kubectl(scenario(t, "feature-flags"), "-n", s.ns, "create", "-f", "-")
		return err == nil
	})
	r := s.untilReason("flags", "Succeeded")
	if got := fmt.Sprint(r.Status.Results); got != "[{ran yes} {linked it's}]" { // as in Tekton, results read from logs are listed before the other results
		t.Errorf("results: %s", got)
	}
	if got := s.field("pod/"+r.Status.PodName, "{.spec.initContainers[*].name}"); !strings.Contains(got, "sidecar-slow") {
		t.Errorf("init containers: %q, want the sidecar", got)
	}
	s.must("create", "secret", "generic", "token", "--from-literal=TOKEN=made-up-token")
	s.create(runYAML("TaskRun", "secret", `taskSpec: {results: [{name: r}],
  steps: [{image: busybox, envFrom: [{secretRef: {name: token}}], script: 'printf "%03000d $TOKEN" 0 >$(results.r.path)'}]}`))
	s.untilReason("secret", "Succeeded")
	s.wantField("taskrun/secret", ".status.results[0].value", strings.Repeat("0", 3000)+" made-up-token")
	if log := s.must("logs", "secret-pod", "--all-containers"); log == "" || strings.Contains(log, "made-up-token") {
		t.Errorf("the pod's log is %q, want the encrypted result", log)
	}
}

func TestEvictedPodIsRetried(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	s.create(scenario(t, "pod-drained"))
	names := []string{"graceful", "continues", "plain"}
	for _, name := range names {
		pod := s.until(name, "running its first step", firstStepRuns).Status.PodName
		eventually(t, "the script to start", func() bool { return strings.Contains(s.must("logs", pod), "started") })
		eviction := `{"apiVersion":"policy/v1","kind":"Eviction","metadata":{"name":"` + pod + `"}}`
		if _, err := kubectl(eviction, "create", "--raw", "/api/v1/namespaces/"+s.ns+"/pods/"+pod+"/eviction", "-f", "-"); err != nil {
			t.Fatal(err)
		}
	}
	for _, name := range names {
		s.untilReason(name, "Succeeded")
		if got := s.field("taskrun/"+name, "{.status.retriesStatus[*].conditions[0].reason}"); got != "PodDeleted" {
			t.Errorf("%s: earlier attempts ended with %q, want PodDeleted", name, got)
		}
	}
}

// The kubelet restarts a crashing native sidecar forever, so the run would hang unless the controller failed it.
func TestCrashLoopingNativeSidecarFailsTheRun(t *testing.T) {
	s := newSpace(t)
	s.configure("feature-flags", "enable-cel-in-whenexpression=true", "enable-kubernetes-sidecar=true")
	eventually(t, "the feature flags to apply", func() bool {
		_, err := kubectl(scenario(t, "feature-flags"), "-n", s.ns, "create", "--dry-run=server", "-f", "-") // rejected until CEL is enabled
		return err == nil
	})
	s.create(scenario(t, "broken-sidecar"))
	s.untilReason("broken-sidecar", "SidecarFailed")
	if got := s.field("taskrun/broken-sidecar", "{.status.conditions[0].message}"); !strings.Contains(got, "exited with code 3") {
		t.Errorf("message: %q, want the sidecar's exit code", got)
	}
}
