package cli

import (
	"bytes"
	"encoding/json"
	"os"
	"regexp"
	"runtime"
	"strings"
	"testing"

	"github.com/spf13/pflag"
	"sigs.k8s.io/yaml"

	"millrace/internal/cli/command"
	"millrace/internal/controller/config"
	"millrace/test/simulation/apiserver"
	"millrace/test/util/golden"
	"millrace/test/util/require"
)

const (
	testVersion           = "v0.1.0-0-g5b0e61e"
	exitFailed, exitUsage = 1, 2
)

// runCLI runs the CLI with the given environment and arguments, and returns its exit code and output.
func runCLI(t *testing.T, env map[string]string, args ...string) (code int, out, errOut string) {
	t.Helper()
	var o, e bytes.Buffer
	code = App{Version: testVersion}.Execute(t.Context(), args, func(k string) string { return env[k] }, &o, &e)
	return code, o.String(), e.String()
}

func TestHelpListsEveryCommandAndFlag(t *testing.T) {
	code, out, errOut := runCLI(t, nil, "--help")
	if code != 0 || errOut != "" {
		t.Errorf("exit code %d and stderr %q, want 0 and nothing", code, errOut)
	}
	golden.Compare(t, "testdata/help.txt", out)
	_, controller, _ := runCLI(t, nil, "help", controllerTopic)
	golden.Compare(t, "testdata/help-controller.txt", controller)
	if _, again, _ := runCLI(t, nil, "help"); again != out {
		t.Errorf("millrace help differs from --help:\n%s", again)
	}
}

func TestHelpShowsShorthandFlags(t *testing.T) {
	short := 0
	root := App{}.rootCommand(command.Streams{})
	for _, c := range append(root.Commands(), root) {
		args := []string{c.Name(), "--help"}
		if c == root {
			args = []string{"help", controllerTopic}
		}
		_, out, _ := runCLI(t, nil, args...)
		c.Flags().VisitAll(func(f *pflag.Flag) {
			want := "\n  --" + f.Name
			if f.Shorthand != "" {
				short++
				want = "\n  -" + f.Shorthand + ", --" + f.Name
			}
			if f.Name != "help" && !strings.Contains(out, want+" (") && !strings.Contains(out, want+"\n") {
				t.Errorf("%v does not list %q:\n%s", args, want, out)
			}
		})
	}
	if short < 4 { // Expect at least -v, -f and the -o flags of two commands.
		t.Errorf("found %d shorthand flags, want at least 4", short)
	}
}

func TestUsageErrorIsOneLine(t *testing.T) {
	for name, c := range map[string]struct {
		args []string
		env  map[string]string
		want string
	}{
		"unknown command":       {args: []string{"serve"}, want: `unknown command "serve"`},
		"unknown help topic":    {args: []string{"help", "serve"}, want: `unknown command "serve"`},
		"unknown flag":          {args: []string{"--colour"}, want: "--colour"},
		"bad flag":              {args: []string{"--workers=0"}, want: "--workers"},
		"bad variable":          {env: map[string]string{"WORKERS": "many"}, want: "WORKERS"},
		"bad flag of a command": {args: []string{"config", "-o", "xml"}, want: "table, yaml, json"},
		"stray argument":        {args: []string{"config", "all"}, want: `"all"`},
		"bad file":              {args: []string{"config", "--config=/nowhere"}, want: "/nowhere"},
		"no image and no pod":   {args: []string{"--namespace=a"}, want: "--entrypoint-image is needed"},
		"mistyped command":      {args: []string{"lgos"}, want: "did you mean logs?"},
		"empty tail":            {args: []string{"logs", "r", "--tail=0"}, want: "use 1 or more"},
		"two namespaces":        {args: []string{"prune", "a", "-n", "b", "--dry-run"}, want: "pass only one of"},
		"bad tracing endpoint":  {args: []string{"--tracing-endpoint=foo"}, want: "--tracing-endpoint: "},
		"same, config command":  {args: []string{"config", "--tracing-endpoint=foo"}, want: `endpoint "foo": want http://host:port`},
		"bad tracing headers": {args: []string{"--tracing-endpoint=http://a", "--tracing-headers=Bearer x"},
			want: "--tracing-headers: headers for the collector: pair 1"},
		"long renew deadline": {args: []string{"config", "--leader-elect-renew-deadline=1h"}, want: "--leader-elect-renew-deadline"},
	} {
		code, out, errOut := runCLI(t, c.env, c.args...)
		if code != exitUsage || out != "" || strings.Count(errOut, "\n") != 1 || !strings.Contains(errOut, c.want) || !strings.HasPrefix(errOut, "millrace: ") {
			t.Errorf("%s: exit code %d, stdout %q, stderr %q; want a usage error of one line with %q", name, code, out, errOut, c.want)
		}
	}
}

