package plan

import (
	"fmt"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/internal/cli/lint"
	"millrace/internal/cli/runspec"
	"millrace/test/util/filetest"
	"millrace/test/util/require"
)

const (
	toOutput   = `workspaces: [{name: output, workspace: source}]`
	catalogRef = `taskRef: {name: git-clone}, ` + toOutput
	testTask   = `{name: test, runAfter: [first], workspaces: [{name: source}], taskSpec: {workspaces: [{name: source}], ` + echo + `}}`

	mayReplace = `task "first" may put a commit in "." of workspace "source", in place of your files; ` +
		`if it only clones, name it with --clone-task; --allow-clone turns this warning off`
	unused = `no task that runs uses the workspace "source", so the result does not depend on the upload`
)

func withTasks(tasks string) string {
	return withSpec("Pipeline", "p", `params: [{name: fetch, default: "no"}], workspaces: [{name: source}], tasks: [`+tasks+`]`)
}

// beforeTest returns a Pipeline of two tasks. The task "first" has the given fields. The task "test" runs after it and uses the workspace "source".
func beforeTest(first string) string { return withTasks(`{name: first, ` + first + `}, ` + testTask) }

// inline returns the fields of a pipeline task whose embedded taskSpec runs script in the workspace "source".
func inline(script string) string {
	return fmt.Sprintf(`workspaces: [{name: source}], taskSpec: {workspaces: [{name: source}],
		steps: [{name: s, image: i, workingDir: $(workspaces.source.path), script: %q}]}`, script)
}

func verdict(warnings []string, err error) string {
	if err != nil {
		warnings = append(warnings, "error: "+err.Error())
	}
	return strings.Join(warnings, "\n")
}

