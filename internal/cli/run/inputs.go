package run

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"maps"
	"math"
	"regexp"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/crds/validation"
	"millrace/internal/cli/lint"
)

// checkedByNew matches the findings, as "FIELD: MESSAGE", that New reports itself once it has applied
// -p and -w: a run's missing params and workspaces, and definitions that are not local.
var checkedByNew = regexp.MustCompile(`^spec\.(params|workspaces): .* requires the (param|workspace) ` +
	`|^spec\.(pipeline|task)Spec\.(params|workspaces)\[\d+\]: the run will fail: (param .* has no value|workspace .* is not bound)` +
	`|is not in these files`)

// A Source specifies the files to read, and the object in them to run.
type Source struct {
	Paths     []string // files and directories; "-" is Stdin
	Stdin     io.Reader
	Choice    string // selects the object to run: NAME, KIND/NAME or empty
	Namespace string // from -n, or empty
	Disabled  map[lint.Rule]bool
	// WorkingTree is the directory to test in place of the run's clone, as a value for -w. If it is empty, the run stays as written.
	WorkingTree string
	// FromProject means that the command had no -f, so Paths holds all of the project's definitions.
	FromProject bool
}

// Loaded holds the objects read from a Source. Its lint report has errors only for the objects and tasks that the run uses.
type Loaded struct {
	*lint.Inputs

	Target       *lint.Object
	Arguments    Arguments // what New needs: the user's flags, and the changes that make the run test Source.WorkingTree
	FromCheckout []string  // the Pipelines-as-Code placeholders that were filled from the git checkout, as NAME=VALUE
}

// Load reads and lints the files, and selects the object to run. It may return a non-nil Loaded together with an error,
// because a lint finding may explain the error.
//
// An unknown field is an error, because it would otherwise be dropped silently. Load assumes that every feature flag is
// enabled, because the cluster checks the flags when it admits the run.
func Load(ctx context.Context, source Source, args Arguments) (*Loaded, error) {
	given, err := parsePlaceholders(args.Placeholders)
	if err != nil {
		return nil, err
	}
	isGiven := func(name string) bool { _, ok := given[name]; return ok }
	r := newReader(source, given)
	// The first read selects the object to run. That object determines whether {{ }} marks a Pipelines-as-Code placeholder, and which
	// git checkout supplies the values. The files may then need a second read.
	var fromGit map[string]string
	switch err = r.read(); {
	case err != nil:
	case usesPipelinesAsCode(r.loaded.Target):
		fromGit, err = r.readAsPipelinesAsCode(ctx)
	case len(placeholdersIn(r.loaded.Objects)) > 0:
		r.config.IsPlaceholder = isGiven
		err = r.read()
	}
	l := r.loaded
	if err != nil {
		if l != nil { // keep the errors of undecodable objects, because the user may have meant to run one of them
			l.reportOn(func(o *lint.Object, _ lint.Finding) bool { return o.Typed == nil })
		}
		return l, err
	}
	if l.Arguments = args; source.WorkingTree != "" {
		err = l.useWorkingTree(ctx, source.WorkingTree)
		args = l.Arguments
	}
	used := usedObjects(l.Inputs, l.Target, args)
	if source.FromProject {
		l.dropOtherRuns(used)
	}
	pipeline := cmp.Or(pipelineOf(l.Inputs, l.Target), l.Target)
	l.reportOn(func(o *lint.Object, f lint.Finding) bool {
		return used[o] && (o != pipeline || !isInOmittedTask(o, f.Field, args)) && !assumesDefaultTimeout(o, f)
	})
	for _, name := range placeholdersIn(slices.Collect(maps.Keys(used))) {
		if value, ok := fromGit[name]; ok && !isGiven(name) {
			l.FromCheckout = append(l.FromCheckout, name+"="+value)
		}
	}
	present := placeholdersIn(l.Objects)
	for _, name := range slices.Sorted(maps.Keys(given)) {
		if !slices.Contains(present, name) {
			err = errors.Join(err, fmt.Errorf("--placeholder %s: the files have no {{ %s }}; correct the name, or remove the flag", name, name))
		}
	}
	return l, err
}

// A reader reads a Source, and can read it again with another configuration.
type reader struct {
	Source

	config lint.Config
	stdin  bytes.Buffer // what has been read from Stdin
	loaded *Loaded      // nil if the files cannot be read
}

func newReader(source Source, placeholders map[string]string) *reader {
	return &reader{Source: source, config: lint.Config{
		Disabled:     source.Disabled,
		Strict:       true,
		Admission:    validation.Options{Alpha: true, Artifacts: true, ParamEnum: true, CEL: true, MaxMatrix: math.MaxInt32},
		KeepUnparsed: true,
		IsPlaceholder: func(name string) bool {
			_, isGiven := placeholders[name]
			return isGiven || isStandardPlaceholder(name)
		},
		PlaceholderValues: maps.Clone(placeholders),
	}}
}

func (r *reader) read() error {
	r.loaded = nil
	in, err := lint.Load(r.Paths, io.MultiReader(bytes.NewReader(r.stdin.Bytes()), io.TeeReader(r.Stdin, &r.stdin)), r.config)
	if err != nil {
		return err
	}
	if r.stdin.Len() > 0 {
		r.Stdin = bytes.NewReader(nil) // do not read stdin again: a terminal would wait for more input
	}
	r.loaded = &Loaded{Inputs: in}
	r.loaded.Target, err = selectTarget(in, r.Choice)
	return cmp.Or(checkProjectChoice(in, r.Source), err)
}

