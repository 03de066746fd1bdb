package config

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"github.com/spf13/pflag"

	"millrace/internal/controller/tracing"
	"millrace/test/util/require"
)

func none(string) string { return "" }

const header = "apiVersion: config.millrace.dev/v1alpha1\nkind: ControllerConfiguration\n"

func TestFlagsOverrideEnvironmentWhichOverridesFile(t *testing.T) {
	file := require.TempFile(t, "millrace.yaml", header+"workers: 2\nresyncPeriod: 2m\ndrainTimeout: 3s\nleaderElection: {leaderElect: true}\nmanagedBy: [x]\n")
	env := func(k string) string {
		return map[string]string{"CONFIG_FILE": file, "WORKERS": "3", "RESYNC_PERIOD": "1m", "SYSTEM_NAMESPACE": "ci"}[k]
	}
	c, err := parse([]string{"--workers=5", "--leader-elect=false", "--managed-by=a, b", "--resolvers=git,hub", "-v=4"}, env)
	require.NoError(t, err)
	if c.Workers != 5 || c.Resync != time.Minute || c.Drain != 3*time.Second || c.Namespace != "ci" || c.LeaderElect || c.Bind != ":9090" || c.Verbosity != 4 {
		t.Errorf("got %+v", c)
	}
	if !c.MayResolve("git") || !c.MayResolve("hub") || c.MayResolve("http") || c.MayResolve("") {
		t.Errorf("resolvers = %q", c.Resolvers)
	}
	if strings.Join(c.ManagedBy, "|") != "a|b" {
		t.Errorf("managedBy = %q", c.ManagedBy)
	}
}

// Existing manifests use these flag spellings, so they must keep working.
func TestFlagsAcceptSpaceEqualsAndShorthandSyntax(t *testing.T) {
	for _, args := range [][]string{{"--leader-elect"}, {"--leader-elect=true"}, {"--workers", "7"}, {"-v", "2"}, {"-v=2"}, {"--v=2"}, {"--managed-by="}} {
		_, err := parse(args, none)
		if wrong := args[0] == "--managed-by="; (err != nil) != wrong {
			t.Errorf("parse(%q) returned %v; want an error: %t", args, err, wrong)
		}
	}
}

