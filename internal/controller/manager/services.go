package manager

import (
	"context"

	"millrace/crds"
	"millrace/indexer"
	"millrace/internal/controller/cloudevents"
	"millrace/internal/controller/metrics"
	"millrace/internal/controller/prune"
	"millrace/internal/controller/runs"
	"millrace/internal/controller/settings"
	"millrace/wire"
)

// RunMetrics returns the cache and settings that the metrics of one kind of run are computed from.
func (s *Scope) RunMetrics(active runs.Active) metrics.Runs {
	return metrics.Runs{Active: active, Settings: func() settings.Metrics { return s.API.Settings.Now().Metrics }}
}

func (s *Scope) newCloudEventSender() *cloudevents.Sender {
	return cloudevents.New(cloudevents.Config{
		ManagedBy: s.Config.ManagedBy, Recorder: s.API.Recorder, Count: s.Metrics.CloudEvents(),
		Sink: func(kind string) string {
			if s.OthersSendCloudEvents != nil && s.OthersSendCloudEvents() {
				return ""
			}
			if events := s.API.Settings.Now().Events; kind != crds.KindCustomRun || events.CustomRuns {
				return events.Sink()
			}
			return ""
		},
	})
}

// prunerFacets returns the fields that a cache must extract for the pruner. It returns nil if
// cleanup is off, to save memory: the fields include timestamps, so each run needs its own copy.
func (s *Scope) prunerFacets(resource string) []wire.Facet {
	if s.Config.PruneInterval == 0 {
		return nil
	}
	return prune.Facets(resource)
}

// runPruner deletes the scope's finished runs until ctx is cancelled, if cleanup is enabled.
func (s *Scope) runPruner(ctx context.Context) {
	if s.Config.PruneInterval == 0 {
		return
	}
	caches := make([]*indexer.Indexer, len(s.controllers))
	for i, c := range s.controllers {
		caches[i] = c.activeRuns.Store()
	}
	pruner := prune.Pruner{
		Cluster: prune.Cluster{Client: s.API.CoreV1, SystemNamespace: s.Config.Namespace, Namespace: s.Config.WatchNamespace},
		Caches:  caches, Interval: s.Config.PruneInterval, Rate: s.Config.PruneRate,
		Recorder: s.API.Recorder, Trace: s.pruneTrace(),
	}
	for _, informer := range s.informers {
		if informer.Name() == "pods" {
			pruner.Pods = informer.Indexer
		}
	}
	pruner.Run(ctx)
}
