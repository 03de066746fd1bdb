package informer_test

import (
	"context"
	"errors"
	"fmt"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/handler"
	"millrace/indexer"
	"millrace/informer"
	"millrace/predicate"
	"millrace/reconcile"
	"millrace/reflector"
	"millrace/test/util/require"
	"millrace/workqueue"
)

// recordKey returns a reconcile function that records each object's key.
func recordKey[T any, P interface {
	*T
	metav1.Object
}](r *recorder) func(context.Context, *T) (reconcile.Result, error) {
	return func(_ context.Context, object *T) (reconcile.Result, error) {
		r.add(informer.Key(P(object)).String())
		return reconcile.Result{}, nil
	}
}

// Guarantee 4: a reconcile waits for its previous create, but only if the cache will show it.
func TestNextReconcileWaitsOnlyForWritesThatReachTheCache(t *testing.T) {
	for name, c := range map[string]struct {
		secrets reflector.Config
		want    string
	}{
		"all objects":     {reflector.Config{}, "0s false; 5s true"},
		"selected":        {reflector.Config{Namespace: "default", LabelSelector: "app=web"}, "0s false; 5s true"},
		"other label":     {reflector.Config{LabelSelector: "app=db"}, "0s false; 0s false"},
		"other namespace": {reflector.Config{Namespace: "other"}, "0s false; 0s false"},
		"field selector":  {reflector.Config{FieldSelector: "metadata.name=db"}, "0s false; 0s false"},
	} {
		t.Run(name, func(t *testing.T) {
			want, config := c.want, c.secrets
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t)
				c.secretLag = 5 * time.Second
				secrets := informer.New[corev1.Secret](c.group, informer.Config{Reflector: config})
				var seen recorder
				var start time.Time
				created := false
				createOnce := func(ctx context.Context, _ *corev1.ConfigMap) (reconcile.Result, error) {
					_, found := secrets.Indexer().Object(web)
					seen.add(fmt.Sprint(time.Since(start).Truncate(time.Second), " ", found))
					if created {
						return reconcile.Result{}, nil
					}
					created = true
					return reconcile.Result{Requeue: true}, secrets.CreateOrPatch(ctx, web, func(secret *corev1.Secret) error {
						secret.Labels = map[string]string{"app": "web"}
						return nil
					})
				}
				informer.NewController(informer.New[corev1.ConfigMap](c.group, informer.Config{}), createOnce, reconcile.PoolConfig{})
				c.start()
				pass(time.Minute)
				start = time.Now()
				c.Apply("configmaps/default/web", `{}`)
				pass(time.Minute)
				require.Equal(t, seen.take(), want)
			})
		})
	}
}

// Guarantee 6: an owned object enqueues an owner of either scope.
func TestOwnedObjectEnqueuesItsOwner(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		var reconciled recorder
		secrets := informer.New[corev1.Secret](c.group, informer.Config{})
		informer.NewController(informer.New[corev1.Node](c.group, informer.Config{}), recordKey[corev1.Node](&reconciled), reconcile.PoolConfig{}).Owns(secrets)
		widgets := informer.New[Widget](c.group, informer.Config{Resource: widgetResource})
		informer.NewController(widgets, recordKey[Widget](&reconciled), reconcile.PoolConfig{}, predicate.GenerationChanged).
			Owns(secrets, predicate.LabelChanged)
		c.start()
		for _, step := range []struct{ path, change, want string }{
			{"secrets/default/a", `metadata: {ownerReferences: [{apiVersion: v1, kind: Node, name: big, uid: u1}]}`, ""},
			{"nodes/big", `{}`, "/big"},
			{"secrets/default/a", `stringData: {a: b}`, "/big"},
			{"widgets/default/web", `{}`, "default/web"},
			{"widgets/default/web", `status: {phase: filtered}`, ""},
			{"secrets/default/b", `metadata: {ownerReferences: [{apiVersion: example.com/v1, kind: Widget, name: web, uid: u2}]}`, "default/web"},
			{"secrets/default/b", `metadata: {annotations: {a: filtered}}`, ""},
			{"secrets/default/b", `metadata: {labels: {a: b}}`, "default/web"},
		} {
			c.Apply(step.path, step.change)
			pass(time.Second)
			if got := reconciled.take(); got != step.want {
				t.Errorf("%s %s reconciled %q, want %q", step.path, step.change, got, step.want)
			}
		}
		c.Delete("widgets/default/web")
		pass(time.Second)
		require.Equal(t, reconciled.take(), "")
	})
}

