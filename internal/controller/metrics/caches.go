package metrics

import (
	"encoding/json"

	"millrace/internal/controller/stagemetrics"
	"millrace/internal/formats/cachespec"
)

// BuildCaches registers the counters of build caches. The returned function counts a TaskRun's crds.StatusCaches.
func (r *Registry) BuildCaches() func(reports string) {
	uses := r.NewCounterVec("build_cache_uses_total", "Build caches of completed TaskRuns, by result: hit, miss or warning.", nil, "result")
	bytes := r.NewCounterVec("build_cache_bytes_total", "Compressed bytes that were moved for build caches, by result.", nil, "result")
	seconds := r.NewCounterVec("build_cache_seconds_total", "Time spent restoring and saving build caches, by result.", nil, "result")
	for _, result := range []string{"hit", "miss", "warning"} {
		stagemetrics.InitSeriesAtZero(uses, result)
		stagemetrics.InitSeriesAtZero(bytes, result)
		stagemetrics.InitSeriesAtZero(seconds, result)
	}
	return func(text string) {
		var reports []cachespec.Report
		_ = json.Unmarshal([]byte(text), &reports) // the controller has just encoded them
		for _, report := range reports {
			result := "miss"
			if report.Warning != "" {
				result = "warning"
			} else if report.Hit {
				result = "hit"
			}
			uses.WithLabelValues(result).Inc()
			bytes.WithLabelValues(result).Add(float64(max(0, report.RestoredBytes+report.SavedBytes)))
			seconds.WithLabelValues(result).Add(max(0, report.Seconds))
		}
	}
}
