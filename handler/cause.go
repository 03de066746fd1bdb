package handler

import (
	"millrace/indexer"
	"millrace/workqueue"
)

// causeOf describes a change for the queue, which records why each key was enqueued.
func causeOf(c indexer.Change) workqueue.Cause {
	cause := workqueue.Cause{Event: eventName(c), Count: 1 + c.Merged, First: c.Received}
	if c.Old != nil {
		cause.OldRV = c.Old.ResourceVersion()
	}
	if c.New != nil {
		cause.NewRV = c.New.ResourceVersion()
	}
	return cause
}

func eventName(c indexer.Change) string {
	switch {
	case c.Resync:
		return "resync"
	case c.Initial && c.Type == indexer.Created:
		return "initial"
	}
	return c.Type.String()
}
