package differential

import (
	"fmt"
	"slices"
	"strings"
)

const finallyTask = "report"

// A pipeline generates the spec of a Pipeline.
type pipeline struct {
	*generator

	name     string
	embedded bool
	nested   bool // this Pipeline runs as a task of a parent Pipeline
	mayFail  bool // a task may fail, so the tasks run in sequence to keep the outcome deterministic

	hasWorkspace        bool
	workspaceNeedsParam bool // only a task with the param "cfg" can use the workspace

	spec      object
	runParams scope // the Pipeline's params, which embedded tasks inherit
	scope     scope // the variables that the next task can use: pipeline params and the results of earlier tasks
	results   scope // the task results that the Pipeline's own results can refer to
	tasks     []string
	statuses  []string // task status references, which only finally tasks can use
	artifacts []string // artifact references, which only tasks with an inline taskSpec can use
	runSpecs  []any    // the run's taskRunSpecs

	mayLackResults bool // an earlier task may fail or be skipped
}

func (g *generator) pipelineRun(c chooser) {
	run, template := object{}, object{}
	p := &pipeline{generator: g, name: "p", embedded: g.embeds(c, 35), mayFail: c.chance("mayFail", 15)}
	params := g.params(c, forAll(literalScope()), p.embedded)
	run.add("params", params.passed...)
	if p.hasWorkspace = c.chance("workspace", 45) || g.claims; p.hasWorkspace {
		var binding object
		binding, p.workspaceNeedsParam = g.workspaceBinding(c, true)
		run.add("workspaces", binding)
	}
	if g.addPodTemplate(c, template, 25); len(template) > 0 {
		run["taskRunTemplate"] = template
	}
	p.generate(c, params)
	if c.chance("stale", stalePercent) {
		p.addStaleTask(c.at("stale"))
	}
	p.addTo(run)
	run.add("taskRunSpecs", p.runSpecs...)
	g.create("PipelineRun", "r", run)
}

func (p *pipeline) addTo(caller object) {
	if p.embedded {
		caller["pipelineSpec"] = p.spec
		return
	}
	p.create("Pipeline", p.name, p.spec)
	caller["pipelineRef"] = object{"name": p.name}
}

func (p *pipeline) generate(c chooser, params params) {
	p.spec = object{}
	p.spec.add("params", params.declared...)
	if p.hasWorkspace {
		p.spec.add("workspaces", object{"name": "w"})
	}
	p.runParams = literalScope().with(params.variables...)
	// Tekton and Millrace differ if a pipeline task gets literal text that looks like a variable, such as "$(A)". Exclude such text.
	p.scope = p.runParams.withoutText("$(").withStrings(pick(c, "context", "context.pipelineRun.name", "context.pipeline.name"))
	names := []string{"fetch", "build", "test"}
	if p.nested {
		names = names[2:]
	}
	for _, name := range c.atLeastOne(60, names...) {
		p.spec.add("tasks", p.task(c.at(name), name, false))
	}
	if p.nested {
		return // Do not generate results of a nested Pipeline: Tekton and Millrace differ there.
	}
	for _, name := range c.at("results").some(40, "a", "list", "obj") {
		from := p.results
		if typeOf(name) == stringType {
			from = from.strings()
		}
		if v, ok := from.variableOfType(c.at("results").at(name), 100, typeOf(name)); ok {
			whole := map[valueType]string{arrayType: "[*]", objectType: "[*]"}[v.kind]
			p.spec.add("results", object{"name": name, "type": v.kind, "value": "$(" + v.name + whole + ")"})
		}
	}
	if c.chance("finally", 30) {
		p.scope = p.scope.withStrings(append(p.statuses, "tasks.status")...)
		p.spec.add("finally", p.task(c.at("finally"), finallyTask, true))
	}
}

