package prestart

import (
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/engine/variables"
	"millrace/test/util/fixture"
)

// podWithResult returns the ordinary pod of a step with the given fields, in which RESULT stands for an earlier task's result.
func podWithResult(t *testing.T, fields, result string) pod.Output {
	t.Helper()
	run := fixture.TaskRun(t, `taskSpec: {volumes: [{name: v, configMap: {name: c}}], steps: [{image: x, command: [x], `+
		strings.ReplaceAll(fields, "RESULT", result)+`}]}`)
	return fixture.Must(pod.Build(pod.Input{Run: run, Spec: run.Spec.TaskSpec}))
}

func TestPlaceholderMayReachOnlyArgsAndEnv(t *testing.T) {
	const mount = `, volumeMounts: [{name: v, mountPath: /v, subPathExpr: 'a/$(B)'}]`
	for fields, want := range map[string]bool{
		`env: [{name: A, value: RESULT}, {name: B, value: $(A)}], args: [$(B), RESULT]`:            true,
		`env: [{name: A, value: RESULT}, {name: B, value: fixed}]` + mount:                         true,
		`env: [{name: A, value: RESULT}, {name: B, value: $$(A)}]` + mount:                         true,
		`env: [{name: B, value: RESULT}]` + mount:                                                  false,
		`env: [{name: A, value: RESULT}, {name: C, value: x$(A)}, {name: B, value: $(C)}]` + mount: false,
		`env: [{name: A, value: RESULT}, {name: HOME, value: /$(A)}]`:                              false,
		`env: [{name: A, value: RESULT}], volumeDevices: [{name: v, devicePath: /$(A)}]`:           false,
		`env: [{name: RESULT, value: a}]`:                                                          false,
	} {
		waiting, _ := asWaitingPod(podWithResult(t, fields, variables.Pending), false)
		if got := waiting != nil; got != want {
			t.Errorf("%s: prestarted is %t, want %t", fields, got, want)
		} else if got {
			if _, err := compare(waiting, podWithResult(t, fields, "live")); err != nil {
				t.Errorf("%s: not adopted: %v", fields, err)
			}
		}
	}
}

func TestPodIsNotAdoptedIfAWebhookUsedAPlaceholder(t *testing.T) {
	const fields = `env: [{name: A, value: RESULT}]`
	for want, webhook := range map[string]func(*corev1.PodSpec){
		"only the kubelet can set it": func(p *corev1.PodSpec) { p.Containers[0].VolumeMounts[0].SubPathExpr = "$(A)" },
		"has copied a placeholder":    func(p *corev1.PodSpec) { p.InitContainers[0].Env = p.Containers[0].Env },
	} {
		waiting, _ := asWaitingPod(podWithResult(t, fields, variables.Pending), false)
		webhook(&waiting.Spec)
		if _, err := compare(waiting, podWithResult(t, fields, "live")); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got the error %v, want %q", err, want)
		}
	}
}

func TestPodThatWouldCreateAHostPathIsNotPrestarted(t *testing.T) {
	for kind, want := range map[corev1.HostPathType]bool{"": false, "DirectoryOrCreate": false, "FileOrCreate": false, "Directory": true, "Socket": true} {
		p := podWithResult(t, "name: a", "")
		source := corev1.VolumeSource{HostPath: &corev1.HostPathVolumeSource{Path: "/a", Type: &kind}}
		p.Pod.Spec.Volumes = append(p.Pod.Spec.Volumes, corev1.Volume{Name: "host", VolumeSource: source})
		if waiting, because := asWaitingPod(p, false); (waiting != nil) != want || (because == nil) != want {
			t.Errorf("type %q: prestarted is %t (%v), want %t", kind, waiting != nil, because, want)
		}
	}
}
