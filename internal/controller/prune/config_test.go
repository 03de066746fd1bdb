package prune

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"millrace/test/util/require"
)

func TestAmbiguousOrMalformedPrunerPolicyIsRejected(t *testing.T) {
	for text, want := range map[string]string{
		"ttlSecondsAfterFinished: 600\n---\nnamespaces: {p1: {}}\n": "line 2: a second YAML document starts here: remove it, or merge it into the first",
		"pipelineRuns: [&a " + strings.Repeat("x", 200_000) + strings.Repeat(", *a", 1000) +
			"]": "line 1: the document expands to more than 4 MiB: use fewer aliases, or split it",
		"historyLimit: 9\nhistorylimit: 1": `line 2: the key "historylimit" replaces the one on line 1: remove one of them`,
		"historyLimits: 9":                 `line 1: historyLimits: unknown field: did you mean "historyLimit"?`,
		"ttlSecondsAfterFinished: 1h":      "line 1: ttlSecondsAfterFinished: must be a whole number, not a string: write one without quotes or a unit",
	} {
		if _, err := parseGlobalSpec(map[string]string{globalConfigKey: text}); err == nil || err.Error() != "global-config: "+want {
			t.Errorf("global %.60q: %v; want %s", text, err, want)
		}
		if _, err := parseNamespaceSpec(map[string]string{namespaceConfigKey: text}, &limits{}); err == nil || err.Error() != "ns-config: "+want {
			t.Errorf("namespace %.60q: %v; want %s", text, err, want)
		}
	}
}

func TestNamespaceNameThatYAMLReadsAsOctalIsRejected(t *testing.T) {
	const want = `global-config: line 1: namespaces: 007 is read as "7": put it in quotes`
	if _, err := parseGlobalSpec(map[string]string{globalConfigKey: "namespaces: {007: {}}"}); err == nil || err.Error() != want {
		t.Errorf("%v; want %s", err, want)
	}
}

func TestPolicyAcceptsUnquotedLabelValuesAndCaseInsensitiveKeys(t *testing.T) {
	const text = "---\npipelineruns:\n- selector: [{matchLabels: {keep: true, tier: 1}}]\n  TTLSecondsAfterFinished: 60\n---\n"
	got, err := parseNamespaceSpec(map[string]string{namespaceConfigKey: text}, &limits{})
	require.NoError(t, err)
	want := []runGroup{{TTL: new(int32(60)), Selector: []runSelector{{MatchLabels: map[string]string{"keep": "true", "tier": "1"}}}}}
	require.Equal(t, got.PipelineRuns, want, cmp.AllowUnexported(runGroup{}))
}

func TestMisplacedWaitForResultsIsToBeMoved(t *testing.T) {
	const want = "global-config: line 1: namespaces.a.waitForResults applies to all namespaces: move it to the top level of global-config"
	if _, err := parseGlobalSpec(map[string]string{globalConfigKey: "namespaces: {a: {waitForResults: true}}"}); err == nil || err.Error() != want {
		t.Errorf("%v; want %s", err, want)
	}
}
