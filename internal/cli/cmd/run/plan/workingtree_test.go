package plan

import (
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"millrace/internal/base/collect"
	"millrace/internal/cli/git"
	"millrace/internal/cli/gitdir"
	"millrace/test/util/filetest"
	"millrace/test/util/require"
)

// enterRepository changes to a new repository with one commit, whose remote is https://example.com/team/app. It returns the commit.
func enterRepository(t *testing.T) string {
	t.Helper()
	t.Chdir(t.TempDir())
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	t.Setenv("GIT_COMMITTER_DATE", "1700000000 +0000")
	out, err := exec.CommandContext(t.Context(), "sh", "-ec", "git init -qb topic; git remote add origin git@example.com:team/app.git; "+
		"git -c user.name=n -c user.email=e commit -q --allow-empty -m m; git rev-parse HEAD").Output()
	if err != nil {
		t.Fatal(err)
	}
	return strings.TrimSpace(string(out))
}

// substitute does what `millrace run` does without -f. It returns the report with its warnings and errors, and the run as YAML.
func substitute(t *testing.T, files string, args Arguments) (report, run string) {
	t.Helper()
	source := fromText(files)
	if !slices.Contains(args.CloneTasks, CloneNone) {
		source.Root = "."
	}
	r, err := buildFrom(t, source, args)
	lines := slices.Concat(r.Summary, r.Warnings)
	if err != nil {
		return strings.Join(append(lines, "error: "+err.Error()), "\n"), ""
	}
	text, _ := yaml.Marshal(r.Run)
	return strings.Join(lines, "\n"), string(text)
}

const (
	output    = `workspaces: [{name: output, workspace: ws}]`
	fromParam = `params: [{name: url, value: $(params.url)}]`
	catalog   = `{name: fetch, taskRef: {name: git-clone}, ` + fromParam + `, ` + output + `}`
	hubClone  = `{name: fetch, taskRef: {resolver: hub, params: [{name: name, value: git-clone}, {name: version, value: "0.9"}]}, ` +
		fromParam + `, ` + output + `}`
	makeTask   = `{name: test, runAfter: [fetch], taskRef: {name: make}, workspaces: [{name: ws}]}`
	redirected = `Running Pipeline "p" from stdin on your files, which its clones get as commit `
	replaced   = `Running Pipeline "p" from stdin on your files (-w ws=.,git=true), leaving out task "fetch"`
)

func pipelineOfTasks(tasks ...string) string {
	return withSpec("Pipeline", "p", `params: [{name: url}], workspaces: [{name: ws}], tasks: [`+strings.Join(tasks, ",")+`]`)
}

// scripted returns a pipeline task whose steps s0, s1 and so on run the scripts in the workspace ws. rest holds more of the task's fields.
func scripted(name, rest string, scripts ...string) string {
	for i, script := range scripts {
		scripts[i] = `{name: s` + string(rune('0'+i)) + `, image: i, workingDir: $(workspaces.ws.path), script: '` + script + `'}`
	}
	return `{name: ` + name + `, ` + rest + `workspaces: [{name: ws}], taskSpec: {workspaces: [{name: ws}], steps: [` + strings.Join(scripts, ",") + `]}}`
}

func remoteClone(resolver, params string) string {
	return `{name: fetch, taskRef: {resolver: ` + resolver + `, params: [` + params + `]}, ` + fromParam + `, ` + output + `}`
}

