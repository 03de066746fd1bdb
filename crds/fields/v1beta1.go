package fields

import (
	"maps"
	"reflect"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// toV1Beta1 turns a v1 type's members into v1beta1's. It mirrors package conversion's rules.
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
		members["resources"] = member{removedMessage: "PipelineResources were removed: use workspaces and params"}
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
		maps.Copy(members, structInfoFor(members["taskRunTemplate"].goType, true).members)
		delete(members, "taskRunTemplate")
		members["timeout"] = member{goType: reflect.TypeFor[metav1.Duration]()}
	case "PipelineTaskRunSpec":
		rename("serviceAccountName", "taskServiceAccountName")
		rename("podTemplate", "taskPodTemplate")
		rename("stepSpecs", "stepOverrides")
		rename("sidecarSpecs", "sidecarOverrides")
	case "TaskRef", "PipelineRef":
		members["bundle"] = member{removedMessage: "bundle was removed: use resolver: bundles with the params bundle, name and kind"}
	case "ResolverRef":
		members["resource"] = members["params"]
	}
}

// checkRemoved rejects a removed v1beta1 field, unless it is empty or predates the update.
func (c *checker) checkRemoved(value any, m member, fldPath *field.Path) {
	if list, isList := value.([]any); value == "" || isList && len(list) == 0 {
		return
	}
	if c.Removed == nil {
		c.Removed = map[string]bool{}
	}
	c.Removed[fldPath.String()] = true
	if !c.ExistingRemoved[fldPath.String()] {
		c.addError(&c.Rejected, field.Forbidden(fldPath, m.removedMessage))
	}
}
