package plan

import (
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/internal/api/validation"
	"millrace/internal/cli/cmd/run/definitions"
	"millrace/internal/cli/lint"
	"millrace/internal/cli/runspec"
	"millrace/internal/cli/worktree"
	"millrace/internal/engine/variables"
	"millrace/test/util/require"
)

// object returns a one-line YAML object. The rest argument is raw YAML that follows metadata.name, such as "}, spec: {...".
func object(kind, name, rest string) string {
	version := crds.APIVersion
	if kind == crds.KindStepAction {
		version = crds.Group + "/" + crds.VersionStepActions
	}
	return "---\n{apiVersion: " + version + ", kind: " + kind + ", metadata: {name: " + name + rest + "}}\n"
}

func withSpec(kind, name, spec string) string { return object(kind, name, "}, spec: {"+spec) }

const echo = `steps: [{name: s, image: i}]`

// build constructs a run from files as `millrace run` does, and checks that the run passes validation.
func build(t *testing.T, files, choice string, args Arguments) (*Plan, error) {
	t.Helper()
	return buildFrom(t, definitions.Source{Paths: []string{"-"}, Stdin: strings.NewReader(files), Choice: choice}, args)
}

func fromText(files string) definitions.Source {
	return definitions.Source{Paths: []string{"-"}, Stdin: strings.NewReader(files)}
}

// read returns the input for New, as the command does.
func read(t *testing.T, source definitions.Source, args Arguments) Input {
	t.Helper()
	in := Input{Arguments: args, IsMissing: func(n Need) bool { return n.Namespace == "" }}
	for _, flag := range args.Workspaces {
		if name, value, _ := strings.Cut(flag, "="); worktree.IsSource(flag) {
			upload, err := worktree.ParseSource(name, value)
			require.NoError(t, err)
			in.Uploads = append(in.Uploads, upload)
		}
	}
	if source.Root != "" {
		tree, err := worktree.ParseWorkingTree(source.Root)
		in.WorkingTree = &WorkingTree{tree, err, tree.Checkout(t.Context())}
		in.Uploaded = &in.WorkingTree.Checkout
	} else if repository := in.Repository(); repository != nil {
		in.Uploaded = new(repository.Checkout(t.Context()))
	}
	source.Uploaded = in.Uploaded
	var err error
	in.Definitions, err = definitions.Load(t.Context(), source)
	require.NoError(t, err)
	return in
}

func buildFrom(t *testing.T, source definitions.Source, args Arguments) (*Plan, error) {
	t.Helper()
	in := read(t, source, args)
	state := func() string {
		return jsonOf([]any{in.Definitions.Objects, in.Definitions.Report, in.Arguments, in.Uploads, in.WorkingTree})
	}
	before := state()
	r, err := New(in)
	require.Equal(t, state(), before) // Guarantee 1: New never modifies its input.
	if err != nil && strings.Contains(err.Error(), "fix the errors above") {
		t.Fatalf("lint: %v", r.Findings)
	} else if err != nil {
		return r, err
	}
	options := validation.Options{Alpha: true, ParamEnum: true, CEL: true}
	switch run := r.Run.(type) {
	case *crds.PipelineRun:
		marked := *run // like the admission webhook, ignore variables in text that the annotation millrace.dev/literals marks
		marked.Spec, _ = variables.Unseal(&run.ObjectMeta, run.Spec)
		errs, _ := validation.PipelineRun(&marked, options)
		err = errs.ToAggregate()
	case *crds.TaskRun:
		errs, _ := validation.TaskRun(run, options)
		err = errs.ToAggregate()
	}
	if err != nil {
		t.Errorf("admission rejects the run: %v", err)
	}
	return r, nil
}

func mustBuild(t *testing.T, files string, args Arguments) *Plan {
	t.Helper()
	r, err := build(t, files, "", args)
	require.NoError(t, err)
	return r
}

// expect compares got with a YAML value.
func expect(t *testing.T, got any, want string) {
	t.Helper()
	var wanted any
	require.NoError(t, yaml.Unmarshal([]byte(want), &wanted))
	gotText, _ := yaml.Marshal(got)
	wantText, _ := yaml.Marshal(wanted)
	if string(gotText) != string(wantText) {
		t.Errorf("got:\n%s\nwant:\n%s", gotText, wantText)
	}
}