// Guarantee 4.
func TestEveryCloneThatCanRunStaysAsWritten(t *testing.T) {
	enterRepository(t)
	for name, fetch := range map[string]string{
		"hub":            hubClone,
		"cluster":        remoteClone("cluster", `{name: name, value: git-clone}, {name: namespace, value: tasks}`),
		"http":           remoteClone("http", `{name: url, value: "https://example.com/0.9/git-clone.yaml"}`),
		"OCI artifact":   remoteClone("bundles", `{name: bundle, value: b}, {name: name, value: git-clone-oci-ta}, {name: kind, value: task}`),
		"another name":   strings.Replace(catalog, "git-clone", "clone-and-test", 1),
		"script":         scripted("fetch", "", `git clone $(params.url) . && make`),
		"steps":          scripted("fetch", "", `rm -rf ./*`, `git init; git fetch $(params.url)`, `git reset --hard FETCH_HEAD`),
		"with a matrix":  strings.Replace(hubClone, "taskRef", "matrix: {params: [{name: depth, value: [a, b]}]}, taskRef", 1),
		"nested":         `{name: fetch, workspaces: [{name: ws}], pipelineSpec: {tasks: [` + scripted("inner", "", `git clone $(params.url)`) + `]}}`,
		"unknown reason": `{name: fetch, taskRef: {name: s2i}, params: [{name: SCRIPT, value: "oc new-build git@example.com:Team/app.git $(params.url)"}]}`,
	} {
		report, run := substitute(t, pipelineOfTasks(fetch, makeTask), Arguments{Params: []string{"url=https://example.com/team/app"}})
		if !strings.HasPrefix(report, redirected) || strings.Contains(report, "leaving out") || !strings.Contains(run, "name: millrace-repository") {
			t.Errorf("%s: %s", name, report)
		}
	}
}

func TestCatalogsCloneIsReplacedOnlyIfItCannotRunOrWouldDeleteFiles(t *testing.T) {
	enterRepository(t)
	installed := hubClone
	for name, tc := range map[string]struct {
		fetch string
		args  Arguments
		want  string
	}{
		"missing":             {catalog, Arguments{}, replaced},
		"missing ClusterTask": {strings.Replace(catalog, "git-clone", "git-clone, kind: ClusterTask", 1), Arguments{}, replaced},
		"--from-hub":          {catalog, Arguments{FromHub: []string{"git-clone=0.9"}}, redirected},
		"--cache":             {installed, Arguments{Caches: []string{"deps"}}, replaced},
		"-w":                  {installed, Arguments{Workspaces: []string{"ws=."}}, replaced},
		"--clone-task":        {scripted("fetch", "", "get $(params.url)"), Arguments{CloneTasks: []string{"fetch"}}, replaced},
		"--clone-task with a directory": {
			scripted("fetch", "", "get $(workspaces.ws.path)"), Arguments{CloneTasks: []string{"fetch"}, Workspaces: []string{"ws=.,into=app"}}, "into=app",
		},
		"--cache with any clone": {scripted("fetch", "", "git clone $(params.url) ."), Arguments{Caches: []string{"deps"}}, "pass --clone-task TASK"},
	} {
		if report, _ := substitute(t, pipelineOfTasks(tc.fetch, makeTask), tc.args); !strings.Contains(report, tc.want) {
			t.Errorf("%s: %s", name, report)
		}
	}
}

func TestRepositoryHasWhatTheRunExpectsOfTheServer(t *testing.T) {
	commit := enterRepository(t)
	filetest.Shell(t, ".", "git update-ref refs/remotes/origin/feature/x HEAD")
	const url, ssh = "https://example.com/team/app", "ssh://me@example.com:22/Team/App"
	for script, want := range map[string]gitdir.Redirect{
		"git clone " + url:                                  {Spellings: []string{url}, IsDefault: true},
		"git clone -b main " + ssh:                          {Spellings: []string{ssh}, IsDefault: true, Pushed: []string{"main"}},
		"git clone " + url + "; git reset origin/feature/x": {Spellings: []string{url}, IsDefault: true, Pushed: []string{"feature/x"}},
		"git clone https://a:$(cat t)@example.com/team/app": {Spellings: []string{"https://a:$(cat t)@example.com/team/app"}, IsDefault: true},
		"git fetch " + url + ".git main " + commit:          {Spellings: []string{url + ".git"}},
		"git clone " + url + "-config; git clone " + url:    {Spellings: []string{url}, IsDefault: true},
	} {
		source := fromText(pipelineOfTasks(scripted("ci", "", script)))
		source.Root = "."
		p, err := buildFrom(t, source, Arguments{})
		require.NoError(t, err)
		require.Equal(t, *p.Uploads[0].Redirect, want)
	}
}

