package runlist

import (
	"cmp"
	"fmt"
	"io"
	"regexp"
	"strings"
	"text/tabwriter"
	"time"

	"k8s.io/apimachinery/pkg/util/duration"

	"millrace/internal/base/collect"
	"millrace/internal/cli/terminal"
)

// server matches the part of a repository's URL that the table omits.
var server = regexp.MustCompile(`^\w+://[^/]*/`)

// A Table selects the optional parts of a printed list.
type Table struct{ Header, Namespace bool }

// Print writes a row for each run.
func (t Table) Print(out io.Writer, runs []Run, now time.Time) error {
	table := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	row := func(namespace string, cells ...string) {
		if t.Namespace {
			cells = append(cells, namespace)
		}
		cells = collect.Map(cells, func(cell string) string { return terminal.Plain(cmp.Or(cell, "-"), "") })
		_, _ = fmt.Fprintln(table, strings.Join(cells, "\t")) // Flush reports the error
	}
	if t.Header {
		row("NAMESPACE", "RUN", "STATUS", "AGE", "DURATION", "BRANCH", "COMMIT", "REPOSITORY", "USER")
	}
	for _, run := range runs {
		took := ""
		if !run.StartTime.IsZero() {
			took = duration.HumanDuration(max(0, cmp.Or(run.CompletionTime, now).Sub(run.StartTime)))
		}
		age := duration.HumanDuration(max(0, now.Sub(run.CreationTime)))
		row(run.Namespace, run.Argument(), run.status(), age, took, run.branch(), run.commit(), server.ReplaceAllString(run.Repository, ""), run.StartedBy)
	}
	return table.Flush()
}

// Argument returns the run's name in the form that the other commands accept.
func (r Run) Argument() string { return strings.ToLower(r.Kind) + "/" + r.Name }

func (r Run) status() string {
	if r.Retried {
		return r.Reason + " (retried)"
	}
	return cmp.Or(r.Reason, "Pending")
}

func (r Run) branch() string {
	switch {
	case r.Local:
		return strings.TrimSpace(r.Branch + " (local)")
	case r.PullRequest != "":
		return strings.TrimSpace("#" + r.PullRequest + " " + r.Branch)
	case r.Tag != "":
		return r.Tag + " (tag)"
	default:
		return r.Branch
	}
}

func (r Run) commit() string {
	if r.Uncommitted {
		return fmt.Sprintf("%.7s+", r.Commit)
	}
	return fmt.Sprintf("%.7s", r.Commit)
}
