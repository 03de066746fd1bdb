package cli

import (
	"io"
	"os"
	"strings"
	"testing"

	"millrace/internal/cli/cluster"
	"millrace/test/simulation/apiserver"
	"millrace/test/util/require"
)

func runOfBuild(name string) string {
	return "apiVersion: tekton.dev/v1\nkind: PipelineRun\nmetadata: {generateName: " + name + "-}\nspec:\n  pipelineRef: {name: build}\n"
}

// newTwoRunProject returns a project with the Pipeline "build", and its runs "build-staging" and "build-prod".
func newTwoRunProject(t *testing.T) testProject {
	t.Helper()
	return newTestProject(t, map[string]string{
		"tekton/p.yaml": cloningPipeline("build"), "tekton/staging.yaml": runOfBuild("build-staging"), "tekton/prod.yaml": runOfBuild("build-prod"),
	})
}

func requireAbsent(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if strings.Contains(text, part) {
			t.Errorf("found %q in:\n%s", part, text)
		}
	}
}

func TestUnidentifiedDocumentDoesNotChangeTheSelectedRun(t *testing.T) {
	p := newTwoRunProject(t)
	edit := func(pairs ...string) string {
		return strings.NewReplacer(pairs...).Replace(runOfBuild("build-staging"))
	}
	const task = "apiVersion: tekton.dev/v1\nkind: Task\nmetadata: {name: t}\nspec: {steps: [{image: i}]}\n"
	for text, want := range map[string]string{
		edit("PipelineRun", "Pipelinerun"):                          `"Pipelinerun" is not a Tekton kind; did you mean "PipelineRun"?`,
		edit("kind: PipelineRun\n", ""):                             "the document has no kind",
		edit("kind:", "Kind:"):                                      "the document has no kind",
		edit("kind: PipelineRun\n", "", "build}", "build"):          "the document is not a Tekton object",
		edit("PipelineRun", "Pipelinerun", "build}", "build"):       `"Pipelinerun" is not a Tekton kind`,
		edit("PipelineRun", "Pipelinerun", "apiVersion", "version"): "the document is not a Tekton object",
		edit("tekton.dev", "example.com"):                           "the document is not a Tekton object",
		edit() + task:                                               "the document has more than one kind",
		task + "--\n" + edit():                                      "the document has more than one kind",
	} {
		p.write("tekton/staging.yaml", text)
		require.Contains(t, p.dryRun(exitUsage), "cannot tell which run to start", "tekton/staging.yaml: "+want)
		require.Contains(t, p.dryRun(0, "build-prod"), `Running PipelineRun "build-prod"`)
		require.Contains(t, p.dryRun(0, "-f", "tekton", "--clone-task=auto"), `Running PipelineRun "build-prod"`)
	}
	require.NoError(t, os.Remove("tekton/prod.yaml"))
	p.write("tekton/staging.yaml", edit("PipelineRun", "Pipelinerun", "build-staging", "build"))
	p.dryRun(exitUsage)
	require.Contains(t, p.dryRun(exitUsage, "build"), `"build" may mean a document that cannot be identified`)
	require.Contains(t, p.dryRun(0, "pipeline/build"), `Running Pipeline "build"`)
}

func TestOtherKindsDoNotStopTheSelection(t *testing.T) {
	p := newTwoRunProject(t)
	p.write("tekton/staging.yaml", strings.Join([]string{
		"apiVersion: tekton.dev/v1beta1\nkind: ClusterTask", "apiVersion: tekton.dev/v1alpha1\nkind: PipelineResource",
		"apiVersion: tekton.dev/v1alpha1\nkind: Condition", "apiVersion: tekton.dev/v1alpha1\nkind: EventListener",
		"apiVersion: pipelinesascode.tekton.dev/v1alpha1\nkind: Repository", "apiVersion: apps/v1\nkind: Deployment\nspec: [",
		"apiVersion: triggers.tekton.dev/v1beta1\nkind: TriggerTemplate\nspec:\n  resourcetemplates:\n  - apiVersion: tekton.dev/v1\n    kind: PipelineRun",
		"patches:\n- target:\n    kind: PipelineRun", "apiVersion: tekton.dev/v1\nkind: PipelineRunList\nitems: []", "# kind: PipelineRun",
	}, "\n---\n"))
	require.Contains(t, p.dryRun(0), `Running PipelineRun "build-prod"`)
}