// Guarantee 8: a correction ends the backoff.
func TestCorrectedConfigMapEndsItsBackoff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.Apply("configmaps/default/web", `{}`)
		failIfEmpty := func(_ context.Context, o *corev1.ConfigMap) (reconcile.Result, error) {
			if len(o.Data) == 0 {
				return reconcile.Result{}, errors.New("empty")
			}
			return reconcile.Result{}, nil
		}
		queue := informer.NewController(informer.New[corev1.ConfigMap](c.group, informer.Config{}), failIfEmpty, reconcile.PoolConfig{}).Queue()
		c.start()
		pass(time.Minute)
		require.Equal(t, queue.Explain(web).State, workqueue.BackingOff)
		c.Apply("configmaps/default/web", `data: {a: b}`)
		pass(time.Millisecond)
		require.Equal(t, queue.Explain(web).State, workqueue.Idle)
	})
}

// Guarantee 8: a change during a failing reconcile ends the backoff only if another writer made it.
func TestOwnPatchDoesNotEndTheBackoff(t *testing.T) {
	for writer, want := range map[string]string{"reconcile": "0s; 5ms; 15ms; 35ms", "user": "0s; 0s; 0s; 0s"} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(t)
			c.Apply("configmaps/default/web", `{}`)
			configMaps := informer.New[corev1.ConfigMap](c.group, informer.Config{})
			var times recorder
			start := time.Now()
			informer.NewController(configMaps, func(ctx context.Context, o *corev1.ConfigMap) (_ reconcile.Result, err error) {
				times.add(time.Since(start).String())
				switch count := o.Data["count"] + "x"; {
				case len(count) == 4:
					return reconcile.Result{}, nil
				case writer == "user":
					c.Apply("configmaps/default/web", "data: {count: "+count+"}")
				default:
					err = configMaps.Patch(ctx, o, func() { o.Data = map[string]string{"count": count} })
				}
				time.Sleep(time.Nanosecond) // lets the event arrive
				start = start.Add(time.Nanosecond)
				return reconcile.Result{}, errors.Join(err, errors.New("failed"))
			}, reconcile.PoolConfig{})
			c.start()
			require.Equal(t, times.take(), want)
		})
	}
}

func TestPatchOfAnObjectThatWasJustDeletedIsNotAFailure(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.Apply("configmaps/default/web", `{}`)
		configMaps := informer.New[corev1.ConfigMap](c.group, informer.Config{})
		var errs recorder
		informer.NewController(configMaps, func(ctx context.Context, o *corev1.ConfigMap) (reconcile.Result, error) {
			c.Delete("configmaps/default/web")
			return reconcile.Result{}, configMaps.Patch(ctx, o, func() { o.Data = map[string]string{"a": "b"} })
		}, reconcile.PoolConfig{Trace: reconcile.Trace{OnReconcile: func(r reconcile.Reconciled) { errs.add(fmt.Sprint(r.Err)) }}})
		c.start()
		require.Contains(t, c.writes.take(), "patch configmaps")
		require.Equal(t, errs.take(), "<nil>; <nil>")
	})
}

