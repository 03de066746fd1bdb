// Package shard divides namespaces between replicas.
//
// One replica's caches may not fit a large cluster. With sharding, each replica caches and
// reconciles one range of namespace hashes, and no two replicas may work on the same namespace. A single range keeps the watch selector short.
//
//	namespace ──FNV-1a──▶ 0x0000…                                              …ffff
//	Division              ├─ millrace-shard-1 ─┼─ millrace-shard-0 ─┼─ millrace-shard-3 ─┤
//
//	replica ──holds──▶ Lease millrace-shard-0: its claimed range and that range's weights
//	        ◀──reads── Lease millrace-shards:  the Division
//
// Each replica holds one shard Lease, and extra replicas stand by. The holder of the lowest shard
// writes the [Division] when a replica joins or leaves, or when the load is imbalanced. Ranges have
// equal weight (cached bytes), not equal width, because FNV-1a hashes similar names close together.
//
// A claim is a Lease annotation that names the range its holder may be working on. [Member.Run]
// writes the claim first and then lists the Leases, so the later of two overlapping claims always
// sees the earlier one:
//
//	list ─▶ write claim ─▶ list: no overlap? ─▶ work, and poll for changes
//	  ▲                                                     │ range changed
//	  └──────── remove or replace claim ◀── work returns ◀──┘
//
// An unsharded [Leader] follows the same order: it takes its Lease and then checks for claims.
// On a conflict the leader keeps its Lease and the Member withdraws, so they cannot deadlock.
//
// # Guarantees
//
//  1. Work starts only after a list shows this replica's claim and no overlapping claim or leader.
//     The claim stays until work returns. If a user deletes the Lease, work stops at the next poll.
//  2. A replica that cannot renew its Lease stops before its range moves. The caller's leader
//     election must enforce this. Other replicas measure expiry with their own clocks.
//  3. A new Division assigns every namespace to exactly one shard that has a holder.
//  4. No new range exceeds the mean weight by more than one namespace or 1/128 of a range.
//  5. A replacement that arrives within MemberConfig.Settle inherits the range. No other range moves.
//
// # Concurrency
//
// Constructors start no goroutines. Member.Run blocks, and runs one polling goroutine during work.
// The elector and the Member share one [Leases], which serializes their writes.
package shard
