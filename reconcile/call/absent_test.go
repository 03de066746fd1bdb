package call

import (
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// After a NotFound response, the run is skipped for 10 seconds (AbsentFor), so that its delete event can arrive. If no event arrives,
// each reconcile reads the run from the API server. A recreated run with the same name is not affected.
func TestDeletedRunInStaleCacheIsSkippedForTenSecondsThenRechecked(t *testing.T) {
	var a Absent
	key, now := types.NamespacedName{Namespace: "ci", Name: "build"}, time.Unix(0, 0)
	look := func(what string, uid types.UID, at time.Time, wantWait time.Duration, wantAsk bool) {
		t.Helper()
		if wait, ask := a.Look(key, uid, at); wait != wantWait || ask != wantAsk {
			t.Errorf("%s: got wait %s, live read %t", what, wait, ask)
		}
	}
	look("nothing was noted", "u1", now, 0, false)
	a.Note(key, "u1", now)
	look("half the time", "u1", now.Add(AbsentFor/2), AbsentFor/2, false)
	look("AbsentFor has passed", "u1", now.Add(AbsentFor), 0, true)
	look("once more", "u1", now.Add(2*AbsentFor), 0, true)
	a.Note(key, "u1", now.Add(2*AbsentFor))
	look("noted again", "u1", now.Add(2*AbsentFor), AbsentFor, false)
	a.Found(key)
	look("the server has it", "u1", now.Add(2*AbsentFor), 0, false)
	a.Note(key, "u1", now)
	look("another run of its name", "u2", now, 0, false)
	a.Note(key, "u1", now)
	look("removed from the cache", "", now, 0, false)
	if len(a.byKey) != 0 {
		t.Errorf("the entries %v are still remembered, want none", a.byKey)
	}
}