func expectError(t *testing.T, err error, want string) {
	t.Helper()
	if err == nil || err.Error() != want {
		t.Errorf("got the error:\n%v\nwant:\n%s", err, want)
	}
}

func firstTask(r *Plan) crds.PipelineTask {
	return r.Run.(*crds.PipelineRun).Spec.PipelineSpec.Tasks[0]
}

func TestRunCommandPicksTheNamedObjectOrDefaultsToTheTopLevelOne(t *testing.T) {
	a, b := withSpec("Task", "a", echo), withSpec("Task", "b", echo)
	inner := withSpec("Pipeline", "a", `tasks: [{name: t, taskRef: {name: a}}]`)
	outer := withSpec("Pipeline", "outer", `tasks: [{name: t, pipelineRef: {name: a}}]`)
	run := withSpec("TaskRun", `"", generateName: try-`, `taskRef: {name: b}`)
	for _, tc := range []struct{ files, choice, want string }{
		{a, "", "TaskRun a-"},
		{a + b + inner, "", "PipelineRun a-"},
		{a + inner + outer, "", "PipelineRun outer-"},
		{a + b + inner + outer + run, "", "TaskRun try-"},
		{a + b + inner + outer + run, "try", "TaskRun try-"},
		{a + b + inner + outer + run, "a", "PipelineRun a-"},
		{a + b + inner + outer + run, "task/a", "TaskRun a-"},
		{withSpec("Task", strings.Repeat("x", 56)+"-yyyyyy", echo), "", "TaskRun " + strings.Repeat("x", 56) + "-"},
		{a + b, "", "the files have 2 objects that could run; name one as an argument:\n  task/a (<stdin>:2)\n  task/b (<stdin>:4)"},
		{a, "c.yaml", "the files have no object named \"c.yaml\"; put -f before each path, or name one of these:\n  task/a (<stdin>:2)"},
		{withSpec("StepAction", "a", "image: i"), "", "the files have no PipelineRun, TaskRun, Pipeline or Task; check -f"},
	} {
		if r, err := build(t, tc.files, tc.choice, Arguments{}); err != nil {
			expectError(t, err, tc.want)
		} else if got := runspec.Kind(r.Run) + " " + r.Run.GetGenerateName() + r.Run.GetName(); got != tc.want {
			t.Errorf("choice %q: got %s, want %s", tc.choice, got, tc.want)
		}
	}
}

var parameterized = withSpec("Task", "t", echo+`, workspaces: [{name: w}, {name: o, optional: true}], params: [
  {name: s}, {name: a.b, default: ""}, {name: e, enum: [dev, prod], default: dev}, {name: list, default: [x]},
  {name: obj, properties: {k: {}, l: {}}, default: {l: d}}]`)

func TestParamsAreParsedByDeclaredType(t *testing.T) {
	for want, params := range map[string][]string{
		`[{name: s, value: "a=b,[c]"}, {name: obj, value: {k: "1,2=3"}}]`:                       {"s=a=b,[c]", "obj.k=1,2=3"},
		`[{name: s, value: '["a"]'}, {name: obj, value: {k: a, l: b}}]`:                         {`s=["a"]`, `obj={"k":"a"}`, "obj.l=b"},
		`[{name: s, value: ""}, {name: obj, value: {k: ""}}, {name: list, value: [a=1, b]}]`:    {"s=", "obj.k=", "list=a=1,b"},
		`[{name: s, value: ""}, {name: obj, value: {k: ""}}, {name: list, value: ["a,b", ""]}]`: {"s=", "obj.k=", `list=["a,b",""]`},
		`[{name: s, value: ""}, {name: obj, value: {k: ""}}, {name: list, value: []}]`:          {"s=", "obj.k=", "list="},
		`[{name: s, value: ""}, {name: obj, value: {k: ""}}, {name: a.b, value: "5"}]`:          {"s=", "obj.k=", "a.b=5"},
	} {
		expect(t, mustBuild(t, parameterized, Arguments{Params: params, Workspaces: []string{"w=emptyDir"}}).Run.(*crds.TaskRun).Spec.Params, want)
	}
}

