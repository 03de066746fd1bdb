package pipelinerun

import (
	"context"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/engine/features/concurrency"
	"millrace/internal/engine/features/prestart"
	"millrace/internal/engine/pipelinerun/planner"
)

// Package features imports this package, so features_test.go sets this for the tests in it.
var AllFeatures func(FeatureParts) []Feature

// FeatureParts are the fields of features.Parts that the tests use.
type FeatureParts struct {
	Groups   *concurrency.Groups
	Prestart interface {
		Sync(ctx context.Context, run *crds.PipelineRun, upcoming []prestart.Upcoming) (requeue time.Duration, err error)
		HasPods(run types.UID) bool
	}
	RegistryLacks func(ctx context.Context, run *crds.PipelineRun, digests []string) bool
}

var allHooks = sync.OnceValue(func() *Reconciler { return New(Config{}, Parts{}, AllFeatures(FeatureParts{})) })

// plan plans for an observation as a reconciler with all features would.
func plan(o planner.Observation, now time.Time, c Config) planner.Plan {
	p := Pass{Config: c, r: allHooks()}
	return planner.Next(o, now, p.PlannerConfig())
}
