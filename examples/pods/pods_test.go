package main

import (
	"bytes"
	"context"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/test/simulation/apiserver"
	"millrace/test/util/require"
	"millrace/test/util/testserver"
)

func TestExamplePrintsPodEventsFromWatchToReconcile(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		server := testserver.Start(t, apiserver.Config{})
		var out syncBuffer
		server.Go(func(ctx context.Context) error { return run(ctx, server.Config(), &out) })
		synctest.Wait()

		user, key := server.Actor("user"), types.NamespacedName{Namespace: "default", Name: "web"}
		_, err := user.Create("pods", map[string]any{
			"apiVersion": "v1", "kind": "Pod", "metadata": map[string]any{"namespace": key.Namespace, "name": key.Name},
			"spec": map[string]any{"containers": []any{map[string]any{"name": "web", "image": "nginx"}}},
		})
		require.NoError(t, err)
		synctest.Wait()
		_, err = user.Patch("pods", "status", key, `{"status": {"phase": "Running"}}`)
		require.NoError(t, err)
		synctest.Wait()
		_, err = user.Delete("pods", key, metav1.DeleteOptions{GracePeriodSeconds: new(int64)})
		require.NoError(t, err)
		time.Sleep(time.Second)
		require.Contains(t, out.String(),
			"watch      watch-listing → watching\n",
			"event      create default/web, ",
			"key        default/web because of pods create →1001\n",
			"queue      default/web: idle → ready\n",
			"reconcile  default/web is Pending [pods create →1001]\n",
			"reconcile  default/web is Running [pods update 1001→1002]\n",
			"reconcile  default/web is gone [",
		)
	})
}

// syncBuffer is a buffer that is safe for concurrent use.
type syncBuffer struct {
	mu   sync.Mutex
	text bytes.Buffer
}

func (s *syncBuffer) Write(p []byte) (int, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.text.Write(p)
}

func (s *syncBuffer) String() string {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.text.String()
}
