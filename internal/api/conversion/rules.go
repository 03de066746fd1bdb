package conversion

import "millrace/crds"

// A converter rewrites fields between versions. One set of rules serves both directions.
type converter struct{ toV1 bool }

func (conv converter) renameField(m map[string]any, v1beta1Name, v1Name string) {
	from, to := v1beta1Name, v1Name
	if !conv.toV1 {
		from, to = v1Name, v1beta1Name
	}
	if value, ok := m[from]; ok {
		m[to] = value
		delete(m, from)
	}
}

// dropV1Beta1Fields removes the fields that v1 lacks.
func (conv converter) dropV1Beta1Fields(m map[string]any, names ...string) {
	if conv.toV1 {
		for _, name := range names {
			delete(m, name)
		}
	}
}

func (conv converter) convertObject(object map[string]any) {
	switch object["kind"] {
	case crds.KindTask:
		visitObject(object, "spec", conv.convertTaskSpec)
	case crds.KindTaskRun:
		visitObject(object, "spec", conv.convertTaskRunSpec)
		visitObject(object, "status", conv.convertTaskRunStatus)
	case crds.KindPipeline:
		visitObject(object, "spec", conv.convertPipelineSpec)
	case crds.KindPipelineRun:
		visitObject(object, "spec", conv.convertPipelineRunSpec)
		visitObject(object, "status", conv.convertPipelineRunStatus)
	}
}

func (conv converter) convertTaskSpec(spec map[string]any) {
	conv.dropV1Beta1Fields(spec, "resources") // PipelineResources do not exist in v1
	visitList(spec, "steps", conv.convertStep)
	visitObject(spec, "stepTemplate", conv.convertStepTemplate)
	visitList(spec, "sidecars", conv.convertComputeResources)
}

// convertStep converts a step. For v1, it drops the container fields that only v1beta1 steps have.
func (conv converter) convertStep(step map[string]any) {
	conv.convertComputeResources(step)
	visitObject(step, "ref", conv.convertResolverRef)
	conv.dropV1Beta1Fields(step, "ports", "livenessProbe", "readinessProbe", "startupProbe", "lifecycle",
		"terminationMessagePath", "terminationMessagePolicy", "stdin", "stdinOnce", "tty")
}

func (conv converter) convertStepTemplate(template map[string]any) {
	conv.convertStep(template)
	conv.dropV1Beta1Fields(template, "name")
}

func (conv converter) convertComputeResources(container map[string]any) {
	conv.renameField(container, "resources", "computeResources")
}

func (conv converter) convertTaskRunSpec(spec map[string]any) {
	conv.dropV1Beta1Fields(spec, "resources")
	visitObject(spec, "debug", func(debug map[string]any) { conv.dropV1Beta1Fields(debug, "breakpoint") })
	visitObject(spec, "taskRef", conv.convertTaskRef)
	visitObject(spec, "taskSpec", conv.convertTaskSpec)
	conv.convertStepAndSidecarOverrides(spec)
}

func (conv converter) convertStepAndSidecarOverrides(m map[string]any) {
	for beta, v1 := range map[string]string{"stepOverrides": "stepSpecs", "sidecarOverrides": "sidecarSpecs"} {
		visitList(m, beta, conv.convertComputeResources)
		visitList(m, v1, conv.convertComputeResources)
		conv.renameField(m, beta, v1)
	}
}

func (conv converter) convertTaskRunStatus(status map[string]any) {
	conv.dropV1Beta1Fields(status, "cloudEvents", "resourcesResult")
	conv.renameField(status, "taskResults", "results")
	visitObject(status, "taskSpec", conv.convertTaskSpec)
	visitObject(status, "provenance", conv.convertProvenance)
	visitList(status, "retriesStatus", conv.convertTaskRunStatus)
	visitList(status, "steps", func(step map[string]any) { visitObject(step, "provenance", conv.convertProvenance) })
}

// convertProvenance drops configSource, the v1beta1 name of refSource.
func (conv converter) convertProvenance(provenance map[string]any) {
	conv.dropV1Beta1Fields(provenance, "configSource")
}

