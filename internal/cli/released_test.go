package cli

import (
	"maps"
	"os"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"millrace/internal/cli/command"
	"millrace/internal/cli/project"
	"millrace/test/util/released"
	"millrace/test/util/require"
)

func TestReleasedFlagsStillExist(t *testing.T) {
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
	released.Check(t, "flags", entries)
}

// The file has every key that 0.5.0 reads. Do not edit it; add another for a release with new keys.
func TestReleasedProjectFileSetsTheSameFlags(t *testing.T) {
	text, err := os.ReadFile("testdata/released/675f8b8e.millrace.yaml")
	require.NoError(t, err)
	t.Chdir(t.TempDir())
	require.NoError(t, os.WriteFile(".millrace.yaml", text, 0o600))
	getenv := func(string) string { return "" }
	for run, own := range map[string]map[string]string{
		"ci": {
			"param": "[mode=fast,tag=ci]", "only": "[test]", "result": "[build.digest=abc]", "out": "[src:dist=out]", "debug": "true",
			"secret": "[git/token=env:TOKEN,tls/key=file:key.pem]", "allow-clone": "true",
		},
		"dev": {"param": "[mode=fast,tag=all]", "skip": "[deploy]", "watch": "true", "task": "[test]", "cache": "[.cache]", "clone-task": "[fetch]"},
	} {
		command, _, err := App{}.rootCommand(command.Streams{}).Find([]string{"run"})
		require.NoError(t, err)
		p, err := project.Find(t.Context(), getenv)
		require.NoError(t, err)
		file, err := p.Open(command.Flags())
		require.NoError(t, err)
		_, err = file.ApplyFilenames(true)
		require.NoError(t, err)
		_, err = file.Apply(run, nil, true)
		require.NoError(t, err)
		got, want := map[string]string{}, map[string]string{
			"filename": "[.tekton,tasks]", "namespace": "builds", "context": "kind", "service-account": "builder", "plain": "true",
			"workspace": "[src=./app]", "placeholder": "[revision=main]", "disable": "[portability]",
		}
		maps.Copy(want, own)
		command.Flags().Visit(func(f *pflag.Flag) { got[f.Name] = f.Value.String() })
		require.Equal(t, got, want)
		require.Equal(t, file.Run, "ci")
	}
}
