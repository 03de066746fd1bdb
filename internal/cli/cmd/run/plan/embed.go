package plan

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/api/defaulting"
	"millrace/internal/api/reference"
	"millrace/internal/base/collect"
	"millrace/internal/cli/cmd/run/definitions"
	"millrace/internal/cli/lint"
	"millrace/internal/cli/runspec"
	"millrace/internal/engine/resolution"
	"millrace/internal/engine/variables"
)

// maxEmbeddings stops Pipelines that nest each other repeatedly from growing without bound. A run
// with this many definitions would exceed the API server's size limit anyway.
const maxEmbeddings = 20_000

// An embedder replaces references to local definitions with their specs.
//
// A referenced definition sees only what its pipeline task passes. An embedded one also sees the
// pipeline's params and workspaces, so the embedder removes the name collisions between the two.
type embedder struct {
	*Input

	plan       *Plan
	embeddings int
	task       string // the task of the top-level pipeline that is being embedded

	pipelineSettings *crds.PipelineRunSpec // nil for a TaskRun
	propagates       bool                  // true if Tasks inherit the pipeline's params and workspaces, as in Pipelines-as-Code
	missing          []error               // one error per input that the user must still supply; reported together
	rivalsNoted      map[*lint.Object]bool
}

type nameRef struct{ kind, name string }

// A scope holds what a pipeline propagates into the specs that it embeds.
type scope struct {
	params       crds.ParamSpecs // of this pipeline, and then of the enclosing ones
	index        paramIndex      // of params
	bound        map[string]bool // whether each of the pipeline's workspaces has a binding
	enclosing    []*lint.Object  // the Pipelines that nest this one, outermost first
	topLevelTask string          // the task of the top-level pipeline that nests this one, or ""
}

// enter returns the scope of a pipeline that gets the passed params. No workspace is bound yet.
func (s scope) enter(spec *crds.PipelineSpec, passed crds.Params) scope {
	inner := s
	inner.params, inner.bound = append(visibleParams(spec.Params, passed), s.params...), map[string]bool{}
	inner.index = indexParams(inner.params)
	for _, w := range spec.Workspaces {
		inner.bound[w.Name] = false
	}
	return inner
}

// find returns the local definition that a reference names. If there is none, it records the
// reference as external and returns nil.
func (e *embedder) find(referrer *lint.Object, kind, name string, remote crds.ResolverRef) (*lint.Object, error) {
	if local, err := e.findInRepository(kind, remote); local != nil || err != nil {
		return local, err
	}
	if remote.Resolver != "" || name == "" {
		if need := InCluster(kind, name, remote); need.Name != "" {
			need.Task = e.task
			e.plan.unresolved = append(e.plan.unresolved, need)
		}
		values := collect.Map(remote.Params, func(p crds.Param) string { return p.Name + "=" + p.Value.StringVal })
		appendOnce(&e.plan.External, fmt.Sprintf("%s from the %s resolver (%s)", kind, cmp.Or(remote.Resolver, "default"), strings.Join(values, " ")))
		return nil, nil //nolint:nilnil // an external definition is not an error
	}
	local, err := e.Definitions.Resolve(referrer, kind, name)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", referrer.Position(), err)
	}
	if local == nil {
		appendOnce(&e.plan.External, fmt.Sprintf("%s %q", kind, name))
		e.plan.unresolved = append(e.plan.unresolved, Need{Kind: kind, Name: name, Task: e.task})
		return nil, nil //nolint:nilnil // an external definition is not an error
	}
	e.noteRivals(local)
	return e.counted(local)
}

func (e *embedder) counted(local *lint.Object) (*lint.Object, error) {
	if e.embeddings++; e.embeddings > maxEmbeddings {
		return nil, fmt.Errorf("the run would embed more than %d definitions; apply some to the cluster and leave their files out", maxEmbeddings)
	}
	return local, nil
}

// definition returns a copy of a local definition.
func definition[T any](local *lint.Object) *T {
	out := new(T)
	runspec.Convert(local.Typed, out)
	return out
}

func (e *embedder) warnf(format string, args ...any) {
	appendOnce(&e.plan.Warnings, fmt.Sprintf(format, args...))
}

