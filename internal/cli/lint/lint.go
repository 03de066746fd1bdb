// Package lint checks Tekton YAML without a cluster.
//
//	files ──▶ documents ──▶ schema and admission ──▶ references between objects ──▶ findings
//
// Values are parsed as kubectl parses them, which is YAML 1.1. A document with findings
// is parsed a second time, for lines and columns.
package lint

import (
	"fmt"
	"io"
	"runtime"
	"slices"

	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"millrace/crds"
	"millrace/internal/api/validation"
	"millrace/internal/base/collect"
	"millrace/internal/base/yamlread"
)

// Config holds the cluster settings to assume. The zero value is Tekton's defaults.
type Config struct {
	Admission        validation.Options
	DefaultWorkspace bool          // whether default-task-run-workspace-binding is set
	NativeSidecars   bool          // whether enable-kubernetes-sidecar is set
	SeveralPVCs      bool          // whether a task may bind several PVCs: true unless the coschedule setting is "workspaces"
	Strict           bool          // reject unknown fields also in files that are not meant for kubectl
	Disabled         map[Rule]bool // the rules whose findings are dropped

	// Overrides lists additional files to read. When a reference is resolved, definitions in these files take precedence over all
	// others. Within the list, earlier files take precedence.
	Overrides []string
	// KeepUnparsed adds an Object even for a document that is not valid YAML. The Object's kind and name are guessed.
	KeepUnparsed bool
	// IsPlaceholder reports whether {{ name }} in a file should be replaced with its entry in PlaceholderValues. If nil, nothing is replaced.
	IsPlaceholder     func(name string) bool
	PlaceholderValues map[string]string
}

// A Report is the result of a check.
type Report struct {
	Objects  int       `json:"objects"` // the number of Tekton objects that were checked
	Errors   int       `json:"errors"`
	Findings []Finding `json:"findings"`

	// These count the taskRefs and pipelineRefs that could not be compared with a definition.
	UncheckedTasks     int `json:"uncheckedTasks"`
	UncheckedPipelines int `json:"uncheckedPipelines"`
}

// Inputs are the Tekton objects of some files, and the result of checking them.
type Inputs struct {
	Objects []*Object // in the order of the files and their documents, without resource templates
	Report  Report
	// Unidentified is complete only with Config.KeepUnparsed.
	Unidentified []Unidentified
	// ConfigData holds the ConfigMaps and Secrets of the files that the caller names. They are not checked.
	ConfigData []unstructured.Unstructured
	// Workflows names the workflows of GitHub Actions that the user may take for Tekton's files. That leaves out those in .github, if
	// the search of a directory has found Tekton objects too.
	Workflows []string

	index *objectIndex
}

// Resolve returns the Task, Pipeline or StepAction that a reference by name in referrer was checked
// against. It returns nil if the inputs have none, and an error if several are equally near,
// even where the check guessed one.
func (in *Inputs) Resolve(referrer *Object, kind, name string) (*Object, error) {
	switch found := in.index.find(referrer, kind, name).nearest; len(found) {
	case 0:
		return nil, nil //nolint:nilnil // a definition that is only in the cluster is not an error
	case 1:
		return found[0], nil
	default:
		return nil, fmt.Errorf("%s %q is defined in %s and again in %s: rename one, or keep only one", kind, name, found[0].Position(), found[1].Position())
	}
}

// Rivals returns the definitions that conflict with o: those with the same kind and name but different content. Two definitions that name
// different namespaces do not conflict. Rivals returns nil if the lint rule "ambiguous-definition" is disabled.
func (in *Inputs) Rivals(o *Object) []*Object {
	if o.document.file.disabled[ruleAmbiguousDefinition] {
		return nil
	}
	return collect.Filter(in.index.byTree[treeKey{nameKey: nameKey{o.Kind, o.Name}}], func(other *Object) bool {
		return other.digest != o.digest && o.mayShareNamespace(other)
	})
}

// Load reads files and directories, and checks them together. The path "-" is stdin.
func Load(paths []string, stdin io.Reader, cfg Config) (*Inputs, error) {
	files, err := findFiles(paths, cfg.Overrides)
	if err != nil {
		return nil, err
	}
	var batch yamlread.Batch
	forEachFile(files, func(f *file) { f.load(stdin, &batch, cfg) })
	var all []*Object
	for _, f := range files {
		all = append(all, f.objects...)
	}
	in := &Inputs{Report: Report{Objects: len(all), Findings: []Finding{}}}
	in.Objects = collect.Filter(all, func(o *Object) bool { return o.templated == nil })
	in.index = newObjectIndex(in.Objects)

	markInlined(all, in.index)
	for _, o := range all {
		referenceChecker{referrer: o, index: in.index, totals: &in.Report, hasDefaultWorkspace: cfg.DefaultWorkspace}.check()
		portabilityChecker{object: o, index: in.index, config: cfg}.check()
		checkParamDefaults(o)
	}
	for _, o := range all {
		checkVariablesIn(o, in.index, crds.AnnotationConcurrencyGroup, Error, "the run fails") // needs the params of all references
		checkVariablesIn(o, in.index, crds.AnnotationReuseKey, Warning, "no task is reused")
		checkCaches(o, in.index)
	}

	markResolved(files, all)
	forEachFile(files, (*file).finishFindings)
	for _, f := range files {
		in.Report.Findings = append(in.Report.Findings, f.findings...)
		in.Unidentified = append(in.Unidentified, f.unidentified...)
		in.ConfigData = append(in.ConfigData, f.configData...)
		isIncidental := len(all) > 0 && !f.namedByUser && slices.Contains(f.directories, ".github")
		if f.isWorkflow && len(f.objects) == 0 && !isIncidental {
			in.Workflows = append(in.Workflows, f.name)
		}
	}
	for _, f := range in.Report.Findings {
		if f.Severity == Error {
			in.Report.Errors++
		}
	}
	return in, nil
}

// forEachFile calls do for several files at a time, and waits for all calls.
func forEachFile(files []*file, do func(*file)) {
	var group errgroup.Group
	group.SetLimit(runtime.GOMAXPROCS(0))
	for _, f := range files {
		group.Go(func() error { do(f); return nil })
	}
	_ = group.Wait() // no call returns an error
}
