package main

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/bench/ours"
	"millrace/bench/peer"
	"millrace/bench/server"
	"millrace/crds"
)

// A side is an implementation under test: Millrace or client-go.
type side string

const (
	us   side = "ours"
	them side = "peer"
)

// informer is the interface that the Millrace and client-go informers both implement.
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

// controller is the common interface of the TaskRun controllers built on Millrace and on client-go. The caller may modify any returned object.
type controller interface {
	Watch(ctx context.Context, s *server.Server) error
	Enqueue(key types.NamespacedName)
	Work(ctx context.Context, reconcile func(types.NamespacedName))
	TaskRun(key types.NamespacedName) (*crds.TaskRun, bool, error)
	Pod(key types.NamespacedName) (*corev1.Pod, bool, error)
	TaskRuns() ([]crds.TaskRun, error)
	Stop()
}

// controller returns a controller that has synced with the servers.
func (s side) controller(ctx context.Context, servers ...*server.Server) (controller, error) {
	var c controller
	if s == us {
		c = ours.NewController()
	} else {
		c = peer.NewController()
	}
	for _, on := range servers {
		if err := c.Watch(ctx, on); err != nil {
			c.Stop()
			return nil, err
		}
	}
	return c, nil
}