func TestWorkingTreeDecisions(t *testing.T) {
	enterRepository(t)
	with := func(params string) string { return strings.Replace(catalog, "params: [", "params: ["+params+", ", 1) }
	other := func(name, url, dir string) string {
		return `{name: ` + name + `, taskRef: {name: git-clone}, params: [{name: url, value: "` + url + `"},
			{name: subdirectory, value: ` + dir + `}], ` + output + `}`
	}
	after := func(task string) string {
		return strings.Replace(catalog, "taskRef", "runAfter: ["+task+"], taskRef", 1)
	}
	const bundle = `{name: bundle, value: "quay.io/konflux-ci/tekton-catalog/task-git-clone:0.1"}, {name: name, value: git-clone}, {name: kind, value: task}`
	noClone := strings.Replace(makeTask, "runAfter: [fetch], ", "", 1)
	for name, test := range map[string]struct {
		files string
		args  Arguments
		want  string // a part of the report, which has an error only if this has one
	}{
		"subdirectory": {files: pipelineOfTasks(with(`{name: SUBDIRECTORY, value: app}`), makeTask), want: "(-w ws=.,into=app,git=true)"},
		"subPath": {
			files: pipelineOfTasks(strings.Replace(with(`{name: subdirectory, value: b}`), "workspace: ws", "workspace: ws, subPath: a", 1), makeTask),
			want:  "(-w ws=.,into=a/b,git=true)",
		},
		"Konflux": {
			files: pipelineOfTasks(remoteClone("bundles", bundle), makeTask), args: Arguments{CloneTasks: []string{"fetch"}},
			want: "(-w ws=.,into=source,git=true)",
		},
		"unknown directory": {
			files: pipelineOfTasks(with(`{name: subdirectory, value: $(context.taskRun.name)}`), makeTask),
			want:  `error: task "fetch" clones into $(context.taskRun.name), which is not known before the run; make it clone into a fixed directory`,
		},
		"directory named after the run": {
			files: pipelineOfTasks(with(`{name: subdirectory, value: $(context.pipelineRun.name)}`), makeTask),
			want:  "(-w ws=.,into=$(context.pipelineRun.name),git=true)",
		},
		"user's options": {
			files: pipelineOfTasks(with(`{name: subdirectory, value: app}`), makeTask), args: Arguments{Workspaces: []string{"ws=.,size=5Gi,git=false"}},
			want: "(-w ws=.,size=5Gi,git=false,into=app)",
		},
		"user's volume": {
			files: pipelineOfTasks(catalog, makeTask), args: Arguments{Workspaces: []string{"ws=emptyDir"}},
			want: "error: -w ws=emptyDir: this workspace receives",
		},
		"none": {
			files: pipelineOfTasks(catalog, makeTask),
			args:  Arguments{CloneTasks: []string{"none"}, Params: []string{"url=u"}, Workspaces: []string{"ws=emptyDir"}},
			want:  "from stdin as written, without your files",
		},
		"--only": {files: pipelineOfTasks(catalog, makeTask), args: Arguments{Only: []string{"test"}}, want: replaced},
		"--only the clone": {
			files: pipelineOfTasks(catalog, makeTask), args: Arguments{Only: []string{"fetch"}}, want: "error: --only fetch: your files replace that task",
		},
		"only a clone": {files: pipelineOfTasks(catalog), want: "error: nothing runs after the clone"},
		"when skips all but the clone": {
			files: pipelineOfTasks(catalog, scripted("test", `when: [{input: a, operator: in, values: [b]}], `, `make`)),
			want:  "error: nothing runs after the clone that your files replace; check whether when expressions skip the other tasks",
		},
		"cleanup": {
			files: pipelineOfTasks(scripted("init", "", `D=$(workspaces.ws.path); rm -rf "${D:?}"/*`), after("init"), makeTask),
			want:  `error: task "init" uses the workspace "ws" before task "fetch", and would find the upload there; pass --skip init`,
		},
		"--only keeps the clone": {
			files: pipelineOfTasks(scripted("fetch", "", "git clone $(params.url) ."), scripted("deploy", "runAfter: [fetch], ", "up $(params.url)"),
				scripted("test", "runAfter: [deploy], ", "make")),
			args: Arguments{Only: []string{"test"}}, want: ", keeping fetch for the source\n",
		},
		"--skip of the clone": {
			files: pipelineOfTasks(scripted("fetch", "", "git clone $(params.url) ."), makeTask), args: Arguments{Skip: []string{"fetch"}},
			want: "on your files (-w ws=.,git=true)",
		},
		"--clone-task for a clone into an unknown directory": {
			files: pipelineOfTasks(scripted("fetch", "", "git clone $(params.url) app"),
				strings.Replace(scripted("test", "runAfter: [fetch], ", "make"), ".path)", ".path)/app", 1)),
			args: Arguments{CloneTasks: []string{"fetch"}}, want: `error: a task uses app in workspace "ws", which your files lack; pass -w ws=.,into=app`,
		},
		"a branch in the group": {
			files: object("Pipeline", "p", `, annotations: {millrace.dev/concurrency-group: $(params.branch)}},
				spec: {params: [{name: branch, default: main}], workspaces: [{name: ws}], tasks: [`+noClone+`]`),
			want: "Supplied -p branch=local-",
		},
		"--allow-clone": {
			files: pipelineOfTasks(scripted("ci", "", "git clone https://example.com/bats /tmp/bats")), args: Arguments{AllowClone: true},
			want: "on your files (-w ws=.,git=true)",
		},
		"second repository": {files: pipelineOfTasks(catalog, other("charts", "https://example.com/team/charts", "c"), makeTask), want: replaced},
		"second repository on top": {
			files: pipelineOfTasks(catalog, other("charts", "https://example.com/team/charts", "."), makeTask),
			want:  `error: task "charts" would replace your files in workspace "ws"`,
		},
		"only another repository": {
			files: pipelineOfTasks(other("fetch", "https://user:token@example.com/team/lib", "."), makeTask),
			want:  `error: task "fetch" clones https://example.com/team/lib, which is not a remote of this repository; add it with git remote add`,
		},
		"named": {
			files: pipelineOfTasks(other("fetch", "https://example.com/team/lib", "."), makeTask), args: Arguments{CloneTasks: []string{"fetch"}},
			want: replaced,
		},
		"misspelt": {
			files: pipelineOfTasks(catalog, makeTask), args: Arguments{CloneTasks: []string{"fetc"}},
			want: "error: --clone-task fetc: no such task or step of your files runs; use auto, none, fetch, test",
		},
		"two unknown repositories": {
			files: pipelineOfTasks(catalog, other("lib", "$(params.url)-lib", "lib"), makeTask),
			want:  replaced,
		},
		"two directories": {
			files: pipelineOfTasks(catalog, other("again", "$(params.url)", "b"), makeTask),
			want:  `error: the repository is cloned into both . and b of workspace "ws"`,
		},
		"tool": {
			files: pipelineOfTasks(catalog, scripted("ci", "runAfter: [fetch], ", `git clone https://example.com/bats /tmp/bats; make`)),
			want:  replaced,
		},
		"reset": {
			files: pipelineOfTasks(catalog, scripted("ci", "runAfter: [fetch], ", `git reset --hard; make`)),
			want:  replaced,
		},
		"matrix": {
			files: pipelineOfTasks(strings.Replace(catalog, "taskRef", "matrix: {params: [{name: revision, value: [a, b]}]}, taskRef", 1), makeTask),
			want:  `error: task "fetch" clones once for each combination`,
		},
		"nested": {
			files: pipelineOfTasks(`{name: outer, workspaces: [{name: ws}],
				pipelineSpec: {workspaces: [{name: ws}], tasks: [` + catalog + `,` + makeTask + `]}}`),
			want: `error: task "outer/fetch" clones inside a nested pipeline`,
		},
		"remote Pipeline": {
			files: withSpec("PipelineRun", "r", `pipelineRef: {name: p}`),
			want:  "on your files, which its clones get",
		},
		"forgotten binding": {files: pipelineOfTasks(catalog, `{name: test, runAfter: [fetch], taskRef: {name: make}}`), want: "no task gets your files"},
		"no clone":          {files: pipelineOfTasks(noClone), want: "on your files (-w ws=.,git=true)"},
		"a service named checkout": {
			files: pipelineOfTasks(noClone, `{name: checkout, runAfter: [test], taskRef: {name: kaniko}}`), want: "on your files (-w ws=.,git=true)",
		},
		"no workspace": {files: withSpec("Task", "t", echo), want: "found no workspace for your files, so none are uploaded\nno task gets your files"},
		"new PVC": {
			files: withSpec("TaskRun", "r", `workspaces: [{name: shared, volumeClaimTemplate: {}}], taskSpec: {workspaces: [{name: shared}], `+echo+`}`),
			want:  "(-w shared=.,git=true)",
		},
		"existing PVC": {
			files: withSpec("TaskRun", "r", `workspaces: [{name: data, persistentVolumeClaim: {claimName: c}}],
				taskSpec: {workspaces: [{name: data}], `+echo+`}`),
			want: `error: cannot tell whether the PVC of workspace "data" holds the source`,
		},
		"two workspaces": {
			files: withSpec("Task", "t", `workspaces: [{name: a}, {name: b}], `+echo),
			want:  "error: cannot tell which of the workspaces a, b takes your files",
		},
		"source and cache": {
			files: withSpec("Task", "t", `workspaces: [{name: cache}, {name: source}], `+echo),
			want:  "(-w source=.,git=true)\nSupplied -w cache=new-pvc:1Gi",
		},
		"ClusterTask": {
			files: pipelineOfTasks(catalog, strings.Replace(makeTask, "make", "make, kind: ClusterTask", 1)),
			want:  "Supplied the kind Task for the ClusterTask make",
		},
	} {
		report, _ := substitute(t, test.files, test.args)
		if !strings.Contains(report, test.want) || strings.Contains(report, "error: ") != strings.Contains(test.want, "error: ") {
			t.Errorf("%s: got\n%s\nwant\n%s", name, report, test.want)
		}
	}
}

