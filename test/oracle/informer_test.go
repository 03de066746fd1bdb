package oracle

import (
	"fmt"
	"maps"
	"math/rand"
	"reflect"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
)

// coverage counts what the test scripts have triggered: each allowed difference from client-go, and each kind of server response.
type coverage struct {
	used      map[exception]int
	responses map[string]map[string]int // keyed by informer ("client-go" or "ours"), then by kind of response
	failed    bool
}

func newCoverage() *coverage {
	return &coverage{used: map[exception]int{}, responses: map[string]map[string]int{"client-go": {}, "ours": {}}}
}

func (r *coverage) take(b *informerPair) {
	add(r.used, b.used)
	add(r.used, b.theirs.used)
	add(r.responses["client-go"], b.theirs.responses)
	add(r.responses["ours"], b.ours.responses)
}

func add[K comparable](sum, counts map[K]int) {
	for k, n := range counts {
		sum[k] += n
	}
}

// runScript runs a script against Millrace's informer and client-go's, and returns the first mismatch, or "". It compares the
// informers after each "settle" step, which is a pause that lets them recover from faults.
func runScript(t *testing.T, s script, compare func(*informerPair) string, r *coverage) (mismatch string) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		t.Helper()
		rand.Seed(1) //nolint:staticcheck // client-go's jitter comes from the global source.
		b := startPair(t, s, 0)
		for i, each := range s.steps {
			b.play(each)
			if each.do != settle {
				continue
			}
			synctest.Wait()
			if mismatch = compare(b); mismatch != "" {
				mismatch = fmt.Sprintf("after step %d:\n%s", i+1, mismatch)
				break
			}
		}
		b.stop()
		synctest.Wait()
		r.take(b)
	})
	return mismatch
}

// caches compares Millrace's cache with client-go's cache and with the server.
func (b *informerPair) caches() string {
	ours, theirs := b.ours.snapshot(), b.theirs.snapshot()
	return b.ours.diffWithServer(ours) + b.stripTypeMeta(ours) + b.dropRejected(ours, theirs) + diff("the caches", theirs, ours)
}

// diffWithServer returns the differences between a cache snapshot and the server's objects.
func (s *side) diffWithServer(h cacheSnapshot) (mismatch string) {
	objects := s.model.Objects(s.Resource.Resource)
	for _, has := range objects {
		uid, version := "", ""
		if meta, ok := h.Objects[has.Key()]["metadata"].(map[string]any); ok {
			uid, version = meta["uid"].(string), meta["resourceVersion"].(string)
		}
		if uid != string(has.GetUID()) || version != has.GetResourceVersion() {
			mismatch += fmt.Sprintf("the server has %s as %s@%d, the cache has %s@%s\n", has.Key(), has.GetUID(), has.Version(), uid, version)
		}
	}
	if len(h.Objects) != len(objects) {
		mismatch += fmt.Sprintf("the server has %d objects, the cache has %d\n", len(objects), len(h.Objects))
	}
	return mismatch
}

// stripTypeMeta checks kind and apiVersion on Millrace's typed objects and then removes both, as client-go does.
func (b *informerPair) stripTypeMeta(ours cacheSnapshot) (mismatch string) {
	r := b.ours.Resource
	if !r.typed {
		return ""
	}
	for key, fields := range ours.Objects {
		if fields["kind"] != r.kind || fields["apiVersion"] != r.apiVersion() {
			mismatch += fmt.Sprintf("%s has wrong kind %v or apiVersion %v\n", key, fields["kind"], fields["apiVersion"])
		}
		delete(fields, "kind")
		delete(fields, "apiVersion")
		b.used[keepsTypeMeta]++
	}
	return mismatch
}

// dropRejected removes an object from both snapshots if they disagree on it and the test injected a decode or transform error for it.
// The difference is expected, because Millrace refetches the object and client-go does not.
func (b *informerPair) dropRejected(ours, theirs cacheSnapshot) string {
	for key := range b.ours.rejected {
		if diff("", theirs.Objects[key], ours.Objects[key]) != "" {
			b.used[rejectedIsRefetched]++
			ours.forget(key)
			theirs.forget(key)
		}
	}
	return ""
}

