package pipelinerun_test

import (
	"context"
	"os"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/controller/settings"
	"millrace/internal/engine/features"
	"millrace/internal/engine/features/concurrency"
	"millrace/internal/engine/features/prestart"
	"millrace/internal/engine/pipelinerun"
)

func TestMain(m *testing.M) {
	pipelinerun.AllFeatures = allFeatures
	pipelinerun.ReadNamespaceDefaults = settings.New(settings.Trace{}).Now().InNamespace(nil, "").ForNewRun
	os.Exit(m.Run())
}

func allFeatures(given pipelinerun.FeatureParts) []pipelinerun.Feature {
	parts := features.Parts{RegistryLacks: given.RegistryLacks}
	if given.Prestart != nil {
		parts.Prestart = syncer{given}
	}
	if given.GroupCache != nil {
		noMetrics := func(string, func() int) func(time.Duration) { return func(time.Duration) {} }
		parts.Groups = &concurrency.Groups{}
		parts.Groups.Watch(given.GroupCache, given.GroupClient, func(types.NamespacedName) {}, noMetrics)
	}
	return features.ForPipelineRuns(parts)
}

// A syncer passes the calls of a prestart.Syncer to the fake in FeatureParts.
type syncer struct{ parts pipelinerun.FeatureParts }

func (s syncer) Sync(ctx context.Context, run *crds.PipelineRun, upcoming []prestart.Upcoming, _ func(string)) (time.Duration, error) {
	convert := func(u prestart.Upcoming) pipelinerun.Upcoming { return pipelinerun.Upcoming(u) }
	return s.parts.Prestart.Sync(ctx, run, collect.Map(upcoming, convert))
}

func (s syncer) HasPods(run types.UID) bool { return s.parts.Prestart.HasPods(run) }
