package local

import (
	"strings"
	"testing"

	"millrace/crds"
	"millrace/test/util/require"
)

const commit = "git -c user.name=n -c user.email=e@example.com commit -q"

func TestUploadedRepositoryWorksAndIsNotDownloaded(t *testing.T) {
	inNewDir(t, "a=old", "sub/b=b")
	shell(t, ".", "cd sub; git init -q; git add .; "+commit+" -m sub; cd ..; git init -q; git add . 2>&1; "+commit+" -m first; git tag v1; w sub/b edited")
	const show, private = "git describe --tags --dirty; git status --short; git diff", "find .git sub/.git -type f | sort | xargs cksum"
	want, before := shell(t, ".", show), shell(t, ".", private)
	tr := newTrip(t, ".,git=true", "source:.=.")
	require.Equal(t, shell(t, tr.workspace, show), want)
	shell(t, tr.workspace, "w a new; "+commit+" -m step a")
	must(t, tr.Download(t.Context(), tr.run))
	require.Equal(t, shell(t, ".", private+"; cat a"), before+"new")
	if printed := tr.cluster.stderr.String(); strings.Contains(printed, "Left out") {
		t.Errorf("printed %s", printed)
	}
}

func TestGitOptionNeedsTheTopOfARepository(t *testing.T) {
	inNewDir(t, "repo/sub/a")
	shell(t, "repo", "git init -q")
	for value, want := range map[string]string{
		"./repo/sub,git=true": "git=true needs the whole repository; upload /", "./repo,git=yes": "specify git=true or git=false",
	} {
		if _, _, err := NewPlan([]string{"source=" + value}, nil, false); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", value, err, want)
		}
	}
}

func TestStepsOfAnyUserMayUseTheRepository(t *testing.T) {
	inNewDir(t)
	shell(t, ".", "git init -q")
	plan, _, err := NewPlan([]string{"source=.,git=true"}, nil, false)
	must(t, err)
	run := decode[crds.TaskRun](t, `{spec: {podTemplate: {env: [{name: A, value: a}]}, workspaces: [{name: source, volumeClaimTemplate: {}}]}}`)
	must(t, plan.Apply(run, run))
	env := run.Spec.PodTemplate.Env
	require.Equal(t, len(env), 2)
	const status = "GIT_TEST_ASSUME_DIFFERENT_OWNER=1 git status --short 2>/dev/null || echo rejected"
	require.Equal(t, shell(t, ".", status), "rejected\n")
	t.Setenv(env[1].Name, env[1].Value)
	require.Equal(t, shell(t, ".", status), "")
}
