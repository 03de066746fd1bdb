package reflector

import (
	"context"
	"math/rand/v2"
	"time"

	"millrace/wire"
)

// Config configures a Reflector. The zero value watches all namespaces, in JSON, without resyncs.
type Config struct {
	// Namespace restricts the reflector to one namespace.
	Namespace string
	// LabelSelector and FieldSelector filter on the server. An object that stops matching appears
	// deleted, so confirm with a GET before acting on its absence.
	LabelSelector, FieldSelector string
	// ShardSelector selects a hash range of the objects (KEP-5866), such as
	// shardRange(object.metadata.namespace, '0x0000000000000000', '0x8000000000000000'). Each Run
	// probes for support once (see Status.Sharded), and receives all objects if there is none. API
	// server replicas can differ, for example during an upgrade, so filter on the client as well.
	ShardSelector string
	// ShardFiltered declares that the sink itself drops objects outside the shard. The reflector
	// then sends ShardSelector to any server that accepts it, even if list responses lack
	// shardInfo. Kubernetes 1.37 applies the selector to custom resources but omits shardInfo.
	ShardFiltered bool
	// Format is the preferred wire format. The default is wire.JSON. JSON is also used if the
	// server has no protobuf for the resource, or if one of the Facets requires JSON.
	Format wire.Format
	// DropManagedFields requests objects without metadata.managedFields (KEP-5958). Servers up to
	// 1.37 ignore it. After a 406, the request is repeated without it.
	DropManagedFields bool

	// Kind, if set, is the expected kind, such as "Pod". Run fails if the resource has another
	// kind. A single object of another kind is rejected.
	Kind string

	// Facets are the fields to extract from each object, so that readers can skip decoding.
	Facets []wire.Facet

	// PageSize is the limit for each page of a list. The default is 500. A negative value disables
	// paging.
	PageSize int64
	// PagedListOnly disables streaming lists (watch-list).
	PagedListOnly bool

	// Room, if set, applies backpressure to a list. It is called before each Sink.Item and may
	// block until ctx is done. The wait does not count toward timeouts. If the server drops a
	// streaming list in the meantime, the reflector falls back to a paged list.
	Room func(ctx context.Context)

	// WatchTimeout is the minimum server-side timeout of a watch. Each watch picks up to twice this
	// value, so that watches rebalance across API server replicas. The default is 5 minutes.
	WatchTimeout time.Duration
	// SilenceTimeout is how long a request may receive no data before its connection is considered
	// dead. The default is 90 s, because watches get a bookmark every minute and the server times
	// out other requests after a minute.
	SilenceTimeout time.Duration
	// BookmarksOptional is for a resource that the server may watch without sending bookmarks. Until the
	// first periodic bookmark, a silent watch is then reopened, but causes no relist.
	BookmarksOptional bool
	// HealthyAfter is how long a watch must last to count as healthy. A healthy watch resets the
	// backoff and is reopened without delay. The default is 5 s.
	HealthyAfter time.Duration
	// Backoff sets the delays after failures.
	Backoff Backoff
	// Recovery, if set, ends the backoff as soon as another client of the same server succeeds.
	Recovery *RecoverySignal

	// ResyncPeriod is the interval between calls to Sink.Resync. Zero disables resyncs.
	ResyncPeriod time.Duration

	// Rand is the source of jitter, used only by Run's goroutine. The default is randomly seeded.
	Rand  rand.Source
	Trace Trace
}

func (c Config) withDefaults() Config {
	if c.Format == 0 {
		c.Format = wire.JSON
	}
	if c.PageSize == 0 {
		c.PageSize = 500
	}
	c.WatchTimeout = orDefault(c.WatchTimeout, 5*time.Minute)
	c.SilenceTimeout = orDefault(c.SilenceTimeout, 90*time.Second)
	c.HealthyAfter = orDefault(c.HealthyAfter, 5*time.Second)
	c.Backoff = c.Backoff.withDefaults()
	if c.Rand == nil {
		c.Rand = rand.NewPCG(rand.Uint64(), rand.Uint64())
	}
	return c
}

func orDefault(d, fallback time.Duration) time.Duration {
	if d <= 0 {
		return fallback
	}
	return d
}