func TestVersionIsPrintedAsTextJSONOrYAML(t *testing.T) {
	if code, out, errOut := runCLI(t, nil, "version"); code != 0 || !strings.HasPrefix(out, "millrace "+testVersion+" (go1.") || errOut != "" {
		t.Errorf("version: exit code %d, stdout %q, stderr %q; want only the version", code, out, errOut)
	}
	_, text, _ := runCLI(t, nil, "version")
	if code, out, errOut := runCLI(t, map[string]string{"WORKERS": "invalid"}, "--version"); code != 0 || out != text || errOut != "" {
		t.Errorf("--version: %d %q %q, want %q", code, out, errOut, text)
	}
	type versionReport struct{ Version, Commit, GoVersion, Platform string }
	want := versionReport{testVersion, config.Commit(testVersion), runtime.Version(), runtime.GOOS + "/" + runtime.GOARCH}
	for _, format := range []string{"json", "yaml"} { // The YAML parser reads both formats.
		_, out, _ := runCLI(t, nil, "version", "-o", format)
		var got versionReport
		if err := yaml.UnmarshalStrict([]byte(out), &got); err != nil || got != want || (format == "json") != json.Valid([]byte(out)) {
			t.Errorf("%s: %+v, want %+v (%v)", format, got, want, err)
		}
	}
}

func TestManPageIsUpToDate(t *testing.T) {
	code, out, errOut := runCLI(t, nil, "man")
	if code != 0 || errOut != "" {
		t.Errorf("exit code %d and stderr %q, want 0 and nothing", code, errOut)
	}
	golden.Compare(t, "../../docs/millrace.1", out)
	for _, r := range new(config.Config).Rows() {
		if !strings.Contains(out, strings.ReplaceAll("--"+r.Flag, "-", `\-`)) && r.Flag != "v" || !strings.Contains(out, r.Env) {
			t.Errorf("the manual page does not mention --%s", r.Flag)
		}
	}
}

func TestShellCompletesCommandsAndValues(t *testing.T) {
	if code, out, _ := runCLI(t, nil, "completion", "bash"); code != 0 || !strings.Contains(out, "__start_millrace") {
		t.Errorf("completion bash: exit code %d and stdout %.200q, want a completion script", code, out)
	}
	for words, want := range map[string]string{
		"con":                        "config\t",
		"--entrypoint-mode ":         "auto\nimage-volume\ninit-container\n:4\n",
		"--leader-elect=":            "true\nfalse\n:4\n",
		"config --output ":           "table\nyaml\njson\n:4\n",
		"why a/b --controller ":      "either\ntaskrun\npipelinerun\n:4\n",
		"version -o ":                "text\njson\nyaml\n:4\n",
		"logs --kubeconfig=/nowhere": "", // The shell completes file names itself.
	} {
		if _, out, _ := runCLI(t, nil, append([]string{"__complete"}, strings.Split(words, " ")...)...); !strings.Contains(out, want) {
			t.Errorf("%q is completed to %q, want %q", words, out, want)
		}
	}
}

