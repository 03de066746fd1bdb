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
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/conversion"
	"millrace/internal/api/defaulting"
	"millrace/internal/api/fields/finding"
	"millrace/internal/api/validation"
	"millrace/internal/base/fastjson"
)

// A kindHandler defaults and validates one kind.
type kindHandler struct {
	versions      []string // accepted versions; the API server converts others first
	applyDefaults func(req admissionRequest, o validation.Options) admissionResult
	validate      func(req admissionRequest, o validation.Options) admissionResult
}

type kindTable map[schema.GroupKind]kindHandler

func newKindTable() kindTable {
	tekton := func(name string) schema.GroupKind { return schema.GroupKind{Group: crds.Group, Kind: name} }
	return kindTable{
		tekton(crds.KindTask):        newKindHandler(defaulting.Defaults.Task, validation.Task, nil, crds.Version),
		tekton(crds.KindTaskRun):     newRunHandler(defaultTaskRun, validateTaskRun, validation.TaskRunUpdate, crds.Version),
		tekton(crds.KindPipeline):    newKindHandler(defaulting.Defaults.Pipeline, validation.Pipeline, nil, crds.Version),
		tekton(crds.KindPipelineRun): newRunHandler(defaultPipelineRun, validatePipelineRun, validation.PipelineRunUpdate, crds.Version),
		tekton(crds.KindCustomRun):   buildKindHandler(defaultCustomRun, validation.CustomRun, nil, []string{crds.VersionCustomRuns}),
		tekton(crds.KindStepAction): newKindHandler(
			defaulting.Defaults.StepAction, validation.StepAction, nil, crds.Version, crds.VersionStepActions, "v1alpha1"),
		{Group: crds.GroupResolution, Kind: crds.KindResolutionRequest}: newKindHandler(
			defaulting.Defaults.ResolutionRequest, validation.ResolutionRequest, nil, crds.VersionResolution),
		tekton(crds.KindVerificationPolicy): newKindHandler(
			func(defaulting.Defaults, *crds.VerificationPolicy) {}, validation.VerificationPolicy, nil, crds.VersionVerificationPolicies),
	}
}

// defaultTaskRun applies defaults and sets a new run's Task label, which saves the reconciler a
// write.
func defaultTaskRun(d defaulting.Defaults, run *crds.TaskRun) {
	d.TaskRun(run)
	ref := run.Spec.TaskRef
	refersByName := ref != nil && ref.Name != "" && ref.Resolver == ""
	if refersByName && !run.HasStarted() && len(content.IsLabelValue(ref.Name)) == 0 {
		metav1.SetMetaDataLabel(&run.ObjectMeta, crds.LabelTask, ref.Name)
	}
}

// defaultPipelineRun applies defaults and sets a new run's Pipeline label, which saves the
// reconciler a write. The reconciler corrects the label if the reference changes.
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

// newKindHandler builds a kindHandler from a kind's defaulting and validation functions.
func newKindHandler[T any](
	setDefaults func(defaulting.Defaults, *T),
	validate func(*T, validation.Options) (errs, warnings finding.List),
	validateUpdate func(current, old *T, o validation.Options) field.ErrorList,
	versions ...string,
) kindHandler {
	return buildKindHandler(func(req admissionRequest, d defaulting.Defaults, object *T) { setDefaults(d, object) }, validate, validateUpdate, versions)
}

// newRunHandler builds the kindHandler for TaskRuns or PipelineRuns. On create, the handler removes
// Tekton Chains annotations, so that a new run cannot appear to be signed.
func newRunHandler[T any, P interface {
	*T
	metav1.Object
}](
	setDefaults func(defaulting.Defaults, *T),
	validate func(*T, validation.Options) (errs, warnings finding.List),
	validateUpdate func(current, old *T, o validation.Options) field.ErrorList,
	versions ...string,
) kindHandler {
	return buildKindHandler(func(req admissionRequest, d defaulting.Defaults, object *T) {
		setDefaults(d, object)
		if !req.isUpdate {
			maps.DeleteFunc(P(object).GetAnnotations(), func(name, _ string) bool { return crds.IsReservedAnnotation(name) })
			crds.PreventSigning(P(object).GetAnnotations())
			dropCopiedState(P(object))
			defaultWorkspaceRepository(d.WorkspaceRepository, object)
		}
	}, validate, validateUpdate, versions)
}

// buildKindHandler wraps typed functions for T in a kindHandler, which works on raw JSON.
func buildKindHandler[T any](
	setDefaults func(admissionRequest, defaulting.Defaults, *T),
	validate func(*T, validation.Options) (errs, warnings finding.List),
	validateUpdate func(current, old *T, o validation.Options) field.ErrorList,
	versions []string,
) kindHandler {
	return kindHandler{
		versions: versions,
		applyDefaults: func(req admissionRequest, o validation.Options) admissionResult {
			current, before := normalizeRequest[T](req)
			object, err := decodeObject[T](current.raw)
			if err != nil || len(current.Rejected) > 0 {
				return admissionResult{errs: slices.Concat(current.Rejected, current.Malformed)}
			}
			typed := mustMarshal(object)
			setDefaults(req, o.Defaults, object)
			defaulted := mustMarshal(object)
			rewrites, err := createPatch(req.object, req.object, current.raw)
			if err != nil {
				return admissionResult{}
			}
			defaults, err := createPatch(current.raw, typed, defaulted)
			if err != nil {
				return admissionResult{}
			}
			d := admissionResult{patch: append(rewrites, defaults...), warnings: current.Warnings}
			if req.isUpdate && validateUpdate != nil { // only runs have rules for updates
				d.patch = append(d.patch, patchToKeepOldSpec[T](defaulted, before)...)
			}
			return d
		},
		validate: func(req admissionRequest, o validation.Options) (d admissionResult) {
			current, before := normalizeRequest[T](req)
			if len(current.Malformed) > 0 {
				return admissionResult{errs: slices.Concat(current.Rejected, current.Malformed)}
			}
			object, err := decodeObject[T](current.raw)
			if err != nil {
				return admissionResult{errs: append(current.Rejected, decodingFinding(err))}
			}
			d.errs, d.warnings = validate(object, req.optionsFor(object, o))
			d.errs = slices.Concat(current.Rejected, conversion.Removed(current.raw), d.errs)
			d.warnings = slices.Concat(current.Warnings, d.warnings, conversion.WithoutEffect(current.raw))
			if req.isNamedAfterSpec() {
				d.warnings = append(finding.List{{Detail: validation.UnmutatedWarning}}, d.warnings...)
			}
			if !req.isUpdate {
				return d
			}
			old, err := decodeObject[T](before.raw)
			if err != nil { // the stored object is undecodable, so any valid object may replace it
				return d
			}
			if len(d.errs) > 0 {
				errs, _ := validate(old, o)
				d.existingErrorsToWarnings(append(errs, conversion.Removed(req.oldObject)...))
			}
			if validateUpdate != nil {
				d.errs = append(d.errs, finding.Rejections(validateUpdate(object, old, o)...)...)
			}
			return d
		},
	}
}