// Guarantee 4.
func TestVerifyFindsWhatWouldReplaceAnUpload(t *testing.T) {
	filetest.InNewDir(t)
	resolved := func(resolver, param, value string) string {
		return beforeTest(fmt.Sprintf(`taskRef: {resolver: %s, params: [{name: %s, value: %q}]}, %s`, resolver, param, value, toOutput))
	}
	localClone := func(spec string) string {
		return beforeTest(catalogRef) + withSpec("Task", "git-clone", `workspaces: [{name: output}], `+spec)
	}
	catalogTask := withSpec("Task", "git-clone", `workspaces: [{name: output}], params: [{name: deleteExisting, default: "true"}], `+echo)
	action := func(ref string) string {
		return beforeTest(`workspaces: [{name: source}], taskSpec: {workspaces: [{name: source}],
			steps: [{name: s, ref: ` + ref + `, params: [{name: output-path, value: $(workspaces.source.path)}]}]}`)
	}
	for name, tc := range map[string]struct {
		files, into string
		args        Arguments
		want        string
	}{
		"Task in the cluster": {files: beforeTest(catalogRef), want: mayReplace},
		"hub":                 {files: resolved("hub", "name", "git-clone"), want: mayReplace},
		"git":                 {files: resolved("git", "pathInRepo", "task/git-clone/0.9/git-clone.yaml"), want: mayReplace},
		"Konflux bundle": {files: resolved("bundles", "bundle", "quay.io/konflux-ci/tekton-catalog/task-git-clone:0.1"), into: "source",
			want: strings.Replace(mayReplace, `"."`, `"source"`, 1)},
		"above the upload":               {files: beforeTest(catalogRef) + catalogTask, into: "app", want: mayReplace},
		"local catalog Task":             {files: beforeTest(catalogRef) + catalogTask, want: mayReplace},
		"local Task with another script": {files: localClone(`steps: [{image: i, script: "rm -rf $(workspaces.output.path)/*"}]`), want: mayReplace},
		"another name":                   {files: beforeTest(`taskRef: {name: fetch-source}, params: [{name: url, value: u}], ` + toOutput), want: mayReplace},
		"when is true": {
			files: beforeTest(catalogRef+`, when: [{input: $(params.fetch), operator: notin, values: ["yes"]}]`) + catalogTask, want: mayReplace,
		},
		"when is false":     {files: beforeTest(catalogRef + `, when: [{input: $(params.fetch), operator: in, values: ["yes"]}]`)},
		"when is unknown":   {files: beforeTest(catalogRef+`, when: [{cel: "'a' == 'a'"}]`) + catalogTask, want: mayReplace},
		"git clone":         {files: beforeTest(inline("git -c a=b clone \\\n https://example.test/r .")), want: mayReplace},
		"git fetch":         {files: beforeTest(inline("git init\ngit fetch origin\ngit checkout -f FETCH_HEAD")), want: mayReplace},
		"clone and copy":    {files: beforeTest(inline("git clone https://example.test/r /tmp/r\ncp -r /tmp/r/. .")), want: mayReplace},
		"git in a variable": {files: beforeTest(inline("$GIT clone https://example.test/r .")), want: mayReplace},
		"git from Python":   {files: beforeTest(inline(`subprocess.run(["git", "clone", url, "."])`)), want: mayReplace},
		"git's image":       {files: beforeTest(strings.Replace(inline(""), "image: i", "image: alpine/git, args: [clone, url, .]", 1)), want: mayReplace},
		"remote StepAction": {files: action(`{resolver: hub, params: [{name: name, value: git-clone}]}`), want: mayReplace},
		"local StepAction": {
			files: action(`{name: git-clone}`) + withSpec("StepAction", "git-clone", `params: [{name: output-path}], image: i, args: [$(params.output-path)]`),
			want:  strings.Replace(mayReplace, `"."`, `"$DIR"`, 1),
		},
		"only a name":       {files: beforeTest(`taskRef: {name: fetch-source}, ` + toOutput), want: mayReplace},
		"unknown directory": {files: beforeTest(inline(`git clone url "$TO"`)), want: strings.Replace(mayReplace, `"."`, `"$TO"`, 1)},
		"subdirectory": {
			files: beforeTest(catalogRef + `, params: [{name: subdirectory, value: src}]`),
			want:  strings.Replace(mayReplace, `"."`, `"src"`, 1),
		},
		"nested": {
			files: beforeTest(`pipelineRef: {name: inner}, workspaces: [{name: w, workspace: source}]`) + catalogTask +
				withSpec("Pipeline", "inner", `workspaces: [{name: w}],
					tasks: [{name: c, taskRef: {name: git-clone}, workspaces: [{name: output, workspace: w}]}]`),
			want: strings.Replace(mayReplace, "first", "first/c", 1),
		},
		"TaskRun": {
			files: withSpec("Task", "t", `workspaces: [{name: source, mountPath: /src}], steps: [{image: i, command: [git, clone, url, /src]}]`),
			want:  strings.Replace(mayReplace, `task "first"`, "the task", 1),
		},
		"another commit":            {files: beforeTest(inline("git checkout main; make"))},
		"source in an OCI artifact": {files: withTasks(`{name: first, taskRef: {name: git-clone-oci-ta}}`), want: unused},
		"--only is skipped": {
			files: beforeTest(`taskRef: {name: lint}, when: [{input: $(params.fetch), operator: in, values: ["yes"]}]`),
			args:  Arguments{Only: []string{"first"}},
			want:  "error: --only first: when expressions skip all that you named; pass the -p or --result values that let it run",
		},
		"no user remains": {files: beforeTest(`taskRef: {name: lint}`), args: Arguments{Only: []string{"first"}}, want: unused},

		"the steps see a deletion": {files: beforeTest(inline("rm -rf ./*\nwget -O- https://example.test/r | tar x"))},
		"harmless git commands":    {files: beforeTest(inline("git stash list; git clean -fdx build/; git -C /tmp/tools checkout v1"))},
		"--skip":                   {files: beforeTest(catalogRef), args: Arguments{Skip: []string{"first"}}},
		"--allow-clone":            {files: beforeTest(catalogRef), args: Arguments{AllowClone: true}},
		"beside the upload":        {files: beforeTest(catalogRef + `, params: [{name: subdirectory, value: config}]`), into: "app"},
		"beside it by path":        {files: beforeTest(`taskRef: {name: git-clone}, workspaces: [{name: output, workspace: source, subPath: b}]`), into: "app"},
		"credentials":              {files: beforeTest(`taskRef: {name: git-clone}, workspaces: [{name: basic-auth, workspace: source}]`)},
		"clone of a tool":          {files: beforeTest(inline("git clone --depth 1 https://example.test/r /tmp/r && /tmp/r/check ."))},
		"tool in $HOME":            {files: beforeTest(inline("git clone https://example.test/r ${HOME}/r"))},
		"comment and message":      {files: beforeTest(inline("# git clone x .\necho run git clone x first"))},
		"build directory":          {files: beforeTest(inline("rm -rf build/*; git describe"))},
		"inside a build directory": {files: beforeTest(inline("mkdir -p build && cd build && rm -rf ./*"))},
		"trailing comment":         {files: beforeTest(inline("make # needs git clone first"))},
		"temporary directory":      {files: beforeTest(inline("cd \"$(mktemp -d)\"; git clone https://example.test/r; cd r; make"))},
		"dependency":               {files: beforeTest(inline("git clone https://example.test/r third_party/r"))},
		"similar name":             {files: beforeTest(`taskRef: {name: clone-database}, ` + toOutput)},
		"after the test":           {files: withTasks(`{name: first, ` + inline("make") + `}, {name: c, runAfter: [first], ` + catalogRef + `}`)},
		"propagated workspace": {files: withSpec("PipelineRun", "r",
			`workspaces: [{name: source, emptyDir: {}}],
			pipelineSpec: {tasks: [{name: t, taskSpec: {steps: [{image: i, args: [$(workspaces.source.path)]}]}}]}`)},
	} {
		verdictWith := func(flag string) string {
			source := fromText(tc.files)
			source.Disabled, tc.args.Workspaces = map[lint.Rule]bool{"resolver-param": true}, []string{flag}
			r, err := buildFrom(t, source, tc.args)
			return verdict(r.Warnings, err)
		}
		if got := verdictWith("source=new-pvc:1Gi"); got != "" && (got != tc.want || tc.args.Only == nil) {
			t.Errorf("%s, without an upload: %s", name, got)
		}
		if got := verdictWith("source=.,into=" + tc.into); got != tc.want {
			t.Errorf("%s:\n got %s\nwant %s", name, got, tc.want)
		}
	}
}

