package validation

import (
	"encoding/json"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
	"millrace/internal/api/defaulting"
	"millrace/internal/api/fields/finding"
)

// FuzzPipeline checks that admission rejects every Pipeline that the reconciler's validation rejects.
func FuzzPipeline(f *testing.F) {
	for _, file := range []string{"pipeline.txt", "graph.txt", "matrix.txt", "when.txt", "pipelinevariables.txt"} {
		seed(f, file)
	}
	f.Fuzz(func(t *testing.T, raw []byte, strict bool) {
		o := Options{Strict: strict, Alpha: strict, ParamEnum: strict, CEL: strict}
		pipeline, ok := validateAndDefault(t, raw, Pipeline, o, o.Defaults.Pipeline)
		if !ok {
			return
		}
		own, _ := PipelineSpec(&pipeline.Spec, field.NewPath("spec"), o)
		all, _ := Pipeline(&pipeline, o)
		if len(own) > 0 && len(all) == 0 {
			t.Errorf("PipelineSpec returned %v, but Pipeline returned no errors", own)
		}
	})
}

// FuzzPipelineRun checks that defaulting keeps a PipelineRun valid and does not count as a spec change in an update.
func FuzzPipelineRun(f *testing.F) {
	seed(f, "pipelinerun.txt")
	f.Fuzz(func(t *testing.T, raw []byte, strict bool) {
		o := Options{Strict: strict, Alpha: strict, ParamEnum: strict, CEL: strict, ForbiddenEnv: []string{"X"}}
		o.Defaults = defaulting.Defaults{PodTemplate: &crds.PodTemplate{HostNetwork: true}, Resolver: "git"}
		run, ok := validateAndDefault(t, raw, PipelineRun, o, o.Defaults.PipelineRun)
		if !ok {
			return
		}
		if output := printed(finding.Rejections(RunningPipelineRun(&run, o)...), nil); strings.Contains(output, "spec.pipelineSpec.") {
			t.Errorf("RunningPipelineRun validated the embedded spec: %s", output)
		}
		var plain crds.PipelineRun
		_ = json.Unmarshal(raw, &plain)
		if errs := PipelineRunUpdate(&run, &plain, o); len(errs) > 0 {
			t.Errorf("an update that only adds defaults was rejected: %v", errs)
		}
	})
}

func FuzzCustomRun(f *testing.F) {
	seed(f, "customrun.txt")
	f.Fuzz(func(t *testing.T, raw []byte, strict bool) {
		o := Options{Strict: strict}
		validateAndDefault(t, raw, CustomRun, o, o.Defaults.CustomRun)
	})
}
