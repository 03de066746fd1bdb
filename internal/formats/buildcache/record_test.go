package buildcache

import (
	"strconv"
	"testing"
	"time"

	"millrace/crds"
	"millrace/internal/formats/cachespec"
	"millrace/test/util/require"
)

var start, mainBranch = time.Unix(1e9, 0), Scope{Project: "app", Kind: Branch, Name: "main"}

func save(t *testing.T, record *crds.ResolutionRequest, use Use, size int64, now time.Time) {
	t.Helper()
	storeAt(t, record, use.Saved(cachespec.Report{Hit: use.Digest != "", Digest: use.Scope.String(), Size: size}, "", 0, now), now)
}

func recordWith(t *testing.T, scopes ...Scope) *crds.ResolutionRequest {
	t.Helper()
	record := &crds.ResolutionRequest{Status: crds.ResolutionRequestStatus{Annotations: map[string]string{}}}
	for i, scope := range scopes {
		save(t, record, Choose(record, scope, "r", "c", start), 1<<30, start.Add(time.Duration(i)*time.Second))
	}
	return record
}

// Guarantee 3: age, growth and the number of entries are bounded.
func TestCacheStartsAgain(t *testing.T) {
	record, later := recordWith(t, mainBranch), start.Add(2*fillPeriod)
	use := Choose(record, mainBranch, "r", "c", later)
	save(t, record, use, 2<<30, later)
	require.Equal(t, []int{len(Entries(record, later)), len(Entries(record, start.Add(MaxAge)))}, []int{1, 0})
	save(t, record, use, 3<<30, later)
	require.Equal(t, len(Entries(record, later)), 0)

	record.Annotations = map[string]string{ClearedPrefix + "c": "7"}
	save(t, record, use, 1, later) // by a task that started before the cache was cleared
	require.Equal(t, len(Entries(record, later)), 0)

	scopes := append(make([]Scope, 0, 1+maxEntries), mainBranch)
	for i := range maxEntries {
		scopes = append(scopes, Scope{Kind: PullRequest, Name: strconv.Itoa(i)})
	}
	record = recordWith(t, scopes...)
	require.Equal(t, len(record.Status.Annotations) <= maxEntries, true)
	require.Equal(t, Choose(record, mainBranch, "r", "c", later).Digest, "branch main of app")
}

func storeAt(t *testing.T, record *crds.ResolutionRequest, e Entry, now time.Time) {
	t.Helper()
	changes, err := Changes(record, []Entry{e}, now)
	require.NoError(t, err)
	for key, value := range changes {
		if delete(record.Status.Annotations, key); value != nil {
			record.Status.Annotations[key] = *value
		}
	}
}

func TestRepositoriesAndPlatformsKeepTheirOwnEntries(t *testing.T) {
	record := recordWith(t)
	found := func(scope Scope) (digests []string) {
		for _, repository := range []string{"r", "other"} {
			for _, arch := range []string{"amd64", "arm64"} {
				use := Choose(record, scope, repository, "c", start)
				digests = append(digests, use.StoredFor(arch).Digest)
				require.Equal(t, use.Found(cachespec.Report{Arch: arch}).Digest, use.StoredFor(arch).Digest)
			}
		}
		return digests
	}
	saveOn := func(scope Scope, repository, arch, digest string, hit bool) {
		storeAt(t, record, Choose(record, scope, repository, "c", start).Saved(cachespec.Report{Hit: hit, Arch: arch, Digest: digest}, "", 0, start), start)
	}
	const releasedKey = "c app branch main"
	record.Status.Annotations[releasedKey] = `{"name":"c","scope":{"project":"app","kind":"branch","name":"main"},"repository":"r",` +
		`"digest":"old","started":"2001-09-09T00:00:00Z"}`
	saveOn(mainBranch, "r", "arm64", "arm", false)
	saveOn(mainBranch, "other", "amd64", "elsewhere", false)
	require.Equal(t, found(mainBranch), []string{"old", "arm", "elsewhere", ""})

	saveOn(mainBranch, "r", "amd64", "amd", true)
	require.Equal(t, found(mainBranch), []string{"amd", "arm", "elsewhere", ""})
	require.Equal(t, record.Status.Annotations[releasedKey], "")

	fix := Scope{Project: "app", Kind: Branch, Name: "fix"}
	saveOn(fix, "r", "amd64", "fixed", true)
	require.Equal(t, found(fix), []string{"fixed", "arm", "elsewhere", ""})
}

func TestCacheThatMayFillAVolumeIsNotRestoredForEver(t *testing.T) {
	record, fix := recordWith(t, mainBranch), Scope{Project: "app", Kind: Branch, Name: "fix"}
	stored := func(scope Scope) cachespec.Stored { return Choose(record, scope, "r", "c", start).StoredFor("") }
	fail := func(full bool) {
		storeAt(t, record, Choose(record, fix, "r", "c", start).Failed(cachespec.Report{Hit: true, Full: full}, start), start)
	}
	good := stored(mainBranch)
	fail(false)
	require.Equal(t, stored(fix), good)
	fail(false)
	require.Equal(t, stored(fix), cachespec.Stored{})

	save(t, record, Choose(record, fix, "r", "c", start), 1, start)
	fail(true)
	require.Equal(t, []cachespec.Stored{stored(fix), stored(mainBranch)}, []cachespec.Stored{{Filled: true}, good})
	record.Annotations = map[string]string{ClearedPrefix + "c": "7"}
	require.Equal(t, stored(fix), cachespec.Stored{})
}

func TestSaveErasesNoOtherEntry(t *testing.T) {
	branches := make([]Scope, maxEntries)
	for i := range branches {
		branches[i] = Scope{Kind: Branch, Name: strconv.Itoa(i)}
	}
	record := recordWith(t, branches...)
	save(t, record, Choose(record, branches[7], "r", "c", start), 1, start)
	require.Equal(t, len(Entries(record, start)), maxEntries)
	for i := range 3 { // a pull request displaces only another pull request
		save(t, record, Choose(record, Scope{Kind: PullRequest, Name: strconv.Itoa(i)}, "r", "other", start), 1, start)
		require.Equal(t, len(Entries(record, start)), maxEntries+1)
	}

	record = recordWith(t, mainBranch)
	slow := Choose(record, mainBranch, "r", "c", start)
	record.Annotations = map[string]string{ClearedPrefix + "c": "7"}
	save(t, record, Choose(record, mainBranch, "r", "c", start), 5, start)
	save(t, record, slow, 1, start)
	require.Equal(t, Choose(record, mainBranch, "r", "c", start).Base.Size, 5)
}
