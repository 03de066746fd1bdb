package reflector

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"millrace/wire"
)

// The test's table lists the reflector's next state for each way that a request can end. The state diagram in doc.go is a summary of this table.
func TestEachRequestOutcomeLeadsToExpectedNextState(t *testing.T) {
	noon := time.Unix(0, 0)
	for _, c := range []struct {
		in   State
		end  endReason
		how  string // describes the starting conditions of this test case
		want string
	}{
		{Probing, endComplete, "", "watch-listing"},
		{Probing, endComplete, "pages", "listing"},
		{Probing, endStopped, "", "probing"},
		{Probing, endRejected, "", "watch-listing"},
		{Probing, endNotAcceptable, "", "watch-listing"},
		{Probing, endUnreachable, "", "backing-off, then probing"},
		{Probing, endIdleTimeout, "", "backing-off, then probing"},
		{Probing, endUnavailable, "", "backing-off, then probing"},
		{Probing, endForbidden, "", "backing-off, then probing"},
		{Probing, endNotFound, "", "suspended, then probing"},

		{WatchListing, endComplete, "", "watching"},
		{WatchListing, endStopped, "", "watch-listing"},
		{WatchListing, endClosed, "opened", "listing"},
		{WatchListing, endUnreachable, "", "backing-off, then watch-listing"},
		{WatchListing, endUnreachable, "opened", "backing-off, then listing"},
		{WatchListing, endIdleTimeout, "", "listing"},
		{WatchListing, endIdleTimeout, "opened", "listing"},
		{WatchListing, endMalformed, "opened", "listing"},
		{WatchListing, endExpired, "", "backing-off, then watch-listing"},
		{WatchListing, endExpired, "floor", "watch-listing"},
		{WatchListing, endVersionTooLarge, "", "backing-off, then watch-listing"},
		{WatchListing, endVersionTooLarge, "floor", "watch-listing"},
		{WatchListing, endUnavailable, "", "backing-off, then watch-listing"},
		{WatchListing, endUnavailable, "opened", "backing-off, then listing"},
		{WatchListing, endForbidden, "", "backing-off, then watch-listing"},
		{WatchListing, endNotFound, "", "suspended, then watch-listing"},
		{WatchListing, endRejected, "", "listing"},
		{WatchListing, endNotAcceptable, "", "listing"},
		{WatchListing, endNotAcceptable, "formats", "watch-listing"},

		{Listing, endComplete, "", "watching"},
		{Listing, endStopped, "", "listing"},
		{Listing, endUnreachable, "", "backing-off, then watch-listing"},
		{Listing, endUnreachable, "pages", "backing-off, then listing"},
		{Listing, endIdleTimeout, "pages", "backing-off, then listing"},
		{Listing, endExpired, "pages", "backing-off, then listing"},
		{Listing, endExpired, "pages floor", "listing"},
		{Listing, endExpired, "pages second", "listing whole"},
		{Listing, endExpired, "pages second whole", "backing-off, then listing whole"},
		{Listing, endVersionTooLarge, "pages floor", "listing"},
		{Listing, endUnavailable, "pages", "backing-off, then listing"},
		{Listing, endForbidden, "pages", "backing-off, then listing"},
		{Listing, endNotFound, "pages", "suspended, then listing"},
		{Listing, endRejected, "pages", "backing-off, then listing"},
		{Listing, endNotAcceptable, "pages", "backing-off, then listing"},
		{Listing, endNotAcceptable, "pages formats", "listing"},

		{Watching, endStopped, "opened", "watching"},
		{Watching, endClosed, "opened healthy", "watching"},
		{Watching, endClosed, "opened", "backing-off, then watching"},
		{Watching, endClosed, "opened healthy gap", "watch-listing: gap"},
		{Watching, endClosed, "opened gap", "watch-listing: gap"},
		{Watching, endClosed, "opened gap fresh", "backing-off, then watch-listing: gap"},
		{Watching, endUnreachable, "", "backing-off, then watching"},
		{Watching, endUnreachable, "gap", "backing-off, then watching"},
		{Watching, endUnreachable, "opened healthy", "watching"},
		{Watching, endIdleTimeout, "opened healthy", "watching"},
		{Watching, endIdleTimeout, "opened healthy bookmarked heard", "watching"},
		{Watching, endIdleTimeout, "opened healthy bookmarked", "watch-listing: silent"},
		{Watching, endIdleTimeout, "opened healthy mute", "watch-listing: silent"},
		{Watching, endIdleTimeout, "opened healthy mute heard", "watching"},
		{Watching, endIdleTimeout, "bookmarked", "backing-off, then watching"},
		{Watching, endMalformed, "opened", "backing-off, then watching"},
		{Watching, endMalformed, "opened stuck", "watch-listing: stuck"},
		{Watching, endExpired, "", "watch-listing: expired"},
		{Watching, endExpired, "opened healthy", "watch-listing: expired"},
		{Watching, endExpired, "opened healthy pages", "listing: expired"},
		{Watching, endExpired, "opened fresh", "backing-off, then watch-listing: expired"},
		{Watching, endExpired, "fresh", "backing-off, then watch-listing whole: expired"},
		{Watching, endExpired, "failures", "watch-listing: expired"},
		{Watching, endExpired, "opened failures fresh", "backing-off, then watch-listing: expired"},
		{Watching, endVersionTooLarge, "", "watch-listing: rewound"},
		{Watching, endVersionTooLarge, "failures", "watch-listing: rewound"},
		{Watching, endRewound, "opened healthy", "watch-listing: rewound"},
		{Watching, endRewound, "opened fresh", "backing-off, then watch-listing: rewound"},
		{Watching, endUnavailable, "", "backing-off, then watching"},
		{Watching, endUnavailable, "stuck", "backing-off, then watching"},
		{Watching, endUnavailable, "opened stuck", "watch-listing: stuck"},
		{Watching, endForbidden, "", "backing-off, then watching"},
		{Watching, endNotFound, "", "suspended, then watch-listing: missing"},
		{Watching, endRejected, "", "watch-listing: rejected"},
		{Watching, endNotAcceptable, "", "watch-listing: rejected"},
		{Watching, endNotAcceptable, "formats", "watching"},
		{Watching, endNotAcceptable, "opened formats", "watch-listing: rejected"},
		{Watching, endRejected, "failures", "backing-off, then watch-listing: rejected"},
		{Watching, endRejected, "fresh", "backing-off, then watch-listing: rejected"},
	} {
		p, o := arrange(c.in, c.end, c.how, noon)
		if got := p.nextState(o); describePosition(got) != c.want {
			t.Errorf("%v, %d %q: got %q, want %q", c.in, c.end, c.how, describePosition(got), c.want)
		}
	}
}

