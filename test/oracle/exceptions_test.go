package oracle

// exception names an intended difference between Millrace and client-go that the comparison accepts.
// TestEveryAllowedDifferenceFromClientGoInformerIsReproduced has a script for each one.
type exception string

const (
	// After a relist, client-go calls OnUpdate for every object. Millrace notifies handlers only of objects that
	// changed.
	relistIsSilent exception = "a relist emits no events for unchanged objects"

	// If an object is deleted and recreated while the watch is down, client-go reports an update. Millrace reports
	// a deletion followed by an add.
	recreateIsNotUpdate exception = "a recreated object is not an update"

	// The two informers relist at different times: backoff is jittered, and after most errors client-go relists while Millrace resumes the watch.
	// So one may get a change from a watch and the other from a list. A list misses short-lived objects and the final state of deleted objects.
	// It also turns a create followed by an update into a single add.
	differentRelistTimes exception = "one informer watched a change that the other listed"

	// While the event handler is busy, Millrace merges the changes that are queued for one object. If the object is deleted, recreated and deleted
	// again, Millrace reports only the first deletion, with a count of the merged changes. client-go delivers every event.
	mergedWhileWaiting exception = "pending deltas are merged"

	// If an object cannot be transformed or has malformed metadata, Millrace keeps the previous version and refetches only that object.
	// On a transform error, client-go drops the event. On malformed metadata, its dynamic informer caches the object and its typed informer relists.
	rejectedIsRefetched exception = "a rejected object is refetched"

	// client-go clears kind and apiVersion when it decodes into a Go type. Millrace keeps both fields.
	keepsTypeMeta exception = "typed objects keep kind and apiVersion"
)

// delivery describes how an object's last change reached Millrace's informer and client-go's informer.
type delivery struct {
	ours, theirs bool   // whether Millrace (ours) and client-go (theirs) received the change as a watch event
	rejected     string // the object's last resourceVersion, if the test made that version fail to decode or transform
}

// matchException returns the intended difference, if any, that explains why Millrace and client-go delivered different events.
func matchException(ours, theirs handlerEvent, watched delivery) (exception, bool) {
	switch {
	case watched.rejected != "":
		end := ours.What == "deleted" && (theirs.What == "" || theirs.What == "deleted")
		return rejectedIsRefetched, end || ours.Version == watched.rejected || ours.What == "" && theirs.Version == watched.rejected
	case ours.Merged && ours.What == "deleted" && theirs.What == "deleted" && ours.UID != theirs.UID:
		return mergedWhileWaiting, true
	case watched.ours && !watched.theirs:
		return differentRelistTimes, theirs.isListEquivalentOf(ours)
	case watched.theirs && !watched.ours:
		return differentRelistTimes, ours.isListEquivalentOf(theirs)
	}
	return "", false
}

// observedDeletion reports whether the event is a deletion with a known final state.
func (t handlerEvent) observedDeletion() bool { return t.What == "deleted" && !t.Unknown }

// isListEquivalentOf reports whether a relist would produce event t in an informer that had missed the given watch event.
func (t handlerEvent) isListEquivalentOf(seen handlerEvent) bool {
	switch {
	case seen.observedDeletion():
		return t.What == "" || t.What == "deleted" && (t.Unknown || t.UID != seen.UID)
	case seen.What == "updated":
		return t.What == "added" && t.UID == seen.UID && t.Version == seen.Version
	}
	return false
}
