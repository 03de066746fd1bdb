package execute

import (
	"cmp"
	"fmt"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/cli/cmd/run/definitions"
	"millrace/internal/cli/cmd/run/plan"
	"millrace/internal/cli/runspec"
	"millrace/internal/cli/worktree"
	"millrace/test/util/require"
)

func TestChangedDefinitionThatTheRunTookFromElsewhereIsNamed(t *testing.T) {
	n := newNamespace(t, "t.yaml={apiVersion: tekton.dev/v1, kind: Task, metadata: {name: unit}}",
		"a.yaml={apiVersion: tekton.dev/v1beta1, kind: StepAction, metadata: {name: act}}",
		"run.yaml={apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: r}, spec: {taskRef: {name: other}}}")
	shell(t, ".", "git init -q; git add .; "+commit+" -m first; rm a.yaml; w t.yaml '{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: renamed}}'")
	r := n.createFromFile("run.yaml")
	for run, want := range map[string]string{
		`{metadata: {labels: {tekton.dev/task: unit}}, spec: {taskRef: {resolver: http}}}`:   "a.yaml t.yaml",
		`{metadata: {labels: {tekton.dev/task: other}}, spec: {taskRef: {resolver: hub}}}`:   "",
		`{metadata: {labels: {tekton.dev/task: unit}}, spec: {taskSpec: {steps: [{}]}}}`:     "",
		`{metadata: {labels: {tekton.dev/task: renamed}}, spec: {taskRef: {resolver: hub}}}`: "t.yaml",
		`{spec: {taskSpec: {steps: [{ref: {name: act}}]}}}`:                                  "a.yaml",
	} {
		warnings := r.checkDefinitions(t.Context(), []runspec.Run{decode[crds.TaskRun](t, run)}).lines()
		require.Equal(t, strings.Join(collect.Map(warnings, func(w string) string { return strings.Fields(w)[0] }), " "), want)
	}
}

