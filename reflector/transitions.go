package reflector

import "time"

const (
	// maxFailedWatches is how many accepted watches may fail at one resourceVersion (about 30 s)
	// before a relist. An old event that the server cannot decode fails every watch, but no list.
	maxFailedWatches = 5

	// maxSilentWatches is how many consecutive watches may stay silent before a relist, if the
	// server has never sent a bookmark. Otherwise one is enough. A restored server accepts a watch
	// from a future resourceVersion and sends nothing until it catches up.
	maxSilentWatches = 3

	// watchListRetryInterval is how long paged lists are used after a streaming list fails. The
	// failure may have been temporary, or the server may be upgraded.
	watchListRetryInterval = 30 * time.Minute
)

// newMachine returns the initial state, which starts with a consistent read. A list at
// resourceVersion 0 would be cheaper, but a lagging API server could return data older than what
// this controller acted on before a restart.
func newMachine(c Config) machine {
	m := machine{relistCause: CauseStart, pagedOnly: c.PagedListOnly, needsProbe: c.ShardSelector != "", acceptFallbacks: len(c.acceptHeaders()) - 1}
	return m.withState(m.listState(time.Time{}))
}

// listState returns the state in which the next list starts.
func (m machine) listState(now time.Time) State {
	switch {
	case m.needsProbe:
		return Probing
	case m.pagedOnly, now.Before(m.pagedUntil):
		return Listing
	}
	return WatchListing
}

// after is the transition function: it returns the machine that follows an outcome.
func (m machine) after(o outcome) machine {
	backingOff := m.state == BackingOff || m.state == Suspended
	m.connSuspect = o.reason == endIdleTimeout || m.connSuspect && backingOff
	if o.reason == endNotAcceptable {
		if m.acceptFallbacks > 0 && !o.accepted { // No data arrived, so retry with the next Accept header.
			m.acceptFallbacks--
			m.err = o.err
			return m.withState(m.state)
		}
		o.reason = endRejected
	}
	switch m.state {
	case Probing:
		return m.afterProbe(o)
	case WatchListing:
		return m.afterWatchList(o)
	case Listing:
		return m.afterList(o)
	case Watching:
		return m.afterWatch(o)
	default: // BackingOff, Suspended
		return m.afterBackoff(o)
	}
}

// afterProbe records whether the server supports sharding. A rejected probe means that it does not.
func (m machine) afterProbe(o outcome) machine {
	if o.reason != endComplete && o.reason != endRejected {
		return m.afterFailedList(o)
	}
	m.needsProbe, m.sharded = false, o.sharded
	return m.withState(m.listState(o.endedAt))
}

func (m machine) afterList(o outcome) machine {
	switch {
	case o.reason == endComplete:
		return m.afterCommit(o)
	case o.reason == endExpired && o.pages > 0 && !m.unpaged:
		// The continue token expired. An unpaged list needs no token.
		m.unpaged = true
		return m.withState(Listing)
	}
	return m.afterFailedList(o)
}

func (m machine) afterWatchList(o outcome) machine {
	switch o.reason {
	case endComplete:
		return m.afterCommit(o)
	case endRejected:
		return m.fallBackToPaging(o.endedAt).withState(Listing)
	case endClosed, endIdleTimeout, endMalformed:
		// The final bookmark never came, so fall back to a paged list at once. Count a failure, so
		// that the backoff applies if the following watch also closes early.
		m.failures++
		m.err = o.err
		return m.fallBackToPaging(o.endedAt).withState(Listing)
	case endUnreachable, endUnavailable:
		if o.accepted {
			m = m.fallBackToPaging(o.endedAt)
		}
		return m.afterFailedList(o)
	default:
		return m.afterFailedList(o)
	}
}

// afterFailedList handles the failures common to paged and streaming lists.
func (m machine) afterFailedList(o outcome) machine {
	listState := m.listState(o.endedAt)
	switch {
	case o.reason == endStopped:
		return m
	case o.reason == endNotFound:
		return m.suspend(o)
	case m.minListRV != "" && (o.reason == endExpired || o.reason == endVersionTooLarge):
		// The server cannot serve minListRV, so request its latest state.
		m.minListRV = ""
		return m.withState(listState)
	default:
		return m.backOff(listState, o)
	}
}

// recordWatch copies the progress of a finished watch into the machine. A watch
// that was healthy or delivered a change resets the backoff.
func (m machine) recordWatch(o outcome) machine {
	m.rv = o.rv
	m.needsRelist = m.needsRelist || o.needsRelist
	if !m.needsRelist {
		m.gapRelists = 0
	}
	m.sawBookmark = m.sawBookmark || o.sawBookmark
	m.justListed = m.justListed && !o.healthy
	if o.sawEvent {
		m.silentWatches = 0
	}
	if o.healthy || o.progressed {
		m.failures, m.failedWatches = 0, 0
	}
	return m
}

// afterDisconnect resumes from the last resourceVersion. It does so at once after a healthy watch,
// so that the routine timeout every few minutes delays no events.
func (m machine) afterDisconnect(o outcome) machine {
	switch {
	case m.needsRelist && o.accepted:
		m.gapRelists++
		return m.relist(CauseGap, m.rv, o)
	case o.healthy:
		m.err = nil
		return m.withState(Watching)
	}
	return m.backOff(Watching, o)
}

// afterSilence distinguishes a dead connection from a watch that will never deliver an event.
func (m machine) afterSilence(o outcome) machine {
	if !o.accepted || o.sawEvent {
		return m.afterDisconnect(o)
	}
	m.silentWatches++
	if m.sawBookmark || m.silentWatches >= maxSilentWatches {
		return m.relist(CauseSilent, m.rv, o)
	}
	return m.afterDisconnect(o)
}

// afterWatchError retries the watch, and relists after maxFailedWatches attempts.
func (m machine) afterWatchError(o outcome) machine {
	if o.accepted {
		m.failedWatches++
	}
	if m.failedWatches >= maxFailedWatches {
		return m.relist(CauseStuck, m.rv, o)
	}
	return m.backOff(Watching, o)
}

func (m machine) afterBackoff(o outcome) machine {
	if o.reason == endStopped {
		return m
	}
	if !o.wokenAt.IsZero() {
		m.lastWoken = o.wokenAt
	}
	return m.withState(m.resumeState)
}

// afterCommit starts watching from the list's resourceVersion. It does not reset the backoff,
// because working lists and failing watches would then form a hot loop.
func (m machine) afterCommit(o outcome) machine {
	m.rv, m.minListRV, m.unpaged, m.relistCause = o.rv, "", false, ""
	m.needsRelist, m.justListed, m.failedWatches, m.err = o.needsRelist, true, 0, nil
	m.sawBookmark = m.sawBookmark || o.sawBookmark
	m.stream = o.stream
	return m.withState(Watching)
}

func (m machine) backOff(resume State, o outcome) machine {
	return m.enterBackoff(BackingOff, resume, o)
}

func (m machine) suspend(o outcome) machine {
	return m.enterBackoff(Suspended, m.listState(o.endedAt), o)
}

func (m machine) enterBackoff(state, resume State, o outcome) machine {
	m.failures++
	m.failedIn = m.state
	m.resumeState, m.retryAfter, m.err = resume, o.retryAfter, o.err
	m.inOutage = (o.reason == endUnreachable || o.reason == endUnavailable) && o.retryAfter == 0
	return m.withState(state)
}

func (m machine) fallBackToPaging(now time.Time) machine {
	m.pagedUntil = now.Add(watchListRetryInterval)
	return m
}

func (m machine) withState(s State) machine {
	m.state = s
	return m
}
