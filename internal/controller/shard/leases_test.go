package shard

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/tools/leaderelection/resourcelock"
)

func newFakeLeases() *fakeLeases { return &fakeLeases{leases: map[string]*coordinationv1.Lease{}} }

// A Lease may be renewed while a slow List response is in transit. So the time that the List takes must not count towards the Lease's expiry.
func TestLatencyOfListRequestDoesNotCountTowardsLeaseExpiry(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFakeLeases()
		s.setLease(t, leaseName(1), "b", nil)
		l := NewLeases(s, Config{Shards: 2, Identity: "a", LeaseDuration: 15 * time.Second, Timeout: time.Minute})
		expired := func() bool {
			v, err := l.listLeases(t.Context())
			if err != nil {
				t.Fatal(err)
			}
			return v.shards[1].expired
		}
		if expired() {
			t.Error("expired when first seen")
		}
		time.Sleep(2 * time.Second)
		s.slow = 14 * time.Second
		if expired() {
			t.Error("expired after only 2s were observed without a renewal")
		}
		s.slow = 0
		if !expired() {
			t.Error("not expired after 16s without a renewal")
		}
	})
}

// A corrupt Lease annotation is logged once, and again only if its value changes or it was valid in between.
func TestInvalidAnnotationIsLoggedOncePerValue(t *testing.T) {
	s := newFakeLeases()
	l := NewLeases(s, Config{Shards: 2, Identity: "a", LeaseDuration: time.Hour})
	var out logBuffer
	wantLogged := func(when string, claims, weights, divisions int, change func()) {
		t.Helper()
		change()
		before := [...]int{out.count("Cannot parse a shard's range"), out.count("Cannot parse a shard's weight"),
			out.count("Cannot parse the shard assignments; rebalancing all namespaces")}
		for range 3 {
			if _, err := l.listLeases(out.newContext(t)); err != nil {
				t.Fatal(err)
			}
		}
		said := [...]int{out.count("Cannot parse a shard's range") - before[0], out.count("Cannot parse a shard's weight") - before[1],
			out.count("Cannot parse the shard assignments; rebalancing all namespaces") - before[2]}
		if want := [...]int{claims, weights, divisions}; said != want {
			t.Errorf("%s: logged invalid claims, weights and assignments %v times, want %v", when, said, want)
		}
	}
	on := func(shard int, claim, weights string) func() {
		return func() {
			s.setLease(t, leaseName(shard), "b", map[string]string{rangeClaimAnnotation: claim, weightsAnnotation: weights})
		}
	}
	good := Range{}.String()
	wantLogged("no annotations", 0, 0, 0, func() { s.setLease(t, leaseName(1), "b", nil) })
	wantLogged("both are invalid", 1, 1, 0, on(1, "?", "?"))
	wantLogged("its holder has renewed it", 0, 0, 0, on(1, "?", "?"))
	wantLogged("another invalid claim", 1, 0, 0, on(1, "??", "?"))
	wantLogged("another shard", 1, 0, 0, on(0, "??", ""))
	wantLogged("both are valid", 0, 0, 0, on(1, good, good))
	wantLogged("invalid again", 1, 1, 0, on(1, "??", "?"))
	wantLogged("the division", 0, 0, 1, func() { s.setLease(t, DivisionLease, "b", map[string]string{assignmentsAnnotation: "?"}) })
	wantLogged("it is gone", 0, 0, 0, func() { delete(s.leases, leaseName(1)) })
	wantLogged("and there again", 1, 1, 0, on(1, "??", "?"))
}

// A hung request must not keep a replica from renewing its Lease or noticing a new shard assignment.
func TestEveryRequestHasATimeout(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newFakeLeases()
		l := NewLeases(s, Config{Shards: 2, Identity: "a", LeaseDuration: 15 * time.Second, Timeout: 5 * time.Second})
		hold(t, l)
		s.hang = true
		for what, request := range map[string]func(context.Context) error{
			"list":   func(ctx context.Context) error { _, err := l.listLeases(ctx); return err },
			"claim":  func(ctx context.Context) error { return l.writeRangeClaim(ctx, &Range{}) },
			"divide": func(ctx context.Context) error { return l.writeAssignments(ctx, leaseSnapshot{}, Division{}) },
		} {
			began := time.Now()
			ctx, cancel := context.WithTimeout(t.Context(), time.Hour)
			if err := request(ctx); !errors.Is(err, context.DeadlineExceeded) || time.Since(began) != 5*time.Second {
				t.Errorf("%s: after %v: %v", what, time.Since(began), err)
			}
			cancel()
		}
	})
}

// hold acquires a shard Lease through l, with the same calls as client-go's leader elector.
func hold(t *testing.T, l *Leases) {
	t.Helper()
	if _, _, err := l.Get(t.Context()); !apierrors.IsNotFound(err) {
		t.Fatal(err)
	}
	if err := l.Create(t.Context(), recordFor(l)); err != nil {
		t.Fatal(err)
	}
}

func recordFor(l *Leases) resourcelock.LeaderElectionRecord {
	return resourcelock.LeaderElectionRecord{HolderIdentity: l.Identity(), LeaseDurationSeconds: 15}
}

func TestWritingAssignmentsKeepsOtherLabels(t *testing.T) {
	s, l, _ := twoShards(t)
	lease := s.leases[DivisionLease].DeepCopy()
	lease.Labels = map[string]string{"backup": "yes"}
	if err := l.writeAssignments(t.Context(), leaseSnapshot{assignmentsLease: lease}, Division{Version: 2}); err != nil {
		t.Fatal(err)
	}
	if got := s.leases[DivisionLease].Labels; got["backup"] != "yes" || len(got) != len(leaseLabels())+1 {
		t.Errorf("got the labels %v, want backup and %v", got, leaseLabels())
	}
}
