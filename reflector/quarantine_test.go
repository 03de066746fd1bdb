package reflector

import (
	"errors"
	"fmt"
	"net/url"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/types"
)

// malformed returns an object whose labels cannot be parsed.
func malformed(name, resourceVersion string) string {
	return fmt.Sprintf(`{"metadata":{"name":%q,"namespace":"default","resourceVersion":%q,"labels":[]}}`, name, resourceVersion)
}

// wantOneQuarantined requires that exactly one object is quarantined (set aside to be refetched), with the given error. It returns that object.
func (s *scenario) wantOneQuarantined(reason error) Quarantined {
	s.t.Helper()
	got := s.r.Quarantine()
	if len(got) != 1 || !errors.Is(got[0].Err, reason) {
		s.t.Fatalf("Quarantine() = %+v, want one object with the error %q", got, reason)
	}
	return got[0]
}

// Guarantee 1: no object is skipped silently.
// An object that the sink rejects is reported and refetched with backoff until the sink accepts it. The rejection neither
// blocks other events nor causes a relist.
func TestObjectIsFetchedAgainWhenSinkReturnsErrorForIt(t *testing.T) {
	runScenario(t, Config{}, []response{
		{event("ADDED", pod("a", "5")), event("ADDED", pod("bad", "6")), endOfInitial("9"),
			event("MODIFIED", pod("bad", "10")), event("ADDED", pod("b", "11")), quiet(1, "12")},
		{list("11", "", pod("bad", "10"))},
		{list("11", "", pod("bad", "10"))},
		{list("11", "", pod("bad", "10"))},
		{open},
	}, func(s *scenario) {
		s.after(3*time.Second, `
			0s WATCHLIST
			0s begin
			0s item a@5
			0s refused ADDED bad
			0s quarantined bad
			0s commit 9
			0s refused MODIFIED bad
			0s add b@11
			1s LIST of metadata.name=bad rv=11
			1s refused bad
			3s LIST of metadata.name=bad rv=11
			3s refused bad
		`)
		want := Quarantined{Key: types.NamespacedName{Namespace: "default", Name: "bad"}, ResourceVersion: "10",
			Since: s.began, Attempts: 2, Next: s.began.Add(7 * time.Second)}
		got := s.wantOneQuarantined(errRefused)
		got.Err = nil
		if diff := cmp.Diff(want, got); diff != "" {
			s.t.Errorf("the quarantined object (-want +got):\n%s", diff)
		}
		if got := s.r.Status(); got.Refused != 4 || got.Quarantined != 1 || got.ResourceVersion != "11" {
			s.t.Errorf("Status() = %+v, want 4 refusals and 1 quarantined object at version 11", got)
		}
		s.stopRejecting()
		s.after(2*time.Minute, `
			7s LIST of metadata.name=bad rv=11
			7s found bad@10
			7s released bad
			1m0s bookmark 12
			1m0s WATCH rv=12
		`)
		if got := s.r.Status(); got.Quarantined != 0 || len(s.r.Quarantine()) != 0 {
			s.t.Errorf("Status() = %+v, want an empty quarantine", got)
		}
	})
}

// Guarantee 1: no object is skipped silently.
// Skipping an unparsable event could lose a deletion permanently. The reflector refetches the object and keeps the
// watch running.
func TestObjectIsFetchedAgainWhenItsWatchEventCannotBeParsed(t *testing.T) {
	runScenario(t, Config{}, []response{
		{event("ADDED", pod("a", "5")), event("ADDED", pod("b", "6")), endOfInitial("9"),
			event("DELETED", malformed("a", "10")), event("MODIFIED", malformed("b", "11")), quiet(1, "12")},
		{list("11", "")},
		{list("11", "", pod("b", "11"))},
		{open},
	}, func(s *scenario) {
		s.after(time.Minute, `
			0s WATCHLIST
			0s begin
			0s item a@5
			0s item b@6
			0s commit 9
			0s refused a
			0s quarantined a
			0s refused b
			0s quarantined b
			1s LIST of metadata.name=a rv=11
			1s gone a
			1s released a
			2s LIST of metadata.name=b rv=11
			2s found b@11
			2s released b
			1m0s bookmark 12
			1m0s WATCH rv=12
		`)
	})
}