// Guarantee 6: the reflector never retries in a hot loop.
// The test repeats every possible sequence of three request results. The reflector may send at most 12 requests between backoffs.
func TestNoSequenceOfRequestResultsMakesReflectorHotLoop(t *testing.T) {
	endings := []endReason{endComplete, endClosed, endUnreachable, endIdleTimeout, endMalformed, endExpired,
		endVersionTooLarge, endRewound, endUnavailable, endForbidden, endNotFound, endRejected, endNotAcceptable}
	for first := range endings {
		for second := range endings {
			for third := range endings {
				p := newLoopState(Config{ShardSelector: "some", Format: wire.Protobuf, DropManagedFields: true})
				script := []endReason{endings[first], endings[second], endings[third]}
				atOnce := 0
				for i := range 300 {
					if p.state == BackingOff || p.state == Suspended {
						atOnce = 0
						p = p.nextState(requestResult{reason: endComplete})
						continue
					}
					if atOnce++; atOnce > 12 {
						t.Fatalf("outcomes %v: %d requests without a backoff", script, atOnce)
					}
					o := requestResult{reason: script[i%3], rv: "10", endedAt: time.Unix(0, 0),
						gotHTTPSuccess: script[i%3] != endNotAcceptable, sawEvent: true, versionAdvanced: i%2 == 0}
					p = p.nextState(o)
				}
			}
		}
	}
}

func arrange(in State, end endReason, how string, now time.Time) (loopState, requestResult) {
	p := loopState{state: in, rv: "10", server: serverSupport{needsShardSupportCheck: in == Probing}}
	o := requestResult{reason: end, rv: "10", endedAt: now}
	for word := range strings.FieldsSeq(how) {
		switch word {
		case "opened":
			o.gotHTTPSuccess = true
		case "healthy":
			o.watchWasHealthy = true
		case "heard":
			o.sawEvent = true
		case "gap":
			o.needsRelist = true
		case "second":
			o.pagesRead = 1
		case "floor":
			p.nextList.notOlderThan = "9"
		case "whole":
			p.nextList.disablePaging = true
		case "pages":
			p.server.pagedListUntil = now.Add(time.Minute)
		case "fresh":
			p.justListed = true
		case "formats":
			p.server.acceptHeadersLeft = 2
		case "failures":
			p.backoff.failures = 1
		case "mute":
			p.health.silentWatches = maxSilentWatches - 1
		case "bookmarked":
			p.health.sawBookmark = true
		case "stuck":
			p.health.failedWatches = maxFailedWatches - 1
		default:
			panic(word)
		}
	}
	return p, o
}