// Completion lists run names from the cluster, as kubectl does. Without a cluster it offers no names.
func TestShellCompletesRunNames(t *testing.T) {
	server, kubeconfig := startCluster(t, apiserver.Config{})
	server.Apply("namespaces/ci")
	server.Apply("taskruns/ci/build")
	server.Apply("pipelineruns/ci/bump")
	const noSpace, done = ":6\n", ":4\n" // cobra's ShellCompDirectives
	for words, want := range map[string]string{
		"logs FROM ":                     "taskrun/\npipelinerun/\nci/\n" + noSpace,
		"logs FROM -n ci bu":             "build\tTaskRun\nbump\tPipelineRun\n" + done,
		"logs FROM -n ci pip":            "pipelinerun/\n" + noSpace,
		"logs FROM -n ci tr/":            "tr/build\tTaskRun\n" + done,
		"logs FROM -n ci --last ":        done,
		"rerun FROM -n ci bu":            "bump\tPipelineRun\n" + done,
		"logs FROM ci/":                  "ci/build\tTaskRun\nci/bump\tPipelineRun\n" + done,
		"why FROM ci/bui":                "ci/build\tTaskRun\n" + done,
		"logs FROM ci/build ":            done, // The command takes only one argument.
		"why FROM ci/build --namespace ": "ci\n" + done,
		"FROM --watch-namespace c":       "ci\n" + done,
		"logs FROM --context ":           "a\n" + done,
		"logs FROM --context a ci/bum":   "ci/bump\tPipelineRun\n" + done,
		"logs FROM --context b ci/bum":   done, // The kubeconfig has no context b.
	} {
		args := strings.Split("__complete "+strings.Replace(words, "FROM", "--kubeconfig="+kubeconfig, 1), " ")
		if code, out, _ := runCLI(t, nil, args...); code != 0 || out != want {
			t.Errorf("%q is completed to %q, want %q", words, out, want)
		}
	}
	if code, out, _ := runCLI(t, nil, "__complete", "logs", "--kubeconfig=/nowhere", "ci/"); code != 0 || out != done {
		t.Errorf("without a cluster: %d, %q", code, out)
	}
}

// The output includes the cluster's ConfigMap settings, and marks those that are invalid, unsupported or unknown.
func TestConfigPrintsEveryValueAndItsOrigin(t *testing.T) {
	t.Chdir(t.TempDir())
	must(t, os.WriteFile("millrace.yaml", []byte(header+"workers: 4\nmanagedBy: [a, b]\n"), 0o600))
	server, kubeconfig := startCluster(t, apiserver.Config{})
	server.Apply("configmaps/tekton-pipelines/feature-flags",
		`data: {keep-pod-on-cancel: "true", enable-concise-resolver-syntax: "true", enable-magic: "true"}`)
	server.Apply("configmaps/tekton-pipelines/config-defaults",
		`data: {default-timeout-minutes: 1h, default-pod-template: "nodeSelector: {disk: ssd}\nhostNetwork: true\n"}`)
	env := map[string]string{"KUBECONFIG": kubeconfig, "RESYNC_PERIOD": "1h"}
	code, out, errOut := runCLI(t, env, "config", "--config=millrace.yaml", "--bind-address=:8080")
	if code != 0 || errOut != "" {
		t.Fatalf("exit code %d and stderr %q, want 0 and nothing", code, errOut)
	}
	for _, want := range []string{
		"--namespace tekton-pipelines default",
		"feature-flags: keep-pod-on-cancel true ",
		"file millrace.yaml: workers", "environment variable RESYNC_PERIOD", "flag --bind-address",
		"ConfigMap tekton-pipelines/feature-flags",
		`default ("1h" is not valid: want a number of minutes`,
		"ConfigMap tekton-pipelines/feature-flags (is not served; it has no effect)",
		"ConfigMap tekton-pipelines/feature-flags (is not known; it has no effect)",
	} {
		if !strings.Contains(regexp.MustCompile(" +").ReplaceAllString(out, " "), want) {
			t.Errorf("the output lacks %q", want)
		}
	}
	if t.Failed() {
		t.Log(out)
	}

	for format, parse := range map[string]func([]byte, any) error{
		"json": json.Unmarshal, "yaml": func(raw []byte, to any) error { return yaml.UnmarshalStrict(raw, to) },
	} {
		_, out, _ := runCLI(t, env, "config", "--config=millrace.yaml", "-o", format)
		var r struct {
			Options []struct {
				Flag, Env, Field, From string
				Value                  any
			}
			Settings []struct{ ConfigMap, Key, Value, From, Problem string }
		}
		if err := parse([]byte(out), &r); err != nil {
			t.Fatalf("%s: %v\n%s", format, err, out)
		}
		values := map[string]string{}
		for _, o := range r.Options {
			text, err := json.Marshal(o.Value)
			must(t, err)
			values[o.Flag] = string(text) + " " + o.From
		}
		for _, s := range r.Settings {
			values[s.Key] = s.Value + " " + s.From
		}
		for name, want := range map[string]string{
			"--workers": "4 file millrace.yaml: workers", "--managed-by": `["a","b"] file millrace.yaml: managedBy`, "--leader-elect": "true default",
			"--resync-period": `"1h0m0s" environment variable RESYNC_PERIOD`, "default-timeout-minutes": "60 default",
			"keep-pod-on-cancel": "true ConfigMap tekton-pipelines/feature-flags",
		} {
			if values[name] != want {
				t.Errorf("%s: %s is %s, want %s", format, name, values[name], want)
			}
		}
	}
}

