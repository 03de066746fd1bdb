package cli

import (
	"regexp"
	"strings"
	"testing"

	"millrace/internal/controller/config"
	"millrace/test/simulation/apiserver"
	"millrace/test/util/require"
)

const header = "apiVersion: " + config.APIVersion + "\nkind: " + config.Kind + "\n"

// Passing --tracing-endpoint clears --tracing-traces-endpoint, which is set here by OTEL_EXPORTER_OTLP_TRACES_ENDPOINT.
// `millrace config` must then name --tracing-endpoint as the source of the empty value.
func TestConfigCommandNamesTheFlagThatOverrodeAValue(t *testing.T) {
	traces := map[string]string{"OTEL_EXPORTER_OTLP_TRACES_ENDPOINT": "http://a/x", "KUBECONFIG": "/nowhere"}
	for want, c := range map[string]struct {
		env  map[string]string
		args []string
	}{
		`--tracing-traces-endpoint "" flag --tracing-endpoint`: {traces,
			[]string{"config", "--tracing-endpoint=http://b:1"}},
		`--tracing-traces-endpoint "" default`: {nil,
			[]string{"config", "--tracing-endpoint=http://b:1"}},
		`--tracing-traces-endpoint http://a/x environment variable OTEL_EXPORTER_OTLP_TRACES_ENDPOINT`: {traces, []string{"config"}},
	} {
		code, out, errOut := runCLI(t, c.env, c.args...)
		if out = regexp.MustCompile(" +").ReplaceAllString(out, " "); code != 0 || !strings.Contains(out, want+"\n") {
			t.Errorf("%d, %q: want %s in\n%s", code, errOut, want, out)
		}
	}
}

func TestConfigCommandReportsMistakesInTheResolversSettings(t *testing.T) {
	server, kubeconfig := startCluster(t, apiserver.Config{})
	server.Apply("configmaps/tekton-pipelines-resolvers/cluster-resolver-config", "data: {blocked-namespace: b}")
	server.Apply("configmaps/tekton-pipelines-resolvers/http-resolver-config", "data: {fetch-timeout: '30'}")
	_, out, _ := runCLI(t, nil, "config", "--kubeconfig", kubeconfig)
	require.Contains(t, out, "did you mean blocked-namespaces?", "fetch-timeout")
}

// `millrace config` shows that tracing headers are set and where, but redacts their value.
func TestSecretsAreNotShown(t *testing.T) {
	env := map[string]string{"OTEL_EXPORTER_OTLP_HEADERS": "Authorization=s3cret", "KUBECONFIG": "/nowhere"}
	for _, format := range []string{"table", "json", "yaml"} {
		code, out, errOut := runCLI(t, env, "config", "-o", format)
		if code != 0 || strings.Contains(out+errOut, "s3cret") || !strings.Contains(out, "(secret)") ||
			!strings.Contains(out, "environment variable OTEL_EXPORTER_OTLP_HEADERS") {
			t.Errorf("%s: %d\n%s%s", format, code, out, errOut)
		}
	}
}

// Users may mistakenly write tracing headers as a YAML map or list. The error must not echo the secret value.
func TestMalformedSecretIsNotShown(t *testing.T) {
	for _, headers := range []string{`{Authorization: "Bearer s3cr3t"}`, `["Authorization=Bearer s3cr3t"]`} {
		file := require.TempFile(t, "millrace.yaml", header+"tracing: {headers: "+headers+"}\n")
		code, out, errOut := runCLI(t, nil, "config", "--config="+file)
		if code != exitUsage || strings.Contains(out+errOut, "s3cr3t") ||
			!strings.Contains(errOut, "tracing.headers has the wrong type (value redacted): want a string") {
			t.Errorf("%s: %d\n%s%s", headers, code, out, errOut)
		}
	}
}