func TestInvalidSettingErrorsNameTheOption(t *testing.T) {
	for name, c := range map[string]struct {
		args []string
		env  map[string]string
		file string
		want string
	}{
		"not a number": {args: []string{"--workers=many"}, want: "--workers"},
		"no workers":   {args: []string{"--workers=0"}, want: "from 1"},
		"unknown flag": {args: []string{"--colour"}, want: "--colour"},
		"unknown mode": {args: []string{"--entrypoint-mode=copy"}, want: "auto, image-volume, init-container"},
		"bad variable": {env: map[string]string{"DRAIN_TIMEOUT": "soon"}, want: "DRAIN_TIMEOUT"},
		"two namespaces": {args: []string{"--watch-namespace=a,b"},
			want: `--watch-namespace="a,b": must be one namespace; install Millrace once per namespace to watch several`},
		"no namespace":     {args: []string{"--watch-namespace=Team_A"}, want: `--watch-namespace="Team_A" is not a valid name for a namespace: a lowercase`},
		"empty namespace":  {args: []string{"--namespace="}, want: `--namespace must not be empty`},
		"no Service":       {args: []string{"--webhook-service=a.b"}, want: `--webhook-service="a.b" is not a valid name for a Service`},
		"an empty Service": {args: []string{"--webhook-service="}, want: `--webhook-service must not be empty`},
		"no pod":           {env: map[string]string{"POD_NAME": "millrace_0"}, want: `--pod-name="millrace_0" is not a valid name for a pod`},
		"a port alone":     {args: []string{"--bind-address=9090"}, want: `--bind-address="9090": want host:port, or :port`},
		"a port's name":    {args: []string{"--webhook-bind-address=:https"}, want: `--webhook-bind-address=":https": want host:port`},
		"no such port":     {args: []string{"--debug-bind-address=:70000"}, want: `--debug-bind-address=":70000": want host:port`},
		"no probes":        {args: []string{"--bind-address="}, want: "--bind-address must not be empty"},
		"a port twice": {args: []string{"--debug-bind-address=127.0.0.1:9090"},
			want: "--debug-bind-address=127.0.0.1:9090 conflicts with --bind-address=:9090; use a different port"},
		"no image":  {args: []string{"--entrypoint-image=Mill race"}, want: `--entrypoint-image="Mill race" is not a valid name for an image`},
		"no mirror": {args: []string{"--registry-mirror=mirror"}, want: "--registry-mirror=mirror"},
		"no URL": {args: []string{"--tracing-traces-endpoint=collector:4318"},
			want: `--tracing-traces-endpoint: endpoint "collector:4318": want http://host:port`},
		"no attribute": {env: map[string]string{"OTEL_EXPORTER_OTLP_ENDPOINT": "http://a", "OTEL_RESOURCE_ATTRIBUTES": "a"},
			want: "--tracing-resource-attributes: resource attributes: pair 1"},
		"a short lease": {args: []string{"--leader-elect-lease-duration=900ms", "--leader-elect-renew-deadline=500ms", "--leader-elect-retry-period=100ms"},
			want: "--leader-elect-lease-duration=900ms: must be at least 1s"},
		"zero retry period": {args: []string{"--leader-elect-retry-period=0s"}, want: "--leader-elect-retry-period=0s: must be positive"},
		"lease too short":   {args: []string{"--leader-elect-lease-duration=5s"}, want: "--leader-elect-lease-duration"},
		"retry too long":    {args: []string{"--leader-elect-retry-period=9s"}, want: "--leader-elect-retry-period"},
		"empty managed-by":  {args: []string{"--managed-by=,"}, want: "--managed-by"},
		"no such file":      {args: []string{"--config=/nowhere"}, want: "/nowhere"},
		"unknown field":     {file: header + "wrokers: 2\n", want: `unknown field "wrokers" (did you mean "workers"?)`},
		"in an object": {file: header + "leaderElection: {leaseDuraton: 2s}\n",
			want: `"leaderElection.leaseDuraton" (did you mean "leaderElection.leaseDuration"?)`},
		"a flag's name":     {file: header + "resync-period: 2s\n", want: `did you mean "resyncPeriod"?`},
		"no similar field":  {file: header + "colour: red\n", want: `unknown field "colour"`},
		"an object":         {file: header + "workers: {a: 1}\n", want: "workers is map[a:1]: want an integer"},
		"no object":         {file: header + "logging: text\n", want: "logging must be a section"},
		"no unit":           {file: header + "drainTimeout: 30\n", want: "drainTimeout is 30: want a duration with a unit, such as 90s"},
		"empty and unknown": {file: header + "loging:\n", want: `unknown field "loging"`},
		"another type":      {file: header + "workers: \"2\"\n", want: "workers is 2: want an integer; remove the quotes"},
		"unquoted":          {file: header + "namespace: 123\n", want: "namespace is 123: want a string; put the value in quotes"},
		"not an integer":    {file: header + "workers: 1.5\n", want: "want an integer from 1"},
		"not a bool":        {file: header + "leaderElection: {leaderElect: \"yes\"}\n", want: "want a boolean"},
		"twice":             {file: header + "workers: 1\nworkers: 2\n", want: `"workers"`},
		"another version": {file: "apiVersion: config.millrace.dev/v2\nkind: ControllerConfiguration\n",
			want: "apiVersion is config.millrace.dev/v2: want config.millrace.dev/v1alpha1"},
		"no kind":       {file: "apiVersion: config.millrace.dev/v1alpha1\n", want: "missing field kind: want ControllerConfiguration"},
		"empty":         {file: "", want: "missing field apiVersion: want config.millrace.dev/v1alpha1"},
		"no fields":     {file: "- a\n", want: "not a YAML mapping"},
		"no YAML":       {file: "a: [\n", want: "line 1: invalid YAML"},
		"two documents": {file: header + "---\n" + header, want: "line 3: a second YAML document"},
		"aliases": {file: header + "managedBy: [&a " + strings.Repeat("x", 200_000) + strings.Repeat(", *a", 1000) + "]",
			want: "line 3: the document expands to more than 4 MiB"},
		"too large":         {file: header + strings.Repeat(" ", 4<<20), want: "larger than 4 MiB"},
		"a value too small": {file: header + "workers: 0\n", want: "workers=\"0\": want an integer from 1"},
	} {
		t.Run(name, func(t *testing.T) {
			if c.file != "" || name == "empty" {
				c.args = append(c.args, "--config="+require.TempFile(t, "millrace.yaml", c.file))
			}
			_, err := parse(c.args, func(k string) string { return c.env[k] })
			if err == nil || !strings.Contains(err.Error(), c.want) {
				t.Errorf("error %v does not say %s", err, c.want)
			}
			if err != nil && c.file != "" && !strings.Contains(err.Error(), "millrace.yaml") {
				t.Errorf("error %v does not name the file", err)
			}
		})
	}
}

