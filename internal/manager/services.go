package manager

import (
	"context"

	"millrace/crds"
	"millrace/indexer"
	"millrace/internal/metrics"
	"millrace/internal/runs"
	"millrace/internal/runs/cloudevents"
	"millrace/internal/runs/prune"
	"millrace/internal/settings"
	"millrace/wire"
)

// RunMetrics returns the input of the metrics for one kind of run.
func (s *Scope) RunMetrics(active runs.Active) metrics.Runs {
	return metrics.Runs{Active: active, Settings: func() settings.Metrics { return s.API.Settings.Now().Metrics }}
}

func (s *Scope) newEventSender() *cloudevents.Sender {
	return cloudevents.New(cloudevents.Config{
		ManagedBy: s.Config.ManagedBy, Recorder: s.API.Recorder, Count: s.Metrics.CloudEvents(),
		Sink: func(kind string) string {
			if events := s.API.Settings.Now().Events; kind != crds.KindCustomRun || events.CustomRuns {
				return events.Sink()
			}
			return ""
		},
	})
}

// pruneFacets returns no facets while cleanup is disabled. They include timestamps,
// so cached runs cannot share them.
func (s *Scope) pruneFacets(resource string) []wire.Facet {
	if s.Config.PruneInterval == 0 {
		return nil
	}
	return prune.Facets(resource)
}

// prune deletes the scope's finished runs until ctx ends, if cleanup is enabled.
func (s *Scope) prune(ctx context.Context) {
	if s.Config.PruneInterval == 0 {
		return
	}
	caches := make([]*indexer.Indexer, len(s.controllers))
	for i, c := range s.controllers {
		caches[i] = c.active.Store()
	}
	pruner := prune.Pruner{
		Cluster: prune.Cluster{Client: s.API.CoreV1, SystemNamespace: s.Config.Namespace, Namespace: s.Config.WatchNamespace},
		Caches:  caches, Interval: s.Config.PruneInterval, Rate: s.Config.PruneRate,
		Recorder: s.API.Recorder, Trace: s.Metrics.Pruner(),
	}
	pruner.Run(ctx)
}
