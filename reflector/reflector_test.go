package reflector

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// quiet returns an action that sends only one bookmark per minute, for the given number of minutes.
func quiet(minutes int, resourceVersion string) act {
	return func(w http.ResponseWriter, r *http.Request) {
		headers(w, r)
		for range minutes {
			pause(time.Minute)(w, r)
			event("BOOKMARK", bookmark(resourceVersion))(w, r)
		}
	}
}

// synced returns a scripted response that completes an empty streaming list, and then performs the given actions.
func synced(resourceVersion string, then ...act) response {
	return append(response{endOfInitial(resourceVersion)}, then...)
}

// healthyMinute returns a scripted response that sends an empty streaming list, sends a bookmark a minute later, and then performs the given actions.
func healthyMinute(then ...act) response {
	return append(synced("9", quiet(1, "15")), then...)
}

// firstMinute is the expected test log for a reflector that receives the response from healthyMinute.
const firstMinute = `
	0s WATCHLIST
	0s begin
	0s commit 9
	1m0s bookmark 15`

func TestInitialListAndWatchShareOneRequest(t *testing.T) {
	runScenario(t, Config{}, []response{
		{event("ADDED", pod("a", "5")), event("ADDED", pod("b", "7")), endOfInitial("9"), pause(time.Minute),
			event("ADDED", pod("c", "11")), event("MODIFIED", pod("a", "12")), event("DELETED", pod("b", "13")), event("BOOKMARK", bookmark("20")), open},
	}, func(s *scenario) {
		s.after(0, `
			0s WATCHLIST
			0s begin
			0s item a@5
			0s item b@7
			0s commit 9
		`)
		s.after(time.Minute, `
			1m0s add c@11
			1m0s update a@12
			1m0s delete b@13
			1m0s bookmark 20
		`)
		got := s.r.Status()
		if got.State != Watching || got.ResourceVersion != "20" || got.Err != nil || !got.LastEvent.Equal(s.began.Add(time.Minute)) {
			s.t.Errorf("Status() = %+v, want a watch at version 20 without an error, whose last event came after a minute", got)
		}
	})
}

func TestWatchEventsDuringStreamingListAreMergedIntoTheList(t *testing.T) {
	runScenario(t, Config{}, []response{
		{event("ADDED", pod("a", "5")), event("ADDED", pod("b", "7")), event("MODIFIED", pod("a", "8")), event("DELETED", pod("b", "9")),
			event("BOOKMARK", bookmark("9")), endOfInitial("9"), open},
	}, func(s *scenario) {
		s.after(0, `
			0s WATCHLIST
			0s begin
			0s item a@5
			0s item b@7
			0s item a@8
			0s delete b@9
			0s commit 9
		`)
	})
}

// Guarantee 5: a watch that closes normally is resumed immediately.
// The API server closes watches every few minutes. The reflector must reconnect without a backoff or a relist.
func TestCleanlyClosedWatchResumesFromLastResourceVersion(t *testing.T) {
	runScenario(t, Config{}, []response{
		synced("9", quiet(2, "15")),
		{event("ADDED", pod("a", "16")), pause(time.Minute), event("MODIFIED", pod("a", "17"))},
		{open},
	}, func(s *scenario) {
		s.after(3*time.Minute, firstMinute+`
			2m0s bookmark 15
			2m0s WATCH rv=15
			2m0s add a@16
			3m0s update a@17
			3m0s WATCH rv=17
		`)
	})
}

func TestPaginatedListReachesSinkAsOneList(t *testing.T) {
	runScenario(t, Config{PagedListOnly: true}, []response{
		{list("10", "c1", pod("a", "3"), pod("b", "4"))},
		{list("10", "c2", pod("c", "5"))},
		{list("10", "", pod("d", "6"))},
		{event("ADDED", pod("e", "11")), open},
	}, func(s *scenario) {
		s.after(0, `
			0s LIST
			0s begin
			0s item a@3
			0s item b@4
			0s LIST continue=c1
			0s item c@5
			0s LIST continue=c2
			0s item d@6
			0s commit 10
			0s WATCH rv=10
			0s add e@11
		`)
	})
}

// Guarantee 16: componentstatuses and metrics have no resourceVersion. A response that is not a list still deletes nothing.
func TestResourceThatCannotBeWatchedIsPolled(t *testing.T) {
	runScenario(t, Config{}, []response{
		{fail(405, status(405, "MethodNotAllowed", "watch is not supported", ""))},
		{send(`{}`)},
		{list("", "", pod("a", ""))},
		{list("", "", pod("b", ""))},
	}, func(s *scenario) {
		s.after(3*time.Second, `
			0s WATCHLIST
			0s LIST
			0s begin
			0s abort
			0s failed 1, wait 800ms
			800ms LIST
			800ms begin
			800ms item a@
			800ms commit
			800ms failed 2, wait 1.6s
			2.4s LIST
			2.4s begin
			2.4s item b@
			2.4s commit
			2.4s relisted: rejected
			2.4s failed 3, wait 3.2s
		`)
		s.wantLastError(errNotWatchable.Error())
	})
}

