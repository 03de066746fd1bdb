package plan

import (
	"strings"
	"testing"
)

func TestSkipKeepsTheOrderThroughOmittedTasks(t *testing.T) {
	r := mustBuild(t, withSpec("Pipeline", "p", `tasks: [
  {name: e, taskRef: {name: t}, runAfter: [d, other]}, {name: a, taskRef: {name: t}}, {name: other, taskRef: {name: t}},
  {name: b, taskRef: {name: t}, params: [{name: x, value: $(tasks.a.results.r)}]}, {name: d, taskRef: {name: t}, runAfter: [b]},
  {name: f, taskRef: {name: t}, params: [{name: x, value: $(tasks.b.results.r)}]}]`),
		Arguments{Skip: []string{"b", "d"}, Results: []string{"b.r=v"}})
	expect(t, specOf(r), `{params: [{name: millrace-b-r, value: v}], pipelineSpec: {params: [{name: millrace-b-r, type: string}], tasks: [
  {name: e, taskRef: {name: t}, runAfter: [other, a]}, {name: a, taskRef: {name: t}}, {name: other, taskRef: {name: t}},
  {name: f, taskRef: {name: t}, runAfter: [a], params: [{name: x, value: $(params.millrace-b-r)}]}]}}`)
}

var usesResults = withSpec("Task", "clone", echo+`, results: [{name: sha}, {name: status}, {name: list, type: array},
  {name: obj, properties: {k: {}, l: {}}}]`) +
	withSpec("Pipeline", "p", `tasks: [{name: clone, taskRef: {name: clone}},
  {name: use, taskRef: {name: t}, when: [{cel: "'$(tasks.clone.results.sha)' != ''"}],
    params: [{name: first, value: "$(tasks.clone.results.list[1]) $(tasks.clone.results.obj.k)"}],
    matrix: {params: [{name: m, value: "$(tasks.clone.results.list[*])"}]}},
  {name: nested, pipelineSpec: {tasks: [{name: clone, taskRef: {name: t}},
    {name: b, taskRef: {name: t}, params: [{name: x, value: $(tasks.clone.results.own)}]}]}}],
  finally: [{name: report, taskRef: {name: t}, params: [{name: x, value: "$(tasks.clone.status) $(tasks.clone.results.status) $(tasks.status)"}]}],
  results: [{name: sha, value: $(tasks.clone.results.sha)}, {name: mixed, value: "$(finally.report.results.r)@$(tasks.clone.results.sha)"}]`)

func TestResultFlagReplacesEachUseOfAnOmittedTask(t *testing.T) {
	_, err := build(t, usesResults, "", Arguments{Skip: []string{"clone"}})
	var want []string
	for _, flag := range []string{"clone.list", "clone.obj.k", "clone.results.status", "clone.sha", "clone.status"} {
		want = append(want, "the run needs "+flag+" from a task that is left out; pass --result "+flag+"=VALUE")
	}
	expectError(t, err, strings.Join(want, "\n"))

	r := mustBuild(t, usesResults, Arguments{
		Skip:    []string{"clone"},
		Results: []string{"clone.sha=a'b", "clone.list=a,b", "clone.obj.k=$(params.x)", "clone.status=Failed", "clone.results.status=ok"},
	})
	spec := specOf(r)
	expect(t, spec.PipelineSpec.Tasks[0], `{name: use, taskRef: {name: t}, when: [{cel: "'$(params.millrace-clone-sha)' != ''"}],
  params: [{name: first, value: "$(params.millrace-clone-list[1]) $(params.millrace-clone-obj.k)"}],
  matrix: {params: [{name: m, value: "$(params.millrace-clone-list[*])"}]}}`)
	expect(t, spec.PipelineSpec.Tasks[1].PipelineSpec.Tasks[1].Params, `[{name: x, value: $(tasks.clone.results.own)}]`)
	expect(t, spec.PipelineSpec.Finally[0].Params,
		`[{name: x, value: "$(params.millrace-clone-status) $(params.millrace-clone-results-status) $(tasks.status)"}]`)
	expect(t, spec.PipelineSpec.Results, `[{name: mixed, value: "$(finally.report.results.r)@a'b"}]`)
	expect(t, spec.Params, `[{name: millrace-clone-list, value: [a, b]}, {name: millrace-clone-obj, value: {k: $(params.x)}},
  {name: millrace-clone-sha, value: "a'b"}, {name: millrace-clone-status, value: Failed}, {name: millrace-clone-results-status, value: ok}]`)
	expect(t, r.Run.GetAnnotations(), `millrace.dev/literals: '{"/params/millrace-clone-obj/value/k":[0,1,10]}'`)
	expect(t, r.Warnings, `['the pipeline result "sha" is left out, because it must start with a result of a task that runs']`)
}