func TestListOfRunsShowsErrorsAndKeepsFlags(t *testing.T) {
	p := newTwoRunProject(t)
	p.write("tekton/prod.yaml", runOfBuild("build-prod")+"  params: [")
	out := p.dryRun(exitUsage, "-n", "b", "-p", "a=x y", "-p", "api-token=hunter2", "--secret", "api/key=hunter2")
	require.Contains(t, out, "millrace run build-prod --dry-run -n b -p 'a=x y' -p api-token=VALUE --secret=NAME/KEY=env:VARIABLE ",
		"# PipelineRun with an error: tekton/prod.yaml:6:", "invalid YAML", "# PipelineRun in tekton/staging.yaml")
	requireAbsent(t, out, "hunter2")
	requireAbsent(t, p.dryRun(0, "build-staging"), "prod.yaml")
	require.Contains(t, p.dryRun(0, "build-staging", "-f", "tekton", "--clone-task=auto"), "prod.yaml:6:")
}

func TestRunSuggestsWhatAnUnknownNameMeans(t *testing.T) {
	p := newTwoRunProject(t)
	p.write("test/file", "")
	for name, want := range map[string]string{
		"staging": `did you mean "build-staging"?`, "biuld-prod": `did you mean "build-prod"?`,
		"test": `to run that task of Pipeline "build", pass --only fetch --only test`, "./test": "put -f before each file or directory",
	} {
		require.Equal(t, p.dryRun(exitUsage, name), `millrace: the project has no run named "`+name+`"; `+want+"\n")
	}
	require.Equal(t, p.dryRun(exitUsage, "build-prod", "--only=tset"), `millrace: --only tset: Pipeline "build" has no such task; use deploy, fetch, test`+"\n")
	require.Contains(t, p.dryRun(0, "build-prod", "--only=deploy"), "no task gets your files")
	requireAbsent(t, p.dryRun(exitUsage, "build-prod", "--only=fetch", "--clone-task=fetch"), "Running")
}

func TestRunSaysThatTheDirectoryIsNoRepository(t *testing.T) {
	p := newTestProject(t, map[string]string{"p.yaml": strings.Replace(cloningPipeline("p"), "$(params.a)", "$(tasks.fetch.results.commit)", 1)})
	require.Contains(t, p.dryRun(0, "--clone-task=fetch"), "Supplied --result fetch.commit=") // the first commit is generated too
	require.NoError(t, os.RemoveAll(".git"))
	require.Contains(t, p.dryRun(exitUsage),
		"the run needs fetch.commit, but your files are in no git repository; run git init, or pass --result fetch.commit=VALUE")
	p.dryRun(0, "--result", "fetch.commit=1")
	p.write(".tekton/p.yaml", strings.Replace(cloningPipeline("p"), "$(params.a)", `"{{ revision }}"`, 1))
	require.Contains(t, p.dryRun(exitUsage), "{{ revision }} has no value; your files are in no git repository")
}

func TestSavedSecretValueIsRejectedWithoutPrintingIt(t *testing.T) {
	p := newTestProject(t, map[string]string{"p.yaml": cloningPipeline("p"), ".millrace.yaml": "secret: [api/token=hunter2]"})
	require.Equal(t, p.dryRun(exitUsage),
		"millrace: .millrace.yaml:1:10: secret must say where a value comes from, never the value; write secret: [NAME/KEY=env:VARIABLE]\n")
}

