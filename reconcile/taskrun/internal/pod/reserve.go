package pod

import (
	"cmp"
	"encoding/json"
	"math"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"millrace/crds"
	"millrace/reconcile/taskrun/internal/layout"
)

// assignRequests adjusts the steps' requests, because the scheduler adds them up although steps run one at a time. It
// returns the CPU requests to restore if admission injects a sidecar.
//
// A CPU request is also a container's weight against the other containers of its pod, and the sum is the pod's weight on its
// node. Beside a busy sidecar a step would lose on both counts, so such a pod keeps its CPU requests. The containers that
// the controller adds are idle until the last step completes.
func assignRequests(in Input, inputs resolvedPodInputs) (fullCPU map[string]resource.Quantity) {
	specified := slices.Clone(inputs.steps)
	splitDefaultRequests(inputs.steps, in.LimitRanges)
	if !reservesLargestStep(in) {
		return nil
	}
	reserveLargestStep(in, inputs, specified, corev1.ResourceMemory)
	if len(in.Spec.Sidecars) > 0 {
		return nil
	}
	if fullCPU = reserveLargestStep(in, inputs, specified, corev1.ResourceCPU); in.Config.NoInjectedSidecars {
		return nil
	}
	return fullCPU
}

// WithFullCPU returns a copy of a pod with the requests that its annotation crds.AnnotationFullCPU lists.
func WithFullCPU(pod *corev1.Pod) *corev1.Pod {
	var full map[string]resource.Quantity
	_ = json.Unmarshal([]byte(pod.Annotations[crds.AnnotationFullCPU]), &full) // Build wrote it
	pod = pod.DeepCopy()
	delete(pod.Annotations, crds.AnnotationFullCPU)
	for _, step := range stepsOf(pod) {
		if request, lowered := full[step.Name]; lowered {
			step.Resources.Requests = mergeResourceList(step.Resources.Requests, corev1.ResourceList{corev1.ResourceCPU: request})
		}
	}
	return pod
}

// reservesLargestStep is false for a run with computeResources, whose requests already are the total of all steps.
func reservesLargestStep(in Input) bool {
	if total := in.Run.Spec.ComputeResources; total != nil && len(total.Requests)+len(total.Limits) > 0 {
		return false
	}
	value := in.Run.Annotations[crds.AnnotationReserveLargestStep]
	return value == "true" || value != "false" && in.Config.ReserveLargestStep
}

// reserveLargestStep lowers the steps' requests until they add up to the largest one, because steps run one at a time.
// Each step keeps its limit, and the least request that the LimitRanges allow. specified holds the steps without their
// shares of a LimitRange's default request, which they keep. It returns the former request of each container that it lowers.
func reserveLargestStep(in Input, inputs resolvedPodInputs, specified []mergedStep, name corev1.ResourceName) map[string]resource.Quantity {
	if limitsPodRatio(in.LimitRanges, name) { // it also depends on sidecars, which a webhook may inject
		return nil
	}
	type share struct {
		container     string
		resources     *corev1.ResourceRequirements
		wanted, floor int64
	}
	var shares []share
	var largest, floors int64
	read := containersWhoseRequestIsRead(in.Spec, inputs, name)
	for i, step := range inputs.steps {
		resources := &inputs.steps[i].container.Resources
		limit, limited := resources.Limits[name]
		request, requested := resources.Requests[name]
		if !requested && !limited {
			continue
		} else if !requested {
			request = limit // the API server's default
		}
		s := share{container: layout.StepContainer(step.Step, i), resources: resources, wanted: amount(name, request)}
		s.floor = min(s.wanted, leastRequest(in.LimitRanges, corev1.LimitTypeContainer, name, amount(name, limit)))
		if own := specified[i].container.Resources.Requests[name]; requested && own.Cmp(request) != 0 || read[s.container] {
			s.floor = s.wanted
		}
		shares, largest, floors = append(shares, s), max(largest, s.wanted), floors+s.floor
	}
	spare := max(largest, leastRequest(in.LimitRanges, corev1.LimitTypePod, name, 0)) - floors
	slices.SortStableFunc(shares, func(a, b share) int { return cmp.Compare(b.wanted, a.wanted) })
	former := map[string]resource.Quantity{}
	for _, s := range shares {
		extra := max(0, min(spare, s.wanted-s.floor))
		if spare -= extra; s.floor+extra < s.wanted {
			former[s.container] = quantity(name, s.wanted)
			s.resources.Requests = mergeResourceList(s.resources.Requests, corev1.ResourceList{name: quantity(name, s.floor+extra)})
		}
	}
	return former
}

