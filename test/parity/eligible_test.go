//go:build e2e

package parity

import (
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"millrace/crds"
)

// replayedKinds are the kinds that the simulated API server stores as a real one does.
var replayedKinds = []string{
	crds.APIVersion + " Task", crds.APIVersion + " TaskRun", crds.APIVersion + " Pipeline", crds.APIVersion + " PipelineRun",
	crds.APIVersion + " StepAction", crds.Group + "/v1beta1 StepAction", "v1 ConfigMap", "v1 Secret", "v1 ServiceAccount", "v1 LimitRange",
}

// inputNeedsCluster returns why an input cannot be replayed, or "".
func inputNeedsCluster(in *input) string {
	switch {
	case in.stated:
		return "it states its own outcome"
	case in.alpha:
		return "it needs alpha feature flags"
	case isLax(in.text):
		return "the API server prunes its fields"
	}
	if err := eachObject(in.text, func(object *unstructured.Unstructured) error {
		if kind := object.GetAPIVersion() + " " + object.GetKind(); !slices.Contains(replayedKinds, kind) {
			return fmt.Errorf("it has a %s", kind)
		}
		return nil
	}); err != nil {
		why, _, _ := strings.Cut(err.Error(), "\n")
		return why
	}
	return ""
}

// podNeedsKubelet returns why a pod cannot be replayed, or "". A recording is valid only if the pod, the input's other objects
// and the entrypoint decide what the steps do.
func podNeedsKubelet(pod *corev1.Pod) string {
	if len(pod.Status.ContainerStatuses) == 0 {
		return "a pod did not start"
	}
	for _, v := range pod.Spec.Volumes {
		if v.EmptyDir == nil && v.ConfigMap == nil && v.Secret == nil && v.Projected == nil && v.DownwardAPI == nil && v.Image == nil {
			return "a pod has a volume that other pods could change"
		}
	}
	for _, status := range pod.Status.ContainerStatuses {
		if !strings.HasPrefix(status.Name, "step-") {
			return "a pod has a sidecar"
		}
		if ended := status.State.Terminated; status.State.Waiting != nil || ended != nil && ended.Reason != "Completed" && ended.Reason != "Error" {
			return "a container did not start, or was killed"
		}
	}
	if slices.ContainsFunc(pod.Spec.InitContainers, func(c corev1.Container) bool { return c.RestartPolicy != nil }) {
		return "a pod has a sidecar"
	}
	return ""
}

// entrypointDigest identifies the source of the programs that run in a step's container.
func entrypointDigest(t *testing.T) string {
	t.Helper()
	const files = `{{if and .Module .Module.Main}}{{range .GoFiles}}{{$.Dir}}/{{.}}{{"\n"}}{{end}}{{end}}`
	list := exec.CommandContext(t.Context(), "go", "list", "-deps", "-f", files, "./entrypoint", "./entrypoint/cel", "./entrypoint/mask")
	list.Dir, list.Stderr = fromRoot("."), t.Output()
	out, err := list.Output()
	check(t, err)
	var source []byte
	for file := range strings.Lines(string(out)) {
		text, err := os.ReadFile(strings.TrimSuffix(file, "\n"))
		check(t, err)
		source = append(source, text...)
	}
	return digestOf(source)
}
