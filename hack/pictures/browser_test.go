//go:build e2e

package main

import (
	"context"
	"errors"
	"fmt"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"
	"github.com/chromedp/chromedp/kb"
	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"

	"millrace/fifo"
	"millrace/indexer"
	"millrace/internal/controller/inspect"
	"millrace/reconcile"
	"millrace/reflector"
	"millrace/test/util/require"
	"millrace/workqueue"
)

func TestDebugPageIsUsableWithKeyboardOnly(t *testing.T) {
	inspector := inspect.New("v1.2.3", func() bool { return true })
	store := indexer.New("taskruns")
	deltas := fifo.New(store, fifo.Config{})
	inspector.Resource("taskruns").Attach(reflector.New(nil, "taskruns", deltas, reflector.Config{}), deltas, store)
	controller := inspector.Controller("taskrun", "taskruns")
	queue := workqueue.New(workqueue.Config[types.NamespacedName]{Trace: controller.Queue(workqueue.Trace[types.NamespacedName]{})})
	pool := reconcile.NewPool("taskrun", queue, func(context.Context, types.NamespacedName) (reconcile.Result, error) {
		return reconcile.Result{}, errors.New("<b>quota</b>")
	}, reconcile.PoolConfig{Trace: controller.Pool(reconcile.Trace{})})
	controller.Attach(queue, pool)
	queue.Add(types.NamespacedName{Namespace: "ci", Name: "build"}, workqueue.Cause{Source: "pods", Event: "update"})
	var workers errgroup.Group
	workers.Go(func() error { return pool.Run(klog.NewContext(t.Context(), klog.Logger{})) })
	t.Cleanup(func() { require.NoError(t, workers.Wait()) })
	server := httptest.NewServer(inspector.Handler())
	defer server.Close()

	ctx, closeBrowser := newBrowser(t.Context(), "chromium")
	defer closeBrowser()
	for width, scheme := range map[int]string{375: "dark", 1280: "light"} {
		_, err := screenshot(ctx, server.URL+"/debug/pipeline", width, scheme)
		require.NoError(t, err)
		for id, want := range map[string]string{
			"replica": "v1.2.3, this replica is the leader", "connection": "live", "resources": "taskruns", "report-title": "ci/build",
			"events": "<b>quota</b>", // shown as text, not parsed as HTML
		} {
			got, err := chromedp.Run(ctx, chromedp.Evaluate[string](fmt.Sprintf("document.getElementById(%q).textContent", id)))
			if err != nil || !strings.Contains(got, want) {
				t.Errorf("%d px: #%s is %q, want %q in it (error: %v)", width, id, got, want, err)
			}
		}
		require.NoError(t, chromedp.Do(ctx, chromedp.KeyEvent("p")))
		require.NoError(t, waitFor(ctx, `document.getElementById("connection").textContent === "paused"`))
		require.NoError(t, chromedp.Do(ctx, chromedp.KeyEvent(kb.Escape)))
		require.NoError(t, waitFor(ctx, `document.getElementById("report").hidden`))
	}
}