// Guarantee 1: no object is skipped silently.
// A refetch needs the object's key and a valid resourceVersion. Without them, only a relist can recover the event.
func TestEventWithoutKeyCausesRelist(t *testing.T) {
	for name, object := range map[string]string{
		"without a key":                 `{"kind":"Pod","metadata":{"name":7,"resourceVersion":"10"}}`,
		"without a resourceVersion":     `{"metadata":{"name":"a","labels":[]}}`,
		"with an older resourceVersion": `{"metadata":{"name":"a","resourceVersion":"3","labels":[]}}`,
	} {
		t.Run(name, func(t *testing.T) {
			runScenario(t, Config{}, []response{
				{event("ADDED", pod("a", "5")), endOfInitial("9"), event("DELETED", object), event("ADDED", pod("b", "11")), quiet(1, "12")},
				{event("ADDED", pod("b", "11")), endOfInitial("13"), open},
			}, func(s *scenario) {
				s.t.Helper()
				s.pass(time.Second)
				if got := s.r.Status(); got.Refused != 1 || got.Quarantined != 0 {
					s.t.Errorf("Status() = %+v, want 1 refusal and an empty quarantine", got)
				}
				s.after(time.Minute, `
					10s WATCHLIST rv=11
					10s begin
					10s item b@11
					10s commit 13
					10s relisted: gap
				`)
			})
		})
	}
}

// Guarantee 1: no object is skipped silently.
// If every relist is followed by another unparsable event, the interval between relists doubles.
func TestRelistsForUnparsableEventsBackOff(t *testing.T) {
	var script []response
	for i := range 20 {
		script = append(script, response{event("ADDED", pod("a", "5")), endOfInitial(fmt.Sprint(9 + i)), event("MODIFIED", `{"metadata":7}`), open})
	}
	runScenario(t, Config{SilenceTimeout: time.Hour}, script, func(s *scenario) {
		s.pass(30 * time.Minute)
		s.wantRequests(8) // the initial list, plus relists after 10, 20, 40, 80, 160, 320 and 640 s
	})
}

// Guarantee 2: a truncated or partly unparsable list does not delete cached objects.
// An unparsable list item must not be treated as deleted. If its name is readable, the cached object is kept and refetched;
// otherwise the reflector schedules a relist. Refetching stops once a complete list no longer contains the object.
func TestUnparsableListItemDoesNotDeleteCachedObject(t *testing.T) {
	bad := `{"metadata":{"name":"odd","namespace":"default","resourceVersion":"6","labels":[]}}`
	same := response{list("9", "", bad)}
	runScenario(t, Config{}, []response{
		{event("ADDED", pod("a", "5")), event("ADDED", bad), endOfInitial("9"), quiet(1, "10"), event("ERROR", expiredStatus)},
		same, same, same, same, same,
		{fail(422, noWatchList)},
		{list("20", "", pod("a", "5"), bad, `{"metadata":7}`, pod("c", "11"))},
		{pause(500 * time.Millisecond)},
		{list("30", "", pod("a", "5"), pod("c", "11"))},
	}, func(s *scenario) {
		s.after(2*time.Second, `
			0s WATCHLIST
			0s begin
			0s item a@5
			0s refused odd
			0s quarantined odd
			0s keep odd
			0s commit 9
			1s LIST of metadata.name=odd rv=9
			1s refused odd
		`)
		s.pass(57 * time.Second)
		s.after(2*time.Second, `
			1m0s bookmark 10
			1m0s WATCHLIST rv=10
			1m0s LIST rv=10
			1m0s begin
			1m0s item a@5
			1m0s refused odd
			1m0s keep odd
			1m0s refused
			1m0s keep
			1m0s item c@11
			1m0s commit 20
			1m0s relisted: expired
			1m0s WATCH rv=20
			1m0.5s failed 1, wait 800ms
		`)
		s.after(time.Second, `
			1m1.3s LIST rv=20
			1m1.3s begin
			1m1.3s item a@5
			1m1.3s item c@11
			1m1.3s commit 30
			1m1.3s released odd
			1m1.3s relisted: gap
			1m1.3s WATCH rv=30
		`)
	})
}

// Guarantee 12: refetches of unparsable or rejected objects are rate-limited, and never overwrite a newer version.
// Once the sink accepts a newer watch event, the response to an in-flight refetch may be stale and is dropped.
func TestRefetchResponseIsDiscardedAfterNewerWatchEvent(t *testing.T) {
	for name, stale := range map[string]act{"an older version": list("10", "", pod("bad", "10")), "a deletion": list("10", "")} {
		t.Run(name, func(t *testing.T) {
			runScenario(t, Config{}, []response{
				{endOfInitial("9"), event("ADDED", pod("bad", "10")), pause(2 * time.Second), event("MODIFIED", pod("bad", "12")), open},
				{pause(2 * time.Second), stale},
			}, func(s *scenario) {
				s.pass(1500 * time.Millisecond)
				s.stopRejecting()
				s.after(10*time.Second, `
					2s update bad@12
					2s released bad
				`)
			})
		})
	}
}