func TestUnusualButValidFlagCombinationsAreAccepted(t *testing.T) {
	for name, args := range map[string][]string{
		"no debug or webhook port": {"--debug-bind-address=", "--webhook-bind-address=", "--webhook-service="},
		"any free port":            {"--bind-address=127.0.0.1:0", "--debug-bind-address=127.0.0.1:0", "--webhook-bind-address=:0"},
		"one port, two addresses":  {"--bind-address=127.0.0.1:9090", "--debug-bind-address=[::1]:9090"},
		"by digest":                {"--entrypoint-image=registry:5000/a@sha256:" + strings.Repeat("0", 64)},
		"nothing is traced":        {"--tracing-headers=Bearer x", "--tracing-resource-attributes=a"},
		"no leader election":       {"--leader-elect=false", "--leader-elect-lease-duration=0s"},
		"watches own namespace":    {"--namespace=team-a", "--watch-namespace=team-a"},
	} {
		if _, err := parse(args, none); err != nil {
			t.Errorf("%s: parse returned %v, want nil", name, err)
		}
	}
}

// OTEL_*_TRACES_* variables override the general OTEL_* variables, and flags override both.
func TestOpenTelemetryVariablePrecedence(t *testing.T) {
	of := func(pairs ...string) map[string]string {
		env := map[string]string{}
		for _, pair := range pairs {
			name, value, _ := strings.Cut(pair, "=")
			env["OTEL_"+name] = value
		}
		return env
	}
	const base, traces = "EXPORTER_OTLP_ENDPOINT=http://base", "EXPORTER_OTLP_TRACES_ENDPOINT=http://traces/x"
	for name, c := range map[string]struct {
		args []string
		env  map[string]string
		file string
		want tracing.Config
	}{
		"a base":          {env: of(base), want: tracing.Config{Endpoint: "http://base"}},
		"a URL":           {env: of(traces), want: tracing.Config{TracesEndpoint: "http://traces/x"}},
		"both":            {env: of(base, traces), want: tracing.Config{Endpoint: "http://base", TracesEndpoint: "http://traces/x"}},
		"a flag":          {[]string{"--tracing-endpoint=http://flag"}, of(base, traces), "", tracing.Config{Endpoint: "http://flag"}},
		"a flag for none": {[]string{"--tracing-endpoint="}, of(base, traces), "", tracing.Config{}},
		"a flag for a URL": {[]string{"--tracing-traces-endpoint=http://flag"}, of(base, traces), "",
			tracing.Config{Endpoint: "http://base", TracesEndpoint: "http://flag"}},
		"flags for both": {[]string{"--tracing-traces-endpoint=http://flag/x", "--tracing-endpoint=http://flag"}, of(base, traces),
			"", tracing.Config{Endpoint: "http://flag", TracesEndpoint: "http://flag/x"}},
		"a file":        {nil, of(base), "tracing: {tracesEndpoint: http://file/x}\n", tracing.Config{Endpoint: "http://base"}},
		"headers":       {env: of("EXPORTER_OTLP_HEADERS=a=b"), want: tracing.Config{Headers: "a=b"}},
		"headers twice": {env: of("EXPORTER_OTLP_HEADERS=a=b", "EXPORTER_OTLP_TRACES_HEADERS=c=d"), want: tracing.Config{Headers: "c=d"}},
		"CA files":      {env: of("EXPORTER_OTLP_CERTIFICATE=/a", "EXPORTER_OTLP_TRACES_CERTIFICATE=/b"), want: tracing.Config{CertificateFile: "/b"}},
		"service name":  {env: of("SERVICE_NAME=ci", "RESOURCE_ATTRIBUTES=a=b,c=d"), want: tracing.Config{ServiceName: "ci", ResourceAttributes: "a=b,c=d"}},
		"service flag":  {[]string{"--tracing-service-name=me"}, of("SERVICE_NAME=ci"), "", tracing.Config{ServiceName: "me"}},
	} {
		if c.file != "" {
			c.args = append(c.args, "--config="+require.TempFile(t, "millrace.yaml", header+c.file))
		}
		got, err := parse(c.args, func(k string) string { return c.env[k] })
		c.want.SamplingRatePerMillion = 1e6
		if diff := cmp.Diff(c.want, got.Tracing, cmpopts.IgnoreFields(tracing.Config{}, "Trace")); err != nil || diff != "" {
			t.Errorf("%s: %v\n%s", name, err, diff)
		}
	}
}

