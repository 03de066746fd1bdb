// Foo is the classic sample controller, built on Millrace's informer pipeline. A Foo owns a Deployment
// and a Service, and reports their state in its status. Run it with `make demo-foo`.
//
//	foos ──────── spec changed ─────────────────┐
//	deployments ─ spec or availability changed ─┼─▶ work queue ──▶ reconcile ──▶ children, status
//	services ──── changed, other than status ───┘
//
// This file wires the informers. foo.go has the API type and the reconciler.
package main

import (
	"context"
	"flag"
	"os"
	"os/signal"
	"slices"
	"syscall"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/klog/v2"

	"millrace/indexer"
	"millrace/informer"
	"millrace/predicate"
	"millrace/reconcile"
	"millrace/reflector"
	"millrace/wire"
)

func main() {
	address := flag.String("address", ":8080", "where to serve /metrics, /healthz and /readyz")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	group := informer.NewGroup(nil) // nil selects the kubeconfig or the pod's service account
	group.ElectLeader("", "foo")    // the Lease is in the pod's namespace
	group.Serve(*address)           // the metrics include workqueue_depth and informer_store_objects
	addController(group)
	if err := group.Run(ctx); err != nil {
		klog.Exit("foo: ", err)
	}
}

func addController(group *informer.Group) {
	// A facet extracts one field without decoding the object.
	observed, available := wire.NewFacetOf[appsv1.Deployment]("status.observedGeneration"), wire.NewFacetOf[appsv1.Deployment]("status.availableReplicas")
	r := reconciler{
		// A resync enqueues every cached Foo without contacting the API server, so it cannot recover a missed event.
		foos: informer.New[Foo](group, informer.Config{
			Resource: fooVersion().WithResource("foos"), Reflector: reflector.Config{ResyncPeriod: 30 * time.Second},
		}),
		deployments: informer.New[appsv1.Deployment](group, informer.Config{Reflector: reflector.Config{Facets: []wire.Facet{observed, available}}}),
		services:    informer.New[corev1.Service](group, informer.Config{}),
	}
	// Enqueue a Foo when its spec changes, but not for its own status updates. A change to a child enqueues its owner.
	specChanged := predicate.Or(predicate.GenerationChanged, predicate.NoGeneration)
	informer.NewController(r.foos, r.reconcile, reconcile.PoolConfig{Workers: 4}, specChanged).
		Owns(r.deployments, predicate.Or(specChanged, facetsChanged(observed, available))).
		Owns(r.services, predicate.Dependent)
}

// facetsChanged matches adds, deletes, and updates that change one of the given fields.
func facetsChanged(facets ...wire.Facet) predicate.Func {
	return func(c indexer.Change) bool {
		return c.Old == nil || c.New == nil || slices.ContainsFunc(facets, func(f wire.Facet) bool {
			oldValue, _ := c.Old.Facet(f)
			newValue, _ := c.New.Facet(f)
			return oldValue != newValue
		})
	}
}