func TestVerifyCompletedUsesWhatRanInTheCluster(t *testing.T) {
	filetest.InNewDir(t)
	const (
		bothRan    = `childReferences: [{name: c, pipelineTaskName: first}, {name: t, pipelineTaskName: test}]`
		firstRan   = `childReferences: [{name: c, pipelineTaskName: first}], skippedTasks: [{name: test, reason: Because}]`
		testRan    = `childReferences: [{name: t, pipelineTaskName: test}], skippedTasks: [{name: first, reason: Because}]`
		noneRan    = `skippedTasks: [{name: test, reason: Because}]`
		onlyTest   = `--only test: the task was skipped (Because); pass the -p or --result values that let it run`
		nothingRan = "every task was skipped, so nothing ran; pass the -p or --placeholder values that let a task run, or --allow-untested"
		catalog    = `{params: [{name: deleteExisting, default: "true"}], steps: [{image: i}]}`
		inCluster  = `pipelineRef: {name: p}, workspaces: [{name: source, emptyDir: {}}]`
	)
	guarded, noClone := beforeTest(catalogRef+`, when: [{cel: "true"}]`), beforeTest(`taskRef: {name: lint}`)
	finallyIf := func(input string) string {
		return withTasks(`{name: first, ` + inline("make") + `}], finally: [{name: test, ` + inline("make test") +
			`, when: [{input: "` + input + `", operator: in, values: [Failed]}]}`)
	}
	for name, tc := range map[string]struct {
		files, status, firstTask string
		only                     []string
		want                     string
	}{
		"guarded clone ran":                      {files: guarded, status: bothRan, firstTask: catalog, want: mayReplace},
		"cluster's git-clone deletes":            {files: beforeTest(catalogRef), status: bothRan, firstTask: catalog, want: mayReplace},
		"cluster's git-clone may keep the files": {files: beforeTest(catalogRef), status: bothRan, firstTask: `{steps: [{image: i}]}`, want: mayReplace},
		"resolved git-clone deletes": {
			files:  beforeTest(`taskRef: {resolver: bundles, params: [{name: bundle, value: b}, {name: name, value: git-clone}]}, ` + toOutput),
			status: bothRan, firstTask: catalog, want: mayReplace,
		},
		"guarded clone was skipped": {files: guarded, status: testRan},
		"cluster's Task clones": {
			files: beforeTest(`taskRef: {name: prepare}, ` + toOutput), status: bothRan,
			firstTask: `{steps: [{script: "git clone url /workspace/output"}]}`, want: mayReplace,
		},
		"cluster's Task runs a script from a param": {
			files: beforeTest(`taskRef: {name: git-cli}, ` + toOutput), status: bothRan, want: strings.Replace(mayReplace, `"."`, `"src"`, 1),
			firstTask: `{steps: [{workingDir: /workspace/output, script: "eval 'git config a b\ngit clone url src'"}]}`,
		},
		"cluster's Pipeline clones": {
			files: withSpec("PipelineRun", "r", inCluster), firstTask: catalog,
			status: bothRan + `, pipelineSpec: {tasks: [{name: first, ` + catalogRef + `}, ` + testTask + `]}`,
			want:   mayReplace,
		},
		"finally test was skipped": {files: finallyIf("$(params.fetch)"), status: firstRan},
		"no failure to report":     {files: finallyIf("$(tasks.status)"), status: firstRan},

		"only user was skipped": {files: noClone, status: firstRan, want: unused},
		"--only was skipped":    {files: noClone, status: noneRan, only: []string{"test"}, want: "error: " + onlyTest},
		"one --only ran":        {files: noClone, status: firstRan, only: []string{"first", "test"}, want: unused + "\n" + onlyTest},
		"nothing ran":           {files: noClone, status: noneRan, want: "error: " + nothingRan},
		"healthy":               {files: noClone, status: bothRan},
	} {
		r := mustBuild(t, tc.files, Arguments{Workspaces: []string{"source=."}, Only: tc.only})
		completed := *r.Run.(*crds.PipelineRun)
		require.NoError(t, yaml.Unmarshal([]byte(`{conditions: [{type: Succeeded, status: "True"}], `+tc.status+`}`), &completed.Status))
		child := decode[crds.TaskRun](t, `{metadata: {name: c}, status: {taskSpec: `+tc.firstTask+`}}`)
		if got := verdict(r.VerifyCompleted(&completed, []runspec.Run{child}, nil)); got != tc.want {
			t.Errorf("%s:\n got %s\nwant %s", name, got, tc.want)
		}
	}
}

