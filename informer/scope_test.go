package informer_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/informer"
	"millrace/reconcile"
	"millrace/reflector"
	"millrace/test/util/require"
)

// Guarantee 9: a cache does not say that an object is missing if it could not hold that object.
func TestReadOutsideWhatIsWatchedReturnsAnError(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		for _, path := range []string{"configmaps/default/web", "configmaps/other/web", "nodes/web"} {
			c.Apply(path, `{}`)
		}
		watch := func(source reflector.Config) *informer.Informer[corev1.ConfigMap] {
			return informer.New[corev1.ConfigMap](c.group, informer.Config{Reflector: source})
		}
		all, other := watch(reflector.Config{}), watch(reflector.Config{Namespace: "other"})
		named, notDefault := watch(reflector.Config{FieldSelector: "metadata.name=db"}), watch(reflector.Config{FieldSelector: "metadata.namespace!=default"})
		nodes := informer.New[corev1.Node](c.group, informer.Config{})
		c.start()

		for want, err := range map[string]error{
			`ConfigMap default/web is not watched: the informer's namespaces are other; add "default"`: getError(other, web),
			"ConfigMap default/ is not watched: the informer's namespaces are other":                   listError(other, "default"),
			"the informer's field selector is metadata.name=db; use Fetch":                             getError(named, web),
			"the informer's field selector is metadata.namespace!=default":                             listError(notDefault, "default"),
			"the namespace is empty, and the kind is namespaced; set the namespace":                    getError(all, types.NamespacedName{Name: "web"}),
			"the kind is cluster-scoped; remove the namespace":                                         getError(nodes, web),
		} {
			require.Contains(t, fmt.Sprint(errors.Is(err, informer.ErrNotWatched), err), "true", want)
		}
		missing := types.NamespacedName{Namespace: "other", Name: "db"}
		require.NoError(t, errors.Join(getError(all, missing), getError(other, missing), getError(named, missing), getError(notDefault, missing),
			listError(other, "other"), listError(other, ""), listError(named, "default"), getError(nodes, types.NamespacedName{Name: "db"})))
	})
}

func getError[T any](from *informer.Informer[T], key types.NamespacedName) error {
	_, _, err := from.Get(key)
	return err
}

func listError[T any](from *informer.Informer[T], namespace string) error {
	_, err := from.List(namespace)
	return err
}

func keysOf(t *testing.T) func([]Widget, error) string {
	t.Helper()
	return func(widgets []Widget, err error) string {
		require.NoError(t, err)
		keys := make([]string, len(widgets))
		for i := range widgets {
			keys[i] = informer.Key(&widgets[i]).String()
		}
		return strings.Join(keys, " ")
	}
}

func TestInformerWatchesSeveralNamespacesWithOnlyTheirPermissions(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(t)
		c.Forbid("/v1/widgets$|/namespaces/c/")
		c.Apply("widgets/b/one", `spec: {parts: [x, z]}`)
		c.Apply("widgets/a/two", `spec: {parts: [x]}`)
		c.Apply("widgets/c/three", `spec: {parts: [x]}`)
		widgets := informer.New[Widget](c.group, informer.Config{Resource: widgetResource, Namespaces: []string{"b", "a", "b"}})
		withPart := informer.IndexBy(widgets, "parts", func(w *Widget) []string { return w.Spec.Parts })
		c.start()

		keys := keysOf(t)
		require.Equal(t, []string{keys(widgets.List("")), keys(widgets.List("b")), keys(withPart("x")), keys(withPart("z"))},
			[]string{"a/two b/one", "b/one", "a/two b/one", "b/one"})
		require.Contains(t, fmt.Sprint(listError(widgets, "c")), "the informer's namespaces are a, b")

		c.Apply("widgets/a/two", `spec: {parts: [z]}`)
		c.Delete("widgets/b/one")
		pass(time.Second)
		require.Equal(t, []string{keys(withPart("x")), keys(withPart("z"))}, []string{"", "a/two"})

		require.Equal(t, len(widgets.Indexers()), 2)
		defer func() { require.Contains(t, fmt.Sprint(recover()), "call Indexers instead of Indexer") }()
		widgets.Indexer()
	})
}

// Guarantee 4 holds in each namespace, and a quiet namespace delays no other.
func TestControllerOfSeveralNamespacesReadsItsOwnWrites(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, config := newCluster(t), informer.Config{Namespaces: []string{"a", "b", "quiet"}}
		c.secretLag = 2 * time.Second
		configMaps, secrets := informer.New[corev1.ConfigMap](c.group, config), informer.New[corev1.Secret](c.group, informer.Config{})
		copies := informer.New[corev1.Secret](c.group, config)
		var reconciles recorder
		var start time.Time
		informer.NewController(configMaps, func(ctx context.Context, owner *corev1.ConfigMap) (reconcile.Result, error) {
			_, found, err := copies.Get(informer.Key(owner))
			reconciles.add(fmt.Sprint(owner.Namespace, " ", time.Since(start).Truncate(time.Second), " ", found))
			if err == nil && !found {
				_, err = copies.Create(ctx, &corev1.Secret{Namespace: owner.Namespace, Name: owner.Name})
			}
			return reconcile.Result{Requeue: !found}, err
		}, reconcile.PoolConfig{}).Owns(secrets).Owns(copies)
		c.start()
		pass(time.Minute)
		for _, namespace := range []string{"a", "b"} {
			start = time.Now()
			c.Apply("configmaps/"+namespace+"/web", `{}`)
			pass(time.Minute)
		}
		// The owner of this Secret is in a namespace that the controller does not watch.
		c.Apply("secrets/c/web", `metadata: {ownerReferences: [{apiVersion: v1, kind: ConfigMap, name: web, uid: u, controller: true}]}`)
		pass(time.Minute)
		require.Equal(t, reconciles.take(), "a 0s false; a 2s true; b 0s false; b 2s true")
	})
}
