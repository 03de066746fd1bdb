package pipelinerun

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/crds/defaulting"
	"millrace/reconcile/concurrency"
	"millrace/reconcile/variables"
)

// maxRefused is after how many refusals in one reconcile nothing more is tried: what
// they have in common, a quota or a webhook, stands in the way of the others, too. One
// or two may be in the way of their own.
const maxRefused = 3

// begin makes the runs of a task that is ready, those that are not there yet. Once
// all are there, or about to be, the task runs, and the status will say so.
func (d *decision) begin(t *task) ([]Action, *refusal) {
	if len(t.runs) > 0 { // some were made, and not written down
		if !d.loadInputs(t) {
			return nil, nil
		}
		if _, shown, r := evaluate(d.vars, t); r == nil {
			t.shown = shown
		}
	}
	v := d.of(t)
	all, r := d.combinations(v, t)
	if r != nil {
		return nil, t.reject(r)
	}
	made := keyed(slices.Concat(t.runs, t.reused), func(r run) string { return r.Name })
	var actions []Action
	runs := make([]run, 0, len(all))
	whole := true
	for i, c := range all {
		name := childName(d.Run, t.Name, i, len(all))
		if t.Matrix == nil && len(t.runs) > 0 {
			name = t.runs[0].Name // whatever it is called: it was made for the task
		}
		ref := t.reference(t.kind(), name)
		ref.DisplayName, ref.WhenExpressions = displayName(v, t, c), t.shown
		runs = append(runs, run{ChildStatusReference: ref, child: made[name].child, told: made[name].told})
		switch {
		case made[name].child != nil:
		case apierrors.IsAlreadyExists(d.Refused[name]):
			return nil, t.reject(createFailed(name, d.Refused[name]))
		case d.Refused[name] != nil, len(d.Refused) >= maxRefused, d.lacksClaim():
			whole = false
		default:
			action, err := d.create(t, name, c)
			if err != nil {
				return nil, d.cannotBuild(t, err)
			}
			actions = append(actions, action)
		}
	}
	if err := d.vars.Overspent(); err != nil {
		return nil, t.reject(invalid("%v", err))
	}
	if len(actions) > 0 && len(d.Run.Status.ChildReferences) == 0 && !d.claimed {
		d.claimed = true
		actions = slices.Concat(d.claims(), d.assistant(), actions)
	}
	if whole {
		t.runs, t.recorded, t.state = runs, true, running
		if !slices.ContainsFunc(runs, func(r run) bool { return r.child == nil }) {
			t.state = t.assess()
		}
	}
	return actions, nil
}

// kind is what the runs of the task are.
func (t *task) kind() string {
	switch {
	case nested(t.PipelineTask):
		return crds.KindPipelineRun
	case custom(t.PipelineTask):
		return crds.KindCustomRun
	default:
		return crds.KindTaskRun
	}
}

// custom tells tasks that are somebody else's to run.
func custom(t *crds.PipelineTask) bool {
	if t.TaskSpec != nil {
		return t.TaskSpec.IsCustom()
	}
	ref := t.TaskRef
	return ref != nil && ref.APIVersion != "" && ref.Kind != "" && (ref.Kind != crds.KindTask || !strings.HasPrefix(ref.APIVersion, crds.Group+"/"))
}

func (d *decision) create(t *task, name string, c combination) (Action, error) {
	switch t.kind() {
	case crds.KindPipelineRun:
		run, err := d.pipelineRun(t, name, c)
		return CreatePipelineRun{run}, err
	case crds.KindCustomRun:
		run, err := d.customRun(t, name, c)
		return CreateCustomRun{run}, err
	default:
		run, err := d.taskRun(t, name, c)
		return CreateTaskRun{run}, err
	}
}