// assumesDefaultTimeout reports whether f compares a timeout with the default of timeouts.pipeline, which the cluster may have changed.
func assumesDefaultTimeout(o *lint.Object, f lint.Finding) bool {
	run, ok := o.Typed.(*crds.PipelineRun)
	return ok && (run.Spec.Timeouts == nil || run.Spec.Timeouts.Pipeline == nil) && strings.Contains(f.Message, "timeouts.pipeline")
}

// isInOmittedTask reports whether field is inside a task that --skip or --only leaves out. field is a path in o, the top-level Pipeline or PipelineRun.
func isInOmittedTask(o *lint.Object, field string, args Arguments) bool {
	spec, prefix := &crds.PipelineSpec{}, "spec"
	switch v := o.Typed.(type) {
	case *crds.Pipeline:
		spec = &v.Spec
	case *crds.PipelineRun:
		spec, prefix = cmp.Or(v.Spec.PipelineSpec, spec), "spec.pipelineSpec"
	}
	for list, tasks := range map[string][]crds.PipelineTask{"tasks": spec.Tasks, "finally": spec.Finally} {
		for i := range tasks {
			if args.omits(tasks[i].Name) && strings.HasPrefix(field, fmt.Sprintf("%s.%s[%d]", prefix, list, i)) {
				return true
			}
		}
	}
	return false
}

// reportOn filters the lint report. If isUsed returns false for a finding, an error becomes a warning and a warning is dropped.
// Findings about portability to Tekton are always dropped.
func (l *Loaded) reportOn(isUsed func(*lint.Object, lint.Finding) bool) {
	used := map[lint.Finding]bool{}
	for _, o := range l.Objects {
		for _, f := range o.Findings {
			used[f] = used[f] || isUsed(o, f)
		}
	}
	all := l.Report.Findings
	l.Report.Findings, l.Report.Errors = nil, 0
	for _, f := range all {
		switch {
		case f.Rule == lint.RulePortability, checkedByNew.MatchString(f.Field + ": " + f.Message), !used[f] && f.Severity == lint.Warning:
			continue
		case l.Arguments.substitution != nil && strings.Contains(f.Message, "ClusterTasks were removed") && strings.Contains(f.Field, "["): // New replaces it
			continue
		case !used[f]:
			f.Severity = lint.Warning
		case f.Severity == lint.Error:
			l.Report.Errors++
		}
		var missing []string
		f.Message, missing = l.Unmask(f.Message)
		for _, name := range missing {
			f.Message += " (" + placeholderAdvice(name) + ")"
		}
		l.Report.Findings = append(l.Report.Findings, f)
	}
}

// usedObjects returns target and the local definitions that it refers to, ignoring the tasks that --skip or --only leaves out.
func usedObjects(in *lint.Inputs, target *lint.Object, args Arguments) map[*lint.Object]bool {
	w := usageWalker{inputs: in, used: map[*lint.Object]bool{}}
	w.object(target, args)
	return w.used
}

type usageWalker struct {
	inputs *lint.Inputs
	used   map[*lint.Object]bool
}

func (w usageWalker) object(o *lint.Object, args Arguments) {
	if w.used[o] {
		return
	}
	w.used[o] = true
	switch v := o.Typed.(type) {
	case *crds.PipelineRun:
		w.pipeline(o, v.Spec.PipelineRef, v.Spec.PipelineSpec, args)
	case *crds.Pipeline:
		w.pipeline(o, nil, &v.Spec, args)
	case *crds.TaskRun:
		w.task(o, v.Spec.TaskRef, v.Spec.TaskSpec)
	case *crds.Task:
		w.task(o, nil, &v.Spec)
	}
}

func (w usageWalker) pipeline(o *lint.Object, ref *crds.PipelineRef, spec *crds.PipelineSpec, args Arguments) {
	if ref != nil && ref.Resolver == "" {
		w.follow(o, nameRef{crds.KindPipeline, ref.Name}, args)
	}
	if spec == nil {
		return
	}
	for _, t := range tasksOf(spec) {
		switch {
		case args.omits(t.Name):
		case t.TaskSpec != nil:
			w.task(o, nil, &t.TaskSpec.TaskSpec)
		case refersToTask(t.TaskRef):
			w.task(o, t.TaskRef, nil)
		default:
			w.pipeline(o, t.PipelineRef, t.PipelineSpec, Arguments{})
		}
	}
}

func (w usageWalker) task(o *lint.Object, ref *crds.TaskRef, spec *crds.TaskSpec) {
	if ref != nil && ref.Resolver == "" {
		w.follow(o, nameRef{crds.KindTask, ref.Name}, Arguments{})
	}
	if spec == nil {
		return
	}
	for _, step := range spec.Steps {
		if step.Ref != nil && step.Ref.Resolver == "" {
			w.follow(o, nameRef{crds.KindStepAction, step.Ref.Name}, Arguments{})
		}
	}
}

// follow visits the local definition that ref names. If there is none, it marks as used the objects that the user may have meant: those
// with a misspelt kind or a missing name. Their lint errors then stop the run from silently using the cluster's definition.
func (w usageWalker) follow(referrer *lint.Object, ref nameRef, args Arguments) {
	switch found, err := w.inputs.Resolve(referrer, ref.kind, ref.name); {
	case err != nil: // New reports an ambiguous reference
	case found != nil:
		w.object(found, args)
	default:
		for _, o := range w.inputs.Objects {
			if o.Name == ref.name && o.Typed == nil && !slices.Contains(knownKinds(), o.Kind) || o.Name == "" && o.Kind == ref.kind {
				w.used[o] = true
			}
		}
	}
}

func knownKinds() []string {
	return []string{crds.KindPipelineRun, crds.KindTaskRun, crds.KindPipeline, crds.KindTask, crds.KindStepAction}
}
