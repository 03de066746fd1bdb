package cli

import (
	"io"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"millrace/test/util/released"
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
	add(App{}.rootCommand(func(string) string { return "" }, io.Discard, io.Discard))
	released.Check(t, "flags", entries)
}
