package pod

import (
	corev1 "k8s.io/api/core/v1"

	"millrace/reconcile/taskrun/internal/layout"
)

// raiseMemory gives steps the memory that crds.AnnotationRetryMemory has raised. It also updates specified, so that
// reserveLargestStep treats the new values as if the task had specified them.
func raiseMemory(in Input, steps, specified []mergedStep) {
	const memory = corev1.ResourceMemory
	shares := 1
	if total := in.Run.Spec.ComputeResources; total != nil && (!total.Requests.Memory().IsZero() || !total.Limits.Memory().IsZero()) {
		shares = len(steps) // see splitResources
	}
	for i, step := range steps {
		raised := in.Memory[layout.StepContainer(step.Step, i)]
		if raised.RaisedFrom.IsZero() {
			continue
		}
		resources := &steps[i].container.Resources
		request, requested := resources.Requests[memory]
		if _, limited := resources.Limits[memory]; !requested && !limited { // the API server applied both of a LimitRange's defaults
			request = defaultRequestPerStep(containerLimits(in.LimitRanges), memory, 1)
			requested = !request.IsZero()
		}
		resources.Limits = mergeResourceList(resources.Limits, corev1.ResourceList{memory: raised.Limit})
		if requested { // otherwise the API server defaults the request to the limit
			resources.Requests = mergeResourceList(resources.Requests, corev1.ResourceList{memory: raised.RequestFor(request, shares, in.LimitRanges)})
		}
		specified[i].container.Resources = *resources
	}
}
