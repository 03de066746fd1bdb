package informer_test

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/flowcontrol"

	"millrace/indexer"
	"millrace/informer"
	"millrace/reconcile"
	"millrace/reflector"
	"millrace/test/util/require"
	"millrace/wire"
)

// Guarantee 1: the Go type selects the resource, the kind and the format.
func TestInformerReadsItsOwnType(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.Apply("configmaps/default/web", `{metadata: {labels: {app: shop}}, data: {a: b}}`)
		c.Apply("configmaps/other/db", `{}`)
		c.Apply("widgets/default/web", `spec: {size: 3}`)
		configMaps := informer.New[corev1.ConfigMap](c.group, informer.Config{})
		byApp := informer.AddIndex(configMaps, "app", indexer.Label("app"))
		widgets := informer.New[Widget](c.group, informer.Config{Resource: widgetResource})
		names := informer.New[metav1.PartialObjectMetadata](c.group, informer.Config{Resource: widgetResource, Reflector: reflector.Config{Kind: "Widget"}})
		c.start()

		require.Equal(t, cached(t, configMaps).Data, map[string]string{"a": "b"})
		require.Equal(t, cached(t, widgets).Spec.Size, 3)
		require.Equal(t, cached(t, names).Name, "web")
		require.Equal(t, fmt.Sprint(configMaps.Kind(), "; ", widgets.Kind()), "/v1, Kind=ConfigMap; example.com/v1, Kind=Widget")
		raw, _ := configMaps.Indexer().Object(web)
		require.Equal(t, raw.Format(), wire.Protobuf)
		other, listErr := configMaps.List("other")
		shop, indexErr := byApp("shop")
		if err := errors.Join(listErr, indexErr); err != nil || len(other) != 1 || other[0].Name != "db" || len(shop) != 1 || shop[0].Name != "web" {
			t.Errorf("got the lists %v and %v and the error %v, want db and web", other, shop, err)
		}
	})
}

// Guarantee 1: a type that does not fit the resource stops Run.
func TestRunRejectsAnInvalidInformer(t *testing.T) {
	type Gadget Widget
	type Untagged struct{ metav1.ObjectMeta }
	configMaps := corev1.SchemeGroupVersion.WithResource("configmaps")
	for want, add := range map[string]func(*informer.Group){
		"informer for v1.Secret: wrong kind: the type belongs to secrets in v1; remove Config.Resource": func(g *informer.Group) {
			informer.New[corev1.Secret](g, informer.Config{Resource: configMaps})
		},
		"informer for v1.Pod: wrong kind: the type belongs to pods in v1": func(g *informer.Group) {
			informer.New[corev1.Pod](g, informer.Config{Reflector: reflector.Config{Kind: "Secret"}})
		},
		"Widget: the type is not a built-in kind, so set the group, the version and the plural name in Config.Resource": func(g *informer.Group) {
			informer.New[Widget](g, informer.Config{})
		},
		`wrong kind: Config.Kind is "Gadget", but the resource has kind "Widget"`: func(g *informer.Group) {
			informer.New[Gadget](g, informer.Config{Resource: widgetResource})
		},
		"informer for informer_test.Untagged: the type does not decode metadata; embed": func(g *informer.Group) {
			informer.New[Untagged](g, informer.Config{Resource: widgetResource, Reflector: reflector.Config{Kind: "Widget"}})
		},
		"informer for v1.Pod: correct Config.Reflector.LabelSelector: ": func(g *informer.Group) {
			informer.New[corev1.Pod](g, informer.Config{Reflector: reflector.Config{LabelSelector: "a in"}})
		},
		"informer for v1.Pod: correct Config.Reflector.FieldSelector: ": func(g *informer.Group) {
			informer.New[corev1.Pod](g, informer.Config{Reflector: reflector.Config{FieldSelector: "a"}})
		},
		`Config.Namespaces has "a,b", which is not the name of a namespace; give each name its own entry`: func(g *informer.Group) {
			informer.New[corev1.Pod](g, informer.Config{Namespaces: []string{"a,b"}})
		},
		`Config.Namespaces has "", which is not the name of a namespace`: func(g *informer.Group) {
			informer.New[corev1.Pod](g, informer.Config{Namespaces: []string{"a", ""}})
		},
		`move "b" from Config.Reflector.Namespace to Config.Namespaces`: func(g *informer.Group) {
			informer.New[corev1.Pod](g, informer.Config{Namespaces: []string{"a"}, Reflector: reflector.Config{Namespace: "b"}})
		},
		`ElectLeader: "My Lease" cannot be the name of a Lease`: func(g *informer.Group) { g.ElectLeader("default", "My Lease") },
		"pass a free address, such as :8080, to Group.Serve":    func(g *informer.Group) { g.Serve("8080") },
	} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(t)
			c.Apply("configmaps/default/web", `{}`)
			configMaps := informer.New[corev1.ConfigMap](c.group, informer.Config{})
			informer.NewController(configMaps, func(context.Context, *corev1.ConfigMap) (reconcile.Result, error) {
				t.Error("a reconcile started")
				return reconcile.Result{}, nil
			}, reconcile.PoolConfig{})
			add(c.group)
			require.Contains(t, fmt.Sprint(c.runBriefly(t)), want)
		})
	}
}

