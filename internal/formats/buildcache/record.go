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
//  2. A task replaces only the entry of its own scope. Package origin decides that scope.
//  3. An entry expires MaxAge after its cache was empty, or once it has grown too much. The record has about maxEntries.
//  4. A directory that the user has named is restored only for the project and the images that saved it.
package buildcache

import (
	"cmp"
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/formats/cachespec"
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
	// maxFailures tasks may fail with a large cache before it starts empty. A step can fill a volume too briefly to be seen.
	maxFailures = 2
)

// An Entry is the last good state of a cache in one scope, repository and platform.
type Entry struct {
	Name       string    `json:"name"`
	Scope      Scope     `json:"scope"`
	Repository string    `json:"repository"`
	Platform   string    `json:"platform,omitempty"` // empty in an entry of release 0.6, which any platform tries
	Cleared    string    `json:"cleared,omitempty"`  // the annotation's value when the task started
	Digest     string    `json:"digest,omitempty"`
	Size       int64     `json:"size,omitempty"`
	NormalSize int64     `json:"normalSize,omitempty"`
	Started    time.Time `json:"started,omitzero"`
	Saved      time.Time `json:"saved,omitzero"`
	// ColdTask found the cache empty, and its steps then took ColdSeconds.
	ColdTask    string  `json:"coldTask,omitempty"`
	ColdSeconds float64 `json:"coldSeconds,omitempty"`
	// Failures counts the tasks that failed with these files in a small volume. Filled marks an entry without files: they
	// have filled a volume, so tasks do without the cache until the entry expires or is cleared.
	Failures int  `json:"failures,omitempty"`
	Filled   bool `json:"filled,omitempty"`
	// Others is set only in Use.Base. It holds the entries of other platforms, in the order of preference.
	Others []Entry `json:"others,omitempty"`
}

func (e Entry) key() string {
	return strings.Join([]string{e.Name, e.Scope.Project, string(e.Scope.Kind), e.Scope.Name, e.Repository, e.Platform}, " ")
}

// replaces reports whether storing e makes old obsolete. An entry without a platform is obsolete once a task has continued it.
func (e Entry) replaces(old Entry) bool {
	if old.Platform == "" && old.Started.Equal(e.Started) {
		old.Platform = e.Platform
	}
	return old.key() == e.key()
}

// isCurrent reports whether the cache has been neither cleared nor started again since e was read.
func (e Entry) isCurrent(record *crds.ResolutionRequest, now time.Time) bool {
	return e.Cleared == record.Annotations[ClearedPrefix+e.Name] && now.Sub(e.Started) < MaxAge
}

// Entries returns the record's entries that have not expired, sorted by name.
func Entries(record *crds.ResolutionRequest, now time.Time) (entries []Entry) {
	valid := validEntries(record, now)
	for _, key := range slices.Sorted(maps.Keys(valid)) {
		entries = append(entries, valid[key])
	}
	return entries
}

// validEntries returns the entries by their stored keys. Release 0.6 left the repository and the platform out of a key.
func validEntries(record *crds.ResolutionRequest, now time.Time) map[string]Entry {
	valid := map[string]Entry{}
	for key, value := range record.Status.Annotations {
		var e Entry
		if json.Unmarshal([]byte(value), &e) == nil && e.isCurrent(record, now) && e.Size <= 2*e.NormalSize+growthAllowance {
			valid[key] = e
		}
	}
	return valid
}

// A Use is one cache of one pod. The pod's arguments hold it, because they are immutable. Adoption can change only what WithBase sets.
type Use struct {
	cachespec.Job

	Base  Entry `json:"base"`  // what the task restores; it has no digest if there is nothing
	Scope Scope `json:"scope"` // where the task saves
}

// Choose returns how a task in scope uses the named cache of a tool.
func Choose(record *crds.ResolutionRequest, scope Scope, repository, name string, now time.Time) Use {
	return chooseAmong(Entries(record, now), record, scope, repository, name)
}

// ChooseDirectory is like Choose, for a directory that the user has named. No tool is known to check those files, so
// they are restored only in their own project. The caller must also apply ForImages.
func ChooseDirectory(record *crds.ResolutionRequest, scope Scope, repository, name string, now time.Time) Use {
	entries := slices.DeleteFunc(Entries(record, now), func(e Entry) bool { return e.Scope.Project != scope.Project })
	return chooseAmong(entries, record, scope, repository, name)
}

