package kubelet

import (
	"encoding/json"
	"maps"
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
	return len(c.Command) == 4 && c.Command[0] == entrypointPath && c.Command[1] == "await"
}

// projectLateValues passes the steps their arguments from the late-values annotation, after the delay with which a kubelet updates a downward API volume.
func (k *Kubelet) projectLateValues(m *podState, values string) {
	k.later(m, 5*time.Millisecond, 500*time.Millisecond, "release", func(m *podState) {
		m.release(values)
		k.awaitTurn(m, 0)
	})
}

// release gives the waiting steps their actual arguments, which are in values, the pod's late-values annotation. If values is empty, the steps keep waiting.
func (m *podState) release(values string) {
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
