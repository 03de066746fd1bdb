package resolver

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"millrace/test/util/remotes"
)

// A catalog is a test Git repository with the files t0 to t19, which all have the same content.
type catalog struct {
	*remotes.Host

	delay time.Duration // added to each packfile download
	packs atomic.Int32
}

func newCatalog(t *testing.T) *catalog {
	t.Helper()
	c := &catalog{Host: remotes.New(t)}
	c.publish("one")
	return c
}

func (c *catalog) publish(content string) string {
	files := map[string]string{}
	for i := range 20 {
		files[fmt.Sprint("t", i)] = content
	}
	return c.Commit(files)
}

func (c *catalog) serve(w http.ResponseWriter, r *http.Request) {
	if remotes.RequestsPack(r) {
		c.packs.Add(1)
		time.Sleep(c.delay)
	}
	c.ServeHTTP(w, r)
}

func catalogRefs(params string) []string {
	refs := make([]string, 20)
	for i := range refs {
		refs[i] = fmt.Sprint(cloneRef, " pathInRepo=t", i, " ", params)
	}
	return refs
}

func twenty(content string) string { return strings.TrimSpace(strings.Repeat(content+" ", 20)) }

func TestTasksFromOneRepositoryShareOnePackfileDownload(t *testing.T) {
	for params, want := range map[string]int32{"": 1, "cache=always": 1, "cache=never": 2} {
		synctest.Test(t, func(t *testing.T) {
			c := newCatalog(t)
			c.delay = 13 * time.Second
			f, start, refs := newFixture(t, c.serve), time.Now(), catalogRefs(params)
			first, second := f.newRun(), f.newRun()
			second.reconcile(refs...)
			equal(t, "first run", first.resolve(refs...), twenty("one"))
			equal(t, "second run", second.resolve(refs...), twenty("one"))
			equal(t, "time", time.Since(start), c.delay)
			equal(t, "packs with "+params, c.packs.Load(), want)
		})
	}
}

// A run resolves one file first, such as its Pipeline. Files that it resolves later must come from the same commit.
func TestRunResolvesAllFilesFromOneCommitEvenIfTheBranchMoves(t *testing.T) {
	for params, later := range map[string]string{"": "two", "cache=never": "two", "cache=always": "one"} {
		for pause, packs := range map[time.Duration]int32{0: 1, packRetention + time.Second: 2} {
			synctest.Test(t, func(t *testing.T) {
				c := newCatalog(t)
				f, refs := newFixture(t, c.serve), catalogRefs(params)
				run := f.newRun()
				equal(t, "first file", run.resolve(refs[0]), "one")
				c.publish("two")
				time.Sleep(pause)
				equal(t, "all files", run.resolve(refs...), twenty("one"))
				equal(t, "packs", c.packs.Load(), packs)
				equal(t, "a later run with "+params, f.newRun().resolve(refs...), twenty(later))
			})
		}
	}
}

func TestNewRunDoesNotShareAnInFlightDownloadOfAnOlderCommit(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCatalog(t)
		c.delay = 13 * time.Second
		f, refs := newFixture(t, c.serve), catalogRefs("")
		earlier, sameCommit := f.newRun(), f.newRun()
		for _, run := range []testRun{earlier, sameCommit} {
			run.reconcile(refs...)
			time.Sleep(time.Second)
		}
		c.publish("two")
		equal(t, "later run", f.newRun().resolve(refs...), twenty("two"))
		equal(t, "earlier run", earlier.resolve(refs...), twenty("one"))
		equal(t, "run of the same commit", sameCommit.resolve(refs...), twenty("one"))
		equal(t, "packs", c.packs.Load(), 2)
	})
}

func TestPackfilesAreNotSharedAcrossNamespacesOrCredentials(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCatalog(t)
		f, refs := newFixture(t, c.serve), catalogRefs("gitToken=login revision="+c.publish("two"))
		for i, login := range []struct{ namespace, token string }{{"team", "old"}, {"team", "new"}, {"other", "new"}} {
			f.namespace = login.namespace
			f.secret(login.namespace, "login", "token", login.token)
			for _, ref := range refs[:2] {
				f.resolves(ref, "two")
			}
			equal(t, "packs", int(c.packs.Load()), i+1)
		}
	})
}

func TestFailedDownloadIsNotRepeatedForEachFile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f, start := newFixture(t, hang), time.Now()
		for i := range 2 {
			equal(t, "errors", strings.Count(f.newRun().resolve(catalogRefs("cache=always")...), "timed out after 1m0s"), 20)
			equal(t, "requests", int(f.requests.Load()), i+1)
		}
		equal(t, "time", time.Since(start), 2*time.Minute)
	})
}

func TestPackfileStoreLimitsDiskUsage(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, noise := newCatalog(t), make([]byte, 100_000)
		_, _ = rand.NewChaCha8([32]byte{}).Read(noise)
		c.Commit(map[string]string{"noise": string(noise)})
		f, ref := newFixture(t, c.serve), catalogRefs("cache=never")[0]
		stored := func() int {
			f.packs.mu.Lock()
			defer f.packs.mu.Unlock()
			return len(f.packs.packs)
		}
		f.packs.maxBytes = 500_000
		for i, want := range []int{1, 2, 2, 3, 4, 4, 4} { // three runs for each namespace
			f.namespace = fmt.Sprint("team", i/3)
			f.resolves(ref, "one")
			equal(t, "packs", stored(), want)
		}
		time.Sleep(packRetention + time.Second)
		equal(t, "packs when idle", stored(), 0)
		f.packs.maxBytes = 100_000
		f.fails(ref, "limit on disk space")
		equal(t, "left over", fmt.Sprint(stored(), f.packs.totalBytes, f.packs.indexedObjects, f.packs.bytesByNamespace), "0 0 0 map[]")
	})
}

func TestGitResolverStillResolvesFilesWhenItsPackfileIndexCacheIsFull(t *testing.T) {
	c := newCatalog(t)
	f := newFixture(t, c.serve)
	f.packs.indexedObjects = maxIndexedObjects
	equal(t, "files", f.newRun().resolve(catalogRefs("")...), twenty("one"))
	equal(t, "indexed objects", f.packs.indexedObjects, maxIndexedObjects)
	equal(t, "packs", c.packs.Load(), 1)
}

// Azure DevOps advertises Git's filter capability but rejects blob:limit filters.
func TestGitFetchRetriesWithoutBlobSizeFilterIfTheServerRejectsTheFilter(t *testing.T) {
	c := newCatalog(t)
	c.Git("config", "uploadpack.allowFilter", "true")
	c.Git("config", "uploadpackfilter.blob:limit.allow", "false")
	equal(t, "files", newFixture(t, c.serve).newRun().resolve(catalogRefs("")...), twenty("one"))
	equal(t, "requests for a pack", c.packs.Load(), 2)
}