func decodeObject[T any](raw []byte) (*T, error) {
	if hasTooManyValues(raw) {
		return nil, fmt.Errorf("the object has %d values and the limit is %d: split it into smaller objects", countJSONValues(raw), maxJSONValues)
	}
	object := new(T)
	return object, fastjson.Unmarshal(raw, object)
}

// patchToKeepOldSpec returns a patch that restores the old spec's JSON if the new spec decodes to
// the same value. Without it, a Go client that only changes a label would also change the spec,
// because encoding the Go type adds empty fields.
func patchToKeepOldSpec[T any](encoded []byte, old normalizedObject) []patchOperation {
	object, err := decodeObject[T](old.raw)
	if err != nil || len(old.Unknown) > 0 || !bytes.Equal(specOf(mustMarshal(object)), specOf(encoded)) {
		return nil
	}
	return []patchOperation{{Op: "add", Path: "/spec", Value: specOf(old.raw)}}
}

// maxJSONValues limits the values in an object, to bound decoding memory. An empty step takes 3
// bytes of JSON but hundreds in memory, and no schema is enforced before mutating admission. At
// etcd's 1.5 MiB limit, this allows one value per 30 bytes.
const maxJSONValues = 50_000

func hasTooManyValues(raw []byte) bool {
	return len(raw) >= maxJSONValues && countJSONValues(raw) > maxJSONValues
}

// countJSONValues estimates the number of values by counting commas outside strings.
func countJSONValues(raw []byte) int {
	n, inString := 1, false
	for i := 0; i < len(raw); i++ {
		switch c := raw[i]; {
		case c == '"':
			inString = !inString
		case c == '\\' && inString:
			i++
		case c == ',' && !inString:
			n++
		}
	}
	return n
}

// existingErrorsToWarnings turns errors that predate an update into warnings.
func (d *admissionResult) existingErrorsToWarnings(oldObjectErrs finding.List) {
	existing := map[string]int{}
	for _, e := range oldObjectErrs {
		existing[identify(e)]++
	}
	d.errs = slices.DeleteFunc(d.errs, func(e finding.Finding) bool {
		id := identify(e)
		if existing[id] == 0 {
			return false
		}
		existing[id]--
		d.warnings = append(d.warnings, finding.Finding{Detail: "already invalid before this update: " + e.String()})
		return true
	})
}

// identify returns the text by which an error is recognised after an update. An embedded task keeps its metadata if it moves in its list.
func identify(e finding.Finding) string {
	if _, key, embedded := strings.Cut(e.Field, ".metadata."); embedded {
		return key + ": " + e.Message()
	}
	return e.String()
}

func (t kindTable) find(gvk schema.GroupVersionKind) (kindHandler, error) {
	k, known := t[gvk.GroupKind()]
	if !known || !slices.Contains(k.versions, gvk.Version) {
		return kindHandler{}, fmt.Errorf("this webhook does not support %s: remove it from the webhook configuration", gvk)
	}
	return k, nil
}

// applyDefaults returns the defaulting patch. It rejects unknown fields and malformed durations,
// quantities and strings, and leaves other type errors to schema validation.
func (t kindTable) applyDefaults(req admissionRequest, o validation.Options) admissionResult {
	k, err := t.find(req.kind)
	if err != nil {
		return rejectBadRequest(err.Error())
	}
	if req.canSkipChecks() {
		return admissionResult{}
	}
	return k.applyDefaults(req, o)
}

func (t kindTable) validate(req admissionRequest, o validation.Options) admissionResult {
	k, err := t.find(req.kind)
	if err != nil {
		return rejectBadRequest(err.Error())
	}
	if req.canSkipChecks() && !req.changesCheckedMetadata(o) {
		return admissionResult{}
	}
	return k.validate(req, o)
}

// decodingFinding reports an object that cannot be decoded or converted.
func decodingFinding(err error) finding.Finding {
	if typeErr := (*json.UnmarshalTypeError)(nil); errors.As(err, &typeErr) && typeErr.Field != "" {
		parts := strings.Split(typeErr.Field, ".")
		return finding.Rejection(finding.Facts{}, field.TypeInvalid(field.NewPath(parts[0], parts[1:]...), typeErr.Value, "must be "+typeErr.Type.String()))
	}
	return finding.Rejection(finding.Facts{}, field.Invalid(field.NewPath("spec"), field.OmitValueType{}, err.Error()))
}
