package simulation

import (
	"testing"
	"time"
)

// Invariant I11 limits the connection attempts per outage. If overlapping outages were recorded separately, attempts could count against the wrong outage.
func TestOverlappingAPIServerOutagesAreRecordedAsOne(t *testing.T) {
	w := newWorld(Plan{Seed: 1, Workload: "one step"}, Config{})
	first, second := w.takeDown(), w.takeDown()
	first()
	if out := w.facts.outages; len(out) != 1 || !out[0].to.IsZero() {
		t.Errorf("after the first cause ended: got %+v, want one open outage", out)
	}
	second()
	if out := w.facts.outages; len(out) != 1 || out[0].to.Before(out[0].from) || out[0].dials != 0 {
		t.Errorf("after both causes ended: got %+v, want one closed outage", out)
	}
	w.takeDown()()
	if out := w.facts.outages; len(out) != 2 || out[1].to.Equal(time.Time{}) {
		t.Errorf("after another outage: got %+v, want two closed outages", out)
	}
}
