package informer_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/informer"
	"millrace/reconcile"
	"millrace/reflector"
	"millrace/test/util/require"
)

// startWidgets creates the Widget default/web and starts an informer.
func (c *cluster) startWidgets() *informer.Informer[Widget] {
	c.Apply("widgets/default/web", `
metadata: {annotations: {a: b, kubectl.kubernetes.io/last-applied-configuration: "{}"}}
spec: {size: 1, parts: [a, b], colors: {top: red, side: blue}}`)
	widgets := informer.New[Widget](c.group, informer.Config{Resource: widgetResource})
	c.start()
	return widgets
}

// Guarantee 5: a patch has the changed fields and a precondition.
func TestPatchSendsOnlyTheChange(t *testing.T) {
	const prefix = `patch widgets {"metadata":{"resourceVersion":"RV"},"spec":`
	for want, change := range map[string]func(*Widget){
		``:                                    func(w *Widget) { w.Spec.Size = 1 },
		prefix + `{"size":9007199254740993}}`: func(w *Widget) { w.Spec.Size = 1<<53 + 1 },
		prefix + `{"size":null}}`:             func(w *Widget) { w.Spec.Size = 0 },
		prefix + `{"parts":["a","c"]}}`:       func(w *Widget) { w.Spec.Parts[1] = "c" },
		prefix + `{"colors":{"top":null}}}`:   func(w *Widget) { delete(w.Spec.Colors, "top") },
		// The stripped last-applied annotation must survive.
		`patch widgets {"metadata":{"annotations":{"a":null},"resourceVersion":"RV"}}`: func(w *Widget) { w.Annotations = nil },
	} {
		synctest.Test(t, func(t *testing.T) {
			c := newCluster(t)
			widgets := c.startWidgets()
			w := cached(t, widgets)
			want = strings.Replace(want, "RV", w.ResourceVersion, 1)
			require.NoError(t, widgets.Patch(t.Context(), w, func() { change(w) }))
			require.Equal(t, c.writes.take(), want)
		})
	}
}

// Guarantee 5: a patched object stays current, and a stale one conflicts.
func TestPatchConflictsOnlyForAStaleObject(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		widgets := c.startWidgets()
		w, stale := cached(t, widgets), cached(t, widgets)
		require.NoError(t, widgets.Patch(t.Context(), w, func() { w.Spec.Size = 2 }))
		require.NoError(t, widgets.PatchStatus(t.Context(), w, func() { w.Status.Phase = "Done" }))
		if err := widgets.Patch(t.Context(), stale, func() { stale.Spec.Size = 3 }); !apierrors.IsConflict(err) {
			t.Errorf("patching a stale object returned %v, want a conflict", err)
		}
		stored, found, err := widgets.Fetch(t.Context(), web)
		require.Equal(t, w.Generation, stored.Generation)
		require.Equal(t, fmt.Sprintln(stored.Spec.Size, stored.Status.Phase, found, err), "2 Done true <nil>\n")
	})
}

func TestRetryOfAFailedPatchSendsTheChangeAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		widgets := c.startWidgets()
		w := cached(t, widgets)
		grow := func() { w.Spec.Size++ }
		repair := c.Fail("/web$", apierrors.NewServiceUnavailable("restarting"))
		require.Contains(t, fmt.Sprint(widgets.Patch(t.Context(), w, grow)), "restarting")
		require.Equal(t, w, cached(t, widgets))
		repair()
		require.NoError(t, widgets.Patch(t.Context(), w, grow))
		require.Contains(t, c.writes.take(), `"spec":{"size":2}`)
	})
}

func TestCreateOfAnObjectThatIsNotSelectedReportsTheCause(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.Apply("configmaps/default/web", `{}`)
		configMaps := informer.New[corev1.ConfigMap](c.group, informer.Config{Reflector: reflector.Config{LabelSelector: "app"}})
		c.start()
		err := configMaps.CreateOrPatch(t.Context(), web, func(*corev1.ConfigMap) error { return nil })
		require.Contains(t, fmt.Sprint(err), "already exists", "the informer's namespace and selectors")
	})
}