// Option names must be unique. Only --config and the per-replica --pod-name have no field in the config file.
func TestEveryOptionHasAFlagAnEnvVarAndAConfigFileField(t *testing.T) {
	seen := map[string]bool{}
	for _, r := range new(Config).Rows() {
		for _, name := range append(strings.Split(r.Env, ", "), "--"+r.Flag, r.Field) {
			if name != "" && seen[name] {
				t.Errorf("%s is twice in the table", name)
			}
			seen[name] = true
		}
		if r.Flag == "" || r.Env == "" || r.Help == "" || r.Field == "" && r.Flag != "config" && r.Flag != "pod-name" {
			t.Errorf("the option %+v lacks a flag, an environment variable, a help text or a file field", r)
		}
	}
}

func TestConfigFileAcceptsCommonYAML(t *testing.T) {
	const body = header + "resyncPeriod: 0\nworkers: 3\npackAfter:\nresolvers:\nlogging:\n  # format: json\ntracing: {}\n"
	for name, text := range map[string]string{
		"plain":            body,
		"leading marker":   "---\n" + body,
		"comment first":    "# production\n---\n" + body,
		"trailing comment": body + "---\n# workers: 4\n",
		"end marker":       body + "...\n",
		"BOM and CRLF":     "\ufeff" + strings.ReplaceAll("---\n"+body, "\n", "\r\n"),
		"UTF-16":           "\xff\xfe" + strings.Join(strings.Split(body, ""), "\x00") + "\x00",
	} {
		c, err := parse([]string{"--config=" + require.TempFile(t, "millrace.yaml", text)}, none)
		if err != nil || c.Resync != 0 || c.Workers != 3 || c.PackAfter != 10*time.Minute || c.LogFormat != "text" {
			t.Errorf("%s: got %+v, error %v", name, c, err)
		}
	}
}

func FuzzConfigFile(f *testing.F) {
	for _, text := range []string{header, header + "workers: 3\nlogging: {format: json, verbosity: 2}\n",
		header + "resolvers: [git]\n---\n", "a: &a [*a]", "{}", header + "workers: 1e3"} {
		f.Add([]byte(text))
	}
	f.Fuzz(func(t *testing.T, raw []byte) {
		var c Config
		origins := []Origin{}
		for _, r := range c.Rows() {
			origins = append(origins, Origin{Row: r})
		}
		given, err := parseConfigFile(raw, optionsByFileField(origins))
		if err != nil {
			return
		}
		for field := range given {
			if _, ok := optionsByFileField(origins)[field]; !ok {
				t.Errorf("%q gives %s, which is no field", raw, field)
			}
		}
	})
}

func TestCommitHashIsParsedFromTheVersion(t *testing.T) {
	for version, want := range map[string]string{
		"5b0e61e":                  "5b0e61e",
		"5b0e61e-dirty":            "5b0e61e-dirty",
		"v0.1.0-12-g5b0e61e":       "5b0e61e",
		"v0.1.0-12-g5b0e61e-dirty": "5b0e61e-dirty",
		"0.3.0+5b0e61e":            "5b0e61e",
		"0.3.0-dev.g5b0e61e":       "5b0e61e",
		"0.3.0-dev.g5b0e61e-dirty": "5b0e61e-dirty",
		"0.3.0-dev":                "",
		"unknown":                  "",
		"v0.1.0":                   "",
		"v0.1.0-0-g5b0e61e-x":      "",
	} {
		if got := Commit(version); got != want {
			t.Errorf("commit(%q) = %q, want %q", version, got, want)
		}
	}
}

// parse reads the configuration from arguments and an environment, as the command does.
func parse(args []string, getenv func(string) string) (Config, error) {
	flags := pflag.NewFlagSet("millrace", pflag.ContinueOnError)
	AddFlags(flags)
	if err := flags.Parse(args); err != nil {
		return Config{}, err
	}
	c, _, err := Read(flags, getenv)
	return c, err
}
