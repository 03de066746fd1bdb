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
	// DivisionLease names the Lease that stores the shard assignments. Its holder is the last
	// writer.
	DivisionLease = "millrace-shards"
	leasePrefix   = "millrace-shard-" // followed by the shard number

	assignmentsAnnotation = "millrace/division"
	rangeClaimAnnotation  = "millrace/claim"   // the range that the holder may be working on
	weightsAnnotation     = "millrace/weights" // a hash range, followed by the bytes in each of its hash buckets

	// Selector is the label selector for the shard Leases and the Lease with the shard assignments.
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

// A leaseSnapshot is the parsed result of one list of the Leases.
type leaseSnapshot struct {
	assignments      Division
	assignmentsLease *coordinationv1.Lease // nil until the shard assignments are first written
	shards           []shardState          // indexed by shard number
}

type shardState struct {
	lease           *coordinationv1.Lease // nil if the Lease does not exist
	holder          string                // empty if the Lease is free or expired
	expired         bool
	heldOrFreeSince time.Time // when this replica saw the Lease become held or free
	claimedRange    *Range    // nil if the holder claims no range
	weightsRange    Range     // the hash range that the published buckets cover
	hashBuckets     []Cell    // empty if the range has no objects
	hasWeights      bool
}

func (v leaseSnapshot) heldShards() (all []int) {
	for i, s := range v.shards {
		if s.holder != "" {
			all = append(all, i)
		}
	}
	return all
}

// conflictingClaim describes another shard whose claimed range overlaps r, or returns "".
func (v leaseSnapshot) conflictingClaim(ownShard int, r Range) string {
	for i, s := range v.shards {
		if i != ownShard && s.claimedRange != nil && s.claimedRange.Overlaps(r) {
			return fmt.Sprintf("shard Lease %s, which %s holds, claims the hash range %v", leaseName(i), s.holder, *s.claimedRange)
		}
	}
	return ""
}

func (v leaseSnapshot) noRangeClaimed() bool { return v.conflictingClaim(-1, Range{}) == "" }

// allRangesClaimed reports whether each shard claims exactly the range that is assigned to it.
func (v leaseSnapshot) allRangesClaimed() bool {
	for i, s := range v.shards {
		assigned, isAssigned := v.assignments.Of(i)
		if isAssigned != (s.claimedRange != nil) || isAssigned && *s.claimedRange != assigned {
			return false
		}
	}
	return true
}

// hasAllClaimsAndWeights reports whether every range is claimed and has current weights. Until
// then, a range that is moving between shards may look empty, and rebalancing could move it back.
func (v leaseSnapshot) hasAllClaimsAndWeights() bool {
	return v.allRangesClaimed() && !slices.ContainsFunc(v.shards, func(s shardState) bool { return s.claimedRange != nil && !s.hasCurrentWeights() })
}

func (s shardState) hasCurrentWeights() bool {
	return s.hasWeights && s.claimedRange != nil && s.weightsRange == *s.claimedRange
}

// mergedBuckets merges the hash buckets that all shards published. It uses outdated buckets only
// for hashes that no current ones cover.
func (v leaseSnapshot) mergedBuckets() []Cell {
	var published []Cell
	for _, s := range v.shards {
		if s.hasCurrentWeights() {
			published = append(published, s.hashBuckets...)
		}
	}
	for _, s := range v.shards {
		if s.hasCurrentWeights() {
			continue
		}
		for _, c := range s.hashBuckets {
			if !slices.ContainsFunc(v.shards, func(o shardState) bool { return o.hasCurrentWeights() && o.claimedRange.Holds(c.From) }) {
				published = append(published, c)
			}
		}
	}
	return coverHashSpace(published)
}

// nextAssignments returns new shard assignments, and whether to apply them because a replica joined or
// left, or because the load is imbalanced.
func (v leaseSnapshot) nextAssignments(settleTime time.Duration) (Division, bool) {
	members := v.heldShards()
	next := Divide(v.assignments, members, v.mergedBuckets())
	switch {
	case len(members) == 0:
		return Division{}, false
	case len(v.assignments.Shares) == 0:
		return next, true
	}
	memberLeft, memberJoined := false, false
	for i, s := range v.shards {
		_, isAssigned := v.assignments.Of(i)
		if isAssigned == (s.holder != "") {
			continue
		}
		// Do not wait settleTime for an expired Lease, because its holder has already been gone for
		// a whole lease duration.
		memberLeft = memberLeft || isAssigned && (s.expired || time.Since(s.heldOrFreeSince) >= settleTime)
		memberJoined = memberJoined || !isAssigned && time.Since(s.heldOrFreeSince) >= settleTime
	}
	if memberLeft {
		return next, true
	}
	if v.noRangeClaimed() {
		return next, memberJoined // no replica is working, so rebalancing costs nothing
	}
	if !v.hasAllClaimsAndWeights() {
		return Division{}, false
	}
	return next, memberJoined || len(members) == len(v.assignments.Shares) && rebalanceRelievesOverload(v.assignments, next, v.mergedBuckets())
}
