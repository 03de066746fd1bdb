package validation

import (
	"encoding/json"
	"reflect"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/reference"
	"millrace/internal/base/collect"
)

// updatePolicy describes a run's progress and the spec changes that it allows.
type updatePolicy struct {
	started, completed bool
	mutableFields      []string // spec fields that may change until the run completes
	becomesPending     bool     // this update makes the run pending
	cancelStatus       string   // the spec.status value that cancels the run
}

// validateImmutable rejects changes to the spec of a run that has started. managedBy never changes.
func (r *validationReport) validateImmutable(changed []string, policy updatePolicy) {
	fldPath := field.NewPath("spec")
	for _, name := range changed {
		switch fldPath := fldPath.Child(name); {
		case name == "managedBy":
			r.addForbiddenf(fldPath, "managedBy cannot be changed: create a new run")
		case policy.completed:
			r.addForbiddenf(fldPath, "the run has completed and cannot be changed: create a new run")
		case policy.started && !slices.Contains(policy.mutableFields, name):
			r.addForbiddenf(fldPath, "the run has started and only %s can be changed: create a new run", strings.Join(policy.mutableFields, " and "))
		}
	}
	if policy.started && !policy.completed && policy.becomesPending {
		r.addForbiddenf(fldPath.Child("status"), "a run that has started cannot become pending: to stop it, use %s", policy.cancelStatus)
	}
}

// ChangedImmutableLabels returns the keys of the immutable labels that an update changes or removes.
// Adding a label is not a change.
func (o Options) ChangedImmutableLabels(updated, old map[string]string) []string {
	if !o.ImmutableLabels {
		return nil
	}
	return slices.DeleteFunc([]string{crds.LabelPipeline, crds.LabelPipelineRun, crds.LabelPipelineTask}, func(key string) bool {
		before, wasSet := old[key]
		after, isSet := updated[key]
		return !wasSet || isSet && after == before
	})
}

func (r *validationReport) validateLabelsUnchanged(updated, old map[string]string) {
	for _, key := range r.ChangedImmutableLabels(updated, old) {
		r.addForbiddenf(field.NewPath("metadata", "labels").Key(key), "label %q is immutable once set: keep the value %q", key, old[key])
	}
}

// validateGroupParamsUnchanged rejects a change to a param that a queued run uses in the name of its concurrency group, as in "deploy-$(params.env)".
// After such a change, the run would still count against the old group, and could execute at the same time as the new group's runs.
func (r *validationReport) validateGroupParamsUnchanged(run runWithCondition, updated, old crds.Params) {
	if run.Succeeded().Reason != crds.ReasonQueued {
		return
	}
	reference.Each(run.GetAnnotations()[crds.AnnotationConcurrencyGroup], func(name string) {
		v, ok := reference.Of("params", strings.TrimPrefix(name, "inputs."))
		only := func(params crds.Params) crds.Params {
			return collect.Filter(params, func(p crds.Param) bool { return p.Name == v.Name || p.Name == v.Name+v.Rest })
		}
		if ok && !equality.Semantic.DeepEqual(only(updated), only(old)) {
			r.addForbiddenf(field.NewPath("spec", "params"), "$(%s) names the concurrency group in which the run is queued: create a new run", truncate(name))
		}
	})
}

// changedFields returns the sorted JSON names of the spec fields that differ after defaulting.
// Defaulting is slow, so it is skipped if only status or statusMessage differs.
func changedFields[T, S any](updated, old *T, spec func(*T) S, applyDefaults func(*T)) []string {
	names := diffFields(spec(updated), spec(old))
	if slices.ContainsFunc(names, func(name string) bool { return name != "status" && name != "statusMessage" }) {
		return diffFields(spec(defaultedCopy(updated, applyDefaults)), spec(defaultedCopy(old, applyDefaults)))
	}
	return names
}

// diffFields returns the JSON names of the fields that differ. It compares semantically: a nil list
// equals an empty list, and 60m equals 1h.
func diffFields[S any](updated, old S) []string {
	var names []string
	a, b := reflect.ValueOf(updated), reflect.ValueOf(old)
	for i := range a.NumField() {
		x, y := a.Field(i).Interface(), b.Field(i).Interface()
		if !reflect.DeepEqual(x, y) && !equality.Semantic.DeepEqual(x, y) { // reflect.DeepEqual is the fast path
			name, _, _ := strings.Cut(a.Type().Field(i).Tag.Get("json"), ",")
			names = append(names, name)
		}
	}
	slices.Sort(names)
	return names
}

func defaultedCopy[T any](object *T, applyDefaults func(*T)) *T {
	var out T
	raw, err := json.Marshal(object)
	if err == nil {
		err = json.Unmarshal(raw, &out)
	}
	if err != nil {
		return object // an object that was decoded from JSON always encodes
	}
	applyDefaults(&out)
	return &out
}

// TaskRunUpdate rejects spec changes once the run has started, except to status and statusMessage
// before it completes. It compares the specs after defaulting, so omitting a default is not a change.
func TaskRunUpdate(updated, old *crds.TaskRun, o Options) field.ErrorList {
	r := &validationReport{Options: o}
	r.validateImmutable(changedFields(updated, old, func(run *crds.TaskRun) crds.TaskRunSpec { return run.Spec }, o.Defaults.TaskRun), updatePolicy{
		started:        old.HasStarted() || old.Status.TaskSpec != nil || len(old.Status.RetriesStatus) > 0,
		completed:      old.IsDone(),
		mutableFields:  []string{"status", "statusMessage"},
		becomesPending: updated.IsPending() && !old.IsPending(),
		cancelStatus:   string(crds.TaskRunSpecStatusCancelled),
	})
	r.validateLabelsUnchanged(updated.Labels, old.Labels)
	r.validateGroupParamsUnchanged(old, updated.Spec.Params, old.Spec.Params)
	return r.errs.FieldErrors()
}

// PipelineRunUpdate is like [TaskRunUpdate], but only spec.status of a started run may change.
func PipelineRunUpdate(updated, old *crds.PipelineRun, o Options) field.ErrorList {
	r := &validationReport{Options: o}
	r.validateImmutable(changedFields(updated, old, func(run *crds.PipelineRun) crds.PipelineRunSpec { return run.Spec }, o.Defaults.PipelineRun), updatePolicy{
		started:        old.HasStarted() || old.Status.PipelineSpec != nil,
		completed:      old.IsDone(),
		mutableFields:  []string{"status"},
		becomesPending: updated.IsPending() && !old.IsPending(),
		cancelStatus:   string(crds.PipelineRunSpecStatusCancelled),
	})
	r.validateLabelsUnchanged(updated.Labels, old.Labels)
	r.validateGroupParamsUnchanged(old, updated.Spec.Params, old.Spec.Params)
	r.validateRerunUnchanged(updated, old)
	return r.errs.FieldErrors()
}