func TestWorkspaceFlagSupportsEachVolumeSource(t *testing.T) {
	for source, want := range map[string]string{
		"emptyDir":            `emptyDir: {}`,
		"pvc:c,subPath=a,b=c": `persistentVolumeClaim: {claimName: c}, subPath: "a,b=c"`,
		"configMap:c":         `configMap: {name: c}`,
		"secret:c":            `secret: {secretName: c}`,
		"new-pvc:1Gi":         `volumeClaimTemplate: {metadata: {}, status: {}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}`,
	} {
		r := mustBuild(t, parameterized, Arguments{Params: []string{"s=", "obj.k="}, Workspaces: []string{"w=" + source}})
		expect(t, r.Run.(*crds.TaskRun).Spec.Workspaces, "[{name: w, "+want+"}]")
	}
}

func TestInvalidArgumentErrorsSuggestAFix(t *testing.T) {
	for flag, want := range map[string]string{
		"-p x=1":           `-p x: Task "t" has no such param; use a.b, e, list, obj, s`,
		"-p e":             `-p e: use NAME=VALUE`,
		"-p s=2":           `-p s is repeated; pass it once, and separate an array's elements with commas`,
		"-p e=test":        `-p e: "test" is not allowed; use dev, prod`,
		"-p list=[1]":      `-p list: the value must be an array; use a,b or a JSON array of strings, such as '["a","b"]'`,
		"-p obj=k:v":       `-p obj: the value must be an object; use obj.KEY=VALUE, or a JSON object of strings, such as '{"KEY":"VALUE"}'`,
		"-p obj.m=v":       `-p obj.m: the param has no key "m"; use k, l`,
		"-w name=w":        `-w name: Task "t" has no such workspace; use o, w`,
		"-w w=emptyDir":    `-w w is repeated; pass it once`,
		"-w o=pvc:c,ro":    `-w o=pvc:c,ro: use NAME=SOURCE[,subPath=DIR], where SOURCE is ` + WorkspaceSources,
		"-w o=new-pvc:big": `-w o=new-pvc:big: specify a size, such as new-pvc:1Gi`,
	} {
		args := Arguments{Params: []string{"s=", "obj.k="}, Workspaces: []string{"w=emptyDir"}}
		if value, ok := strings.CutPrefix(flag, "-p "); ok {
			args.Params = append(args.Params, value)
		} else {
			args.Workspaces = append(args.Workspaces, flag[3:])
		}
		_, err := build(t, parameterized, "", args)
		expectError(t, err, want)
	}
	_, err := build(t, parameterized, "", Arguments{})
	expectError(t, err, `Task "t" requires the param "s"; pass -p s=VALUE
Task "t" requires the key "k" of the param "obj"; pass -p obj.k=VALUE
Task "t" requires the workspace "w"; pass -w w=SOURCE, where SOURCE is `+WorkspaceSources)
}

func TestFlagsSupplyParamsAndWorkspacesToARunFromAFile(t *testing.T) {
	const declared = `params: [{name: a}, {name: b}], workspaces: [{name: w}], `
	const tasks = `tasks: [{name: t, taskSpec: {` + echo + `}}]`
	for _, files := range []string{
		withSpec("Pipeline", "p", declared+tasks) + withSpec("PipelineRun", "r", `pipelineRef: {name: p}, params: [{name: a, value: old}]`),
		withSpec("PipelineRun", "r", `pipelineSpec: {`+declared+tasks+`}, params: [{name: a, value: old}]`),
		withSpec("Task", "t", declared+echo) + withSpec("TaskRun", "r", `taskRef: {name: t}, params: [{name: a, value: old}]`),
		withSpec("TaskRun", "r", `taskSpec: {`+declared+echo+`}, params: [{name: a, value: old}]`),
	} {
		if p, _ := New(read(t, fromText(files), Arguments{})); len(p.Findings) > 0 {
			t.Errorf("lint reports what the flags supply: %v", p.Findings)
		}
		var got struct {
			Spec struct {
				Params     any `json:"params"`
				Workspaces any `json:"workspaces"`
			} `json:"spec"`
		}
		runspec.Convert(mustBuild(t, files, Arguments{Params: []string{"a=new", "b=2"}, Workspaces: []string{"w=emptyDir"}}).Run, &got)
		expect(t, got.Spec, `{params: [{name: a, value: new}, {name: b, value: "2"}], workspaces: [{name: w, emptyDir: {}}]}`)
	}
}

