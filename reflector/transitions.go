package reflector

import "time"

const (
	// maxFailedWatches is how many watches may start and then fail at one resourceVersion before
	// the reflector relists. That takes about 30 s. If the server cannot decode an old event, every
	// watch fails on that event, and only a list gets past it.
	maxFailedWatches = 5

	// maxSilentWatches is how many consecutive watches may deliver nothing before the reflector
	// relists. If the server is known to send bookmarks, the first such watch causes a relist. A
	// server that was restored from a backup behaves this way: it accepts a watch from a
	// resourceVersion that it has not reached, and sends nothing until it does.
	maxSilentWatches = 3

	// watchListRetryInterval is how long paged lists are used after a streaming list fails. The
	// failure may have been temporary, or the server may be upgraded.
	watchListRetryInterval = 30 * time.Minute
)

// newLoopState returns the initial state, whose first list is a consistent read. A list at
// resourceVersion 0 would be cheaper, but a lagging API server could return data older than what
// this controller acted on before a restart.
func newLoopState(c Config) loopState {
	m := loopState{relistCause: CauseStart, pagedListOnly: c.PagedListOnly, silenceIsNormal: c.BookmarksOptional,
		needsShardSupportCheck: c.ShardSelector != "", acceptHeadersLeft: len(c.acceptHeaders()) - 1}
	return m.withState(m.nextListState(time.Time{}))
}

// nextListState returns the state in which the next list starts.
func (m loopState) nextListState(now time.Time) State {
	switch {
	case m.needsShardSupportCheck:
		return Probing
	case m.pagedListOnly, now.Before(m.pagedListUntil):
		return Listing
	}
	return WatchListing
}

// nextState is the state machine's transition function. It returns the state that follows result.
func (m loopState) nextState(result requestResult) loopState {
	backingOff := m.state == BackingOff || m.state == Suspended
	m.connMayBeDead = result.reason == endIdleTimeout || m.connMayBeDead && backingOff
	if result.reason == endNotAcceptable {
		if m.acceptHeadersLeft > 0 && !result.gotHTTPSuccess { // The server responded 406, so retry with the next Accept header.
			m.acceptHeadersLeft--
			m.err = result.err
			return m.withState(m.state)
		}
		result.reason = endRejected
	}
	switch m.state {
	case Probing:
		return m.afterShardSupportCheck(result)
	case WatchListing:
		return m.afterWatchList(result).withListProgress(result)
	case Listing:
		return m.afterList(result).withListProgress(result)
	case Watching:
		return m.afterWatch(result)
	default: // BackingOff, Suspended
		return m.afterBackoff(result)
	}
}

// afterShardSupportCheck records whether the server supports Config.ShardSelector. If the server
// rejected the test request, the selector counts as unsupported.
func (m loopState) afterShardSupportCheck(result requestResult) loopState {
	if result.reason != endComplete && result.reason != endRejected {
		return m.afterFailedList(result)
	}
	m.needsShardSupportCheck, m.useShardSelector = false, result.useShardSelector
	return m.withState(m.nextListState(result.endedAt))
}

func (m loopState) afterList(result requestResult) loopState {
	switch {
	case result.reason == endComplete && result.rv == "":
		// No watch can start, so poll. The backoff sets the interval.
		m = m.afterListCommit(result).withState(Listing)
		m.relistCause, result.err = CauseRejected, errNotWatchable
		return m.backOff(Listing, result)
	case result.reason == endComplete:
		return m.afterListCommit(result)
	case result.reason == endExpired && result.pagesRead > 0 && !m.disablePaging:
		// The continue token expired, so list again without paging.
		m.disablePaging = true
		return m.withState(Listing)
	}
	return m.afterFailedList(result)
}

func (m loopState) afterWatchList(result requestResult) loopState {
	switch result.reason {
	case endComplete:
		return m.afterListCommit(result)
	case endRejected:
		return m.fallBackToPaging(result.endedAt).withState(Listing)
	case endClosed, endIdleTimeout, endMalformed:
		// The bookmark that ends the streaming list did not arrive, so use a paged list at once.
		// Count a failure, so that the reflector backs off if the next watch also closes early.
		m.consecutiveFailures++
		m.err = result.err
		return m.fallBackToPaging(result.endedAt).withState(Listing)
	case endUnreachable, endUnavailable:
		if result.gotHTTPSuccess {
			m = m.fallBackToPaging(result.endedAt)
		}
		return m.afterFailedList(result)
	default:
		return m.afterFailedList(result)
	}
}