func TestWorkingTreeSuppliesTheClonesResults(t *testing.T) {
	commit := enterRepository(t)
	files := func(results ...string) string {
		uses := strings.Join(collect.Map(results, func(r string) string { return "$(tasks.fetch.results." + r + ")" }), " ")
		return withSpec("Pipeline", "p", `params: [{name: url}], workspaces: [{name: ws}], results: [{name: c, value: $(tasks.fetch.results.commit)}],
			tasks: [`+catalog+`, {name: test, taskRef: {name: make}, workspaces: [{name: ws}], params: [{name: a, value: "`+uses+`"}]}],
			finally: [{name: report, taskRef: {name: report}, params: [{name: a, value: $(tasks.fetch.status)}]}]`)
	}
	report, run := substitute(t, files("CHAINS-GIT_COMMIT", "commit", "committer-date", "short-commit", "url"),
		Arguments{Results: []string{"fetch.commit=mine"}})
	require.Equal(t, report, replaced+"\nSupplied --result fetch.CHAINS-GIT_COMMIT="+commit+" --result fetch.committer-date=1700000000 "+
		"--result fetch.short-commit="+commit[:7]+" --result fetch.status=Succeeded --result fetch.url=https://example.com/team/app")
	require.Contains(t, run, "name: millrace-fetch-commit\n    value: mine\n", "name: millrace-fetch-status\n    value: Succeeded\n")
	report, _ = substitute(t, files("version"), Arguments{})
	require.Contains(t, report, "error: the run needs fetch.version from a task that is left out; pass --result fetch.version=VALUE")
}

