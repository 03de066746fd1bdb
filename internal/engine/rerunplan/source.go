package rerunplan

import (
	"encoding/json"

	corev1 "k8s.io/api/core/v1"

	"millrace/crds"
	"millrace/internal/api/defaulting"
	"millrace/internal/base/collect"
	"millrace/internal/engine/pipelinerun/runinfo"
	"millrace/internal/engine/variables"
)

// sourcePipeline is the value of crds.StatusSourcePipeline.
type sourcePipeline struct {
	Pipeline crds.Pipeline `json:"pipeline"` // with the substituted spec that the source run executed
}

// RanPipeline reports whether the source of a rerun executed this substituted pipeline. The rerun must not have started.
// Only a reference can lead to another pipeline; see [DifferingField].
func RanPipeline(rerun *crds.PipelineRun, spec *crds.PipelineSpec) bool {
	var source sourcePipeline
	return rerun.Spec.PipelineRef == nil || json.Unmarshal([]byte(rerun.Status.Annotations[crds.StatusSourcePipeline]), &source) == nil &&
		collect.Same(source.Pipeline.Spec.WithoutDescriptions(), spec.WithoutDescriptions())
}

// Annotations returns the status annotations that store a rerun's plan.
func Annotations(source *crds.PipelineRun, plan Plan) (map[string]string, error) {
	name, uid := runinfo.Origin(source)
	annotations := map[string]string{crds.StatusOrigin: name + "/" + string(uid)}
	if registry, ok := source.Status.Annotations[crds.AnnotationWorkspaceInputs]; ok {
		annotations[crds.AnnotationWorkspaceInputs] = registry
	}
	if ChainsWatches(source) {
		annotations[crds.StatusSourceHadChains] = "true"
	}
	values := map[string]any{crds.StatusReused: plan.Reused}
	if source.Spec.PipelineRef != nil {
		values[crds.StatusSourcePipeline] = sourcePipeline{crds.Pipeline{Spec: *source.Status.PipelineSpec}}
	}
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
