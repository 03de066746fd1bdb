package simulation

import (
	"slices"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/sharding"

	"millrace/test/simulation/apiserver"
)

// ShardedInvariants returns the invariants for sharded replicas, which have no leader and each cache only their own namespaces.
func ShardedInvariants() []Invariant {
	alone := []string{"I7", "I8", "I9b"}
	all := slices.DeleteFunc(Invariants(), func(i Invariant) bool { return slices.Contains(alone, i.ID) })
	return append(all,
		Invariant{"I7s", "the caches of all replicas together have as many objects as the server, and the queues are empty", shardCachesConverge},
		Invariant{"I8s", "only the shard that owns a namespace writes to it, using UID or resourceVersion preconditions", shardsWriteOwnNamespaces},
	)
}

// shardCachesConverge checks invariant I7s through the metrics: the object counts of all shards add up to the server's, and at least one cache has
// the latest resourceVersion. A replica without a shard has no caches or queues.
func shardCachesConverge(f *Facts, report report) Check {
	return Check{OnEnd: func() {
		for pod, metrics := range f.Metrics {
			if metrics == "" {
				report("%s has no metrics", pod)
			}
			for resource := range f.ObjectCounts {
				checkFIFODrained(pod, metrics, resource, report)
			}
			queuesAreEmpty(pod, metrics, report)
		}
		for resource, held := range f.ObjectCounts {
			if resource == "nodes" {
				eachShardCachesAllNodes(f, report)
				continue
			}
			sum, newest := 0.0, 0.0
			for _, metrics := range f.Metrics {
				sum += cachedObjects(metrics, resource)
				newest = max(newest, metric(metrics, `informer_store_resource_version{resource="`+resource+`"}`))
			}
			if sum != float64(held) {
				report("the shards cache %g %s in total, but the server has %d", sum, resource, held)
			}
			if newest < float64(f.LatestVersions[resource]) && held > 0 {
				report("the newest cache of %s is at resourceVersion %g, want at least %d", resource, newest, f.LatestVersions[resource])
			}
		}
	}}
}

func cachedObjects(metrics, resource string) (count float64) {
	for _, tier := range []string{"plain", "packed"} {
		count += max(0, metric(metrics, `informer_store_objects{resource="`+resource+`",tier="`+tier+`"}`))
	}
	return count
}

// eachShardCachesAllNodes checks that every replica that watches pods also caches every Node, because Nodes are not sharded.
func eachShardCachesAllNodes(f *Facts, report report) {
	for pod, metrics := range f.Metrics {
		if metric(metrics, `informer_store_objects{resource="pods",tier="plain"}`) < 0 {
			continue
		}
		cached := cachedObjects(metrics, "nodes")
		version := metric(metrics, `informer_store_resource_version{resource="nodes"}`)
		if cached != float64(f.ObjectCounts["nodes"]) || version < float64(f.LatestVersions["nodes"]) {
			report("%s caches %g nodes at version %g; the server has %d at version %d", pod, cached, version,
				f.ObjectCounts["nodes"], f.LatestVersions["nodes"])
		}
	}
}

// An assignment is a namespace range that the holder of a shard Lease owned for some time.
type assignment struct {
	lease, pod, text string
	to               time.Time // when the range or the Lease holder changed; zero while the assignment is current
	renewed          time.Time // when the last renewal was sent
}

func (c *assignment) holds(namespace string) bool {
	from, to, _ := strings.Cut(c.text, "-")
	hash := "0x" + sharding.HashField(namespace)
	return !sharding.HexLess(hash, from) && sharding.HexLess(hash, to)
}

// assignmentLog is the history of shard assignments, derived only from Lease writes.
type assignmentLog struct{ claims []*assignment }

// see records a write to a shard Lease.
func (l *assignmentLog) see(e apiserver.Exchange) {
	lease := apiserver.As[coordinationv1.Lease](e.After)
	pod, text := "", lease.Annotations["millrace/claim"]
	if lease.Spec.HolderIdentity != nil {
		pod = *lease.Spec.HolderIdentity
	}
	var stands *assignment
	for _, c := range l.claims {
		switch {
		case c.lease != lease.Name || !c.to.IsZero():
		case c.pod != pod || c.text != text:
			c.to = e.At
		default:
			stands = c
		}
	}
	if stands == nil && pod != "" && text != "" {
		stands = &assignment{lease: lease.Name, pod: pod, text: text}
		l.claims = append(l.claims, stands)
	}
	if stands != nil {
		stands.renewed = e.Sent
	}
}

// allows reports whether the sender of a write owned the namespace when it sent the write.
func (l *assignmentLog) allows(e apiserver.Exchange, maxDelay time.Duration) bool {
	pod, _, _ := strings.Cut(e.Actor, ".")
	return slices.ContainsFunc(l.claims, func(c *assignment) bool {
		return c.pod == pod && c.holds(e.Key.Namespace) && (c.to.IsZero() || !e.Sent.After(c.to)) && e.Sent.Sub(c.renewed) <= maxDelay
	})
}

// shardsWriteOwnNamespaces checks invariant I8s: a shard writes only to its own namespaces. It hashes namespaces with the Kubernetes library instead
// of the controller's code.
func shardsWriteOwnNamespaces(f *Facts, report report) Check {
	var claimed assignmentLog
	return Check{OnExchange: func(e apiserver.Exchange) {
		if !isController(e.Actor) || !e.Committed() {
			return
		}
		if e.Resource == "leases" && e.After != nil && strings.HasPrefix(e.Key.Name, "millrace-shard-") {
			claimed.see(e)
			return
		}
		if !work(e.Request) {
			return
		}
		if what := missingPrecondition(e); what != "" {
			report("%s has no %s precondition", e.Request, what)
		}
		if !claimed.allows(e, f.RenewDeadline) {
			report("%s was sent although %s does not own the namespace", e.Request, e.Actor)
		}
	}}
}
