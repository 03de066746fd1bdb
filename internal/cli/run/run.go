// Package run builds and creates the run that `millrace run` starts from local files.
//
//	Load ──▶ Select ──▶ New: bind -p and -w, embed definitions ──▶ Create ──▶ Wait
//
// Guarantees:
//
//  1. Only Create writes to the cluster, and it creates one run under a generated name.
//  2. An embedded definition behaves like a referenced one. Where it cannot, New returns an error
//     or a warning.
//  3. New rejects an unknown or missing param or workspace.
//  4. The input objects are never modified.
package run

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/validate/content"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	kjson "k8s.io/apimachinery/pkg/util/json"

	"millrace/crds"
	"millrace/crds/defaulting"
	"millrace/internal/cli/lint"
	"millrace/reconcile/resolution"
)

// Arguments holds the values of -p and -w.
type Arguments struct{ Params, Workspaces []string }

// A Run is a PipelineRun or TaskRun that is ready to be created.
type Run struct {
	Kind   string
	Object metav1.Object // *crds.PipelineRun or *crds.TaskRun

	// External lists the definitions that the controller looks up, such as `Task "build"`.
	External []string
	// Warnings lists the ways in which an embedded definition differs from a referenced one.
	Warnings []string
}

// New returns the run for target, which is a result of [Select].
func New(in *lint.Inputs, target *lint.Object, args Arguments) (*Run, error) {
	e := &embedder{inputs: in, run: &Run{}}
	var err error
	switch target.Typed.(type) {
	case *crds.PipelineRun:
		err = e.pipelineRun(target, nil, definition[crds.PipelineRun](target), args)
	case *crds.Pipeline:
		err = e.pipelineRun(target, target, &crds.PipelineRun{}, args)
	case *crds.TaskRun:
		err = e.taskRun(target, nil, definition[crds.TaskRun](target), args)
	case *crds.Task:
		err = e.taskRun(target, target, &crds.TaskRun{}, args)
	default:
		err = fmt.Errorf("a %s cannot be run", target.Kind)
	}
	return e.run, err
}

// pipelineRun completes run. local is its Pipeline, or nil if run specifies the pipeline itself.
func (e *embedder) pipelineRun(target, local *lint.Object, run *crds.PipelineRun, args Arguments) (err error) {
	run.TypeMeta = metav1.TypeMeta{APIVersion: crds.APIVersion, Kind: crds.KindPipelineRun}
	run.ObjectMeta, run.Status = newMetadata(target, run.ObjectMeta), crds.PipelineRunStatus{}
	e.run.Kind, e.run.Object = run.Kind, run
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

	spec := run.Spec.PipelineSpec
	declared := declarations{owner: describe(cmp.Or(local, target)), external: spec == nil}
	if spec != nil {
		declared.params, declared.workspaces = spec.Params, spec.Workspaces
	}
	if err := declared.bind(&run.Spec.Params, &run.Spec.Workspaces, args); err != nil || spec == nil {
		return err
	}
	if local != nil {
		eachReference(run.Spec.Params, func(name string) {
			if isParam(name) {
				e.warnf("a param value contains $(%s), which an embedded Pipeline does not expand; pass the value itself", name)
			}
		})
		name := constants{varPipelineName: local.Name}.replace
		rewrite(&run.Spec, name)
		rewriteGroup(run.Annotations, name)
	}
	outer := scope{}.enter(run.Spec.PipelineSpec, run.Spec.Params)
	for _, binding := range run.Spec.Workspaces {
		outer.bound[binding.Name] = true
	}
	outer.annotations = run.Annotations
	return e.embedInPipeline(cmp.Or(local, target), run.Spec.PipelineSpec, outer)
}

// taskRun completes run. local is its Task, or nil if run specifies the task itself.
func (e *embedder) taskRun(target, local *lint.Object, run *crds.TaskRun, args Arguments) (err error) {
	run.TypeMeta = metav1.TypeMeta{APIVersion: crds.APIVersion, Kind: crds.KindTaskRun}
	run.ObjectMeta, run.Status = newMetadata(target, run.ObjectMeta), crds.TaskRunStatus{}
	e.run.Kind, e.run.Object = run.Kind, run
	if ref := run.Spec.TaskRef; ref != nil {
		if local, err = e.find(target, crds.KindTask, ref.Name, ref.ResolverRef); err != nil {
			return err
		}
	}
	if local != nil {
		task := definition[crds.Task](local)
		run.Spec.TaskRef, run.Spec.TaskSpec = nil, &task.Spec
		e.inherit(&run.ObjectMeta, local, crds.LabelTask)
	}

	spec := run.Spec.TaskSpec
	declared := declarations{owner: describe(cmp.Or(local, target)), external: spec == nil}
	if spec != nil {
		declared.params = spec.Params
		for _, w := range spec.Workspaces {
			declared.workspaces = append(declared.workspaces, crds.PipelineWorkspaceDeclaration{Name: w.Name, Optional: w.Optional})
		}
	}
	if err := declared.bind(&run.Spec.Params, &run.Spec.Workspaces, args); err != nil || spec == nil {
		return err
	}
	if err := e.inlineStepActions(cmp.Or(local, target), spec.Steps, visibleParams(spec.Params, run.Spec.Params)); err != nil || local == nil {
		return err
	}
	name := constants{varTaskName: local.Name}.replace
	rewrite(&run.Spec, name)
	rewriteGroup(run.Annotations, name)
	return nil
}

// newMetadata returns the metadata of a new run, with a generated name and the labels and
// annotations of written.
func newMetadata(target *lint.Object, written metav1.ObjectMeta) metav1.ObjectMeta {
	const maxPrefix = content.LabelValueMaxLength - len("-xxxxx")
	name := nameOf(target)
	return metav1.ObjectMeta{
		GenerateName: strings.TrimRight(name[:min(len(name), maxPrefix)], ".-") + "-",
		Namespace:    target.Namespace,
		Labels:       written.Labels,
		Annotations:  written.Annotations,
	}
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
			e.warnf("%s loses its annotation %s when it is embedded", describe(local), name)
			delete(annotations, name)
		}
	}
	maps.Copy(labels, meta.Labels)
	maps.Copy(annotations, meta.Annotations)
	if len(content.IsLabelValue(local.Name)) == 0 {
		labels[nameLabel] = local.Name
	}
	meta.Labels, meta.Annotations = labels, annotations
}

// convert copies from to the value that to points to, through JSON.
func convert(from, to any) {
	raw, err := json.Marshal(from)
	if err = errors.Join(err, kjson.Unmarshal(raw, to)); err != nil {
		panic(err) // cannot happen, because the value was decoded from JSON and only its strings change
	}
}
