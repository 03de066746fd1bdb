// Package children builds the child runs of a PipelineRun and the PVCs that they share.
package children

import (
	"cmp"
	"maps"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/validate/content"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/api/defaulting"
	"millrace/internal/api/graph"
	"millrace/internal/base/notes"
	"millrace/internal/engine/controls"
	"millrace/internal/engine/legacy"
	"millrace/internal/engine/pipelinerun/expand"
	"millrace/internal/engine/pipelinerun/matrix"
	"millrace/internal/engine/pipelinerun/runinfo"
	"millrace/internal/engine/pipelinerun/scope"
	"millrace/internal/engine/placement"
	"millrace/internal/engine/resolution"
	"millrace/internal/engine/variables"
	"millrace/internal/formats/origin"
	"millrace/internal/formats/pac"
)

// annotationOnError passes a pipeline task's onError to its child run, as in Tekton.
const annotationOnError = "pipeline.tekton.dev/pipeline-task-on-error"

// Config holds the settings that children depend on.
type Config struct {
	ManagedByLabel string
	Release        string
	DefaultTimeout time.Duration // zero means no limit
	Placement      placement.Config
	Features       []Feature
}

// A Feature holds the pure hooks with which an optional feature adds to child runs. A hook may be nil. The hooks are called
// in this order for each child that is built, which includes the TaskRuns that prestart predicts.
type Feature struct {
	// Inherit is called after a child has copied the labels and annotations of its parent. It may change both maps.
	Inherit func(labels, annotations map[string]string, parent *crds.PipelineRun)

	// Annotate is called when the child's workspaces are bound. It may add to annotations. An error fails the run.
	Annotate func(b *Builder, req Request, kind string, annotations map[string]string, workspaces []crds.WorkspacePipelineTaskBinding) error

	// Finish is called when the child's spec is final. It may add to the child's metadata, but must not change spec,
	// which points to a TaskRunSpec, a CustomRunSpec or a PipelineRunSpec.
	Finish func(parent *crds.PipelineRun, req Request, child *metav1.ObjectMeta, spec any)
}

// A Request identifies the child to build.
type Request struct {
	Task          *graph.Node
	Name          string
	Combination   crds.Params                     // nil without a matrix
	IgnoreFailure bool                            // the task has onError: continue
	Notes         notes.Set                       // from planner.Feature.BeforeTask
	Results       map[string][]crds.TaskRunResult // those that the run has read, by child
}

// A Builder builds the children of one run. Each plan creates a new Builder.
type Builder struct {
	Registry crds.RegistryWorkspaces // the workspaces that need no PVC

	scope  *scope.Scope
	config *Config

	// These fields are computed on first use.
	taskRunSpecs             map[string]crds.PipelineTaskRunSpec // spec.taskRunSpecs, by task
	mergedRunSpecs           map[string]crds.PipelineTaskRunSpec // cached results of RunSpec, by task; tasks without an override share the key ""
	pvcNameVariables         *variables.Set
	anyTaskMountsSeveralPVCs *bool // caches the return value of combinesClaims
}

// NewBuilder returns a Builder for the children of s.Run.
func NewBuilder(s *scope.Scope, config *Config) *Builder {
	return &Builder{scope: s, config: config, Registry: crds.StoredRegistryWorkspaces(s.Run)}
}