func TestParamFlagRejectsNewParamIfThePipelineDefinitionIsNotProvided(t *testing.T) {
	files := withSpec("PipelineRun", "r, uid: u, resourceVersion: '1', namespace: ci", `pipelineRef: {name: p}, params: [{name: a, value: [x]}]`)
	r := mustBuild(t, files, Arguments{Params: []string{"a=c,d"}})
	expect(t, r.Run, `{apiVersion: tekton.dev/v1, kind: PipelineRun, metadata: {generateName: r-, namespace: ci}, `+
		`spec: {pipelineRef: {name: p}, params: [{name: a, value: [c, d]}]}}`)
	expect(t, r.External, `['Pipeline "p"']`)
	_, err := build(t, files, "", Arguments{Params: []string{"b=1"}})
	expectError(t, err,
		`-p b: PipelineRun "r" does not set this param, and the files do not define the Pipeline or Task that it runs; `+
			`add the param to spec.params, or add the definition with -f`)
}

func FuzzArguments(f *testing.F) {
	f.Add(`list=["a"]`, "w=pvc:c,subPath=d")
	f.Add(`obj.k=`, "w=new-pvc:1Gi")
	d := declarations{
		params:     crds.ParamSpecs{{Name: "s"}, {Name: "list", Type: crds.ParamTypeArray}, {Name: "obj", Type: crds.ParamTypeObject}},
		workspaces: []crds.PipelineWorkspaceDeclaration{{Name: "w"}},
	}
	f.Fuzz(func(t *testing.T, param, workspace string) {
		var params crds.Params
		var bindings []crds.WorkspaceBinding
		_ = d.bind(&params, &bindings, Arguments{Params: []string{param}, Workspaces: []string{workspace}}) // most fuzzed inputs return an error
		if text, ok := strings.CutPrefix(param, "s="); ok && params[0].Value.StringVal != text {
			t.Errorf("-p %q gives %q", param, params[0].Value.StringVal)
		}
		if len(bindings) > 0 && len(bindings[0].Sources()) != 1 {
			t.Errorf("-w %q gives the sources %v", workspace, bindings[0].Sources())
		}
	})
}

func TestServiceAccountFlagReplacesTheRunsOwn(t *testing.T) {
	args := Arguments{ServiceAccount: "ci"}
	taskRun := withSpec("TaskRun", "r", `serviceAccountName: old, taskRef: {name: t}`)
	expect(t, mustBuild(t, taskRun, args).Run.(*crds.TaskRun).Spec.ServiceAccountName, "ci")
	pipeline := withSpec("Pipeline", "p", `tasks: [{name: a, taskRef: {name: t}}]`)
	expect(t, specOf(mustBuild(t, pipeline, args)).TaskRunTemplate, "{serviceAccountName: ci}")
	_, err := build(t, pipeline, "", Arguments{ServiceAccount: "ci/x"})
	expectError(t, err, "--service-account ci/x: not a valid name; use lowercase letters, digits, hyphens and dots")
}

func specOf(r *Plan) crds.PipelineRunSpec { return r.Run.(*crds.PipelineRun).Spec }

