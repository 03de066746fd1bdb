package plan

import (
	"cmp"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/formats/redirect"
	"millrace/test/util/filetest"
	"millrace/test/util/require"
)

// gitSettingsOf returns the value of GIT_CONFIG_PARAMETERS in the steps of a task.
func gitSettingsOf(p *Plan, task string) string {
	var own, inherited *crds.PodTemplate
	switch run := p.Run.(type) {
	case *crds.TaskRun:
		own = run.Spec.PodTemplate
	case *crds.PipelineRun:
		inherited = run.Spec.TaskRunTemplate.PodTemplate
		if i := slices.IndexFunc(run.Spec.TaskRunSpecs, func(s crds.PipelineTaskRunSpec) bool { return s.PipelineTaskName == task }); i >= 0 {
			own = run.Spec.TaskRunSpecs[i].PodTemplate
		}
	}
	return cmp.Or(gitParameters(own), gitParameters(inherited), &corev1.EnvVar{}).Value
}

func mayFetch(p *Plan, task string) bool {
	return !strings.Contains(gitSettingsOf(p, task), "protocol.https.allow")
}

func TestGitCannotFetchInATaskThatHasAnUpload(t *testing.T) {
	filetest.InNewDir(t)
	files := withTasks(`{name: build, ` + inline("./ci.sh") + `}, {name: other, taskRef: {name: lint}},
		{name: beside, ` + catalogRef + `, params: [{name: subdirectory, value: config}]}`)
	upload := Arguments{Workspaces: []string{"source=.,into=app"}}
	p := mustBuild(t, files, upload)
	require.Equal(t, []bool{mayFetch(p, "build"), mayFetch(p, "other"), mayFetch(p, "beside")}, []bool{false, true, true})

	t.Setenv(redirect.ParametersVariable, gitSettingsOf(p, "build"))
	for _, url := range []string{"http://127.0.0.1:1/r", "https://127.0.0.1:1/r", "ssh://127.0.0.1:1/r", "git://127.0.0.1:1/r"} {
		require.Contains(t, shell(t, t.TempDir(), "git clone -q "+url+" 2>&1 || :"), "name the clone of your repository with --clone-task")
	}
	require.Equal(t, shell(t, t.TempDir(), "git init -q r; git ls-remote ./r; git ls-remote --get-url "+redirect.StandInURL), redirect.StandInURL+"\n")

	upload.AllowClone = true
	require.Equal(t, mayFetch(mustBuild(t, files, upload), "build"), true)
}

func TestUploadKeepsTheRunsOwnGitSettingsAndAllowsNoPush(t *testing.T) {
	filetest.InNewDir(t)
	const env = `podTemplate: {env: [{name: GIT_CONFIG_PARAMETERS, value: "'user.name=mine'"}]}`
	files := withSpec("PipelineRun", "r", `taskRunSpecs: [{pipelineTaskName: other, `+env+`}], taskRunTemplate: {`+env+`},
		pipelineSpec: {workspaces: [{name: source}], tasks: [{name: build, `+inline("./ci.sh")+`}, {name: other, taskRef: {name: lint}}]}`)
	p := mustBuild(t, files, Arguments{Workspaces: []string{"source=."}})
	for _, task := range []string{"build", "other"} {
		t.Setenv(redirect.ParametersVariable, gitSettingsOf(p, task))
		got := shell(t, t.TempDir(), "git init -q; git -c user.email=e commit -q --allow-empty -m m; git log --format=%an; "+
			"git push https://bot:x@127.0.0.1:1/r HEAD:main 2>&1 || :")
		require.Contains(t, got, "mine\n")
		require.Contains(t, got, "millrace run does not let a step push")
		got = shell(t, t.TempDir(), "git init -q; git -c user.email=e commit -q --allow-empty -m m; git init -q --bare r; "+
			"git push -q ./r HEAD:refs/heads/open; git config remote.o.pushurl ./r; git push o HEAD:refs/heads/closed 2>&1 || git -C r branch")
		require.Contains(t, got, "millrace run does not let a step push", "\n  open\n")
	}
}
