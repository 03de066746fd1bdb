package taskspec

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/internal/api/validation"
	"millrace/internal/engine/taskrun/workspace"
	"millrace/internal/engine/variables"
	"millrace/test/util/cputime"
	"millrace/test/util/fixture"
)

func TestParamDefaultsCanReferToOtherParamsButSuppliedValuesCannot(t *testing.T) {
	action := &crds.StepAction{}
	fixture.Check(yaml.Unmarshal([]byte("spec: {image: x, args: [$(params.y2)], params: [{name: y2, default: $(params.y1)}, {name: y1}]}"), action))
	for _, c := range []struct{ name, declared, given, want string }{
		{"path in a value", "", "{name: p, value: $(workspaces.w.path)/a}", "/workspace/w/a"},
		{"param in a value", "", "{name: p, value: $(params.q)}, {name: q, value: secret}", "$(params.q)"},
		{"one overridden default", "{name: p, default: $(params.q)}, {name: q, default: base}", "{name: q, value: given}", "base"},
		{"two references", "{name: p, default: $(params.q)$(params.r)}, {name: q}, {name: r, default: $(credentials.path)}",
			"{name: q, value: given}", "given/tekton/creds"},
		{"unused cycle", "{name: p, default: ok}, {name: q, default: $(params.q)}", "", "ok"},
		{"cycle", "{name: p, default: $(params.q)}, {name: q, default: $(params.p)}", "", "p -> q -> p"},
	} {
		t.Run(c.name, func(t *testing.T) {
			run := fixture.TaskRun(t, "params: ["+c.given+"]\nworkspaces: [{name: w, emptyDir: {}}]\ntaskSpec: {params: ["+c.declared+
				"], steps: [{image: x, args: [$(params.p)]}, {ref: {name: a}, params: [{name: y1, value: $(params.p)}]}]}")
			spec, refused := Resolve(run, nil, Actions{"a": {Action: action}}, testConfig(validation.Options{}))
			if c.name == "cycle" && strings.Contains(errorText(refused), c.want) {
				return
			}
			if refused != nil {
				t.Fatal(refused)
			}
			for i, step := range spec.Steps {
				if step.Args[0] != c.want {
					t.Errorf("step %d got %q, want %q", i, step.Args[0], c.want)
				}
			}
		})
	}
}

func TestTaskResultValuesInScriptsAndSubPathsAreNotExpanded(t *testing.T) {
	const result = "$(params.secret)$(params.none)$(context.taskRun.uid)"
	run := fixture.TaskRun(t, "params: [{name: secret, value: canary}]\nworkspaces: [{name: w, emptyDir: {}}]\ntaskSpec: {steps: [{image: x}]}")
	run.Spec.TaskSpec.Steps[0].Script = variables.Literal(result) + " $(params.secret)"
	run.Spec.Workspaces[0].SubPath = variables.Literal(result)
	run.Spec = fixture.Must(variables.Seal(&run.ObjectMeta, run.Spec))
	spec, refused := Resolve(run, nil, nil, testConfig(validation.Options{}))
	if refused != nil {
		t.Fatal(refused)
	}
	w := fixture.Must(workspace.Bind(run, spec.Workspaces, WithContext(run, RunVariables(run, spec)), workspace.Config{}))
	subPath := w.Mounts(spec, nil)[0].SubPath
	if spec.Steps[0].Script != result+" canary" || subPath != result {
		t.Errorf("script %q, subPath %q", spec.Steps[0].Script, subPath)
	}
}

func TestResolverParamsAreSubstituted(t *testing.T) {
	run := fixture.TaskRun(t, `
params: [{name: which, value: t}]
taskRef: {resolver: cluster, params: [{name: name, value: $(params.which)}, {name: namespace, value: $(context.taskRun.namespace)}]}`)
	run.Namespace = "ci"
	if key, refused := Source(run, testConfig(validation.Options{})); refused != nil || key.String() != "ci/t" || Name(run) != "t" {
		t.Errorf("got %s, %v, task name %q; want ci/t", key, refused, Name(run))
	}
	run.Spec.TaskRef.Resolver = "git"
	if ref := resolverRef(run); ref.Params[0].Value.StringVal != "t" {
		t.Errorf("the request has params %v", ref.Params)
	}
}

