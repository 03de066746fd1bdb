package prestart

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"millrace/internal/base/kubeletvars"
	"millrace/internal/engine/taskrun/pod"
	"millrace/internal/engine/taskrun/taskspec"
	"millrace/test/util/fixture"
)

// lateContainer returns a container with the given args and four env variables, including LATE=value and DERIVED=derived.
func lateContainer(value, derived string, args ...string) *corev1.Container {
	return &corev1.Container{Args: args, Env: []corev1.EnvVar{
		{Name: "FIXED", Value: "f$$"},
		{Name: "SECRET", ValueFrom: &corev1.EnvVarSource{}},
		{Name: "LATE", Value: value},
		{Name: "DERIVED", Value: derived},
	}}
}

func TestArgsAndEnvThatChangedSinceThePodWasPrestartedAreDetected(t *testing.T) {
	const unknownArgument = "an argument changed after the pod was created and uses an environment variable that only the kubelet can resolve"
	const notText = "a step argument or environment variable is too long or is not valid text"
	envFrom := func(c *corev1.Container) { c.EnvFrom = []corev1.EnvFromSource{{}} }
	gpu := func(c *corev1.Container) {
		c.Resources.Limits = corev1.ResourceList{"example.com/gpu": resource.MustParse("1")}
	}
	for name, test := range map[string]struct {
		final *corev1.Container
		both  func(*corev1.Container)
		want  string
	}{
		"nothing differs":     {lateContainer("?", "d", "$(SECRET)", "?"), nil, `{}`},
		"more arguments":      {lateContainer("?", "d", "$(SECRET)", "a", "", "?"), nil, `{"args":[0,"a","",1]}`},
		"fewer arguments":     {lateContainer("?", "d", "$(SECRET)"), nil, `{"args":[0]}`},
		"empty variable":      {lateContainer("", "d", "$(SECRET)", "?"), nil, `{"env":{"LATE":""}}`},
		"quotes and newlines": {lateContainer("\"'<\n", "d", "\\\n"), nil, `{"args":["\\\n"],"env":{"LATE":"\"'<\n"}}`},
		"dollars":             {lateContainer("?", "d", "$$ $$$ $$(FIXED) $x $( $"), nil, `{"args":["$ $$ $(FIXED) $x $( $"]}`},
		"undefined variable":  {lateContainer("$(HOME) $(DERIVED)", "d", "$(date)"), nil, `{"args":["$(date)"],"env":{"LATE":"$(HOME) $(DERIVED)"}}`},
		"expanded only once": {lateContainer("$$(FIXED)", "$(LATE)$(FIXED)", "$(DERIVED)"), nil,
			`{"args":["$(FIXED)f$"],"env":{"DERIVED":"$(FIXED)f$","LATE":"$(FIXED)"}}`},
		"Secret in an argument":   {lateContainer("?", "d", "x$(SECRET)"), nil, unknownArgument},
		"Secret in a variable":    {lateContainer("$(SECRET)", "d"), nil, "env var LATE changed after pod creation, but only the kubelet can set it"},
		"Service variable":        {lateContainer("?", "d", "$(KUBERNETES_SERVICE_HOST)"), nil, unknownArgument},
		"envFrom":                 {lateContainer("?", "d", "$(date)"), envFrom, unknownArgument},
		"envFrom is not involved": {lateContainer("?", "d", "$(FIXED)"), envFrom, `{"args":["f$"]}`},
		"device plugin":           {lateContainer("?", "d", "$(date)"), gpu, unknownArgument},
		"NUL":                     {lateContainer("?", "d", "\x001\x00"), nil, notText},
		"invalid UTF-8":           {lateContainer("\xff", "d"), nil, notText},
		"longer than Linux takes": {lateContainer("?", "d", strings.Repeat("a", 128<<10)), nil, notText},
	} {
		stored := lateContainer("?", "d", "$(SECRET)", "?")
		if test.both != nil {
			test.both(stored)
			test.both(test.final)
		}
		late, err := findLateValues(stored, test.final)
		got := string(pod.EncodeJSON(late))
		if err != nil {
			got = err.Error()
		}
		if got != test.want {
			t.Errorf("%s: got %s, want %s", name, got, test.want)
		}
	}
}