func TestAllowUntestedOnlyWarnsOfSkippedTasks(t *testing.T) {
	const skipped = `skippedTasks: [{name: test, reason: Because}]`
	for status, want := range map[string]string{
		skipped: "every task was skipped, so nothing ran",
		skipped + `, childReferences: [{name: c, pipelineTaskName: first}]`: `no task that runs uses the workspace "source", ` +
			`so the result does not depend on the upload`,
	} {
		r := mustBuild(t, beforeTest(`taskRef: {name: lint}`), Arguments{Workspaces: []string{"source=."}})
		completed, changed := *r.Run.(*crds.PipelineRun), map[string][]string{"source": {"main.c"}}
		require.NoError(t, yaml.Unmarshal([]byte(`{conditions: [{type: Succeeded, status: "True"}], `+status+`}`), &completed.Status))
		require.Contains(t, verdict(r.VerifyCompleted(&completed, nil, changed)), "error: ")
		r.AllowUntested = true
		require.Equal(t, verdict(r.VerifyCompleted(&completed, nil, changed)), want)
	}
}

func TestVerifyWarnsOfTheUploadOfAnExportedRun(t *testing.T) {
	exported := object("TaskRun", "r", `, uid: u, annotations: {millrace.dev/local-source: source}}, spec: {taskRef: {name: t},
		workspaces: [{name: source, persistentVolumeClaim: {claimName: old}}]`)
	const want = `the workspace "source" holds an earlier upload, which tasks may have changed; pass -w source=./DIR to run on your files`
	if got := verdict(mustBuild(t, exported, Arguments{}).Warnings, nil); got != want {
		t.Errorf("got %q", got)
	}
	if got := verdict(mustBuild(t, exported, Arguments{Workspaces: []string{"source=new-pvc:1Gi"}}).Warnings, nil); got != "" {
		t.Errorf("with another binding: %q", got)
	}
}