func TestRelistWithoutAResourceVersionDeletesNothing(t *testing.T) {
	runScenario(t, Config{PagedListOnly: true}, []response{
		{list("10", "", pod("a", "3"))}, {fail(405, status(405, "MethodNotAllowed", "watch is not supported", ""))}, {list("", "")},
	}, func(s *scenario) {
		s.pass(0)
		s.commit = func() { s.t.Error("the second list was committed") }
		s.pass(time.Second)
		s.wantLastError("list pods: " + errNoResourceVersion.Error())
	})
}

// Config.Room blocks while the sink is full. That wait must not count towards SilenceTimeout or the streaming list's deadline.
func TestSlowConsumerDoesNotCauseAListTimeout(t *testing.T) {
	cfg := Config{SilenceTimeout: 5 * time.Second, Room: func(context.Context) { time.Sleep(20 * time.Second) }}
	runScenario(t, cfg, []response{
		{event("ADDED", pod("a", "5")), event("ADDED", pod("b", "7")), endOfInitial("9"), event("ADDED", pod("c", "11")), open},
	}, func(s *scenario) {
		s.after(44*time.Second, `
			0s WATCHLIST
			0s begin
			20s item a@5
			40s item b@7
			40s commit 9
			40s add c@11
		`)
	})
	var long []act
	for i := range 7 { // takes 140 s, longer than the two-minute deadline
		long = append(long, event("ADDED", pod(fmt.Sprint("a", i), fmt.Sprint(i+1))))
	}
	runScenario(t, cfg, []response{append(long, endOfInitial("9"), open)}, func(s *scenario) {
		s.after(144*time.Second, `
			0s WATCHLIST
			0s begin
			20s item a0@1
			40s item a1@2
			1m0s item a2@3
			1m20s item a3@4
			1m40s item a4@5
			2m0s item a5@6
			2m20s item a6@7
			2m20s commit 9
		`)
	})
	cfg.PagedListOnly = true
	runScenario(t, cfg, []response{{list("10", "c1", pod("a", "3"))}, {list("10", "", pod("b", "4"))}, {open}}, func(s *scenario) {
		s.after(44*time.Second, `
			0s LIST
			0s begin
			20s item a@3
			20s LIST continue=c1
			40s item b@4
			40s commit 10
			40s WATCH rv=10
		`)
	})
	cfg.Room = func(ctx context.Context) { <-ctx.Done() }
	runScenario(t, cfg, []response{{list("10", "", pod("a", "3"))}}, func(s *scenario) { // cancellation interrupts the wait for the sink
		s.after(time.Hour, `
			0s LIST
			0s begin
		`)
	})
}

// Time spent downloading a large event must not count towards a streaming list's deadline. A timeout would make the reflector fall back to a
// paginated list. If an object was deleted in the meantime, the sink would then never see its last state.
func TestWatchListDeadlineExcludesTheTransferOfAnEvent(t *testing.T) {
	var slow response
	for _, name := range []string{"x", "y"} { // each event takes 135 s
		head, tail, _ := strings.Cut(`{"type":"ADDED","object":`+pod(name, "5")+"}\n", name+`"`)
		slow = append(slow, send(head))
		for range 14 {
			slow = append(slow, pause(9*time.Second), send(name))
		}
		slow = append(slow, pause(9*time.Second), send(`"`+tail))
	}
	runScenario(t, Config{}, []response{append(slow, endOfInitial("9"), open)}, func(s *scenario) {
		s.after(5*time.Minute, `
			0s WATCHLIST
			0s begin
			2m15s item xxxxxxxxxxxxxx@5
			4m30s item yyyyyyyyyyyyyy@5
			4m30s commit 9
		`)
	})
}

func TestKeepAliveWhitespaceDoesNotExtendTheWatchListDeadline(t *testing.T) {
	idle := response{event("ADDED", pod("a", "6"))}
	for range 60 {
		idle = append(idle, pause(7*time.Second), send("\n"))
	}
	runScenario(t, Config{}, []response{idle, {list("10", "", pod("a", "6"))}}, func(s *scenario) {
		s.pass(118 * time.Second)
		s.after(3*time.Second, `
			2m0s abort
			2m0s LIST
			2m0s begin
			2m0s item a@6
			2m0s commit 10
			2m0s WATCH rv=10
		`)
	})
}

