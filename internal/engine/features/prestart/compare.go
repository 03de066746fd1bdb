package prestart

import (
	"errors"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/engine/taskrun/pod"
)

// maxAnnotationBytes is the API server's limit for all annotations of an object.
const maxAnnotationBytes = 256 << 10

// An adoption lists the labels and annotations that turn a waiting pod into a TaskRun's pod. A nil
// value removes the key.
type adoption struct{ Labels, Annotations map[string]*string }

var errPodDiffers = errors.New("the waiting pod differs from the pod that the run needs")

// compare compares a stored waiting pod with the ordinary pod that its TaskRun would create. The
// error says why the steps would not get exactly the same pod, arguments and environment.
//
// The API server and webhooks change a stored pod, so it does not compare specs. It copies the
// stored arguments and environment values into the wanted pod. If the result has the recorded hash,
// nothing else differs, and no webhook has changed those values.
func compare(waiting *corev1.Pod, built pod.Output) (adoption, error) {
	ordinary, wanted := built.Pod, waitingForm(built, waiting)
	var late []any
	for _, step := range stepsOf(wanted) {
		i := slices.IndexFunc(waiting.Spec.Containers, func(c corev1.Container) bool { return c.Name == step.Name })
		if i < 0 || !slices.Equal(waiting.Spec.Containers[i].Command, step.Command) {
			return adoption{}, errPodDiffers
		}
		stored := &waiting.Spec.Containers[i]
		final := stored.DeepCopy()
		if !swapLateFields(step, final) {
			return adoption{}, errPodDiffers
		}
		values, err := findLateValues(stored, final)
		if err != nil {
			return adoption{}, fmt.Errorf("%s: %w", step.Name, err)
		}
		late = append(late, values)
	}
	if inputs := lateInputs(built.Additions); inputs != nil {
		late = append(late, inputs)
	}
	if hashPod(wanted) != waiting.Annotations[crds.AnnotationPodHash] {
		return adoption{}, errPodDiffers
	}
	if hasEarlyPlaceholder(waiting) {
		return adoption{}, errors.New("a webhook has copied a placeholder to a field that cannot be set later")
	}
	a := adoption{
		Labels: pickKeys(ordinary.Labels, waiting.Labels, lateLabels()), Annotations: pickKeys(ordinary.Annotations, waiting.Annotations, lateAnnotations()),
	}
	if ordinary.Annotations[crds.AnnotationReady] == "" {
		delete(a.Annotations, crds.AnnotationReady) // keep a value that admission has set
	}
	a.Labels[crds.LabelTaskRun] = new(ordinary.Labels[crds.LabelTaskRun]) // a pod that lost this label is not cached
	a.Annotations[crds.AnnotationLateValues] = new(string(pod.EncodeJSON(late)))
	if annotationBytes(waiting.Annotations, a.Annotations) > maxAnnotationBytes {
		return adoption{}, errors.New("the args and env values to pass to the waiting pod are too large for an annotation")
	}
	return a, nil
}

// swapLateFields exchanges the arguments and environment values of two containers. stored may also
// have variables that a webhook added. It reports whether stored has all variables of built.
func swapLateFields(built, stored *corev1.Container) bool {
	built.Args, stored.Args = stored.Args, built.Args
	next := 0
	for i := range stored.Env {
		if next < len(built.Env) && built.Env[next].Name == stored.Env[i].Name {
			built.Env[next].Value, stored.Env[i].Value = stored.Env[i].Value, built.Env[next].Value
			next++
		}
	}
	return next == len(built.Env)
}

// pickKeys returns the changes that give the keys their wanted values.
func pickKeys(wanted, current map[string]string, keys []string) map[string]*string {
	changes := map[string]*string{}
	for _, key := range keys {
		if value, ok := wanted[key]; ok {
			changes[key] = &value
		} else if _, ok := current[key]; ok {
			changes[key] = nil
		}
	}
	return changes
}

func annotationBytes(current map[string]string, changes map[string]*string) int {
	all := maps.Clone(current)
	for key, value := range changes {
		delete(all, key)
		if value != nil {
			all[key] = *value
		}
	}
	size := len(crds.AnnotationReady) + len(crds.ReadyValue) // may be added later
	for key, value := range all {
		size += len(key) + len(value)
	}
	return size
}