func (d *decision) taskRun(t *task, name string, c combination) (_ *crds.TaskRun, err error) {
	v := d.of(t).Marked()
	own := d.specOf(t.Name)
	tr := &crds.TaskRun{
		TypeMeta:   metav1.TypeMeta{APIVersion: crds.APIVersion, Kind: crds.KindTaskRun},
		ObjectMeta: d.metadata(t, name, own),
		Spec: crds.TaskRunSpec{
			Params:             childParams(v, t, c),
			Retries:            max(t.Retries, 0),
			Timeout:            d.defaultedTimeout(t, own),
			ServiceAccountName: own.ServiceAccountName,
			PodTemplate:        own.PodTemplate,
			TaskRef:            expandTaskRef(v, t.TaskRef),
			StepSpecs:          own.StepSpecs,
			SidecarSpecs:       own.SidecarSpecs,
			ComputeResources:   own.ComputeResources,
			ManagedBy:          d.Run.Spec.ManagedBy,
		},
	}
	if _, ok := tr.Labels[defaulting.LabelManagedBy]; !ok { // as admission would
		tr.Labels[defaulting.LabelManagedBy] = defaulting.Defaults{ManagedBy: d.config.ManagedByLabel}.Manager()
	}
	if d.config.Release != "" {
		metav1.SetMetaDataAnnotation(&tr.ObjectMeta, crds.AnnotationRelease, d.config.Release)
	}
	if hasLegacyParams(d.Run) {
		tr.Spec.Params = legacyTaskParams(t, tr.Spec.Params)
	}
	workspaces := t.Workspaces
	if t.TaskSpec != nil {
		spec, err := scope{v, d.values}.propagate(t.TaskSpec.TaskSpec, tr.Spec.Params)
		if err != nil {
			return nil, err
		}
		tr.Spec.TaskSpec = &spec
		tr.Spec.Params = append(tr.Spec.Params, d.inherited(referencesIn(substitutable(spec)), spec.Params, tr.Spec.Params)...)
		if workspaces, err = d.embeddedWorkspaces(t, &spec); err != nil {
			return nil, err
		}
	}
	tr.Spec.Workspaces = d.workspaces(v, workspaces)
	d.place(&tr.ObjectMeta, workspaces)
	d.tellClaims(tr.Annotations, tr.Spec.Workspaces)
	tr.Spec, err = variables.Seal(&tr.ObjectMeta, tr.Spec)
	return tr, err
}

func (d *decision) customRun(t *task, name string, c combination) (_ *crds.CustomRun, err error) {
	v := d.of(t).Marked()
	own := d.specOf(t.Name)
	cr := &crds.CustomRun{
		TypeMeta:   metav1.TypeMeta{APIVersion: crds.APIVersionCustomRuns, Kind: crds.KindCustomRun},
		ObjectMeta: d.metadata(t, name, own),
		Spec: crds.CustomRunSpec{
			Params:             childParams(v, t, c),
			Retries:            max(t.Retries, 0),
			Timeout:            d.runTimeout(t, own),
			ServiceAccountName: own.ServiceAccountName,
			Workspaces:         d.workspaces(v, t.Workspaces),
			CustomRef:          expandTaskRef(v, t.TaskRef),
		},
	}
	if t.TaskSpec != nil {
		cr.Spec.CustomSpec = &crds.EmbeddedCustomRunSpec{
			APIVersion: t.TaskSpec.APIVersion, Kind: t.TaskSpec.Kind, Metadata: t.TaskSpec.Metadata, Spec: t.TaskSpec.Spec,
		}
	}
	d.place(&cr.ObjectMeta, t.Workspaces)
	cr.Spec, err = variables.Seal(&metav1.ObjectMeta{}, cr.Spec) // its controller has no use for the annotation
	return cr, err
}

// metadata is that of a run of the task. Of labels and annotations with one name
// those of taskRunSpecs win, then those of the run of the pipeline, then those of an
// embedded task. A child that is not a TaskRun gets only the run's.
func (d *decision) metadata(t *task, name string, own crds.PipelineTaskRunSpec) metav1.ObjectMeta {
	labels, annotations := map[string]string{}, map[string]string{}
	isTaskRun := t.kind() == crds.KindTaskRun
	if isTaskRun && t.TaskSpec != nil {
		maps.Copy(labels, t.TaskSpec.Metadata.Labels)
		maps.Copy(annotations, t.TaskSpec.Metadata.Annotations)
	}
	concurrency.Inherit(labels, annotations, d.Run)
	if isTaskRun && own.Metadata != nil {
		maps.Copy(labels, own.Metadata.Labels)
		maps.Copy(annotations, own.Metadata.Annotations)
	}
	// Whoever said so: what we create passes by admission, which drops the same.
	maps.DeleteFunc(annotations, func(name, _ string) bool { return staysWithRun(name) })
	labels[labelPipeline] = cmp.Or(labels[labelPipeline], pipelineName(d.Run))
	labels[labelPipelineRun] = d.Run.Name
	labels[labelPipelineRunUID] = string(d.Run.UID)
	labels[labelPipelineTask] = t.Name
	labels[labelMemberOf] = memberOfTasks
	if t.Final {
		labels[labelMemberOf] = memberOfFinally
	}
	if isTaskRun && t.ignores() {
		annotations[annotationOnError] = string(crds.PipelineTaskContinue)
	}
	return metav1.ObjectMeta{
		Namespace: d.Run.Namespace, Name: name,
		Labels: labels, Annotations: annotations,
		OwnerReferences: []metav1.OwnerReference{owner(d.Run)},
	}
}
