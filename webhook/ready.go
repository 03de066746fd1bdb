package webhook

import (
	"encoding/json"
	"slices"
	"strings"

	"millrace/crds"
)

// A podOutline holds the fields of a pod that decide whether its steps wait for a sidecar.
type podOutline struct {
	Metadata struct {
		Annotations map[string]string `json:"annotations"`
	} `json:"metadata"`
	Spec struct {
		Containers     []containerOutline `json:"containers"`
		InitContainers []containerOutline `json:"initContainers"`
	} `json:"spec"`
}

type containerOutline struct {
	Name          string `json:"name"`
	RestartPolicy string `json:"restartPolicy"`
}

// hasSidecar reports whether any container but a step may run alongside the steps. The policy in
// manifests/base/policy.yaml makes the same test.
func (p podOutline) hasSidecar() bool {
	return slices.ContainsFunc(p.Spec.Containers, func(c containerOutline) bool { return !strings.HasPrefix(c.Name, "step-") }) ||
		slices.ContainsFunc(p.Spec.InitContainers, func(c containerOutline) bool { return c.RestartPolicy != "" })
}

// readyPatch marks a new pod without sidecars as ready, which saves the controller a write. If a
// later webhook injects a sidecar, the API server calls this one again, and the patch removes the
// mark. That second call can fail or come too early, so crds.PolicySidecars checks the final pod.
func readyPatch(req admissionRequest, policyInstalled func() bool) []patchOperation {
	var pod podOutline
	if req.kind.Kind != "Pod" || req.isUpdate || json.Unmarshal(req.object, &pod) != nil || pod.Metadata.Annotations == nil {
		return nil // not a new pod that the controller built
	}
	path := func(annotation string) string { return "/metadata/annotations/" + escapePointer(annotation) }
	_, ready := pod.Metadata.Annotations[crds.AnnotationReady]
	noSidecars, decided := pod.Metadata.Annotations[crds.AnnotationNoSidecars]
	switch {
	case !ready && !decided && !pod.hasSidecar() && policyInstalled():
		return []patchOperation{{"add", path(crds.AnnotationReady), crds.ReadyValue}, {"add", path(crds.AnnotationNoSidecars), "true"}}
	case ready && noSidecars == "true" && pod.hasSidecar():
		return []patchOperation{{"remove", path(crds.AnnotationReady), nil}, {"remove", path(crds.AnnotationNoSidecars), nil}}
	default:
		return nil
	}
}
