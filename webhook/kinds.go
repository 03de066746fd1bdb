package webhook

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/validate/content"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	kjson "k8s.io/apimachinery/pkg/util/json"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/crds/conversion"
	"millrace/crds/defaulting"
	"millrace/crds/validation"
)

// A kind is what is known of one: how a decision about it is made.
type kind struct {
	versions  []string // in which it may come; a webhook configuration has the API server convert others
	byDefault func(a asked, o validation.Options) decision
	validate  func(a asked, o validation.Options) decision
}

type kindTable map[schema.GroupKind]kind

func kinds() kindTable {
	tekton := func(name string) schema.GroupKind { return schema.GroupKind{Group: crds.Group, Kind: name} }
	return kindTable{
		tekton(crds.KindTask):        of(defaulting.Defaults.Task, validation.Task, nil, crds.Version),
		tekton(crds.KindTaskRun):     ofRun(defaultTaskRun, validateTaskRun, validation.TaskRunUpdate, crds.Version),
		tekton(crds.KindPipeline):    of(defaulting.Defaults.Pipeline, validation.Pipeline, nil, crds.Version),
		tekton(crds.KindPipelineRun): ofRun(defaultPipelineRun, validatePipelineRun, validation.PipelineRunUpdate, crds.Version),
		tekton(crds.KindStepAction):  of(defaulting.Defaults.StepAction, validation.StepAction, nil, crds.VersionStepActions, "v1alpha1"),
		tekton(crds.KindCustomRun):   of(defaulting.Defaults.CustomRun, validation.CustomRun, nil, crds.VersionCustomRuns),
		{Group: crds.GroupResolution, Kind: crds.KindResolutionRequest}: of(
			defaulting.Defaults.ResolutionRequest, validation.ResolutionRequest, nil, crds.VersionResolution),
		tekton(crds.KindVerificationPolicy): of(
			func(defaulting.Defaults, *crds.VerificationPolicy) {}, validation.VerificationPolicy, nil, crds.VersionVerificationPolicies),
	}
}

// defaultTaskRun also labels a new run with its Task, which saves the reconciler a write.
func defaultTaskRun(d defaulting.Defaults, run *crds.TaskRun) {
	d.TaskRun(run)
	if ref := run.Spec.TaskRef; ref != nil && ref.Name != "" && ref.Resolver == "" && !run.HasStarted() && len(content.IsLabelValue(ref.Name)) == 0 {
		metav1.SetMetaDataLabel(&run.ObjectMeta, crds.LabelTask, ref.Name)
	}
}

// defaultPipelineRun also labels a new run with its Pipeline, which saves the reconciler a
// write of the whole run. The reconciler corrects the label if the reference changes.
func defaultPipelineRun(d defaulting.Defaults, run *crds.PipelineRun) {
	d.PipelineRun(run)
	if _, labelled := run.Labels[crds.LabelPipeline]; labelled || run.HasStarted() || run.Spec.ManagedBy != nil {
		return
	}
	name := ""
	if ref := run.Spec.PipelineRef; ref == nil {
		name = defaulting.EmbeddedPipelineLabel(run)
	} else if ref.Resolver == "" {
		name = ref.Name
	}
	if name != "" && len(content.IsLabelValue(name)) == 0 {
		metav1.SetMetaDataLabel(&run.ObjectMeta, crds.LabelPipeline, name)
	}
}

// of makes a kind of its rules.
func of[T any](
	fill func(defaulting.Defaults, *T),
	judge func(*T, validation.Options) (field.ErrorList, []string),
	judgeUpdate func(now, old *T, o validation.Options) field.ErrorList,
	versions ...string,
) kind {
	return kindOf(func(a asked, d defaulting.Defaults, object *T) { fill(d, object) }, judge, judgeUpdate, versions)
}

// ofRun makes one of those that Tekton's Chains annotates once it is done
// with them: nobody creates one that says so already. Chains updates it, as may
// whoever has the right to.
func ofRun[T any, P interface {
	*T
	metav1.Object
}](
	fill func(defaulting.Defaults, *T),
	judge func(*T, validation.Options) (field.ErrorList, []string),
	judgeUpdate func(now, old *T, o validation.Options) field.ErrorList,
	versions ...string,
) kind {
	return kindOf(func(a asked, d defaulting.Defaults, object *T) {
		fill(d, object)
		if !a.update {
			maps.DeleteFunc(P(object).GetAnnotations(), func(name, _ string) bool { return crds.IsReservedAnnotation(name) })
			dropManagedFields(P(object))
		}
	}, judge, judgeUpdate, versions)
}