func TestGroupWithoutAClusterReportsTheFix(t *testing.T) {
	t.Setenv("KUBECONFIG", filepath.Join(t.TempDir(), "missing"))
	t.Setenv("KUBERNETES_SERVICE_HOST", "")
	group := informer.NewGroup(nil)
	pods := informer.New[corev1.Pod](group, informer.Config{})
	_, _, getErr := pods.Get(web)
	_, _, fetchErr := pods.Fetch(t.Context(), web)
	for _, err := range []error{
		group.Run(t.Context()), getErr, fetchErr, pods.Patch(t.Context(), &corev1.Pod{}, nil), pods.Delete(t.Context(), &corev1.Pod{}),
	} {
		require.Contains(t, fmt.Sprint(err), "no cluster is configured; set KUBECONFIG")
	}
}

// Guarantee 2: the client's rate limit and timeout do not apply.
func TestClientLimitsAreIgnored(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		config := c.Config()
		config.QPS, config.RateLimiter, config.Timeout = 0.001, flowcontrol.NewFakeNeverRateLimiter(), 2*time.Second
		c.group = informer.NewGroup(config)
		pods := informer.New[corev1.Pod](c.group, informer.Config{})
		c.start()
		c.TakeRequests()
		start := time.Now()
		for range 20 {
			_, found, err := pods.Fetch(t.Context(), web)
			require.NoError(t, err)
			require.Equal(t, found, false)
		}
		require.Equal(t, time.Since(start), 0)
		pass(time.Minute)
		require.Equal(t, strings.Count(strings.Join(c.TakeRequests(), " "), "watch"), 0)
		require.Equal(t, config.Timeout, 2*time.Second)
	})
}

// Guarantee 3: handlers run during the initial list.
func TestLookupInAHandlerSaysThatItsErrorCanBeIgnored(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.Apply("secrets/default/web", `{}`)
		secrets := informer.New[corev1.Secret](c.group, informer.Config{})
		byOwner := informer.AddIndex(secrets, "owner", indexer.OwnerUID)
		var errs recorder
		secrets.Handle(func(indexer.Change) {
			_, err := byOwner("uid")
			errs.add(fmt.Sprint(errors.Is(err, informer.ErrNotSynced), " ", err))
		})
		c.start()
		require.Contains(t, errs.take(), "true the cache of Secret has not synced: its initial list is in progress; a handler may ignore this error")
	})
}