// A task result passed as a param stays literal in the script, args and env, even if it contains $(...).
func TestResultValuesAreNotExpanded(t *testing.T) {
	for _, value := range []string{"$(params.secret)", "$(params.secret[*])", "$(workspaces.w.path)", "$(context.taskRun.uid)",
		"$(results.r.path)", "$(steps.a.results.r)", "$$(params.secret)", "$(params."} {
		run := fixture.TaskRun(t, `
workspaces: [{name: w, emptyDir: {}}]
taskSpec:
  results: [{name: r}]
  steps:
  - {name: a, image: x, script: x, results: [{name: r}]}
  - {name: b, image: x, script: "$(params.sly)|$(params.sly)secret)", env: [{name: A, value: $(params.sly)}], args: [$(params.sly)]}
`)
		run.Spec.Params = crds.Params{{Name: "sly", Value: crds.NewString(value)}, {Name: "secret", Value: crds.NewString("canary")}}
		fixture.ParamsFromResults(run)
		spec, refused := Resolve(run, nil, nil, testConfig(validation.Options{}))
		if refused != nil {
			t.Fatal(refused)
		}
		step := spec.Steps[1]
		if want := value + "|" + value + "secret)"; step.Script != want {
			t.Errorf("script %q, want %q", step.Script, want)
		}
		for _, text := range []string{step.Args[0], step.Env[0].Value} {
			pieces := variables.Split(text, []string{variables.LaterResult})
			if len(pieces) != 1 || pieces[0].Text != value {
				t.Errorf("%q became %q", value, pieces)
			}
		}
	}
}

// Many references to one large value could exhaust the controller's memory.
func TestSubstitutionSizeIsLimited(t *testing.T) {
	value := crds.NewString(strings.Repeat("v", 100<<10))
	array := crds.NewArray(strings.Split(strings.Repeat("e", 20<<10), "")...)
	for _, spec := range []string{
		"taskSpec: {steps: [{image: x, script: '" + strings.Repeat("$(params.v)", 1000) + "'}]}",
		"taskSpec: {steps: [{image: x, script: x, args: [" + strings.Repeat("'$(params.a[*])',", 1000) + "]}]}",
		"taskSpec: {volumes: [{name: '" + strings.Repeat("$(params.v)", 1000) + "'}], steps: [{image: x, script: x}]}",
		"workspaces: [{name: w, subPath: '" + strings.Repeat("$(params.v)", 1000) + "', emptyDir: {}}]\ntaskSpec: {steps: [{image: x, script: x}]}",
	} {
		run := fixture.TaskRun(t, spec)
		run.Spec.Params = crds.Params{{Name: "v", Value: value}, {Name: "a", Value: array}}
		began := time.Now()
		_, refused := Resolve(run, nil, nil, testConfig(validation.Options{}))
		if refused == nil || !strings.Contains(refused.Message, "too large") {
			t.Errorf("%.60s: %.200v", spec, refused)
		}
		t.Log(time.Since(began), refused)
	}
}

func TestInvalidReferencesAreFoundInLinearTime(t *testing.T) {
	unknown := fixture.TaskRun(t, "taskSpec: {steps: [{image: x, script: x}]}")
	var text strings.Builder
	for i := range 80_000 {
		fmt.Fprintf(&text, "$(params.a%d)", i)
	}
	unknown.Spec.TaskSpec.Steps[0].Script = text.String()
	results := fixture.TaskRun(t, "taskSpec: {steps: [{name: a, image: x, script: x, results: [{name: r}]}, {image: x, args: ['"+
		strings.Repeat("$(steps.a.results.r)", 60_000)+"']}]}")
	for what, run := range map[string]*crds.TaskRun{"unknown parameters": unknown, "results": results} {
		cputime.Within(t, 10*time.Second, what, func() { _, _ = Resolve(run, nil, nil, testConfig(validation.Options{})) })
	}
}
