package plan

import (
	"os"
	"os/exec"
	"strings"
	"testing"

	"millrace/crds"
	"millrace/internal/cli/cmd/run/definitions"
	"millrace/test/util/filetest"
	"millrace/test/util/require"
)

// inCheckout changes to a new git checkout with the files, and returns its commit.
func inCheckout(t *testing.T, files map[string]string) string {
	t.Helper()
	t.Chdir(t.TempDir())
	t.Setenv("GIT_CONFIG_GLOBAL", os.DevNull)
	for name, text := range files {
		require.WriteFile(t, name, text)
	}
	var out []byte
	for _, args := range []string{
		"init -b topic", "-c user.name=n -c user.email=n@example.com commit --allow-empty -m m",
		"remote add origin https://user:secret@example.com/Team/App.git", "symbolic-ref refs/remotes/origin/HEAD refs/remotes/origin/main", "rev-parse HEAD",
	} {
		var err error
		if out, err = exec.CommandContext(t.Context(), "git", strings.Fields(args)...).CombinedOutput(); err != nil {
			t.Fatalf("git %s: %v: %s", args, err, out)
		}
	}
	return strings.TrimSpace(string(out))
}

const onPull = `apiVersion: tekton.dev/v1
kind: PipelineRun
metadata:
  name: on-pull
  annotations: {pipelinesascode.tekton.dev/on-event: "[pull_request]"}
  labels: {pr: "{{pull_request_number}}"}
spec:
  params:
  - {name: revision, value: "{{ revision }}"}
  - name: comment
    value: {{ trigger_comment }} # {{ sender }}
  - name: notes
    value: {{ release_body }}
  pipelineSpec:
    tasks:
    - name: show
      taskSpec:
        steps:
        - image: i
          script: |
            {{repo_url}} {{ repo_owner }} {{ repo_name }} {{ source_branch }} {{ target_branch }} {{ headers['X-Event'] }}
            {{ .Values.revision }} {{ end }} {{hash}} {{ bodyguard }}
`

func TestPlaceholdersComeFromTheCheckoutOrAFlag(t *testing.T) {
	revision := inCheckout(t, map[string]string{"ci/run.yaml": onPull})
	source := definitions.Source{Paths: []string{"ci"}}
	_, err := buildFrom(t, source, Arguments{})
	expectError(t, err, `the placeholder {{ headers['X-Event'] }} has no value; pass --placeholder 'headers['\''X-Event'\'']=VALUE'
the placeholder {{ pull_request_number }} has no value; pass --placeholder pull_request_number=VALUE
the placeholder {{ release_body }} has no value; pass --placeholder release_body=VALUE
the placeholder {{ trigger_comment }} has no value; pass --placeholder trigger_comment=VALUE`)

	const comment = "\"'\n- a: {{ revision }} # ["
	source.Placeholders = []string{"pull_request_number=7", "trigger_comment=" + comment, "headers['X-Event']=a=b", "source_branch=other", "release_body=notes"}
	r, err := buildFrom(t, source, Arguments{})
	require.NoError(t, err)
	if params := specOf(r).Params; params[0].Value.StringVal != revision || params[1].Value.StringVal != comment {
		t.Errorf("params %v, want %q and %q", params, revision, comment)
	}
	expect(t, r.Run.GetLabels(), `pr: "7"`)
	expect(t, firstTask(r).TaskSpec.Steps[0].Script,
		`"https://example.com/Team/App team app other main a=b\n{{ .Values.revision }} {{ end }} {{hash}} {{ bodyguard }}\n"`)

	source.Placeholders = []string{"revison=1"}
	_, err = buildFrom(t, source, Arguments{})
	expectError(t, err, "--placeholder revison: the files have no {{ revison }}; correct the name, or remove the flag")
}

func TestPlaceholderIsNamedOutsideACheckoutUnlessAParamReplacesIt(t *testing.T) {
	filetest.InNewDir(t)
	files := object("PipelineRun", "r", `, annotations: {pipelinesascode.tekton.dev/on-event: push}},
  spec: {pipelineRef: {name: p}, params: [{name: a, value: "{{ revision }}"}, {name: b, value: "{{ custom }}"}]`)
	_, err := build(t, files, "", Arguments{})
	expectError(t, err, "the placeholder {{ revision }} has no value; pass --placeholder revision=VALUE")
	expect(t, mustBuild(t, files, Arguments{Params: []string{"a=1"}}).Warnings,
		`['the param "b" stays {{ custom }}; if a Repository defines that name, pass --placeholder custom=VALUE']`)
}

func TestOtherFilesKeepTextThatLooksLikeAPlaceholder(t *testing.T) {
	source := fromText(withSpec("Task", "t", `steps: [{image: i, script: "{{revision}} {{ body }} {{ given }}"}]`))
	source.Placeholders = []string{"given=v"}
	r, err := buildFrom(t, source, Arguments{})
	require.NoError(t, err)
	expect(t, r.Run.(*crds.TaskRun).Spec.TaskSpec.Steps[0].Script, `"{{revision}} {{ body }} v"`)
}

func TestAnnotatedDefinitionsAreReadFromTheRepository(t *testing.T) {
	inCheckout(t, map[string]string{
		".tekton/run.yaml": object("PipelineRun", "r", `, annotations: {pipelinesascode.tekton.dev/pipeline: ci/p.yaml,
  pipelinesascode.tekton.dev/task-1: "[git-clone:0.9, unused]"}}, spec: {pipelineRef: {name: p}, params: [{name: a, value: v}]`),
		".tekton/t.yaml": withSpec("Task", "t", echo),
		"ci/p.yaml": object("Pipeline", "p", `, annotations: {pipelinesascode.tekton.dev/task: "[./ci/t.yaml]"}},
  spec: {tasks: [{name: a, taskRef: {name: t}}, {name: b, taskRef: {name: git-clone}}]`),
		"ci/t.yaml": withSpec("Task", "t", `params: [{name: a}], steps: [{image: "{{ repo_name }}:$(params.a)"}]`),
	})
	t.Chdir(".tekton")
	r, err := buildFrom(t, definitions.Source{Paths: []string{"."}}, Arguments{})
	require.NoError(t, err)
	expect(t, firstTask(r).TaskSpec.Steps, `[{image: "app:$(params.a)"}]`)
	require.Contains(t, strings.Join(r.Warnings[1:], ""), `Task "t" is defined in`, "ci/t.yaml:2, which the run uses")
	expect(t, r.Warnings[:1], `['Task "git-clone" is not in the files, and only Pipelines-as-Code fetches git-clone:0.9 (pipelinesascode.tekton.dev/task-1); `+
		`add its file with -f, or apply it to the cluster']`)
}