// embedInPipeline embeds the local definitions that spec refers to. referrer contains spec.
func (e *embedder) embedInPipeline(referrer *lint.Object, spec *crds.PipelineSpec, s scope) error {
	s.enclosing = append(slices.Clip(s.enclosing), referrer)
	for _, t := range runspec.Tasks(spec) {
		e.task = cmp.Or(s.topLevelTask, t.Name)
		var err error
		switch {
		case t.TaskSpec != nil:
			e.dropPipelineSteps(t, &t.TaskSpec.TaskSpec, s)
			err = e.inlineStepActions(referrer, t.TaskSpec.Steps, append(visibleParams(t.TaskSpec.Params, t.Params), s.params...))
		case refersToTask(t.TaskRef):
			e.plan.args.substitution.replaceClusterTask(t.TaskRef)
			e.useHub(t.TaskRef)
			err = e.embedTask(referrer, t, s)
		case t.PipelineRef != nil || t.PipelineSpec != nil:
			err = e.embedNestedPipeline(referrer, t, s)
		}
		if err != nil {
			return fmt.Errorf("pipeline task %q: %w", t.Name, err)
		}
	}
	return nil
}

// refersToTask reports whether ref is set and is not a custom task. An ordinary reference may also have Tekton's own apiVersion.
func refersToTask(ref *crds.TaskRef) bool {
	return ref != nil && (ref.APIVersion == "" || !lint.IsCustomTask(ref))
}

func (e *embedder) embedTask(referrer *lint.Object, t *crds.PipelineTask, s scope) error {
	local, err := e.find(referrer, crds.KindTask, t.TaskRef.Name, t.TaskRef.ResolverRef)
	if local == nil {
		return err
	}
	task := definition[crds.Task](local)
	e.dropPipelineSteps(t, &task.Spec, s)
	required := collect.Filter(task.Spec.Params, func(p crds.ParamSpec) bool { return !e.propagates || s.index[p.Name] == nil })
	if err := checkPassedParams(local, required, t); err != nil {
		return err
	}
	if err := e.inlineStepActions(local, task.Spec.Steps, task.Spec.Params); err != nil {
		return err
	}
	var meta metav1.ObjectMeta
	e.inherit(&meta, local, crds.LabelTask)
	t.TaskRef = nil
	t.TaskSpec = &crds.EmbeddedTask{TaskSpec: task.Spec, Metadata: crds.PipelineTaskMetadata{Labels: meta.Labels, Annotations: meta.Annotations}}

	name := constants{varTaskName: local.Name}.replace
	rewrite(&t.Params, name)
	rewrite(&t.Matrix, name)
	rewriteTask(t.TaskSpec, name)
	if e.propagates {
		return nil
	}
	e.warnOfPipelineVariables(local, t, s)
	e.renameShadowedParams(local, t, s)
	return cmp.Or(isolateWorkspaces(local, t, s), e.isolateUndeclaredWorkspaces(local, t, s))
}

func rewriteTask(task *crds.EmbeddedTask, replace replacer) {
	rewrite(&task.TaskSpec, replace)
	rewriteGroup(task.Metadata.Annotations, replace)
}

// checkPassedParams rejects a required param that t does not pass. A referenced definition would
// fail, but an embedded one would take the pipeline's value.
func checkPassedParams(local *lint.Object, specs crds.ParamSpecs, t *crds.PipelineTask) error {
	passed := variables.Values(nil, slices.Concat(runspec.ParamLists(t)...))
	for _, spec := range specs {
		if _, isPassed := passed[spec.Name]; spec.Default == nil && !isPassed {
			return fmt.Errorf("%s requires the param %q; pass it, or give it a default", definitions.Describe(local), spec.Name)
		}
	}
	return nil
}