func TestDefinitionIsComparedWithTheClustersCopy(t *testing.T) {
	const (
		task = `{apiVersion: tekton.dev/%s, kind: Task, metadata: {name: unit},
  spec: {params: [{name: p%s}], steps: [{image: %s, timeout: %s, script: "{{ .x }}"}]}}`
		push     = "git add .; " + commit + " -m edit; git update-ref refs/remotes/origin/main HEAD"
		annotate = "sed -i.old 's/name: unit/&, annotations: {a: b}/' ci/unit.yaml"
		instead  = `the run may have used the cluster's Task "unit" instead of ci/unit.yaml: `
		differ   = `the run used the cluster's Task "unit" instead of ci/unit.yaml: they differ; ` +
			"if the file is meant for this run as it is, run kubectl apply -f ci/unit.yaml -n "
	)
	older, applied := fmt.Sprintf(task, "v1", ", type: string", "old", "1h0m0s"), fmt.Sprintf(task, "v1", ", type: string", "new", "1h0m0s")
	for name, tc := range map[string]struct{ stored, then, namespace, upload, want string }{
		"edited":                   {stored: older, want: differ + "ci"},
		"edited and applied":       {stored: applied},
		"pushed":                   {stored: older, then: push, want: differ + "ci"},
		"pushed and applied":       {stored: applied, then: push},
		"outside the upload":       {stored: older, upload: "./app", want: differ + "ci"},
		"without an upload":        {stored: older, upload: "none", then: push, want: differ + "ci"},
		"cluster resolver":         {stored: older, namespace: "shared", want: differ + "shared"},
		"an old file matches":      {stored: older, then: "git show HEAD:ci/unit.yaml > ci/v1.yaml; " + push, want: differ + "ci"},
		"deleted from the cluster": {then: push},
		"moved and applied":        {stored: applied, then: "git mv ci old; " + push + "; git mv old ci"},
		"moved and not applied":    {stored: older, then: "git mv ci old; " + push + "; git mv old ci", want: differ + "ci"},
		"forbidden":                {stored: applied, want: instead + "forbidden (get tasks unit)"},
		"pushed and broken": {
			stored: older, then: "sed -i.old 's/spec:/spec: [/' ci/unit.yaml; " + push, want: instead + "the file is not valid; run millrace lint ci/unit.yaml",
		},
		"in another namespace": {
			stored: older, then: "sed -i.old 's/name: unit/&, namespace: a/' ci/unit.yaml",
			want: strings.Replace(instead, "may have ", "", 1) +
				`they differ; if the file is meant for this run, change its namespace "a" to "ci", and run kubectl apply -f ci/unit.yaml -n ci`,
		},
		"unknown field": {
			stored: applied, then: "sed -i.old 's/image:/arg: [x], &/' ci/unit.yaml", want: instead + "the file is not valid; run millrace lint ci/unit.yaml",
		},
		"new label":          {stored: applied, then: "sed -i.old 's/name: unit/&, labels: {a: b}/' ci/unit.yaml", want: differ + "ci"},
		"changed annotation": {stored: applied + "\n---\nmetadata: {annotations: {a: c}}", then: annotate, want: differ + "ci"},
		"applied annotation": {stored: applied + "\n---\nmetadata: {annotations: {a: b, added: c}}", then: annotate},
		"removed annotation": {
			stored: applied + "\n---\nmetadata: {annotations: {a: b}}", then: annotate + "; " + push + "; cp ci/unit.yaml.old ci/unit.yaml",
			want: differ + "ci",
		},
		"another namespace's": {stored: older, then: "sed -i.old 's/name: unit/&, namespace: prod/' ci/unit.yaml; " + push},
		"applied during the run": {
			stored: applied + "\n---\nmetadata: {managedFields: [{time: '2999-01-01T00:00:00Z'}]}",
			want:   instead + "the cluster's copy changed during the run; run it again",
		},
	} {
		t.Run(name, func(t *testing.T) {
			ref, namespace := "{name: unit}", "ci"
			if tc.namespace != "" {
				ref, namespace = "{resolver: cluster, params: [{name: name, value: unit}, {name: namespace, value: shared}]}", tc.namespace
			}
			n := newNamespace(t, "app/main", "ci/unit.yaml="+fmt.Sprintf(task, "v1beta1", "", "old", "60m"),
				`run.yaml={apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: r, labels: {tekton.dev/task: unit}},
  spec: {taskRef: `+ref+`, workspaces: [{name: source, emptyDir: {}}]}}`)
			shell(t, ".", "git init -q; "+push+"; sed -i.old s/old/new/ ci/unit.yaml; rm ci/*.old; "+tc.then)
			if tc.stored != "" {
				n.Apply("tasks/"+namespace+"/unit", strings.Split(tc.stored, "\n---\n")...)
			}
			if name == "forbidden" {
				n.Handle("GET .*/tasks/unit", func(w http.ResponseWriter, _ *http.Request) { http.Error(w, "forbidden", http.StatusForbidden) })
			}
			var in plan.Input
			var err error
			in.Definitions, err = definitions.Load(t.Context(), definitions.Source{Paths: []string{"run.yaml"}})
			must(t, err)
			if dir := cmp.Or(tc.upload, "."); dir != "none" {
				source, err := worktree.ParseSource("source", dir)
				must(t, err)
				in.Workspaces, in.Uploads = []string{"source=" + dir}, []worktree.Source{source}
			}
			p, err := plan.New(in)
			must(t, err)
			r := n.createFor(p)
			found := r.checkDefinitions(t.Context(), []runspec.Run{r.execution.run})
			require.Equal(t, strings.Join(append(found.untested, found.warnings...), "\n"), tc.want)
			if name == "edited" || name == "pushed" { // only an edit that is not pushed fails the command
				require.Equal(t, len(found.untested) > 0, name == "edited")
			}
		})
	}
}

