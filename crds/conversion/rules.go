package conversion

import "millrace/crds"

// A converter rewrites fields between versions. One set of rules serves both directions.
type converter struct{ toV1 bool }

func (conv converter) rename(m map[string]any, beta, v1 string) {
	from, to := beta, v1
	if !conv.toV1 {
		from, to = v1, beta
	}
	if value, ok := m[from]; ok {
		m[to] = value
		delete(m, from)
	}
}

// dropBetaFields removes the fields that v1 lacks.
func (conv converter) dropBetaFields(m map[string]any, beta ...string) {
	if conv.toV1 {
		for _, name := range beta {
			delete(m, name)
		}
	}
}

func (conv converter) object(object map[string]any) {
	switch object["kind"] {
	case crds.KindTask:
		visitObject(object, "spec", conv.taskSpec)
	case crds.KindTaskRun:
		visitObject(object, "spec", conv.taskRunSpec)
		visitObject(object, "status", conv.taskRunStatus)
	case crds.KindPipeline:
		visitObject(object, "spec", conv.pipelineSpec)
	case crds.KindPipelineRun:
		visitObject(object, "spec", conv.pipelineRunSpec)
		visitObject(object, "status", conv.pipelineRunStatus)
	}
}

func (conv converter) taskSpec(spec map[string]any) {
	conv.dropBetaFields(spec, "resources") // PipelineResources
	visitList(spec, "steps", conv.step)
	visitObject(spec, "stepTemplate", conv.stepTemplate)
	visitList(spec, "sidecars", conv.computeResources)
}

// step drops the container fields that v1beta1 steps have and v1 steps lack.
func (conv converter) step(step map[string]any) {
	conv.computeResources(step)
	visitObject(step, "ref", conv.resolverRef)
	conv.dropBetaFields(step, "ports", "livenessProbe", "readinessProbe", "startupProbe", "lifecycle",
		"terminationMessagePath", "terminationMessagePolicy", "stdin", "stdinOnce", "tty")
}

func (conv converter) stepTemplate(template map[string]any) {
	conv.step(template)
	conv.dropBetaFields(template, "name")
}

func (conv converter) computeResources(container map[string]any) {
	conv.rename(container, "resources", "computeResources")
}

func (conv converter) taskRunSpec(spec map[string]any) {
	conv.dropBetaFields(spec, "resources")
	visitObject(spec, "debug", func(debug map[string]any) { conv.dropBetaFields(debug, "breakpoint") })
	visitObject(spec, "taskRef", conv.taskRef)
	visitObject(spec, "taskSpec", conv.taskSpec)
	conv.overrides(spec)
}

func (conv converter) overrides(m map[string]any) {
	for beta, v1 := range map[string]string{"stepOverrides": "stepSpecs", "sidecarOverrides": "sidecarSpecs"} {
		visitList(m, beta, conv.computeResources)
		if !conv.toV1 {
			visitList(m, v1, conv.computeResources)
		}
		conv.rename(m, beta, v1)
	}
}

func (conv converter) taskRunStatus(status map[string]any) {
	conv.dropBetaFields(status, "cloudEvents", "resourcesResult")
	conv.rename(status, "taskResults", "results")
	visitObject(status, "taskSpec", conv.taskSpec)
	visitObject(status, "provenance", conv.provenance)
	visitList(status, "retriesStatus", conv.taskRunStatus)
	visitList(status, "steps", func(step map[string]any) { visitObject(step, "provenance", conv.provenance) })
}

// provenance drops configSource, the former name of refSource.
func (conv converter) provenance(provenance map[string]any) {
	conv.dropBetaFields(provenance, "configSource")
}

func (conv converter) pipelineSpec(spec map[string]any) {
	conv.dropBetaFields(spec, "resources")
	visitList(spec, "tasks", conv.pipelineTask)
	visitList(spec, "finally", conv.pipelineTask)
}

func (conv converter) pipelineTask(task map[string]any) {
	conv.dropBetaFields(task, "resources", "conditions")
	visitObject(task, "taskRef", conv.taskRef)
	visitObject(task, "taskSpec", conv.taskSpec)
	visitObject(task, "pipelineRef", conv.pipelineRef)
	visitObject(task, "pipelineSpec", conv.pipelineSpec)
}

func (conv converter) pipelineRunSpec(spec map[string]any) {
	conv.dropBetaFields(spec, "resources", "serviceAccountNames")
	visitObject(spec, "pipelineRef", conv.pipelineRef)
	visitObject(spec, "pipelineSpec", conv.pipelineSpec)
	visitList(spec, "taskRunSpecs", conv.pipelineTaskRunSpec)
	conv.taskRunTemplate(spec)
	conv.timeout(spec)
}

func (conv converter) pipelineTaskRunSpec(spec map[string]any) {
	conv.rename(spec, "taskServiceAccountName", "serviceAccountName")
	conv.rename(spec, "taskPodTemplate", "podTemplate")
	conv.overrides(spec)
}

// taskRunTemplate moves fields into or out of taskRunTemplate without creating an empty one.
func (conv converter) taskRunTemplate(spec map[string]any) {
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

// timeout moves timeout to timeouts.pipeline. No reverse rule is needed, as v1beta1 has both.
func (conv converter) timeout(spec map[string]any) {
	if timeout, ok := spec["timeout"]; ok && conv.toV1 {
		if timeout != nil {
			spec["timeouts"] = map[string]any{"pipeline": timeout}
		}
		delete(spec, "timeout")
	}
}

func (conv converter) pipelineRunStatus(status map[string]any) {
	conv.dropBetaFields(status, "taskRuns", "runs")
	conv.rename(status, "pipelineResults", "results")
	visitObject(status, "pipelineSpec", conv.pipelineSpec)
	visitObject(status, "provenance", conv.provenance)
}

func (conv converter) taskRef(ref map[string]any)     { conv.reference(ref, crds.KindTask) }
func (conv converter) pipelineRef(ref map[string]any) { conv.reference(ref, crds.KindPipeline) }

func (conv converter) reference(ref map[string]any, kind string) {
	conv.resolverRef(ref)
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

// resolverRef renames resource to params. No reverse rule is needed, as v1beta1 has both.
func (conv converter) resolverRef(ref map[string]any) {
	if _, ok := ref["resource"]; ok && conv.toV1 {
		conv.rename(ref, "resource", "params")
	}
}
