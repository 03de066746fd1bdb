package reflector

import "time"

const (
	// stuckAfter watches that opened and failed from one resourceVersion, the
	// next thing to try is a list: an object of the past that the server cannot
	// decode fails every watch that passes over it, and no list. With the
	// delays between them, five take about half a minute.
	stuckAfter = 5

	// muteAfter watches in a row that were accepted and said nothing until they
	// were cut, the next thing to try is a list, at a server that was never
	// seen to send bookmarks; one is enough where it was. A watch from a
	// resourceVersion of the server's future, as after a restore, is accepted
	// and stays mute until its numbers have caught up.
	muteAfter = 3

	// reprobeAfter is how long a server that could not serve a watch-list is
	// asked for pages instead. A server gains the feature by an upgrade, which
	// cuts the watch and so leads here; half an hour keeps one odd answer from
	// costing much.
	reprobeAfter = 30 * time.Minute
)

// start is where a Run begins: with a consistent read. A list at
// resourceVersion 0 would be cheaper, but a lagging API server could show a
// state older than one this program has already acted on (issue 59848 of
// kubernetes).
func start(c Config) position {
	p := position{cause: CauseStart, pagesOnly: c.PagedListOnly, probe: c.ShardSelector != "", spellings: len(c.spellings()) - 1}
	return p.to(p.lister(time.Time{}))
}

// lister is the way of listing that the server is believed to have, after what
// must be known before a list.
func (p position) lister(now time.Time) State {
	switch {
	case p.probe:
		return Probing
	case p.pagesOnly, now.Before(p.pagesUntil):
		return Listing
	}
	return WatchListing
}

// after takes in how an exchange ended: the whole machine.
func (p position) after(o outcome) position {
	pausing := p.state == BackingOff || p.state == Suspended
	p.suspect = o.end == silent || p.suspect && pausing
	if o.end == unacceptable {
		if p.spellings > 0 && !o.opened { // nothing has come that must not be forgotten
			p.spellings--
			p.err = o.err
			return p.to(p.state)
		}
		o.end = rejected
	}
	switch p.state {
	case Probing:
		return p.afterProbe(o)
	case WatchListing:
		return p.afterWatchList(o)
	case Listing:
		return p.afterList(o)
	case Watching:
		return p.afterWatch(o)
	default: // BackingOff, Suspended
		return p.afterWait(o)
	}
}

// afterProbe knows whether the server selects by shard. One that rejects the
// question does not.
func (p position) afterProbe(o outcome) position {
	if o.end != complete && o.end != rejected {
		return p.afterFailedList(o)
	}
	p.probe, p.sharded = false, o.sharded
	return p.to(p.lister(o.now))
}

// afterList takes in how a paged list ended.
func (p position) afterList(o outcome) position {
	switch {
	case o.end == complete:
		return p.committed(o)
	case o.end == expired && o.pages > 0 && !p.whole:
		// The list took longer than the server keeps history. One piece has no
		// continuation to expire.
		p.whole = true
		return p.to(Listing)
	}
	return p.afterFailedList(o)
}

// afterWatchList takes in how a watch-list ended.
func (p position) afterWatchList(o outcome) position {
	switch o.end {
	case complete:
		return p.committed(o)
	case rejected:
		return p.pagesInstead(o.now).to(Listing)
	case closed, silent, malformed:
		// No bookmark came. client-go asked again at once, 230,226 times in a
		// second (issue 140890 of kubernetes); a list can do without it. It is a
		// failure all the same: if the watch after the list closes as early, the
		// server has had its three requests of this second.
		p.failures++
		p.err = o.err
		return p.pagesInstead(o.now).to(Listing)
	case unreachable, unavailable:
		if o.opened {
			p = p.pagesInstead(o.now)
		}
		return p.afterFailedList(o)
	default:
		return p.afterFailedList(o)
	}
}

// afterFailedList is what both ways of listing do about the same troubles.
func (p position) afterFailedList(o outcome) position {
	lister := p.lister(o.now)
	switch {
	case o.end == stopped:
		return p
	case o.end == missing:
		return p.suspend(o)
	case p.floor != "" && (o.end == expired || o.end == tooLarge):
		// Whoever has no state at or after the floor has a newest state still.
		p.floor = ""
		return p.to(lister)
	default:
		return p.backOff(lister, o)
	}
}

// recordWatch copies the progress of a finished watch into the position. A watch
// that was healthy or delivered a change resets the backoff.
func (p position) recordWatch(o outcome) position {
	p.rv = o.rv
	p.gap = p.gap || o.gap
	if !p.gap {
		p.gaps = 0
	}
	p.bookmarked = p.bookmarked || o.bookmarked
	p.fresh = p.fresh && !o.healthy
	if o.heard {
		p.mute = 0
	}
	if o.healthy || o.progress {
		p.failures, p.stuck = 0, 0
	}
	return p
}

// afterCut goes on from the last resourceVersion; at once if the watch had
// been well, so that the ordinary end every few minutes costs no news.
func (p position) afterCut(o outcome) position {
	switch {
	case p.gap && o.opened:
		p.gaps++
		return p.relist(CauseGap, p.rv, o)
	case o.healthy:
		p.err = nil
		return p.to(Watching)
	}
	return p.backOff(Watching, o)
}

// afterSilence tells a watch whose peer has vanished from one that will never
// say anything.
func (p position) afterSilence(o outcome) position {
	if !o.opened || o.heard {
		return p.afterCut(o)
	}
	p.mute++
	if p.bookmarked || p.mute >= muteAfter {
		return p.relist(CauseSilent, p.rv, o)
	}
	return p.afterCut(o)
}

// afterFault tries the same watch again, though not for ever.
func (p position) afterFault(o outcome) position {
	if o.opened {
		p.stuck++
	}
	if p.stuck >= stuckAfter {
		return p.relist(CauseStuck, p.rv, o)
	}
	return p.backOff(Watching, o)
}

// afterWait goes where the pause led.
func (p position) afterWait(o outcome) position {
	if o.end == stopped {
		return p
	}
	if !o.woken.IsZero() {
		p.woken = o.woken
	}
	return p.to(p.resume)
}

// committed goes on to watch what a list ended with. It does not reset the
// backoff: a list that works and a watch that never does would be a hot loop.
func (p position) committed(o outcome) position {
	p.rv, p.floor, p.whole, p.cause = o.rv, "", false, ""
	p.gap, p.fresh, p.stuck, p.err = o.gap, true, 0, nil
	p.bookmarked = p.bookmarked || o.bookmarked
	p.stream = o.stream
	return p.to(Watching)
}

func (p position) backOff(resume State, o outcome) position {
	return p.pause(BackingOff, resume, o)
}

func (p position) suspend(o outcome) position {
	return p.pause(Suspended, p.lister(o.now), o)
}

func (p position) pause(in, resume State, o outcome) position {
	p.failures++
	p.failedIn = p.state
	p.resume, p.retryAfter, p.err = resume, o.retryAfter, o.err
	p.outage = (o.end == unreachable || o.end == unavailable) && o.retryAfter == 0
	return p.to(in)
}

// pagesInstead leaves watch-lists alone for a while.
func (p position) pagesInstead(now time.Time) position {
	p.pagesUntil = now.Add(reprobeAfter)
	return p
}

func (p position) to(s State) position {
	p.state = s
	return p
}