func TestExponentialEnvExpansionIsLimited(t *testing.T) {
	c := &corev1.Container{Env: []corev1.EnvVar{{Name: "V0", Value: "x"}}}
	for i := range 64 {
		c.Env = append(c.Env, corev1.EnvVar{Name: "V" + strconv.Itoa(i+1), Value: strings.Repeat("$(V"+strconv.Itoa(i)+")", 2)})
	}
	if _, err := kubeletvars.Expand(c); err == nil {
		t.Error("expanded a value of 2^64 bytes")
	}
}

var kubeletSyntax = regexp.MustCompile(`\$\$|\$\([^)]*\)`)

// kubeletProcess returns the arguments and variables that the kubelet gives to a lateContainer.
func kubeletProcess(c *corev1.Container) (args []string, env map[string]string) {
	env = map[string]string{"DB_PORT": "tcp://db"}
	expand := func(text string) string {
		return kubeletSyntax.ReplaceAllStringFunc(text, func(match string) string {
			if match == "$$" {
				return "$"
			}
			if value, ok := env[match[2:len(match)-1]]; ok {
				return value
			}
			return match
		})
	}
	for _, variable := range c.Env {
		if env[variable.Name] = expand(variable.Value); variable.ValueFrom != nil {
			env[variable.Name] = "$(FIXED) secret"
		}
	}
	for _, argument := range c.Args {
		args = append(args, expand(argument))
	}
	return args, env
}

func FuzzLateValuesEqualTheKubeletsExpansion(f *testing.F) {
	f.Add("$$(FIXED)", "$(LATE)", "$(DERIVED) $(x) $( $$")
	f.Add("$(SECRET)", "d", "$(LATE)")
	f.Add("v", "$(DB_PORT)", "$($(LATE))$()")
	f.Fuzz(func(t *testing.T, value, derived, argument string) {
		stored, final := lateContainer("?", derived, argument, "?"), lateContainer(value, derived, argument, value)
		late, err := findLateValues(stored, final)
		if err != nil {
			return
		}
		own, env := kubeletProcess(stored)
		args := slices.Clone(own)
		for i, element := range late.Args {
			if index, ok := element.(int); ok {
				element = own[index]
			}
			args[i] = element.(string)
		}
		wantArgs, wantEnv := kubeletProcess(final)
		if !slices.Equal(args, wantArgs) {
			t.Errorf("got arguments %q, want %q", args, wantArgs)
		}
		for name, want := range wantEnv {
			got, ok := late.Env[name]
			if !ok {
				got = env[name]
			}
			if got != want {
				t.Errorf("got %s=%q, want %q", name, got, want)
			}
		}
	})
}

func TestPrestartSupportsAStepThatUsesEnvFromAndAStepResult(t *testing.T) {
	build := func(value string) *corev1.Container {
		run := fixture.TaskRun(t, "taskSpec: {steps: [{name: a, image: x, command: [x], results: [{name: r}]}, "+
			"{image: x, command: [x], envFrom: [{configMapRef: {name: c}}], env: [{name: A, value: '"+
			value+" $(steps.a.results.r)'}]}]}")
		spec, failed := taskspec.Resolve(run, nil, nil, taskspec.Config{})
		if failed != nil {
			t.Fatal(failed)
		}
		return &fixture.Must(pod.Build(pod.Input{Run: run, Spec: spec})).Pod.Spec.Containers[1]
	}
	final := build("known")
	late, err := findLateValues(build("pending"), final)
	marker := fixture.Flag(*final, "-marker")
	if err != nil || late.Env["A"] != "known $("+marker+"=step-a/r)" || !slices.Contains(late.Args, any(marker)) {
		t.Errorf("late values %+v, error %v", late, err)
	}
}