func describePosition(p loopState) string {
	text := p.state.String()
	if p.state == BackingOff || p.state == Suspended {
		text += ", then " + p.backoff.resumeIn.String()
	}
	if p.nextList.disablePaging {
		text += " whole"
	}
	if p.nextList.cause != "" {
		text += ": " + string(p.nextList.cause)
	}
	return text
}

// Guarantee 3: a list never returns older state than was already observed.
// A relist asks for state that is no older than the last observed resourceVersion. It sets no minimum if the server's resourceVersions
// went backward, or if the resource type was removed.
func TestRelistUsesLastSeenResourceVersionAsTheMinimum(t *testing.T) {
	for end, want := range map[endReason]string{endExpired: "10", endRewound: "", endVersionTooLarge: "", endRejected: "10", endNotFound: ""} {
		p, o := arrange(Watching, end, "opened healthy", time.Unix(0, 0))
		if got := p.nextState(o).nextList.notOlderThan; got != want {
			t.Errorf("after end reason %d, notOlderThan = %q, want %q", end, got, want)
		}
	}
}

// If the server has never sent a bookmark, three consecutive watches without events cause a relist. Any event
// resets the count.
func TestConsecutiveSilentWatchesCauseRelist(t *testing.T) {
	mute := requestResult{reason: endIdleTimeout, rv: "10", gotHTTPSuccess: true, watchWasHealthy: true}
	word := mute
	word.sawEvent = true
	p := loopState{state: Watching, rv: "10"}
	for i, o := range []requestResult{mute, mute, word, mute, mute} {
		if p = p.afterWatch(o); p.state != Watching {
			t.Fatalf("after watch %d the state is %v", i, p.state)
		}
	}
	if p = p.afterWatch(mute); p.state != WatchListing || p.nextList.cause != CauseSilent {
		t.Errorf("after three mute watches: %s", describePosition(p))
	}
}

func TestOptionalBookmarksCauseARelistOnlyOnceTheyHaveStopped(t *testing.T) {
	mute := requestResult{reason: endIdleTimeout, rv: "10", gotHTTPSuccess: true, watchWasHealthy: true}
	bookmarked := mute
	bookmarked.sawEvent, bookmarked.sawBookmark = true, true
	p := newLoopState(Config{BookmarksOptional: true}).afterListCommit(requestResult{rv: "10", sawBookmark: true})
	for i, o := range []requestResult{mute, mute, mute, mute, bookmarked} {
		if p = p.afterWatch(o); p.state != Watching {
			t.Fatalf("after watch %d the state is %v", i, p.state)
		}
	}
	if p = p.afterWatch(mute); p.state != WatchListing || p.nextList.cause != CauseSilent {
		t.Errorf("after the bookmarks have stopped: %s", describePosition(p))
	}
}

// If a successful list reset the backoff, a server whose watches always fail would cause a relist loop.
func TestSuccessfulListDoesNotResetBackoff(t *testing.T) {
	p := loopState{
		state:    Listing,
		rv:       "9",
		nextList: listRequest{cause: CauseGap, notOlderThan: "9", disablePaging: true},
		backoff:  backoffState{failures: 3},
		health:   watchHealth{failedWatches: 2},
		skipped:  skippedObjects{needsRelist: true},
	}
	got := p.afterList(requestResult{reason: endComplete, rv: "10"})
	want := loopState{state: Watching, backoff: backoffState{failures: 3}, justListed: true, rv: "10"}
	allFields := cmp.AllowUnexported(loopState{}, listRequest{}, backoffState{}, serverSupport{}, watchHealth{}, skippedObjects{})
	if diff := cmp.Diff(want, got, allFields); diff != "" {
		t.Error(diff)
	}
}

// After a watch times out, its connection may be dead. The first request after the backoff must send "Connection: close"; later ones must not.
func TestOnlyFirstRequestAfterIdleTimeoutSetsConnectionClose(t *testing.T) {
	p := loopState{state: Watching, rv: "10"}.nextState(requestResult{reason: endIdleTimeout, rv: "10", gotHTTPSuccess: true})
	if p.state != BackingOff || !p.health.connMayBeDead {
		t.Fatalf("after the idle timeout: state %v, connMayBeDead %v", p.state, p.health.connMayBeDead)
	}
	if p = p.nextState(requestResult{reason: endComplete}); p.state != Watching || !p.health.connMayBeDead {
		t.Fatalf("after the backoff: state %v, connMayBeDead %v", p.state, p.health.connMayBeDead)
	}
	if p = p.nextState(requestResult{reason: endClosed, rv: "10", gotHTTPSuccess: true}); p.health.connMayBeDead {
		t.Error("connMayBeDead is still set after the next request")
	}
}
