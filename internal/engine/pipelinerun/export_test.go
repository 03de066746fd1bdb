package pipelinerun

import (
	"context"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/rest"

	"millrace/crds"
	"millrace/indexer"
	"millrace/internal/engine/pipelinerun/planner"
)

// Package features imports this package, so features_test.go sets this for the tests in it.
var AllFeatures func(FeatureParts) []Feature

// FeatureParts stands for features.Parts, whose types these tests cannot import.
type FeatureParts struct {
	// If GroupCache is set, concurrency groups are enforced for the PipelineRuns in it, and GroupClient lists those runs.
	GroupCache  *indexer.Indexer
	GroupClient rest.Interface

	Prestart interface {
		Sync(ctx context.Context, run *crds.PipelineRun, upcoming []Upcoming) (requeue time.Duration, err error)
		HasPods(run types.UID) bool
	}
	RegistryLacks func(ctx context.Context, run *crds.PipelineRun, digests []string) bool
}

// Upcoming has the fields of prestart.Upcoming.
type Upcoming struct {
	Run   *crds.TaskRun
	After []string
}

var allHooks = sync.OnceValue(func() *Reconciler { return New(Config{}, Parts{}, AllFeatures(FeatureParts{})) })

// plan plans for an observation as a reconciler with all features would.
func plan(o planner.Observation, now time.Time, c Config) planner.Plan {
	p := Pass{Config: c, r: allHooks()}
	return planner.Next(o, now, p.PlannerConfig())
}

// ReadNamespaceDefaults is settings.Namespace.ForNewRun. Package settings imports this package, so features_test.go sets it.
var ReadNamespaceDefaults func(getAccount func(types.NamespacedName) (corev1.ServiceAccount, bool, error), namespace, kind string,
) (map[string]string, []string, error)