// A streaming list's two-minute deadline starts when the server responds. If it expires, the reflector falls back
// to a paginated list, which has no overall deadline.
func TestWatchListDeadlineStartsWhenServerResponds(t *testing.T) {
	slow := func(items int, every time.Duration, then ...act) (all response) {
		all = response{pause(30 * time.Second)}
		for i := range items {
			all = append(all, event("ADDED", pod(fmt.Sprint("a", i), fmt.Sprint(i+1))), pause(every))
		}
		return append(all, then...)
	}
	room := Config{Room: func(context.Context) {}}
	runScenario(t, room, []response{slow(12, 9*time.Second, endOfInitial("20"), open)}, func(s *scenario) {
		s.pass(119 * time.Second)
		s.after(20*time.Second, `
			2m0s item a10@11
			2m9s item a11@12
			2m18s commit 20
		`)
	})
	page := func(then act) response { return response{pause(30 * time.Second), then} }
	runScenario(t, room, []response{
		slow(20, 9*time.Second, endOfInitial("20"), open),
		page(list("20", "c1", pod("a0", "1"))), page(list("20", "c2", pod("a1", "2"))), page(list("20", "c3", pod("a2", "3"))),
		page(list("20", "c4", pod("a3", "4"))), page(list("20", "", pod("a4", "5"))),
	}, func(s *scenario) {
		s.pass(2*time.Minute + 28*time.Second)
		s.after(3*time.Minute, `
			2m30s abort
			2m30s LIST
			3m0s begin
			3m0s item a0@1
			3m0s LIST continue=c1
			3m30s item a1@2
			3m30s LIST continue=c2
			4m0s item a2@3
			4m0s LIST continue=c3
			4m30s item a3@4
			4m30s LIST continue=c4
			5m0s item a4@5
			5m0s commit 20
			5m0s WATCH rv=20
		`)
	})
}

func TestVersionOfTheListComesFromItsLastPage(t *testing.T) {
	runScenario(t, Config{PagedListOnly: true}, []response{
		{list("10", "c1", pod("a", "3"))},
		{list("12", "", pod("b", "11"))},
	}, func(s *scenario) {
		s.after(0, `
			0s LIST
			0s begin
			0s item a@3
			0s LIST continue=c1
			0s item b@11
			0s commit 12
			0s WATCH rv=12
		`)
	})
}

// After the server rejects a streaming list, the reflector uses paginated lists for half an hour before trying
// again.
func TestReflectorUsesPagingFor30MinutesAfterStreamingListIsRejected(t *testing.T) {
	gone := event("ERROR", expiredStatus)
	runScenario(t, Config{}, []response{
		{fail(422, noWatchList)},
		{list("10", "", pod("a", "3"))},
		{quiet(1, "20"), gone},
		{list("21", "", pod("a", "3"))},
		{quiet(30, "40"), gone},
		synced("41", open),
	}, func(s *scenario) {
		s.after(time.Minute, `
			0s WATCHLIST
			0s LIST
			0s begin
			0s item a@3
			0s commit 10
			0s WATCH rv=10
			1m0s bookmark 20
			1m0s LIST rv=20
			1m0s begin
			1m0s item a@3
			1m0s commit 21
			1m0s relisted: expired
			1m0s WATCH rv=21
		`)
		s.pass(29*time.Minute + 30*time.Second)
		s.after(30*time.Second, `
			31m0s bookmark 40
			31m0s WATCHLIST rv=40
			31m0s begin
			31m0s commit 41
			31m0s relisted: expired
		`)
	})
}

// Guarantee 6: the reflector never retries in a hot loop.
// This server closes every streaming list and watch early. The reflector must fall back to a paginated list, and back off after three requests.
func TestWatchListClosedEarlyFallsBackToPaging(t *testing.T) {
	closesEarly := response{event("ADDED", pod("a", "5"))}
	runScenario(t, Config{}, []response{
		closesEarly,
		{list("10", "", pod("a", "5"))},
		{headers}, {headers}, {headers}, {open},
	}, func(s *scenario) {
		s.after(10*time.Second, `
			0s WATCHLIST
			0s begin
			0s item a@5
			0s abort
			0s LIST
			0s begin
			0s item a@5
			0s commit 10
			0s WATCH rv=10
			0s failed 2, wait 1.6s
			1.6s WATCH rv=10
			1.6s failed 3, wait 3.2s
			4.8s WATCH rv=10
			4.8s failed 4, wait 6.4s
		`)
	})
}

// A proxy or aggregated API may never send the bookmark that ends the initial events. The subtests cover an idle
// resource and a busy one.
func TestWatchListWithoutBookmarkFallsBackToPaging(t *testing.T) {
	t.Run("silence", func(t *testing.T) {
		runScenario(t, Config{}, []response{
			{event("ADDED", pod("a", "5")), open},
			{list("10", "", pod("a", "5"))},
		}, func(s *scenario) {
			s.after(11*time.Second, `
				0s WATCHLIST
				0s begin
				0s item a@5
				10s abort
				10s LIST
				10s begin
				10s item a@5
				10s commit 10
				10s WATCH rv=10
			`)
		})
	})
	t.Run("deadline", func(t *testing.T) {
		busy := response{}
		for range 60 {
			busy = append(busy, event("MODIFIED", pod("a", "6")), pause(7*time.Second))
		}
		runScenario(t, Config{}, []response{busy, {list("10", "", pod("a", "6"))}}, func(s *scenario) {
			s.pass(118 * time.Second)
			s.after(3*time.Second, `
				1m59s item a@6
				2m0s abort
				2m0s LIST
				2m0s begin
				2m0s item a@6
				2m0s commit 10
				2m0s WATCH rv=10
			`)
		})
	})
}

