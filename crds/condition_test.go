package crds

import (
	"encoding/json"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
)

var noon = time.Date(2026, 1, 2, 12, 0, 0, 0, time.UTC)

func unknown(reason, message string) Condition {
	return Condition{Type: ConditionSucceeded, Status: corev1.ConditionUnknown, Reason: reason, Message: message}
}

// Guarantee 4: a new reason or message alone does not change lastTransitionTime.
func TestTransitionTimeChangesOnlyWithStatus(t *testing.T) {
	var conditions Conditions

	// Adding the first condition sets lastTransitionTime.
	set(t, &conditions, unknown("Started", ""), noon, true)
	wantTime(t, conditions, noon)

	// Setting an identical condition a minute later changes nothing.
	set(t, &conditions, unknown("Started", ""), noon.Add(time.Minute), false)
	wantTime(t, conditions, noon)

	// The reason and message change while the status stays Unknown, so lastTransitionTime stays the same.
	set(t, &conditions, unknown("ExceededNodeResources", "no node has room"), noon.Add(2*time.Minute), true)
	set(t, &conditions, unknown("Pending", "no node has room"), noon.Add(3*time.Minute), true)
	set(t, &conditions, unknown("Pending", "pulling"), noon.Add(4*time.Minute), true)
	wantTime(t, conditions, noon)

	// The status changes to False, which updates lastTransitionTime.
	failed := Condition{Type: ConditionSucceeded, Status: corev1.ConditionFalse, Reason: "Failed"}
	set(t, &conditions, failed, noon.Add(5*time.Minute), true)
	wantTime(t, conditions, noon.Add(5*time.Minute))

	if len(conditions) != 1 {
		t.Errorf("%d conditions of one type", len(conditions))
	}
}

// A condition must compare equal after a JSON round trip. Otherwise every reconcile would write the status.
func TestConditionIsUnchangedAfterRoundTrip(t *testing.T) {
	var conditions Conditions
	odd := noon.Add(123456789 * time.Nanosecond).In(time.FixedZone("away", 3600))
	set(t, &conditions, unknown("Running", ""), odd, true)

	raw, err := json.Marshal(conditions)
	must(t, err)
	var back Conditions
	must(t, json.Unmarshal(raw, &back))
	if !back[0].LastTransitionTime.Equal(&conditions[0].LastTransitionTime) {
		t.Errorf("set at %v, read back as %v", conditions[0].LastTransitionTime, back[0].LastTransitionTime)
	}
	set(t, &back, unknown("Running", ""), odd.Add(time.Hour), false)
}

func TestSettingAConditionKeepsConditionsOfOtherTypes(t *testing.T) {
	conditions := Conditions{{Type: "Ready", Status: corev1.ConditionTrue}}
	set(t, &conditions, unknown("Started", ""), noon, true)
	if len(conditions) != 2 || conditions[0].Type != "Ready" {
		t.Errorf("got the conditions %+v, want two, Ready first", conditions)
	}
	if _, ok := conditions.Get("Absent"); ok {
		t.Error("found a condition that is not there")
	}
}

func TestConditionOmitsZeroTime(t *testing.T) {
	raw, err := json.Marshal(Condition{Type: "Ready", Status: corev1.ConditionTrue})
	must(t, err)
	if want := `{"type":"Ready","status":"True"}`; string(raw) != want {
		t.Errorf("wrote %s, want %s", raw, want)
	}
}

func set(t *testing.T, conditions *Conditions, condition Condition, now time.Time, want bool) {
	t.Helper()
	if changed := conditions.Set(condition, now); changed != want {
		t.Errorf("setting %q %q changed: %t, want %t", condition.Reason, condition.Message, changed, want)
	}
}

func wantTime(t *testing.T, conditions Conditions, want time.Time) {
	t.Helper()
	condition, ok := conditions.Get(ConditionSucceeded)
	if !ok || !condition.LastTransitionTime.Time.Equal(want) {
		t.Errorf("last transition at %v, want %v", condition.LastTransitionTime, want)
	}
}
