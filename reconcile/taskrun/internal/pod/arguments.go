package pod

import (
	"encoding/json"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/crds/reference"
	"millrace/crds/validation"
	"millrace/reconcile/taskrun/internal/layout"
	"millrace/reconcile/variables"
)

// maxArgumentBytes leaves the kubelet room within Linux's 128 KiB per argument (MAX_ARG_STRLEN).
const maxArgumentBytes = 96 << 10

// celInImage is the evaluator that the entrypoint runs for CEL expressions that use step results.
const celInImage = "/cel"

// evaluatesInPod reports whether taskspec.ForAttempt left a CEL expression unevaluated.
func evaluatesInPod(spec *crds.TaskSpec) bool {
	return slices.ContainsFunc(spec.Steps, func(step crds.Step) bool {
		return slices.ContainsFunc(step.When, func(w crds.WhenExpression) bool { return w.CEL != "" })
	})
}

// layoutArgs returns the flags for the files that step i waits for, and for its directories.
func (b builder) layoutArgs(parts podParts, i int) []string {
	var args []string
	if i > 0 {
		args = append(args, "-wait_file", stepRunDir(i-1)+"/out")
	} else if b.awaitsReady() {
		args = append(args, "-wait_file", downwardDir+"/"+readyFile, "-wait_file_content")
	}
	args = append(args,
		"-post_file", stepRunDir(i)+"/out",
		"-termination_path", crds.PathTermination,
		"-step_metadata_dir", stepRunDir(i)+"/status",
		"-steps", b.stepList(),
		"-links_dir", linksDir,
		"-workspace", crds.PathWorkspaces)
	for _, mount := range parts.workspaces.Mounts(b.Spec, parts.steps[i].Workspaces) {
		if dir := validation.InContainer(mount.MountPath); !inWorkspace(dir) {
			args = append(args, "-workspace", escape(dir))
		}
	}
	return args
}

// entrypointArgs returns the rest of the entrypoint's command line; see package entrypoint.
func (b builder) entrypointArgs(step mergedStep, env []corev1.EnvVar, i, maxMessageSize int) []string {
	args := resultArgs(b.Spec, step.Step)
	if b.needsCollector() {
		args = append(args, "-results_elsewhere")
	} else if b.Config.CompressMessages {
		args = append(args, "-compress")
	}
	if step.OnError != "" {
		args = append(args, "-on_error", string(step.OnError))
	}
	if step.Timeout != nil {
		args = append(args, "-timeout", step.Timeout.Duration.String())
	}
	if step.StdoutConfig != nil {
		args = append(args, "-stdout_path", step.StdoutConfig.Path)
	}
	if step.StderrConfig != nil {
		args = append(args, "-stderr_path", step.StderrConfig.Path)
	}
	if maxMessageSize < maxMessageBytes {
		args = append(args, "-max_message", strconv.Itoa(maxMessageSize))
	}
	args = append(args, b.credentialArgs()...)
	earlierSteps := b.Spec.Steps[:i]
	if len(step.When) > 0 {
		for _, piece := range splitChunks(encodeWhen(earlierSteps, step.When), maxArgumentBytes) {
			args = append(args, "-when", escape(piece))
		}
	}
	command := step.container.Command
	if step.Script != "" {
		file := "/script-" + strconv.Itoa(i)
		args = append(args, scriptArgs(step.Script, scriptSourceDir+file, variables.LaterArtifact)...)
		command = []string{crds.PathScripts + file}
	}
	withResults := envWithResults(env)
	args = append(args, environmentArgs(earlierSteps, env, withResults)...)
	resultFlags, command := commandArgs(earlierSteps, slices.Concat(command, step.container.Args), withResults)
	args = append(args, resultFlags...)
	args = append(args, "-entrypoint", command[0], "--")
	return append(args, command[1:]...)
}

// withFlags adds entrypoint flags in front, because the step's command comes last.
func withFlags(args []string, flags ...string) []string { return slices.Concat(flags, args) }

func resultArgs(spec *crds.TaskSpec, step crds.Step) []string {
	var args []string
	if names := taskResultNames(spec); len(names) > 0 {
		args = append(args, "-results", strings.Join(names, ","))
	}
	if names := stepResultNames(step); len(names) > 0 {
		args = append(args, "-step_results", strings.Join(names, ","))
	}
	return args
}

// taskResultNames returns the distinct task results that steps write directly.
func taskResultNames(spec *crds.TaskSpec) []string {
	var names []string
	for _, result := range spec.Results {
		if result.Value == nil {
			names = append(names, result.Name)
		}
	}
	slices.Sort(names)
	return slices.Compact(names)
}

func stepResultNames(step crds.Step) []string {
	names := make([]string, 0, len(step.Results))
	for _, result := range step.Results {
		names = append(names, result.Name)
	}
	slices.Sort(names)
	return slices.Compact(names)
}

// scriptArgs passes a script in chunks, split at the references of the given forms.
func scriptArgs(script, file string, forms ...string) []string {
	var args []string
	for _, p := range variables.Split(withInterpreter(script), forms) {
		if p.Ref != "" {
			args = append(args, "-script_artifact", escape(p.Ref))
			continue
		}
		for _, piece := range splitChunks(p.Text, maxArgumentBytes) {
			args = append(args, "-script", escape(piece))
		}
	}
	return append(args, "-script_file", file)
}

