package validation

import (
	"path/filepath"
	"testing"

	"millrace/crds"
	"millrace/internal/api/fields/finding"
)

// See TestTaskValidationMatchesGoldenFiles for the format of the testdata files.
func TestPipelineValidationMatchesGoldenFiles(t *testing.T) {
	pipeline := validator(Pipeline, func(o Options) func(*crds.Pipeline) { return o.Defaults.Pipeline })
	run := validator(PipelineRun, func(o Options) func(*crds.PipelineRun) { return o.Defaults.PipelineRun })
	for file, validate := range map[string]func(t *testing.T, text string) (finding.List, finding.List){
		"pipeline.txt":          pipeline,
		"graph.txt":             pipeline,
		"matrix.txt":            pipeline,
		"when.txt":              pipeline,
		"pipelinevariables.txt": pipeline,
		"pipelinerun.txt":       run,
		"pipelinerunupdate.txt": updateValidator(PipelineRunUpdate),
		"customrun.txt":         validator(CustomRun, func(o Options) func(*crds.CustomRun) { return o.Defaults.CustomRun }),
		"resolutionrequest.txt": validator(ResolutionRequest, func(o Options) func(*crds.ResolutionRequest) { return o.Defaults.ResolutionRequest }),
	} {
		t.Run(file, func(t *testing.T) { runTable(t, filepath.Join("testdata", file), validate) })
	}
}
