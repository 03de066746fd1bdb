package shard

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
)

const (
	// DivisionLease names the Lease that stores the Division. Its holder is the last writer.
	DivisionLease = "millrace-shards"
	leasePrefix   = "millrace-shard-" // followed by the shard number

	divisionAnnotation = "millrace/division"
	claimAnnotation    = "millrace/claim"   // the range that the holder may be working on
	weightsAnnotation  = "millrace/weights" // a range, a space, and the range's cells

	// Selector is the label selector for the shard Leases and the division Lease.
	Selector = "app.kubernetes.io/component=sharding,app.kubernetes.io/part-of=millrace"
)

func leaseName(shard int) string { return leasePrefix + strconv.Itoa(shard) }

func parseLeaseName(name string) (shard int, ok bool) {
	number, ok := strings.CutPrefix(name, leasePrefix)
	if !ok {
		return 0, false
	}
	shard, err := strconv.Atoi(number)
	return shard, err == nil && shard >= 0 && shard < Most && leaseName(shard) == name
}

// A snapshot is the parsed result of one list of the Leases.
type snapshot struct {
	division      Division
	divisionLease *coordinationv1.Lease // nil until the first division is written
	slots         []slot                // indexed by shard
}

// A slot is the parsed state of one shard's Lease.
type slot struct {
	lease        *coordinationv1.Lease // nil if the Lease does not exist
	holder       string                // empty if the Lease is free or expired
	expired      bool
	since        time.Time // when this replica saw the Lease become held or free
	claim        *Range    // nil if the holder claims no range
	weightsRange Range     // the range that cells describes
	cells        []Cell    // empty if the range has no objects
	hasWeights   bool
}

// members returns the shards that have a holder.
func (v snapshot) members() (all []int) {
	for i, s := range v.slots {
		if s.holder != "" {
			all = append(all, i)
		}
	}
	return all
}

// conflictingClaim describes another shard's claim that overlaps r, or returns "".
func (v snapshot) conflictingClaim(ownShard int, r Range) string {
	for i, s := range v.slots {
		if i != ownShard && s.claim != nil && s.claim.Overlaps(r) {
			return fmt.Sprintf("%s, which %s holds, claims %v", leaseName(i), s.holder, *s.claim)
		}
	}
	return ""
}

func (v snapshot) unclaimed() bool { return v.conflictingClaim(-1, Range{}) == "" }

// fullyClaimed reports whether the claims match the division exactly.
func (v snapshot) fullyClaimed() bool {
	for i, s := range v.slots {
		assigned, isAssigned := v.division.Of(i)
		if isAssigned != (s.claim != nil) || isAssigned && *s.claim != assigned {
			return false
		}
	}
	return true
}

// settled reports whether every range is claimed and has current weights. Rebalancing during a
// handover would miss the moving range's weight and undo the move.
func (v snapshot) settled() bool {
	return v.fullyClaimed() && !slices.ContainsFunc(v.slots, func(s slot) bool { return s.claim != nil && !s.hasCurrentWeights() })
}

func (s slot) hasCurrentWeights() bool {
	return s.hasWeights && s.claim != nil && s.weightsRange == *s.claim
}

// cells merges the published weights. It uses outdated weights only where there are no current
// ones.
func (v snapshot) cells() []Cell {
	var published []Cell
	for _, s := range v.slots {
		if s.hasCurrentWeights() {
			published = append(published, s.cells...)
		}
	}
	for _, s := range v.slots {
		if s.hasCurrentWeights() {
			continue
		}
		for _, c := range s.cells {
			if !slices.ContainsFunc(v.slots, func(o slot) bool { return o.hasCurrentWeights() && o.claim.Holds(c.From) }) {
				published = append(published, c)
			}
		}
	}
	return withGridCells(published)
}

// nextDivision returns a new division, and whether a membership change or imbalance calls for it.
func (v snapshot) nextDivision(settleTime time.Duration) (Division, bool) {
	members := v.members()
	next := Divide(v.division, members, v.cells())
	switch {
	case len(members) == 0:
		return Division{}, false
	case len(v.division.Shares) == 0:
		return next, true
	}
	memberLeft, memberJoined := false, false
	for i, s := range v.slots {
		_, isAssigned := v.division.Of(i)
		if isAssigned == (s.holder != "") {
			continue
		}
		// An expired Lease has already been waited for.
		memberLeft = memberLeft || isAssigned && (s.expired || time.Since(s.since) >= settleTime)
		memberJoined = memberJoined || !isAssigned && time.Since(s.since) >= settleTime
	}
	if memberLeft {
		return next, true
	}
	if v.unclaimed() {
		return next, memberJoined // no replica is working, so rebalancing costs nothing
	}
	if !v.settled() {
		return Division{}, false
	}
	return next, memberJoined || len(members) == len(v.division.Shares) && worthRebalancing(v.division, next, v.cells())
}
