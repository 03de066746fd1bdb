// Package buildcache decides which saved state of a cache a task restores, and which it replaces. It does no I/O.
//
//	Record ─▶ Use ─▶ the pod: restore, steps, save ─▶ Report ─▶ Record
//
// The files are layers in the workspace repository; see package layers.
//
// # Guarantees
//
//  1. A task restores only a digest from the record. The record is the status of a ResolutionRequest, which only the
//     controller can write. So the registry login, which steps can read, gives no way to change a cache.
//  2. A task replaces only the entry of its own scope. For Pipelines-as-Code, no YAML can choose that scope.
//  3. An entry expires MaxAge after its cache was empty, or once it has grown too much. The record has about maxEntries.
package buildcache

import (
	"cmp"
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"time"

	"millrace/crds"
	"millrace/internal/base/cachespec"
)

const (
	// RecordName names the ResolutionRequest that lists a namespace's caches.
	RecordName = "millrace-caches"
	// ClearedPrefix, followed by a cache's name, is an annotation of the record. Changing its value clears the cache.
	ClearedPrefix = "cleared.millrace.dev/"
	// MaxAge is the time after which a cache starts empty again.
	MaxAge = 7 * 24 * time.Hour

	maxEntries = 100
	// Several tasks may fill a cache, so its normal size is the size after fillPeriod. It may grow to twice that, plus growthAllowance.
	fillPeriod      = time.Hour
	growthAllowance = 256 << 20
)

// An Entry is the last good state of a cache in one scope.
type Entry struct {
	Name       string    `json:"name"`
	Scope      Scope     `json:"scope"`
	Repository string    `json:"repository"`
	Cleared    string    `json:"cleared,omitempty"` // the annotation's value when the task started
	Digest     string    `json:"digest,omitempty"`
	Size       int64     `json:"size,omitempty"`
	NormalSize int64     `json:"normalSize,omitempty"`
	Started    time.Time `json:"started,omitzero"`
	Saved      time.Time `json:"saved,omitzero"`
	// ColdTask found the cache empty, and its steps then took ColdSeconds.
	ColdTask    string  `json:"coldTask,omitempty"`
	ColdSeconds float64 `json:"coldSeconds,omitempty"`
}

func (e Entry) key() string {
	return strings.Join([]string{e.Name, e.Scope.Project, string(e.Scope.Kind), e.Scope.Name}, " ")
}

// Entries returns the record's entries that tasks can restore, sorted by name.
func Entries(record *crds.ResolutionRequest, now time.Time) (entries []Entry) {
	for _, key := range slices.Sorted(maps.Keys(record.Status.Annotations)) {
		var e Entry
		if json.Unmarshal([]byte(record.Status.Annotations[key]), &e) == nil && e.Cleared == record.Annotations[ClearedPrefix+e.Name] &&
			now.Sub(e.Started) < MaxAge && e.Size <= 2*e.NormalSize+growthAllowance {
			entries = append(entries, e)
		}
	}
	return entries
}

// A Use is one cache of one pod. The pod's arguments hold it, because they are immutable. Adoption can replace only Base and Digest.
type Use struct {
	cachespec.Job

	Base  Entry `json:"base"`  // what the task restores; it has no digest if there is nothing
	Scope Scope `json:"scope"` // where the task saves
}

// Choose returns how a task in scope uses the named cache.
func Choose(record *crds.ResolutionRequest, scope Scope, repository, name string, now time.Time) Use {
	base, best := Entry{Name: name, Repository: repository, Cleared: record.Annotations[ClearedPrefix+name]}, 0
	for _, e := range Entries(record, now) {
		if rank := scope.preference(e.Scope); e.Name == name && e.Repository == repository && rank > best {
			base, best = e, rank
		}
	}
	return Use{Job: cachespec.Job{Name: name, Digest: base.Digest, ReadOnly: scope.Kind == Unknown}, Base: base, Scope: scope}
}

// Saved returns the entry for what a task has saved. Its steps took stepSeconds.
func (u Use) Saved(report cachespec.Report, task string, stepSeconds float64, now time.Time) Entry {
	e := u.Base
	e.Scope, e.Digest, e.Size, e.Saved = u.Scope, report.Digest, report.Size, now.UTC().Truncate(time.Second)
	if !report.Hit {
		e.Started, e.ColdTask, e.ColdSeconds = e.Saved, task, stepSeconds
	}
	if now.Sub(e.Started) < fillPeriod {
		e.NormalSize = e.Size
	}
	return e
}

// Changes returns a merge patch for the record's status annotations. It stores the saved entries, and removes expired and
// surplus ones. It names no other entry, so concurrent patches need no precondition.
func Changes(record *crds.ResolutionRequest, saved []Entry, now time.Time) (map[string]*string, error) {
	changes := map[string]*string{}
	for key := range record.Status.Annotations {
		changes[key] = nil
	}
	kept := Entries(record, now)
	slices.SortStableFunc(kept, func(a, b Entry) int {
		return cmp.Or(b.Scope.importance()-a.Scope.importance(), b.Saved.Compare(a.Saved))
	})
	for _, e := range kept[:min(len(kept), maxEntries-cachespec.MaxCaches)] {
		delete(changes, e.key())
	}
	for _, e := range saved {
		raw, err := json.Marshal(e)
		if err != nil {
			return nil, err
		}
		changes[e.key()] = new(string(raw))
	}
	return changes, nil
}
