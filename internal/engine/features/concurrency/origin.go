package concurrency

import (
	"fmt"

	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/formats/origin"
	"millrace/wire"
)

// A rank holds what decides whether one run may cancel another: who created its top-level run, and for which event.
type rank struct {
	creator origin.Creator
	event   event
}

// An event says how sure it is that a run builds a push.
type event int

const (
	pullRequest event = iota
	unknownEvent
	push
)

func rankOfOrigin(o origin.Origin) rank {
	switch {
	case o.Creator == origin.User:
		return rank{} // nothing shows why a user started a run
	case o.Kind == origin.PullRequest:
		return rank{creator: o.Creator, event: pullRequest}
	case o.Kind == origin.Branch, o.Kind == origin.Tag:
		return rank{creator: o.Creator, event: push}
	default:
		return rank{creator: o.Creator, event: unknownEvent}
	}
}

// ranks lists every rank. None may cancel one that comes before it.
func ranks() []rank {
	return []rank{
		{origin.PAC, push}, {origin.PAC, unknownEvent}, {origin.PAC, pullRequest},
		{origin.Triggers, push}, {origin.Triggers, unknownEvent}, {origin.Triggers, pullRequest}, {},
	}
}

// mayCancel is false if a run of rank r would not report a result for the other run's commit.
func (r rank) mayCancel(other rank) bool { return r.creator >= other.creator && r.event >= other.event }

// whyNotCancelled explains why a run of rank r does not cancel the other.
func (r rank) whyNotCancelled(other rank) string {
	if r.creator < other.creator {
		return fmt.Sprintf("this run does not cancel runs that %s created", other.creator)
	}
	return "this run may be for a pull request, so it does not cancel a push's run"
}

// topLevelRun returns the run whose origin a run of the kind s shares, or nil if that run is not cached.
func (g *Groups) topLevelRun(s *runKind, run *partialRun) *partialRun {
	kind := crds.KindTaskRun
	if s.cache.Name() == crds.ResourcePipelineRuns {
		kind = crds.KindPipelineRun
	}
	for visited := map[types.UID]bool{}; !visited[run.UID]; kind = crds.KindPipelineRun {
		visited[run.UID] = true
		owner := origin.Parent(kind, run)
		if owner == nil {
			return run
		}
		parent := g.cachedOwnerRun(run.Namespace, wire.Owner{Name: owner.Name, UID: owner.UID})
		if parent == nil {
			break
		}
		decoded, err := wire.Decode[partialRun](parent)
		if err != nil {
			break
		}
		run = &decoded
	}
	return nil
}