// commandArgs moves the arguments that use earlier steps' results into entrypoint flags.
func commandArgs(earlierSteps []crds.Step, command []string, withResults map[string]string) (args, rest []string) {
	rest = slices.Clone(command)
	for i, argument := range command {
		if argument = expandEnv(argument, withResults); variables.RefersLater(argument) {
			args = append(append(args, "-arg", strconv.Itoa(i)), templateArgs(earlierSteps, argument)...)
			rest[i] = "-" // the entrypoint replaces this placeholder
		}
	}
	return args, rest
}

// envWithResults returns the variables that refer to a step result, directly or indirectly.
func envWithResults(env []corev1.EnvVar) map[string]string {
	values := map[string]string{}
	for _, variable := range env {
		if value := expandEnv(variable.Value, values); variables.RefersLater(value) {
			values[variable.Name] = value
		} else {
			delete(values, variable.Name)
		}
	}
	return values
}

var envReferencePattern = regexp.MustCompile(`\$\$|\$\([^$()]+\)`)

// expandEnv does the kubelet's $(NAME) expansion for the given variables, so
// that the step results in them are replaced wherever they end up. It inserts at
// most maxEnvExpansion bytes and leaves further references to the kubelet.
func expandEnv(text string, values map[string]string) string {
	const maxEnvExpansion = 4 << 10
	inserted := 0
	return envReferencePattern.ReplaceAllStringFunc(text, func(match string) string {
		value, ok := values[strings.Trim(match, "$()")]
		if inserted += len(value); !ok || inserted > maxEnvExpansion {
			return match
		}
		return value
	})
}

// environmentArgs returns the flags that set the variables that refer to step results.
func environmentArgs(earlierSteps []crds.Step, env []corev1.EnvVar, withResults map[string]string) []string {
	var args []string
	added := map[string]bool{}
	for _, variable := range env {
		if value, ok := withResults[variable.Name]; ok && !added[variable.Name] {
			added[variable.Name] = true
			args = append(append(args, "-env", variable.Name), templateArgs(earlierSteps, value)...)
		}
	}
	return args
}

// rewriteResultRef converts a reference to step-a/result[key], or to literal text if malformed.
func rewriteResultRef(earlierSteps []crds.Step, p variables.Piece) variables.Piece {
	if p.Ref == "" {
		return p
	}
	if result, ok := layout.ParseStepResult(earlierSteps, p.Ref); ok {
		return variables.Piece{Ref: result.String()}
	}
	return variables.Piece{Text: "$(" + p.Ref + ")"}
}

func templateArgs(earlierSteps []crds.Step, text string) []string {
	var args []string
	for _, p := range variables.SplitForKubelet(text, []string{variables.LaterResult}) {
		if reference.IsStepArtifact(p.Ref) {
			args = append(args, "-artifact", escape(p.Ref))
			continue
		}
		if p = rewriteResultRef(earlierSteps, p); p.Ref == "" {
			args = append(args, "-text", p.Text)
			continue
		}
		args = append(args, "-ref", p.Ref)
	}
	return args
}

// encodeWhen returns a step's when expressions as JSON for the entrypoint.
func encodeWhen(earlierSteps []crds.Step, when crds.WhenExpressions) string {
	type part struct {
		Text string `json:"text,omitempty"`
		Ref  string `json:"ref,omitempty"`
	}
	template := func(text string) []part {
		pieces := variables.Split(text, []string{variables.LaterResult})
		parts := make([]part, 0, len(pieces))
		for _, p := range pieces {
			p = rewriteResultRef(earlierSteps, p)
			parts = append(parts, part{p.Text, p.Ref})
		}
		return parts
	}
	type condition struct {
		Input    []part            `json:"input"`
		Operator crds.WhenOperator `json:"operator"`
		Values   [][]part          `json:"values"`
		CEL      []part            `json:"cel,omitempty"`
	}
	encoded := make([]condition, len(when))
	for i, w := range when {
		encoded[i] = condition{Input: template(w.Input), Operator: w.Operator, CEL: template(w.CEL)}
		for _, value := range w.Values {
			encoded[i].Values = append(encoded[i].Values, template(value))
		}
	}
	raw, err := json.Marshal(encoded)
	if err != nil {
		panic(err) // the value contains only strings
	}
	return string(raw)
}

// stepList is the value of the entrypoint's -steps flag.
func (b builder) stepList() string {
	names := make([]string, len(b.Spec.Steps))
	for i, step := range b.Spec.Steps {
		names[i] = layout.StepContainer(step, i)
	}
	return strings.Join(names, ",")
}

// withInterpreter adds a shebang to a script without one. As in Tekton, a shebang may follow blank
// lines; they are removed, because the kernel requires it on the first line.
func withInterpreter(script string) string {
	if trimmed := strings.TrimLeftFunc(script, unicode.IsSpace); strings.HasPrefix(trimmed, "#!") {
		return trimmed
	}
	return "#!/bin/sh\nset -e\n" + script
}

// escape prevents the kubelet's $(NAME) expansion. A step's command and args are not escaped,
// because users expect that expansion there.
func escape(script string) string { return strings.ReplaceAll(script, "$", "$$") }

// splitChunks splits text into chunks of at most size bytes. JSON requires whole UTF-8 characters.
func splitChunks(text string, size int) []string {
	var parts []string
	for len(text) > size {
		end := size
		for end > size-utf8.UTFMax && !utf8.RuneStart(text[end]) {
			end--
		}
		parts = append(parts, text[:end])
		text = text[end:]
	}
	return append(parts, text)
}
