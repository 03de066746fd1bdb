package differential

import (
	"fmt"
	"maps"
	"strings"
)

// word names the ConfigMap, the Secret and their keys. It is also valid as a path or a label, so most fields can take it.
const word = "live"

// printAll prints what a step sees. The Secret's value is altered, so that masking leaves the log unchanged.
// MILLRACE_MASK is left out, because masking is meant to set it.
const printAll = `{ printf '<%s>' "$0" "$@"; echo; env | grep -v ^MILLRACE_MASK=; grep live /etc/hosts /etc/resolv.conf
find /m /workspace ! -path '*/..*' -exec stat -c '%n %F' {} +; find -L /m /workspace ! -path '*/..*' -type f -exec grep -H . {} +
} 2>/dev/null | sort | sed s/hidden/shown/g
`

// A fieldRun generates a PipelineRun of two tasks. The task "pick" writes results, and the task "use" has variables in random fields.
type fieldRun struct {
	*generator

	embedded bool
	values   int // the number of values so far, which gives each its own names

	run, pipeline, podTemplate object
	pick                       object // the spec of the first task
	pickScript                 string
	use, spec, template, step  object // the second pipeline task, and its spec, stepTemplate and last step
	variables                  object // the step or the stepTemplate, whichever defines the variables of kubeletText
	script                     string
}

func (g *generator) fieldRun(c chooser) {
	r := &fieldRun{
		generator: g, embedded: !c.chance("ref", 25), script: printAll, pickScript: awaitPrestart,
		run: object{}, pipeline: object{}, podTemplate: object{}, pick: object{}, spec: object{}, template: object{"image": image},
		use: object{"name": "use", "runAfter": []any{"pick"}}, step: object{"name": "print"},
	}
	if r.variables = r.step; c.chance("templateEnv", 30) {
		r.variables = r.template
	}
	first := object{"name": "pick", "taskSpec": r.pick}
	if g.claims {
		r.bind(object{"name": "files", "volumeClaimTemplate": object{"spec": claimSpec()}}, object{"subPath": r.text(c.at("files"), word)}, nil)
		first.add("workspaces", object{"name": "files"})
		r.pickScript += "cd $(workspaces.files.path); mkdir live; echo picked >live/file\n"
	}
	for _, f := range r.fields() {
		if c.chance(f.name, f.percent) {
			f.set(c.at(f.name))
		}
	}
	if r.step["command"] == nil {
		r.step["script"] = r.script
	}
	r.pick.add("steps", object{"name": "write", "image": image, "script": r.pickScript})
	r.spec["stepTemplate"] = r.template
	r.spec.add("steps", r.step)
	(&task{generator: g, name: "use", spec: r.spec}).addTo(r.use, r.embedded)
	r.pipeline.add("tasks", first)
	if c.chance("finally", 15) {
		delete(r.use, "runAfter")
		r.pipeline.add("finally", r.use)
	} else {
		r.pipeline.add("tasks", r.use)
	}
	r.run["pipelineSpec"] = r.pipeline
	r.run.add("taskRunSpecs", object{"pipelineTaskName": "use", "podTemplate": r.podTemplate})
	g.createCore("ConfigMap", word, object{"data": object{word: "settings"}})
	g.createCore("Secret", word, object{"stringData": object{word: "hidden-token"}})
	g.create("PipelineRun", "r", r.run)
}

func (r *fieldRun) newName() string {
	r.values++
	return fmt.Sprint("v", r.values)
}

// text returns a string for a field of the pipeline task that expands to value: the value itself, a pipeline param or a result.
func (r *fieldRun) text(c chooser, value string) string {
	name := r.newName()
	declared, selector := object{"name": name}, ""
	switch pick(c, "source", "literal", "param", "result", "element", "key") {
	case "literal":
		return value
	case "param":
		r.pipeline.add("params", declared)
		r.run.add("params", object{"name": name, "value": value})
		return "$(params." + name + ")"
	case "element":
		declared["type"], selector, value = "array", "[1]", fmt.Sprintf(`["other",%q]`, value)
	case "key":
		declared["properties"] = object{"k": object{"type": "string"}}
		declared["type"], selector, value = "object", ".k", fmt.Sprintf(`{"k":%q}`, value)
	}
	r.pick.add("results", declared)
	r.pickScript += fmt.Sprintf("printf %%s '%s' >$(results.%s.path)\n", value, name)
	return "$(tasks.pick.results." + name + selector + ")"
}

// param returns a reference to a new param of the task that has the given value.
func (r *fieldRun) param(c chooser, value string) string {
	name := r.newName()
	r.spec.add("params", object{"name": name})
	r.use.add("params", object{"name": name, "value": r.text(c, value)})
	return "$(params." + name + ")"
}

// kubeletText is like param, for a field that the kubelet expands. The value may pass through a chain of environment variables.
func (r *fieldRun) kubeletText(c chooser, value string) string {
	if !c.chance("variable", 55) {
		if r.embedded && c.chance("direct", 25) {
			return r.text(c, value)
		}
		return r.param(c, value)
	}
	name := strings.ToUpper(r.newName())
	variable := object{"name": name, "value": r.kubeletText(c.at("variable"), value)}
	r.variables.add("env", variable)
	return "$(" + name + ")"
}

// mount adds a volume to the task, and mounts it below /m unless the mount has a path.
func (r *fieldRun) mount(source, mount object) {
	name := r.newName()
	r.spec.add("volumes", merged(object{"name": name}, source))
	r.step.add("volumeMounts", merged(object{"name": name, "mountPath": "/m/" + name}, mount))
}

// bind adds a workspace, with the given fields in the run, the pipeline task and the Task.
func (r *fieldRun) bind(inRun, inPipeline, inTask object) {
	name := object{"name": inRun["name"]}
	r.run.add("workspaces", inRun)
	r.pipeline.add("workspaces", name)
	r.use.add("workspaces", merged(name, inPipeline))
	r.spec.add("workspaces", merged(name, inTask))
}

func merged(base, overrides object) object {
	all := maps.Clone(base)
	maps.Copy(all, overrides)
	return all
}