// Guarantees 3 and 5.
func TestWorkingTreeAsksOnlyForSecretsAndSettings(t *testing.T) {
	commit := enterRepository(t)
	files := object("PipelineRun", "r", `, annotations: {pipelinesascode.tekton.dev/on-event: push, number: "{{ pull_request_number }}"}}, spec: {
		params: [{name: url, value: "{{ repo_url }}"}],
		workspaces: [{name: ws, emptyDir: {}}, {name: auth, secret: {secretName: "{{ git_auth_secret }}"}},
		  {name: netrc, secret: {secretName: "{{ sender }}"}}],
		pipelineSpec: {params: [{name: url}, {name: rev}, {name: depth}, {name: image}, {name: git-branch}],
		workspaces: [{name: ws}, {name: auth}, {name: netrc, optional: true}, {name: maven-repo}, {name: docker-config}], tasks: [
		{name: fetch, taskRef: {name: git-clone}, workspaces: [{name: output, workspace: ws}, {name: basic-auth, workspace: auth}],
		  params: [{name: url, value: $(params.url)}, {name: revision, value: $(params.rev)}, {name: depth, value: $(params.depth)}]},
		{name: build, runAfter: [fetch], taskRef: {name: build}, params: [{name: a, value: "$(params.image):$(params.rev) $(params.git-branch)"}],
		  workspaces: [{name: ws}, {name: netrc}, {name: maven-repo}, {name: docker-config}]}]}`)
	report, _ := substitute(t, files, Arguments{})
	require.Equal(t, report, `Running PipelineRun "r" from stdin on your files (-w ws=.,git=true), leaving out task "fetch"
Supplied -p rev=`+commit+` -p git-branch=`+git.In(".").Checkout(t.Context()).LocalBranch()+
		` -w maven-repo=new-pvc:1Gi, and nothing for the optional workspace "netrc", number
error: PipelineRun "r" requires the param "image"; pass -p image=VALUE
PipelineRun "r" requires the workspace "docker-config"; pass -w docker-config=SOURCE, where SOURCE is `+WorkspaceSources)
}

