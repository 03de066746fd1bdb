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

// Inputs are the Tekton objects of some files, and the result of checking them.
type Inputs struct {
	Objects []*Object // in the order of the files and their documents
	Report  Report

	index objectIndex
}

// Resolve returns the Task, Pipeline or StepAction that a reference by name in referrer was checked
// against. It returns nil if the inputs have none, and an error if several are equally near.
func (in *Inputs) Resolve(referrer *Object, kind, name string) (*Object, error) {
	switch found := in.index.nearest(referrer, kind, name); len(found) {
	case 0:
		return nil, nil
	case 1:
		return found[0], nil
	default:
		return nil, fmt.Errorf("%s %q is defined in %s and again in %s: pass only one of them", kind, name, found[0].Position(), found[1].Position())
	}
}

// Check is Load for callers that need only the report.
func Check(paths []string, stdin io.Reader, cfg Config) (Report, error) {
	in, err := Load(paths, stdin, cfg)
	if err != nil {
		return Report{}, err
	}
	return in.Report, nil
}

// Load reads files and directories, and checks them together. The path "-" is stdin.
func Load(paths []string, stdin io.Reader, cfg Config) (*Inputs, error) {
	files, err := findFiles(paths)
	if err != nil {
		return nil, err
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
		return nil, err
	}
	report, index := Report{Findings: []Finding{}}, newObjectIndex(files)
	var objects []*Object
	for _, f := range files {
		objects = append(objects, f.objects...)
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
	return &Inputs{objects, report, index}, nil
}