func TestCreateOrPatchOutsideTheWatchedNamespaceReadsFromTheServer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.Apply("configmaps/default/web", `data: {a: b}`)
		configMaps := informer.New[corev1.ConfigMap](c.group, informer.Config{Namespaces: []string{"other"}})
		c.start()
		require.NoError(t, configMaps.CreateOrPatch(t.Context(), web, func(m *corev1.ConfigMap) error {
			m.Data["a"] += "c"
			return nil
		}))
		require.Contains(t, c.writes.take(), `patch configmaps {"data":{"a":"bc"}`)
	})
}

func TestCreateReturnsTheStoredObjectAndTheNextReconcileSeesIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.secretLag = 5 * time.Second
		c.Apply("configmaps/default/web", `{}`)
		secrets := informer.New[corev1.Secret](c.group, informer.Config{})
		template, names := &corev1.Secret{Namespace: "default", GenerateName: "token-"}, recorder{}
		createOne := func(ctx context.Context, _ *corev1.ConfigMap) (reconcile.Result, error) {
			if existing, err := secrets.List(""); err != nil || len(existing) > 0 {
				return reconcile.Result{}, err
			}
			created, err := secrets.Create(ctx, template)
			names.add(fmt.Sprint(created.Name, " ", created.UID))
			return reconcile.Result{Requeue: true}, err
		}
		informer.NewController(informer.New[corev1.ConfigMap](c.group, informer.Config{}), createOne, reconcile.PoolConfig{})
		c.start()
		pass(time.Minute)
		stored := c.Objects("secrets")[0]
		require.Equal(t, names.take(), fmt.Sprint(stored.GetName(), " ", stored.GetUID()))
		require.Equal(t, template, &corev1.Secret{Namespace: "default", GenerateName: "token-"})
	})
}

func TestCreateOrPatchCreatesAnObjectOnceAndThenPatchesIt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		widgets, key := c.startWidgets(), types.NamespacedName{Namespace: "default", Name: "new"}
		for _, step := range []struct {
			size int64
			err  error
			want string
		}{{1, errors.New("invalid"), ""}, {1, nil, "create"}, {1, nil, ""}, {2, errors.New("invalid"), ""}, {2, nil, "patch"}} {
			err := widgets.CreateOrPatch(t.Context(), key, func(w *Widget) error {
				w.Spec.Size = step.size
				return step.err
			})
			if verb, _, _ := strings.Cut(c.writes.take(), " "); verb != step.want || !errors.Is(err, step.err) {
				t.Errorf("%+v: sent %q and returned %v", step, verb, err)
			}
			pass(time.Second)
		}
		w, _, err := widgets.Get(key)
		require.Equal(t, fmt.Sprintln(w.APIVersion, w.Kind, w.Spec.Size, err), "example.com/v1 Widget 2 <nil>\n")
	})
}

func TestClusterScopedObjectIsCreatedPatchedAndDeleted(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		nodes, key := informer.New[corev1.Node](c.group, informer.Config{}), types.NamespacedName{Name: "big"}
		c.start()
		for _, zone := range []string{"a", "b"} {
			require.NoError(t, nodes.CreateOrPatch(t.Context(), key, func(n *corev1.Node) error {
				n.Labels = map[string]string{"zone": zone}
				return nil
			}))
			pass(time.Second)
		}
		node, _, err := nodes.Fetch(t.Context(), key)
		require.NoError(t, errors.Join(err, nodes.Delete(t.Context(), &node)))
		require.Equal(t, node.Labels["zone"], "b")
		require.Equal(t, len(c.Objects("nodes")), 0)
	})
}

func TestDeleteLeavesARecreatedObjectAlone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		widgets := c.startWidgets()
		old := cached(t, widgets)
		for range 2 {
			require.NoError(t, widgets.Delete(t.Context(), old))
			require.Equal(t, len(c.Objects("widgets")), 0)
		}
		c.Apply("widgets/default/web", `metadata: {uid: recreated}`)
		require.NoError(t, widgets.Delete(t.Context(), old))
		require.Equal(t, len(c.Objects("widgets")), 1)
	})
}

