package main

import (
	"context"
	"fmt"
	"time"

	"millrace/bench/ours"
	"millrace/bench/peer"
	"millrace/bench/server"
)

// A side is an implementation under test: Millrace or client-go.
type side string

const (
	us   side = "ours"
	them side = "peer"
)

// informer is the common interface of Millrace's informer pipeline and client-go's informer.
type informer interface {
	// Synced waits until the keys of the initial list are enqueued.
	Synced(ctx context.Context) error
	// Reached waits until all events up to the given resourceVersion are processed.
	Reached(ctx context.Context, version string) error
	// Calls returns the number of event handler calls.
	Calls() int64
	// Len returns the number of objects in the store.
	Len() int
	Stop() error
}

func (s side) start(ctx context.Context, on *server.Server) (informer, error) {
	if s == us {
		return ours.Start(ctx, on.URL, on.Resource)
	}
	return peer.Start(ctx, on.URL, on.Resource)
}

// waitTimeout limits each wait for an informer.
const waitTimeout = 2 * time.Minute

// synced starts an informer and waits for its initial list.
func (s side) synced(ctx context.Context, on *server.Server) (informer, error) {
	c, err := s.start(ctx, on)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, waitTimeout)
	defer cancel()
	if err := c.Synced(ctx); err != nil {
		return nil, err
	}
	if n := c.Len(); n != on.Objects {
		return nil, fmt.Errorf("side %s cached %d objects, want %d", s, n, on.Objects)
	}
	return c, nil
}