// Guarantee 7: a 410 causes a relist, and an outage does not.
// Here the 410 arrives as an ERROR event on an open watch.
func TestWatchEventWith410CausesImmediateRelist(t *testing.T) {
	runScenario(t, Config{}, []response{
		healthyMinute(event("ERROR", expiredStatus)),
		{event("ADDED", pod("b", "17")), endOfInitial("20"), event("ADDED", pod("c", "21")), open},
	}, func(s *scenario) {
		s.after(time.Minute, firstMinute+`
			1m0s WATCHLIST rv=15
			1m0s begin
			1m0s item b@17
			1m0s commit 20
			1m0s relisted: expired
			1m0s add c@21
		`)
	})
}

// Guarantee 7: a 410 causes a relist, and an outage does not.
// Here the 410 is the HTTP response to the watch request.
func TestHTTP410ResponseCausesImmediateRelist(t *testing.T) {
	runScenario(t, Config{}, []response{
		healthyMinute(),
		{fail(410, expiredStatus)},
		synced("20", open),
	}, func(s *scenario) {
		s.after(time.Minute, firstMinute+`
			1m0s WATCH rv=15
			1m0s WATCHLIST rv=15
			1m0s begin
			1m0s commit 20
			1m0s relisted: expired
		`)
	})
}

// An unpaginated list has no continue token, so it cannot expire again.
func TestExpiredContinueTokenRelistsUnpaged(t *testing.T) {
	runScenario(t, Config{PagedListOnly: true}, []response{
		{list("10", "c1", pod("a", "3"))},
		{fail(410, status(410, "Expired", "The provided continue parameter is too old", ""))},
		{list("30", "", pod("b", "25"))},
		{quiet(1, "31"), event("ERROR", expiredStatus)},
		{list("40", "", pod("b", "25"))},
	}, func(s *scenario) {
		s.after(time.Minute, `
			0s LIST
			0s begin
			0s item a@3
			0s LIST continue=c1
			0s abort
			0s LIST whole
			0s begin
			0s item b@25
			0s commit 30
			0s WATCH rv=30
			1m0s bookmark 31
			1m0s LIST rv=31
			1m0s begin
			1m0s item b@25
			1m0s commit 40
			1m0s relisted: expired
			1m0s WATCH rv=40
		`)
	})
}

// If a paginated list is slow, etcd may compact the list's resourceVersion before the watch starts. The watch then fails with 410.
func TestHTTP410RightAfterPaginatedListCausesUnpaginatedRelist(t *testing.T) {
	gone := response{fail(410, expiredStatus)}
	runScenario(t, Config{PagedListOnly: true}, []response{
		{list("10", "")}, gone,
		{list("20", "")}, gone,
		{list("30", "")}, gone,
		{list("40", "")}, {open},
	}, func(s *scenario) {
		s.after(time.Minute, `
			0s LIST
			0s begin
			0s commit 10
			0s WATCH rv=10
			0s failed 1, wait 800ms
			800ms LIST whole
			800ms begin
			800ms commit 20
			800ms relisted: expired
			800ms WATCH rv=20
			800ms failed 2, wait 1.6s
			2.4s LIST whole
			2.4s begin
			2.4s commit 30
			2.4s relisted: expired
			2.4s WATCH rv=30
			2.4s failed 3, wait 3.2s
			5.6s LIST whole
			5.6s begin
			5.6s commit 40
			5.6s relisted: expired
			5.6s WATCH rv=40
		`)
	})
}

// Guarantee 3: a list never returns older state than was already observed.
// If the server cannot serve the last observed resourceVersion, the reflector lists again with no resourceVersion, which returns the latest state.
func TestRelistUsesConsistentReadIfLastResourceVersionIsUnavailable(t *testing.T) {
	for name, refusal := range map[string]act{
		"expired":               fail(410, expiredStatus),
		"too large, as a cause": fail(504, tooLargeNow),
		"too large, as a cause's message (1.17)": fail(504,
			status(504, "Timeout", "Timeout: Too large", `{"causes":[{"message":"Too large resource version"}]}`)),
		"too large, as a message (1.16)": fail(504,
			status(504, "Timeout", "Timeout: Too large resource version: 15, current: 7", `{"retryAfterSeconds":1}`)),
	} {
		t.Run(name, func(t *testing.T) {
			runScenario(t, Config{}, []response{healthyMinute(event("ERROR", expiredStatus)), {refusal}, synced("7", open)}, func(s *scenario) {
				s.after(time.Minute, firstMinute+`
					1m0s WATCHLIST rv=15
					1m0s WATCHLIST
					1m0s begin
					1m0s commit 7
					1m0s relisted: expired
				`)
			})
		})
	}
	t.Run("too large, as an event", func(t *testing.T) {
		runScenario(t, Config{}, []response{
			healthyMinute(event("ERROR", expiredStatus)),
			{event("ERROR", tooLargeNow)},
			synced("7", open),
		}, func(s *scenario) {
			s.pass(59 * time.Second)
			s.after(time.Second, `
				1m0s bookmark 15
				1m0s WATCHLIST rv=15
				1m0s begin
				1m0s abort
				1m0s WATCHLIST
				1m0s begin
				1m0s commit 7
				1m0s relisted: expired
			`)
		})
	})
}

