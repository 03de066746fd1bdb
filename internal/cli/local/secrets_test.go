package local

import (
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/test/util/require"
)

// In secretRun, RENAMED marks the references to the Secret "gh". The other uses of that word are ordinary text.
const secretRun = `
spec:
  params: [{name: outer, value: RENAMED}, {name: tool, value: gh}]
  taskRunTemplate: {podTemplate: {imagePullSecrets: [{name: RENAMED}, {name: other}]}}
  workspaces:
  - {name: gh, secret: {secretName: RENAMED}}
  - {name: b, projected: {sources: [{secret: {name: RENAMED}}, {configMap: {name: gh}}]}}
  pipelineSpec:
    tasks:
    - name: remote
      taskRef: {name: gh}
      params: [{name: GITHUB_TOKEN_SECRET_NAME, value: RENAMED}, {name: GITHUB_TOKEN_SECRET_KEY, value: gh}]
    - name: gh
      params: [{name: inner, value: "$(params['outer'])"}]
      taskSpec:
        params: [{name: inner}, {name: unset, default: RENAMED}]
        volumes: [{name: v, secret: {secretName: $(params.unset)}}]
        steps:
        - script: gh
          envFrom: [{secretRef: {name: $(params.inner)}}]
          env:
          - {name: A, valueFrom: {secretKeyRef: {name: RENAMED, key: token}}}
          - {name: B, valueFrom: {secretKeyRef: {name: RENAMED, key: absent, optional: true}}}
`

func runWithSecret(t *testing.T, name string) *crds.PipelineRun {
	t.Helper()
	run := &crds.PipelineRun{}
	require.NoError(t, yaml.UnmarshalStrict([]byte(strings.ReplaceAll(secretRun, "RENAMED", name)), run))
	return run
}

func tokenEnv(name string) string { return map[string]string{"TOKEN": "hunter2"}[name] }

func TestSecretGetsANewNameInEveryReference(t *testing.T) {
	run, plan := runWithSecret(t, "gh"), &Plan{}
	require.NoError(t, plan.AddSecrets(run, []string{"gh/token=env:TOKEN", "gh/id=file:" + require.TempFile(t, "id", "a\nb\n")}, tokenEnv))
	secret := plan.secrets[0]
	if len(plan.secrets) != 1 || !strings.HasPrefix(secret.Name, "gh-") || string(secret.Data["token"]) != "hunter2" || string(secret.Data["id"]) != "a\nb\n" {
		t.Errorf("got the Secrets %v, want one called gh-… with both values", plan.secrets)
	}
	got, _ := yaml.Marshal(run)
	if want, _ := yaml.Marshal(runWithSecret(t, secret.Name)); string(got) != string(want) {
		t.Errorf("got the run\n%s\nwant\n%s", got, want)
	}
}

func TestSecretFileThatIsAlsoUploadedCausesAWarning(t *testing.T) {
	inNewDir(t, ".gitignore=ignored", "ignored=a", "exposed=b")
	plan, _, err := NewPlan([]string{"source=."}, nil, false)
	require.NoError(t, err)
	require.NoError(t, plan.AddSecrets(runWithSecret(t, "gh"), []string{"gh/token=file:ignored", "gh/id=file:exposed"}, tokenEnv))
	require.Equal(t, plan.Warnings, []string{"exposed holds a secret, but is also uploaded for every task to read; add it to .gitignore"})
}

func TestSecretErrorsNameTheFixButNotTheValue(t *testing.T) {
	large := require.TempFile(t, "large", strings.Repeat("x", 1<<20+1))
	for flags, want := range map[string]string{
		"hunter2":                               "use NAME/KEY=env:VARIABLE",
		"gh=hunter2":                            "use NAME/KEY=env:VARIABLE",
		"gh/token=hunter2":                      "write env:VARIABLE or file:PATH",
		"gh/token=env:hunter2":                  "without a $",
		"gh/token=file:/nowhere":                "no such file",
		"gh/token=file:" + large:                "larger than 1 MiB",
		"hg/token=env:TOKEN":                    "--secret hg: the run refers to no Secret of that name",
		"gh/tokn=env:TOKEN":                     `needs the key "token"; add --secret gh/token=env:VARIABLE`,
		"gh/token=env:TOKEN gh/token=env:TOKEN": "is repeated",
	} {
		err := (&Plan{}).AddSecrets(runWithSecret(t, "gh"), strings.Fields(flags), tokenEnv)
		if err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "hunter2") {
			t.Errorf("--secret %s: got %v, want %q without the value", flags, err, want)
		}
	}
}
