package rerunplan

import (
	"encoding/json"
	"maps"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/api/defaulting"
	"millrace/internal/base/collect"
	"millrace/internal/engine/pipelinerun/runinfo"
	"millrace/internal/engine/variables"
)

// A SourcePipeline is the substituted pipeline that a rerun copies from its source run.
type SourcePipeline struct {
	Pipeline  crds.Pipeline   `json:"pipeline"`
	RefSource *crds.RefSource `json:"refSource,omitempty"`
}

// Annotations returns the status annotations that store a rerun's plan and pipeline.
func Annotations(source *crds.PipelineRun, plan Plan) (map[string]string, error) {
	stored := SourcePipeline{Pipeline: crds.Pipeline{Spec: *source.Status.PipelineSpec}}
	stored.Pipeline.Name = source.Labels[crds.LabelPipeline]
	stored.Pipeline.Labels, stored.Pipeline.Annotations = CopyMetadata(source)
	if source.Status.Provenance != nil {
		stored.RefSource = source.Status.Provenance.RefSource
	}
	name, uid := runinfo.Origin(source)
	annotations := map[string]string{crds.StatusOrigin: name + "/" + string(uid)}
	if registry, ok := source.Status.Annotations[crds.AnnotationWorkspaceInputs]; ok {
		annotations[crds.AnnotationWorkspaceInputs] = registry
	}
	if ChainsWatches(source) {
		annotations[crds.StatusSourceHadChains] = "true"
	}
	values := map[string]any{crds.StatusSourcePipeline: stored, crds.StatusReused: plan.Reused}
	if repeats := plan.Repeats(); len(repeats) > 0 {
		values[crds.StatusRepeated] = repeats
	}
	for annotation, value := range values {
		raw, err := json.Marshal(value)
		if err != nil {
			return nil, err
		}
		annotations[annotation] = string(raw)
	}
	return annotations, nil
}

// Metadata returns the metadata that a rerun inherits from the original Pipeline, or from the
// source run if that Pipeline is gone. Concurrency annotations always come from the source run.
func (s SourcePipeline) Metadata(original *crds.Pipeline, embedded bool) metav1.ObjectMeta {
	if original == nil && !embedded {
		return s.Pipeline.ObjectMeta
	}
	meta := metav1.ObjectMeta{Name: s.Pipeline.Name}
	if original != nil {
		meta.Labels, meta.Annotations = original.Labels, original.Annotations
	}
	meta.Annotations = collect.Merged(meta.Annotations, nil)
	maps.DeleteFunc(meta.Annotations, func(name, _ string) bool { return isConcurrencySetting(name) })
	for name, value := range s.Pipeline.Annotations {
		if isConcurrencySetting(name) {
			meta.Annotations[name] = value
		}
	}
	return meta
}

func isConcurrencySetting(annotation string) bool {
	return strings.HasPrefix(annotation, crds.AnnotationConcurrencyPrefix)
}

// DifferingField returns the name of a spec field that a rerun has changed but must not, or "".
func DifferingField(run, source crds.PipelineRunSpec) string {
	embedded := func(spec crds.PipelineRunSpec) (copied crds.PipelineSpec) {
		if spec.PipelineSpec != nil {
			copied, _ = variables.Apply(variables.New(), *spec.PipelineSpec) // without variables, Apply only makes a deep copy
			defaulting.Defaults{}.PipelineSpec(&copied)
		}
		return copied
	}
	claims := func(spec crds.PipelineRunSpec) map[string]crds.WorkspaceBinding {
		byName := map[string]crds.WorkspaceBinding{}
		for _, b := range spec.Workspaces {
			if b.VolumeClaimTemplate != nil {
				b.VolumeClaimTemplate = &corev1.PersistentVolumeClaim{} // only a PVC that no reused task has used is created from it
			}
			if b.PersistentVolumeClaim != nil || b.VolumeClaimTemplate != nil {
				byName[b.Name] = b
			}
		}
		return byName
	}
	switch {
	case !collect.Same(run.PipelineRef, source.PipelineRef):
		return "pipelineRef"
	case !collect.Same(embedded(run), embedded(source)):
		return "pipelineSpec"
	case !collect.Same(variables.Values(nil, run.Params), variables.Values(nil, source.Params)):
		return "params"
	case !collect.Same(claims(run), claims(source)):
		return "workspaces"
	}
	return ""
}
