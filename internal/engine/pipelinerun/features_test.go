package pipelinerun_test

import (
	"os"
	"testing"

	"millrace/internal/engine/features"
	"millrace/internal/engine/pipelinerun"
)

func TestMain(m *testing.M) {
	pipelinerun.AllFeatures = func(parts pipelinerun.FeatureParts) []pipelinerun.Feature {
		return features.ForPipelineRuns(features.Parts{Groups: parts.Groups, Prestart: parts.Prestart, RegistryLacks: parts.RegistryLacks})
	}
	os.Exit(m.Run())
}
