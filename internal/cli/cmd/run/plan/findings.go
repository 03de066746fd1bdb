package plan

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"millrace/crds"
	"millrace/internal/api/fields/finding"
	"millrace/internal/api/reference"
	"millrace/internal/cli/cmd/run/definitions"
	"millrace/internal/cli/lint"
	"millrace/internal/cli/runspec"
)

// This file selects the findings of lint that concern the run.

// selectFindings sets p.Findings, with errors only for the objects and tasks that the run uses. It returns those objects.
func (p *Plan) selectFindings(set *definitions.Set) []*lint.Object {
	used := usedObjects(set.Inputs, set.Target, p.args)
	pipeline := cmp.Or(definitions.PipelineOf(set.Inputs, set.Target), set.Target)
	p.reportOn(set, func(o *lint.Object, f lint.Finding) bool {
		if !used[o] || assumesDefaultTimeout(o, f) {
			return false
		}
		return o != pipeline || !isInOmittedTask(o, f.Field, p.args)
	}, aboutOtherRuns(set, used))
	return slices.Collect(maps.Keys(used))
}

// reportOn sets p.Findings. If isUsed returns false for a finding, an error becomes a warning and a warning is dropped.
// Findings about portability to Tekton are always dropped.
func (p *Plan) reportOn(set *definitions.Set, isUsed func(*lint.Object, lint.Finding) bool, dropped map[lint.Finding]bool) {
	used := map[lint.Finding]bool{}
	for _, o := range set.Objects {
		for _, f := range o.Findings {
			used[f] = used[f] || isUsed(o, f)
			if p.args.substitution != nil && strings.HasSuffix(f.Field, "].taskRef.apiVersion") && mentions(o.Typed, "ClusterTask") {
				dropped[f] = true // see replaceClusterTask
			}
		}
	}
	for _, f := range set.Report.Findings {
		switch {
		case dropped[f], f.Rule == lint.RulePortability, isCheckedByNew(f), p.args.mayFix(f), !used[f] && f.Severity == lint.Warning:
			continue
		case !used[f], f.Rule == lint.RuleDuplicateKey: // as for kubectl, the last value counts
			f.Severity = lint.Warning
		}
		var missing []string
		f.Message, missing = set.Unmask(f.Message)
		for _, name := range missing {
			f.Message += " (" + placeholderAdvice(name) + ")"
		}
		p.Findings = append(p.Findings, f)
	}
}

// aboutOtherRuns returns the findings about the runs and Pipelines that the user could have chosen instead of set.Target.
// It omits those of a Pipeline that cannot be decoded, because the run may refer to it.
func aboutOtherRuns(set *definitions.Set, used map[*lint.Object]bool) map[lint.Finding]bool {
	other := map[lint.Finding]bool{}
	for _, o := range set.Objects {
		for _, f := range o.Findings {
			if soFar, seen := other[f]; soFar || !seen { // the objects of one document can share a finding
				isAlternative := definitions.IsRun(o) || o.Kind == crds.KindPipeline && o.Typed != nil
				other[f] = set.FromProject && !used[o] && isAlternative
			}
		}
	}
	return other
}

// runInput matches the fields of a run that list or declare its params and workspaces.
var runInput = regexp.MustCompile(`^spec\.((params|workspaces)|(pipeline|task)Spec\.(params|workspaces)\[\d+\])$`)

// isCheckedByNew reports whether New reports a finding itself, once it has applied -p and -w: a run's missing params and workspaces,
// and definitions that are not local. For an embedded spec, these are admission's warnings.
func isCheckedByNew(f lint.Finding) bool {
	isAdmitted := f.Severity == lint.Warning || f.Certainty == finding.RunWillFail
	isAboutInput := f.Rule == lint.RuleMissingParam || f.Rule == lint.RuleWorkspace || isAdmitted
	return f.Rule == lint.RuleMissingDefinition || isAboutInput && runInput.MatchString(f.Field)
}

// mayFix reports whether f predicts a failure for a param or workspace that -p or -w sets.
func (a Arguments) mayFix(f lint.Finding) bool {
	lacksWorkspace := f.Rule == lint.RuleWorkspace && f.Severity == lint.Error
	if f.Certainty != finding.RunWillFail && !lacksWorkspace {
		return false
	}
	return a.setsParamOf(f.Variable) || a.bindsWorkspace(f.Workspace)
}

// setsParamOf reports whether -p sets the param that a variable refers to, or one of its keys.
func (a Arguments) setsParamOf(variable string) bool {
	param, isParam := reference.Of("params", variable)
	return isParam && slices.ContainsFunc(a.Params, func(flag string) bool {
		return strings.HasPrefix(flag, param.Name+"=") || strings.HasPrefix(flag, param.Name+".")
	})
}

func (a Arguments) bindsWorkspace(name string) bool {
	return name != "" && slices.ContainsFunc(a.Workspaces, func(flag string) bool {
		workspace, _, _ := strings.Cut(flag, "=")
		return workspace == name
	})
}

// assumesDefaultTimeout reports whether f may compare a timeout with the default of timeouts.pipeline, which the cluster may have changed.
func assumesDefaultTimeout(o *lint.Object, f lint.Finding) bool {
	run, ok := o.Typed.(*crds.PipelineRun)
	usesDefault := ok && (run.Spec.Timeouts == nil || run.Spec.Timeouts.Pipeline == nil)
	return usesDefault && timeoutField.MatchString(f.Field)
}

var timeoutField = regexp.MustCompile(`^spec\.(timeouts\.(tasks|finally)|taskRunSpecs\[\d+\]\.timeout)$`)

// isInOmittedTask reports whether field is inside a task that --skip or --only leaves out. field is a path in o, the top-level Pipeline or PipelineRun.
func isInOmittedTask(o *lint.Object, field string, args Arguments) bool {
	spec, prefix := definitions.PipelineSpecOf(o), "spec"
	if o.Kind == crds.KindPipelineRun {
		prefix = "spec.pipelineSpec"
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
	for _, t := range runspec.Tasks(spec) {
		switch {
		case args.omits(t.Name):
		case t.TaskSpec != nil:
			w.task(o, nil, &t.TaskSpec.TaskSpec)
		case refersToTask(t.TaskRef):
			w.task(o, t.TaskRef, nil)
		default:
			w.pipeline(o, t.PipelineRef, t.PipelineSpec, Arguments{skipped: args.skipped})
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
		kinds := []string{crds.KindPipelineRun, crds.KindTaskRun, crds.KindPipeline, crds.KindTask, crds.KindStepAction}
		for _, o := range w.inputs.Objects {
			hasMisspeltKind := o.Name == ref.name && o.Typed == nil && !slices.Contains(kinds, o.Kind)
			lacksName := o.Name == "" && o.Kind == ref.kind
			if hasMisspeltKind || lacksName {
				w.used[o] = true
			}
		}
	}
}