// Guarantee 6: the reflector never retries in a hot loop.
// Guarantee 7: a 410 causes a relist, and an outage does not.
// During an outage the backoff grows to its limit. Afterwards the watch resumes from its last resourceVersion, and
// a healthy watch resets the backoff.
func TestReflectorBacksOffDuringOutageThenResumesWatchWithoutRelist(t *testing.T) {
	runScenario(t, Config{}, []response{
		healthyMinute(reset),
		{event("ADDED", pod("a", "16")), quiet(1, "17"), reset},
	}, func(s *scenario) {
		time.Sleep(59 * time.Second)
		s.network.SetDown(true)
		s.after(time.Minute, firstMinute+`
			1m0s connection refused
			1m0s failed 1, wait 800ms
			1m0.8s connection refused
			1m0.8s failed 2, wait 1.6s
			1m2.4s connection refused
			1m2.4s failed 3, wait 3.2s
			1m5.6s connection refused
			1m5.6s failed 4, wait 6.4s
			1m12s connection refused
			1m12s failed 5, wait 12.8s
			1m24.8s connection refused
			1m24.8s failed 6, wait 15s
			1m39.8s connection refused
			1m39.8s failed 7, wait 15s
			1m54.8s connection refused
			1m54.8s failed 8, wait 15s
		`)
		if err := s.r.LastError(); err == nil {
			s.t.Error("during the outage there is no LastError")
		}
		s.network.SetDown(false)
		time.Sleep(30 * time.Second)
		s.wantLastError("")
		s.network.SetDown(true)
		s.after(42*time.Second, `
			2m9.8s WATCH rv=15
			2m9.8s add a@16
			3m9.8s bookmark 17
			3m9.8s connection refused
			3m9.8s failed 1, wait 800ms
			3m10.6s connection refused
			3m10.6s failed 2, wait 1.6s
		`)
	})
}

// Guarantee 6: the reflector never retries in a hot loop.
// client-go resets its backoff every two minutes, even during an outage. This reflector stays at the maximum
// delay.
func TestBackoffDoesNotResetDuringOutage(t *testing.T) {
	var waits []time.Duration
	cfg := Config{Trace: Trace{Failed: func(f Failure) { waits = append(waits, f.Wait) }}}
	runScenario(t, cfg, []response{healthyMinute(reset), {open}}, func(s *scenario) {
		s.pass(59 * time.Second)
		s.network.SetDown(true)
		s.pass(30 * time.Minute)
		s.network.SetDown(false)
		s.pass(time.Minute)
		if len(waits) < 100 {
			s.t.Fatalf("%d attempts in half an hour, want at least 100", len(waits))
		}
		for i, wait := range waits[5:] {
			if wait != 15*time.Second {
				s.t.Fatalf("pause %d is %v, want the maximum of 15s", i+6, wait)
			}
		}
	})
}

// Guarantee 6: the reflector never retries in a hot loop.
// The server can request a retry delay in the Retry-After header, in a Status response or in an ERROR event.
func TestRetryAfterIsHonored(t *testing.T) {
	busy := func(w http.ResponseWriter, r *http.Request) {
		w.Header().Set("Retry-After", "7")
		http.Error(w, "Too many requests, please try again later.", http.StatusTooManyRequests)
	}
	runScenario(t, Config{}, []response{
		{busy},
		healthyMinute(event("ERROR", status(429, "TooManyRequests", "storage is (re)initializing", `{"retryAfterSeconds":20}`))),
		{busy},
		{fail(429, status(429, "TooManyRequests", "no", `{"retryAfterSeconds":3600}`))},
		{open},
	}, func(s *scenario) {
		s.after(7*time.Minute, `
			0s WATCHLIST
			0s failed 1, wait 7s
			7s WATCHLIST
			7s begin
			7s commit 9
			1m7s bookmark 15
			1m7s failed 1, wait 20s
			1m27s WATCH rv=15
			1m27s failed 2, wait 7s
			1m34s WATCH rv=15
			1m34s failed 3, wait 5m0s
			6m34s WATCH rv=15
		`)
	})
}

