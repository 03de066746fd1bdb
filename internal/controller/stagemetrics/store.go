package stagemetrics

import (
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"millrace/fifo"
)

// These are the values of the tier label, for uncompressed and compressed objects.
const tierUncompressed, tierCompressed = "plain", "packed"

func (r *Registry) storeMetrics(resource string) (fifo.Trace, func([]Stages)) {
	labels := prometheus.Labels{"resource": resource}
	latency := r.Factory.NewHistogram(prometheus.HistogramOpts{
		Name:        "informer_processing_latency_seconds",
		Help:        "Seconds from receiving a watch event until its handlers returned.",
		ConstLabels: labels,
		Buckets:     prometheus.ExponentialBuckets(1e-5, 10, 7), // 10 µs to 10 s
	})
	desc := func(name, help string) *prometheus.Desc { return prometheus.NewDesc(name, help, nil, labels) }
	queued := desc("informer_queued_items", "Objects with events waiting in the FIFO.")
	tiered := func(name, help, tier string) *prometheus.Desc {
		return prometheus.NewDesc(name, help, nil, prometheus.Labels{"resource": resource, "tier": tier})
	}
	objects := func(tier string) *prometheus.Desc {
		return tiered("informer_store_objects", "Objects in the cache, by tier.", tier)
	}
	size := func(tier string) *prometheus.Desc {
		return tiered("informer_store_bytes", "Size of the cached objects in bytes, by tier, excluding map and index overhead.", tier)
	}
	plainObjects, compressedObjects, plainSize, compressedSize := objects(tierUncompressed),
		objects(tierCompressed), size(tierUncompressed), size(tierCompressed)
	dictionaries := desc("informer_store_dictionary_bytes", "Size in bytes of the dictionaries that are used to compress cached objects.")
	packs := desc("informer_store_packs_total", "Cached objects that were compressed because they were idle.")
	unpacks := desc("informer_store_unpacks_total", "Cached objects that were decompressed to be read or updated.")
	failures := desc("informer_index_failures_total", "Panics while adding an object to an index of the cache.")
	saved := desc("informer_transform_saved_bytes_total", "Bytes of unneeded fields that were removed from objects before caching.")
	decodes := desc("informer_decode_total", "Cache reads that had to decode the whole object.")
	partialDecodes := desc("informer_partial_decode_total", "Cache reads that had to decode only an object's changed fields.")
	version := desc("informer_store_resource_version", "The last 15 digits of the cache's resourceVersion.")
	trace := fifo.Trace{Done: func(e fifo.Entry) { observeLatency(latency, e) }}
	return trace, func(parts []Stages) {
		r.RegisterCollector(func(send func(*prometheus.Desc, prometheus.ValueType, float64)) {
			gauges, counters := map[*prometheus.Desc]float64{}, map[*prometheus.Desc]float64{}
			for _, part := range parts {
				s := part.Indexer.Stats()
				gauges[queued] += float64(part.FIFO.Len())
				gauges[plainObjects] += float64(s.Plain.Objects)
				gauges[compressedObjects] += float64(s.Packed.Objects)
				gauges[plainSize] += float64(s.Plain.Bytes)
				gauges[compressedSize] += float64(s.Packed.Bytes)
				gauges[dictionaries] += float64(s.DictionaryBytes)
				counters[packs] += float64(s.Packs)
				counters[unpacks] += float64(s.Unpacks)
				counters[failures] += float64(s.IndexFailures)
				counters[saved] += float64(s.SavedBytes)
				counters[decodes] += float64(s.Decodes)
				counters[partialDecodes] += float64(s.PartialDecodes)
				if v, ok := versionAsFloat(part.Indexer.ResourceVersion()); ok {
					gauges[version] = max(gauges[version], v)
				}
			}
			for desc, value := range gauges {
				send(desc, prometheus.GaugeValue, value)
			}
			for desc, value := range counters {
				send(desc, prometheus.CounterValue, value)
			}
		}, queued, plainObjects, compressedObjects, plainSize, compressedSize, dictionaries, packs, unpacks, failures, saved, decodes, partialDecodes, version)
	}
}

func observeLatency(latency prometheus.Histogram, e fifo.Entry) {
	for _, d := range e.Deltas {
		if !d.Received.IsZero() {
			latency.Observe(time.Since(d.Received).Seconds())
			return // record only the oldest delta, which has waited longest
		}
	}
}

// versionAsFloat parses a resourceVersion's last 15 digits, as client-go does, so the float is
// exact.
func versionAsFloat(resourceVersion string) (float64, bool) {
	if n := len(resourceVersion); n > 15 {
		resourceVersion = resourceVersion[n-15:]
	}
	v, err := strconv.ParseFloat(resourceVersion, 64)
	return v, err == nil
}