func TestWholeObjectResultNeedsEveryKey(t *testing.T) {
	files := strings.Replace(usesResults, "$(tasks.clone.status) $(tasks.clone.results.status) $(tasks.status)", "$(tasks.clone.results.obj[*])", 1)
	_, err := build(t, files, "", Arguments{Only: []string{"report"}, Results: []string{"clone.sha=s", "clone.obj.k=v"}})
	expectError(t, err, "the run needs clone.obj.l from a task that is left out; pass --result clone.obj.l=VALUE")
}

func TestOnlyAFinallyTaskRunsItAsATask(t *testing.T) {
	r := mustBuild(t, usesResults, Arguments{
		Only: []string{"report"}, Results: []string{"clone.sha=s", "clone.status=None", "clone.results.status=ok", "tasks.status=Completed"},
	})
	spec := specOf(r).PipelineSpec
	expect(t, []any{spec.Tasks, spec.Finally, spec.Results}, `[[{name: report, taskRef: {name: t}, params: [{name: x,
  value: "$(params.millrace-clone-status) $(params.millrace-clone-results-status) $(params.millrace-tasks-status)"}]}],
  null, [{name: mixed, value: "$(tasks.report.results.r)@s"}]]`)
}

func TestResultOfAnExternalTaskGetsItsTypeFromItsUse(t *testing.T) {
	files := withSpec("Pipeline", "p", `tasks: [{name: a, taskRef: {name: t}},
  {name: b, taskRef: {name: t}, params: [{name: x, value: "$(tasks.a.results.r[*])"}]}]`)
	for result, want := range map[string]string{"a.r=c,d": "[c, d]", `a.r={"k":"v"}`: "{k: v}", "a.r.k=v": "{k: v}"} {
		expect(t, specOf(mustBuild(t, files, Arguments{Only: []string{"b"}, Results: []string{result}})).Params[0].Value, want)
	}
}

func TestInputsOfOmittedTasksAreNotRequired(t *testing.T) {
	files := object("PipelineRun", "r", `, annotations: {millrace.dev/matrix-max-parallel: "2, clone=1"}}, spec: {
  taskRunSpecs: [{pipelineTaskName: clone, serviceAccountName: git}], workspaces: [{name: auth, secret: {secretName: s}}],
  pipelineSpec: {params: [{name: url}, {name: base}, {name: tag, default: $(params.base)}, {name: propagated}],
  workspaces: [{name: auth}, {name: ssh}, {name: src}], tasks: [
    {name: clone, taskRef: {name: t}, matrix: {params: [{name: url, value: [$(params.url)]}]}, workspaces: [{name: auth}, {name: ssh}, {name: src}]},
    {name: build, params: [{name: url, value: $(params.tag)}],
      taskSpec: {params: [{name: url}, {name: propagated}], steps: [{image: $(params.url), workingDir: $(workspaces.src.path)}]}}]}`)
	args := Arguments{Skip: []string{"clone"}}
	_, err := build(t, files, "", args)
	expectError(t, err, `PipelineRun "r" requires the param "base"; pass -p base=VALUE
PipelineRun "r" requires the param "propagated"; pass -p propagated=VALUE
PipelineRun "r" requires the workspace "src"; pass -w src=SOURCE, where SOURCE is `+WorkspaceSources)

	args.Params, args.Workspaces = []string{"base=b", "propagated=p", "url=u"}, []string{"src=emptyDir", "ssh=emptyDir"}
	r := mustBuild(t, files, args)
	expect(t, []any{specOf(r).TaskRunSpecs, specOf(r).Workspaces, r.Run.GetAnnotations()},
		`[[], [{name: src, emptyDir: {}}, {name: ssh, emptyDir: {}}], {millrace.dev/matrix-max-parallel: "2"}]`)
}