func TestInvalidWriteReportsTheFix(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		noGadgets := informer.New[gadget](c.group, informer.Config{Resource: gadgetResource}) // no object shows this kind's scope
		widgets := c.startWidgets()
		renamed, w, unread := cached(t, widgets), cached(t, widgets), &Widget{}
		unread.Namespace, unread.Name = "default", "web"
		c.Fail("/status$", apierrors.NewNotFound(widgetResource.GroupResource(), "web"))
		// A real API server responds like this to a request that lacks the namespace.
		c.Fail("/v1/gadgets/web$", &apierrors.StatusError{ErrStatus: metav1.Status{Status: metav1.StatusFailure, Code: http.StatusNotFound}})
		c.Fail("/v1/gadgets$", apierrors.NewMethodNotSupported(widgetResource.GroupResource(), "create"))
		noNamespace := types.NamespacedName{Name: "web"}
		_, _, fetchErr := noGadgets.Fetch(t.Context(), noNamespace)
		for _, err := range []error{fetchErr, noGadgets.CreateOrPatch(t.Context(), noNamespace, func(*gadget) error { return nil })} {
			require.Contains(t, fmt.Sprint(err), "the key has a namespace only if the kind is namespaced")
		}
		_, _, fetchErr = widgets.Fetch(t.Context(), noNamespace)
		for _, err := range []error{fetchErr, widgets.CreateOrPatch(t.Context(), noNamespace, func(*Widget) error { return nil })} {
			require.Contains(t, fmt.Sprint(err), "the namespace is empty")
		}
		for want, err := range map[string]error{
			"patch Widget default/web: the object has no resourceVersion; pass":      widgets.Patch(t.Context(), unread, func() { unread.Spec.Size = 2 }),
			"delete Widget default/web: the object has no UID; pass":                 widgets.Delete(t.Context(), unread),
			"the change renamed Widget default/web to default/db; leave":             widgets.Patch(t.Context(), renamed, func() { renamed.Name = "db" }),
			"has no status subresource; use Apply or Patch, or enable it in the CRD": widgets.PatchStatus(t.Context(), w, func() { w.Status.Phase = "Done" }),
		} {
			require.Contains(t, fmt.Sprint(err), want)
		}
		require.Equal(t, c.writes.take(), "")
	})
}

func TestMissingRequiredFieldReportsTheFix(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		widgets := c.startWidgets()
		c.Fail("/status$", apierrors.NewInvalid(widgets.Kind().GroupKind(), "web", field.ErrorList{field.Required(field.NewPath("status", "ready"), "")}))
		w := cached(t, widgets)
		err := widgets.PatchStatus(t.Context(), w, func() { w.Status.Phase = "Done" })
		require.Contains(t, fmt.Sprint(err), "status.ready: Required value", "make the field a pointer")
	})
}

func TestChildInAnotherNamespaceThanItsOwnerIsRejected(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, errs := newCluster(t), &recorder{}
		c.Apply("configmaps/default/web", `{}`)
		configMaps, secrets := informer.New[corev1.ConfigMap](c.group, informer.Config{}), informer.New[corev1.Secret](c.group, informer.Config{})
		informer.NewController(configMaps, func(ctx context.Context, owner *corev1.ConfigMap) (reconcile.Result, error) {
			child := &corev1.Secret{Namespace: "other", Name: "web"}
			child.OwnerReferences = []metav1.OwnerReference{*metav1.NewControllerRef(owner, configMaps.Kind())}
			errs.add(fmt.Sprint(errorOf(secrets.Apply(ctx, manager, child)), errorOf(secrets.Create(ctx, child))))
			return reconcile.Result{}, nil
		}, reconcile.PoolConfig{})
		c.start()
		require.Equal(t, strings.Count(errs.take(), "its owner default/web is in another namespace"), 2)
		require.Equal(t, c.writes.take(), "")
	})
}
