package reconcile

import (
	"context"
	"strconv"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

type currentCache struct{}

func (*currentCache) WaitFor(context.Context, string) error { return nil }
func (*currentCache) Rewinds() int                          { return 0 }

func TestReadYourWritesTrackerForgetsKeysWithoutPendingWrites(t *testing.T) {
	g, cache := NewGate(), &currentCache{}
	for _, name := range []string{"a", "b", "c"} {
		key := types.NamespacedName{Name: name}
		g.Wrote(key, cache, "7")
		if name == "b" {
			g.Doubt(key)
		}
		if err := g.Wait(t.Context(), key); err != nil {
			t.Fatal(err)
		}
		g.Clear(key)
	}
	if len(g.pendingByKey) != 0 {
		t.Errorf("%d keys are remembered", len(g.pendingByKey))
	}
}

func TestHotLoopDetectorUsesBoundedMemory(t *testing.T) {
	var l hotLoopDetector
	var e recentWrites
	now := time.Now()
	for i := range 10_000 {
		key := types.NamespacedName{Name: strconv.Itoa(i)}
		now = now.Add(10 * time.Millisecond)
		l.recordReconcile(key, true, now)
		e.record(key, strconv.Itoa(i))
	}
	if len(l.streaks) > 2*minStreakPruneThreshold { // the detector should track only about the 1,000 most recent keys
		t.Errorf("%d streaks, want at most %d", len(l.streaks), 2*minStreakPruneThreshold)
	}
	if len(e.versionsByKey) > maxRecentKeys || len(e.insertionOrder) > maxRecentKeys {
		t.Errorf("writes of %d keys, want at most %d", len(e.versionsByKey), maxRecentKeys)
	}
	last := types.NamespacedName{Name: "9999"}
	for i := range 100 {
		e.record(last, "again "+strconv.Itoa(i))
	}
	if own := e.take(last); len(own) != maxWritesPerKey || own[maxWritesPerKey-1] != "again 99" {
		t.Errorf("of one key these writes are known: %v", own)
	}
	if own := e.take(last); len(own) != 0 {
		t.Errorf("what was taken is still there: %v", own)
	}
}