// A server error alone does not cause a relist. If the watch keeps failing at the same resourceVersion, a relist
// may get past the bad event.
func TestRepeatedWatchErrorsCauseRelist(t *testing.T) {
	trouble := response{event("ERROR", status(500, "InternalError", "etcdserver: leader changed", "")), open}
	runScenario(t, Config{}, []response{
		healthyMinute(event("ERROR", status(500, "InternalError", "unable to decode", ""))),
		trouble, trouble, {fail(503, "upstream connect error")}, trouble, trouble,
		synced("20", open),
	}, func(s *scenario) {
		s.after(2*time.Minute, firstMinute+`
			1m0s failed 1, wait 800ms
			1m0.8s WATCH rv=15
			1m0.8s failed 2, wait 1.6s
			1m2.4s WATCH rv=15
			1m2.4s failed 3, wait 3.2s
			1m5.6s WATCH rv=15
			1m5.6s failed 4, wait 6.4s
			1m12s WATCH rv=15
			1m12s failed 5, wait 12.8s
			1m24.8s WATCH rv=15
			1m24.8s failed 6, wait 15s
			1m39.8s WATCHLIST rv=15
			1m39.8s begin
			1m39.8s commit 20
			1m39.8s relisted: stuck
		`)
	})
}

// An oversized event ends the watch, and the server resends it on every retry. Only a relist can get past it.
func TestOversizedFrameCausesRelist(t *testing.T) {
	huge := response{func(w http.ResponseWriter, r *http.Request) {
		send(`{"type":"ADDED","object":{"metadata":{"name":"`)(w, r)
		for block := strings.Repeat("x", 1<<20); r.Context().Err() == nil; {
			send(block)(w, r)
		}
	}}
	runScenario(t, Config{PagedListOnly: true}, []response{
		{list("10", "")}, huge, huge, huge, huge, huge,
		{list("20", "")},
	}, func(s *scenario) {
		s.after(time.Minute, `
			0s LIST
			0s begin
			0s commit 10
			0s WATCH rv=10
			0s failed 1, wait 800ms
			800ms WATCH rv=10
			800ms failed 2, wait 1.6s
			2.4s WATCH rv=10
			2.4s failed 3, wait 3.2s
			5.6s WATCH rv=10
			5.6s failed 4, wait 6.4s
			12s WATCH rv=10
			12s failed 5, wait 12.8s
			24.8s LIST rv=10
			24.8s begin
			24.8s commit 20
			24.8s relisted: stuck
			24.8s WATCH rv=20
		`)
	})
}

func TestWatchListErrorFallsBackToPaging(t *testing.T) {
	runScenario(t, Config{}, []response{
		{event("ADDED", pod("a", "5")), event("ERROR", status(500, "InternalError", "", "")), open},
		{list("10", "", pod("a", "5"))},
	}, func(s *scenario) {
		s.after(time.Second, `
			0s WATCHLIST
			0s begin
			0s item a@5
			0s abort
			0s failed 1, wait 800ms
			800ms LIST
			800ms begin
			800ms item a@5
			800ms commit 10
			800ms WATCH rv=10
		`)
	})
}

// The script simulates a CRD that is missing at first, then installed, removed and reinstalled.
func TestMissingResourceIsRetriedUntilInstalled(t *testing.T) {
	notHere := func(w http.ResponseWriter, r *http.Request) { http.NotFound(w, r) }
	runScenario(t, Config{}, []response{
		{notHere}, {notHere},
		healthyMinute(),
		{notHere}, {notHere},
		{event("ADDED", pod("a", "30")), endOfInitial("31"), open},
	}, func(s *scenario) {
		s.after(time.Second, `
			0s WATCHLIST
			0s suspended
			0s failed 1, wait 800ms
			800ms WATCHLIST
			800ms suspended
			800ms failed 2, wait 1.6s
		`)
		s.wantState(Suspended)
		if err := s.r.LastError(); classify(err) != endNotFound {
			s.t.Errorf("LastError is %v, want a 404", err)
		}
		s.after(2*time.Minute, `
			2.4s WATCHLIST
			2.4s begin
			2.4s commit 9
			1m2.4s bookmark 15
			1m2.4s WATCH rv=15
			1m2.4s suspended
			1m2.4s failed 1, wait 800ms
			1m3.2s WATCHLIST
			1m3.2s suspended
			1m3.2s failed 2, wait 1.6s
			1m4.8s WATCHLIST
			1m4.8s begin
			1m4.8s item a@30
			1m4.8s commit 31
			1m4.8s relisted: missing
		`)
	})
}

// LastError reports a missing RBAC permission, and clears once the permission is granted.
func TestForbiddenIsReportedByLastError(t *testing.T) {
	const text = `pods is forbidden: User "millrace" cannot list resource "pods"`
	no := response{fail(403, status(403, "Forbidden", text, ""))}
	runScenario(t, Config{}, []response{no, no, synced("9", open)}, func(s *scenario) {
		s.after(time.Second, `
			0s WATCHLIST
			0s failed 1, wait 800ms
			800ms WATCHLIST
			800ms failed 2, wait 1.6s
		`)
		s.wantLastError("watch-list pods: " + text)
		s.after(10*time.Second, `
			2.4s WATCHLIST
			2.4s begin
			2.4s commit 9
		`)
		s.wantLastError("")
	})
}

