package cli

import (
	"regexp"
	"strings"
	"testing"

	"millrace/test/util/require"
)

// advised returns the words of the advice that the first group of pattern matches.
func advised(t *testing.T, output, pattern string) []string {
	t.Helper()
	match := regexp.MustCompile(pattern).FindStringSubmatch(output)
	if match == nil {
		t.Fatalf("no advice matches %s:\n%s", pattern, output)
	}
	return strings.Fields(match[1])
}

// guardedPipeline returns a Pipeline in which "publish" and "announce" depend on a task "test" with the given fields.
func guardedPipeline(test string) string {
	return `{apiVersion: tekton.dev/v1, kind: Pipeline, metadata: {name: ci}, spec: {workspaces: [{name: source}], tasks: [
  {name: fetch, taskRef: {name: git-clone}, workspaces: [{name: output, workspace: source}]},
  {name: lint, runAfter: [fetch], workspaces: [{name: source}], taskSpec: {steps: [{image: i}]}},
  {name: test, runAfter: [fetch], workspaces: [{name: source}], ` + test + `},
  {name: package, runAfter: [test], taskSpec: {steps: [{image: i}]}},
  {name: publish, runAfter: [package], taskSpec: {steps: [{image: i}]}}], finally: [
  {name: announce, when: [{input: $(tasks.status), operator: in, values: [Succeeded]}], taskSpec: {steps: [{image: i}]}},
  {name: report, params: [{name: s, value: $(tasks.publish.status)}], taskSpec: {steps: [{image: i}]}},
  {name: cleanup, taskSpec: {steps: [{image: i}]}}]}}`
}

func TestAdvisedSkipLeavesOutTheDependents(t *testing.T) {
	l := newLoop(t, guardedPipeline("taskRef: {name: absent}"))
	l.server.Forbid("/storageclasses|accessreviews")
	l.server.Forbid("^POST .*/pipelineruns")
	_, _, errOut := l.run()
	l.expect("fetch lint cleanup", "", advised(t, errOut, `pass (--skip .*)`)...)
}

func TestAdvisedOnlyKeepsTheTasksBefore(t *testing.T) {
	l := newLoop(t, guardedPipeline(oneStep("s", "make test")))
	_, errOut := l.selected("publish")
	l.expect("fetch test package publish", "", advised(t, errOut, `pass (--only .*)`)...)
}

func TestRunWarnsOfEachDefinitionThatSecretDoesNotReach(t *testing.T) {
	const env = "env: [{name: T, valueFrom: {secretKeyRef: {name: api, key: token}}}]"
	l := newLoop(t, `{apiVersion: tekton.dev/v1, kind: Pipeline, metadata: {name: ci}, spec: {tasks: [
  {name: own, taskSpec: {steps: [{image: i, `+env+`}, {ref: {name: direct}}]}}, {name: a, taskRef: {name: publish}},
  {name: b, taskRef: {name: outer}}, {name: c, taskRef: {name: by-param}, params: [{name: login, value: api}]},
  {name: d, taskRef: {name: reached}, params: [{name: api-secret, value: api}]}]}}`)
	l.server.Forbid("^POST .*/pipelineruns")
	l.server.Apply("secrets/team/api", "data: {token: eA==}")
	l.server.Apply("stepactions/team/direct", "spec: {image: i, "+env+"}")
	l.server.Apply("stepactions/team/inner", "spec: {image: i, "+env+"}")
	l.server.Apply("tasks/team/publish", "spec: {steps: [{image: i, envFrom: [{secretRef: {name: api, optional: true}}]}]}")
	l.server.Apply("tasks/team/outer", "spec: {steps: [{ref: {name: inner}}]}")
	l.server.Apply("tasks/team/by-param", "spec: {params: [{name: login}], steps: [{image: i, envFrom: [{secretRef: {name: $(params.login)}}]}]}")
	l.server.Apply("tasks/team/reached",
		"spec: {params: [{name: api-secret, default: api}], steps: [{image: i, envFrom: [{secretRef: {name: $(params.api-secret)}}]}]}")
	_, _, errOut := l.run("--secret", "api/token=env:TOKEN")
	require.Contains(t, errOut, `warning: --secret api does not reach Task "publish"`, `reach Task "by-param"`, `reach StepAction "direct"`,
		`reach StepAction "inner"`)
	require.Equal(t, strings.Count(errOut, "not reach"), 4)
}

func TestAdviceForAConfigMapNamesItsFile(t *testing.T) {
	for _, file := range []string{".tekton/settings.yaml", "deploy/settings.yaml"} {
		l := newLoop(t, guardedPipeline("taskSpec: {steps: [{image: i, envFrom: [{configMapRef: {name: settings}}]}]}"))
		l.server.Forbid("/storageclasses|accessreviews")
		l.server.Forbid("^POST .*/pipelineruns")
		_, _, errOut := l.run()
		require.Contains(t, errOut, "--from-literal=KEY=VALUE")
		l.write(file, "{apiVersion: v1, kind: ConfigMap, metadata: {name: settings}, data: {MODE: fast}}")
		_, _, errOut = l.run()
		l.server.Apply("configmaps/team/settings", require.ReadFile(t, advised(t, errOut, `kubectl apply -f (\S+) -n team`)[0]))
		_, _, errOut = l.run()
		requireAbsent(t, errOut, "lacks")
	}
}
