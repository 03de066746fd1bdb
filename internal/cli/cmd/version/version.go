// Package version implements the command millrace version.
package version

import (
	"fmt"
	"io"
	"runtime"

	"github.com/spf13/cobra"

	"millrace/internal/cli/command"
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

// New returns "millrace version", which prints the version.
func New(streams command.Streams, version string) *cobra.Command {
	var format string
	c := &cobra.Command{
		Use:     "version [flags]",
		Short:   "print the version",
		Example: "  millrace version\n  millrace version -o json",
		Args:    cobra.NoArgs,
		RunE: func(*cobra.Command, []string) error {
			return Print(streams.Out, format, version)
		},
	}
	c.Flags().VarP(option.Choice(&format, "text", "json", "yaml"), "output", "o", "output format: text, json or yaml")
	return c
}

// Print prints the version as text, JSON or YAML.
func Print(out io.Writer, format, version string) error {
	r := versionReport{Version: version, Commit: config.Commit(version), GoVersion: runtime.Version(), Platform: runtime.GOOS + "/" + runtime.GOARCH}
	if format != "text" {
		return command.PrintJSONOrYAML(out, format, r)
	}
	_, err := fmt.Fprintf(out, "millrace %s (%s, %s)\n", r.Version, r.GoVersion, r.Platform)
	return err
}
