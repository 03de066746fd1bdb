package buildcache

import (
	"cmp"
	"fmt"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/base/pac"
)

// A Kind says where the code of a run comes from.
type Kind string

// The kinds of Scope. A run of the kind Unknown saves nothing.
const (
	Branch      Kind = "branch"
	PullRequest Kind = "pull request"
	Local       Kind = "local"
	Unknown     Kind = "unknown"
)

// A Scope is a set of runs that trust each other's caches.
type Scope struct {
	Project string `json:"project,omitempty"` // the Repository of Pipelines-as-Code
	Kind    Kind   `json:"kind,omitempty"`
	Name    string `json:"name,omitempty"`
	Target  string `json:"target,omitempty"` // the branch that a pull request would change
}

// ScopeOf returns the scope of a top-level run. A child's annotations do not count, because taskRunSpecs can override them.
func ScopeOf(run metav1.Object) Scope {
	annotations := run.GetAnnotations()
	branch := func(key string) string {
		return fmt.Sprintf("%.255s", strings.TrimPrefix(annotations[key], "refs/heads/"))
	}
	project, source, target := branch(pac.Repository), branch(pac.SourceBranch), branch(pac.TargetBranch)
	_, named := annotations[crds.AnnotationCacheBranch]
	switch {
	case annotations[crds.AnnotationLocalSource] != "" && !pac.Created(run) && (!named || branch(crds.AnnotationCacheBranch) != ""):
		return Scope{Kind: Local}
	case project != "" && branch(pac.PullRequest) != "":
		return Scope{project, PullRequest, branch(pac.PullRequest) + " (" + source + ")", target}
	case project != "" && source == target && source != "":
		return Scope{Project: project, Kind: Branch, Name: source}
	case pac.Created(run), branch(crds.AnnotationCacheBranch) == "" && (named || run.GetLabels()["triggers.tekton.dev/eventlistener"] != ""),
		strings.Contains(branch(crds.AnnotationCacheBranch), "$("):
		return Scope{Project: project, Kind: Unknown}
	default:
		return Scope{Kind: Branch, Name: cmp.Or(branch(crds.AnnotationCacheBranch), "main")}
	}
}

func (s Scope) String() string {
	text := strings.TrimSpace(string(s.Kind) + " " + s.Name)
	if s.Project != "" {
		text += " of " + s.Project
	}
	return text
}

func (s Scope) isDefault() bool { return s.Kind == Branch && (s.Name == "main" || s.Name == "master") }

// preference returns how well a state that was saved in other suits s. Zero forbids restoring it.
func (s Scope) preference(other Scope) int {
	switch {
	case other.Project == s.Project && other.Kind == s.Kind && other.Name == s.Name:
		return 3
	case s.isDefault(), other.Kind != Branch, other.Project != s.Project && s.Kind != Local && s.Kind != Unknown:
		return 0
	case other.Name == s.Target:
		return 2
	case other.isDefault():
		return 1
	default:
		return 0
	}
}

// importance orders entries for removal, so that many pull requests cannot displace a branch.
func (s Scope) importance() int {
	switch {
	case s.isDefault():
		return 2
	case s.Kind == Branch:
		return 1
	default:
		return 0
	}
}
