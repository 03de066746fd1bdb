package fields

import (
	"maps"
	"reflect"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// toV1Beta1 turns the members of a v1 type into those of v1beta1, which has no Go types.
// It mirrors the rules of package conversion.
func toV1Beta1(typeName string, members map[string]member) {
	rename := func(v1, beta string) {
		members[beta] = members[v1]
		delete(members, v1)
	}
	add := func(names ...string) { // their values are not checked
		for _, name := range names {
			members[name] = member{goType: reflect.TypeFor[any]()}
		}
	}
	switch typeName {
	case "TaskSpec", "PipelineSpec", "PipelineTask":
		add("resources")
	case "Step", "StepTemplate":
		rename("computeResources", "resources")
		add("ports", "livenessProbe", "readinessProbe", "startupProbe", "lifecycle",
			"terminationMessagePath", "terminationMessagePolicy", "stdin", "stdinOnce", "tty")
		if typeName == "StepTemplate" {
			add("name")
		}
	case "Sidecar", "TaskRunStepSpec", "TaskRunSidecarSpec":
		rename("computeResources", "resources")
	case "TaskRunSpec":
		add("resources")
		rename("stepSpecs", "stepOverrides")
		rename("sidecarSpecs", "sidecarOverrides")
	case "TaskRunDebug":
		add("breakpoint")
	case "PipelineRunSpec":
		add("resources")
		maps.Copy(members, shapeOf(members["taskRunTemplate"].goType, true).members)
		delete(members, "taskRunTemplate")
		members["timeout"] = member{goType: reflect.TypeFor[metav1.Duration]()}
	case "PipelineTaskRunSpec":
		rename("serviceAccountName", "taskServiceAccountName")
		rename("podTemplate", "taskPodTemplate")
		rename("stepSpecs", "stepOverrides")
		rename("sidecarSpecs", "sidecarOverrides")
	case "TaskRef", "PipelineRef":
		add("bundle")
	case "ResolverRef":
		members["resource"] = members["params"]
	}
}
