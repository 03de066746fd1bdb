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

// The four types below are the parts of loopState that deal with failures and with differences between servers.

// backoffState determines the delay after a failure, and what follows it.
type backoffState struct {
	// failures counts consecutive failed requests. Each doubles the delay.
	failures int
	// retryAfter is the least delay that the server asked for.
	retryAfter time.Duration
	// failedIn is the state in which the last request failed.
	failedIn State
	// resumeIn is the state to enter after BackingOff or Suspended.
	resumeIn State
	// inOutage means that the server was unavailable and sent no Retry-After.
	inOutage bool
	// interruptedAt is when Config.Recovery last ended a backoff early.
	interruptedAt time.Time
}

// serverSupport records which optional features of the API server the reflector uses.
type serverSupport struct {
	// pagedListOnly disables streaming lists permanently.
	pagedListOnly bool
	// pagedListUntil disables streaming lists temporarily, because one has failed.
	pagedListUntil time.Time
	// needsShardSupportCheck is true until the reflector has tested whether the server supports Config.ShardSelector.
	needsShardSupportCheck bool
	// useShardSelector is the result of that test.
	useShardSelector bool
	// acceptHeadersLeft is the number of Accept headers left to try after a 406.
	acceptHeadersLeft int
}

// watchHealth detects a dead connection, and watches that start but make no progress.
type watchHealth struct {
	// connMayBeDead is true if the last request timed out.
	connMayBeDead bool
	// sawBookmark means that the server sends bookmarks, so a silent watch is a fault.
	sawBookmark bool
	// silenceIsNormal is Config.BookmarksOptional, until a watch delivers a periodic bookmark.
	silenceIsNormal bool
	// failedWatches counts the watches that started and then failed.
	failedWatches int
	// silentWatches counts the watches that started and then delivered nothing.
	silentWatches int
}

// skippedObjects tracks the events and list items that were skipped and cannot be refetched by key.
type skippedObjects struct {
	// needsRelist means that there is such an object.
	needsRelist bool
	// relists counts the consecutive relists for that reason.
	relists int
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
	// backoffInterruptedAt is when Config.Recovery ended the backoff early, or zero.
	backoffInterruptedAt time.Time
	// stream is the response that a completed streaming list leaves open.
	stream *responseStream
}