// The library guide states these limits.
func TestReconcileIsCancelledAfterThreeMinutesAndReportedIfItIgnoresThat(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.Apply("configmaps/default/web", `{}`)
		var cancelled recorder
		start, release := time.Now(), make(chan struct{})
		defer close(release)
		configMaps := informer.New[corev1.ConfigMap](c.group, informer.Config{})
		informer.NewController(configMaps, func(ctx context.Context, _ *corev1.ConfigMap) (reconcile.Result, error) {
			<-ctx.Done()
			cancelled.add(fmt.Sprint(time.Since(start), " ", context.Cause(ctx)))
			<-release
			return reconcile.Result{}, nil
		}, reconcile.PoolConfig{})
		c.start()
		pass(5 * time.Minute)
		require.Equal(t, cancelled.take(), "3m0s reconcile timed out")
		require.Contains(t, fmt.Sprint(c.group.Stuck()), "a worker of configmaps has been stuck")
	})
}

func TestPollingIsNotThrottledByDefault(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.Apply("configmaps/default/web", `{}`)
		var polls atomic.Int32
		informer.NewController(informer.New[corev1.ConfigMap](c.group, informer.Config{}), func(context.Context, *corev1.ConfigMap) (reconcile.Result, error) {
			polls.Add(1)
			return reconcile.Result{RequeueAfter: 500 * time.Millisecond}, nil
		}, reconcile.PoolConfig{})
		c.start()
		pass(59 * time.Second)
		require.Equal(t, polls.Load(), 121)
	})
}

func TestProgressIsNotThrottledByDefault(t *testing.T) {
	for _, result := range []reconcile.Result{{}, {Requeue: true}, {RequeueAfter: time.Millisecond}} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(t)
			c.Apply("configmaps/default/web", `{}`)
			configMaps := informer.New[corev1.ConfigMap](c.group, informer.Config{})
			informer.NewController(configMaps, func(ctx context.Context, o *corev1.ConfigMap) (reconcile.Result, error) {
				if len(o.Data["steps"]) == 100 {
					return reconcile.Result{}, nil
				}
				return result, configMaps.Patch(ctx, o, func() { o.Data = map[string]string{"steps": o.Data["steps"] + "x"} })
			}, reconcile.PoolConfig{})
			c.start()
			if steps := len(cached(t, configMaps).Data["steps"]); steps != 100 {
				t.Errorf("with the result %+v, the first second had %d of 100 steps", result, steps)
			}
		})
	}
}

// Guarantee 8: whichever watched object a user repairs, the retry is immediate.
func TestAnyChangeByOthersEndsTheBackoff(t *testing.T) {
	for name, repair := range map[string]func(*cluster){
		"child deleted":  func(c *cluster) { c.Delete("secrets/default/child") },
		"child edited":   func(c *cluster) { c.Apply("secrets/default/child", `stringData: {a: b}`) },
		"owner labelled": func(c *cluster) { c.Apply("widgets/default/web", `metadata: {labels: {a: b}}`) },
		"input created":  func(c *cluster) { c.Apply("configmaps/default/input", `{}`) },
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c := newCluster(t)
				c.Apply("widgets/default/web", `metadata: {generation: 1}`)
				c.Apply("secrets/default/child", `metadata: {ownerReferences: [{apiVersion: example.com/v1, kind: Widget, name: web, uid: u}]}`)
				var tries recorder
				widgets := informer.New[Widget](c.group, informer.Config{Resource: widgetResource})
				controller := informer.NewController(widgets, func(context.Context, *Widget) (reconcile.Result, error) {
					tries.add("try")
					return reconcile.Result{}, errors.New("broken")
				}, reconcile.PoolConfig{}).Owns(informer.New[corev1.Secret](c.group, informer.Config{}), predicate.Dependent)
				informer.New[corev1.ConfigMap](c.group, informer.Config{}).Handle(handler.EnqueueMapped("configmaps", controller.Queue(),
					func(indexer.Change) []types.NamespacedName { return []types.NamespacedName{web} }))
				c.start()
				pass(time.Minute)
				tries.take()
				repair(c)
				pass(time.Millisecond)
				require.Equal(t, tries.take(), "try")
			})
		})
	}
}

