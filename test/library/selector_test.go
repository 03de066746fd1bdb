package library_test

import (
	"context"
	"encoding/json"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	typedcorev1 "k8s.io/client-go/kubernetes/typed/core/v1"
	"k8s.io/client-go/rest"

	"millrace/fifo"
	"millrace/handler"
	"millrace/indexer"
	"millrace/reconcile"
	"millrace/reconcile/call"
	"millrace/reflector"
	"millrace/test/simulation/apiserver"
	"millrace/test/util/testserver"
	"millrace/workqueue"
)

// managed is the key of the label by which the controller selects ConfigMaps. It is also the name of the controller's finalizer.
const managed = "example.com/managed"

var webKey = types.NamespacedName{Namespace: "default", Name: "web"}

// selectorController is a ConfigMap controller, wired as in examples/explicit.
type selectorController struct {
	server *testserver.Server
	client rest.Interface
	cache  *indexer.Indexer
	gate   *reconcile.Gate
	queue  *workqueue.Queue[types.NamespacedName]
}

// startSelectorController creates one labelled ConfigMap, and runs a controller until the test ends. Each reconcile calls fn with
// the cached ConfigMap, or with nil if the ConfigMap is not in the cache.
func startSelectorController(t *testing.T, selector string, fn func(context.Context, *selectorController, *corev1.ConfigMap) error) *selectorController {
	t.Helper()
	server := testserver.Start(t, apiserver.Config{})
	meta := metav1.ObjectMeta{Namespace: webKey.Namespace, Name: webKey.Name, Labels: map[string]string{managed: "true"}}
	if _, err := server.Actor("user").Create("configmaps", &corev1.ConfigMap{ObjectMeta: meta}); err != nil {
		t.Fatal(err)
	}
	core := typedcorev1.NewForConfigOrDie(server.Config())
	c := &selectorController{
		server: server, client: core.RESTClient(), cache: indexer.New("configmaps"), gate: reconcile.NewGate(),
		queue: workqueue.New(workqueue.Config[types.NamespacedName]{Name: "test"}),
	}
	deltas := fifo.New(c.cache, fifo.Config{})
	source := reflector.New(c.client, "configmaps", deltas, reflector.Config{LabelSelector: selector})
	pool := reconcile.NewPool("test", c.queue, func(ctx context.Context, key types.NamespacedName) (reconcile.Result, error) {
		configMap, exists, err := indexer.Read[corev1.ConfigMap](c.cache).Get(key)
		switch {
		case err != nil:
		case exists:
			err = fn(ctx, c, &configMap)
		default:
			err = fn(ctx, c, nil)
		}
		if err != nil {
			t.Errorf("reconcile: %v", err)
		}
		return reconcile.Result{}, nil
	}, reconcile.PoolConfig{Gate: c.gate, Sources: []reconcile.Source{{Name: "configmaps", Synced: c.cache.Synced()}}})

	server.Go(source.Run)
	server.Go(func(ctx context.Context) error {
		return c.cache.Run(ctx, deltas, handler.Enqueue("configmaps", c.queue))
	})
	server.Go(pool.Run)
	synctest.Wait()
	return c
}

// patchMetadata patches the metadata of the test's ConfigMap and returns the new resourceVersion.
func (c *selectorController) patchMetadata(ctx context.Context, metadata map[string]any) (string, error) {
	body, err := json.Marshal(map[string]any{"metadata": metadata})
	if err != nil {
		return "", err
	}
	return call.Write(ctx, c.client.Patch(types.MergePatchType).Namespace(webKey.Namespace).Resource("configmaps").Name(webKey.Name), body)
}

func (c *selectorController) removeLabel(t *testing.T) {
	t.Helper()
	if _, err := c.server.Actor("user").Patch("configmaps", "", webKey, `{"metadata":{"labels":null}}`); err != nil {
		t.Fatal(err)
	}
	synctest.Wait()
}

func TestGateStallsAKeyOnlyForAReportedWriteOutsideTheSelector(t *testing.T) {
	for name, tc := range map[string]struct {
		labelled, reported bool
		want               time.Duration
	}{
		"outside the selector, reported":     {reported: true, want: 30 * time.Second},
		"outside the selector, not reported": {},
		"inside the selector, reported":      {labelled: true, reported: true},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				// Sending to the channel "write" makes the next reconcile patch the ConfigMap. All other reconciles only send their start time to "reconciled".
				write, reconciled := make(chan struct{}, 1), make(chan time.Time, 10)
				c := startSelectorController(t, managed, func(ctx context.Context, c *selectorController, _ *corev1.ConfigMap) error {
					if len(write) == 0 {
						reconciled <- time.Now()
						return nil
					}
					<-write
					version, err := c.patchMetadata(ctx, map[string]any{"annotations": map[string]string{"written": "true"}})
					if tc.reported {
						c.gate.Wrote(webKey, c.cache, version)
					}
					c.queue.Add(webKey, workqueue.Cause{})
					return err
				})
				<-reconciled
				if !tc.labelled {
					c.removeLabel(t)
					<-reconciled
				}
				start := time.Now()
				write <- struct{}{}
				c.queue.Add(webKey, workqueue.Cause{})
				if got := (<-reconciled).Sub(start).Truncate(time.Second); got != tc.want {
					t.Errorf("the next reconcile started after %v, want %v", got, tc.want)
				}
			})
		})
	}
}

// manageFinalizer keeps the finalizer on a ConfigMap while the ConfigMap has the label and is not being deleted.
func manageFinalizer(ctx context.Context, c *selectorController, configMap *corev1.ConfigMap) error {
	if configMap == nil {
		c.gate.Drop(webKey)
		return nil
	}
	change := reconcile.AddFinalizer
	if configMap.DeletionTimestamp != nil || !metav1.HasLabel(configMap.ObjectMeta, managed) {
		change = reconcile.RemoveFinalizer
	}
	if !change(configMap, managed) {
		return nil
	}
	version, err := c.patchMetadata(ctx, map[string]any{"resourceVersion": configMap.ResourceVersion, "finalizers": configMap.Finalizers})
	c.gate.Wrote(webKey, c.cache, version)
	return err
}

func TestRemovingTheLabelLeavesTheFinalizerOnlyWithALabelSelector(t *testing.T) {
	for name, tc := range map[string]struct {
		selector string
		want     []string
	}{
		"LabelSelector":       {selector: managed, want: []string{managed}},
		"filter in reconcile": {},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := startSelectorController(t, tc.selector, manageFinalizer)
				expectFinalizers := func(when string, want []string) {
					t.Helper()
					if o, _ := c.server.Object("configmaps", webKey); !slices.Equal(o.GetFinalizers(), want) {
						t.Fatalf("%s: got finalizers %v, want %v", when, o.GetFinalizers(), want)
					}
				}
				expectFinalizers("with the label", []string{managed})
				c.removeLabel(t)
				expectFinalizers("without the label", tc.want)
				if _, err := c.server.Actor("user").Delete("configmaps", webKey, metav1.DeleteOptions{}); err != nil {
					t.Fatal(err)
				}
				time.Sleep(24 * time.Hour)
				if _, exists := c.server.Object("configmaps", webKey); exists != (tc.want != nil) {
					t.Errorf("a day after the delete request: got exists %t, want %t", exists, !exists)
				}
			})
		})
	}
}