func diff(what string, theirs, ours any) string {
	if reflect.DeepEqual(theirs, ours) { // much faster than cmp.Diff
		return ""
	}
	return what + " (-client-go +ours):\n" + cmp.Diff(theirs, ours)
}

// cachesAndEvents compares the two informers' caches, and also the events that their handlers received since the previous call.
func (b *informerPair) cachesAndEvents() string { return b.caches() + b.events() }

func (b *informerPair) events() (mismatch string) {
	ours, again := b.ours.takeEvents()
	theirs, theirAgain := b.theirs.takeEvents()
	if len(again) > 0 {
		mismatch += fmt.Sprintf("Millrace redelivered unchanged objects: %v\n", again)
	}
	if len(theirAgain) > 0 {
		b.used[relistIsSilent]++
	}
	for _, key := range keys(ours, theirs) {
		o, th := ours[key], theirs[key]
		if o.same(th) {
			continue
		}
		x, excused := matchException(o, th, delivery{b.ours.sentAsEvent(key), b.theirs.sentAsEvent(key), b.ours.rejected[key]})
		if !excused {
			mismatch += fmt.Sprintf("the last event about %s: client-go's is %v, ours %v\n", key, th, o)
			continue
		}
		b.used[x]++
	}
	return mismatch
}

// same reports whether two events are equal, ignoring the Merged flag.
func (t handlerEvent) same(o handlerEvent) bool {
	t.Merged, o.Merged = false, false
	return t == o
}

// diffEventsWithCache checks that each key's last handler event matches the cached object, and returns the
// mismatches.
func (s *side) diffEventsWithCache() (mismatch string) {
	h := s.snapshot()
	last, _ := s.takeEvents()
	for _, key := range keys(last) {
		meta, there := h.Objects[key]["metadata"].(map[string]any)
		switch t := last[key]; {
		case !there && t.What != "deleted",
			there && (t.What == "deleted" || meta["resourceVersion"] != t.Version || meta["uid"] != string(t.UID)):
			mismatch += fmt.Sprintf("the last event about %s was %v, and the cache has %v\n", key, t, meta)
		}
	}
	for _, key := range keys(h.Objects) {
		if _, said := last[key]; !said {
			mismatch += fmt.Sprintf("no event for cached object %s\n", key)
		}
	}
	return mismatch
}

// shrink minimizes a failing script by removing every step that is not needed for the failure.
func shrink(s script, fails func(script) bool) script {
	for i := range slices.Backward(s.steps) {
		if slices.Contains([]verb{settle, up, release}, s.steps[i].do) {
			continue
		}
		less := s
		less.steps = append(append([]step{}, s.steps[:i]...), s.steps[i+1:]...)
		if fails(less) {
			s = less
		}
	}
	return s
}

// checkScript runs a script and fails the test on a mismatch. It reduces the first failing script to a smaller one that
// still fails. To save time, it reports later failing scripts in full.
func checkScript(t *testing.T, s script, compare func(*informerPair) string, r *coverage) {
	t.Helper()
	mismatch := runScript(t, s, compare, r)
	if mismatch == "" {
		return
	}
	if !r.failed {
		s = shrink(s, func(s script) bool { return runScript(t, s, compare, newCoverage()) != "" })
		mismatch = runScript(t, s, compare, newCoverage())
	}
	r.failed = true
	t.Errorf("%s\nScript:\n%v", mismatch, s)
}

// checkSeeds generates and checks one script per seed, starting at seed 0. Together, the scripts must trigger every kind of server response.
func checkSeeds(t *testing.T, seeds uint64, generate func(seed uint64) script, compare func(*informerPair) string) {
	t.Helper()
	r := newCoverage()
	if testing.Short() {
		seeds /= 4
	}
	for seed := range seeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) { checkScript(t, generate(seed), compare, r) })
	}
	if !testing.Short() {
		r.requireAllResponses(t)
	}
}

func TestCacheAndEventsMatchClientGoAfterEachFault(t *testing.T) {
	checkSeeds(t, isolatedFaultSeeds, isolatedFaults, (*informerPair).cachesAndEvents)
}