// Guarantee 8: the reflector reconnects if a connection stops delivering data.
// A healthy idle watch still gets a bookmark every minute, so a longer silence suggests a dead connection.
func TestIdleWatchTimesOut(t *testing.T) {
	runScenario(t, Config{}, []response{
		healthyMinute(open),
		{event("ADDED", pod("a", "16")), open},
		{hang},
		{open},
		synced("7", open),
	}, func(s *scenario) {
		s.after(4*time.Minute+time.Second, firstMinute+`
			2m30s WATCH rv=15
			2m30s add a@16
			4m0s WATCH rv=16
		`)
		// The server sent bookmarks earlier, but sends none on the new watch. The server's resourceVersion may have gone
		// backward, as after an etcd restore, so the reflector relists.
		s.after(4*time.Minute, `
			5m30s failed 1, wait 800ms
			5m30.8s WATCH rv=16
			7m0.8s WATCHLIST rv=16
			7m0.8s begin
			7m0.8s commit 7
			7m0.8s relisted: silent
		`)
	})
}

// Guarantee 4: lists are not buffered.
// The first item reaches the sink although the response stalls afterwards.
func TestStalledListTimesOut(t *testing.T) {
	var reasons []error
	trace := Trace{Failed: func(f Failure) { reasons = append(reasons, f.Err) }}
	runScenario(t, Config{PagedListOnly: true, Trace: trace}, []response{
		{send(`{"kind":"PodList","apiVersion":"v1","metadata":{"resourceVersion":"10"},"items":[` + pod("a", "3")), open},
		{list("11", "", pod("a", "3"))},
	}, func(s *scenario) {
		s.after(2*time.Minute, `
			0s LIST
			0s begin
			0s item a@3
			1m30s abort
			1m30s failed 1, wait 800ms
			1m30.8s LIST
			1m30.8s begin
			1m30.8s item a@3
			1m30.8s commit 11
			1m30.8s WATCH rv=11
		`)
		if len(reasons) != 1 || !errors.Is(reasons[0], errIdleTimeout) {
			s.t.Errorf("the failures are %v, want one idle timeout", reasons)
		}
	})
}

// After an etcd restore, resourceVersions go backward, and resuming the watch would miss changes.
func TestResourceVersionGoingBackwardCausesRelist(t *testing.T) {
	runScenario(t, Config{}, []response{
		synced("99", quiet(1, "100"), event("MODIFIED", pod("a", "50"))),
		synced("51", event("MODIFIED", pod("a", "52")), open),
	}, func(s *scenario) {
		s.after(time.Minute, `
			0s WATCHLIST
			0s begin
			0s commit 99
			1m0s bookmark 100
			1m0s WATCHLIST
			1m0s begin
			1m0s commit 51
			1m0s relisted: rewound
			1m0s update a@52
		`)
	})
}

func TestTruncatedFrameIsNotDelivered(t *testing.T) {
	for name, cut := range map[string]act{"reset": reset, "closed": func(http.ResponseWriter, *http.Request) {}} {
		t.Run(name, func(t *testing.T) {
			runScenario(t, Config{}, []response{
				healthyMinute(event("ADDED", pod("a", "16")), send(`{"type":"ADDED","object":{"kind":"Pod","metadata":{"name":"b"`), cut),
				{event("ADDED", pod("b", "17")), open},
			}, func(s *scenario) {
				s.after(time.Minute, firstMinute+`
					1m0s add a@16
					1m0s WATCH rv=16
					1m0s add b@17
				`)
			})
		})
	}
}

// Guarantee 2: a truncated or partly unparsable list does not delete cached objects.
func TestTruncatedListIsAborted(t *testing.T) {
	runScenario(t, Config{PagedListOnly: true}, []response{
		{list("10", "c1", pod("a", "3"))},
		{send(`{"kind":"PodList","apiVersion":"v1","metadata":{"resourceVersion":"10"},"items":[` + pod("b", "4") + `,{"meta`), reset},
		{list("12", "", pod("a", "3"), pod("b", "4"))},
	}, func(s *scenario) {
		s.after(time.Second, `
			0s LIST
			0s begin
			0s item a@3
			0s LIST continue=c1
			0s item b@4
			0s abort
			0s failed 1, wait 800ms
			800ms LIST
			800ms begin
			800ms item a@3
			800ms item b@4
			800ms commit 12
			800ms WATCH rv=12
		`)
	})
}

// Guarantee 6: the reflector never retries in a hot loop.
// Watches that close immediately are retried with growing delays. A watch that delivers a new event resets the
// delay to the minimum.
func TestWatchesThatCloseImmediatelyAreRetriedWithBackoff(t *testing.T) {
	runScenario(t, Config{}, []response{
		synced("9"), {headers}, {headers},
		{event("ADDED", pod("a", "10"))},
		{event("MODIFIED", pod("a", "11"))},
		{event("MODIFIED", pod("a", "11"))}, // a repeated event does not count as progress
		{open},
	}, func(s *scenario) {
		s.after(20*time.Second, `
			0s WATCHLIST
			0s begin
			0s commit 9
			0s failed 1, wait 800ms
			800ms WATCH rv=9
			800ms failed 2, wait 1.6s
			2.4s WATCH rv=9
			2.4s failed 3, wait 3.2s
			5.6s WATCH rv=9
			5.6s add a@10
			5.6s failed 1, wait 800ms
			6.4s WATCH rv=10
			6.4s update a@11
			6.4s failed 1, wait 800ms
			7.2s WATCH rv=11
			7.2s update a@11
			7.2s failed 2, wait 1.6s
			8.8s WATCH rv=11
		`)
	})
}

