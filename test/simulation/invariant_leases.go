package simulation

import (
	"cmp"
	"slices"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	"k8s.io/apimachinery/pkg/sharding"

	"millrace/test/simulation/apiserver"
)

// onLeaseWrite registers the callback do for each write of a Lease whose name starts with prefix. The argument holder is "" if the Lease has been released.
func (m *monitor) onLeaseWrite(prefix string, do func(e apiserver.Exchange, holder string)) {
	m.onWrite("leases", func(e apiserver.Exchange) {
		if strings.HasPrefix(e.Key.Name, prefix) {
			do(e, *cmp.Or(apiserver.As[coordinationv1.Lease](e.After).Spec.HolderIdentity, new("")))
		}
	})
}

// writesHavePreconditions checks part of invariants I8 and I8s: the controller writes with UID or resourceVersion preconditions.
func writesHavePreconditions(c checker) {
	c.on(workWritten, func(e apiserver.Exchange) {
		// A TaskRun may adopt a pod that was created in advance, which does not change the pod's UID. So deleting such a pod needs a resourceVersion too.
		needsVersion := isReconciled(e.Resource) || e.Verb == "delete" && isWaiting(e.Before)
		switch {
		case e.Verb == "create":
		case e.Resource == "pods" && e.UID == "":
			c.reportf("%s has no UID precondition", e.Request)
		case needsVersion && e.ResourceVersion == "":
			c.reportf("%s has no resourceVersion precondition", e.Request)
		}
	})
}

// onlyLeaderWrites checks part of invariant I8: no process sends a write after its leader Lease has expired or passed to another replica.
func onlyLeaderWrites(c checker) {
	maxDelay := c.config.RenewDeadline + c.config.RetryPeriod
	renewed := map[string]time.Time{} // when each controller process last sent a Lease renewal
	var leader string
	var since time.Time
	c.onLeaseWrite(leaseName, func(e apiserver.Exchange, holder string) {
		if holder != leader {
			leader, since = holder, e.At
		}
		renewed[e.Actor] = e.Sent
	})
	c.on(workWritten, func(e apiserver.Exchange) {
		if last, ok := renewed[e.Actor]; !ok {
			c.reportf("%s was sent by a process that never held the Lease", e.Request)
		} else if late := e.Sent.Sub(last); late > maxDelay {
			c.reportf("%s was sent %s after the last Lease renewal", e.Request, late)
		}
		if leader != replicaOf(e.Actor) && e.Sent.After(since.Add(maxDelay)) {
			c.reportf("%s was sent while %q held the Lease", e.Request, leader)
		}
	})
}

// An assignment records that one replica held a shard Lease, and so owned a range of namespaces, for a period of time.
type assignment struct {
	pod, text string
	to        time.Time // when the range or the Lease holder changed; zero while the assignment is current
	renewed   time.Time // when the last renewal was sent
}

// holds reports whether the namespace's hash is in the assigned range. It uses the hash function of k8s.io/apimachinery, to be independent of the controller.
func (a *assignment) holds(namespace string) bool {
	from, to, _ := strings.Cut(a.text, "-")
	hash := "0x" + sharding.HashField(namespace)
	return !sharding.HexLess(hash, from) && sharding.HexLess(hash, to)
}

// shardsWriteOwnNamespaces checks part of invariant I8s: a replica sends a write only while the object's namespace is assigned to its shard.
func shardsWriteOwnNamespaces(c checker) {
	var history []*assignment
	current := map[string]*assignment{} // by Lease
	c.onLeaseWrite("millrace-shard-", func(e apiserver.Exchange, holder string) {
		if !isController(e.Actor) {
			return
		}
		a, text := current[e.Key.Name], e.After.GetAnnotations()["millrace/claim"]
		if a == nil || a.pod != holder || a.text != text {
			if a != nil {
				a.to = e.At
			}
			a = &assignment{pod: holder, text: text}
			history, current[e.Key.Name] = append(history, a), a
		}
		a.renewed = e.Sent
	})
	c.on(workWritten, func(e apiserver.Exchange) {
		allows := func(a *assignment) bool {
			return a.pod == replicaOf(e.Actor) && a.text != "" && a.holds(e.Key.Namespace) && (a.to.IsZero() || !e.Sent.After(a.to)) &&
				e.Sent.Sub(a.renewed) <= c.config.RenewDeadline
		}
		if !slices.ContainsFunc(history, allows) {
			c.reportf("%s was sent although %s does not own the namespace", e.Request, e.Actor)
		}
	})
}

// noUnexpectedExit checks invariant I9b: a controller process exits only on SIGTERM or during startup. Neither an API error nor the loss of its
// Lease may cause an exit.
func noUnexpectedExit(c checker) {
	begun := map[string]bool{} // processes that have sent a list or watch
	c.on(func(e apiserver.Exchange) bool { return listsOrWatches(e.Request) }, func(e apiserver.Exchange) { begun[e.Actor] = true })
	c.onEnd(func() {
		for _, x := range filtered(c.exits, func(x exit) bool { return x.terminated.IsZero() && begun[x.actor] }) {
			c.reportf("%s exited %s, although it was not told to", x.actor, exitStatus(x.err))
		}
	})
}