// TaskRun builds the child of an ordinary task.
func (b *Builder) TaskRun(req Request) (_ *crds.TaskRun, err error) {
	t := req.Task
	v := b.scope.ForTask(t).Marked()
	override := b.RunSpec(t.Name)
	tr := &crds.TaskRun{
		APIVersion: crds.APIVersion, Kind: crds.KindTaskRun,
		ObjectMeta: b.childMetadata(req, override, crds.KindTaskRun),
		Spec: crds.TaskRunSpec{
			Params:             matrix.ChildParams(v, t.PipelineTask, req.Combination),
			Retries:            max(t.Retries, 0),
			Timeout:            b.childTimeoutOrDefault(t, override),
			ServiceAccountName: override.ServiceAccountName,
			PodTemplate:        override.PodTemplate,
			TaskRef:            expand.TaskRef(v, t.TaskRef),
			StepSpecs:          override.StepSpecs,
			SidecarSpecs:       override.SidecarSpecs,
			ComputeResources:   override.ComputeResources,
			ManagedBy:          b.scope.Run.Spec.ManagedBy,
		},
	}
	if _, ok := tr.Labels[defaulting.LabelManagedBy]; !ok { // set the default that admission would set
		tr.Labels[defaulting.LabelManagedBy] = defaulting.Defaults{ManagedBy: b.config.ManagedByLabel}.Manager()
	}
	ref := tr.Spec.TaskRef
	namesLocalTask := ref != nil && ref.Name != "" && ref.Resolver == ""
	if namesLocalTask && len(content.IsLabelValue(ref.Name)) == 0 {
		tr.Labels[crds.LabelTask] = ref.Name // as in admission, this saves the TaskRun reconciler a write
	}
	if b.config.Release != "" {
		metav1.SetMetaDataAnnotation(&tr.ObjectMeta, crds.AnnotationRelease, b.config.Release)
	}
	if legacy.HasOldParams(b.scope.Run) {
		tr.Spec.Params = legacy.TaskParams(t, tr.Spec.Params)
	}
	workspaces := t.Workspaces
	if t.TaskSpec != nil {
		spec, err := b.scope.Propagate(v, t.TaskSpec.TaskSpec, tr.Spec.Params)
		if err != nil {
			return nil, err
		}
		tr.Spec.TaskSpec = &spec
		references := expand.References(scope.Substitutable(spec))
		tr.Spec.Params = append(tr.Spec.Params, b.scope.Inherited(references, spec.Params, tr.Spec.Params)...)
		if workspaces, err = b.embeddedWorkspaces(t, &spec, references); err != nil {
			return nil, err
		}
	}
	tr.Spec.Workspaces = b.childWorkspaces(v, t, workspaces)
	b.setCoschedulingMetadata(&tr.ObjectMeta, workspaces)
	b.annotatePipelinePVCs(tr.Annotations, tr.Spec.Workspaces)
	if err := b.annotate(req, crds.KindTaskRun, tr.Annotations, workspaces); err != nil {
		return nil, err
	}
	variables.SetBindingDefaults(tr.Annotations, b.scope.Run.Annotations, b.scope.BindingDefaults(v, t))
	tr.Spec, err = variables.Seal(&tr.ObjectMeta, tr.Spec)
	b.finish(req, &tr.ObjectMeta, &tr.Spec)
	return tr, err
}

// CustomRun builds the child of a custom task.
func (b *Builder) CustomRun(req Request) (_ *crds.CustomRun, err error) {
	t := req.Task
	v := b.scope.ForTask(t).Marked()
	override := b.RunSpec(t.Name)
	cr := &crds.CustomRun{
		APIVersion: crds.APIVersionCustomRuns, Kind: crds.KindCustomRun,
		ObjectMeta: b.childMetadata(req, override, crds.KindCustomRun),
		Spec: crds.CustomRunSpec{
			Params:             matrix.ChildParams(v, t.PipelineTask, req.Combination),
			Retries:            max(t.Retries, 0),
			Timeout:            b.childTimeout(t, override),
			ServiceAccountName: override.ServiceAccountName,
			Workspaces:         b.childWorkspaces(v, t, t.Workspaces),
			CustomRef:          expand.TaskRef(v, t.TaskRef),
		},
	}
	if t.TaskSpec != nil {
		cr.Spec.CustomSpec = &crds.EmbeddedCustomRunSpec{
			APIVersion: t.TaskSpec.APIVersion, Kind: t.TaskSpec.Kind, Metadata: t.TaskSpec.Metadata, Spec: t.TaskSpec.Spec,
		}
	}
	if err := b.annotate(req, crds.KindCustomRun, cr.Annotations, t.Workspaces); err != nil {
		return nil, err
	}
	// Substitute the enclosing Pipelines' param defaults now, because a custom task's controller would not.
	if cr.Spec.Workspaces, err = variables.ApplyBindingDefaults(b.scope.Run.Annotations, variables.New(), cr.Spec.Workspaces); err != nil {
		return nil, err
	}
	b.setCoschedulingMetadata(&cr.ObjectMeta, t.Workspaces)
	// Seal removes the escape markers; the annotation that could restore them is discarded, because custom task controllers do not read it.
	cr.Spec, err = variables.Seal(&metav1.ObjectMeta{}, cr.Spec)
	b.finish(req, &cr.ObjectMeta, &cr.Spec)
	return cr, err
}

