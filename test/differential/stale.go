package differential

import (
	"millrace/internal/base/collect"
)

// A stale reference names a param, key, index or workspace that does not exist. This file adds tasks and steps that have one.
// Tekton and Millrace differ if a pipeline task's when expression has one, if a step's has one with "notin", and if a pipeline task runs and
// uses one. So a task with a stale reference is skipped or ignores it, unless both engines fail the run before it starts.

const stalePercent = 33

// staleParams returns the declarations of the params whose keys and elements the stale references select.
func staleParams() []any {
	return []any{
		object{"name": "text", "type": "string", "default": "x"},
		object{"name": "none", "type": "array", "default": []any{}},
		object{"name": "pair", "type": "object", "properties": object{"k": object{"type": "string"}}, "default": object{"k": "v"}},
	}
}

func isIn(input string, values ...any) []any {
	return []any{object{"input": input, "operator": "in", "values": values}}
}

// addStaleTask adds a task with a stale reference after all others.
func (p *pipeline) addStaleTask(c chooser) {
	p.spec.add("params", staleParams()...)
	pt, list := object{"name": "stale"}, "finally"
	references := []string{"$(params.text.key)", "$(params.text[0])"}
	if !c.chance("finally", 50) {
		pt["runAfter"], list = collect.Filter(p.tasks, func(name string) bool { return name != finallyTask }), "tasks"
	} else if p.embedded { // admission rejects these anywhere else
		references = append(references, "$(params.gone)", "$(params.pair.gone)")
	}
	value := pick(c, "reference", references...)
	if c.chance("index", 10) {
		value = "$(params.none[0])" // fails the run before it starts
	}
	if c.chance("matrix", 20) {
		pt["matrix"] = object{"params": []any{object{"name": "stale", "value": []any{value, "x"}}}}
	} else {
		pt.add("params", object{"name": "stale", "value": value})
	}
	step := object{"name": "s1", "image": image, "script": printEnvironment}
	t := &task{generator: p.generator, name: "stale", spec: object{"params": []any{object{"name": "stale", "type": "string"}}, "steps": []any{step}}}
	if c.chance("skipped", 55) {
		pt["when"] = isIn("$(params.text)", "never")
		step.add("args", "$(params.stale)")
		if p.embedded && c.chance("workspace", 40) { // admission rejects this in a Pipeline
			pt.add("workspaces", object{"name": "gone"})
			t.spec.add("workspaces", object{"name": "gone"})
		}
	} else if c.chance("step", 50) {
		t.addStaleStep(c.at("step"), false)
	}
	t.addTo(pt, !c.chance("ref", 50))
	p.spec.add(list, pt)
}

// addStaleStep adds a step with a stale reference after all others.
func (t *task) addStaleStep(c chooser, standalone bool) {
	t.spec.add("params", staleParams()...)
	step := object{"name": "stale", "image": image, "script": printEnvironment}
	value := pick(c, "reference", "$(params.none[0])", "$(params.none[1])", "$(params.text.key)", "$(params.text[0])")
	switch pick(c, "place", "input", "values", "skipped", "action") {
	case "input":
		step["when"] = isIn(value, "x")
	case "values":
		step["when"] = isIn("$(params.text)", value, pick(c, "other", "x", "never"))
	case "skipped":
		references := []string{"$(params.text.key)", "$(params.text[0])"}
		if standalone { // a pipeline would try to bind the workspace
			references = append(references, "$(workspaces.gone.path)")
		}
		if standalone && !t.retries {
			references = append(references, "$(params.none[0])") // fails the run before it starts
		}
		step["when"] = isIn("$(params.text)", "never")
		step.add("args", pick(c, "argument", references...))
	default:
		t.createStepAction(c, t.name+"-stale", object{"params": []any{object{"name": "stale"}}, "image": image, "script": printEnvironment})
		step = object{"name": "stale", "ref": object{"name": t.name + "-stale"}, "params": []any{object{"name": "stale", "value": value}}}
	}
	t.spec.add("steps", step)
}