func TestWorkingTreeReplacesOneStepOfATask(t *testing.T) {
	commit := enterRepository(t)
	task := withSpec("Task", "ci", `params: [{name: url}], workspaces: [{name: src, mountPath: /go/src}, {name: ssh}],
		results: [{name: commit, value: $(steps.get.results.commit)}], steps: [
		{name: get, ref: {name: git-clone}, params: [{name: url, value: $(params.url)}, {name: output-path, value: $(workspaces.src.path)/app},
		  {name: ssh-directory-path, value: $(workspaces.ssh.path)}]},
		{name: test, image: i, command: [make], args: [$(steps.get.results.commit)]}]`)
	action := withSpec("StepAction", "git-clone", `params: [{name: url}, {name: output-path}, {name: ssh-directory-path}],
		results: [{name: commit}], image: i,
		env: [{name: U, value: $(params.url)}, {name: P, value: $(params.output-path)}, {name: S, value: $(params.ssh-directory-path)}],
		script: 'prepare; /ko-app/git-init -url="$U" -path="$P"'`)
	for _, files := range []string{task, task + action} {
		report, run := substitute(t, files, Arguments{CloneTasks: []string{"get"}})
		require.Equal(t, report, `Running Task "ci" from stdin on your files (-w src=.,into=app,git=true), leaving out step "get"`+
			"\nSupplied --result get.commit="+commit)
		run = regexp.MustCompile(`(?s)  podTemplate:.*  taskSpec:`).ReplaceAllString(run, "") // it has only git's settings
		if !strings.Contains(run, "args:\n      - "+commit) || strings.Contains(run, "ssh") || strings.Contains(run, "url") {
			t.Errorf("the run is\n%s", run)
		}
	}
	pipeline := withSpec("Pipeline", "p", `params: [{name: url}], workspaces: [{name: src}, {name: ssh}], tasks: [
		{name: ci, taskRef: {name: ci}, `+fromParam+`, workspaces: [{name: src}, {name: ssh}]},
		{name: tag, taskRef: {name: tag}, params: [{name: a, value: $(tasks.ci.results.commit)}]}]`)
	report, run := substitute(t, task+pipeline, Arguments{CloneTasks: []string{"ci/get"}, Results: []string{"get.commit=mine"}})
	require.Contains(t, report, `leaving out step "ci/get"`+"\nSupplied --result ci.commit="+commit)
	require.Contains(t, run, "args:\n          - mine\n", "runAfter:\n      - ci\n")
}

