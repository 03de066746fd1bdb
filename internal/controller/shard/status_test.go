package shard

import (
	"context"
	"strings"
	"testing"

	"k8s.io/klog/v2"
	"k8s.io/klog/v2/textlogger"
)

type logBuffer struct{ strings.Builder }

// newContext returns a context whose logger writes to the buffer.
func (l *logBuffer) newContext(t *testing.T) context.Context {
	t.Helper()
	return klog.NewContext(t.Context(), textlogger.NewLogger(textlogger.NewConfig(textlogger.Output(l))))
}

func (l *logBuffer) count(text string) int { return strings.Count(l.String(), text) }

func TestLogDedupSuppressesRepeats(t *testing.T) {
	var n logDedup
	for i, step := range []struct {
		text string
		want bool
	}{{"", false}, {"a", true}, {"a", false}, {"b", true}, {"a", true}, {"", false}, {"a", true}} {
		if got := n.shouldLog(step.text); got != step.want {
			t.Errorf("step %d, %q: %v", i, step.text, got)
		}
	}
}
