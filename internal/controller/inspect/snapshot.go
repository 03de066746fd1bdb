package inspect

import (
	"cmp"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"millrace/reconcile"
	"millrace/reflector"
)

// Snapshot is the state of all informers, queues and pools. Counters are cumulative, so compare two
// snapshots to get rates.
type Snapshot struct {
	Now         time.Time            `json:"now"`
	Version     string               `json:"version"`
	Leads       bool                 `json:"leads"`
	Share       *float64             `json:"share,omitempty"` // this replica's fraction of the namespace hash space; nil without sharding
	Resources   []ResourceSnapshot   `json:"resources"`
	Controllers []ControllerSnapshot `json:"controllers"`
}

// ResourceSnapshot is the state of one informer pipeline. Durations are in seconds.
type ResourceSnapshot struct {
	Name string `json:"name"`

	// These fields describe the reflector. The Why field holds its current error. InState is the
	// time since its last state change, and LastEvent is the time since its last watch event.
	State           string       `json:"state"`
	InState         float64      `json:"inState"`
	Why             string       `json:"why,omitempty"`
	RetryIn         float64      `json:"retryIn,omitempty"`
	Failures        int          `json:"failures,omitempty"`
	LastEvent       float64      `json:"lastEvent"` // -1 if there has been no event
	Sharded         bool         `json:"sharded,omitempty"`
	Added           uint64       `json:"added"`
	Modified        uint64       `json:"modified"`
	Deleted         uint64       `json:"deleted"`
	Bookmarks       uint64       `json:"bookmarks"`
	Lists           uint64       `json:"lists"`
	Refused         uint64       `json:"refused"`
	Quarantine      []Quarantine `json:"quarantine,omitempty"` // the first 20 quarantined objects
	Quarantined     int          `json:"quarantined"`
	ResourceVersion string       `json:"resourceVersion"`

	// Backlog is the number of objects in the FIFO. Oldest is the longest time that any of them has
	// waited.
	Backlog int     `json:"backlog"`
	Oldest  float64 `json:"oldest"`

	// These fields describe the store. Plain means uncompressed and Packed means compressed. Packs
	// and Unpacks count compressions and decompressions.
	Synced          bool  `json:"synced"`
	PlainObjects    int   `json:"plainObjects"`
	PlainBytes      int64 `json:"plainBytes"`
	PackedObjects   int   `json:"packedObjects"`
	PackedBytes     int64 `json:"packedBytes"`
	DictionaryBytes int64 `json:"dictionaryBytes"`
	SavedBytes      int64 `json:"savedBytes"`
	Reads           int64 `json:"reads"`
	Decodes         int64 `json:"decodes"`
	Unpacks         int64 `json:"unpacks"`
	Packs           int64 `json:"packs"`
	IndexFailures   int64 `json:"indexFailures"`
}

// ControllerSnapshot is the state of one queue and its worker pool.
type ControllerSnapshot struct {
	Name     string `json:"name"`
	Resource string `json:"resource"`

	// Asked is the number of enqueues per source. Shared is the number of deduplicated enqueues,
	// which did not change the key's state. Dropped is the number of events filtered out per
	// predicate.
	Asked   map[string]uint64 `json:"asked"`
	Shared  uint64            `json:"shared"`
	Dropped map[string]uint64 `json:"dropped"`

	// These fields describe the queue. Waited is the queue latency of the most recent Get.
	Ready      int     `json:"ready"`
	ReadyLow   int     `json:"readyLow"`
	Waiting    int     `json:"waiting"`
	BackingOff int     `json:"backingOff"`
	Processing int     `json:"processing"`
	Dirty      int     `json:"dirty"`
	Adds       uint64  `json:"adds"`
	Retries    uint64  `json:"retries"`
	Waited     float64 `json:"waited"`

	// These fields describe the worker pool.
	Workers  int      `json:"workers"`
	Busy     int      `json:"busy"`
	Longest  float64  `json:"longest"`
	Runs     uint64   `json:"runs"`
	Failed   uint64   `json:"failed"`
	Panicked uint64   `json:"panicked"`
	Stale    uint64   `json:"stale"`
	Damped   uint64   `json:"damped"`
	Alarms   []Alarm  `json:"alarms,omitempty"` // the 20 oldest alarms
	Alarmed  int      `json:"alarmed"`
	Hottest  []HotKey `json:"hottest"`
	Memory   Memory   `json:"memory"`
}