func limitsPodRatio(ranges []corev1.LimitRange, name corev1.ResourceName) bool {
	return slices.ContainsFunc(ranges, func(r corev1.LimitRange) bool {
		return slices.ContainsFunc(r.Spec.Limits, func(item corev1.LimitRangeItem) bool {
			_, limited := item.MaxLimitRequestRatio[name]
			return limited && item.Type == corev1.LimitTypePod
		})
	})
}

// containersWhoseRequestIsRead returns the containers whose request the downward API passes to any container of the pod, for
// example to size a heap.
func containersWhoseRequestIsRead(spec *crds.TaskSpec, inputs resolvedPodInputs, name corev1.ResourceName) map[string]bool {
	read := map[string]bool{}
	note := func(ref *corev1.ResourceFieldSelector, reader string) {
		if ref != nil && ref.Resource == "requests."+string(name) {
			read[cmp.Or(ref.ContainerName, reader)] = true
		}
	}
	noteEnv := func(env []corev1.EnvVar, reader string) {
		for _, variable := range env {
			if variable.ValueFrom != nil {
				note(variable.ValueFrom.ResourceFieldRef, reader)
			}
		}
	}
	for i, step := range inputs.steps {
		noteEnv(step.container.Env, layout.StepContainer(step.Step, i))
	}
	for i, sidecar := range spec.Sidecars {
		noteEnv(sidecar.Env, layout.SidecarContainer(sidecar, i))
	}
	for _, volume := range slices.Concat(spec.Volumes, inputs.workspaces.Volumes(), inputs.template.Volumes) {
		for _, file := range downwardAPIFiles(volume) {
			note(file.ResourceFieldRef, "")
		}
	}
	return read
}

// leastRequest returns the smallest request that the LimitRanges admit with a limit. Zero means the default limit.
func leastRequest(ranges []corev1.LimitRange, kind corev1.LimitType, name corev1.ResourceName, limit int64) (least int64) {
	limit = cmp.Or(limit, defaultLimit(ranges, name))
	for _, r := range ranges {
		for _, item := range r.Spec.Limits {
			if item.Type != kind {
				continue
			}
			least = max(least, amount(name, item.Min[name]))
			if ratio := item.MaxLimitRequestRatio[name]; !ratio.IsZero() {
				least = max(least, int64(math.Ceil(float64(limit)/ratio.AsApproximateFloat64())))
			}
		}
	}
	return least
}

func defaultLimit(ranges []corev1.LimitRange, name corev1.ResourceName) (limit int64) {
	for _, r := range ranges {
		for _, item := range r.Spec.Limits {
			limit = max(limit, amount(name, item.Default[name]))
		}
	}
	return limit
}

// amount returns a quantity in millicores or bytes.
func amount(name corev1.ResourceName, q resource.Quantity) int64 {
	if name == corev1.ResourceCPU {
		return q.MilliValue()
	}
	return q.Value()
}

func quantity(name corev1.ResourceName, amount int64) resource.Quantity {
	if name == corev1.ResourceCPU {
		return *resource.NewMilliQuantity(amount, resource.DecimalSI)
	}
	return *resource.NewQuantity(amount, resource.BinarySI)
}
