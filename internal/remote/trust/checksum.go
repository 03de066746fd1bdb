package trust

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	strictjson "sigs.k8s.io/json"

	"millrace/crds"
	"millrace/internal/api/defaulting"
)

// Checksum returns Tekton's SHA-256 checksum of a Task, Pipeline or StepAction in JSON.
func Checksum(raw []byte) ([]byte, error) { return checksum(raw, false) }

func checksum(raw []byte, withDefaults bool) ([]byte, error) {
	var meta metav1.TypeMeta
	if err := json.Unmarshal(raw, &meta); err != nil {
		return nil, err
	}
	n := normalizer{isV1Beta1: meta.APIVersion != crds.APIVersion, withDefaults: withDefaults}
	switch meta.Kind {
	case crds.KindTask:
		return normalizedChecksum(raw, n.normalizeTask)
	case crds.KindPipeline:
		return normalizedChecksum(raw, n.normalizePipeline)
	case crds.KindStepAction:
		return normalizedChecksum(raw, func(*crds.StepActionSpec) {})
	default:
		return nil, fmt.Errorf("cannot compute a checksum for unsupported kind %q", meta.Kind)
	}
}

func normalizedChecksum[Spec any](raw []byte, normalize func(*Spec)) ([]byte, error) {
	var object struct {
		metav1.TypeMeta
		Metadata metav1.ObjectMeta `json:"metadata"`
		Spec     Spec              `json:"spec"`
	}
	// Reject unknown fields, because the checksum would not cover them. Otherwise an unsigned
	// "Script" could be added next to "script", and a case-insensitive decoder would use it.
	dropped, err := strictjson.UnmarshalStrict(raw, &object)
	if err != nil {
		return nil, err
	}
	if len(dropped) > 0 {
		return nil, fmt.Errorf("cannot verify the signature of a document with %w: remove the field", dropped[0])
	}
	m := object.Metadata
	for _, key := range []string{crds.AnnotationSignature, corev1.LastAppliedConfigAnnotation, "kubectl-client-side-apply"} {
		delete(m.Annotations, key)
	}
	object.Metadata = metav1.ObjectMeta{Name: m.Name, GenerateName: m.GenerateName, Namespace: m.Namespace, Labels: m.Labels, Annotations: m.Annotations}
	normalize(&object.Spec)
	encoded, err := json.Marshal(object)
	if err != nil {
		return nil, err
	}
	sum := sha256.Sum256(encoded)
	return sum[:], nil
}

// A normalizer adds the empty and default fields that Tekton includes when it computes a checksum.
type normalizer struct {
	isV1Beta1    bool
	withDefaults bool
}

func (n normalizer) normalizeTask(spec *taskSpec) {
	for i := range spec.Steps {
		n.normalizeContainer(&spec.Steps[i].container)
	}
	for i := range spec.Sidecars {
		n.normalizeContainer(&spec.Sidecars[i].container)
	}
	if spec.StepTemplate != nil {
		n.normalizeContainer(&spec.StepTemplate.container)
	}
	if n.withDefaults {
		defaulting.Defaults{}.TaskSpec(&crds.TaskSpec{Params: spec.Params, Results: spec.Results})
	}
}

func (n normalizer) normalizeContainer(c *container) {
	switch {
	case c.Resources != nil || c.ComputeResources != nil: // keep what is set: tkn signs "resources" even in v1
	case n.isV1Beta1:
		c.Resources = &corev1.ResourceRequirements{}
	default:
		c.ComputeResources = &corev1.ResourceRequirements{}
	}
}

func (n normalizer) normalizePipeline(spec *pipelineSpec) {
	if n.withDefaults {
		defaulting.Defaults{}.PipelineSpec(&crds.PipelineSpec{Params: spec.Params})
	}
	for _, task := range slices.Concat(spec.Tasks, spec.Finally) {
		if ref := task.TaskRef; n.withDefaults && ref != nil && ref.Kind == "" && ref.Resolver == "" {
			ref.Kind = crds.KindTask
		}
		if task.TaskSpec != nil {
			n.normalizeTask(&task.TaskSpec.taskSpec)
		}
		if task.PipelineSpec != nil {
			normalizer{isV1Beta1: n.isV1Beta1}.normalizePipeline(task.PipelineSpec) // Tekton sets no defaults in nested pipelines
		}
	}
}