func TestWorkingTreeDropsTheVolumesOfAReplacedStep(t *testing.T) {
	enterRepository(t)
	report, run := substitute(t, withSpec("Task", "ci", `params: [{name: secret}], workspaces: [{name: src}],
		volumes: [{name: key, secret: {secretName: $(params.secret)}}, {name: kept, emptyDir: {}}], steps: [
		{image: alpine/git, args: [clone, "https://example.com/team/app", /workspace/src],
		  volumeMounts: [{name: key, mountPath: /k}, {name: kept, mountPath: /t}]},
		{image: i, script: make, volumeMounts: [{name: kept, mountPath: /t}]}]`), Arguments{CloneTasks: []string{"unnamed-0"}})
	if !strings.HasSuffix(report, `leaving out step "unnamed-0"`) || strings.Contains(run, "secret") ||
		!strings.Contains(run, "emptyDir: {}\n      name: kept") {
		t.Errorf("%s\n%s", report, run)
	}
}

func TestWorkingTreeIsNotConfusedWithAFileNamedLikeTheFlag(t *testing.T) {
	enterRepository(t)
	if err := os.Symlink(t.TempDir(), ".,git=true"); err != nil {
		t.Fatal(err)
	}
	source := fromText(pipelineOfTasks(catalog, makeTask))
	source.Root = "."
	p, err := buildFrom(t, source, Arguments{})
	require.NoError(t, err)
	require.Equal(t, []any{p.Uploads[0].Dir, p.Uploads[0].Tree.Files}, []any{".", 1})
}

func TestCloneNeedsNoLogin(t *testing.T) {
	enterRepository(t)
	_, run := substitute(t, object("PipelineRun", "r", `, annotations: {pipelinesascode.tekton.dev/on-event: push}}, spec: {
		workspaces: [{name: auth, secret: {secretName: "{{ git_auth_secret }}"}}],
		pipelineSpec: {workspaces: [{name: ws}, {name: auth}, {name: key}],
		tasks: [{name: fetch, taskRef: {name: get}, params: [{name: url, value: "{{ repo_url }}"}],
		workspaces: [{name: output, workspace: ws}, {name: login, workspace: auth}, {name: ssh-directory, workspace: key}]}]}`), Arguments{})
	require.Equal(t, strings.Count(run, "path: .git-credentials"), 2)
}

func TestReplacedCloneNeedsNoLogin(t *testing.T) {
	enterRepository(t)
	_, run := substitute(t, object("PipelineRun", "r", `, annotations: {pipelinesascode.tekton.dev/on-event: push}}, spec: {
		workspaces: [{name: ws, emptyDir: {}}, {name: auth, secret: {secretName: "{{ git_auth_secret }}"}}],
		pipelineSpec: {workspaces: [{name: ws}, {name: auth}], tasks: [
		{name: fetch, taskRef: {name: git-clone}, workspaces: [{name: output, workspace: ws}], params: [{name: url, value: "{{ repo_url }}"}]},
		{name: build, runAfter: [fetch], taskRef: {name: build}, workspaces: [{name: ws}, {name: auth}]}]}`), Arguments{})
	require.Equal(t, strings.Count(run, "path: .git-credentials"), 1)
}
