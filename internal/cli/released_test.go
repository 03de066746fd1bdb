package cli

import (
	"maps"
	"os"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"millrace/internal/cli/command"
	"millrace/internal/cli/project"
	"millrace/test/simulation/apiserver"
	"millrace/test/util/golden"
	"millrace/test/util/require"
)

// The file has the objects that release 0.7.0 stored on a real cluster during holdReports of test/e2e. The pod is gone.
func TestReleasedLogAndUsageAreShown(t *testing.T) {
	server, kubeconfig := startCluster(t, apiserver.Config{})
	t.Setenv("KUBECONFIG", kubeconfig)
	var list unstructured.UnstructuredList
	require.NoError(t, list.UnmarshalJSON([]byte(require.ReadFile(t, "../../testdata/released/aaca8846.json"))))
	for _, object := range list.Items {
		object.SetResourceVersion("")
		server.Put(strings.ToLower(object.GetKind())+"s", object.Object)
	}
	namespace := list.Items[0].GetNamespace()
	_, out, _ := runCLI(t, nil, "describe", "reported", "-n", namespace)
	require.Contains(t, out, "│ 2 of 9 tests failed\n")
	_, out, _ = runCLI(t, nil, "logs", "reported", "-n", namespace)
	require.Contains(t, out, "[test : check] 2 of 9 tests failed\n")
	_, out, _ = runCLI(t, nil, "resources", "reported", "-n", namespace)
	require.Contains(t, strings.Join(strings.Fields(out), " "), "test : build (1) 3Mi - - 8m")
}

// hack/tools/manifests builds the chart's schema for flags from this list.
func TestCommandsAndFlagsMatchGoldenList(t *testing.T) {
	var entries []string
	var add func(*cobra.Command)
	add = func(c *cobra.Command) {
		entries = append(entries, c.CommandPath())
		c.LocalFlags().VisitAll(func(f *pflag.Flag) {
			entries = append(entries, c.CommandPath()+" --"+f.Name)
			if f.Shorthand != "" {
				entries = append(entries, c.CommandPath()+" --"+f.Name+" -"+f.Shorthand)
			}
		})
		for _, sub := range c.Commands() {
			add(sub)
		}
	}
	add(App{}.rootCommand(command.Streams{}))
	golden.CompareList(t, "testdata/flags.txt", entries)
}

// The file has every key that 0.5.0 reads. Do not edit it; add another for a release with new keys.
func TestReleasedProjectFileSetsTheSameFlags(t *testing.T) {
	text, err := os.ReadFile("testdata/released/675f8b8e.millrace.yaml")
	require.NoError(t, err)
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile(".millrace.yaml", text, 0o600))
	for run, own := range map[string]map[string]string{
		"ci": {
			"param": "[mode=fast,tag=ci]", "only": "[test]", "result": "[build.digest=abc]", "out": "[src:dist=out]", "debug": "true",
			"secret": "[git/token=env:TOKEN,tls/key=file:key.pem]", "allow-clone": "true",
		},
		"dev": {"param": "[mode=fast,tag=all]", "skip": "[deploy]", "watch": "true", "task": "[test]", "cache": "[.cache]", "clone-task": "[fetch]"},
	} {
		want := map[string]string{
			"filename": "[.tekton,tasks]", "namespace": "builds", "context": "kind", "service-account": "builder", "plain": "true",
			"workspace": "[src=./app]", "placeholder": "[revision=main]", "disable": "[portability]",
		}
		maps.Copy(want, own)
		defaultRun, got := applyProjectFile(t, run)
		require.Equal(t, got, want)
		require.Equal(t, defaultRun, "ci")
	}
}

// The file has the keys that 0.6.0 added.
func TestReleasedProjectFileSetsTheFlagsThatWereAddedLater(t *testing.T) {
	text, err := os.ReadFile("testdata/released/358f4840.millrace.yaml")
	require.NoError(t, err)
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile(".millrace.yaml", text, 0o600))
	_, got := applyProjectFile(t, "")
	require.Equal(t, got, map[string]string{"from-hub": "[git-clone=0.9]", "storage-class": "fast"})
}

// applyProjectFile returns the default run of the current directory's .millrace.yaml, and the flags that the file sets for the named run.
func applyProjectFile(t *testing.T, run string) (defaultRun string, flags map[string]string) {
	t.Helper()
	command, _, err := App{}.rootCommand(command.Streams{}).Find([]string{"run"})
	require.NoError(t, err)
	p, err := project.Find(t.Context(), func(string) string { return "" })
	require.NoError(t, err)
	file, err := p.Open(command.Flags())
	require.NoError(t, err)
	_, err = file.ApplyFilenames(true)
	require.NoError(t, err)
	_, err = file.Apply(run, nil, true)
	require.NoError(t, err)
	flags = map[string]string{}
	command.Flags().Visit(func(f *pflag.Flag) { flags[f.Name] = f.Value.String() })
	return file.Run, flags
}