// task generates a pipeline task, and makes its results available to later tasks.
func (p *pipeline) task(c chooser, name string, finally bool) object {
	pt := object{"name": name}
	runsLast := finally || p.addOrder(c, pt)
	p.tasks = append(p.tasks, name)
	if c.chance("guarded", 20) {
		defer func() { p.mayLackResults = true }()
		pt["when"] = p.when(c, p.scope)
	}
	embedded := p.embeds(c, 40)
	// Tekton and Millrace differ on a nested Pipeline in a run that stops after a failure, so nest only if no task can fail.
	nests := p.alpha && !p.nested && !finally && !p.mayFail && c.chance("nested", 25)
	if nests && embedded {
		p.explicit = true
		defer func() { p.explicit = false }()
	}
	params := p.params(c, func(param string) scope { return p.scopeOfParam(param, embedded) }, embedded && p.embedded)
	pt.add("params", params.passed...)
	own := literalScope().with(params.variables...)
	bindsWorkspace := p.hasWorkspace && (!p.workspaceNeedsParam || own.has("params.cfg")) && c.chance("workspace", 85)
	if bindsWorkspace {
		pt.add("workspaces", object{"name": "w"})
	}
	if nests {
		child := &pipeline{generator: p.generator, name: name, embedded: embedded, nested: true,
			hasWorkspace: bindsWorkspace, workspaceNeedsParam: p.workspaceNeedsParam}
		child.generate(c.at("nested"), params)
		child.addTo(pt)
		return pt // Return early, so that no finally task reads the nested Pipeline's status: Tekton and Millrace differ there.
	}

	t := &task{generator: p.generator, name: p.name + "-" + name, scope: own, hasWorkspace: bindsWorkspace, mayFail: p.mayFail}
	t.inRun = embedded && p.embedded
	if embedded {
		t.scope = p.inheritedScope(params)
		// Tekton and Millrace differ on a reference to another task's artifacts, except in an embedded taskSpec that runs after that task.
		if runsLast {
			t.scope = t.scope.withStrings(p.artifacts...)
		}
	}
	if t.retries = c.chance("retries", 8); t.retries {
		pt["retries"] = 1
	}
	if p.mayFail && !t.retries && c.chance("continue", 50) {
		pt["onError"] = "continue"
	}
	fansOut := !p.nested && c.chance("matrix", 25)
	if fansOut {
		pt["matrix"] = p.matrix(c.at("matrix"), t, &params)
	}
	runSpec := object{"pipelineTaskName": name}
	if p.addPodTemplate(c, runSpec, 12); len(runSpec) > 1 {
		p.runSpecs = append(p.runSpecs, runSpec)
	}
	t.generate(c.at("task"), params.declared, embedded)
	t.addTo(pt, embedded)
	p.addResults(c, name, t, fansOut)
	p.mayLackResults = p.mayLackResults || p.mayFail || fansOut
	return pt
}

// addOrder sometimes makes a task wait for all earlier ones, with runAfter or by binding an artifact of each. It reports whether it did.
func (p *pipeline) addOrder(c chooser, pt object) bool {
	if len(p.tasks) == 0 || !p.mayFail && !c.chance("runAfter", 50) {
		return false
	}
	if !p.allowsArtifacts(p.embedded) || !c.chance("bindings", 75) {
		pt["runAfter"] = slices.Clone(p.tasks)
		return true
	}
	bindings := object{}
	for _, task := range p.tasks {
		bindings.add("inputs", object{"name": task, "from": "tasks." + task + ".outputs.out"})
	}
	pt["artifacts"] = bindings
	return true
}

// scopeOfParam returns the $(...) references that may appear in the value of a pipeline task's param.
func (p *pipeline) scopeOfParam(name string, embedded bool) scope {
	if !embedded || !p.runParams.has("params."+name) {
		return p.scope
	}
	// This task param has the same name as a pipeline param. Its value must not refer to a task status, or to a whole array or object
	// result: Tekton and Millrace differ there.
	return p.scope.without(func(v variable) bool {
		return strings.HasPrefix(v.name, "tasks.") && (v.kind != stringType || !strings.Contains(v.name, ".results."))
	})
}