// requireAllResponses checks that the random scripts, taken together, triggered every kind of server response.
// It also checks that Millrace refetched, compressed and decompressed at least one object.
func (r *coverage) requireAllResponses(t *testing.T) {
	t.Helper()
	if !requireFullCoverage {
		return
	}
	for _, want := range []string{
		"a page", "410 on a page", "a watch-list", "no watch-list", "410 on a watch", "410 as the first event",
		"no end of a watch-list", "spoilt", "refused by the transform",
		"refused", "reset", "429", "500", "503", string(end), string(tear), string(expire), string(down),
	} {
		for side, responses := range r.responses {
			if responses[want] == 0 {
				t.Errorf("%s never received the response %s", side, want)
			}
		}
	}
	for _, want := range []string{"a list of one", "packed", "unpacked"} {
		if r.responses["ours"][want] == 0 {
			t.Errorf("Millrace never exercised: %s", want)
		}
	}
}

func TestFinalCacheMatchesClientGoAfterContinuousFaults(t *testing.T) {
	checkSeeds(t, continuousFaultSeeds, continuousFaults, (*informerPair).cachesAndTheirOwnEvents)
}

// cachesAndTheirOwnEvents compares Millrace's cache with client-go's, and checks that each informer's events agree with its cache.
func (b *informerPair) cachesAndTheirOwnEvents() string {
	return b.caches() + prefix("client-go: ", b.theirs.diffEventsWithCache()) + prefix("ours: ", b.ours.diffEventsWithCache())
}

func prefix(with, text string) string {
	if text == "" {
		return ""
	}
	return with + text
}

func TestCacheMatchesClientGoOnRecordedTraffic(t *testing.T) {
	for _, of := range recordedResources(t) {
		t.Run(of.name, func(t *testing.T) {
			r := newCoverage()
			for seed := range uint64(replaySeeds) {
				checkScript(t, replayWithFaults(seed, of), (*informerPair).cachesAndEvents, r)
			}
			if requireFullCoverage && r.responses["ours"]["packed"]*r.responses["ours"]["unpacked"] == 0 {
				t.Errorf("want objects to be both compressed and decompressed, got %v", r.responses["ours"])
			}
		})
	}
}

func TestResyncDeliversSameObjectsAsClientGo(t *testing.T) {
	const period = 10 * time.Minute
	synctest.Test(t, func(t *testing.T) {
		b := startPair(t, script{server: fullFeatured(arbitraryJSON())}, period)
		defer b.stop()
		for _, each := range isolatedFaults(1).steps {
			b.play(each)
		}
		b.ours.takeEvents()
		b.theirs.takeEvents()
		time.Sleep(period)
		synctest.Wait()
		_, ours := b.ours.takeEvents()
		_, theirs := b.theirs.takeEvents()
		if len(ours) == 0 || !maps.Equal(ours, theirs) {
			t.Errorf("in one resync period client-go delivered %v, Millrace %v", theirs, ours)
		}
	})
}

// The comparison with client-go tolerates a list of known differences. An obsolete entry in that list could hide a bug.
func TestEveryAllowedDifferenceFromClientGoInformerIsReproduced(t *testing.T) {
	for _, each := range []struct {
		needs    exception
		of       resource
		scenario string
	}{
		{relistIsSilent, arbitraryJSON(), "put a/x, settle, down 503, compact, up, settle"},
		{recreateIsNotUpdate, arbitraryJSON(), "put a/x, settle, down 503, recreate a/x, compact, up, settle"},
		{differentRelistTimes, arbitraryJSON(), "put a/x, settle, down 503, remove a/x, up, settle"},
		{mergedWhileWaiting, arbitraryJSON(), "put a/x, settle, hold, put a/y, recreate a/x, remove a/x, release, settle"},
		{rejectedIsRefetched, arbitraryJSON(), "put a/x, settle, reject a/x, settle"},
		{rejectedIsRefetched, pods(), "put a/x, settle, reject a/y, settle"},
		{rejectedIsRefetched, arbitraryJSON(), "put a/x, settle, corrupt a/x, settle"},
		{keepsTypeMeta, pods(), "put a/x, settle"},
		{keepsTypeMeta, podsInJSON(), "put a/x, settle"},
	} {
		t.Run(string(each.needs), func(t *testing.T) {
			r := newCoverage()
			checkScript(t, parseScript(each.of, each.scenario), (*informerPair).cachesAndEvents, r)
			if r.used[each.needs] == 0 {
				t.Errorf("script %s does not trigger this difference", each.scenario)
			}
		})
	}
}
