// Package describe explains a run: what ran when, what failed, and what it is waiting for.
//
// It works in three stages. A client reads the run and its children into a snapshot (fetch.go).
// summarize, a pure function, turns the snapshot into a Summary, which is also the JSON output
// (summary.go). render formats the Summary as text (render.go).
package describe

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"time"
	"unicode"
	"unicode/utf16"

	"k8s.io/client-go/rest"
	"sigs.k8s.io/yaml"
)

// A Target names a run. An empty Kind selects the PipelineRun of that name, or else the TaskRun.
type Target struct{ Kind, Namespace, Name string }

// DefaultLogLines is the usual value of Options.LogLines.
const DefaultLogLines = 10

// Options selects the output format.
type Options struct {
	Colour   bool
	Width    int // terminal columns; 0 means 100
	LogLines int // lines to show from the end of a failed step's log
	JSON     bool
	YAML     bool // only for Print
	Usage    bool // show the CPU and memory that the steps used
	// ClusterFlags holds flags such as "--context prod", which are added to each command that the output suggests. The value must
	// already be quoted for a shell.
	ClusterFlags string
}

// Print writes the summary of a run to out. A failed run is not an error.
func Print(ctx context.Context, rc *rest.Config, target Target, opts Options, out io.Writer) error {
	c, err := newClient(rc, opts.LogLines)
	if err != nil {
		return err
	}
	s, err := c.summary(ctx, target, time.Now)
	if err != nil {
		return err
	}
	if opts.JSON {
		return writeJSON(out, s, "  ")
	} else if opts.YAML {
		text, err := yaml.Marshal(s)
		return cmp.Or(err, writeLines(out, []string{strings.TrimSpace(string(text))}))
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

// writeJSON also escapes the control characters that JSON allows in strings, such as U+009B,
// because a terminal would interpret them.
func writeJSON(out io.Writer, s *Summary, indent string) error {
	var raw, escaped strings.Builder
	encoder := json.NewEncoder(&raw)
	encoder.SetEscapeHTML(false)
	encoder.SetIndent("", indent)
	if err := encoder.Encode(s); err != nil {
		return fmt.Errorf("encode the summary: %w", err)
	}
	for _, r := range raw.String() {
		if r == '\n' || unicode.IsPrint(r) {
			escaped.WriteRune(r)
			continue
		}
		for _, unit := range utf16.AppendRune(nil, r) {
			fmt.Fprintf(&escaped, `\u%04x`, unit)
		}
	}
	_, err := io.WriteString(out, escaped.String())
	return err
}
