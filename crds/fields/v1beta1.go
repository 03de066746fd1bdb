package fields

import (
	"maps"
	"reflect"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
)

// adjustFieldsForV1Beta1 changes the field list of a v1 type into that of its v1beta1 form. It
// mirrors the rules in package conversion.
func adjustFieldsForV1Beta1(typeName string, members map[string]jsonField) {
	rename := func(v1, beta string) {
		members[beta] = members[v1]
		delete(members, v1)
	}
	add := func(names ...string) { // adds fields that accept any value
		for _, name := range names {
			members[name] = jsonField{goType: reflect.TypeFor[any]()}
		}
	}
	removeResources := func() {
		members["resources"] = jsonField{removedMessage: "PipelineResources were removed: use workspaces and params"}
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
		maps.Copy(members, structInfoFor(members["taskRunTemplate"].goType, true).jsonFields)
		delete(members, "taskRunTemplate")
		members["timeout"] = jsonField{goType: reflect.TypeFor[metav1.Duration]()}
	case "PipelineTaskRunSpec":
		rename("serviceAccountName", "taskServiceAccountName")
		rename("podTemplate", "taskPodTemplate")
		rename("stepSpecs", "stepOverrides")
		rename("sidecarSpecs", "sidecarOverrides")
	case "TaskRef", "PipelineRef":
		members["bundle"] = jsonField{removedMessage: "bundle was removed: use resolver: bundles with the params bundle, name and kind"}
	case "ResolverRef":
		members["resource"] = members["params"]
	}
}

// checkRemovedField rejects a removed v1beta1 field, unless it is empty or the old object had it too.
func (c *fieldChecker) checkRemovedField(value any, m jsonField, fldPath *field.Path) {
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
