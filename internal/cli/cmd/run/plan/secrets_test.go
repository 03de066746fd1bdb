package plan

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

func TestSecretGetsANewNameInEveryReference(t *testing.T) {
	run, secret := runWithSecret(t, "gh"), &Secret{}
	secret.Name, secret.Data = "gh-local", map[string][]byte{"token": {}}
	require.NoError(t, (&Plan{Run: run}).addSecrets(map[string]*Secret{"gh": secret}))
	got, _ := yaml.Marshal(run)
	if want, _ := yaml.Marshal(runWithSecret(t, secret.Name)); string(got) != string(want) {
		t.Errorf("got the run\n%s\nwant\n%s", got, want)
	}
}
