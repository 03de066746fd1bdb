package pod

import (
	"bytes"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/reconcile/variables"
)

// hasEarlyPlaceholder reports whether the kubelet or the container runtime could act on a placeholder in a waiting pod.
//
// Only two places are safe, because the entrypoint replaces them before anything else reads them: a step's arguments, and
// the variables that settableLate accepts. Those are removed, and the rest of the pod is searched, so a new field is unsafe by default.
func hasEarlyPlaceholder(waiting *corev1.Pod) bool {
	pod := waiting.DeepCopy()
	for _, c := range stepsOf(pod) {
		c.Args = nil
		expanded, err := expandContainer(c) // a variable can copy a placeholder from another
		if err != nil {
			return true
		}
		isSafe := settableLate(*c)
		for i, variable := range c.Env {
			if c.Env[i].Value = ""; !isSafe(variable.Name) {
				c.Env[i].Value = expanded.env[variable.Name]
			}
		}
	}
	return bytes.Contains(encodeJSON([]any{pod.Labels, pod.Annotations, pod.Spec}), []byte(variables.Pending))
}

// settableLate returns a function that reports whether the entrypoint can set a variable of the step in time. That is so only
// if every $(NAME) of it is in args or env. The kubelet also expands other fields, such as a mount's subPathExpr.
func settableLate(step corev1.Container) func(name string) bool {
	step.Args, step.Env = nil, nil
	otherFields := encodeJSON(step)
	return func(name string) bool {
		reference := bytes.Trim(encodeJSON("$("+name+")"), `"`)
		return !bytes.Contains(otherFields, reference) && !readAtContainerStart(name)
	}
}

// readAtContainerStart reports whether a variable takes effect before the entrypoint can set it.
// runc replaces an empty HOME, GPU runtimes select devices, and the entrypoint's Go runtime exits
// on an invalid GOMEMLIMIT or GODEBUG.
func readAtContainerStart(name string) bool {
	return name == "HOME" || name == "GOMEMLIMIT" || name == "GODEBUG" || strings.HasPrefix(name, "NVIDIA_") || strings.HasSuffix(name, "_VISIBLE_DEVICES")
}