// PipelineRun builds the child of a task that runs a pipeline.
func (b *Builder) PipelineRun(req Request) (_ *crds.PipelineRun, err error) {
	t := req.Task
	v := b.scope.ForTask(t).Marked()
	override := b.RunSpec(t.Name)
	pr := &crds.PipelineRun{
		APIVersion: crds.APIVersion, Kind: crds.KindPipelineRun,
		ObjectMeta: b.childMetadata(req, override, crds.KindPipelineRun),
		Spec: crds.PipelineRunSpec{
			Params:          matrix.ChildParams(v, t.PipelineTask, req.Combination),
			PipelineRef:     expand.PipelineRef(v, t.PipelineRef),
			PipelineSpec:    t.PipelineSpec,
			TaskRunTemplate: crds.PipelineTaskRunTemplate{ServiceAccountName: override.ServiceAccountName, PodTemplate: override.PodTemplate},
			Workspaces:      b.childWorkspaces(v, t, t.Workspaces),
			Timeouts:        &crds.TimeoutFields{Pipeline: b.childTimeoutOrDefault(t, override)},
			ManagedBy:       b.scope.Run.Spec.ManagedBy,
		},
	}
	b.setCoschedulingMetadata(&pr.ObjectMeta, t.Workspaces)
	b.annotatePipelinePVCs(pr.Annotations, pr.Spec.Workspaces)
	if err := b.annotate(req, crds.KindPipelineRun, pr.Annotations, t.Workspaces); err != nil {
		return nil, err
	}
	variables.SetBindingDefaults(pr.Annotations, b.scope.Run.Annotations, b.scope.BindingDefaults(v, t))
	if legacy.HasOldParams(b.scope.Run) {
		pr.Annotations[crds.AnnotationLegacyParams] = "true"
	}
	if spec := t.PipelineSpec; spec != nil {
		defaults := variables.Values(spec.Params, nil) // a nested pipeline's defaults override the outer pipeline's params, unlike a task's defaults
		for _, param := range b.scope.Inherited(scope.OuterReferences(*spec), spec.Params, pr.Spec.Params) {
			if _, ok := defaults[param.Name]; !ok {
				pr.Spec.Params = append(pr.Spec.Params, param)
			}
		}
	}
	pr.Spec, err = variables.Seal(&pr.ObjectMeta, pr.Spec)
	b.finish(req, &pr.ObjectMeta, &pr.Spec)
	return pr, err
}

// childMetadata returns a child's metadata, which inherits the PipelineRun's labels and
// annotations. A TaskRun also gets those of its embedded task (lowest precedence) and taskRunSpecs
// (highest).
func (b *Builder) childMetadata(req Request, override crds.PipelineTaskRunSpec, kind string) metav1.ObjectMeta {
	labels, annotations := map[string]string{}, map[string]string{}
	t, run, isTaskRun := req.Task, b.scope.Run, kind == crds.KindTaskRun
	if isTaskRun && t.TaskSpec != nil {
		maps.Copy(labels, t.TaskSpec.Metadata.Labels)
		maps.Copy(annotations, t.TaskSpec.Metadata.Annotations)
	}
	b.inherit(labels, annotations)
	if isTaskRun && override.Metadata != nil {
		maps.Copy(labels, override.Metadata.Labels)
		maps.Copy(annotations, override.Metadata.Annotations)
	}
	// Drop the annotations that admission would drop, because child runs bypass admission.
	maps.DeleteFunc(annotations, func(name, _ string) bool { return isParentOnlyAnnotation(name) })
	delete(labels, crds.LabelReuse)
	delete(annotations, crds.AnnotationPipelineClaims) // only the controller may write it, because reuse relies on it
	if claims, ok := run.Annotations[crds.AnnotationPipelineClaims]; ok && origin.Parent(crds.KindPipelineRun, run) != nil {
		annotations[crds.AnnotationPipelineClaims] = claims
	}
	crds.PreventSigning(annotations)
	if kind == crds.KindPipelineRun {
		pac.Hide(labels, annotations)
	} else {
		pac.Restore(labels, annotations)
		delete(annotations, crds.AnnotationPrestart) // only a pipeline can be prestarted
	}
	controls.Inherit(annotations, kind, run)
	labels[crds.LabelPipeline] = cmp.Or(labels[crds.LabelPipeline], runinfo.PipelineName(run))
	labels[crds.LabelPipelineRun] = run.Name
	labels[crds.LabelPipelineRunUID] = string(run.UID)
	labels[crds.LabelPipelineTask] = t.Name
	labels[crds.LabelMemberOf] = "tasks"
	if t.Final {
		labels[crds.LabelMemberOf] = "finally"
	}
	if isTaskRun && req.IgnoreFailure {
		annotations[annotationOnError] = string(crds.PipelineTaskContinue)
	}
	return metav1.ObjectMeta{
		Namespace: run.Namespace, Name: req.Name,
		Labels: labels, Annotations: annotations,
		OwnerReferences: []metav1.OwnerReference{runinfo.OwnerReference(run)},
	}
}