// Guarantee 12: refetches of unparsable or rejected objects are rate-limited, and never overwrite a newer version.
// A newer event invalidates an in-flight refetch even if the sink rejects that event too. The reflector refetches
// again at the watch's current resourceVersion.
func TestWatchEventThatCannotBeStoredStillInvalidatesAnOlderRefetch(t *testing.T) {
	runScenario(t, Config{}, []response{
		{endOfInitial("9"), event("ADDED", pod("bad", "10")), pause(2 * time.Second), event("MODIFIED", pod("bad", "12")), open},
		{pause(2 * time.Second), list("10", "", pod("bad", "10"))},
		{list("12", "", pod("bad", "12"))},
	}, func(s *scenario) {
		s.pass(2500 * time.Millisecond)
		s.stopRejecting()
		s.after(10*time.Second, `
			4s LIST of metadata.name=bad rv=12
			4s found bad@12
			4s released bad
		`)
	})
}

// Guarantee 1: no object is skipped silently.
// Watch events keep flowing while a refetch request hangs.
func TestRefetchDoesNotBlockWatch(t *testing.T) {
	runScenario(t, Config{}, []response{
		{endOfInitial("9"), event("ADDED", pod("bad", "10")), pause(30 * time.Second), event("ADDED", pod("b", "11")), quiet(2, "12"), open},
		{hang},
		{fail(429, status(429, "TooManyRequests", "", `{"retryAfterSeconds":20}`))},
		{list("12", "", pod("bad", "10"))},
	}, func(s *scenario) {
		s.pass(time.Second)
		s.stopRejecting()
		s.after(3*time.Minute, `
			30s add b@11
			1m30s bookmark 12
			1m33s LIST of metadata.name=bad rv=12
			1m53s LIST of metadata.name=bad rv=12
			1m53s found bad@10
			1m53s released bad
			2m30s bookmark 12
		`)
	})
}

// A refetch lists one object at an exact resourceVersion. If the server cannot serve that, the reflector relists when the current watch ends.
func TestReflectorRelistsIfServerCannotListOneObjectAtExactVersion(t *testing.T) {
	for name, no := range map[string]act{
		"expired":   fail(410, expiredStatus),
		"not known": fail(400, status(400, "BadRequest", "field label not supported", "")),
		"too large": fail(504, tooLargeNow),
		"ignored":   list("10", "", pod("other", "7"), pod("bad", "10")),
	} {
		t.Run(name, func(t *testing.T) {
			no := response{no}
			runScenario(t, Config{}, []response{
				{endOfInitial("9"), event("ADDED", pod("bad", "10")), quiet(1, "12")},
				no, no, no, no, no,
				{event("ADDED", pod("bad", "10")), endOfInitial("13"), open},
			}, func(s *scenario) {
				s.pass(40 * time.Second)
				s.stopRejecting()
				s.after(30*time.Second, `
					1m0s bookmark 12
					1m0s WATCHLIST rv=12
					1m0s begin
					1m0s item bad@10
					1m0s released bad
					1m0s commit 13
					1m0s relisted: gap
				`)
			})
		})
	}
}

// A refetch is a list request at the watch's current resourceVersion. It uses the watch's selectors, plus a field selector for the
// object's name.
func TestRefetchListsOneObjectAtExactResourceVersion(t *testing.T) {
	cfg := Config{LabelSelector: "app=x", FieldSelector: "status.phase!=Failed", ShardSelector: half}
	runScenario(t, cfg, []response{
		probeResponse(shardInfo, ""),
		{endOfInitial("9"), event("ADDED", pod("bad", "10")), open},
		{list("10", "")},
	}, func(s *scenario) {
		s.pass(5 * time.Second)
		want := url.Values{"labelSelector": {"app=x"}, "fieldSelector": {"status.phase!=Failed,metadata.name=bad"}, "shardSelector": {half},
			"resourceVersion": {"10"}, "resourceVersionMatch": {"Exact"}}
		if diff := cmp.Diff(want, s.urls[2]); diff != "" || s.paths[2] != "/api/v1/namespaces/default/pods" {
			s.t.Errorf("path %q, query (-want +got):\n%s", s.paths[2], diff)
		}
	})
}