func TestResyncStartsAfterInitialList(t *testing.T) {
	runScenario(t, Config{ResyncPeriod: time.Hour, SilenceTimeout: 10 * time.Hour}, []response{
		{hang},
	}, func(s *scenario) {
		s.after(90*time.Minute, `0s WATCHLIST`)
	})
	runScenario(t, Config{ResyncPeriod: time.Hour, SilenceTimeout: 10 * time.Hour}, []response{
		synced("9", open),
	}, func(s *scenario) {
		s.after(150*time.Minute, `
			0s WATCHLIST
			0s begin
			0s commit 9
			1h0m0s resync
			2h0m0s resync
		`)
	})
	runScenario(t, Config{SilenceTimeout: 1000 * time.Hour}, []response{synced("9", open)}, func(s *scenario) {
		s.after(100*time.Hour, `
			0s WATCHLIST
			0s begin
			0s commit 9
		`)
	})
}

// The context is cancelled just after a streaming list completes, before the reflector starts to read watch events from the same response.
func TestReflectorStopsIfCancelledBetweenListAndWatch(t *testing.T) {
	runScenario(t, Config{}, []response{{pause(time.Second), endOfInitial("9"), open}}, func(s *scenario) {
		s.mu.Lock()
		s.commit = s.stop
		s.mu.Unlock()
		s.after(time.Second, `
			0s WATCHLIST
			1s begin
			1s commit 9
		`)
		s.wantState(Stopped)
	})
}

// slow is a Sink whose Resync takes one second.
type slow struct {
	mapSink

	replayed bool
}

func (s *slow) Resync() {
	time.Sleep(time.Second)
	s.replayed = true
}

// The reflector must not call the sink after Run returns.
func TestShutdownWaitsForResyncInProgress(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := serve(t, []response{synced("9", open)})
		sink := &slow{}
		r := New(s.client(), "pods", sink, Config{ResyncPeriod: time.Minute})
		ctx, cancel := context.WithCancel(quietContext(t))
		done := make(chan error)
		go func() { done <- r.Run(ctx) }()
		time.Sleep(time.Minute + time.Millisecond)
		cancel()
		if err := <-done; err != nil || !sink.replayed {
			t.Errorf("Run returned %v, and Resync had returned: %t; want nil and true", err, sink.replayed)
		}
	})
}

// lagging simulates an API server replica with a stale watch cache. Only a consistent read, which sets no
// resourceVersion, returns the latest state.
func lagging(w http.ResponseWriter, r *http.Request) {
	q := r.URL.Query()
	rv, objects := "90", []string{pod("a", "85"), pod("new", "90")}
	if q.Has("resourceVersion") {
		rv, objects = "50", []string{pod("a", "40"), pod("deleted-since", "45")}
	}
	if !q.Has("sendInitialEvents") {
		list(rv, "", objects...)(w, r)
		return
	}
	for _, o := range objects {
		event("ADDED", o)(w, r)
	}
	endOfInitial(rv)(w, r)
	open(w, r)
}

// Guarantee 3: a list never returns older state than was already observed.
// After a restart, the cache must not contain objects that the previous process already saw deleted.
func TestInitialListUsesConsistentRead(t *testing.T) {
	runScenario(t, Config{}, []response{{lagging}}, func(s *scenario) {
		s.after(0, `
			0s WATCHLIST
			0s begin
			0s item a@85
			0s item new@90
			0s commit 90
		`)
	})
	runScenario(t, Config{PagedListOnly: true}, []response{{fail(500, "no")}, {lagging}}, func(s *scenario) {
		s.after(time.Second, `
			0s LIST
			0s failed 1, wait 800ms
			800ms LIST
			800ms begin
			800ms item a@85
			800ms item new@90
			800ms commit 90
			800ms WATCH rv=90
		`)
	})
}

// Guarantee 7: a 410 causes a relist, and an outage does not.
// The reflector tries once to resume the watch, gets a 410, and relists once.
func TestCompactionDuringOutageCausesOneRelist(t *testing.T) {
	runScenario(t, Config{}, []response{
		healthyMinute(reset),
		{event("ERROR", expiredStatus)},
		{event("ADDED", pod("a", "800")), endOfInitial("900"), open},
	}, func(s *scenario) {
		s.pass(59 * time.Second)
		s.network.SetDown(true)
		s.pass(10 * time.Minute)
		s.network.SetDown(false)
		s.after(time.Minute, `
			11m9.8s WATCH rv=15
			11m9.8s WATCHLIST rv=15
			11m9.8s begin
			11m9.8s item a@800
			11m9.8s commit 900
			11m9.8s relisted: expired
		`)
	})
}
