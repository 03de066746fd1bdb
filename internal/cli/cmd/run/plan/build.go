package plan

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/validate/content"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/api/defaulting"
	"millrace/internal/api/reference"
	"millrace/internal/cli/cmd/run/definitions"
	"millrace/internal/cli/lint"
	"millrace/internal/engine/resolution"
	"millrace/internal/engine/variables"
)

// This file builds the run: it binds -p and -w, omits tasks and embeds the local definitions.

// build sets e.plan.Run. An input that the user must still supply does not stop it, and goes to e.missing.
func (e *embedder) build(target *lint.Object, args Arguments) error {
	if name := args.ServiceAccount; name != "" && len(content.IsDNS1123Subdomain(name)) > 0 {
		return fmt.Errorf("--service-account %s: not a valid name; use lowercase letters, digits, hyphens and dots", name)
	}
	e.noteEmbeddedCopies(target)
	switch target.Typed.(type) {
	case *crds.PipelineRun:
		return e.pipelineRun(target, nil, definition[crds.PipelineRun](target), args)
	case *crds.Pipeline:
		e.noteRivals(target)
		return e.pipelineRun(target, target, &crds.PipelineRun{}, args)
	case *crds.TaskRun:
		return e.taskRun(target, nil, definition[crds.TaskRun](target), args)
	case *crds.Task:
		e.noteRivals(target)
		return e.taskRun(target, target, &crds.TaskRun{}, args)
	default:
		return fmt.Errorf("a %s cannot be run", target.Kind)
	}
}

// pipelineRun completes run. local is its Pipeline, or nil if run specifies the pipeline itself.
func (e *embedder) pipelineRun(target, local *lint.Object, run *crds.PipelineRun, args Arguments) (err error) {
	run.TypeMeta, run.Status = metav1.TypeMeta{APIVersion: crds.APIVersion, Kind: crds.KindPipelineRun}, crds.PipelineRunStatus{}
	e.plan.Run, e.pipelineSettings = run, &run.Spec
	if run.Spec, err = variables.Unseal(&run.ObjectMeta, run.Spec); err != nil {
		return err
	}
	if definitions.IsExported(run) || run.Spec.Status != crds.PipelineRunSpecStatusPending {
		run.Spec.Status = ""
	}
	e.propagates = lint.IsPipelinesAsCode(run)
	run.ObjectMeta = newMetadata(target, &run.ObjectMeta)
	run.Spec.TaskRunTemplate.ServiceAccountName = cmp.Or(args.ServiceAccount, run.Spec.TaskRunTemplate.ServiceAccountName)
	if ref := run.Spec.PipelineRef; ref != nil {
		if local, err = e.find(target, crds.KindPipeline, ref.Name, ref.ResolverRef); err != nil {
			return err
		}
	}
	if local != nil {
		pipeline := definition[crds.Pipeline](local)
		run.Spec.PipelineRef, run.Spec.PipelineSpec = nil, &pipeline.Spec
		e.inherit(&run.ObjectMeta, local, crds.LabelPipeline)
	}
	owner, written := cmp.Or(local, target), slices.Clone(run.Spec.Workspaces)
	if err := pipelineDeclarations(owner, run.Spec.PipelineSpec).bind(&run.Spec.Params, &run.Spec.Workspaces, args); err != nil {
		return err
	}
	if err := e.omitTasks(owner, run, args); err != nil {
		return err
	}
	if err := e.narrowMatrices(&run.Spec, args); err != nil {
		return err
	}
	if run.Spec.PipelineSpec != nil {
		if err := e.embedInRun(owner, run); err != nil {
			return err
		}
	}
	if run.Spec.PipelineSpec != nil && (args.omitsTasks() || args.substitution != nil) {
		dropUnusedInputs(run, args)
	}
	e.supplyInputs(pipelineDeclarations(owner, run.Spec.PipelineSpec), &run.Spec.Params, &run.Spec.Workspaces)
	e.plan.dropOptionalOutputs()
	e.missing = slices.Insert(e.missing, 0, e.checkRequired(pipelineDeclarations(owner, run.Spec.PipelineSpec), run.Spec.Params, run.Spec.Workspaces))
	e.warnOfRemoteDefinitions(target, local)
	e.noteEarlierUpload(written, run.Spec.Workspaces)
	return sealLiterals(&run.ObjectMeta, &run.Spec)
}

func pipelineDeclarations(owner *lint.Object, spec *crds.PipelineSpec) declarations {
	if spec == nil {
		return declarations{owner: definitions.Describe(owner), external: true}
	}
	return declarations{owner: definitions.Describe(owner), params: spec.Params, workspaces: spec.Workspaces}
}

func taskDeclarations(owner *lint.Object, spec *crds.TaskSpec) declarations {
	declared := declarations{owner: definitions.Describe(owner), external: spec == nil}
	if spec != nil {
		declared.params = spec.Params
		for _, w := range spec.Workspaces {
			declared.workspaces = append(declared.workspaces, crds.PipelineWorkspaceDeclaration{Name: w.Name, Optional: w.Optional})
		}
	}
	return declared
}