// renameShadowedParams renames each param of an embedded Task whose default a pipeline param of the
// same name would override. Passing the default instead would not work if it refers to other params,
// or if only some matrix combinations pass a value.
func (e *embedder) renameShadowedParams(local *lint.Object, t *crds.PipelineTask, s scope) {
	passed := alwaysPassed(t)
	for i := range t.TaskSpec.Params {
		old := t.TaskSpec.Params[i]
		isObject := defaulting.ParamType(old) == crds.ParamTypeObject // a passed object takes its missing keys from the default
		usesDefault := old.Default != nil && (!passed[old.Name] || isObject)
		if s.index[old.Name] == nil || !usesDefault {
			continue
		}
		name, specs := old.Name, indexParams(slices.Clone(t.TaskSpec.Params))
		for s.index[name] != nil || specs[name] != nil {
			name = "task-" + strings.ReplaceAll(name, ".", "-")
		}
		rename := func(variable string) (string, bool) {
			spec, selector := referencedParam(specs, variable)
			return "$(params." + name + selector + ")", spec == specs[old.Name]
		}
		rewriteTask(t.TaskSpec, rename)
		e.rewritePodTemplate(local, t, s, rename)
		t.TaskSpec.Params[i].Name = name
		for _, list := range runspec.ParamLists(t) {
			if j := slices.IndexFunc(list, func(p crds.Param) bool { return p.Name == old.Name }); j >= 0 {
				list[j].Name = name
				if !passed[old.Name] { // the display name of a matrix combination can use the combination's values
					t.DisplayName = rewriteText(t.DisplayName, rename)
				}
			}
		}
	}
}

// rewritePodTemplate applies the function rename to the variables in t's pod template, where $(params.NAME) means a param of the Task.
// All tasks share the run's pod template, so the rewritten copy goes into t's entry in taskRunSpecs.
func (e *embedder) rewritePodTemplate(local *lint.Object, t *crds.PipelineTask, s scope, rename replacer) {
	run, name := e.pipelineSettings, cmp.Or(s.topLevelTask, t.Name)
	i := slices.IndexFunc(run.TaskRunSpecs, func(spec crds.PipelineTaskRunSpec) bool { return spec.PipelineTaskName == name })
	settings := crds.PipelineTaskRunSpec{PipelineTaskName: name}
	if i >= 0 {
		settings = run.TaskRunSpecs[i]
	}
	settings.PodTemplate = defaulting.MergePodTemplate(settings.PodTemplate, run.TaskRunTemplate.PodTemplate)
	var renamed string
	rewrite(&settings.PodTemplate, func(variable string) (string, bool) {
		text, ok := rename(variable)
		if ok {
			renamed = variable
		}
		return text, ok
	})
	switch {
	case renamed == "":
	case s.topLevelTask != "": // taskRunSpecs cannot name a task of a nested pipeline
		e.warnf("$(%s) in the pod template is not expanded for %s in a nested Pipeline; pass the param to that task", renamed, definitions.Describe(local))
	case i >= 0:
		run.TaskRunSpecs[i] = settings
	default:
		run.TaskRunSpecs = append(run.TaskRunSpecs, settings)
	}
}

// isolateUndeclaredWorkspaces makes an embedded Task behave like a referenced Task for workspaces that it does not declare.
// Binding such a workspace is an error, and its $(workspaces...) variables stay plain text.
func (e *embedder) isolateUndeclaredWorkspaces(local *lint.Object, t *crds.PipelineTask, s scope) error {
	declared := collect.Map(t.TaskSpec.Workspaces, func(w crds.WorkspaceDeclaration) string { return w.Name })
	for _, w := range t.Workspaces {
		if !slices.Contains(declared, w.Name) && s.bound[cmp.Or(w.Workspace, w.Name)] {
			return fmt.Errorf("%s has no workspace %q; remove the binding, or declare it there", definitions.Describe(local), w.Name)
		}
	}
	t.Workspaces = slices.DeleteFunc(t.Workspaces, func(w crds.WorkspacePipelineTaskBinding) bool { return !slices.Contains(declared, w.Name) })
	asText := func(variable string) (string, bool) {
		w, ok := reference.Of("workspaces", variable)
		matches := func(name string) bool { return name == w.Name || strings.HasPrefix(variable, "workspaces."+name+".") } // a name can have dots
		if !ok || slices.ContainsFunc(declared, matches) {
			return "", false
		}
		return "$(params." + addLiteralParam(e.pipelineSettings, variable, crds.NewString("$("+variable+")")) + ")", true
	}
	rewrite(&t.TaskSpec.Steps, asText)
	rewrite(&t.TaskSpec.StepTemplate, asText)
	rewrite(&t.TaskSpec.Sidecars, asText)
	return nil
}