// inherit copies the run's labels and annotations. A task has its own concurrency settings, and only the run cleans up its PVCs.
func (b *Builder) inherit(labels, annotations map[string]string) {
	maps.Copy(labels, b.scope.Run.Labels)
	for name, value := range b.scope.Run.Annotations {
		if !strings.HasPrefix(name, crds.AnnotationConcurrencyPrefix) && name != crds.AnnotationAutoCleanupPVC {
			annotations[name] = value
		}
	}
	for _, f := range b.config.Features {
		if f.Inherit != nil {
			f.Inherit(labels, annotations, b.scope.Run)
		}
	}
}

func (b *Builder) annotate(req Request, kind string, annotations map[string]string, workspaces []crds.WorkspacePipelineTaskBinding) error {
	for _, f := range b.config.Features {
		if f.Annotate != nil {
			if err := f.Annotate(b, req, kind, annotations, workspaces); err != nil {
				return err
			}
		}
	}
	return nil
}

func (b *Builder) finish(req Request, child *metav1.ObjectMeta, spec any) {
	for _, f := range b.config.Features {
		if f.Finish != nil {
			f.Finish(b.scope.Run, req, child, spec)
		}
	}
}

// isParentOnlyAnnotation matches annotations that children must not inherit, such as those of Tekton Chains.
func isParentOnlyAnnotation(annotation string) bool {
	switch annotation {
	case crds.AnnotationStatusMessage, crds.AnnotationReusableTasks, crds.AnnotationContinuedBy, crds.AnnotationSkipFinally:
		return true
	default:
		return !resolution.IsInheritable(annotation) || crds.IsReservedAnnotation(annotation)
	}
}

// RunSpec merges a task's entry in taskRunSpecs over taskRunTemplate, field by field.
// Results are cached and shared between tasks, so callers must not modify them.
func (b *Builder) RunSpec(task string) crds.PipelineTaskRunSpec {
	run := b.scope.Run
	if b.taskRunSpecs == nil {
		b.taskRunSpecs = runinfo.ByName(run.Spec.TaskRunSpecs, func(s crds.PipelineTaskRunSpec) string { return s.PipelineTaskName })
		b.mergedRunSpecs = map[string]crds.PipelineTaskRunSpec{}
	}
	spec := b.taskRunSpecs[task]
	if merged, ok := b.mergedRunSpecs[spec.PipelineTaskName]; ok {
		return merged
	}
	if spec.ServiceAccountName == "" {
		spec.ServiceAccountName = run.Spec.TaskRunTemplate.ServiceAccountName
	}
	spec.PodTemplate = defaulting.MergePodTemplate(spec.PodTemplate, run.Spec.TaskRunTemplate.PodTemplate)
	b.mergedRunSpecs[spec.PipelineTaskName] = spec
	return spec
}

// childTimeout returns the timeout from taskRunSpecs, or else from the pipeline task. Otherwise it
// returns timeouts.tasks or timeouts.finally if that exceeds the default. nil means the default.
func (b *Builder) childTimeout(t *graph.Node, spec crds.PipelineTaskRunSpec) *metav1.Duration {
	if timeout := cmp.Or(spec.Timeout, t.Timeout); timeout != nil {
		return timeout
	}
	timeouts, given := runinfo.TimeoutsOf(b.scope.Run, b.config.DefaultTimeout), cmp.Or(b.scope.Run.Spec.Timeouts, &crds.TimeoutFields{})
	limit, explicit := timeouts.Tasks, given.Tasks != nil
	if t.Final {
		limit, explicit = timeouts.Finally, given.Finally != nil
	}
	if limit == 0 && legacy.IsUnsubstituted(b.scope.Run) {
		limit, explicit = timeouts.Pipeline, true
	}
	if limit == 0 && explicit || limit > b.config.DefaultTimeout {
		return &metav1.Duration{Duration: limit}
	}
	return nil
}

// childTimeoutOrDefault is childTimeout with the default filled in, as Tekton's admission would do.
func (b *Builder) childTimeoutOrDefault(t *graph.Node, spec crds.PipelineTaskRunSpec) *metav1.Duration {
	return cmp.Or(b.childTimeout(t, spec), &metav1.Duration{Duration: b.config.DefaultTimeout})
}
