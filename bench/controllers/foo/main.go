// Foo is examples/foo on controller-runtime. The tests of package controllers run both.
package main

import (
	"context"
	"errors"
	"flag"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/klog/v2"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/event"
	"sigs.k8s.io/controller-runtime/pkg/healthz"
	"sigs.k8s.io/controller-runtime/pkg/metrics"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

func main() {
	address := flag.String("address", ":8080", "where to serve /metrics")
	probeAddress := flag.String("probe-address", ":8081", "where to serve /healthz and /readyz")
	flag.Parse()
	ctrl.SetLogger(klog.Background())
	if err := run(ctrl.SetupSignalHandler(), *address, *probeAddress); err != nil {
		klog.Exit("foo: ", err)
	}
}

func run(ctx context.Context, address, probeAddress string) error {
	scheme.Scheme.AddKnownTypes(fooVersion(), &Foo{}, &FooList{})
	metav1.AddToGroupVersion(scheme.Scheme, fooVersion())
	m, err := ctrl.NewManager(ctrl.GetConfigOrDie(), ctrl.Options{
		LeaderElection: true, LeaderElectionNamespace: "default", LeaderElectionID: "foo", LeaderElectionReleaseOnCancel: true,
		Metrics: server.Options{BindAddress: address}, HealthProbeBindAddress: probeAddress, Cache: cache.Options{SyncPeriod: new(30 * time.Second)},
	})
	if err != nil {
		return err
	}
	gauge := prometheus.GaugeOpts{Name: "informer_store_objects", Help: "Objects in the cache.", ConstLabels: prometheus.Labels{"resource": "foos"}}
	cacheSize := prometheus.NewGaugeFunc(gauge, func() float64 {
		var foos FooList
		_ = m.GetCache().List(ctx, &foos) // a cache that has not synced counts as empty
		return float64(len(foos.Items))
	})
	specChanged := predicate.GenerationChangedPredicate{}
	return errors.Join(
		metrics.Registry.Register(cacheSize), m.AddHealthzCheck("ping", healthz.Ping), m.AddReadyzCheck("ping", healthz.Ping),
		ctrl.NewControllerManagedBy(m).WithOptions(controller.Options{MaxConcurrentReconciles: 4}).For(&Foo{}, builder.WithPredicates(specChanged)).
			Owns(&appsv1.Deployment{}, builder.WithPredicates(predicate.Or(specChanged, predicate.Funcs{UpdateFunc: availabilityChanged}))).
			Owns(&corev1.Service{}).Complete(reconcile.AsReconciler(m.GetClient(), reconciler{m.GetClient()})),
		m.Start(ctx),
	)
}

func availabilityChanged(e event.UpdateEvent) bool {
	old, _ := e.ObjectOld.(*appsv1.Deployment)
	current, _ := e.ObjectNew.(*appsv1.Deployment)
	return old.Status.ObservedGeneration != current.Status.ObservedGeneration || old.Status.AvailableReplicas != current.Status.AvailableReplicas
}