// Guarantee 3: workers, reads and the readiness check wait for every cache.
func TestNothingReadsACacheThatHasNotSynced(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.Apply("configmaps/default/web", `{}`)
		allow := c.Forbid("/secrets$")
		var reconciled recorder
		informer.NewController(informer.New[corev1.ConfigMap](c.group, informer.Config{}), recordKey[corev1.ConfigMap](&reconciled), reconcile.PoolConfig{})
		secrets := informer.New[corev1.Secret](c.group, informer.Config{SyncTimeout: -1})
		byOwner := informer.AddIndex(secrets, "owner", indexer.OwnerUID)
		_, _, err := secrets.Get(web)
		require.Equal(t, fmt.Sprint(err), "the cache of Secret has not synced: call Group.Run, and wait until Group.Ready returns nil")
		require.Equal(t, fmt.Sprint(c.group.Ready(), ", ", c.group.Stuck()), "the informers have not started, <nil>")

		c.start()
		pass(time.Hour)
		_, listErr := secrets.List("")
		_, indexErr := byOwner("uid")
		for _, err := range []error{listErr, indexErr, c.group.Ready()} {
			require.Contains(t, fmt.Sprint(err), "the cache of Secret has not synced", "no RBAC rule")
		}
		require.NoError(t, c.group.Stuck())
		require.Equal(t, reconciled.take(), "")

		allow()
		pass(2 * time.Minute)
		require.NoError(t, c.group.Ready())
		require.Equal(t, reconciled.take(), "default/web")
	})
}

func TestSyncThatKeepsFailingEndsRunWithItsCause(t *testing.T) {
	for name, tc := range map[string]struct {
		add  func(*informer.Group)
		want []string
	}{
		"missing permission": {
			func(g *informer.Group) {
				informer.New[corev1.Secret](g, informer.Config{Namespaces: []string{"default", "ci"}})
			},
			[]string{"the cache of secrets in ci has not synced after 2m0s", "no RBAC rule", "grant the RBAC verbs list and watch"},
		},
		"missing CRD, with a controller": {
			func(g *informer.Group) {
				widgets := informer.New[Widget](g, informer.Config{Resource: widgetResource.GroupVersion().WithResource("widget")})
				informer.NewController(widgets, nil, reconcile.PoolConfig{})
			},
			[]string{"the cache of widget has not synced after 2m0s", "could not find the requested resource", "install the CRD"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				c, start := newCluster(t), time.Now()
				c.Forbid("/ci/secrets$")
				tc.add(c.group)
				err := c.group.Run(t.Context())
				require.Contains(t, fmt.Sprint(err), tc.want...)
				if took := time.Since(start); !errors.Is(err, informer.ErrNotSynced) || took < 2*time.Minute || took > 3*time.Minute {
					t.Errorf("Run returned %v after %v, want ErrNotSynced after two to three minutes", err, took)
				}
			})
		})
	}
}

func TestOutageAfterTheSyncDoesNotEndRun(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		secrets := informer.New[corev1.Secret](c.group, informer.Config{})
		c.start()
		allow := c.Forbid("/secrets$")
		pass(time.Hour)
		c.Apply("secrets/default/web", `{}`)
		allow()
		pass(2 * time.Minute)
		require.Equal(t, cached(t, secrets).Name, "web")
	})
}

func TestSetupAfterRunPanics(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		pods := informer.New[corev1.Pod](c.group, informer.Config{})
		c.start()
		for name, setUp := range map[string]func(){
			"New":            func() { informer.New[corev1.Secret](c.group, informer.Config{}) },
			"NewController":  func() { informer.NewController(pods, nil, reconcile.PoolConfig{}) },
			"Handle or Owns": func() { pods.Handle(nil) },
			"Group.Run":      func() { _ = c.group.Run(t.Context()) },
		} {
			func() {
				defer func() { require.Equal(t, fmt.Sprint(recover()), "informer: "+name+" was called after Group.Run") }()
				setUp()
			}()
		}
	})
}
