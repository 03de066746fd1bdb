package reflector

import "time"

// State is a state of the Reflector's state machine.
type State uint8

const (
	// Stopped means that Run has not started or has returned.
	Stopped State = iota
	// WatchListing means that a watch is streaming the existing objects (KEP-3157).
	WatchListing
	// Listing means that a paged list is in progress.
	Listing
	// Watching means that the list is complete and changes are delivered as they arrive.
	Watching
	// BackingOff means that the last request failed and the reflector is waiting to retry.
	BackingOff
	// Suspended is a backoff after a 404: the resource's CRD is not installed.
	Suspended
	// Probing means that the reflector is checking whether the server supports
	// Config.ShardSelector.
	Probing
)

// String returns the name used in logs, traces and debug pages.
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

// RelistCause is the reason for a list.
type RelistCause string

const (
	// CauseStart is the initial list of a Run.
	CauseStart RelistCause = "start"
	// CauseExpired means that the watch's resourceVersion is too old (410 Gone).
	CauseExpired RelistCause = "expired"
	// CauseRewound means that the server's resourceVersions went backward, as after a restore.
	CauseRewound RelistCause = "rewound"
	// CauseSilent means that the server accepted a watch but sent nothing, not even a bookmark.
	CauseSilent RelistCause = "silent"
	// CauseGap means that an object was skipped and could not be refetched by key.
	CauseGap RelistCause = "gap"
	// CauseStuck means that watches from one resourceVersion failed repeatedly.
	CauseStuck RelistCause = "stuck"
	// CauseMissing means that the resource did not exist for a while (404).
	CauseMissing RelistCause = "missing"
	// CauseRejected means that the server rejected the watch request as invalid.
	CauseRejected RelistCause = "rejected"
)

// machine is the state that the reflector carries from one request to the next. It is a value: the
// after methods compute the next machine from an outcome, without I/O or a clock.
type machine struct {
	state State
	// resumeState is the state to enter after BackingOff or Suspended.
	resumeState State

	// rv is the resourceVersion that the sink is up to date with. It is empty before the first
	// list.
	rv string
	// minListRV is the oldest version that the next list may return. Empty requests a consistent
	// read.
	minListRV string
	// unpaged disables paging for the next list, because a paged list was too slow.
	unpaged     bool
	relistCause RelistCause

	// pagedOnly disables streaming lists permanently, and pagedUntil disables them temporarily.
	pagedOnly  bool
	pagedUntil time.Time
	// needsProbe is true until shard support has been probed, and sharded is the result.
	needsProbe, sharded bool
	// acceptFallbacks is the number of Accept headers left to try after a 406.
	acceptFallbacks int
	// connSuspect means that the last request timed out, so its connection may be dead.
	connSuspect bool
	sawBookmark bool
	// needsRelist means that the sink lacks an object that only a list can recover. gapRelists
	// counts the consecutive relists for that reason.
	needsRelist bool
	gapRelists  int
	// justListed means that no watch has been healthy since the last list.
	justListed bool

	// failures counts consecutive failed requests, and determines the backoff.
	failures int
	// failedWatches and silentWatches count accepted watches that failed or delivered nothing.
	failedWatches, silentWatches int
	retryAfter                   time.Duration
	// inOutage means that the server was unavailable and sent no Retry-After. lastWoken is when the
	// Pulse last ended a backoff early.
	inOutage  bool
	lastWoken time.Time
	// err is the current error, if any, and failedIn is the state in which it occurred.
	err      error
	failedIn State

	// stream is the open response of a completed streaming list. The watch continues and closes it.
	stream *stream
}

// outcome is the result of one request or backoff.
type outcome struct {
	reason     endReason
	err        error
	retryAfter time.Duration
	endedAt    time.Time

	// rv is the last resourceVersion that the request delivered.
	rv string
	// accepted means that the server returned a success status.
	accepted bool
	// sawEvent means that at least one event or bookmark arrived.
	sawEvent bool
	// progressed means that an object event advanced the resourceVersion.
	progressed bool
	// healthy means that the watch lasted at least Config.HealthyAfter.
	healthy     bool
	sawBookmark bool
	sharded     bool
	// needsRelist means that an object was skipped and cannot be refetched by key.
	needsRelist bool
	// pages counts the pages that a failed list completed.
	pages int
	// wokenAt is set if the Pulse ended a backoff early.
	wokenAt time.Time
	// stream is the response that a completed streaming list leaves open.
	stream *stream
}
