package differential

import "slices"

// A task generates a random Task spec. The caller sets the first group of fields, and generate fills in the second.
type task struct {
	*generator

	name         string
	scope        scope
	hasWorkspace bool
	retries      bool
	mayFail      bool
	inRun        bool // the spec is embedded in the run itself, and not in a Task or Pipeline

	spec          object
	results       []variable // the Task's results, by bare name such as "a" instead of "tasks.build.results.a"
	stepResults   []variable
	exitCodePaths []string
	sharedDir     string
	hasArtifacts  bool
}

// generate builds a random Task spec. An embedded spec sometimes omits its workspace declaration, to test workspace propagation.
func (t *task) generate(c chooser, declaredParams []any, embedded bool) {
	t.spec = object{}
	t.spec.add("params", declaredParams...)
	context := []string{"context.taskRun.name", "context.taskRun.namespace", "context.task.name"}
	if embedded || !t.retries { // Tekton and Millrace differ on $(context.task.retry-count) in a retried task that uses taskRef.
		context = append(context, "context.task.retry-count")
	}
	t.scope = t.scope.withStrings(pick(c, "context", context...))
	if t.hasWorkspace && (!embedded || !c.chance("undeclaredWorkspace", 25)) {
		workspace := object{"name": "w"}
		if c.chance("mountPath", 40) {
			workspace["mountPath"] = pick(c, "path", "/data", "relative", "/tekton/home/w", "/tekton/creds/.w")
		}
		t.spec.add("workspaces", workspace)
	}
	if c.chance("sharedDir", 25) {
		t.sharedDir = pick(c, "dir", "/workspace", "/tekton/home", "/tekton/results", "/tekton/artifacts", "/tekton/steps", "/tekton/creds", "/tmp")
	}
	if c.chance("stepTemplate", 45) {
		c, template := c.at("stepTemplate"), object{}
		t.addEnv(c, template, t.scope, 60)
		t.addEnvFrom(c, template, t.scope)
		addUser(c, template, 15)
		addWorkingDir(c, template, t.scope)
		if c.chance("args", 15) {
			template.add("args", t.scope.items(c.at("args"))...)
		}
		t.spec["stepTemplate"] = template
	}
	shorten := t.addDraft(c)
	for _, name := range c.atLeastOne(60, "s1", "s2", "s3") {
		t.spec.add("steps", t.step(c.at(name), name))
	}
	t.spec.add("steps", shorten...)
}

// addDraft sometimes adds a step that writes a result, and a step that shortens it. If the other steps are to run between the two,
// it returns the second one instead of adding it.
func (t *task) addDraft(c chooser) (last []any) {
	if !c.chance("shortened", 12) {
		return nil
	}
	t.spec.add("results", object{"name": "draft"})
	write := func(size string) object {
		return object{"name": "long", "image": image, "script": "printf %" + size + "s x >$(results.draft.path); chmod 666 $(results.draft.path)"}
	}
	shorten := object{"name": "shorten", "image": image, "script": pick(c, "shorten", "printf short >", ": >") + "$(results.draft.path)"}
	if c.chance("shortenedLast", 40) {
		// Keep the result small: Tekton and Millrace differ on what the steps in between report while a result does not fit.
		t.spec.add("steps", write("100"))
		return []any{shorten}
	}
	t.spec.add("steps", write("2048"), shorten)
	return nil
}

// declareResult adds a result to the generated Task. It returns false if an earlier step already writes a result with that name.
func (t *task) declareResult(name string, v value) bool {
	if slices.ContainsFunc(t.results, func(r variable) bool { return r.name == name }) {
		return false
	}
	t.results = append(t.results, variable{name, typeOf(name), v})
	return true
}

// addTo sets taskSpec or taskRef in the argument caller, which is a TaskRun spec or a pipeline task.
func (t *task) addTo(caller object, embedded bool) {
	if embedded {
		caller["taskSpec"] = t.spec
		return
	}
	t.create("Task", t.name, t.spec)
	caller["taskRef"] = object{"name": t.name}
}

func (g *generator) taskRun(c chooser) {
	run, embedded := object{}, g.embeds(c, 40)
	p := g.params(c, forAll(literalScope()), embedded)
	run.add("params", p.passed...)
	t := &task{generator: g, name: "t", scope: literalScope().with(p.variables...), mayFail: c.chance("mayFail", 10), inRun: embedded}
	if t.hasWorkspace = c.chance("workspace", 40) || g.claims; t.hasWorkspace {
		binding, _ := g.workspaceBinding(c, t.scope.has("params.cfg"))
		run.add("workspaces", binding)
	}
	if t.retries = c.chance("retries", 10); t.retries {
		run["retries"] = 1
	}
	g.addPodTemplate(c, run, 30)
	t.generate(c.at("task"), p.declared, embedded)
	if c.chance("stale", stalePercent) {
		t.addStaleStep(c.at("stale"), true)
	}
	t.addTo(run, embedded)
	g.create("TaskRun", "r", run)
}
