package crcache_test

import (
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"millrace/test/simulation/apiserver"
	"millrace/test/util/require"
)

func TestIdleKindWithoutBookmarksIsNotRelisted(t *testing.T) {
	for name, create := range bothCaches {
		synctest.Test(t, func(t *testing.T) {
			t.Log(name)
			s := serverWithPods(t, apiserver.Config{})
			r := record(t, startCache(t, s, create, cache.Options{}), &corev1.Pod{})
			pass(time.Hour)
			s.Apply("pods/ns/c")
			pass(time.Second)
			require.Equal(t, r.summary(), []string{"ns/a initial", "ns/b initial", "ns/c add"})
		})
	}
}

// Guarantee 6: the pod gets the resourceVersion of the version that the restore has lost.
func TestRelistAfterARestoreReplacesALostVersion(t *testing.T) {
	for name, create := range bothCaches {
		synctest.Test(t, func(t *testing.T) {
			t.Log(name)
			s := serverWithPods(t, apiserver.Config{})
			backup := s.Backup()
			c := startCache(t, s, create, cache.Options{})
			record(t, c, &corev1.Pod{})
			s.Apply("pods/ns/a", "metadata: {labels: {app: lost}}")
			pass(time.Second)
			var lost, pod corev1.Pod
			require.NoError(t, c.Get(t.Context(), podA, &lost))
			allow := s.Forbid("GET")
			s.Restore(backup, 0)
			s.Apply("pods/ns/a", "metadata: {labels: {app: kept}}")
			s.Apply("pods/ns/c")
			s.Apply("pods/ns/d")
			s.Compact()
			allow()
			pass(2 * time.Minute)
			require.NoError(t, c.Get(t.Context(), podA, &pod))
			require.Equal(t, []string{pod.ResourceVersion, pod.Labels["app"]}, []string{lost.ResourceVersion, "kept"})
		})
	}
}

// A handler must not edit its object. If it does, the index function gives other values when the object is deleted.
func TestDeletedObjectLeavesAnIndexWhoseValuesHaveChanged(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newServer(t, apiserver.Config{})
		c := startCache(t, s, bytesCache, cache.Options{})
		require.NoError(t, c.IndexField(t.Context(), &corev1.Pod{}, "team", func(o client.Object) []string { return []string{o.GetLabels()["team"]} }))
		informer, err := c.GetInformer(t.Context(), &corev1.Pod{})
		require.NoError(t, err)
		_, err = informer.AddEventHandler(toolscache.ResourceEventHandlerFuncs{AddFunc: func(o any) {
			pod, _ := o.(*corev1.Pod)
			delete(pod.Labels, "team")
		}})
		require.NoError(t, err)
		found := func() int {
			pass(time.Second)
			var pods corev1.PodList
			require.NoError(t, c.List(t.Context(), &pods, client.InNamespace("ns"), client.MatchingFields{"team": "x"}))
			return len(pods.Items)
		}
		s.Apply("pods/ns/a", "metadata: {labels: {team: x}}")
		require.Equal(t, found(), 1)
		s.Delete("pods/ns/a")
		require.Equal(t, found(), 0)
		s.Apply("pods/other/b", "metadata: {labels: {team: z}}")
		require.Equal(t, found(), 0)
	})
}