func TestEditThatTheRunLeavesOutIsNamed(t *testing.T) {
	const tasks = `{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: git-clone}, spec: {workspaces: [{name: output}], steps: [{image: old-clone}]}}
---
{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: unit}, spec: {workspaces: [{name: source}], steps: [{image: old-unit}]}}
---
{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: deploy}, spec: {steps: [{ref: {name: apply}}], description: old-deploy}}
---
{apiVersion: tekton.dev/v1beta1, kind: StepAction, metadata: {name: apply}, spec: {image: old-apply}}
---
{apiVersion: tekton.dev/v1beta1, kind: StepAction, metadata: {name: setup}, spec: {image: old-setup}}
---
{apiVersion: tekton.dev/v1, kind: Pipeline, metadata: {name: ci}, spec: {workspaces: [{name: source}], tasks: [
  {name: fetch, taskRef: {name: git-clone}, workspaces: [{name: output, workspace: source}]},
  {name: test, runAfter: [fetch], taskRef: {name: unit}, workspaces: [{name: source}]},
  {name: vet, taskSpec: {steps: [{ref: {name: setup}}, {image: old-vet}]}},
  {name: slow, taskSpec: {steps: [{image: old-slow}]}},
  {name: notify, when: [{cel: "false"}], taskSpec: {steps: [{image: old-notify}]}},
  {name: deploy, when: [{cel: "false"}], taskRef: {name: deploy}},
  {name: docs, taskRef: {resolver: git, params: [{name: url, value: "https://host/o/r"}, {name: pathInRepo, value: docs.yaml}]}}]}}`
	completed := decode[crds.PipelineRun](t, `{status: {conditions: [{type: Succeeded, status: "True"}], skippedTasks: [{name: notify}, {name: deploy}]}}`)
	fromCluster := decode[crds.TaskRun](t, `{metadata: {labels: {tekton.dev/task: scan}}, spec: {taskRef: {name: scan}}}`)
	for edit, want := range map[string]string{
		"unit": "", "vet": "", "docs": "", "setup": "", "elsewhere": `Task "elsewhere"`,
		"clone": `Task "git-clone"`, "deploy": `Task "deploy"`, "apply": `StepAction "apply"`, "slow": `task "slow"`, "notify": `task "notify"`,
	} {
		n := newNamespace(t, "ci.yaml="+tasks, "docs.yaml={apiVersion: tekton.dev/v1, kind: Task, metadata: {name: docs}, spec: {steps: [{image: old-docs}]}}",
			"other.yaml={apiVersion: tekton.dev/v1, kind: Task, metadata: {name: elsewhere}, spec: {steps: [{image: old-elsewhere}]}}")
		shell(t, ".", "git init -q; git remote add origin https://host/o/r; git add .; "+commit+" -m first; sed -i.old s/old-"+edit+"/new/ *.yaml")
		set, err := definitions.Load(t.Context(), definitions.Source{Paths: []string{"ci.yaml", "docs.yaml"}, Root: "."})
		must(t, err)
		tree, err := worktree.ParseWorkingTree(".")
		p, err := plan.New(plan.Input{
			Skip: []string{"slow"}, CloneTasks: []string{"fetch"}, Definitions: set,
			WorkingTree: &plan.WorkingTree{Source: tree, Err: err, Checkout: tree.Checkout(t.Context())},
		})
		must(t, err)
		if want != "" {
			want = cmp.Or(map[string]string{"elsewhere": "other.yaml"}[edit], "ci.yaml") + " has your changes to " + want + ", which this run does not use"
		}
		e := &execution{plan: p, client: n.client()}
		require.Equal(t, strings.Join(e.checkDefinitions(t.Context(), []runspec.Run{fromCluster, completed}).lines(), "\n"), want)
	}
}

