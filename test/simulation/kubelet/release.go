package kubelet

import (
	"encoding/json"
	"maps"
	"slices"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"

	"millrace/test/simulation/apiserver"
)

// lateValues returns the annotation that holds the final step arguments. A pod created before its inputs are known waits for this annotation.
func lateValues(pod *apiserver.Object) string {
	return pod.GetAnnotations()["millrace.dev/late-values"]
}

// awaitsRelease reports whether a container runs `entrypoint await FILE INDEX`.
func awaitsRelease(c corev1.Container) bool {
	return len(c.Command) >= 4 && c.Command[0] == entrypointPath && c.Command[1] == "await"
}

// projectLateValues passes the steps their arguments from the late-values annotation, after the delay with which a kubelet updates a downward API volume.
func (k *Kubelet) projectLateValues(m *podState, values string) {
	k.later(m, 5*time.Millisecond, 500*time.Millisecond, "release", func(m *podState) {
		held := m.heldInit()
		if m.release(values); held != nil {
			k.runInit(m, held)
		}
		k.awaitTurn(m, 0)
	})
}

// release gives the waiting steps their actual arguments, which are in values, the pod's late-values annotation. If values is empty, the steps keep waiting.
func (m *podState) release(values string) {
	m.lateValues = values
	for _, c := range m.main {
		if c.step.held && values != "" {
			c.step = releasedStep(c.spec, values)
		}
	}
}

// releasedStep builds a step from the final arguments that the controller sent in a pod annotation. In that argument list,
// a number is an index into the container's original arguments, and a string is used literally.
func releasedStep(c corev1.Container, values string) step {
	var steps []struct {
		Args []any             `json:"args"`
		Env  map[string]string `json:"env"`
	}
	i, err := strconv.Atoi(c.Command[3])
	if err != nil || json.Unmarshal([]byte(values), &steps) != nil || i >= len(steps) {
		return step{bad: true}
	}
	env := Environment(c.Env)
	own := Expand(c.Args, env)
	maps.Copy(env, steps[i].Env)
	if steps[i].Args == nil {
		return parseFlags(own, env)
	}
	var args []string
	for _, arg := range steps[i].Args {
		if text, ok := arg.(string); ok {
			args = append(args, text)
		} else if n, ok := arg.(float64); ok && int(n) < len(own) {
			args = append(args, own[int(n)])
		} else {
			return step{bad: true}
		}
	}
	return parseFlags(args, env)
}

// heldInit returns the init container that is waiting for the late values, or nil.
func (m *podState) heldInit() *container {
	for _, c := range m.init {
		if c.running != nil && m.lateValues == "" && slices.Contains(c.spec.Command, "-await") {
			return c
		}
	}
	return nil
}

// withLateDigests returns a pull or push container whose -workspace arguments have the digests from the late values.
func withLateDigests(c corev1.Container, values string) corev1.Container {
	var elements []struct {
		Workspaces []string `json:"workspaces"`
	}
	if json.Unmarshal([]byte(values), &elements) != nil || len(elements) == 0 {
		return c
	}
	late := elements[len(elements)-1].Workspaces
	c.Args = slices.Clone(c.Args)
	for i, arg := range c.Args {
		if arg == "-workspace" && len(late) > 0 {
			c.Args[i+1], late = late[0], late[1:]
		}
	}
	return c
}