// Alarm is the JSON form of reconcile.Alarm.
type Alarm struct {
	Key   string    `json:"key"`
	Kind  string    `json:"kind"`
	Since time.Time `json:"since"`
	Runs  int       `json:"runs"`
	// Delay is the most recent throttling delay in seconds, and Until is when it ends.
	Delay float64   `json:"delay"`
	Until time.Time `json:"until"`
	Error string    `json:"error,omitempty"`
}

func newAlarm(a reconcile.Alarm) Alarm {
	alarm := Alarm{Key: a.Key.String(), Kind: string(a.Kind), Since: a.Since.UTC(), Runs: a.Runs, Delay: a.Delay.Seconds(), Until: a.Until.UTC()}
	if a.Err != nil {
		alarm.Error = truncateError(a.Err.Error())
	}
	return alarm
}

// HotKey is a frequently reconciled key and its recent reconcile rate.
type HotKey struct {
	Key       string  `json:"key"`
	PerMinute float64 `json:"perMinute"`
	State     string  `json:"state"`
}

// maxHotKeys limits the most reconciled keys shown per controller. maxListedItems limits each list
// of alarms or quarantined objects.
const maxHotKeys, maxListedItems = 5, 20

// Snapshot returns the current state. It briefly takes each stage's lock, one at a time.
func (i *Inspector) Snapshot() Snapshot {
	now := time.Now().UTC()
	s := Snapshot{Now: now, Version: i.version, Leads: i.isLeader(), Resources: []ResourceSnapshot{}, Controllers: []ControllerSnapshot{}}
	if i.ownedHashFraction != nil {
		share := i.ownedHashFraction()
		s.Share = &share
	}
	resources, controllers := i.resourcesAndControllers()
	for _, r := range resources {
		if stages := r.stages.Load(); stages != nil {
			s.Resources = append(s.Resources, r.snapshot(stages, now))
		}
	}
	for _, c := range controllers {
		s.Controllers = append(s.Controllers, c.snapshot(now))
	}
	return s
}

func (r *Resource) snapshot(stages *informerStages, now time.Time) ResourceSnapshot {
	status, store := stages.reflector.Status(), stages.store.Stats()
	s := ResourceSnapshot{
		Name: r.name, State: status.State.String(), InState: ageSeconds(status.Since, now), LastEvent: -1, Sharded: status.Sharded,
		Added: r.addedEvents.Load(), Modified: r.modifiedEvents.Load(), Deleted: r.deletedEvents.Load(),
		Bookmarks: r.bookmarkEvents.Load(), Lists: r.listCount.Load(),
		Refused: status.Refused, Quarantined: status.Quarantined, ResourceVersion: stages.store.ResourceVersion(),
		Backlog:      stages.fifo.Len(),
		PlainObjects: store.Plain.Objects, PlainBytes: store.Plain.Bytes, PackedObjects: store.Packed.Objects, PackedBytes: store.Packed.Bytes,
		DictionaryBytes: store.DictionaryBytes, SavedBytes: store.SavedBytes,
		Reads: store.Reads, Decodes: store.Decodes, Unpacks: store.Unpacks, Packs: store.Packs, IndexFailures: store.IndexFailures,
	}
	if !status.LastEvent.IsZero() {
		s.LastEvent = ageSeconds(status.LastEvent, now)
	}
	if status.Err != nil {
		s.Why = truncateError(status.Err.Error())
	}
	if f := r.lastFailure.Load(); f != nil && (status.State == reflector.BackingOff || status.State == reflector.Suspended) {
		s.Failures, s.RetryIn = f.Failures, max(0, f.retryAt.Sub(now).Seconds())
	}
	if since, ok := stages.fifo.Oldest(); ok {
		s.Oldest = ageSeconds(since, now)
	}
	select {
	case <-stages.store.Synced():
		s.Synced = true
	default:
	}
	for n, q := range stages.reflector.Quarantine() {
		if n == maxListedItems {
			break
		}
		s.Quarantine = append(s.Quarantine, *newQuarantine(r.name, q))
	}
	return s
}

