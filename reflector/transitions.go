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
	m := loopState{
		nextList: listRequest{cause: CauseStart},
		health:   watchHealth{silenceIsNormal: c.BookmarksOptional},
		server: serverSupport{
			pagedListOnly:          c.PagedListOnly,
			needsShardSupportCheck: c.ShardSelector != "",
			acceptHeadersLeft:      len(c.acceptHeaders()) - 1,
		},
	}
	return m.withState(m.nextListState(time.Time{}))
}

// withConnectionHealth records whether the last request timed out. A backoff sends no request, so it changes nothing.
func (m loopState) withConnectionHealth(result requestResult) loopState {
	backingOff := m.state == BackingOff || m.state == Suspended
	m.health.connMayBeDead = result.reason == endIdleTimeout || m.health.connMayBeDead && backingOff
	return m
}

// afterNotAcceptable handles a 406. It repeats the request with the next Accept header. If none is left, the request counts as rejected.
func (m loopState) afterNotAcceptable(result requestResult) loopState {
	if m.server.acceptHeadersLeft > 0 && !result.gotHTTPSuccess {
		m.server.acceptHeadersLeft--
		m.err = result.err
		return m
	}
	result.reason = endRejected
	return m.nextState(result)
}

// afterShardSupportCheck records whether the server supports Config.ShardSelector. If the server
// rejected the test request, the selector counts as unsupported.
func (m loopState) afterShardSupportCheck(result requestResult) loopState {
	if result.reason != endComplete && result.reason != endRejected {
		return m.afterFailedList(result)
	}
	m.server.needsShardSupportCheck, m.server.useShardSelector = false, result.useShardSelector
	return m.withState(m.nextListState(result.endedAt))
}

func (m loopState) afterList(result requestResult) loopState {
	switch {
	case result.reason == endComplete && result.rv == "":
		// No watch can start, so poll. The backoff sets the interval.
		m = m.afterListCommit(result).withState(Listing)
		m.nextList.cause, result.err = CauseRejected, errNotWatchable
		return m.backOffThen(Listing, result)
	case result.reason == endComplete:
		return m.afterListCommit(result)
	case result.reason == endExpired && result.pagesRead > 0 && !m.nextList.disablePaging:
		// The continue token expired, so list again without paging.
		m.nextList.disablePaging = true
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
		m.backoff.failures++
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
	case m.nextList.notOlderThan != "" && (result.reason == endExpired || result.reason == endVersionTooLarge):
		// The server cannot serve that resourceVersion, so request its latest state.
		m.nextList.notOlderThan = ""
		return m.withState(listState)
	default:
		return m.backOffThen(listState, result)
	}
}

// withListProgress makes the next list a consistent read if a failed list left objects in the sink.
// They may be newer than nextList.notOlderThan, so a lagging server could replace them with older versions.
func (m loopState) withListProgress(result requestResult) loopState {
	if result.deliveredItem {
		m.nextList.notOlderThan = ""
	}
	return m
}

// withWatchProgress returns m updated with the progress of a finished watch. A watch that was healthy or
// delivered a change resets the backoff.
func (m loopState) withWatchProgress(result requestResult) loopState {
	m.rv = result.rv
	m.skipped.needsRelist = m.skipped.needsRelist || result.needsRelist
	if !m.skipped.needsRelist {
		m.skipped.relists = 0
	}
	m.health.sawBookmark = m.health.sawBookmark || result.sawBookmark
	m.health.silenceIsNormal = m.health.silenceIsNormal && !result.sawBookmark
	m.justListed = m.justListed && !result.watchWasHealthy
	if result.sawEvent {
		m.health.silentWatches = 0
	}
	if result.watchWasHealthy || result.versionAdvanced {
		m.backoff.failures, m.health.failedWatches = 0, 0
	}
	return m
}

// afterDisconnect resumes the watch from the last resourceVersion. After a healthy watch it skips
// the backoff, so that the server's routine timeout every few minutes delays no events.
func (m loopState) afterDisconnect(result requestResult) loopState {
	switch {
	case m.skipped.needsRelist && result.gotHTTPSuccess:
		m.skipped.relists++
		return m.relist(CauseGap, m.rv, result)
	case result.watchWasHealthy:
		m.err = nil
		return m.withState(Watching)
	}
	return m.backOffThen(Watching, result)
}

// afterSilence handles a watch that hit the idle timeout. It normally reconnects. If the server
// accepted the watch but sent nothing at all, it may relist instead (see maxSilentWatches).
func (m loopState) afterSilence(result requestResult) loopState {
	if !result.gotHTTPSuccess || result.sawEvent || m.health.silenceIsNormal {
		return m.afterDisconnect(result)
	}
	m.health.silentWatches++
	if m.health.sawBookmark || m.health.silentWatches >= maxSilentWatches {
		return m.relist(CauseSilent, m.rv, result)
	}
	return m.afterDisconnect(result)
}

// afterWatchError retries the watch, and relists after maxFailedWatches attempts.
func (m loopState) afterWatchError(result requestResult) loopState {
	if result.gotHTTPSuccess {
		m.health.failedWatches++
	}
	if m.health.failedWatches >= maxFailedWatches {
		return m.relist(CauseStuck, m.rv, result)
	}
	return m.backOffThen(Watching, result)
}

func (m loopState) afterBackoff(result requestResult) loopState {
	if result.reason == endStopped {
		return m
	}
	if !result.backoffInterruptedAt.IsZero() {
		m.backoff.interruptedAt = result.backoffInterruptedAt
	}
	return m.withState(m.backoff.resumeIn)
}

// backOffThen schedules a backoff, after which the loop continues in the state resume.
func (m loopState) backOffThen(resume State, result requestResult) loopState {
	return m.enterBackoff(BackingOff, resume, result)
}

func (m loopState) suspend(result requestResult) loopState {
	return m.enterBackoff(Suspended, m.nextListState(result.endedAt), result)
}

func (m loopState) enterBackoff(state, resume State, result requestResult) loopState {
	m.backoff.failures++
	m.backoff.failedIn = m.state
	m.backoff.resumeIn, m.backoff.retryAfter, m.err = resume, result.retryAfter, result.err
	m.backoff.inOutage = (result.reason == endUnreachable || result.reason == endUnavailable) && result.retryAfter == 0
	return m.withState(state)
}

func (m loopState) fallBackToPaging(now time.Time) loopState {
	m.server.pagedListUntil = now.Add(watchListRetryInterval)
	return m
}

func (m loopState) withState(s State) loopState {
	m.state = s
	return m
}