// inheritedScope returns the params that an embedded task can refer to: its own and the Pipeline's.
func (p *pipeline) inheritedScope(own params) scope {
	s := p.runParams.with(own.variables...)
	for _, outer := range p.runParams.variables {
		if i := slices.IndexFunc(own.variables, func(v variable) bool { return v.name == outer.name }); i >= 0 {
			// Tekton and Millrace differ on $(params.list[0]) if both the task and the Pipeline have a param "list". Leave minLength at 0
			// for such a param, so that the generator never indexes it.
			s = s.with(variable{outer.name, outer.kind, value{literals: outer.literals + own.variables[i].literals}})
		}
	}
	return s
}

// matrix generates a random matrix and declares the matrix params in the task. It avoids two cases in which Tekton and Millrace differ:
// a matrix param with the same name as another param, and a matrix.include entry that adds a new value to a matrix param.
func (p *pipeline) matrix(c chooser, t *task, params *params) object {
	matrix := object{}
	params.declared = append(params.declared, object{"name": "os", "default": "none"}, object{"name": "extra", "default": "none"})
	// Do not generate a task's status as a matrix value: Tekton and Millrace differ there.
	s := p.scope.without(func(v variable) bool { return v.name == "tasks.status" || slices.Contains(p.statuses, v.name) })
	if p.mayLackResults { // Do not use a result as a matrix value if its task may be skipped: Tekton and Millrace differ there.
		s = s.without(func(v variable) bool { return strings.Contains(v.name, ".results.") })
	}
	os, extra := s.array(c.at("os")), s.withoutNUL().text(c.at("extra"))
	if os.minLength == 0 && len(p.tasks) > 1 && !strings.Contains(fmt.Sprint(os.content), ".results.") {
		os = value{content: []any{"linux"}} // Tekton and Millrace differ on an empty matrix in any task but the first.
	}
	t.scope = t.scope.with(variable{"params.os", stringType, os}, variable{"params.extra", stringType, extra})
	if !c.chance("includeOnly", 55) {
		matrix.add("params", object{"name": "os", "value": os.content})
	}
	if c.chance("include", 30) {
		matrix.add("include", object{"name": "one", "params": []any{object{"name": "extra", "value": extra.content}}})
	}
	if matrix["params"] == nil {
		for _, os := range c.at("entries").atLeastOne(60, "windows", "mac", "linux") {
			matrix.add("include", includeEntry(c.at("entries").at(os), os))
		}
	}
	return matrix
}

// includeEntry returns an entry of matrix.include. If all entries have valid and different names, the child runs get those names.
func includeEntry(c chooser, os string) object {
	entry := object{"name": os, "params": []any{object{"name": "os", "value": os}}}
	if c.chance("oddName", 25) {
		entry["name"] = pick(c, "name", "one", "10", strings.Repeat(os[:1], 60), "Not.A.Label", "")
	}
	return entry
}

func (p *pipeline) addResults(c chooser, name string, t *task, fansOut bool) {
	prefix := "tasks." + name
	p.statuses = append(p.statuses, prefix+".status", prefix+".reason")
	if t.hasArtifacts && !fansOut {
		p.artifacts = append(p.artifacts, prefix+pick(c, "artifact", ".outputs.out", ".inputs.in", ".outputs"))
	}
	for _, v := range t.results {
		v.name = prefix + ".results." + v.name
		switch {
		case !fansOut:
			p.scope, p.results = p.scope.with(v), p.results.with(v)
		case !slices.ContainsFunc(t.results, func(r variable) bool { return r.kind != stringType }):
			v.kind = arrayType // Keep v out of p.results: Tekton and Millrace differ if a pipeline result uses a matrix task's result.
			p.scope = p.scope.with(v)
		}
	}
}