func TestVerifyWarnsIfASavedRunHidesEditedDefinitions(t *testing.T) {
	filetest.InNewDir(t)
	files := withTasks(`{name: a, taskRef: {name: t}, workspaces: [{name: source}]}`) + withSpec("Task", "t", `workspaces: [{name: source}], `+echo)
	args := Arguments{Workspaces: []string{"source=."}}
	first := mustBuild(t, files, args).Run
	first.SetAnnotations(map[string]string{crds.AnnotationLocalSource: "source"})
	saved, err := yaml.Marshal(first)
	require.NoError(t, err)
	if got := verdict(mustBuild(t, string(saved), args).Warnings, nil); got != "" {
		t.Errorf("the saved run alone: %q", got)
	}
	got := verdict(mustBuild(t, string(saved)+"\n"+files, args).Warnings, nil)
	if !strings.HasPrefix(got, "the run in <stdin>:1") || !strings.Contains(got, "so your edits there do not apply") || strings.Count(got, "<stdin>") != 3 {
		t.Errorf("with the definitions: %q", got)
	}
}

func TestVerifyCompletedNamesTheChangesThatNoTaskMounts(t *testing.T) {
	filetest.InNewDir(t)
	r := mustBuild(t, withTasks(`{name: a, taskRef: {name: t}, workspaces: [{name: source, subPath: app}]}`), Arguments{Workspaces: []string{"source=."}})
	completed := *r.Run.(*crds.PipelineRun)
	require.NoError(t, yaml.Unmarshal([]byte(`{conditions: [{type: Succeeded, status: "True"}], childReferences: [{pipelineTaskName: a}]}`), &completed.Status))
	got := verdict(r.VerifyCompleted(&completed, nil, map[string][]string{"source": {"app/a", "apple", "lib/b"}}))
	require.Equal(t, got, "no task's subPath has your changes to apple, lib/b")
}

// A step may move the sources and clone a dependency beside them, as a GOPATH build does. That must not fail the command.
func TestOnlyACloneIntoAKnownDirectorySeemsToReplaceAnUpload(t *testing.T) {
	filetest.InNewDir(t)
	for command, want := range map[string]bool{"clone url .": true, "checkout main": true, "clone url $GOPATH/src/lib": false, "-C /tmp pull": false} {
		r := mustBuild(t, withTasks(`{name: a, `+inline("git "+command+"; make")+`}`), Arguments{Workspaces: []string{"source=."}})
		completed := *r.Run.(*crds.PipelineRun)
		require.NoError(t, yaml.Unmarshal([]byte(`childReferences: [{pipelineTaskName: a}]`), &completed.Status))
		require.Equal(t, r.SeemsToReplaceUpload(&completed, nil), want)
	}
}