// Guarantee 8: the event of a child's write arrives during the backoff, or after it.
func TestOwnWriteToAChildDoesNotEndTheBackoff(t *testing.T) {
	for _, lag := range []time.Duration{0, time.Millisecond, 100 * time.Millisecond} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(t)
			c.secretLag = lag
			c.Apply("configmaps/default/web", `{}`)
			configMaps, secrets := informer.New[corev1.ConfigMap](c.group, informer.Config{}), informer.New[corev1.Secret](c.group, informer.Config{})
			var tries atomic.Int32
			informer.NewController(configMaps, func(ctx context.Context, owner *corev1.ConfigMap) (reconcile.Result, error) {
				if tries.Add(1) == 100 { // ends a hot loop
					return reconcile.Result{}, nil
				}
				return reconcile.Result{}, errors.Join(errors.New("failed"), secrets.CreateOrPatch(ctx, web, func(s *corev1.Secret) error {
					s.Labels = map[string]string{"try": fmt.Sprint(tries.Load())}
					return reconcile.SetControllerReference(owner, configMaps.Kind(), s)
				}))
			}, reconcile.PoolConfig{}).Owns(secrets)
			c.start()
			pass(time.Minute)
			require.Equal(t, tries.Load(), 14) // the 13 delays from 5 ms add up to 41 s
		})
	}
}

// Guarantee 8: the reconcile's own deletion does not end the backoff either.
func TestOwnDeletionDoesNotEndTheBackoff(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.Apply("configmaps/default/web", `{}`)
		configMaps, secrets := informer.New[corev1.ConfigMap](c.group, informer.Config{}), informer.New[corev1.Secret](c.group, informer.Config{})
		var tries atomic.Int32
		informer.NewController(configMaps, func(ctx context.Context, owner *corev1.ConfigMap) (reconcile.Result, error) {
			if tries.Add(1) == 100 { // ends a hot loop
				return reconcile.Result{}, nil
			}
			var child *corev1.Secret
			err := secrets.CreateOrPatch(ctx, web, func(s *corev1.Secret) error {
				child = s
				return reconcile.SetControllerReference(owner, configMaps.Kind(), s)
			})
			return reconcile.Result{}, errors.Join(errors.New("failed"), err, secrets.Delete(ctx, child))
		}, reconcile.PoolConfig{}).Owns(secrets)
		c.start()
		pass(time.Minute)
		require.Equal(t, tries.Load(), 14)
	})
}

func TestKeyThatTriggersItselfIsThrottled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.Apply("configmaps/default/web", `{}`)
		configMaps := informer.New[corev1.ConfigMap](c.group, informer.Config{})
		informer.NewController(configMaps, func(ctx context.Context, o *corev1.ConfigMap) (reconcile.Result, error) {
			if len(o.Data["count"]) == 100 { // ends a loop that is not throttled
				return reconcile.Result{}, nil
			}
			return reconcile.Result{}, configMaps.Patch(ctx, o, func() { o.Data = map[string]string{"count": o.Data["count"] + "x"} })
		}, reconcile.PoolConfig{ThrottleHotLoops: true})
		c.start()
		// The initial reconcile, ten that are self-triggered, and one after each of the delays 100, 200 and 400 ms.
		require.Equal(t, len(cached(t, configMaps).Data["count"]), 14)
	})
}

// Guarantee 7: a reconcile that is finishing still sees changes.
func TestCachesOutliveRunningReconciles(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.Apply("configmaps/default/web", `{}`)
		secrets := informer.New[corev1.Secret](c.group, informer.Config{})
		found := false
		configMaps := informer.New[corev1.ConfigMap](c.group, informer.Config{})
		informer.NewController(configMaps, func(context.Context, *corev1.ConfigMap) (r reconcile.Result, err error) {
			time.Sleep(70 * time.Second) // until after runBriefly has started the shutdown
			c.Apply("secrets/default/web", `{}`)
			time.Sleep(time.Second)
			_, found, err = secrets.Get(web)
			return r, err
		}, reconcile.PoolConfig{})
		require.NoError(t, c.runBriefly(t))
		require.Equal(t, found, true)
	})
}