func TestNewOrMovedDefinitionIsNamedOnlyIfItsChangeDidNotRun(t *testing.T) {
	const (
		head     = "={apiVersion: tekton.dev/v1, kind: "
		pipeline = `Pipeline, metadata: {name: ci}, spec: {workspaces: [{name: source}], tasks: [
  {name: fetch, taskRef: {name: git-clone}, workspaces: [{name: output, workspace: source}]},
  {name: test, runAfter: [fetch], workspaces: [{name: source}], taskSpec: {workspaces: [{name: source}], steps: [{image: old-test}]}},
  {name: deploy, when: [{cel: "false"}], taskRef: {name: deploy}, description: old-task}],
  finally: [{name: report, when: [{input: $(tasks.status), operator: in, values: [Failed]}], taskSpec: {steps: [{image: old-report}]}}]}}`
		push   = "git add .; " + commit + " -m first; git update-ref refs/remotes/origin/main HEAD; "
		unused = ", which this run does not use"
	)
	later := func(file string) string {
		return "echo " + file + " > .git/info/exclude; " + push + "rm .git/info/exclude"
	}
	// If the earlier version is not valid, any task may have changed.
	repaired := "mv ci.yaml .git/; sed 's/finally: /finally: a, other: /' .git/ci.yaml > ci.yaml; " + push + "mv .git/ci.yaml ."
	eachOmittedTask := collect.Map([]string{"deploy", "report"}, func(task string) string {
		return fmt.Sprintf("ci.yaml has your changes to task %q", task) + unused
	})
	completed := decode[crds.PipelineRun](t, `{status: {conditions: [{type: Succeeded, status: "True"}], skippedTasks: [{name: deploy}, {name: report}]}}`)
	for change, want := range map[string]string{
		push + "mv deploy.yaml b.yaml":                                  "",
		push + "git mv ci.yaml b.yaml; " + commit + " -m move":          "",
		push + "cat deploy.yaml >> clone.yaml; rm deploy.yaml":          "",
		push + "sed s/old-test/new/ ci.yaml > b.yaml; rm ci.yaml":       "",
		push + "sed s/old/new/ deploy.yaml > b.yaml; rm deploy.yaml":    `b.yaml has your changes to Task "deploy"` + unused,
		push + "sed s/old-task/new/ ci.yaml > b.yaml; rm ci.yaml":       `b.yaml has your changes to task "deploy"` + unused,
		push + "sed 's/name: deploy/name: other/' deploy.yaml > b.yaml": "",
		push + "sed s/old-report/new/ ci.yaml > b.yaml; rm ci.yaml":     `b.yaml has your changes to task "report"` + unused,
		later("clone.yaml"):  "",
		later("deploy.yaml"): `deploy.yaml has your changes to Task "deploy"` + unused,
		later("deploy.yaml") + "; git add .; " + commit + " -m not-pushed": `deploy.yaml has your changes to Task "deploy"` + unused,
		later("ci.yaml"): `ci.yaml has your changes to task "deploy"` + unused,
		repaired:         strings.Join(eachOmittedTask, "\n"),
		"rm -rf .git":    "",
	} {
		n := newNamespace(t, "ci.yaml"+head+pipeline, "deploy.yaml=---\n"+head[1:]+"Task, metadata: {name: deploy}, spec: {steps: [{image: old}]}}\n",
			"clone.yaml"+head+"Task, metadata: {name: git-clone}, spec: {workspaces: [{name: output}], steps: [{image: git}]}}\n")
		shell(t, ".", "git init -q; mkdir -p .git/info; "+change)
		set, err := definitions.Load(t.Context(), definitions.Source{Paths: []string{"."}})
		must(t, err)
		tree, err := worktree.ParseWorkingTree(".")
		p, err := plan.New(plan.Input{Definitions: set, WorkingTree: &plan.WorkingTree{Source: tree, Err: err, Checkout: tree.Checkout(t.Context())}})
		must(t, err)
		if got := strings.Join((&execution{plan: p, client: n.client()}).checkDefinitions(t.Context(), []runspec.Run{completed}).lines(), "\n"); got != want {
			t.Errorf("after %s\n got: %s\nwant: %s", change, got, want)
		}
	}
}