func TestSaveWaitsForEveryLocalCheck(t *testing.T) {
	_, kubeconfig := startCluster(t, apiserver.Config{})
	p := newTestProject(t, map[string]string{"p.yaml": cloningPipeline("p")})
	for flags, want := range map[string]string{
		"--task=tset": "tset", "-n Not_Valid --dry-run": "is not a namespace name", "--debug": "must be a terminal",
		"--context=b": `the context "b" does not exist`, "--context=b --dry-run": `the context "b" does not exist`,
	} {
		code, _, errOut := runCLI(t, p.env, append(strings.Fields("run --save "+flags), "--kubeconfig="+kubeconfig)...)
		if code == 0 || !strings.Contains(errOut, want) || p.saved() != "" {
			t.Fatalf("%s: exit code %d, saved %q:\n%s", flags, code, p.saved(), errOut)
		}
	}
}

func TestOtherCommandsUseTheSavedCluster(t *testing.T) {
	_, kubeconfig := startCluster(t, apiserver.Config{})
	p := newTwoRunProject(t)
	t.Setenv("HOME", p.env["HOME"])
	t.Setenv("XDG_CONFIG_HOME", "")
	stderr := func(command string) string {
		_, _, errOut := runCLI(t, p.env, append(strings.Fields(command), "--kubeconfig="+kubeconfig)...)
		return errOut
	}
	stderr("run build-prod -n ci --context=a -p a=1 --save --dry-run")
	require.Contains(t, strings.Join(strings.Fields(p.saved()), " "), "context: a namespace: ci run: build-prod runs: build-prod: param: - a=1")
	const using = "Using .millrace.yaml: --context=a --namespace=ci\n"
	require.Equal(t, stderr("list"), using+"Namespace ci has no runs\n")
	require.Equal(t, stderr("list -A"), "Using .millrace.yaml: --context=a\nThe cluster has no runs\n")
	require.Equal(t, stderr("list -n b"), "Namespace b has no runs\n")
	require.Contains(t, stderr("logs --last"), using, "namespace ci has no")
	require.Contains(t, stderr("cancel taskrun/x"), using, `namespace "ci" has no`)
	requireAbsent(t, stderr("cancel b/x"), "Using", "--namespace")
	for text, want := range map[string][]string{
		"run: a\nruns: {a: {namespace: own}}":                 {"Namespace own has"},
		"namespace: top\nrun: a\nruns: {a: {namespace: own}}": {"Namespace top has"},
		"namespace: ci\ncontext: unapproved":                  {"ignoring the context in .millrace.yaml", "Namespace ci has"},
		"namespace: [":                                        {"warning: ignoring .millrace.yaml:1:", "Namespace team has"},
		"namespace: Not_Valid":                                {"is not a namespace name", "Namespace team has"},
	} {
		p.write(".millrace.yaml", text)
		require.Contains(t, stderr("list"), want...)
	}
	p.write(".millrace.yaml", "runs: {build-prod: {namespace: own}}")
	p.dryRun(0, "build-prod", "-n", "new", "--save")
	require.Contains(t, p.dryRun(0), "namespace: new\n")
}

func TestMissingClusterIsExplained(t *testing.T) {
	t.Setenv("KUBERNETES_SERVICE_HOST", "")
	t.Setenv("KUBERNETES_MASTER", "")
	const contexts = "contexts: [{name: a, context: {cluster: a}}]"
	for file, want := range map[string]string{
		"{}":                              "no cluster is configured; ",
		contexts:                          "the kubeconfig has no current context; pass --context (it has a), or ",
		contexts + "\ncurrent-context: b": `the context "b" does not exist; pass another with --context (the kubeconfig has a), or `,
		contexts + "\ncurrent-context: a": `no cluster is configured for the context "a"; pass another with --context, or `,
	} {
		flags := cluster.Flags{Kubeconfig: writeInput(t, file)}
		_, namespaceErr := flags.CurrentNamespace()
		_, configErr := flags.RESTConfig(io.Discard)
		for _, err := range []error{namespaceErr, configErr} {
			if err == nil || err.Error() != want+"set KUBECONFIG or pass --kubeconfig" {
				t.Errorf("%s: got %v, want %s", file, err, want)
			}
		}
	}
}
