package reflector

import "time"

// State is what a Reflector is doing right now.
type State uint8

const (
	// Stopped: Run has not been called yet, or has returned.
	Stopped State = iota
	// WatchListing: one watch request streams the present objects first; the
	// bookmark that ends them has not come yet (KEP-3157).
	WatchListing
	// Listing: the present objects are read page by page.
	Listing
	// Watching: the sink has everything up to a resourceVersion, and changes
	// are passed on as they come.
	Watching
	// BackingOff: the last exchange failed; nothing is asked until a delay is
	// over.
	BackingOff
	// Suspended: the server says that the resource does not exist (its CRD was
	// removed, or is not there yet). It is looked for again at the pace of the
	// backoff.
	Suspended
	// Probing: the server is asked for one object, to see whether it selects by
	// shard. Only with Config.ShardSelector, and once.
	Probing
)

// String gives the state's name as logs, traces and debug pages show it.
func (s State) String() string {
	switch s {
	case WatchListing:
		return "watch-listing"
	case Listing:
		return "listing"
	case Watching:
		return "watching"
	case BackingOff:
		return "backing-off"
	case Suspended:
		return "suspended"
	case Probing:
		return "probing"
	default:
		return "stopped"
	}
}

// RelistCause says why a list was made.
type RelistCause string

const (
	// CauseStart: the first list of a Run.
	CauseStart RelistCause = "start"
	// CauseExpired: the server has forgotten the resourceVersion that a watch
	// was to go on from (410).
	CauseExpired RelistCause = "expired"
	// CauseRewound: the server's resourceVersions went back, or ours is ahead
	// of it, as after the restore of a backup.
	CauseRewound RelistCause = "rewound"
	// CauseSilent: a watch was accepted and said nothing until it was cut,
	// though this server is known to send bookmarks; or several did.
	CauseSilent RelistCause = "silent"
	// CauseGap: an object could not be read, or the sink refused it, and only a
	// list can bring it: it has no key, or quarantine has no room or no success.
	CauseGap RelistCause = "gap"
	// CauseStuck: watches from one resourceVersion failed again and again.
	CauseStuck RelistCause = "stuck"
	// CauseMissing: the resource was gone for a while.
	CauseMissing RelistCause = "missing"
	// CauseRejected: the server refused the watch request itself.
	CauseRejected RelistCause = "rejected"
)

// position is all that is remembered between two exchanges with the server.
// It is a value: an exchange is told a position and reports an outcome, and
// the after… functions, which do no I/O and read no clock, make the next
// position of the two.
type position struct {
	state State
	// resume is where a pause leads; meaningful in BackingOff and Suspended.
	resume State

	// rv is the resourceVersion up to which the sink has been told everything;
	// empty before the first list.
	rv string
	// floor is the oldest state that the next list may show; empty asks for
	// the newest there is, which the server confirms with its quorum.
	floor string
	// whole asks for the next list in one piece: a continuation expired.
	whole bool
	// cause is why the next list is made.
	cause RelistCause

	// pagesOnly: watch-lists are never tried; pagesUntil is until when they
	// are not, because one has failed.
	pagesOnly  bool
	pagesUntil time.Time
	// probe: whether this server selects by shard is still to be found out;
	// sharded is what was found.
	probe, sharded bool
	// spellings is how many ways of asking for a format are left, should the
	// server accept none of this one (406).
	spellings int
	// suspect: the last request ended in silence, so its connection may be dead.
	suspect bool
	// bookmarked: this server has been seen to send bookmarks.
	bookmarked bool
	// gap: the sink lacks something that only a list can bring; gaps counts lists
	// that were made for that, since a watch was last without.
	gap  bool
	gaps int
	// fresh: no watch since the last list has been well.
	fresh bool

	// failures counts failed exchanges since the last sign of health; it
	// decides the next delay.
	failures int
	// stuck counts watches from this rv that opened and failed, mute those that
	// opened and said nothing.
	stuck, mute int
	// retryAfter is what the server asked us to wait.
	retryAfter time.Duration
	// outage: the pause is one because the server did not answer; woken is when
	// such a pause was last cut short.
	outage bool
	woken  time.Time
	// err is what is wrong, nil when nothing is; failedIn is where it happened.
	err      error
	failedIn State

	// stream is an open watch that a watch-list leaves to watching. Whoever
	// takes it out closes it.
	stream *stream
}

// outcome is what one exchange came to.
type outcome struct {
	end ending
	err error
	// retryAfter is what the server asked for, zero if nothing.
	retryAfter time.Duration
	// now is when the exchange ended.
	now time.Time

	// rv is the resourceVersion reached.
	rv string
	// opened: the server accepted the request and began to answer.
	opened bool
	// heard: at least one event came, bookmarks included.
	heard bool
	// progress: an event moved the resourceVersion on.
	progress bool
	// healthy: the stream lasted long enough to be called well.
	healthy bool
	// bookmarked: a bookmark came.
	bookmarked bool
	// sharded: the answer was one shard's.
	sharded bool
	// gap: the sink lacks something that only a list can bring: what could not be
	// read had no key, or quarantine has no room or no success.
	gap bool
	// pages counts complete pages of a list.
	pages int
	// woken is when a pause was cut short; zero if it was not.
	woken time.Time
	// stream is left open for watching; only with end == complete.
	stream *stream
}
