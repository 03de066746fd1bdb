// Package lint checks Tekton YAML without a cluster.
//
//	files ──▶ documents ──▶ schema and admission ──▶ references between objects ──▶ findings
//
// Values are parsed as kubectl parses them, which is YAML 1.1. A document with findings
// is parsed a second time, for lines and columns.
package lint

import (
	"cmp"
	"fmt"
	"io"
	"runtime"
	"slices"

	"golang.org/x/sync/errgroup"

	"millrace/crds/validation"
	"millrace/internal/yamlread"
)

// Config holds the cluster settings to assume. The zero value is Tekton's defaults.
type Config struct {
	Admission        validation.Options
	DefaultWorkspace bool // whether default-task-run-workspace-binding is set
	Strict           bool // reject unknown fields, as kubectl does
}

// Severity is Error or Warning.
type Severity string

// The severities of a finding. Only an Error makes millrace lint fail.
const (
	Error   Severity = "error"
	Warning Severity = "warning"
)

// A Finding is a problem at a position in a file. Lines and columns start at 1.
type Finding struct {
	File     string   `json:"file"`
	Line     int      `json:"line"`
	Column   int      `json:"column"`
	Severity Severity `json:"severity"`
	Field    string   `json:"field,omitempty"`
	Message  string   `json:"message"`
}

func (f Finding) String() string {
	text := f.Message
	if f.Field != "" {
		text = f.Field + ": " + text
	}
	if f.Severity == Warning {
		text = "warning: " + text
	}
	return fmt.Sprintf("%s:%d:%d: %s", f.File, f.Line, f.Column, text)
}

// A Report is the result of a check.
type Report struct {
	Objects  int       `json:"objects"` // the number of Tekton objects that were checked
	Errors   int       `json:"errors"`
	Findings []Finding `json:"findings"`
}

// Check checks files and directories together. The path "-" is stdin.
func Check(paths []string, stdin io.Reader, cfg Config) (Report, error) {
	files, err := findFiles(paths)
	if err != nil {
		return Report{}, err
	}
	var batch yamlread.Batch
	var group errgroup.Group
	group.SetLimit(runtime.GOMAXPROCS(0))
	for _, f := range files {
		group.Go(func() error {
			f.load(stdin, &batch, cfg)
			return nil
		})
	}
	if err := group.Wait(); err != nil {
		return Report{}, err
	}
	report, index := Report{Findings: []Finding{}}, newObjectIndex(files)
	for _, f := range files {
		for _, o := range f.objects {
			referenceChecker{o, index, cfg.DefaultWorkspace}.check()
		}
		f.dropCachedTree()
		slices.SortStableFunc(f.findings, func(a, b Finding) int { return cmp.Or(a.Line-b.Line, a.Column-b.Column) })
		report.Objects += len(f.objects)
		report.Findings = append(report.Findings, slices.Compact(f.findings)...)
	}
	for _, f := range report.Findings {
		if f.Severity == Error {
			report.Errors++
		}
	}
	return report, nil
}