func TestMovedDefinitionThatTheRunMayHaveFetchedIsNamed(t *testing.T) {
	n := newNamespace(t, "old.yaml={apiVersion: tekton.dev/v1, kind: Task, metadata: {name: unit}}",
		"run.yaml={apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: r}, spec: {taskRef: {name: other}}}")
	shell(t, ".", "git init -q; git add .; "+commit+" -m first; mv old.yaml new.yaml")
	run := decode[crds.TaskRun](t, `{metadata: {labels: {tekton.dev/task: unit}}, spec: {taskRef: {resolver: hub}}}`)
	warnings := n.createFromFile("run.yaml").checkDefinitions(t.Context(), []runspec.Run{run}).lines()
	require.Equal(t, collect.Map(warnings, func(w string) string { return strings.Fields(w)[0] }), []string{"new.yaml", "old.yaml"})
}

// The command has read ci.yaml, but only the controller resolves the references of a Task that is not local.
func TestStepActionOfARemoteTaskIsComparedWithTheClustersCopy(t *testing.T) {
	const (
		action = "{apiVersion: tekton.dev/v1beta1, kind: StepAction, metadata: {name: act}, spec: {image: %s}}"
		push   = "git add .; " + commit + " -m edit; git update-ref refs/remotes/origin/main HEAD"
		differ = `the run used the cluster's StepAction "act" instead of ci.yaml: they differ; ` +
			"if the file is meant for this run as it is, run kubectl apply -f ci.yaml -n ci" +
			" (this also applies the file's other objects)"
		unused = `ci.yaml has your changes to StepAction "act", which this run does not use`
	)
	for name, tc := range map[string]struct{ task, step, stored, then, want string }{
		"edited":             {"name: unit", "act", "old", ":", differ},
		"pushed":             {"name: unit", "act", "old", push, differ},
		"edited and applied": {"name: unit", "act", "new", ":", ""},
		"edited and unused":  {"name: unit", "other", "old", ":", unused},
		"pushed and unused":  {"name: unit", "other", "old", push, ""},
		"named by a param":   {"name: unit", "$(params.p)", "old", push, strings.Replace(differ, "used", "may have used", 1)},
		"Task from a URL":    {"resolver: http", "other", "old", push, strings.Replace(differ, "used", "may have used", 1)},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNamespace(t, "ci.yaml="+fmt.Sprintf(action, "old")+
				"\n---\n{apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: r}, spec: {taskRef: {name: unit}}}")
			shell(t, ".", "git init -q; "+push+"; sed -i.old s/old/new/ ci.yaml; "+tc.then)
			n.Apply("tasks/ci/unit", "spec: {steps: [{ref: {name: "+tc.step+"}}]}")
			n.Apply("stepactions/ci/act", fmt.Sprintf(action, tc.stored))
			runs := []runspec.Run{decode[crds.TaskRun](t, "spec: {taskRef: {"+tc.task+"}}")}
			found := n.createFromFile("ci.yaml").checkDefinitions(t.Context(), runs)
			require.Equal(t, strings.Join(append(found.untested, found.warnings...), "\n"), tc.want)
		})
	}
}

// createFromFile creates the run of millrace run -f FILE.
func (n *namespace) createFromFile(file string) *localRun {
	set, err := definitions.Load(n.t.Context(), definitions.Source{Paths: []string{file}})
	must(n.t, err)
	p, err := plan.New(plan.Input{Definitions: set, ReadAt: time.Now()})
	must(n.t, err)
	return n.createFor(p)
}

