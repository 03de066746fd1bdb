// Explicit is a controller that wires the stages by hand, without package informer. While a ConfigMap has the annotation
// example.com/mirror, it copies the ConfigMap's token to a Secret. A finalizer makes sure that the Secret is deleted first.
//
// With this wiring, call gate.Wrote after each create or patch, and give each API group its own client.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"
	"k8s.io/client-go/tools/clientcmd"
	"k8s.io/klog/v2"

	"millrace/fifo"
	"millrace/handler"
	"millrace/indexer"
	"millrace/predicate"
	"millrace/reconcile"
	"millrace/reconcile/call"
	"millrace/reflector"
	"millrace/transform"
	"millrace/workqueue"
)

const mirror = "example.com/mirror" // annotation and finalizer

func ownerKind() schema.GroupVersionKind { return corev1.SchemeGroupVersion.WithKind("ConfigMap") }

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if err := run(ctx); err != nil {
		klog.Exit(err)
	}
}

type controller struct {
	client              rest.Interface
	configMaps, secrets *indexer.Indexer
	gate                *reconcile.Gate
}

func run(ctx context.Context) error {
	config, err := clientcmd.NewNonInteractiveDeferredLoadingClientConfig(clientcmd.NewDefaultClientConfigLoadingRules(), nil).ClientConfig()
	if err != nil {
		return err
	}
	config.QPS = -1    // required: a rate limiter delays relists
	config.Timeout = 0 // required: a timeout drops every watch
	core, err := typedcorev1.NewForConfig(config)
	if err != nil {
		return err
	}
	c := &controller{client: core.RESTClient(), gate: reconcile.NewGate()}
	queue := workqueue.New(workqueue.Config[types.NamespacedName]{Name: "mirror"})
	group, ctx := errgroup.WithContext(ctx)
	var sources []reconcile.Source
	watch := func(resource, kind string, handle func(indexer.Change)) *indexer.Indexer {
		cache := indexer.New(resource)
		deltas := fifo.New(cache, fifo.Config{Transform: transform.Default()})
		source := reflector.New(c.client, resource, deltas, reflector.Config{Kind: kind})
		sources = append(sources, reconcile.Source{Name: resource, Synced: cache.Synced(), LastError: source.LastError})
		group.Go(func() error { return source.Run(ctx) })
		group.Go(func() error { return cache.Run(ctx, deltas, handle) })
		return cache
	}
	c.configMaps = watch("configmaps", "ConfigMap", handler.Enqueue("configmaps", queue, predicate.NoGeneration))
	c.secrets = watch("secrets", "Secret", handler.EnqueueOwner("secrets", ownerKind().GroupKind(), queue))
	pool := reconcile.NewPool("mirror", queue, c.reconcile, reconcile.PoolConfig{Workers: 4, Sources: sources, Gate: c.gate})
	group.Go(func() error { return pool.Run(ctx) })
	return group.Wait()
}

func (c *controller) reconcile(ctx context.Context, key types.NamespacedName) (reconcile.Result, error) {
	owner, exists, err := indexer.Read[corev1.ConfigMap](c.configMaps).Get(key)
	switch {
	case err != nil:
	case !exists:
		c.gate.Drop(key)
	case owner.DeletionTimestamp != nil || !metav1.HasAnnotation(owner.ObjectMeta, mirror):
		err = c.cleanUp(ctx, key, &owner)
	case reconcile.AddFinalizer(&owner, mirror):
		err = c.patchFinalizers(ctx, key, &owner) // its event enqueues the key again
	default:
		err = c.syncSecret(ctx, key, &owner)
	}
	return reconcile.Result{}, err
}

func (c *controller) syncSecret(ctx context.Context, key types.NamespacedName, owner *corev1.ConfigMap) error {
	data := map[string][]byte{"token": []byte(owner.Data["token"])}
	secret, exists, err := indexer.Read[corev1.Secret](c.secrets).Get(key)
	switch {
	case err != nil:
		return err
	case !exists:
		secret.Namespace, secret.Name, secret.Data = key.Namespace, key.Name, data
		if err := reconcile.SetControllerReference(owner, ownerKind(), &secret); err != nil {
			return reconcile.Terminal(err)
		}
		return c.write(ctx, key, c.secrets, c.client.Post().Namespace(key.Namespace), &secret)
	case !metav1.IsControlledBy(&secret, owner):
		return fmt.Errorf("secret %s has another owner", key)
	case string(secret.Data["token"]) == owner.Data["token"]:
		return nil // write only on change
	}
	return c.write(ctx, key, c.secrets, c.patch(key), map[string]any{
		"metadata": map[string]any{"resourceVersion": secret.ResourceVersion}, "data": data,
	})
}

func (c *controller) cleanUp(ctx context.Context, key types.NamespacedName, owner *corev1.ConfigMap) error {
	if !reconcile.RemoveFinalizer(owner, mirror) {
		return nil
	}
	// Bypass the cache: it may lack a Secret whose create response was lost.
	secret, err := call.Get[corev1.Secret](ctx, c.client.Get().Namespace(key.Namespace).Resource("secrets").Name(key.Name), "Secret")
	if err == nil && metav1.IsControlledBy(secret, owner) {
		options := metav1.NewPreconditionDeleteOptions(string(secret.UID))
		err = c.client.Delete().Namespace(key.Namespace).Resource("secrets").Name(key.Name).Body(options).Do(ctx).Error()
	}
	if err != nil && !apierrors.IsNotFound(err) {
		return err
	}
	return c.patchFinalizers(ctx, key, owner)
}

func (c *controller) patchFinalizers(ctx context.Context, key types.NamespacedName, owner *corev1.ConfigMap) error {
	return c.write(ctx, key, c.configMaps, c.patch(key), map[string]any{
		"metadata": map[string]any{"resourceVersion": owner.ResourceVersion, "finalizers": owner.Finalizers},
	})
}

func (c *controller) patch(key types.NamespacedName) *rest.Request {
	return c.client.Patch(types.MergePatchType).NamespaceIfScoped(key.Namespace, key.Namespace != "").Name(key.Name)
}

// write delays key's next reconcile until cache shows the result.
func (c *controller) write(ctx context.Context, key types.NamespacedName, cache *indexer.Indexer, request *rest.Request, payload any) error {
	body, err := json.Marshal(payload)
	if err != nil {
		return err
	}
	version, err := call.Write(ctx, request.Resource(cache.Name()), body)
	c.gate.Wrote(key, cache, version) // ignores an empty version
	return err
}
