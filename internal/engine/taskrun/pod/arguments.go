package pod

import (
	"bytes"
	"encoding/json"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"

	"millrace/crds"
	"millrace/internal/api/validation"
	"millrace/internal/engine/variables"
	"millrace/internal/formats/layout"
	"millrace/internal/formats/podflag"
)

// maxArgumentBytes limits one command-line argument. It is below Linux's 128 KiB limit
// (MAX_ARG_STRLEN), because the kubelet's expansion may lengthen an argument.
const maxArgumentBytes = 96 << 10

// celEvaluatorPath is the path of the CEL evaluator binary in the entrypoint image.
const celEvaluatorPath = "/cel"

// needsCELEvaluator reports whether a step has a CEL expression that must be evaluated in the pod.
func needsCELEvaluator(spec *crds.TaskSpec) bool {
	return slices.ContainsFunc(spec.Steps, func(step crds.Step) bool {
		return slices.ContainsFunc(step.When, func(w crds.WhenExpression) bool { return w.CEL != "" })
	})
}

// stepPathFlags returns the entrypoint flags for step i's wait file, post file and directories. The
// entrypoint derives most of these paths from -step.
func (b podBuilder) stepPathFlags(inputs resolvedPodInputs, i int) []string {
	args := []string{podflag.Step, strconv.Itoa(i), podflag.Steps, b.joinedStepContainerNames()}
	if i == 0 && b.waitsForReadyAnnotation() {
		args = append(args, podflag.WaitFile, downwardAPIDir+"/"+readyAnnotationFile, podflag.WaitFileContent)
	}
	for _, mount := range inputs.workspaces.Mounts(b.Spec, inputs.steps[i].Workspaces) {
		if dir := validation.InContainer(mount.MountPath); !isBelowWorkspaceDir(dir) {
			args = append(args, podflag.Workspace, EscapeDollars(dir))
		}
	}
	args = append(args, b.laterResultFlags(inputs.steps[i+1:])...)
	return append(args, b.lastingDirFlags(inputs, inputs.steps[i].Step)...)
}

// entrypointArgs returns step i's entrypoint flags (except stepPathFlags), followed by its command.
func (b podBuilder) entrypointArgs(step mergedStep, i, maxMessageSize int) []string {
	args := resultNameFlags(b.Spec, step.Step)
	if b.needsResultsSidecar() {
		args = append(args, podflag.ResultsElsewhere)
	} else if b.Config.CompressMessages {
		args = append(args, podflag.Compress)
	}
	if names := passedOnResultNames(b.Spec, step.Step, i); len(names) > 0 && !b.needsResultsSidecar() {
		args = append(args, podflag.OptionalResults, strings.Join(names, ","))
	}
	if step.OnError != "" {
		args = append(args, podflag.OnError, string(step.OnError))
	}
	if step.Timeout != nil {
		args = append(args, podflag.Timeout, step.Timeout.Duration.String())
	}
	if step.StdoutConfig != nil {
		args = append(args, podflag.StdoutPath, step.StdoutConfig.Path)
	}
	if step.StderrConfig != nil {
		args = append(args, podflag.StderrPath, step.StderrConfig.Path)
	}
	if maxMessageSize < maxTerminationMessageBytes {
		args = append(args, podflag.MaxMessage, strconv.Itoa(maxMessageSize))
	}
	args = append(args, b.CredentialArgs()...)
	args = append(args, whenFlags(step.When)...)
	command := step.container.Command
	if step.Script != "" {
		args = append(args, scriptFlags(step.Script, variables.LaterArtifact)...)
		command = []string{crds.PathScripts + "/script-" + strconv.Itoa(i)}
	}
	args = slices.Concat(args, step.markerFlags, step.architectureFlags)
	command = slices.Concat(command, step.container.Args)
	args = append(args, podflag.Entrypoint, command[0], "--")
	return append(args, command[1:]...)
}

// prependFlags puts entrypoint flags in front of args, because the step's command must stay last.
func prependFlags(args []string, flags ...string) []string { return slices.Concat(flags, args) }

