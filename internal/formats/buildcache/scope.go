package buildcache

import (
	"strings"

	"millrace/internal/formats/origin"
)

// The kinds of Scope. A run of the kind Unknown saves nothing.
const (
	Branch      = origin.Branch
	PullRequest = origin.PullRequest
	Local       = origin.Local
	Unknown     = origin.Unknown
)

// A Scope is a set of runs that trust each other's caches. The record stores it.
type Scope struct {
	Project string      `json:"project,omitempty"` // see origin.Source
	Kind    origin.Kind `json:"kind,omitempty"`
	Name    string      `json:"name,omitempty"`
	Target  string      `json:"target,omitempty"` // the branch to restore, if the scope has no cache
}

// ScopeOf returns the scope of the runs with this origin. The record stores a tag, and a pull request that
// crds.AnnotationCacheBranch names, as a branch.
func ScopeOf(o origin.Origin) Scope {
	switch {
	case o.Untrusted != "" && o.Kind == Branch:
		return Scope{Project: o.Project, Kind: Unknown, Target: o.Name}
	case o.Untrusted != "":
		return Scope{Project: o.Project, Kind: Unknown, Target: o.Target}
	case o.Kind == origin.Tag:
		return Scope{Project: o.Project, Kind: Branch, Name: origin.TagPrefix + o.Name}
	case o.Kind == Branch && strings.HasPrefix(o.Name, origin.TagPrefix): // a branch must not get the scope of a tag
		return Scope{Project: o.Project, Kind: Branch, Name: origin.BranchPrefix + o.Name}
	case o.Kind == PullRequest && o.Project == "":
		return Scope{Kind: Branch, Name: o.Name}
	default:
		return Scope(o.Source)
	}
}

func (s Scope) String() string {
	if s.Kind == origin.Unnamed {
		s.Kind = "runs without a branch"
	}
	if s.isTag() {
		s.Kind, s.Name = origin.Tag, strings.TrimPrefix(s.Name, origin.TagPrefix)
	}
	return origin.Source(s).String()
}

func (s Scope) isTag() bool { return s.Kind == Branch && strings.HasPrefix(s.Name, origin.TagPrefix) }

func (s Scope) isDefault() bool { return s.Kind == Branch && origin.IsDefaultBranch(s.Name) }

// preference returns how well a state that was saved in other suits s. Zero forbids restoring it.
func (s Scope) preference(other Scope) int {
	switch {
	case other.Project == s.Project && other.Kind == s.Kind && other.Name == s.Name:
		return 3
	case s.isDefault(), other.Kind != Branch, other.isTag(), other.Project != s.Project && (s.Project != "" || s.Kind == Branch):
		return 0
	case other.Name == s.Target && other.Project == s.Project:
		return 2
	case other.isDefault():
		return 1
	default:
		return 0
	}
}

// importance orders entries for removal, so that many pull requests or tags cannot displace a branch.
func (s Scope) importance() int {
	switch {
	case s.isDefault():
		return 2
	case s.Kind == Branch && !s.isTag(), s.Kind == origin.Unnamed:
		return 1
	default:
		return 0
	}
}
