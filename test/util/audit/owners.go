package audit

import (
	"fmt"
	"maps"
	"slices"
)

// IsWrite reports whether the request's verb changes an object.
func (r Request) IsWrite() bool {
	return slices.Contains([]string{"create", "update", "patch", "delete"}, r.Verb)
}

// Owners maps each namespace to the controller replicas that wrote to it, in order of time. Consecutive writes by one replica count as one entry.
type Owners map[string][]string

// OwnersOf infers from an audit log's write requests which replicas owned each namespace. The callback returns the replica that sent a request.
func OwnersOf(writes []Request, replica func(Request) string) Owners {
	owners := Owners{}
	for _, r := range slices.SortedStableFunc(slices.Values(writes), func(a, b Request) int { return a.Received.Compare(b.Received) }) {
		owners[r.Namespace] = slices.Compact(append(owners[r.Namespace], replica(r)))
	}
	return owners
}

// Replicas returns the sorted names of the replicas that wrote in any namespace.
func (o Owners) Replicas() []string {
	all := slices.Concat(slices.Collect(maps.Values(o))...)
	slices.Sort(all)
	return slices.Compact(all)
}

// Moves counts how many times a namespace moved from one replica to another.
func (o Owners) Moves() (n int) {
	for _, turns := range o {
		n += len(turns) - 1
	}
	return n
}

// Problems returns a message for each of the given namespaces that:
//   - changed owner more than maxMoves times,
//   - returned to an earlier owner, which means that two replicas owned it at once, or
//   - has no writes, which may mean that the audit log is incomplete.
func (o Owners) Problems(namespaces []string, maxMoves int) (problems []string) {
	for _, ns := range namespaces {
		switch turns := o[ns]; {
		case len(turns) == 0:
			problems = append(problems, "the audit log shows no write in "+ns)
		case len(slices.Compact(slices.Sorted(slices.Values(turns)))) != len(turns):
			problems = append(problems, fmt.Sprintf("%s returned to an earlier replica: %q", ns, turns))
		case len(turns)-1 > maxMoves:
			problems = append(problems, fmt.Sprintf("%s had the owners %q, want at most %d moves", ns, turns, maxMoves))
		}
	}
	return problems
}
