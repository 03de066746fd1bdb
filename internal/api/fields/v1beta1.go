package fields

import (
	"maps"
	"reflect"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/internal/api/fields/finding"
)

// adjustFieldsForV1Beta1 adds the v1beta1 fields to the field list of a v1 type. It mirrors the
// rules in package conversion. The v1 fields remain, because conversion passes them through.
func adjustFieldsForV1Beta1(typeName string, members map[string]jsonField) {
	markV1Only := func(v1, instead string) {
		m := members[v1]
		m.portableForm = "Tekton has this field only in v1: use " + instead + ", or change apiVersion to tekton.dev/v1"
		members[v1] = m
	}
	alias := func(v1, beta string) {
		members[beta] = members[v1]
		markV1Only(v1, beta)
	}
	add := func(portableForm string, names ...string) { // adds fields that accept any value
		for _, name := range names {
			members[name] = jsonField{goType: reflect.TypeFor[any](), portableForm: portableForm}
		}
	}
	if m, ok := members["artifacts"]; ok && !slices.Contains([]string{"StepActionSpec", "TaskRunStatus", "PipelineRunStatus"}, typeName) {
		m.portableForm = "Tekton has this field only in v1: change apiVersion to tekton.dev/v1"
		members["artifacts"] = m
	}
	const noResources = "Tekton rejects PipelineResources: use workspaces and params"
	switch typeName {
	case "TaskSpec", "PipelineSpec":
		add(noResources, "resources")
	case "PipelineTask":
		members["resources"] = jsonField{goType: reflect.TypeFor[any](), portableForm: noResources, isTaskResources: true}
	case "Step", "StepTemplate":
		alias("computeResources", "resources")
		add("", "ports", "livenessProbe", "readinessProbe", "startupProbe", "lifecycle",
			"terminationMessagePath", "terminationMessagePolicy", "stdin", "stdinOnce", "tty")
		if typeName == "StepTemplate" {
			add("", "name")
		}
	case "Sidecar", "TaskRunStepSpec", "TaskRunSidecarSpec":
		alias("computeResources", "resources")
	case "TaskRunSpec":
		add(noResources, "resources")
		alias("stepSpecs", "stepOverrides")
		alias("sidecarSpecs", "sidecarOverrides")
	case "TaskRunDebug":
		add("Tekton has removed this field: use breakpoints", "breakpoint")
	case "PipelineRunSpec":
		add(noResources, "resources")
		maps.Copy(members, structInfoFor(members["taskRunTemplate"].goType, true).jsonFields)
		markV1Only("taskRunTemplate", "spec.serviceAccountName and spec.podTemplate")
		members["timeout"] = jsonField{goType: reflect.TypeFor[metav1.Duration]()}
	case "PipelineTaskRunSpec":
		alias("serviceAccountName", "taskServiceAccountName")
		alias("podTemplate", "taskPodTemplate")
		alias("stepSpecs", "stepOverrides")
		alias("sidecarSpecs", "sidecarOverrides")
	case "TaskRef", "PipelineRef":
		members["bundle"] = jsonField{
			goType: reflect.TypeFor[string](), portableForm: "Tekton rejects bundle: use resolver: bundles with the params bundle, name and kind",
		}
	case "ResolverRef":
		members["resource"] = jsonField{goType: members["params"].goType, portableForm: "Tekton has renamed this field: use params"}
	}
}

// rejectResourceOrdering rejects "from" in a pipeline task's PipelineResources. The field no longer orders tasks, so the task would
// start too early. An update may keep a "from" that the old object already had.
func (c *fieldChecker) rejectResourceOrdering(value any, fldPath *field.Path) {
	resources, _ := value.(map[string]any)
	inputs, _ := resources["inputs"].([]any)
	for i, item := range inputs {
		if input, _ := item.(map[string]any); isEmpty(input["from"]) {
			continue
		}
		from := fldPath.Child("inputs").Index(i).Child("from")
		if c.Removed == nil {
			c.Removed = map[string]bool{}
		}
		if c.Removed[from.String()] = true; !c.ExistingRemoved[from.String()] {
			c.reject(finding.Other,
				field.Forbidden(from, "PipelineResources were removed, so the 'from' field no longer sets the order of tasks: use runAfter and a workspace"))
		}
	}
}

// isEmpty reports whether a JSON value is null, "" or [].
func isEmpty(value any) bool {
	if list, isList := value.([]any); isList {
		return len(list) == 0
	}
	return value == nil || value == ""
}