func TestRefetchResponseWithDifferentObjectIsDiscarded(t *testing.T) {
	runScenario(t, Config{}, []response{
		{endOfInitial("9"), event("ADDED", pod("bad", "10")), open},
		{list("10", "", pod("other", "7"), pod("bad", "10"))},
		{list("10", "")},
	}, func(s *scenario) {
		s.pass(2 * time.Second)
		s.wantOneQuarantined(errWrongObject)
		s.after(2*time.Second, `
			3s LIST of metadata.name=bad rv=10
			3s gone bad
			3s released bad
		`)
	})
}

// Guarantee 12: refetches of unparsable or rejected objects are rate-limited, and never overwrite a newer version.
// A server that ignores resourceVersionMatch may respond at a different resourceVersion. Using such a response, or
// an incomplete page, could delete a live object or overwrite a newer version.
func TestRefetchIgnoresAResponseWithTheWrongResourceVersion(t *testing.T) {
	for name, no := range map[string]act{
		"empty list at an older version":  list("8", ""),
		"empty list at a newer version":   list("15", ""),
		"empty first page":                list("10", "c1"),
		"empty list without a version":    list("", ""),
		"object at an older version":      list("8", "", pod("bad", "7")),
		"object at a newer version":       list("15", "", pod("bad", "14")),
		"items precede the list metadata": send(`{"kind":"PodList","items":[` + pod("bad", "7") + `],"metadata":{"resourceVersion":"8"}}`),
	} {
		t.Run(name, func(t *testing.T) {
			runScenario(t, Config{}, []response{
				{event("ADDED", pod("bad", "5")), endOfInitial("9"), event("MODIFIED", pod("bad", "10")), quiet(1, "12")},
				{no}, {no}, {no}, {no}, {no},
				{event("ADDED", pod("bad", "10")), endOfInitial("13"), open},
			}, func(s *scenario) {
				s.pass(500 * time.Millisecond)
				s.stopRejecting()
				s.pass(30 * time.Second)
				s.wantOneQuarantined(errWrongVersion)
				s.pass(29 * time.Second)
				s.after(time.Second, `
					1m0s bookmark 12
					1m0s WATCHLIST rv=12
					1m0s begin
					1m0s item bad@10
					1m0s released bad
					1m0s commit 13
					1m0s relisted: gap
				`)
			})
		})
	}
}

// Guarantee 12: refetches of unparsable or rejected objects are rate-limited, and never overwrite a newer version.
// Restarting the watch must not reset the limit of one refetch per second.
func TestRestartingWatchDoesNotResetRefetchRateLimit(t *testing.T) {
	runScenario(t, Config{HealthyAfter: time.Millisecond}, []response{
		synced("9", event("ADDED", malformed("a", "10")), event("ADDED", malformed("b", "11")), pause(1100*time.Millisecond)),
		{list("11", "")},
		{open},
		{list("11", "")},
	}, func(s *scenario) {
		s.pass(500 * time.Millisecond)
		s.after(2*time.Second, `
			1s LIST of metadata.name=a rv=11
			1s gone a
			1s released a
			1.1s WATCH rv=11
			2s LIST of metadata.name=b rv=11
			2s gone b
			2s released b
		`)
	})
}

// Guarantee 12: refetches of unparsable or rejected objects are rate-limited, and never overwrite a newer version.
// Refetches run only while a watch is open, so they add no load during an outage.
func TestRejectedObjectsAreNotRefetchedWhileAPIServerIsDown(t *testing.T) {
	runScenario(t, Config{}, []response{{endOfInitial("9"), event("ADDED", pod("bad", "10")), pause(500 * time.Millisecond), reset}}, func(s *scenario) {
		s.pass(0)
		s.network.SetDown(true)
		s.after(2*time.Second, `
			500ms failed 1, wait 800ms
			1.3s connection refused
			1.3s failed 2, wait 1.6s
		`)
	})
}

