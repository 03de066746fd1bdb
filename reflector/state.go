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
	// CauseRejected means that the server rejected the watch request as invalid, or that no watch is possible.
	CauseRejected RelistCause = "rejected"
)

// loopState is the state that Run's loop carries from one request to the next. It is passed by
// value. Methods such as afterList and afterWatch compute the next loopState, without I/O or a
// clock.
type loopState struct {
	state State
	// resumeState is the state to enter after BackingOff or Suspended.
	resumeState State

	// rv is the resourceVersion that the sink is up to date with. It is empty before the first
	// list.
	rv string
	// minListRV is the oldest resourceVersion that the next list may return. If it is empty, the
	// list is a consistent read of the latest state.
	minListRV string
	// disablePaging makes the next list a single request, because a paged list was too slow.
	disablePaging bool
	relistCause   RelistCause

	// pagedListOnly disables streaming lists permanently, and pagedListUntil disables them temporarily.
	pagedListOnly  bool
	pagedListUntil time.Time
	// needsShardSupportCheck is true until the reflector has tested whether the server supports
	// Config.ShardSelector. useShardSelector is the result of that test.
	needsShardSupportCheck, useShardSelector bool
	// acceptHeadersLeft is the number of Accept headers left to try after a 406.
	acceptHeadersLeft int
	// connMayBeDead is true if the last request timed out.
	connMayBeDead bool
	sawBookmark   bool
	// silenceIsNormal is Config.BookmarksOptional, until a watch delivers a periodic bookmark.
	silenceIsNormal bool
	// needsRelist means that an event or list item was skipped and cannot be refetched by key.
	// relistsForSkippedObjects counts the consecutive relists for that reason.
	needsRelist              bool
	relistsForSkippedObjects int
	// noHealthyWatchSinceList is true from the end of a list until a watch has been healthy.
	noHealthyWatchSinceList bool

	// consecutiveFailures counts failed requests, and determines the backoff.
	consecutiveFailures int
	// failedWatches counts the watches that started and then failed. silentWatches counts those
	// that started and then delivered nothing.
	failedWatches, silentWatches int
	retryAfter                   time.Duration
	// inOutage means that the server was unavailable and sent no Retry-After.
	// lastBackoffInterruptedAt is when Config.Pulse last ended a backoff early.
	inOutage                 bool
	lastBackoffInterruptedAt time.Time
	// err is the current error, if any, and failedInState is the state in which it occurred.
	err           error
	failedInState State

	// stream is the still open response of a completed streaming list. The following watch reads
	// from it and closes it.
	stream *responseStream
}

// requestResult describes how a list or watch request ended. A backoff also returns one.
type requestResult struct {
	reason     endReason
	err        error
	retryAfter time.Duration
	endedAt    time.Time

	// rv is the last resourceVersion that the request delivered.
	rv string
	// gotHTTPSuccess means that the server responded with a 2xx status.
	gotHTTPSuccess bool
	// sawEvent means that at least one event or bookmark arrived.
	sawEvent bool
	// versionAdvanced means that an event other than a bookmark advanced the resourceVersion.
	versionAdvanced bool
	// watchWasHealthy means that the watch lasted at least Config.HealthyAfter.
	watchWasHealthy  bool
	sawBookmark      bool
	useShardSelector bool
	// needsRelist means that an object was skipped and cannot be refetched by key.
	needsRelist bool
	// pagesRead is the number of pages that a list read before it failed.
	pagesRead int
	// deliveredItem means that a list passed an object to the sink before it failed.
	deliveredItem bool
	// backoffInterruptedAt is when Config.Pulse ended the backoff early, or zero.
	backoffInterruptedAt time.Time
	// stream is the response that a completed streaming list leaves open.
	stream *responseStream
}