// afterFailedList handles the failures common to paged and streaming lists.
func (m loopState) afterFailedList(result requestResult) loopState {
	listState := m.nextListState(result.endedAt)
	switch {
	case result.reason == endStopped:
		return m
	case result.reason == endNotFound:
		return m.suspend(result)
	case m.minListRV != "" && (result.reason == endExpired || result.reason == endVersionTooLarge):
		// The server cannot serve minListRV, so request its latest state.
		m.minListRV = ""
		return m.withState(listState)
	default:
		return m.backOff(listState, result)
	}
}

// withListProgress makes the next list a consistent read if a failed list left objects in the sink.
// They may be newer than minListRV, so a lagging server could replace them with older versions.
func (m loopState) withListProgress(result requestResult) loopState {
	if result.deliveredItem {
		m.minListRV = ""
	}
	return m
}

// withWatchProgress returns m updated with the progress of a finished watch. A watch that was healthy or
// delivered a change resets the backoff.
func (m loopState) withWatchProgress(result requestResult) loopState {
	m.rv = result.rv
	m.needsRelist = m.needsRelist || result.needsRelist
	if !m.needsRelist {
		m.relistsForSkippedObjects = 0
	}
	m.sawBookmark = m.sawBookmark || result.sawBookmark
	m.silenceIsNormal = m.silenceIsNormal && !result.sawBookmark
	m.noHealthyWatchSinceList = m.noHealthyWatchSinceList && !result.watchWasHealthy
	if result.sawEvent {
		m.silentWatches = 0
	}
	if result.watchWasHealthy || result.versionAdvanced {
		m.consecutiveFailures, m.failedWatches = 0, 0
	}
	return m
}

// afterDisconnect resumes the watch from the last resourceVersion. After a healthy watch it skips
// the backoff, so that the server's routine timeout every few minutes delays no events.
func (m loopState) afterDisconnect(result requestResult) loopState {
	switch {
	case m.needsRelist && result.gotHTTPSuccess:
		m.relistsForSkippedObjects++
		return m.relist(CauseGap, m.rv, result)
	case result.watchWasHealthy:
		m.err = nil
		return m.withState(Watching)
	}
	return m.backOff(Watching, result)
}

// afterSilence handles a watch that hit the idle timeout. It normally reconnects. If the server
// accepted the watch but sent nothing at all, it may relist instead (see maxSilentWatches).
func (m loopState) afterSilence(result requestResult) loopState {
	if !result.gotHTTPSuccess || result.sawEvent || m.silenceIsNormal {
		return m.afterDisconnect(result)
	}
	m.silentWatches++
	if m.sawBookmark || m.silentWatches >= maxSilentWatches {
		return m.relist(CauseSilent, m.rv, result)
	}
	return m.afterDisconnect(result)
}

// afterWatchError retries the watch, and relists after maxFailedWatches attempts.
func (m loopState) afterWatchError(result requestResult) loopState {
	if result.gotHTTPSuccess {
		m.failedWatches++
	}
	if m.failedWatches >= maxFailedWatches {
		return m.relist(CauseStuck, m.rv, result)
	}
	return m.backOff(Watching, result)
}

func (m loopState) afterBackoff(result requestResult) loopState {
	if result.reason == endStopped {
		return m
	}
	if !result.backoffInterruptedAt.IsZero() {
		m.lastBackoffInterruptedAt = result.backoffInterruptedAt
	}
	return m.withState(m.resumeState)
}

// afterListCommit starts watching from the list's resourceVersion. It does not reset the backoff.
// Otherwise a server whose lists succeed but whose watches fail would cause a hot loop.
func (m loopState) afterListCommit(result requestResult) loopState {
	m.rv, m.minListRV, m.disablePaging, m.relistCause = result.rv, "", false, ""
	m.needsRelist, m.noHealthyWatchSinceList, m.failedWatches, m.err = result.needsRelist, true, 0, nil
	m.sawBookmark = m.sawBookmark || result.sawBookmark
	m.stream = result.stream
	return m.withState(Watching)
}

func (m loopState) backOff(resume State, result requestResult) loopState {
	return m.enterBackoff(BackingOff, resume, result)
}

func (m loopState) suspend(result requestResult) loopState {
	return m.enterBackoff(Suspended, m.nextListState(result.endedAt), result)
}

func (m loopState) enterBackoff(state, resume State, result requestResult) loopState {
	m.consecutiveFailures++
	m.failedInState = m.state
	m.resumeState, m.retryAfter, m.err = resume, result.retryAfter, result.err
	m.inOutage = (result.reason == endUnreachable || result.reason == endUnavailable) && result.retryAfter == 0
	return m.withState(state)
}

func (m loopState) fallBackToPaging(now time.Time) loopState {
	m.pagedListUntil = now.Add(watchListRetryInterval)
	return m
}

func (m loopState) withState(s State) loopState {
	m.state = s
	return m
}