func TestExportedRunStartsFresh(t *testing.T) {
	r := mustBuild(t, object("PipelineRun", "r-abcde", `, generateName: r-, uid: u,
  labels: {team: a, tekton.dev/pipeline: r-abcde, millrace.dev/queue: q, slot.millrace.dev/q: u, pipelinesascode.tekton.dev/state: started},
  annotations: {millrace.dev/concurrency-group: g, millrace.dev/queue-ticket: "{}", millrace.dev/rerun-of: old, millrace.dev/status-message: m,
    chains.tekton.dev/signed: "true", pipelinesascode.tekton.dev/sha: s}},
  spec: {status: Cancelled, pipelineRef: {name: p}, params: [{name: a, value: "{{ sender }}"}]`), Arguments{})
	expect(t, r.Run, `{apiVersion: tekton.dev/v1, kind: PipelineRun,
  metadata: {generateName: r-, labels: {team: a}, annotations: {millrace.dev/concurrency-group: g}},
  spec: {pipelineRef: {name: p}, params: [{name: a, value: "{{ sender }}"}]}}`)

	// This manifest is a PipelineRun's child TaskRun, saved from a cluster. Its param came from a task result, so $(params.b) must stay unexpanded.
	// Its origin is unknown, so the copy saves no cache.
	r = mustBuild(t, object("TaskRun", "r-a", `, uid: u, ownerReferences: [{apiVersion: tekton.dev/v1, kind: PipelineRun, name: r, uid: v}],
  labels: {tekton.dev/task: t, tekton.dev/pipeline: p, tekton.dev/pipelineRun: r, tekton.dev/pipelineTask: a, millrace.dev/coschedule: c},
  annotations: {pipeline.tekton.dev/affinity-assistant: x, millrace.dev/literals: '{"/params/a/value":[0,1,10]}'}},
  spec: {status: TaskRunCancelled, statusMessage: m, taskRef: {name: t}, params: [{name: a, value: $(params.b)}]`), Arguments{})
	expect(t, r.Run, `{apiVersion: tekton.dev/v1, kind: TaskRun,
  metadata: {generateName: r-a-, labels: {tekton.dev/task: t},
    annotations: {millrace.dev/cache-branch: "", millrace.dev/literals: '{"/params/a/value":[0,1,10]}'}},
  spec: {taskRef: {name: t}, params: [{name: a, value: $(params.b)}]}}`)

	written := withSpec("PipelineRun", "r", `status: PipelineRunPending, pipelineRef: {name: p}`)
	expect(t, specOf(mustBuild(t, written, Arguments{})).Status, "PipelineRunPending")
}

// Only the status shows that a run with ordinary metadata has, for example, reused the tasks of a pull request.
func TestCopyOfAnExportedRunGetsNoMoreTrustThanItsStoredOrigin(t *testing.T) {
	for kind, ref := range map[string]string{"PipelineRun": "pipelineRef", "TaskRun": "taskRef"} {
		for untrusted, savesNothing := range map[string]bool{"": false, "a reason": true} {
			r := mustBuild(t, object(kind, "r", `, uid: u}, spec: {`+ref+`: {name: p}},
  status: {annotations: {`+crds.StatusCodeOrigin+`: '{"kind": "branch", "name": "main", "untrusted": "`+untrusted+`"}'}`), Arguments{})
			if branch, isSet := r.Run.GetAnnotations()[crds.AnnotationCacheBranch]; branch != "" || isSet != savesNothing {
				t.Errorf("%s, untrusted for %q: got the annotations %v", kind, untrusted, r.Run.GetAnnotations())
			}
		}
	}
}

func TestOnlyErrorsInUsedObjectsBlockTheRun(t *testing.T) {
	wanted := withSpec("PipelineRun", "wanted", `pipelineSpec: {tasks: [{name: a, taskRef: {name: t}}, {name: b, taskRef: {name: elsewhere}}]}`)
	const unparsed = "---\napiVersion: tekton.dev/v1\nkind: Task\nmetadata:\n  name: t\nspec: [\n"
	for _, tc := range []struct {
		other  string
		skip   []string
		errors int
	}{
		{withSpec("PipelineRun", "other", `description: stray, pipelineRef: {name: elsewhere}`), nil, 0},
		{strings.Replace(unparsed, "name: t", "name: u", 1), nil, 0},
		{withSpec("Task", "u", "steps: [{image: i, script: caf\xe9}]"), nil, 0},
		{withSpec("Task", "t", "steps: [{image: i, script: caf\xe9}]"), nil, 1},
		{unparsed, nil, 1},
		{withSpec("Tsak", "t", echo), nil, 1},
		{withSpec("Task", "t", echo+", stray: x"), nil, 1},
		{withSpec("Task", "t", echo+", stray: x"), []string{"a"}, 0},
		{withSpec("Task", "t", `steps: [{ref: {name: s}}]`) + withSpec("StepAction", "s", "image: i, stray: x"), nil, 1},
	} {
		source := fromText(wanted + tc.other)
		source.Choice = "wanted"
		p, err := New(read(t, source, Arguments{Skip: tc.skip}))
		if len(p.Findings) != 1 || (p.Findings[0].Severity == lint.Error) != (tc.errors == 1) || (err != nil) != (tc.errors == 1) {
			t.Errorf("%s: error %v, findings %+v; want one finding and %d errors", tc.other, err, p.Findings, tc.errors)
		}
	}
}