// Guarantee 12: refetches of unparsable or rejected objects are rate-limited, and never overwrite a newer version.
// The reflector refetches at most maxQuarantined objects, one per second. A relist recovers any others.
func TestNumberOfPendingRefetchesIsBounded(t *testing.T) {
	many := response{endOfInitial("9")}
	for i := range maxQuarantined + 5 {
		many = append(many, event("ADDED", malformed(fmt.Sprintf("bad-%04d", i), fmt.Sprint(i+10))))
	}
	script := []response{append(many, pause(300*time.Millisecond), quiet(1, "3000"))}
	for i := range 60 {
		script = append(script, response{list(fmt.Sprint(maxQuarantined+14), "", malformed(fmt.Sprintf("bad-%04d", i), "10"))})
	}
	runScenario(t, Config{}, append(script, synced("4000", open)), func(s *scenario) {
		s.pass(59500 * time.Millisecond)
		if got := s.r.Status(); got.Quarantined != maxQuarantined || got.Refused != uint64(maxQuarantined+5+59) {
			s.t.Errorf("Status() = %+v, want a full quarantine, and a refusal for each event and each of 59 refetches", got)
		}
		s.wantRequests(60)
		time.Sleep(time.Minute)
		synctest.Wait()
		s.mu.Lock()
		log := strings.Join(s.lines, "\n")
		s.mu.Unlock()
		if !strings.Contains(log, "relisted: gap") || strings.Count(log, "released") != maxQuarantined {
			s.t.Errorf("want a relist that releases every object, but the log is\n%.2000s", log)
		}
	})
}

// Guarantee 12: refetches of unparsable or rejected objects are rate-limited, and never overwrite a newer version.
func TestDelayBetweenFailedRefetchesOfAnObjectGrows(t *testing.T) {
	var q quarantine
	noon := time.Unix(0, 0)
	key := types.NamespacedName{Name: "a"}
	q.add(Refusal{Key: key}, noon)
	var pauses []time.Duration
	for range 11 {
		c, _ := q.nextEntryToRefetch()
		pauses = append(pauses, c.Next.Sub(noon))
		q.recordRefetchFailure(key, errRefused, false, 0, noon)
	}
	want := []time.Duration{}
	for _, seconds := range []int{1, 2, 4, 8, 16, 32, 64, 128, 256, 300, 300} {
		want = append(want, time.Duration(seconds)*time.Second)
	}
	if diff := cmp.Diff(want, pauses); diff != "" {
		t.Error(diff)
	}
	q.recordRefetchFailure(key, errRefused, false, time.Hour, noon)
	if c, _ := q.nextEntryToRefetch(); c.Next.Sub(noon) != time.Hour {
		t.Errorf("with a Retry-After of an hour: %v", c.Next.Sub(noon))
	}
	q.recordRefetchFailure(types.NamespacedName{Name: "unknown"}, nil, false, 0, noon)
	if len(q.entries) != 1 {
		t.Error("a refetch failure for an unknown key added an entry")
	}
}

// If the sink rejects the same object again, its refetch backoff must not restart. Otherwise an object that changes every second
// would be refetched every second.
func TestRejectingObjectAgainDoesNotResetItsRefetchBackoff(t *testing.T) {
	var q quarantine
	noon := time.Unix(0, 0)
	f := Refusal{Key: types.NamespacedName{Name: "a"}, ResourceVersion: "1"}
	if fresh, ok := q.add(f, noon); !fresh || !ok {
		t.Fatal("the first add did not create an entry")
	}
	was, _ := q.nextEntryToRefetch()
	q.recordRefetchFailure(f.Key, errRefused, true, 0, noon)
	f.ResourceVersion = "2"
	if fresh, ok := q.add(f, noon.Add(time.Minute)); fresh || !ok {
		t.Fatal("the second add did not reuse the entry")
	}
	c, _ := q.nextEntryToRefetch()
	if c.Next != noon.Add(2*time.Second) || c.Since != noon || c.Attempts != 1 ||
		c.ResourceVersion != "2" || q.isLatestRejection(was) || !q.isLatestRejection(c) {
		t.Errorf("after the second rejection the entry is %+v, want version 2 with the first one's times and attempts", c)
	}
	if _, ok := q.add(Refusal{}, noon); ok {
		t.Error("a rejection without a key was quarantined")
	}
}

// Guarantee 1: no object is skipped silently.
// A faulty proxy may return an object with the right name but another kind. It must not replace the cached object.
func TestObjectOfWrongKindIsRefetched(t *testing.T) {
	stranger := strings.Replace(pod("a", "10"), `"Pod"`, `"ConfigMap"`, 1)
	runScenario(t, Config{Kind: "Pod"}, []response{
		{event("ADDED", pod("a", "5")), endOfInitial("9"), event("MODIFIED", stranger), quiet(1, "12")},
		{list("10", "", pod("a", "10"))},
		{open},
	}, func(s *scenario) {
		s.after(time.Minute, `
			0s WATCHLIST
			0s begin
			0s item a@5
			0s commit 9
			0s refused a
			0s quarantined a
			1s LIST of metadata.name=a rv=10
			1s found a@10
			1s released a
			1m0s bookmark 12
			1m0s WATCH rv=12
		`)
	})
}
