package reflector

import (
	"net/url"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

func TestListAndWatchRequestsCarrySelectorsAndPagingParameters(t *testing.T) {
	cfg := Config{Namespace: "ci", LabelSelector: "app=x,tier in (a,b)", FieldSelector: "status.phase!=Failed", PageSize: 2}
	runScenario(t, cfg, []response{
		{fail(422, noWatchList)},
		{list("10", "c1", pod("a", "3"), pod("b", "4"))},
		{list("10", "", pod("c", "5"))},
		{quiet(1, "11"), event("ERROR", expiredStatus)},
		{list("20", "c2", pod("a", "3"))},
		{list("20", "")},
	}, func(s *scenario) {
		s.pass(time.Minute)
		with := func(pairs ...string) url.Values {
			q := url.Values{"labelSelector": {cfg.LabelSelector}, "fieldSelector": {cfg.FieldSelector}}
			for i := 0; i < len(pairs); i += 2 {
				q.Set(pairs[i], pairs[i+1])
			}
			return q
		}
		want := []url.Values{
			with("watch", "true", "sendInitialEvents", "true", "resourceVersionMatch", "NotOlderThan", "allowWatchBookmarks", "true", "timeoutSeconds", "300"),
			with("limit", "2"),
			with("limit", "2", "continue", "c1"),
			with("watch", "true", "resourceVersion", "10", "allowWatchBookmarks", "true", "timeoutSeconds", "300"),
			with("limit", "2", "resourceVersion", "11", "resourceVersionMatch", "NotOlderThan"),
			with("limit", "2", "continue", "c2"), // the server rejects a resourceVersion together with a continue token
			with("watch", "true", "resourceVersion", "20", "allowWatchBookmarks", "true", "timeoutSeconds", "300"),
		}
		if diff := cmp.Diff(want, s.urls); diff != "" {
			s.t.Errorf("queries (-want +got):\n%s", diff)
		}
		for i := range s.paths {
			if s.paths[i] != "/api/v1/namespaces/ci/pods" || s.accept[i] != "application/json" {
				s.t.Errorf("request %d: path %q, Accept %q", i, s.paths[i], s.accept[i])
			}
		}
	})
}

func TestStreamingRelistRequestsLastResourceVersionOrNewer(t *testing.T) {
	runScenario(t, Config{}, []response{
		healthyMinute(event("ERROR", expiredStatus)),
		synced("20", open),
	}, func(s *scenario) {
		s.pass(time.Minute)
		want := url.Values{"watch": {"true"}, "sendInitialEvents": {"true"}, "resourceVersion": {"15"}, "resourceVersionMatch": {"NotOlderThan"},
			"allowWatchBookmarks": {"true"}, "timeoutSeconds": {"300"}}
		if diff := cmp.Diff(want, s.urls[1]); diff != "" || s.paths[1] != "/api/v1/pods" {
			s.t.Errorf("path %q, query (-want +got):\n%s", s.paths[1], diff)
		}
	})
}

// Guarantee 3: the objects of an incomplete list stay in the sink, so the next list must not be older than they are.
func TestListAfterAnIncompleteListIsAConsistentRead(t *testing.T) {
	unsupported, unavailable := response{fail(422, noWatchList)}, response{fail(503, status(503, "ServiceUnavailable", "restarting", ""))}
	firstPage := response{list("30", "c1", pod("a", "29"))}
	for name, test := range map[string]struct {
		failures []response
		want     string
	}{
		"stream closed":        {[]response{{event("ADDED", pod("a", "29"))}}, ""},
		"stream reset":         {[]response{{event("ADDED", pod("a", "29")), reset}}, ""},
		"second page failed":   {[]response{unsupported, firstPage, unavailable}, ""},
		"second page expired":  {[]response{unsupported, firstPage, {fail(410, expiredStatus)}}, ""},
		"nothing was received": {[]response{unsupported, unavailable}, "15"},
	} {
		script := slices.Concat([]response{healthyMinute(event("ERROR", expiredStatus))}, test.failures, []response{{list("31", "")}})
		runScenario(t, Config{}, script, func(s *scenario) {
			s.pass(70 * time.Second)
			if last := s.urls[len(script)-1]; last.Has("watch") || last.Get("resourceVersion") != test.want {
				s.t.Errorf("%s: the next request has the query %v, want a list with the resourceVersion %q", name, last, test.want)
			}
		})
	}
}

// Each watch requests a timeout between WatchTimeout and twice that value.
func TestWatchTimeoutsAreJittered(t *testing.T) {
	closesEarly := make([]response, 200)
	for i := range closesEarly {
		closesEarly[i] = response{headers}
	}
	closesEarly[0] = synced("9")
	runScenario(t, Config{Rand: newRand(1), WatchTimeout: 10 * time.Minute, HealthyAfter: time.Nanosecond,
		Backoff: Backoff{Base: time.Second, Max: 2 * time.Second}}, closesEarly, func(s *scenario) {
		s.pass(10 * time.Minute)
		low, high := 1<<30, 0
		for _, q := range s.urls[:len(closesEarly)] {
			seconds, err := strconv.Atoi(q.Get("timeoutSeconds"))
			if err != nil {
				s.t.Fatal(err)
			}
			low, high = min(low, seconds), max(high, seconds)
		}
		if low < 600 || low > 630 || high < 1170 || high >= 1200 {
			s.t.Errorf("%d watches ask for %d to %d seconds, want nearly the whole range from 600 to 1199", len(s.urls), low, high)
		}
	})
}

// The reflector must read each response to the end so that HTTP/1.1 can reuse the connection.
func TestPaginatedListReusesOneConnection(t *testing.T) {
	runScenario(t, Config{PagedListOnly: true}, []response{
		{list("10", "c1", pod("a", "3"))}, {list("10", "c2", pod("b", "3"))}, {list("10", "")},
	}, func(s *scenario) {
		s.pass(time.Second)
		if s.dials != 1 || len(s.urls) != 4 {
			s.t.Errorf("%d requests over %d connections, want 4 over 1", len(s.urls), s.dials)
		}
	})
}

// An unpaginated list must omit the limit parameter instead of sending a negative value.
func TestNegativePageSizeDisablesPaging(t *testing.T) {
	runScenario(t, Config{PagedListOnly: true, PageSize: -1}, []response{
		{list("10", "c1", pod("a", "3"))}, // the server may paginate anyway
		{list("10", "")},
	}, func(s *scenario) {
		s.pass(time.Second)
		want := []url.Values{{}, {"continue": {"c1"}}}
		if diff := cmp.Diff(want, s.urls[:2]); diff != "" {
			s.t.Error(diff)
		}
	})
}

// Retrying cannot fix an invalid resource name.
func TestInvalidResourceNameStopsReflector(t *testing.T) {
	s := &scenario{t: t}
	err := New(s.client(), "pods/status", s, Config{}).Run(t.Context())
	if err == nil {
		t.Fatal("Run returned no error")
	}
}
