package differential

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
)

const (
	image = "busybox"
	// printEnvironment is the first part of every step's script. It contains no "$(", so variable substitution leaves it unchanged.
	printEnvironment = `printf '<%s>' args "$@"; echo
printf '<%s>' env "${A-unset}" "${B-unset}" "${C-unset}" "$PWD"; id -u
`
	// awaitPrestart keeps a task running while the pods of the next tasks start.
	awaitPrestart = "sleep 3\n"
)

// step generates a step, and adds its results to the task.
func (t *task) step(c chooser, name string) object {
	step := object{"name": name}
	runtime := t.scope.with(t.stepResults...) // the variables for fields such as env and args, which can refer to step results; script cannot
	guarded := c.chance("guarded", 15)
	if guarded {
		step["when"] = t.stepWhen(c, runtime)
	}
	container, static := step, t.scope
	usesAction := c.chance("action", 25)
	if usesAction {
		p := t.params(c, forAll(runtime.withoutNUL()), false)
		container, static = object{}, literalScope().with(p.variables...)
		runtime = static
		container.add("params", p.declared...)
		step.add("params", p.passed...)
		step["ref"] = object{"name": t.name + "-" + name}
		t.createStepAction(c, t.name+"-"+name, container)
	} else {
		t.addEnvFrom(c, step, static)
	}
	container["image"] = image
	t.addEnv(c, container, runtime, 35)
	addUser(c, container, 20) // For a step with a ref, container is the StepAction. Tekton and Millrace differ if such a step has a securityContext.
	addWorkingDir(c, container, static)
	container.add("args", runtime.items(c.at("args"))...)

	script := printEnvironment + t.printFiles(c, name)
	if t.cleansUp {
		field := object{"fieldPath": "metadata.annotations['" + cleanupAnnotation + "']"}
		container.add("env", object{"name": "CLEANUP", "valueFrom": object{"fieldRef": field}})
		script += "echo cleanup=$CLEANUP\n"
	}
	if t.pipelinesOnly && t.spec["steps"] == nil {
		script += awaitPrestart
	}
	if !guarded { // A step with a when expression writes no results: Tekton and Millrace differ on the results of a skipped step.
		script += t.writeResults(c, name, container, usesAction) + t.writeArtifacts(c, name, container, usesAction)
	}
	asCommand := c.chance("command", 30)
	if !asCommand && !usesAction && c.chance("inline", 50) {
		script += fmt.Sprintf("cat <<'END'\n[%s]\nEND\n", static.text(c.at("inline")).content)
	}
	if script += t.exit(c, name, step); asCommand {
		container["command"] = []any{"sh", "-c", script, "sh"}
	} else {
		container["script"] = pick(c, "shebang", "", "#!/bin/sh\n") + script
	}
	return step
}

func (t *task) stepWhen(c chooser, s scope) []any {
	if c.chance("whenEnv", 15) {
		return []any{object{"input": "$(KUBERNETES_SERVICE_PORT)", "operator": "in", "values": []any{"443"}}}
	}
	// Exclude artifacts and values with "$(". Tekton and Millrace differ if a step's when expression refers to an env variable that holds JSON.
	return t.when(c, s.without(isArtifact).withoutText("$("))
}

// printFiles returns shell commands that print the workspace's files and the exit codes of earlier steps. The commands may also
// read and write files in t.sharedDir, so that the log shows whether one step sees the files of another.
func (t *task) printFiles(c chooser, step string) (script string) {
	if t.hasWorkspace {
		script += "echo $(workspaces.w.bound) $(workspaces.w.path); grep -Hs '' $(workspaces.w.path)/* || true\n"
	}
	if t.hasWorkspace && t.claims { // The grep above skips dotfiles. Parallel tasks share a workspace's files on a PVC, but not in an OCI registry.
		script += fmt.Sprintf("touch $(workspaces.w.path)/.%s-%s 2>/dev/null || echo unwritable\n", t.name, step)
	}
	if t.sharedDir != "" && c.chance("share", 80) {
		script += fmt.Sprintf("cat %[1]s/shared-* 2>/dev/null || true; { echo %[2]s >%[1]s/shared-%[2]s; } 2>/dev/null || echo unwritable\n", t.sharedDir, step)
	}
	for _, path := range t.exitCodePaths {
		script += "cat " + path + "; echo\n"
	}
	return script
}