func newQuarantine(resource string, q reflector.Quarantined) *Quarantine {
	return &Quarantine{Resource: resource, Key: q.Key.String(), ResourceVersion: q.ResourceVersion, Since: q.Since.UTC(),
		Next: q.Next.UTC(), Attempts: q.Attempts, Error: truncateError(q.Err.Error())}
}

func ageSeconds(since, now time.Time) float64 {
	if since.IsZero() {
		return 0
	}
	return max(0, now.Sub(since).Seconds())
}

func (c *Controller) snapshot(now time.Time) ControllerSnapshot {
	s := ControllerSnapshot{Name: c.name, Resource: c.resource}
	keys := c.fillCountersAndHotKeys(now, &s)
	queue, pool := c.queueAndPool()
	if queue != nil {
		q := queue.Stats()
		s.Ready, s.ReadyLow, s.Waiting, s.BackingOff, s.Processing, s.Dirty = q.Ready, q.ReadyLow, q.Waiting, q.BackingOff, q.Processing, q.Dirty
		s.Adds, s.Retries, s.Longest, s.Busy = q.Adds, q.Retries, q.LongestRunning.Seconds(), q.Processing+q.Dirty
	}
	for n, key := range keys {
		s.Hottest[n].State = queue.Explain(key).State.String()
	}
	if pool == nil {
		return s
	}
	s.Workers, s.Damped = pool.Workers(), pool.Damped()
	alarms := pool.Alarms()
	s.Alarmed = len(alarms)
	for _, a := range alarms[:min(maxListedItems, len(alarms))] {
		s.Alarms = append(s.Alarms, newAlarm(a))
	}
	return s
}

// fillCountersAndHotKeys copies the counters and the most reconciled keys into s, and returns those
// keys.
func (c *Controller) fillCountersAndHotKeys(now time.Time, s *ControllerSnapshot) (keys []types.NamespacedName) {
	c.mu.Lock()
	defer c.mu.Unlock()
	counts := c.counters.clone()
	s.Asked, s.Shared, s.Dropped, s.Waited = counts.enqueuesBySource, counts.mergedEnqueues, counts.droppedByPredicate, counts.lastQueueLatency.Seconds()
	s.Runs, s.Failed, s.Panicked, s.Stale = counts.reconciles, counts.failedReconciles, counts.panickedReconciles, counts.staleCacheWaits
	s.Memory = c.memoryUsageLocked()
	s.Hottest = []HotKey{}
	if c.queue == nil {
		return nil
	}
	for _, h := range c.mostReconciledLocked(now.UnixNano()) {
		s.Hottest = append(s.Hottest, HotKey{Key: h.key.String(), PerMinute: h.reconcileRateAt(now.UnixNano())})
		keys = append(keys, h.key)
	}
	return keys
}

// mostReconciledLocked returns the histories with the highest reconcile rates, highest first. It
// ignores histories that have been unused for ten times rateWindow.
func (c *Controller) mostReconciledLocked(now int64) (top []*keyHistory) {
	for h := c.newestHistory; h != nil && now-max(h.rateUpdatedAt, h.lastUsedAt()) < 10*int64(rateWindow); h = h.lruOlder {
		if h.reconcileRateAt(now) < 0.05 {
			continue
		}
		index, _ := slices.BinarySearchFunc(top, h, func(a, b *keyHistory) int { return cmp.Compare(b.reconcileRateAt(now), a.reconcileRateAt(now)) })
		if index < maxHotKeys {
			top = slices.Insert(top, index, h)
			top = top[:min(len(top), maxHotKeys)]
		}
	}
	return top
}

func (h *keyHistory) lastUsedAt() int64 {
	latest := h.rateUpdatedAt
	if last := h.enqueues.last(); last != nil {
		latest = max(latest, last.Cause.Last.UnixNano())
	}
	if last := h.reconciles.last(); last != nil {
		latest = max(latest, last.startedAt, last.completedAt)
	}
	return latest
}