// embedInRun embeds the definitions that a run's pipelineSpec refers to. The argument owner is the local object that the spec came from.
func (e *embedder) embedInRun(owner *lint.Object, run *crds.PipelineRun) error {
	if owner.Kind == crds.KindPipeline {
		eachReference(run.Spec.Params, func(name string) {
			if _, isParam := reference.Of("params", strings.TrimPrefix(name, "inputs.")); isParam {
				e.warnf("a param value contains $(%s), which an embedded Pipeline does not expand; pass the value itself", name)
			}
		})
		name := constants{varPipelineName: owner.Name}.replace
		rewrite(&run.Spec, name)
		rewriteGroup(run.Annotations, name)
	}
	outer := scope{}.enter(run.Spec.PipelineSpec, run.Spec.Params)
	for _, binding := range run.Spec.Workspaces {
		outer.bound[binding.Name] = true
	}
	return e.embedInPipeline(owner, run.Spec.PipelineSpec, outer)
}

// taskRun completes run. local is its Task, or nil if run specifies the task itself.
func (e *embedder) taskRun(target, local *lint.Object, run *crds.TaskRun, args Arguments) (err error) {
	if args.IsPartial() || len(args.Results) > 0 {
		return fmt.Errorf("--skip, --only and --result need a Pipeline or PipelineRun, not %s; name one, or remove the flags", definitions.Describe(target))
	}
	run.TypeMeta, run.Status = metav1.TypeMeta{APIVersion: crds.APIVersion, Kind: crds.KindTaskRun}, crds.TaskRunStatus{}
	e.plan.Run = run
	if run.Spec, err = variables.Unseal(&run.ObjectMeta, run.Spec); err != nil {
		return err
	}
	if definitions.IsExported(run) || run.Spec.Status == crds.TaskRunSpecStatusCancelled {
		run.Spec.Status, run.Spec.StatusMessage = "", ""
	}
	run.ObjectMeta = newMetadata(target, &run.ObjectMeta)
	run.Spec.ServiceAccountName = cmp.Or(args.ServiceAccount, run.Spec.ServiceAccountName)
	if ref := run.Spec.TaskRef; ref != nil {
		e.useHub(ref)
		if local, err = e.find(target, crds.KindTask, ref.Name, ref.ResolverRef); err != nil {
			return err
		}
	}
	if local != nil {
		task := definition[crds.Task](local)
		run.Spec.TaskRef, run.Spec.TaskSpec = nil, &task.Spec
		e.inherit(&run.ObjectMeta, local, crds.LabelTask)
	}

	spec, written := run.Spec.TaskSpec, slices.Clone(run.Spec.Workspaces)
	if err := taskDeclarations(cmp.Or(local, target), spec).bind(&run.Spec.Params, &run.Spec.Workspaces, args); err != nil {
		return err
	}
	unused := args.substitution.dropSteps("", spec, &run.Spec.Params)
	run.Spec.Workspaces = slices.DeleteFunc(run.Spec.Workspaces, func(b crds.WorkspaceBinding) bool { return slices.Contains(unused, b.Name) })
	declared := taskDeclarations(cmp.Or(local, target), spec)
	e.supplyInputs(declared, &run.Spec.Params, &run.Spec.Workspaces)
	e.noteEarlierUpload(written, run.Spec.Workspaces)
	e.missing = append(e.missing, e.checkRequired(declared, run.Spec.Params, run.Spec.Workspaces))
	if spec != nil {
		if err := e.inlineStepActions(cmp.Or(local, target), spec.Steps, visibleParams(spec.Params, run.Spec.Params)); err != nil {
			return err
		}
	}
	if local != nil {
		name := constants{varTaskName: local.Name}.replace
		rewrite(&run.Spec, name)
		rewriteGroup(run.Annotations, name)
	}
	return sealLiterals(&run.ObjectMeta, &run.Spec)
}

// inherit gives meta the labels and annotations that the controller would copy from a referenced
// definition, and sets nameLabel to the definition's name.
func (e *embedder) inherit(meta *metav1.ObjectMeta, local *lint.Object, nameLabel string) {
	labels, annotations := resolution.Inherited(local.Typed, meta)
	if local.Kind == crds.KindTask {
		delete(labels, defaulting.LabelManagedBy) // a TaskRun has its own value before it inherits any
	}
	for _, name := range slices.Sorted(maps.Keys(annotations)) {
		if crds.IsReservedAnnotation(name) {
			e.warnf("%s loses its annotation %s when it is embedded", definitions.Describe(local), name)
			delete(annotations, name)
		}
	}
	if _, named := local.Typed.GetAnnotations()[crds.AnnotationCacheBranch]; named {
		annotations[crds.AnnotationCacheBranch] = "" // with a reference to this definition, the run would save nothing either
	}
	maps.Copy(labels, meta.Labels)
	maps.Copy(annotations, meta.Annotations)
	if len(content.IsLabelValue(local.Name)) == 0 {
		labels[nameLabel] = local.Name
	}
	meta.Labels, meta.Annotations = labels, annotations
}