func TestConfigPrintsTheSettingsOfANamespace(t *testing.T) {
	server, kubeconfig := startCluster(t, apiserver.Config{})
	server.Apply("configmaps/tekton-pipelines/feature-flags", `data: {per-namespace-configuration: "true"}`)
	server.Apply("configmaps/team/tekton-config-defaults", `
metadata: {labels: {tekton.dev/pipeline-config: "true", app.kubernetes.io/part-of: tekton-pipelines}}
data: {default-timeout-minutes: "20", fail-fast: "true", typo: "1"}`)
	server.Apply("serviceaccounts/team/default", `metadata: {annotations: {millrace.dev/fail-fast: "false", millrace.dev/max-parallel: "2"}}`)
	env := map[string]string{"KUBECONFIG": kubeconfig}
	_, out, errOut := runCLI(t, env, "config", "--for-namespace=team")
	for _, want := range []string{
		"config-defaults: default-timeout-minutes 20 ConfigMap team/tekton-config-defaults",
		"annotations: fail-fast true ConfigMap team/tekton-config-defaults",
		"annotations: max-parallel 2 ServiceAccount team/default",
		"(typo is not a known setting: check its spelling)",
	} {
		require.Contains(t, regexp.MustCompile(" +").ReplaceAllString(out+errOut, " "), want)
	}
	if code, _, errOut := runCLI(t, env, "config", "--for-namespace=taem"); code == 0 || !strings.Contains(errOut, "check that the namespace exists") {
		t.Errorf("for a missing namespace, the exit code is %d and stderr is %q", code, errOut)
	}
}

func TestConfigCommandWorksWithoutACluster(t *testing.T) {
	for name, env := range map[string]map[string]string{"no kubeconfig": {}, "missing kubeconfig file": {"KUBECONFIG": "/nowhere"}} {
		code, out, errOut := runCLI(t, env, "config")
		if code != 0 || errOut != "" || !strings.Contains(out, "--workers") || !strings.Contains(out, "Could not read the cluster's ConfigMaps: ") {
			t.Errorf("%s: %d %q\n%s", name, code, errOut, out)
		}
	}
}

var must = require.NoError

func TestBareCommandOutsideAPodListsTheCommands(t *testing.T) {
	code, out, errOut := runCLI(t, nil)
	if code != exitUsage || !strings.Contains(out, "usage: millrace COMMAND [flags]\n  attach ") || !strings.Contains(errOut, "--entrypoint-image") {
		t.Errorf("exit code %d, stdout %q, stderr %q", code, out, errOut)
	}
}
