package taskrun

import (
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/reconcile/variables"
)

// paramsFromResults marks a run's params as its parent would if they were task results.
func paramsFromResults(run *crds.TaskRun) {
	for i, param := range run.Spec.Params {
		run.Spec.Params[i].Value = variables.LiteralValue(param.Value)
	}
	run.Spec = must(variables.Seal(&run.ObjectMeta, run.Spec))
}

func TestParamsAreExpandedInOrder(t *testing.T) {
	action := &crds.StepAction{}
	check(yaml.Unmarshal([]byte("spec: {image: x, args: [$(params.y2)], params: [{name: y2, default: $(params.y1)}, {name: y1}]}"), action))
	for _, c := range []struct{ name, declared, given, want string }{
		{"path in a value", "", "{name: p, value: $(workspaces.w.path)/a}", "/workspace/w/a"},
		{"param in a value", "", "{name: p, value: $(params.q)}, {name: q, value: secret}", "$(params.q)"},
		{"one overridden default", "{name: p, default: $(params.q)}, {name: q, default: base}", "{name: q, value: given}", "base"},
		{"two references", "{name: p, default: $(params.q)$(params.r)}, {name: q}, {name: r, default: $(credentials.path)}", "{name: q, value: given}", "given/tekton/creds"},
		{"unused cycle", "{name: p, default: ok}, {name: q, default: $(params.q)}", "", "ok"},
		{"cycle", "{name: p, default: $(params.q)}, {name: q, default: $(params.p)}", "", "p -> q -> p"},
	} {
		t.Run(c.name, func(t *testing.T) {
			run := parseRun(t, "params: ["+c.given+"]\nworkspaces: [{name: w, emptyDir: {}}]\ntaskSpec: {params: ["+c.declared+
				"], steps: [{image: x, args: [$(params.p)]}, {ref: {name: a}, params: [{name: y1, value: $(params.p)}]}]}")
			spec, refused := resolve(run, nil, map[string]actionAnswer{"a": {Action: action}}, Config{})
			if c.name == "cycle" && strings.Contains(refusalText(refused), c.want) {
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

func TestResultsInEmbeddedSpecsAndBindingsStayLiteral(t *testing.T) {
	const result = "$(params.secret)$(params.none)$(context.taskRun.uid)"
	run := parseRun(t, "params: [{name: secret, value: canary}]\nworkspaces: [{name: w, emptyDir: {}}]\ntaskSpec: {steps: [{image: x}]}")
	run.Spec.TaskSpec.Steps[0].Script = variables.Literal(result) + " $(params.secret)"
	run.Spec.Workspaces[0].SubPath = variables.Literal(result)
	run.Spec = must(variables.Seal(&run.ObjectMeta, run.Spec))
	spec, refused := resolve(run, nil, nil, Config{})
	if refused != nil {
		t.Fatal(refused)
	}
	w := must(bind(run, spec.Workspaces, runVariables(run, spec), Config{}))
	if spec.Steps[0].Script != result+" canary" || w.bindings[0].SubPath != result {
		t.Errorf("script %q, subPath %q", spec.Steps[0].Script, w.bindings[0].SubPath)
	}
}

func TestResolverParamsAreSubstituted(t *testing.T) {
	run := parseRun(t, `
params: [{name: which, value: t}]
taskRef: {resolver: cluster, params: [{name: name, value: $(params.which)}, {name: namespace, value: $(context.taskRun.namespace)}]}`)
	run.Namespace = "ci"
	if key, refused := source(run, Config{}); refused != nil || key.String() != "ci/t" || taskName(run) != "t" {
		t.Errorf("got %s, %v, task name %q; want ci/t", key, refused, taskName(run))
	}
	run.Spec.TaskRef.Resolver = "git"
	if ref := resolverRef(run); ref.Params[0].Value.StringVal != "t" {
		t.Errorf("the request has params %v", ref.Params)
	}
}