func chooseAmong(entries []Entry, record *crds.ResolutionRequest, scope Scope, repository, name string) Use {
	found := slices.DeleteFunc(entries, func(e Entry) bool {
		return e.Name != name || e.Repository != repository || scope.preference(e.Scope) <= 0
	})
	slices.SortStableFunc(found, func(a, b Entry) int { // in one scope, an entry without a platform comes last
		return cmp.Or(scope.preference(b.Scope)-scope.preference(a.Scope), strings.Compare(b.Platform, a.Platform))
	})
	base := Entry{Name: name, Repository: repository, Cleared: record.Annotations[ClearedPrefix+name]}
	if len(found) > 0 {
		base = found[0]
		for _, e := range found[1:] {
			if same := func(other Entry) bool { return other.Platform == e.Platform }; !same(base) && !slices.ContainsFunc(base.Others, same) {
				base.Others = append(base.Others, e)
			}
		}
	}
	return Use{Name: name, ReadOnly: scope.Kind == Unknown, Scope: scope}.WithBase(base)
}

// ForImages returns a use that restores only what was saved with the same images, in the same order. Each image has its digest.
func (u Use) ForImages(images []string) Use {
	if distinct := slices.Compact(slices.Clone(images)); len(distinct) == 1 { // the number of steps does not matter then
		images = distinct
	}
	u.Images = fmt.Sprintf("images %.8x", sha256.Sum256([]byte(strings.Join(images, " "))))
	found := slices.DeleteFunc(append([]Entry{u.Base}, u.Base.Others...), func(e Entry) bool { return !strings.HasSuffix(e.Platform, u.Images) })
	base := Entry{Name: u.Base.Name, Repository: u.Base.Repository, Cleared: u.Base.Cleared}
	if len(found) > 0 {
		base = found[0]
		base.Others = found[1:]
	}
	return u.WithBase(base)
}

// WithBase returns a use that restores base, or one of its Others.
func (u Use) WithBase(base Entry) Use {
	u.Base, u.Digest, u.Platform, u.Filled, u.Others = base, base.Digest, base.Platform, base.Filled, nil
	for _, e := range base.Others {
		u.Others = append(u.Others, cachespec.Stored{Digest: e.Digest, Platform: e.Platform, Filled: e.Filled})
	}
	return u
}

// Found returns the entry that the task found on its node, with the platform that the report names. It chooses as Job.StoredFor does.
func (u Use) Found(report cachespec.Report) Entry {
	entries, platform := append([]Entry{u.Base}, u.Base.Others...), ""
	if report.Arch != "" { // a pod of release 0.6 reports none
		platform = u.PlatformOn(report.Arch)
	}
	e := Entry{Name: u.Base.Name, Repository: u.Base.Repository, Cleared: u.Base.Cleared}
	if i := slices.IndexFunc(entries, func(e Entry) bool { return e.Platform == "" || e.Platform == platform }); i >= 0 {
		e = entries[i]
	}
	e.Platform, e.Others = platform, nil
	return e
}

// Failed returns the entry for a task that failed after it had restored a cache that may have filled its volume.
func (u Use) Failed(report cachespec.Report, now time.Time) Entry {
	e := u.Found(report)
	e.Scope, e.Filled = u.Scope, report.Full
	if e.Failures++; e.Filled || e.Failures >= maxFailures {
		e.Digest, e.Size, e.Saved = "", 0, now.UTC().Truncate(time.Second)
	}
	return e
}

// Saved returns the entry for what a task has saved. Its steps took stepSeconds.
func (u Use) Saved(report cachespec.Report, task string, stepSeconds float64, now time.Time) Entry {
	e := u.Found(report)
	e.Scope, e.Digest, e.Size, e.Failures, e.Saved = u.Scope, report.Digest, report.Size, 0, now.UTC().Truncate(time.Second)
	if !report.Hit {
		e.Started, e.ColdTask, e.ColdSeconds = e.Saved, task, stepSeconds
	}
	if now.Sub(e.Started) < fillPeriod {
		e.NormalSize = e.Size
	}
	return e
}

// Changes returns a merge patch for the record's status annotations. It stores the saved entries, and removes expired and
// surplus ones. It names no other entry, so only a patch that removes one needs a precondition.
func Changes(record *crds.ResolutionRequest, saved []Entry, now time.Time) (map[string]*string, error) {
	changes := map[string]*string{}
	for key := range record.Status.Annotations {
		changes[key] = nil
	}
	valid := validEntries(record, now)
	// A task that started before its cache was cleared or expired must not overwrite what another task has saved since.
	saved = collect.Filter(saved, func(e Entry) bool { return e.isCurrent(record, now) })
	maps.DeleteFunc(valid, func(_ string, old Entry) bool {
		return slices.ContainsFunc(saved, func(e Entry) bool { return e.replaces(old) })
	})
	kept := slices.SortedFunc(maps.Keys(valid), func(a, b string) int {
		return cmp.Or(valid[b].Scope.importance()-valid[a].Scope.importance(), valid[b].Saved.Compare(valid[a].Saved), strings.Compare(a, b))
	})
	for i, key := range kept[:min(len(kept), maxEntries)] {
		mayDisplace := func(e Entry) bool { return e.Scope.importance() >= valid[key].Scope.importance() }
		if i < maxEntries-len(saved) || !slices.ContainsFunc(saved, mayDisplace) {
			delete(changes, key)
		}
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
