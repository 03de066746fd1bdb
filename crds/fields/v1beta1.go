package fields

import (
	"maps"
	"reflect"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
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
	removeResources := func() {
		members["resources"] = member{removed: "PipelineResources were removed: use workspaces and params"}
	}
	switch typeName {
	case "TaskSpec", "PipelineSpec", "PipelineTask":
		removeResources()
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
		removeResources()
		rename("stepSpecs", "stepOverrides")
		rename("sidecarSpecs", "sidecarOverrides")
	case "PipelineRunSpec":
		removeResources()
		maps.Copy(members, shapeOf(members["taskRunTemplate"].goType, true).members)
		delete(members, "taskRunTemplate")
		members["timeout"] = member{goType: reflect.TypeFor[metav1.Duration]()}
	case "PipelineTaskRunSpec":
		rename("serviceAccountName", "taskServiceAccountName")
		rename("podTemplate", "taskPodTemplate")
		rename("stepSpecs", "stepOverrides")
		rename("sidecarSpecs", "sidecarOverrides")
	case "TaskRef", "PipelineRef":
		members["bundle"] = member{removed: "bundle was removed: use resolver: bundles with the params bundle, name and kind"}
	case "ResolverRef":
		members["resource"] = members["params"]
	}
}

// removed rejects a v1beta1 field that Tekton rejects, unless it predates an update. Like
// Tekton, it accepts an empty string or list.
func (c *checker) removed(value any, m member, at *field.Path) {
	if list, isList := value.([]any); value == "" || isList && len(list) == 0 {
		return
	}
	if c.Removed == nil {
		c.Removed = map[string]bool{}
	}
	c.Removed[at.String()] = true
	if !c.ExistingRemoved[at.String()] {
		c.add(&c.Rejected, field.Forbidden(at, m.removed))
	}
}
