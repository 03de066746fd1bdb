// Configcheck reports whether the ConfigMap that a Service's annotation example.com/config names exists. It shows an index,
// a handler for objects that the controller does not own, a condition and an Event.
//
// It needs the RBAC verbs list and watch on Services and ConfigMaps, patch on services/status, and create and patch on Events.
// For an Event about a custom resource, pass a *corev1.ObjectReference with its APIVersion, Kind, Namespace, Name and UID.
package main

import (
	"context"
	"errors"
	"os"
	"os/signal"
	"syscall"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes/scheme"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/client-go/tools/record"
	"k8s.io/klog/v2"

	"millrace/handler"
	"millrace/indexer"
	"millrace/informer"
	"millrace/reconcile"
)

const annotation = "example.com/config"

type reconciler struct {
	services   *informer.Informer[corev1.Service]
	configMaps *informer.Informer[corev1.ConfigMap]
	events     record.EventRecorder
}

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	err := run(ctx)
	stop()
	if err != nil {
		klog.Exit(err)
	}
}

func run(ctx context.Context) error {
	config, err := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(clientcmd.NewDefaultClientConfigLoadingRules(), nil).ClientConfig()
	if err != nil {
		return err
	}
	broadcaster := record.NewBroadcaster(record.WithContext(ctx))
	broadcaster.StartRecordingToSink(&typedcorev1.EventSinkImpl{Interface: typedcorev1.NewForConfigOrDie(config).Events("")})

	group := informer.NewGroup(config)
	r := reconciler{
		services:   informer.New[corev1.Service](group, informer.Config{}),
		configMaps: informer.New[corev1.ConfigMap](group, informer.Config{}),
		events:     broadcaster.NewRecorder(scheme.Scheme, corev1.EventSource{Component: "configcheck"}),
	}
	servicesOf := informer.IndexBy(r.services, "config", func(service *corev1.Service) []types.NamespacedName {
		return []types.NamespacedName{{Namespace: service.Namespace, Name: service.Annotations[annotation]}}
	})
	controller := informer.NewController(r.services, r.reconcile, reconcile.PoolConfig{})
	r.configMaps.Handle(handler.EnqueueMapped("configmaps", controller.Queue(), func(change indexer.Change) (keys []types.NamespacedName) {
		services, err := servicesOf(change.Key)
		if err != nil && !errors.Is(err, informer.ErrNotSynced) { // after the sync, every Service is reconciled anyway
			klog.ErrorS(err, "Cannot find the Services of a ConfigMap", "configMap", change.Key)
		}
		for _, service := range services {
			keys = append(keys, informer.Key(&service))
		}
		return keys
	}))
	return group.Run(ctx)
}

func (r reconciler) reconcile(ctx context.Context, service *corev1.Service) (reconcile.Result, error) {
	name, ok := service.Annotations[annotation]
	if !ok {
		return reconcile.Result{}, nil
	}
	_, found, err := r.configMaps.Get(types.NamespacedName{Namespace: service.Namespace, Name: name})
	if err != nil {
		return reconcile.Result{}, err
	}
	condition := metav1.Condition{Type: "Configured", Status: metav1.ConditionTrue, Reason: "Found", Message: "ConfigMap " + name + " exists"}
	eventType := corev1.EventTypeNormal
	if !found {
		condition.Status, condition.Reason, condition.Message = metav1.ConditionFalse, "Missing", "create the ConfigMap "+name
		eventType = corev1.EventTypeWarning
	}
	// SetCondition keeps the transition time of a condition whose status stays the same.
	if changed, err := reconcile.SetCondition(&service.Status.Conditions, condition); err != nil || !changed {
		return reconcile.Result{}, err
	}
	desired := &corev1.Service{Namespace: service.Namespace, Name: service.Name}
	desired.Status.Conditions = []metav1.Condition{*meta.FindStatusCondition(service.Status.Conditions, condition.Type)}
	if _, err := r.services.ApplyStatus(ctx, "example.com/configcheck", desired); err != nil {
		return reconcile.Result{}, err
	}
	r.events.Event(service, eventType, condition.Reason, condition.Message)
	return reconcile.Result{}, nil
}