func TestInvalidOmissionsSuggestAFix(t *testing.T) {
	skip := func(results ...string) Arguments { return Arguments{Skip: []string{"clone"}, Results: results} }
	for want, args := range map[string]Arguments{
		`--only clon: Pipeline "p" has no such task; use clone, nested, report, use`:                      {Only: []string{"clon"}},
		`--skip and --only cannot be combined; use one of them`:                                           {Only: []string{"use"}, Skip: []string{"use"}},
		`--skip leaves Pipeline "p" without tasks; skip fewer`:                                            {Skip: strings.Fields("clone use nested report")},
		`--result supplies a result of a task that is left out; add --skip or --only, or remove the flag`: {Results: []string{"clone.sha=1"}},
		`--result a.r: the run needs no result from the tasks that are left out; remove the flag`:         {Skip: []string{"use"}, Results: []string{"a.r="}},
		`--result sha: use TASK.NAME=VALUE`:                                                               skip("sha=1"),
		`--result clone.sha is repeated; pass it once, and separate an array's elements with commas`:      skip("clone.sha=1", "clone.sha=2"),
		`--result clone.list: the run uses the element [1]; pass at least 2 elements`:                     skip("clone.list=a"),
		`--result clone.obj.m: the result has no key "m"; use k, l`:                                       skip("clone.obj.m=a"),
		`--result clone.status: "ok" is not allowed; use Succeeded, Failed, None`:                         skip("clone.status=ok"),
		`--result clone.shaa: the run needs no such result from a task that is left out; use clone.list, ` +
			`clone.obj, clone.results.status, clone.sha, clone.status`: skip("clone.shaa=1"),
	} {
		_, err := build(t, usesResults, "", args)
		expectError(t, err, want)
	}
	_, err := build(t, usesResults, "task/clone", skip())
	expectError(t, err, `--skip, --only and --result need a Pipeline or PipelineRun, not Task "clone"; name one, or remove the flags`)
	_, err = build(t, withSpec("PipelineRun", "r", `pipelineRef: {name: p}`), "", skip())
	expectError(t, err, `--skip: the files do not define the Pipeline of PipelineRun "r"; add the definition with -f`)
}

func TestResultFlagReplacesAResultInAParamDefault(t *testing.T) {
	files := withSpec("Pipeline", "p", `params: [{name: tag, default: $(tasks.version.results.tag)}, {name: unused, default: $(tasks.version.results.other)}],
  tasks: [{name: version, taskRef: {name: t}}, {name: push, taskRef: {name: t}, params: [{name: tag, value: $(params.tag)}]}]`)
	_, err := build(t, files, "", Arguments{Only: []string{"push"}})
	expectError(t, err, "the run needs version.tag from a task that is left out; pass --result version.tag=VALUE")

	r := mustBuild(t, files, Arguments{Only: []string{"push"}, Results: []string{"version.tag=v9"}})
	expect(t, specOf(r).Params, `[{name: millrace-version-tag, value: v9}]`)
	expect(t, specOf(r).PipelineSpec.Params[0].Default, `$(params.millrace-version-tag)`)

	r = mustBuild(t, files, Arguments{Only: []string{"push"}, Params: []string{"tag=v1"}})
	expect(t, specOf(r).Params, `[{name: tag, value: v1}]`)
}