// kindOf is what the others are. The type of the object is known in here alone.
func kindOf[T any](
	fill func(asked, defaulting.Defaults, *T),
	judge func(*T, validation.Options) (field.ErrorList, []string),
	judgeUpdate func(now, old *T, o validation.Options) field.ErrorList,
	versions []string,
) kind {
	return kind{
		versions: versions,
		byDefault: func(a asked, o validation.Options) decision {
			now, before := normalizeRequest[T](a)
			object, err := decodeObject[T](now.raw)
			if err != nil || len(now.Rejected) > 0 {
				return decision{errs: slices.Concat(now.Rejected, now.Malformed)}
			}
			typed := encode(object)
			fill(a, o.Defaults, object)
			defaulted := encode(object)
			rewrites, err := patch(a.object, a.object, now.raw)
			if err != nil {
				return decision{}
			}
			defaults, err := patch(now.raw, typed, defaulted)
			if err != nil {
				return decision{}
			}
			d := decision{patch: append(rewrites, defaults...), warnings: now.Warnings}
			if a.update && judgeUpdate != nil { // only runs have rules for updates
				d.patch = append(d.patch, keepSpec[T](defaulted, before)...)
			}
			return d
		},
		validate: func(a asked, o validation.Options) (d decision) {
			now, before := normalizeRequest[T](a)
			if len(now.Malformed) > 0 {
				return decision{errs: slices.Concat(now.Rejected, now.Malformed)}
			}
			object, err := decodeObject[T](now.raw)
			if err != nil {
				return decision{errs: append(now.Rejected, misfit(err))}
			}
			d.errs, d.warnings = judge(object, o)
			d.errs = slices.Concat(now.Rejected, conversion.Removed(now.raw), d.errs)
			d.warnings = slices.Concat(now.Warnings, d.warnings, conversion.WithoutEffect(now.raw))
			if !a.update {
				return d
			}
			old, err := decodeObject[T](before.raw)
			if err != nil { // what is stored is no object of this kind: any that is one may take its place
				return d
			}
			if len(d.errs) > 0 {
				errs, _ := judge(old, o)
				d.forgive(append(errs, conversion.Removed(a.old)...))
			}
			if judgeUpdate != nil {
				d.errs = append(d.errs, judgeUpdate(object, old, o)...)
			}
			return d
		},
	}
}

func decodeObject[T any](raw []byte) (*T, error) {
	if n := values(raw); n > mostValues {
		return nil, fmt.Errorf("the object has %d values and the limit is %d: split it into smaller objects", n, mostValues)
	}
	object := new(T)
	return object, kjson.Unmarshal(raw, object)
}

// keepSpec returns a patch that restores the old spec if the new one, as its type encodes it,
// is the same. A Go client adds empty fields to the spec of a run that it only labels.
func keepSpec[T any](encoded []byte, old normalized) []operation {
	object, err := decodeObject[T](old.raw)
	if err != nil || len(old.Unknown) > 0 || !bytes.Equal(specOf(encode(object)), specOf(encoded)) {
		return nil
	}
	return []operation{{"add", "/spec", specOf(old.raw)}}
}

// mostValues is how many an object may have to be looked at: of the largest that a store
// takes (1.5 MiB) each has thirty bytes then. We are asked before the schema is looked at,
// and a list of empty steps has three bytes for each, which in memory has hundreds.
const mostValues = 50_000

// values counts what is in JSON: one, and one more for each comma that is in no text.
func values(raw []byte) int {
	n, text := 1, false
	for i := 0; i < len(raw); i++ {
		switch c := raw[i]; {
		case c == '"':
			text = !text
		case c == '\\' && text:
			i++
		case c == ',' && !text:
			n++
		}
	}
	return n
}

// forgive makes warnings of the errors that an object had before its update, which
// somebody who wants to change something else of it is not to blame for.
func (d *decision) forgive(before field.ErrorList) {
	had := map[string]bool{}
	for _, e := range before {
		had[e.Error()] = true
	}
	d.errs = slices.DeleteFunc(d.errs, func(e *field.Error) bool {
		if had[e.Error()] {
			d.warnings = append(d.warnings, "already invalid before this update: "+e.Error())
		}
		return had[e.Error()]
	})
}

// find looks a kind up.
func (t kindTable) find(gvk schema.GroupVersionKind) (kind, error) {
	k, known := t[gvk.GroupKind()]
	if !known || !slices.Contains(k.versions, gvk.Version) {
		return kind{}, fmt.Errorf("this webhook does not support %s: remove it from the webhook configuration", gvk)
	}
	return k, nil
}

// byDefault answers with the patch that fills in defaults. It rejects unknown fields and
// malformed durations, quantities and strings; other type errors are left to schema validation.
func (t kindTable) byDefault(a asked, o validation.Options) decision {
	k, err := t.find(a.kind)
	if err != nil {
		return badObject(err.Error())
	}
	if a.settled() {
		return decision{}
	}
	return k.byDefault(a, o)
}

func (t kindTable) validate(a asked, o validation.Options) decision {
	k, err := t.find(a.kind)
	if err != nil {
		return badObject(err.Error())
	}
	if a.settled() {
		return decision{}
	}
	return k.validate(a, o)
}

// misfit is what is wrong with JSON that is not that of the type.
func misfit(err error) *field.Error {
	if wrong := (*json.UnmarshalTypeError)(nil); errors.As(err, &wrong) && wrong.Field != "" {
		parts := strings.Split(wrong.Field, ".")
		return field.TypeInvalid(field.NewPath(parts[0], parts[1:]...), wrong.Value, "must be "+wrong.Type.String())
	}
	return field.Invalid(field.NewPath("spec"), field.OmitValueType{}, err.Error())
}