func (conv converter) convertPipelineSpec(spec map[string]any) {
	conv.dropV1Beta1Fields(spec, "resources")
	visitList(spec, "tasks", conv.convertPipelineTask)
	visitList(spec, "finally", conv.convertPipelineTask)
}

func (conv converter) convertPipelineTask(task map[string]any) {
	conv.dropV1Beta1Fields(task, "resources", "conditions")
	visitObject(task, "taskRef", conv.convertTaskRef)
	visitObject(task, "taskSpec", conv.convertTaskSpec)
	visitObject(task, "pipelineRef", conv.convertPipelineRef)
	visitObject(task, "pipelineSpec", conv.convertPipelineSpec)
}

func (conv converter) convertPipelineRunSpec(spec map[string]any) {
	conv.dropV1Beta1Fields(spec, "resources", "serviceAccountNames")
	visitObject(spec, "pipelineRef", conv.convertPipelineRef)
	visitObject(spec, "pipelineSpec", conv.convertPipelineSpec)
	visitList(spec, "taskRunSpecs", conv.convertPipelineTaskRunSpec)
	conv.convertTaskRunTemplate(spec)
	conv.convertTimeout(spec)
}

func (conv converter) convertPipelineTaskRunSpec(spec map[string]any) {
	conv.renameField(spec, "taskServiceAccountName", "serviceAccountName")
	conv.renameField(spec, "taskPodTemplate", "podTemplate")
	conv.convertStepAndSidecarOverrides(spec)
}

// convertTaskRunTemplate moves serviceAccountName and podTemplate between spec (v1beta1) and
// spec.taskRunTemplate (v1). It never creates an empty template.
func (conv converter) convertTaskRunTemplate(spec map[string]any) {
	template, ok := spec["taskRunTemplate"].(map[string]any)
	if !ok {
		template = map[string]any{}
	}
	from, to := spec, template
	if !conv.toV1 {
		from, to = template, spec
	}
	moved := false
	for _, name := range []string{"serviceAccountName", "podTemplate"} {
		if value, ok := from[name]; ok {
			to[name], moved = value, true
			delete(from, name)
		}
	}
	switch {
	case !moved:
	case len(template) == 0:
		delete(spec, "taskRunTemplate")
	default:
		spec["taskRunTemplate"] = template
	}
}

// convertTimeout moves timeout to timeouts.pipeline in v1. v1beta1 accepts both fields.
func (conv converter) convertTimeout(spec map[string]any) {
	if timeout, ok := spec["timeout"]; ok && conv.toV1 {
		if timeout != nil {
			spec["timeouts"] = map[string]any{"pipeline": timeout}
		}
		delete(spec, "timeout")
	}
}

func (conv converter) convertPipelineRunStatus(status map[string]any) {
	conv.dropV1Beta1Fields(status, "taskRuns", "runs")
	conv.renameField(status, "pipelineResults", "results")
	visitObject(status, "pipelineSpec", conv.convertPipelineSpec)
	visitObject(status, "provenance", conv.convertProvenance)
}

func (conv converter) convertTaskRef(ref map[string]any) { conv.convertReference(ref, crds.KindTask) }
func (conv converter) convertPipelineRef(ref map[string]any) {
	conv.convertReference(ref, crds.KindPipeline)
}

func (conv converter) convertReference(ref map[string]any, kind string) {
	conv.convertResolverRef(ref)
	bundle, ok := ref["bundle"].(string)
	if !ok || !conv.toV1 {
		return
	}
	delete(ref, "bundle")
	if bundle == "" {
		return
	}
	name, _ := ref["name"].(string)
	delete(ref, "name")
	ref["resolver"] = "bundles"
	ref["params"] = []any{newParam("bundle", bundle), newParam("name", name), newParam("kind", kind)}
}

func newParam(name, value string) map[string]any { return map[string]any{"name": name, "value": value} }

// convertResolverRef renames the field "resource" to "params" in v1. v1beta1 accepts both names.
func (conv converter) convertResolverRef(ref map[string]any) {
	if _, ok := ref["resource"]; ok && conv.toV1 {
		conv.renameField(ref, "resource", "params")
	}
}