func TestRunWithoutAnUploadNamesWhatItDidNotTest(t *testing.T) {
	const saved = "millrace: warning: ci.yaml changed during the run, so the run did not test that; run it again\n"
	for name, tc := range map[string]struct {
		edit, want string
		readBefore time.Duration // how long before its last change the command has read the file
	}{
		"unchanged": {edit: ":"},
		"moved":     {edit: "git mv ci.yaml old.yaml; " + commit + " -m old; git update-ref refs/remotes/origin/main HEAD; mv old.yaml ci.yaml"},
		"saved":     {edit: ":", readBefore: time.Hour, want: saved},
	} {
		t.Run(name, func(t *testing.T) {
			n := newNamespace(t, "ci.yaml={apiVersion: tekton.dev/v1, kind: Task, metadata: {name: t}, spec: {steps: [{name: s, image: old}]}}")
			shell(t, ".", "git init -q; git add .; "+commit+" -m first; "+tc.edit)
			r := n.createFromFile("ci.yaml")
			r.plan.ReadAt = r.plan.ReadAt.Add(-tc.readBefore)
			r.printed.Reset()
			must(t, r.reportWhatWasTested(t.Context(), decode[crds.TaskRun](t, `{metadata: {labels: {tekton.dev/task: t}},
				status: {conditions: [{type: Succeeded, status: "True"}]}}`)))
			require.Equal(t, r.printed.String(), tc.want)
		})
	}
}

func TestEditThatANestedPipelineSkipsIsNamed(t *testing.T) {
	const (
		head  = "---\n{apiVersion: tekton.dev/v1, kind: "
		tasks = `{tasks: [{name: a, taskSpec: {steps: [{image: old-a}]}}, {name: b, taskSpec: {steps: [{image: old-b}]}}, {name: c, taskRef: {name: c}}]}`
		child = head + "Pipeline, metadata: {name: child}, spec: " + tasks + "}\n"
		task  = head + "Task, metadata: {name: c}, spec: {steps: [{image: old-c}]}}\n"
		top   = head + "PipelineRun, metadata: {name: r}, spec: {pipelineSpec: {tasks: [{name: sub, %s}]}}}\n"
		byRef = "pipelineRef: {name: child}"
	)
	for name, tc := range map[string]struct{ run, applied, spec string }{
		"inline":           {run: fmt.Sprintf(top, "pipelineSpec: "+tasks) + task},
		"embedded":         {run: fmt.Sprintf(top, byRef) + child + task},
		"from the cluster": {run: fmt.Sprintf(top, byRef) + task, applied: child, spec: byRef},
	} {
		for edit, want := range map[string]string{"a": "", "b": `task "b"`, "c": `Task "c"`} {
			t.Run(name+"/"+edit, func(t *testing.T) {
				n := newNamespace(t, "run.yaml="+tc.run, "applied.yaml="+tc.applied)
				shell(t, ".", "git init -q; git add .; "+commit+" -m first; sed -i.old s/old-"+edit+"/new/ *.yaml")
				n.Apply("pipelines/ci/child", strings.Replace(child, "old-"+edit, "new", 1))
				nested := decode[crds.PipelineRun](t, "{spec: {"+tc.spec+"}, status: {skippedTasks: [{name: b}, {name: c}]}}")
				warnings := n.createFromFile("run.yaml").checkDefinitions(t.Context(), []runspec.Run{nested, &crds.PipelineRun{}}).lines()
				_, got, _ := strings.Cut(strings.Join(warnings, "\n"), "has your changes to ")
				require.Equal(t, strings.TrimSuffix(got, ", which this run does not use"), want)
				require.Equal(t, len(warnings), min(len(want), 1))
			})
		}
	}
}

func TestFileIsCheckedThroughASymlinkAndFromOutsideItsRepository(t *testing.T) {
	const task = "={apiVersion: tekton.dev/v1, kind: Task, metadata: {name: %s}, spec: {steps: [{image: old}]}}"
	n := newNamespace(t, "r/used.yaml"+fmt.Sprintf(task, "used"), "r/other.yaml"+fmt.Sprintf(task, "other"))
	shell(t, "r", "git init -q; git add .; "+commit+" -m first; sed -i.old s/old/new/ *.yaml; ln -s used.yaml link")
	unrelated := decode[crds.TaskRun](t, "status: {steps: [{name: s, terminationReason: Skipped}]}")
	warnings := n.createFromFile("r/link").checkDefinitions(t.Context(), []runspec.Run{unrelated}).lines()
	require.Equal(t, collect.Map(warnings, filepath.Base), []string{`other.yaml has your changes to Task "other", which this run does not use`})
}