func resultNameFlags(spec *crds.TaskSpec, step crds.Step) []string {
	var args []string
	if names := taskResultNames(spec); len(names) > 0 {
		args = append(args, podflag.Results, strings.Join(names, ","))
	}
	if names := stepResultNames(step); len(names) > 0 {
		args = append(args, podflag.StepResults, strings.Join(names, ","))
	}
	return args
}

// taskResultNames returns the sorted task result names, except those taken from a step result.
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

// passedOnResultNames returns the results of step i that only later steps can use.
func passedOnResultNames(spec *crds.TaskSpec, step crds.Step, i int) []string {
	return slices.DeleteFunc(stepResultNames(step), func(name string) bool { return layout.SuppliesTaskResult(spec, layout.StepContainer(step, i), name) })
}

// scriptFlags returns the flags that pass a script to the entrypoint in chunks. A reference that
// matches one of the prefixes gets its own flag, so that the entrypoint can substitute it.
func scriptFlags(script string, prefixes ...string) []string {
	var args []string
	for _, p := range variables.Split(withShebang(script), prefixes) {
		if p.Ref != "" {
			args = append(args, podflag.ScriptArtifact, EscapeDollars(p.Ref))
			continue
		}
		for _, piece := range splitChunks(p.Text, maxArgumentBytes) {
			args = append(args, scriptChunkFlag(piece)...)
		}
	}
	return args
}

// kubeletSyntaxInJSON matches $$ and $(NAME) within one JSON string.
var kubeletSyntaxInJSON = regexp.MustCompile(`\$\$|\$\((?:[^)"\\]|\\.)*\)`)

// whenFlags returns the flags that pass a step's when expressions to the entrypoint as JSON. As in Tekton, the
// kubelet expands $$ and $(NAME) in the input and values fields. Each $(NAME) gets its own flag, so that the
// variable's value cannot change the structure of the JSON.
func whenFlags(when crds.WhenExpressions) (args []string) {
	if len(when) == 0 {
		return nil
	}
	when = slices.Clone(when)
	for i := range when {
		when[i].CEL = EscapeDollars(when[i].CEL)
	}
	var text strings.Builder
	flush := func() {
		for _, piece := range splitChunks(text.String(), maxArgumentBytes) {
			args = append(args, podflag.When, EscapeDollars(piece))
		}
		text.Reset()
	}
	raw, from := string(EncodeJSON(when)), 0
	for _, at := range kubeletSyntaxInJSON.FindAllStringIndex(raw, -1) {
		text.WriteString(raw[from:at[0]])
		from = at[1]
		switch match := raw[at[0]:at[1]]; {
		case match == "$$":
			text.WriteByte('$')
		case strings.ContainsAny(match, `=\`) || len(match) > maxArgumentBytes: // the text in the parentheses cannot be an env variable's name
			text.WriteString(match)
		default:
			flush()
			args = append(args, podflag.WhenText, match)
		}
	}
	text.WriteString(raw[from:])
	flush()
	return args
}

func (b podBuilder) joinedStepContainerNames() string {
	names := make([]string, len(b.Spec.Steps))
	for i, step := range b.Spec.Steps {
		names[i] = layout.StepContainer(step, i)
	}
	return strings.Join(names, ",")
}

// withShebang adds a default shebang to a script without one. As in Tekton, an existing shebang may
// follow blank lines. Those are removed, because the kernel needs the shebang on the first line.
func withShebang(script string) string {
	if trimmed := strings.TrimLeftFunc(script, unicode.IsSpace); strings.HasPrefix(trimmed, "#!") {
		return trimmed
	}
	return "#!/bin/sh\nset -e\n" + script
}

// EscapeDollars doubles each "$", which prevents the kubelet's $(NAME) expansion. A step's command
// and args are not escaped, because users expect that expansion there.
func EscapeDollars(script string) string { return strings.ReplaceAll(script, "$", "$$") }

// splitChunks splits text into chunks of at most size bytes, and never splits a UTF-8 character.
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

// EncodeJSON encodes a value without escaping HTML.
func EncodeJSON(value any) []byte {
	var out bytes.Buffer
	encoder := json.NewEncoder(&out)
	encoder.SetEscapeHTML(false) // scripts are full of <, > and &
	if err := encoder.Encode(value); err != nil {
		panic(err) // unreachable: pods and strings can be encoded
	}
	return bytes.TrimSpace(out.Bytes())
}
