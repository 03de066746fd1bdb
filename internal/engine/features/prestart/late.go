package prestart

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"millrace/internal/base/kubeletvars"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/engine/variables"
)

// lateValues are one step's element of the late values annotation. See the entrypoint's protocol.
type lateValues struct {
	Args []any             `json:"args,omitempty"` // a final string, or the index of one of the container's arguments
	Env  map[string]string `json:"env,omitempty"`
}

// findLateValues returns what the entrypoint must change so that a process that was started as
// stored has the arguments and environment that the kubelet would give to final.
func findLateValues(stored, final *corev1.Container) (lateValues, error) {
	late := lateValues{Env: map[string]string{}}
	sameValue := func(a, b corev1.EnvVar) bool { return a.Value == b.Value }
	if slices.Equal(stored.Args, final.Args) && slices.EqualFunc(stored.Env, final.Env, sameValue) {
		return late, nil
	}
	have, haveErr := kubeletvars.Expand(stored)
	want, wantErr := kubeletvars.Expand(final)
	if haveErr != nil || wantErr != nil {
		return late, errors.New("a step argument or environment variable is too long or is not valid text")
	}
	canSet := settableLate(*stored)
	for _, variable := range final.Env {
		if value := want.Env[variable.Name]; value != have.Env[variable.Name] {
			if strings.Contains(value, kubeletvars.UnknownMark) || !canSet(variable.Name) {
				return late, fmt.Errorf("env var %s changed after pod creation, but only the kubelet can set it", variable.Name)
			}
			late.Env[variable.Name] = value
		}
	}
	if slices.Equal(have.Args, want.Args) {
		return late, nil
	}
	indexes := map[string]int{}
	for i, argument := range slices.Backward(have.Args) {
		indexes[argument] = i
	}
	for _, argument := range want.Args {
		if i, ok := indexes[argument]; ok {
			late.Args = append(late.Args, i)
		} else if !strings.Contains(argument, kubeletvars.UnknownMark) {
			late.Args = append(late.Args, argument)
		} else {
			return late, errors.New("an argument changed after the pod was created and uses an environment variable that only the kubelet can resolve")
		}
	}
	return late, nil
}

// hasEarlyPlaceholder reports whether the kubelet or the container runtime could act on a placeholder in a waiting pod.
//
// Only two places are safe, because the entrypoint replaces them before anything else reads them: a step's arguments, and
// the variables that settableLate accepts. Those are removed, and the rest of the pod is searched, so a new field is unsafe by default.
func hasEarlyPlaceholder(waiting *corev1.Pod) bool {
	p := waiting.DeepCopy()
	for _, c := range stepsOf(p) {
		c.Args = nil
		expanded, err := kubeletvars.Expand(c) // a variable can copy a placeholder from another
		if err != nil {
			return true
		}
		isSafe := settableLate(*c)
		for i, variable := range c.Env {
			c.Env[i].Value = ""
			if !isSafe(variable.Name) {
				c.Env[i].Value = expanded.Env[variable.Name]
			}
		}
	}
	return bytes.Contains(pod.EncodeJSON([]any{p.Labels, p.Annotations, p.Spec}), []byte(variables.Pending))
}

// settableLate returns a function that reports whether the entrypoint can set a variable of the step in time. That is so only
// if every $(NAME) of it is in args or env. The kubelet also expands other fields, such as a mount's subPathExpr.
func settableLate(step corev1.Container) func(name string) bool {
	step.Args, step.Env = nil, nil
	otherFields := pod.EncodeJSON(step)
	return func(name string) bool {
		reference := bytes.Trim(pod.EncodeJSON("$("+name+")"), `"`)
		return !bytes.Contains(otherFields, reference) && !readAtContainerStart(name)
	}
}

// readAtContainerStart reports whether a variable takes effect before the entrypoint can set it.
// runc replaces an empty HOME, GPU runtimes select devices, and the entrypoint's Go runtime exits
// on an invalid GOMEMLIMIT or GODEBUG.
func readAtContainerStart(name string) bool {
	selectsDevices := strings.HasPrefix(name, "NVIDIA_") || strings.HasSuffix(name, "_VISIBLE_DEVICES")
	configuresGo := name == "GOMEMLIMIT" || name == "GODEBUG"
	return name == "HOME" || selectsDevices || configuresGo
}
