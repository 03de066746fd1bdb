// Package describe explains a run: what ran when, what failed, and what it is waiting for.
//
// It works in three stages. A client reads the run and its children into a snapshot (fetch.go).
// summarize, a pure function, turns the snapshot into a Summary, which is also the JSON output
// (summary.go). render formats the Summary as text (render.go).
package describe

import (
	"context"
	"io"
	"strings"
	"time"

	"k8s.io/client-go/rest"

	"millrace/internal/cli/command"
)

// A Target names a run. An empty Kind selects the PipelineRun of that name, or else the TaskRun.
type Target struct{ Kind, Namespace, Name string }

// DefaultLogLines is the usual value of Options.LogLines.
const DefaultLogLines = 10

// Options selects the format of the output and how much it shows. The zero value gives text without colour.
type Options struct {
	Colour   bool
	Width    int    // terminal columns; 0 means 100
	LogLines int    // lines to show from the end of a failed step's log
	Format   string // "json", or for Print also "yaml"; the default is text
	Brief    bool   // leave out a failure's message if its title says the same
	Usage    bool   // show the CPU and memory that the steps used
	// Hint, if set, receives the message of each failure. If it returns text, that text follows the message.
	Hint func(message string) string
	// ClusterFlags holds flags such as "--context prod", which are added to each command that the output suggests. The value must
	// already be quoted for a shell.
	ClusterFlags string
}

// Print writes the summary of a run to out. A failed run is not an error.
func Print(ctx context.Context, api rest.Interface, target Target, opts Options, out io.Writer) error {
	s, err := newClient(api, opts.LogLines).summary(ctx, target, time.Now)
	if err != nil {
		return err
	}
	if opts.Format == "json" || opts.Format == "yaml" {
		return command.PrintJSONOrYAML(out, opts.Format, s)
	}
	return writeLines(out, render(s, opts, 0))
}

func writeLines(out io.Writer, lines []string) error {
	if len(lines) == 0 {
		return nil
	}
	_, err := io.WriteString(out, strings.Join(lines, "\n")+"\n")
	return err
}
