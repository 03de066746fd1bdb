package indexer_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/types"
	"k8s.io/klog/v2"
	"k8s.io/klog/v2/textlogger"

	"millrace/fifo"
	"millrace/indexer"
)

func TestLookupLogsOneHintIfKeyHasMissingOrUnexpectedNamespace(t *testing.T) {
	for _, c := range []struct{ cached, requested, want string }{
		{"", "ci", "with handler.EnqueueClusterOwner"},
		{"ci", "", "with handler.EnqueueOwner"},
		{"ci", "other", ""},
		{"", "", ""},
	} {
		var log strings.Builder
		ctx, cancel := context.WithCancel(klog.NewContext(t.Context(), textlogger.NewLogger(textlogger.NewConfig(textlogger.Output(&log)))))
		cancel()
		x := indexer.New("things")
		if err := x.Run(ctx, fifo.New(x, fifo.Config{})); err != nil {
			t.Fatal(err)
		}
		missing := types.NamespacedName{Namespace: c.requested, Name: "b"}
		if x.Object(missing); log.Len() > 0 {
			t.Errorf("%+v: an empty cache logged %q", c, log.String())
		}
		o := scan(t, fmt.Sprintf(`{"metadata":{"namespace":%q,"name":"a","uid":"u","resourceVersion":"1"}}`, c.cached))
		x.Apply(fifo.Entry{Key: o.Key(), Deltas: []fifo.Delta{added(o)}, ResourceVersion: "1"})
		for range 2 {
			if _, found, err := indexer.Read[map[string]any](x).Get(missing); found || err != nil {
				t.Errorf("%+v: found %t, error %v", c, found, err)
			}
		}
		if got := log.String(); !strings.Contains(got, c.want) || strings.Count(got, "\n") != min(len(c.want), 1) {
			t.Errorf("%+v: logged %q", c, got)
		}
	}
}
