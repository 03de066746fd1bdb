package plan

import (
	"fmt"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/internal/cli/lint"
	"millrace/test/util/filetest"
	"millrace/test/util/require"
)

const (
	toOutput   = `workspaces: [{name: output, workspace: source}]`
	catalogRef = `taskRef: {name: git-clone}, ` + toOutput
	testTask   = `{name: test, runAfter: [first], workspaces: [{name: source}], taskSpec: {workspaces: [{name: source}], ` + echo + `}}`

	advice = ` your files in workspace "source" with a clone from the server; ` +
		`if it clones your repository, name it with --clone-task; otherwise pass --allow-clone`
	mayReplace = "git may not fetch"
	replaces   = `error: task "first" would replace` + advice
	unused     = `no task that runs uses the workspace "source", so the result does not depend on the upload`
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
		"Task in the cluster": {files: beforeTest(catalogRef), want: replaces},
		"hub":                 {files: resolved("hub", "name", "git-clone"), want: replaces},
		"git":                 {files: resolved("git", "pathInRepo", "task/git-clone/0.9/git-clone.yaml"), want: replaces},
		"Konflux bundle": {
			files: resolved("bundles", "bundle", "quay.io/konflux-ci/tekton-catalog/task-git-clone:0.1"), into: "source", want: replaces,
		},
		"above the upload":               {files: beforeTest(catalogRef) + catalogTask, into: "app", want: replaces},
		"local catalog Task":             {files: beforeTest(catalogRef) + catalogTask, want: replaces},
		"local Task with another script": {files: localClone(`steps: [{image: i, script: "rm -rf $(workspaces.output.path)/*"}]`), want: replaces},
		"another name":                   {files: beforeTest(`taskRef: {name: fetch-source}, params: [{name: url, value: u}], ` + toOutput), want: mayReplace},
		"when is true": {
			files: beforeTest(catalogRef+`, when: [{input: $(params.fetch), operator: notin, values: ["yes"]}]`) + catalogTask, want: replaces,
		},
		"when is false":     {files: beforeTest(catalogRef + `, when: [{input: $(params.fetch), operator: in, values: ["yes"]}]`)},
		"when is unknown":   {files: beforeTest(catalogRef+`, when: [{cel: "'a' == 'a'"}]`) + catalogTask, want: replaces},
		"git clone":         {files: beforeTest(inline("git -c a=b clone \\\n https://example.test/r .")), want: mayReplace},
		"git fetch":         {files: beforeTest(inline("git init\ngit fetch origin\ngit checkout -f FETCH_HEAD")), want: mayReplace},
		"git from Python":   {files: beforeTest(inline(`subprocess.run(["git", "clone", url, "."])`)), want: mayReplace},
		"git's image":       {files: beforeTest(strings.Replace(inline(""), "image: i", "image: alpine/git, args: [clone, url, .]", 1)), want: mayReplace},
		"remote StepAction": {files: action(`{resolver: hub, params: [{name: name, value: git-clone}]}`), want: mayReplace},
		"subdirectory":      {files: beforeTest(catalogRef + `, params: [{name: subdirectory, value: src}]`), want: mayReplace},
		"nested": {
			files: beforeTest(`pipelineRef: {name: inner}, workspaces: [{name: w, workspace: source}]`) + catalogTask +
				withSpec("Pipeline", "inner", `workspaces: [{name: w}],
					tasks: [{name: c, taskRef: {name: git-clone}, workspaces: [{name: output, workspace: w}]}]`),
			want: strings.Replace(replaces, "first", "first/c", 1),
		},
		"TaskRun": {
			files: withSpec("Task", "t", `workspaces: [{name: source, mountPath: /src}], steps: [{image: i, command: [git, clone, url, /src]}]`),
			want:  mayReplace,
		},
		"another commit":            {files: beforeTest(inline("git checkout main; make"))},
		"source in an OCI artifact": {files: withTasks(`{name: first, taskRef: {name: git-clone-oci-ta}}`), want: unused},
		"--only is skipped": {
			files: beforeTest(`taskRef: {name: lint}, when: [{input: $(params.fetch), operator: in, values: ["yes"]}]`),
			args:  Arguments{Only: []string{"first"}},
			want:  "error: --only first: when expressions skip all that you named; pass the -p or --result values that let it run",
		},
		"no user remains": {files: beforeTest(`taskRef: {name: lint}`), args: Arguments{Only: []string{"first"}}, want: unused},

		"harmless git commands": {files: beforeTest(inline("git stash list; git clean -fdx build/; git -C /tmp/tools checkout v1"))},
		"--skip":                {files: beforeTest(catalogRef), args: Arguments{Skip: []string{"first"}}},
		"--allow-clone":         {files: beforeTest(catalogRef), args: Arguments{AllowClone: true}},
		"beside the upload":     {files: beforeTest(catalogRef + `, params: [{name: subdirectory, value: config}]`), into: "app"},
		"beside it by path":     {files: beforeTest(`taskRef: {name: git-clone}, workspaces: [{name: output, workspace: source, subPath: b}]`), into: "app"},
		"credentials":           {files: beforeTest(`taskRef: {name: git-clone}, workspaces: [{name: basic-auth, workspace: source}]`)},
		"after the test":        {files: withTasks(`{name: first, ` + inline("make") + `}, {name: c, runAfter: [first], ` + catalogRef + `}`)},
		"propagated workspace": {files: withSpec("PipelineRun", "r",
			`workspaces: [{name: source, emptyDir: {}}],
			pipelineSpec: {tasks: [{name: t, taskSpec: {steps: [{image: i, args: [$(workspaces.source.path)]}]}}]}`)},
	} {
		verdictWith := func(flag string) string {
			source := fromText(tc.files)
			source.Disabled, tc.args.Workspaces = map[lint.Rule]bool{"resolver-param": true}, []string{flag}
			r, err := buildFrom(t, source, tc.args)
			if err == nil && tc.want == mayReplace && !mayFetch(r, "first") {
				r.Warnings = append(r.Warnings, mayReplace)
			}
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

func TestRunThatSkipsWhatTheUserAskedForFails(t *testing.T) {
	filetest.InNewDir(t)
	const (
		firstRan   = `childReferences: [{name: c, pipelineTaskName: first}], skippedTasks: [{name: test, reason: Because}]`
		noneRan    = `skippedTasks: [{name: test, reason: Because}]`
		onlyTest   = `--only test: the task was skipped (Because); pass the -p or --result values that let it run`
		nothingRan = "every task was skipped, so nothing ran"
	)
	for name, tc := range map[string]struct {
		status string
		args   Arguments
		want   string
	}{
		"--only was skipped":               {status: noneRan, args: Arguments{Only: []string{"test"}}, want: "error: " + onlyTest},
		"only the clone of --only has run": {status: firstRan, args: Arguments{Only: []string{"test"}}, want: "error: " + onlyTest},
		"one --only ran":                   {status: firstRan, args: Arguments{Only: []string{"first", "test"}}, want: onlyTest},
		"nothing ran": {
			status: noneRan, want: "error: " + nothingRan + "; pass the -p or --placeholder values that let a task run, or --allow-untested",
		},
		"nothing ran, with --allow-untested": {status: noneRan, args: Arguments{AllowUntested: true}, want: nothingRan},
		"a task ran":                         {status: firstRan},
	} {
		tc.args.Workspaces = []string{"source=."}
		r := mustBuild(t, beforeTest(`taskRef: {name: lint}`), tc.args)
		completed := *r.Run.(*crds.PipelineRun)
		require.NoError(t, yaml.Unmarshal([]byte(`{conditions: [{type: Succeeded, status: "True"}], `+tc.status+`}`), &completed.Status))
		if got := verdict(r.VerifyCompleted(&completed)); got != tc.want {
			t.Errorf("%s:\n got %s\nwant %s", name, got, tc.want)
		}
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
