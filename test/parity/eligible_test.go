//go:build e2e

package parity

import (
	"fmt"
	"path"
	"reflect"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"millrace/crds"
)

// The replay does not run the entrypoint, a kubelet or a real API server. So an input is replayed only if it uses nothing but what these lists have.
var (
	replayedKinds = []string{
		crds.APIVersion + " Task", crds.APIVersion + " TaskRun", crds.APIVersion + " Pipeline", crds.APIVersion + " PipelineRun",
		crds.Group + "/v1beta1 StepAction",
	}
	// Nearly every step has these flags of the entrypoint, so the inputs that stay on real pods test them.
	replayedFlags = []string{
		"-step", "-steps", "-wait_file", "-wait_file_content", "-lock", "-script", "-entrypoint", "-results", "-max_message", "-overflow_up_to", "-workspace",
	}
)

// kubeletFolders have inputs whose scripts examine their container or provoke the entrypoint, which their pods do not show.
var kubeletFolders = []string{"test/parity/pod", "test/parity/mounts", "test/parity/containers", "test/parity/audit-tasks", statedInputs}

// inputNeedsCluster returns why an input cannot be replayed, or "".
func inputNeedsCluster(in *input) string {
	switch {
	case slices.Contains(kubeletFolders, path.Dir(in.name)):
		return "its folder tests the pod"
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

// podNeedsKubelet returns why a pod cannot be replayed, or "".
func podNeedsKubelet(pod *corev1.Pod) string {
	switch {
	case len(pod.Spec.InitContainers) > 0:
		return "a pod has an init container"
	case pod.Spec.SecurityContext != nil && !reflect.ValueOf(*pod.Spec.SecurityContext).IsZero():
		return "a pod has a securityContext"
	case len(pod.Status.ContainerStatuses) == 0:
		return "a pod did not start"
	}
	for _, volume := range pod.Spec.Volumes {
		if volume.EmptyDir == nil && !strings.HasPrefix(volume.Name, "tekton-internal-") && !strings.HasPrefix(volume.Name, "kube-api-access-") {
			return "a pod has a volume other than emptyDir"
		}
	}
	for _, status := range pod.Status.ContainerStatuses {
		if ended := status.State.Terminated; status.State.Waiting != nil || ended != nil && ended.Reason != "Completed" && ended.Reason != "Error" {
			return "a container did not start, or was killed"
		}
	}
	for _, c := range pod.Spec.Containers {
		if why := containerNeedsKubelet(c); why != "" {
			return why
		}
	}
	return ""
}

func containerNeedsKubelet(c corev1.Container) string {
	switch {
	case !strings.HasPrefix(c.Name, "step-"):
		return "a pod has a sidecar"
	case c.SecurityContext != nil:
		return "a step has a securityContext"
	}
	for _, arg := range c.Args {
		if arg == "--" {
			break
		}
		if strings.HasPrefix(arg, "-") && !slices.Contains(replayedFlags, arg) {
			return "a step has the entrypoint's flag " + arg
		}
	}
	return ""
}
