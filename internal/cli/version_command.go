package cli

import (
	"fmt"
	"io"
	"runtime"

	"github.com/spf13/cobra"

	"millrace/internal/controller/config"
	"millrace/internal/controller/config/option"
)

// A versionReport is the output of millrace version -o json.
type versionReport struct {
	Version   string `json:"version"`
	Commit    string `json:"commit,omitempty"` // the value of the pipeline.tekton.dev/release annotation
	GoVersion string `json:"goVersion"`
	Platform  string `json:"platform"`
}

func versionCommand(version string) *cobra.Command {
	var format string
	c := &cobra.Command{
		Use:   "version [flags]",
		Short: "print the version",
		Args:  cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			return printVersion(c.OutOrStdout(), format, version)
		},
	}
	c.Flags().VarP(option.Choice(&format, "text", "json", "yaml"), "output", "o", "output format: text, json or yaml")
	return c
}

func printVersion(out io.Writer, format, version string) error {
	r := versionReport{version, config.Commit(version), runtime.Version(), runtime.GOOS + "/" + runtime.GOARCH}
	if format != "text" {
		return printJSONOrYAML(out, format, r)
	}
	_, err := fmt.Fprintf(out, "millrace %s (%s, %s)\n", r.Version, r.GoVersion, r.Platform)
	return err
}
