package preflight

import (
	"strings"
	"testing"

	"millrace/test/util/require"
)

func configMapIn(namespace, name, data string) string {
	return configMapPath(namespace, name) + ": {data: {" + data + "}}\n"
}

func TestPreflightNamesTheSettingsOfNamespacesAndOfArtifactStorage(t *testing.T) {
	const labels = `labels: {tekton.dev/pipeline-config: "true", app.kubernetes.io/part-of: tekton-pipelines}`
	stored := configMapIn("ci", "feature-flags", `per-namespace-configuration: "true", no-such-flag: "true", non-overridable-fields: max-result-size`) +
		configMapIn("ci", "config-artifact-storage", `enabled: "true", oci-repository: registry.test/artifacts`) +
		listOf("/api/v1/configmaps",
			`{metadata: {namespace: team, name: tekton-config-defaults, `+labels+`}, data: {default-service-account: limited, default-timeout-minutes: "240"}}`,
			`{metadata: {namespace: team, name: tekton-feature-flags, `+labels+`}, data: {coschedule: disabled, max-result-size: "1"}}`,
			`{metadata: {namespace: team, name: config-artifact-storage}, data: {insecure: "true"}}`,
			`{metadata: {namespace: team, name: tekton-feature-flag, `+labels+`}}`,
			`{metadata: {namespace: bare, name: tekton-feature-flags}, data: {coschedule: disabled}}`)
	// The namespace ci stands in for Tekton's, whatever else the cluster runs.
	for _, installed := range []string{"", tektonWith(1), deployments(millraceIn("full"))} {
		got := strings.Join(problems(check(t, installed+stored, Options{Namespace: "ci"})), "\n")
		for _, want := range []string{
			`ci/feature-flags: no-such-flag: "true" would have no effect`,
			"ci/feature-flags: set-security-context is not set",
			`ci/config-artifact-storage: enabled: "true" would have no effect`,
			`team/config-artifact-storage: insecure: "true" would have no effect`,
			"team/tekton-config-defaults: Millrace applies default-service-account, default-timeout-minutes to",
			"team/tekton-feature-flags: Millrace applies coschedule to",
			"team/tekton-feature-flags: max-result-size has no effect, because the cluster's non-overridable-fields lists it",
			"team/tekton-feature-flag: it has no effect: name it tekton-feature-flags or",
			"bare/tekton-feature-flags: it has no effect: add the labels",
		} {
			require.Contains(t, got, want)
		}
	}
}

func TestPreflightNamesUnsetFlagsWhoseDefaultHasChanged(t *testing.T) {
	const followed = `set-security-context: "false", keep-status-spec-descriptions: "true"`
	for _, c := range []struct{ version, flags, want string }{
		{version: "v1.15.2", want: "keep-status-spec-descriptions set-security-context"},
		{version: "v1.15.2", flags: followed},
		{version: "v1.16.0", want: "keep-status-spec-descriptions"},
		{version: "v1.17.0"},
		{version: "devel", want: "keep-status-spec-descriptions set-security-context"},
	} {
		var named []string
		cluster := deployments(tektonWorkload(defaultNamespace, c.version, 1, "")) + configMapIn(defaultNamespace, "feature-flags", c.flags)
		for _, f := range check(t, cluster, Options{}).Findings {
			if flag, _, ok := strings.Cut(f.Problem, " is not set"); ok {
				named = append(named, flag)
			}
		}
		if got := strings.Join(named, " "); got != c.want {
			t.Errorf("%+v: got %q", c, got)
		}
	}
}

func TestPreflightValidatesAnObjectWithTheSettingsOfItsNamespace(t *testing.T) {
	const task = `{kind: Task, metadata: {namespace: NS, name: t}, spec: {params: [{name: p, enum: [a]}], steps: [{image: a}]}}`
	cluster := tektonWith(1) + configMapIn(defaultNamespace, "feature-flags", `per-namespace-configuration: "true"`) +
		listOf("/api/v1/configmaps", `{data: {enable-param-enum: "true"}, metadata: {namespace: team, name: tekton-feature-flags,
  labels: {tekton.dev/pipeline-config: "true", app.kubernetes.io/part-of: tekton-pipelines}}}`) +
		listOf("/apis/tekton.dev/v1/tasks", strings.Replace(task, "NS", "team", 1), strings.Replace(task, "NS", "other", 1))
	report := check(t, cluster, Options{})
	require.Equal(t, report.Blockers, 1)
	require.Equal(t, report.Findings[0].Objects, []string{"Task other/t"})
}
