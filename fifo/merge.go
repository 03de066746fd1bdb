package fifo

// mergeUpsert merges a new version of an object into its pending deltas. prev is the object's state
// after those deltas. A changed UID becomes a Deleted followed by an Added.
func mergeUpsert(deltas []Delta, prev objectState, change incomingChange) []Delta {
	d := Delta{Object: change.object, UID: change.object.UID(), Initial: change.fromInitialList, Received: change.receivedAt}
	if prev.exists && prev.uid != d.UID {
		deltas, prev = mergeDelete(deltas, prev, incomingChange{receivedAt: change.receivedAt}), objectState{}
	}
	if !prev.exists {
		d.Type = Added
		return append(deltas, d)
	}
	d.Type = Updated
	return mergeUpdate(deltas, d)
}

// mergeUpdate appends an Updated delta, or overwrites a trailing Updated or Sync.
func mergeUpdate(deltas []Delta, d Delta) []Delta {
	if len(deltas) == 0 {
		return append(deltas, d)
	}
	switch last := &deltas[len(deltas)-1]; last.Type {
	case Updated:
		d.Merged, d.Received, d.Initial = last.Merged+1, last.Received, last.Initial && d.Initial
		*last = d
		return deltas
	case Sync:
		*last = d
		return deltas
	default:
		return append(deltas, d)
	}
}

// mergeDelete collapses the pending deltas of an existing object into a single Deleted. If the
// object was deleted, recreated and deleted again, it keeps the first Deleted, because that delta
// has the UID in the consumer's cache.
func mergeDelete(deltas []Delta, prev objectState, change incomingChange) []Delta {
	d := Delta{Type: Deleted, Object: change.object, UID: prev.uid, Received: change.receivedAt}
	if change.object == nil || change.object.UID() != prev.uid {
		d.FinalStateUnknown = true // The deletion of prev.uid was inferred, not observed in a DELETED event.
		d.Object = newestObject(deltas)
	}
	priorDelete, superseded := deltas[:0], deltas
	if len(deltas) > 0 && deltas[0].Type == Deleted {
		priorDelete, superseded = deltas[:1], deltas[1:]
	}
	for _, r := range superseded {
		if r.Type != Sync {
			d.Merged += 1 + r.Merged
			d.Received = earlierTime(d.Received, r.Received)
		}
	}
	clear(superseded)
	if len(priorDelete) > 0 {
		priorDelete[0].Merged += 1 + d.Merged
		return priorDelete
	}
	return append(priorDelete, d)
}
