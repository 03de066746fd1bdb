// Package check validates a PipelineRun before it starts. Reasons and messages are Tekton's.
package check

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/defaulting"
	"millrace/internal/api/graph"
	"millrace/internal/api/validation"
	"millrace/internal/engine/pipelinerun/expand"
	"millrace/internal/engine/pipelinerun/failure"
	"millrace/internal/engine/pipelinerun/runinfo"
	"millrace/internal/engine/pipelinerun/scope"
	"millrace/internal/engine/variables"
	"millrace/internal/formats/childname"
)

// Options are the settings that validation depends on.
type Options struct {
	Rules      validation.Options
	CanResolve func(resolver string) bool
}

type checker struct {
	run         *crds.PipelineRun
	scope       *scope.Scope
	tasks       []*graph.Node
	options     Options
	definitions Definitions
}

func newChecker(s *scope.Scope, definitions Definitions, options Options) *checker {
	tasks := make([]*graph.Node, len(s.Graph.Nodes))
	for i := range tasks {
		tasks[i] = &s.Graph.Nodes[i]
	}
	return &checker{run: s.Run, scope: s, tasks: tasks, options: options, definitions: definitions}
}

// Run validates the run and its unsubstituted pipeline. It repeats admission's rules.
func Run(s *scope.Scope, options Options) *failure.Failure {
	c := newChecker(s, Definitions{}, options)
	for _, check := range []func(*crds.PipelineSpec) *failure.Failure{
		c.checkRun, c.checkSpec, c.checkParams, c.checkWorkspaces, c.checkTaskRunSpecs, c.checkTaskNames,
	} {
		if f := check(s.Spec); f != nil {
			return f
		}
	}
	return nil
}

// NewRun validates the labels and annotations of a run that has no status yet. Later, the run could be one that an earlier release accepted.
func NewRun(run *crds.PipelineRun, pipeline *crds.Pipeline) *failure.Failure {
	if errs := validation.NewPipelineRun(run, pipeline); len(errs) > 0 {
		return failure.Invalid("PipelineRun %s can't be Run: %s", runinfo.Key(run), failure.Summarize(errs))
	}
	return nil
}

// Child validates a TaskRun before it is created, because child runs bypass admission.
func Child(run *crds.TaskRun, options Options) error {
	if errs := validation.RunningTaskRun(run, options.Rules); len(errs) > 0 {
		return errors.New(failure.Summarize(errs))
	}
	return nil
}

// InvalidParams returns the failure for an error in applying a run's params.
func InvalidParams(run *crds.PipelineRun, err error) *failure.Failure {
	return failure.Invalid("Failed to apply parameters to Pipeline %s: %v", runinfo.QualifiedPipelineName(run), err)
}

// ResolverDisabled returns the message for a reference to a resolver that is not enabled.
func ResolverDisabled(resolver, kind string) string {
	return fmt.Sprintf("%s is not enabled; add it to --resolvers, or apply the %s to the cluster and refer to it by name", resolver, kind)
}

func (c *checker) invalidSpecFailure(format string, args ...any) *failure.Failure {
	return failure.Invalid("Pipeline %s can't be Run; it has an invalid spec: %s", runinfo.QualifiedPipelineName(c.run), fmt.Sprintf(format, args...))
}

func (c *checker) checkRun(*crds.PipelineSpec) *failure.Failure {
	run := *c.run
	run.Spec.Params = c.scope.RunSpec.Params // validate the escaped params, so that text from the parent's results is not read as a reference
	if errs := validation.RunningPipelineRun(&run, c.options.Rules); len(errs) > 0 {
		return failure.Invalid("PipelineRun %s can't be Run: %s", runinfo.Key(c.run), failure.Summarize(errs))
	}
	if n := len(runinfo.PipelineName(c.run)); n > childname.MaxLength {
		return failure.Invalid("the Pipeline name has %d characters but must fit in a label; shorten it to %d", n, childname.MaxLength)
	}
	return nil
}

func (c *checker) checkSpec(spec *crds.PipelineSpec) *failure.Failure {
	rules := c.options.Rules
	if c.run.Spec.PipelineSpec == nil { // an older release may have stored the referenced Pipeline without validating its annotations
		rules.IgnoreInvalidAnnotations = true
	}
	if errs, _ := validation.PipelineSpec(spec, field.NewPath("spec"), rules); len(errs) > 0 {
		return c.invalidSpecFailure("%s", failure.Summarize(errs))
	}
	for _, t := range c.tasks {
		if t.TaskRef != nil && t.TaskRef.Resolver != "" && !c.options.CanResolve(t.TaskRef.Resolver) {
			return c.invalidSpecFailure("pipeline task %q: taskRef.resolver: %s", t.Name, ResolverDisabled(t.TaskRef.Resolver, crds.KindTask))
		}
	}
	return nil
}

