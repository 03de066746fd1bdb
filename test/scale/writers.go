package main

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"millrace/test/util/audit"
)

// A writeTracker records which replica wrote in each namespace, according to the audit log.
type writeTracker struct {
	n            int
	by           map[string]string          // the last replica that wrote, by namespace
	ownerChanges map[string]int             // how many times the writer changed, by namespace
	writers      map[string]map[string]bool // maps each replica to the set of namespaces in which it wrote
}

func newWriteTracker() *writeTracker {
	return &writeTracker{by: map[string]string{}, ownerChanges: map[string]int{}, writers: map[string]map[string]bool{}}
}

// during runs the callback and records the writes that the audit log shows meanwhile. It fails if any given namespace had no write.
func (w *writeTracker) during(ctx context.Context, log string, where []string, do func(context.Context) error) error {
	tail, err := audit.FromNow(log)
	if err != nil {
		return err
	}
	following, stop := context.WithCancel(ctx)
	both, following := errgroup.WithContext(following)
	both.Go(func() error { return tail.Follow(following, w.see) })
	err = do(ctx)
	err = errors.Join(err, pause(ctx, 2*time.Second)) // the audit log lags behind the requests
	stop()
	if err = errors.Join(err, both.Wait()); err != nil {
		return err
	}
	return w.checkAllWritten(where)
}

func (w *writeTracker) see(r audit.Request) {
	const prefix = "system:serviceaccount:" + installNamespace + ":"
	replica, ours := strings.CutPrefix(r.User, prefix)
	if !ours || r.Namespace == "" || r.Namespace == installNamespace || r.Code >= 300 || r.Resource == "events" {
		return
	}
	switch r.Verb {
	case "create", "update", "patch", "delete":
	default:
		return
	}
	w.n++
	if last := w.by[r.Namespace]; last != "" && last != replica {
		w.ownerChanges[r.Namespace]++
	}
	w.by[r.Namespace] = replica
	if w.writers[replica] == nil {
		w.writers[replica] = map[string]bool{}
	}
	w.writers[replica][r.Namespace] = true
}

// checkAllWritten returns an error if a namespace had no write, so that an incomplete audit log cannot make the
// ownership checks pass.
func (w *writeTracker) checkAllWritten(where []string) error {
	silent := 0
	for _, namespace := range where {
		if w.by[namespace] == "" {
			silent++
		}
	}
	if silent > 0 {
		return fmt.Errorf("the audit log shows no write in %d of %d namespaces, although each had a run", silent, len(where))
	}
	return nil
}

// passedOnce checks the failover after a replica is killed: at least one namespace must have moved to another replica,
// and no namespace may have moved twice.
func (w *writeTracker) passedOnce() error {
	for namespace, ownerChanges := range w.ownerChanges {
		if ownerChanges > 1 {
			return fmt.Errorf("%s changed owner %d times", namespace, ownerChanges)
		}
	}
	if len(w.ownerChanges) == 0 {
		return errors.New("no namespace passed to another replica")
	}
	return nil
}
