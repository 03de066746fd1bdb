package pod

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"

	"millrace/internal/base/kubeletvars"
	"millrace/test/util/fixture"
)

const producer = "{name: a, image: x, script: x, results: [{name: r}]}"

// received returns a step's command and env after the kubelet has expanded $(VAR). For readability, it replaces the hash from
// newMarker with "M", and puts "?" around values that are known only at run time.
func received(t *testing.T, step *corev1.Container) (command []string, env map[string]string) {
	t.Helper()
	e, err := kubeletvars.Expand(step)
	if err != nil {
		t.Fatal(err)
	}
	readable := strings.NewReplacer("$("+fixture.Flag(*step, "-marker")+"=", "$(M=", kubeletvars.UnknownMark, "?")
	for _, argument := range e.Args[slices.Index(e.Args, "--")+1:] {
		command = append(command, readable.Replace(argument))
	}
	for name, value := range e.Env {
		e.Env[name] = readable.Replace(value)
	}
	return command, e.Env
}

func TestEnvReferencesNextToAStepResultReferenceAreStillExpanded(t *testing.T) {
	for argument, want := range map[string]string{
		"$(steps.a.results.r)":                 "$(M=step-a/r)",
		"$$(steps.a.results.r)":                "$(M=step-a/r)",
		"$$$(steps.a.results.r)":               "$$(M=step-a/r)",
		"$$$$(steps.a.results.r)$$":            "$$(M=step-a/r)$",
		"$(V)$(steps.a.results.r)$$(V)":        "v$(M=step-a/r)$(V)",
		"$(echo $$ $(steps.a.results.r) $(V))": "$(echo $$ $(M=step-a/r) v)",
		"$(R)":                                 "<$(M=step-a/r)>",
		"$$(R)":                                "$(R)",
		"$$(steps.none)":                       "$(steps.none)",
	} {
		pod := podOf(t, "taskSpec: {steps: ["+producer+", {image: x, command: [x], args: ['"+argument+
			"'], env: [{name: V, value: v}, {name: R, value: '<$(steps.a.results.r)>'}]}]}")
		if got, _ := received(t, &pod.Spec.Containers[1]); !slices.Equal(got, []string{want}) {
			t.Errorf("%s arrives as %q, want %q", argument, got, want)
		}
	}
}

func TestEnvVarsThatUseStepResultsAreExpandedInDeclarationOrder(t *testing.T) {
	pod := podOf(t, `
podTemplate: {env: [{name: OPTS, value: $(OPTS) $(steps.a.results.r)}]}
taskSpec:
  steps:
  - `+producer+`
  - image: x
    script: x
    envFrom: [{configMapRef: {name: c}}]
    env:
    - {name: BEFORE, value: $(OPTS)}
    - {name: OPTS, value: $(OPTS) -tag=$(steps.a.results.r)}
    - {name: COPY, value: $(OPTS)}
    - {name: PLAIN, value: text}`)
	step := &pod.Spec.Containers[1]
	_, got := received(t, step)
	const opts = "?$(OPTS)? -tag=$(M=step-a/r)"
	if diff := cmp.Diff(map[string]string{"BEFORE": "?$(OPTS)?", "OPTS": opts + " $(M=step-a/r)", "COPY": opts, "PLAIN": "text"}, got); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
	if flags := strings.Join(step.Args, " "); !strings.Contains(flags, fixture.Flag(*step, "-marker")+" -env OPTS -env COPY -entrypoint") {
		t.Errorf("flags: %s", flags)
	}
}

func TestStepResultReferenceInsideATaskResultIsNotExpanded(t *testing.T) {
	build := func(result string) *corev1.Container {
		run := fixture.TaskRun(t, `
params: [{name: p, value: "`+result+`"}]
podTemplate: {env: [{name: POD, value: $(params.p)}]}
taskSpec: {steps: [`+producer+`, {image: x, command: [x, $(params.p), $(steps.a.results.r)], env: [{name: OWN, value: $(params.p)}]}]}`)
		fixture.ParamsFromResults(run)
		return &podOfRun(t, run).Spec.Containers[1]
	}
	for _, result := range []string{"$(steps.a.results.r)", "$(" + fixture.Flag(*build(""), "-marker") + "=step-a/r)"} {
		command, env := received(t, build(result))
		if !slices.Equal(command, []string{result, "$(M=step-a/r)"}) || env["OWN"] != result || env["POD"] != result {
			t.Errorf("%s: command %q, variables %q", result, command, env)
		}
	}
}

func TestEnvVarsExpandInWhenExpressionsButNotInsideTaskResultValues(t *testing.T) {
	for _, c := range []struct{ input, result, want string }{
		{"$(V) $$(V) $$ $(W)", "", "{v} $(V) $ {$(W)}"},
		{"$$(steps.a.results.r) $(R)", "", "$(M=step-a/r) {$(M=step-a/r)}"},
		{"$(params.p)$(V)", "$(V) $$(V) $$$(V) $(steps.a.results.r) ", "$(V) $(V) $$(V) $(steps.a.results.r) {v}"},
		{"$(params.p)$(steps.a.results.r)", "", "$(M=step-a/r)"},
		{"$($(params.p))", "V", "$(V)"},
		{"$$(params.p)", "(V)", "$(V)"},
		{"$(params.p)(V)", "$", "$(V)"},
	} {
		run := fixture.TaskRun(t, `
params: [{name: p, value: "`+c.result+`"}]
taskSpec:
  steps:
  - `+producer+`
  - {image: x, command: [x], env: [{name: V, value: v}, {name: R, value: $(steps.a.results.r)}], when: [{input: "`+c.input+`", operator: in, values: [x]}]}`)
		fixture.ParamsFromResults(run)
		step := &podOfRun(t, run).Spec.Containers[1]
		var got strings.Builder
		args := fixture.Must(kubeletvars.Expand(step)).Args
		for i, flag := range args {
			switch flag {
			case "-when":
				got.WriteString(args[i+1])
			case "-when_text":
				got.WriteString("{" + args[i+1] + "}")
			}
		}
		want := `[{"input":"` + strings.ReplaceAll(c.want, "M=", fixture.Flag(*step, "-marker")+"=") + `","operator":"in","values":["x"]}]`
		if got.String() != want {
			t.Errorf("%s with the result %q:\n got %s\nwant %s", c.input, c.result, &got, want)
		}
	}
}