func (c *checker) checkTaskRunSpecs(spec *crds.PipelineSpec) *failure.Failure {
	byName := runinfo.ByName(slices.Concat(spec.Tasks, spec.Finally), func(t crds.PipelineTask) string { return t.Name })
	for _, override := range c.run.Spec.TaskRunSpecs {
		if _, ok := byName[override.PipelineTaskName]; !ok {
			return failure.New(crds.PipelineRunReasonInvalidTaskRunSpec, "PipelineRun %s doesn't define taskRunSpecs correctly: "+
				"PipelineRun's taskrunSpecs defined wrong taskName: %q, does not exist in Pipeline", runinfo.Key(c.run), override.PipelineTaskName)
		}
	}
	return nil
}

// checkTaskNames validates the task names in the run's annotations, which admission cannot do for a
// referenced Pipeline.
func (c *checker) checkTaskNames(spec *crds.PipelineSpec) *failure.Failure {
	if errs := validation.TaskNames(c.run.Annotations, spec); len(errs) > 0 {
		return failure.Invalid("PipelineRun %s can't be Run: %s", runinfo.Key(c.run), failure.Summarize(errs))
	}
	return nil
}

func (c *checker) checkWorkspaces(spec *crds.PipelineSpec) *failure.Failure {
	for _, w := range spec.Workspaces {
		if _, bound := c.scope.Binding(w.Name); !bound && !w.Optional {
			return failure.New(crds.PipelineRunReasonInvalidWorkspaceBinding, "PipelineRun %s doesn't bind Pipeline %s's Workspaces correctly: "+
				"pipeline requires workspace with name %q be provided by pipelinerun", runinfo.Key(c.run), runinfo.QualifiedPipelineName(c.run), w.Name)
		}
	}
	return nil
}

// checkParams validates the run's params. It allows undeclared ones, which embedded tasks may use.
func (c *checker) checkParams(spec *crds.PipelineSpec) *failure.Failure {
	given := variables.Values(nil, c.run.Spec.Params)
	var missing, mistyped []string
	for _, param := range spec.Params {
		value, ok := given[param.Name]
		switch {
		case !ok && param.Default == nil:
			missing = append(missing, param.Name)
		case ok && expand.TypeOf(value) != defaulting.ParamType(param), !ok && expand.TypeOf(*param.Default) != defaulting.ParamType(param):
			mistyped = append(mistyped, param.Name)
		}
	}
	if len(missing) > 0 {
		return failure.New(crds.PipelineRunReasonParameterMissing, "PipelineRun %s is missing some parameters required by Pipeline %s: "+
			"pipelineRun missing parameters: %s", runinfo.Key(c.run), runinfo.QualifiedPipelineName(c.run), missing)
	}
	if len(mistyped) > 0 {
		return failure.New(crds.PipelineRunReasonParameterTypeMismatch, "PipelineRun %s parameters have mismatching types with Pipeline %s's parameters: "+
			"parameters have inconsistent types : %s%s", runinfo.Key(c.run), runinfo.QualifiedPipelineName(c.run), mistyped,
			variables.QuoteHint(given[mistyped[0]]))
	}
	if f := c.checkObjectKeys(spec); f != nil {
		return f
	}
	if f := c.checkEnums(spec, given); f != nil {
		return f
	}
	return cmp.Or(c.checkParamDefaults(spec, given), c.checkParamReferences())
}

// checkParamDefaults rejects a param default that refers to an unknown param, if the run uses it.
func (c *checker) checkParamDefaults(spec *crds.PipelineSpec, given map[string]crds.ParamValue) *failure.Failure {
	for _, param := range spec.Params {
		if _, overridden := given[param.Name]; overridden || param.Default == nil {
			continue
		}
		for _, name := range expand.References(param.Default.StringVal) {
			if strings.HasPrefix(name, "params.") && !c.scope.Vars.Known(name) {
				return InvalidParams(c.run, fmt.Errorf("param %q references undefined param %q; declare it or correct the default", param.Name, name))
			}
		}
	}
	return nil
}

func (c *checker) checkObjectKeys(spec *crds.PipelineSpec) *failure.Failure {
	values := variables.Values(spec.Params, c.run.Spec.Params)
	missing := map[string][]string{}
	for _, param := range spec.Params {
		value := values[param.Name]
		if value.Type != crds.ParamTypeObject {
			continue
		}
		for _, key := range slices.Sorted(maps.Keys(param.Properties)) {
			if _, ok := value.ObjectVal[key]; !ok {
				missing[param.Name] = append(missing[param.Name], key)
			}
		}
	}
	if len(missing) > 0 {
		return failure.New(crds.PipelineRunReasonObjectParameterMissKeys, "PipelineRun %s parameters is missing object keys required by Pipeline "+
			"%s's parameters: pipelineRun missing object keys for parameters: %v", runinfo.Key(c.run), runinfo.QualifiedPipelineName(c.run), missing)
	}
	return nil
}

func (c *checker) checkEnums(spec *crds.PipelineSpec, given map[string]crds.ParamValue) *failure.Failure {
	for _, param := range spec.Params {
		if value, ok := given[param.Name]; ok && len(param.Enum) > 0 && !slices.Contains(param.Enum, value.StringVal) {
			return failure.New(crds.PipelineRunReasonInvalidParamValue,
				"PipelineRun %s parameters have invalid value: param `%s` value: %s is not in the enum list", runinfo.Key(c.run), param.Name, value.StringVal)
		}
	}
	return nil
}