// isolateWorkspaces replaces the workspace variables that a pipeline workspace of the same name
// would capture, with the values that a referenced Task would see.
func isolateWorkspaces(local *lint.Object, t *crds.PipelineTask, s scope) error {
	values, passed := constants{}, s.passedWorkspaces(t)
	for _, w := range t.TaskSpec.Workspaces {
		bound, isPassed := passed[w.Name]
		if !isPassed && !w.Optional {
			return fmt.Errorf("%s requires the workspace %q; bind it", definitions.Describe(local), w.Name)
		}
		prefix := "workspaces." + w.Name + "."
		if boundInPipeline, collides := s.bound[w.Name]; collides && boundInPipeline != bound {
			values[prefix+"bound"] = strconv.FormatBool(bound)
		}
		if !isPassed && s.bound[w.Name] { // any use of the workspace would mount the pipeline's
			values[prefix+"path"], values[prefix+"claim"], values[prefix+"volume"] = "", "", ""
		}
	}
	rewriteTask(t.TaskSpec, values.replace)
	return nil
}

// passedWorkspaces returns the workspaces that t passes, and whether each has a binding.
func (s scope) passedWorkspaces(t *crds.PipelineTask) map[string]bool {
	passed := map[string]bool{}
	for _, w := range t.Workspaces {
		passed[w.Name] = s.bound[cmp.Or(w.Workspace, w.Name)]
	}
	return passed
}

// warnOfPipelineVariables reports the variables that only embedding expands. There is no way to
// escape them.
func (e *embedder) warnOfPipelineVariables(local *lint.Object, t *crds.PipelineTask, s scope) {
	body := t.TaskSpec.WithoutDescriptions()
	visible := indexParams(visibleParams(body.Params, t.Params))
	eachReference([]any{body.Steps, body.StepTemplate, body.Sidecars, body.Volumes, body.Workspaces}, func(name string) {
		own, _ := referencedParam(visible, name)
		outer, _ := referencedParam(s.index, name)
		isPipelineParam := own == nil && outer != nil
		if isPipelineParam || strings.HasPrefix(name, "context.pipeline") || strings.HasPrefix(name, "tasks.") {
			e.warnf("%s uses $(%s), which is expanded only because the Task is embedded; pass it as a param", definitions.Describe(local), name)
		}
	})
}

func (e *embedder) embedNestedPipeline(referrer *lint.Object, t *crds.PipelineTask, s scope) error {
	if ref := t.PipelineRef; ref != nil {
		local, err := e.find(referrer, crds.KindPipeline, ref.Name, ref.ResolverRef)
		if local == nil {
			return err
		}
		if slices.Contains(s.enclosing, local) {
			return fmt.Errorf("%s refers to itself recursively; remove the reference", definitions.Describe(local))
		}
		pipeline := definition[crds.Pipeline](local)
		if err := cmp.Or(checkPassedParams(local, pipeline.Spec.Params, t), e.checkNestedMetadata(local)); err != nil {
			return err
		}
		rewrite(&pipeline.Spec, constants{varPipelineName: local.Name}.replace)
		referrer, t.PipelineRef, t.PipelineSpec = local, nil, &pipeline.Spec
	}
	inner := s.enter(t.PipelineSpec, slices.Concat(runspec.ParamLists(t)...))
	inner.topLevelTask = cmp.Or(s.topLevelTask, t.Name)
	maps.Copy(inner.bound, s.passedWorkspaces(t))
	return e.embedInPipeline(referrer, t.PipelineSpec, inner)
}

// checkNestedMetadata reports the labels and annotations that a nested Pipeline loses, because
// pipelineSpec has no metadata. Losing one that controls the run is an error.
func (e *embedder) checkNestedMetadata(local *lint.Object) error {
	labels, annotations := resolution.Inherited(local.Typed, &metav1.ObjectMeta{})
	lost := slices.Sorted(maps.Keys(labels))
	for _, name := range slices.Sorted(maps.Keys(annotations)) {
		switch _, onRun := e.plan.Run.GetAnnotations()[name]; {
		case onRun && crds.AppliesToNestedRuns(name):
		case strings.HasPrefix(name, crds.KeyPrefix):
			return fmt.Errorf("nested %s would lose its annotation %s when embedded; apply that Pipeline to the cluster and leave its file out",
				definitions.Describe(local), name)
		default:
			lost = append(lost, name)
		}
	}
	if len(lost) > 0 {
		e.warnf("nested %s loses these labels and annotations when it is embedded: %s", definitions.Describe(local), strings.Join(lost, ", "))
	}
	return nil
}

func appendOnce(list *[]string, item string) {
	if !slices.Contains(*list, item) {
		*list = append(*list, item)
	}
}
