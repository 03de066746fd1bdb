package resolver

import (
	"fmt"
	"testing"

	"sigs.k8s.io/yaml"
)

func TestMistakesInSettingsAreNamed(t *testing.T) {
	const unknown, invalid = "the key is not known and has no effect", "the value is not valid: want "
	for _, c := range []struct{ configMap, data, want string }{
		{"cluster-resolver-config", `{blocked-namespace: team-b}`, "{blocked-namespace " + unknown + "; did you mean blocked-namespaces?}"},
		{"cluster-resolver-config", `{blocked-namespaces: team-*}`, "{blocked-namespaces " + invalid + "names of namespaces, separated by commas}"},
		{"cluster-resolver-config", `{blocked-namespaces: "*", allowed-namespaces: "a, b", default-namespace: "", default-kind: task, _example: x}`, ""},
		{featureFlagsConfigMap, `{enable-bundle-resolver: "false"}`, "{enable-bundle-resolver " + unknown + "; did you mean enable-bundles-resolver?}"},
		{featureFlagsConfigMap, `{enable-git-resolver: ture}`, "{enable-git-resolver " + invalid + "true or false}"},
		{"resolver-cache-config", `{ttl: 5 minutes, max-size: lots}`,
			"{max-size " + invalid + "an integer of 0 or more} {ttl " + invalid + "a duration such as 30s or 5m}"},
		{"http-resolver-config", `{fetch-timeout: "30"}`, "{fetch-timeout " + invalid + "a duration such as 30s or 5m}"},
		{"hubresolver-config", `{tekton-hub-urls: "https://user:secret@hub"}`, "{tekton-hub-urls " + invalid + "a YAML list of URLs}"},
		{gitConfigMap, `{team-a.default-url: x, team-a.colour: x, backoff-factor: "2.0"}`, "{team-a.colour " + unknown + "}"},
	} {
		var data map[string]string
		if err := yaml.Unmarshal([]byte(c.data), &data); err != nil {
			t.Fatal(err)
		}
		if got := fmt.Sprint(CheckSettings(c.configMap, data)); got != "["+c.want+"]" {
			t.Errorf("%s: got %s, want [%s]", c.data, got, c.want)
		}
	}
}