// writeResults declares some step results and task results, and returns the commands that write them.
func (t *task) writeResults(c chooser, step string, container object, isAction bool) (script string) {
	stepResults := c.at("stepResults").some(20, resultNames()...)
	for _, name := range stepResults {
		c := c.at("stepResults").at(name)
		v, command := resultValue(c, name, stepResultScope(name))
		container.add("results", declaration(name))
		script += command + " >$(step.results." + name + ".path)\n"
		reference := "steps." + step + ".results." + name
		t.stepResults = append(t.stepResults, variable{reference, typeOf(name), v})
		if typeOf(name) != stringType && c.chance("asText", 50) {
			t.stepResults = append(t.stepResults, variable{reference, stringType, v})
		}
		// Tekton and Millrace differ if a task result takes its value from a string step result that parses as an array or object.
		if !isStructuredText(v) && c.chance("export", 60) && t.declareResult(name, v) {
			declared := declaration(name)
			declared["value"] = "$(" + reference + ")"
			t.spec.add("results", declared)
		}
	}
	if isAction {
		return script // Stop here: Tekton and Millrace differ if a StepAction's script writes a task result.
	}
	for _, name := range c.at("results").some(35, resultNames()...) {
		if slices.Contains(stepResults, name) {
			continue // Do not generate a step that writes a task result and a step result with the same name: Tekton and Millrace differ there.
		}
		if v, command := resultValue(c.at("results").at(name), name, taskResultScope(name)); t.declareResult(name, v) {
			t.spec.add("results", declaration(name))
			script += command + " >$(results." + name + ".path)\n"
		}
	}
	return script
}

func isStructuredText(v value) bool {
	text, _ := v.content.(string)
	return json.Valid([]byte(text)) && strings.ContainsAny(text, "[{")
}

func resultNames() []string { return []string{"a", "b", "list", "obj"} }

// taskResultScope returns the strings that a generated task result may contain. It excludes strings that contain "$(", because
// Tekton and Millrace differ on such results.
func taskResultScope(name string) scope {
	s := literalScope().withoutLiterals("$(")
	if typeOf(name) == stringType {
		s.literals = append(s.literals, "x\x00y", "\x00", "one\x00two\x00")
	}
	return s
}

func stepResultScope(name string) scope {
	s := taskResultScope(name).withoutNUL()
	if typeOf(name) == stringType { // text that decoding it as JSON would change
		s.literals = append(s.literals, `""`, `"a\tb"`+"\n", "null\n", "[]", "{}", `[ "x" ]`, "1.50")
	}
	return s
}

// resultValue returns a result's value and a command that prints it.
func resultValue(c chooser, name string, s scope) (value, string) {
	v := s.generate(c, typeOf(name))
	text, isString := v.content.(string)
	if !isString {
		raw, err := json.Marshal(v.content)
		if err != nil {
			panic(err) // the value holds only strings
		}
		text = string(raw) + pick(c, "suffix", "", "\n")
	}
	var escaped strings.Builder
	for _, b := range []byte(text) {
		if b < ' ' || b > '~' || strings.IndexByte(`$%'\`, b) >= 0 {
			fmt.Fprintf(&escaped, `\%03o`, b)
		} else {
			escaped.WriteByte(b)
		}
	}
	return v, "printf '" + escaped.String() + "'"
}

// writeArtifacts returns shell commands that write random Tekton artifact metadata for the step or its task.
func (t *task) writeArtifacts(c chooser, step string, container object, isAction bool) (script string) {
	if !t.allowsArtifacts(t.inRun && !isAction) {
		return ""
	}
	for _, owner := range c.at("artifacts").some(40, "step.artifacts", "artifacts") {
		c := c.at("artifacts").at(owner)
		values := fmt.Sprintf(`[{"uri":"pkg:%s/%s","digest":{"sha256":"%064x"}}]`, step, pick(c, "uri", "x", "a?b=c&d", otherScript), c.hash("digest"))
		// Mark an output only with subject: Tekton and Millrace differ on its earlier name, buildOutput.
		script += fmt.Sprintf(`echo '{"inputs":[{"name":"in","values":%s}],"outputs":[{"name":"out","subject":%t,"values":%[1]s}]}' >$(%[3]s.path)`+"\n",
			values, c.chance("subject", 50), owner)
		if c.chance("declared", 65) {
			t.declareArtifact(c, container, owner == "step.artifacts")
		}
		if owner == "step.artifacts" {
			t.stepResults = append(t.stepResults, variable{name: "steps." + step + "." + pick(c, "side", "outputs.out", "inputs.in"), kind: stringType})
		} else {
			t.hasArtifacts = true
		}
	}
	return script
}

// declareArtifact declares the output "out" in a step or StepAction, or in the task.
func (t *task) declareArtifact(c chooser, container object, ofStep bool) {
	output, owner := object{"name": "out", "type": pick(c, "type", "reference", "content")}, container
	if !ofStep {
		output["subject"], owner = c.chance("subject", 50), t.spec
	}
	owner["artifacts"] = object{"outputs": []any{output}}
}

func isArtifact(v variable) bool { return strings.Contains(v.name, "puts") }

// exit randomly decides whether the step fails. It returns a shell command that causes the failure, or "" if the step should succeed.
func (t *task) exit(c chooser, name string, step object) string {
	switch {
	case c.chance("continue", 12):
		step["onError"] = "continue"
		if step["when"] == nil {
			t.exitCodePaths = append(t.exitCodePaths, "$(steps.step-"+name+".exitCode.path)")
		}
		return pick(c, "exit", "exit 1", "exit 42", "false; echo after") + "\n"
	case t.retries && c.chance("flaky", 60):
		return "hostname | grep -q retry\n"
	case t.mayFail && c.chance("fails", 50):
		return "exit 3\n"
	default:
		return ""
	}
}
