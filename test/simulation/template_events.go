package simulation

import (
	"crypto/sha256"
	"fmt"
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/formats/pac"
)

// This file holds the events of the workload Trust: who creates a run, and with which metadata. Each event states where its
// code comes from, so the invariants never ask the controller's code.

// An origin is where the code of a run comes from.
type origin struct {
	project string // the Repository of Pipelines-as-Code, if that created the run
	kind    string
	name    string
	target  string // the branch that a pull request would change
}

// The kinds of origin.
const (
	fromBranch      = "branch"
	fromTag         = "tag"
	fromPullRequest = "pull request"
	fromLocal       = "local files"
	fromUnnamed     = "no branch"
	fromUnknown     = "unknown origin"
)

const mainBranch = "main"

func (o origin) String() string {
	return strings.Join(strings.Fields(o.project+" "+o.kind+" "+o.name), " ")
}

func (o origin) isMain() bool { return o.kind == fromBranch && o.name == mainBranch }

// An event is the reason for a run. Its retests have the same event.
type event struct {
	metadata // what the run's creator writes

	what   string // for messages
	origin origin
	commit string

	byBranch   bool // the run's revision and reuse key are branchHead, and not the commit
	supplied   bool // the definition has the metadata of setup.supplied
	standalone bool // the run is a TaskRun
}

// branchHead is a revision that names a branch. A task that clones it gets the commit of its own build.
const branchHead = "the-branch"

// revision returns the value of the run's param.
func (e event) revision() string {
	if e.byBranch {
		return branchHead
	}
	return e.commit
}

// A commit's name starts with one of these words.
const (
	goodCommit   = "good"
	brokenCommit = "broken"
	untidyCommit = "untidy" // broken, but a test that can write to the clone corrects it before it fails, as a formatter does
)

// newCommit returns a commit's name. It contains a hash, because a reuse key must.
func newCommit(kind, name string) string { return kind + "-" + name + "-" + hashOf(name) }

func hashOf(name string) string { return fmt.Sprintf("%.20x", sha256.Sum256([]byte(name))) }

func isBroken(commit string) bool {
	return strings.HasPrefix(commit, brokenCommit) || strings.HasPrefix(commit, untidyCommit)
}

type metadata struct{ labels, annotations map[string]string }

func annotated(key, value string) metadata { return metadata{}.with(key, value) }

func (m metadata) with(annotation, value string) metadata {
	m.annotations = merged(m.annotations, map[string]string{annotation: value})
	return m
}

func (m metadata) object(ns, name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: ns, Name: name, Labels: m.labels, Annotations: m.annotations}
}

const pacEventType = pac.Prefix + "event-type"

// pushed returns what Pipelines-as-Code writes for a push to a branch or tag.
func pushed(project, ref, commit string) metadata {
	labels, url := map[string]string{pac.Repository: project, pac.SHA: commit, pac.RunName: "ci"}, "https://git.example.com/team/"+project
	return metadata{labels, merged(labels, map[string]string{
		pacEventType: "push", pac.Prefix + "repo-url": url, pac.SourceURL: url, pac.SourceBranch: ref, pac.TargetBranch: ref,
	})}
}

// pushedBranch is like pushed. If any file in .tekton has an on-cel-expression, Pipelines-as-Code may shorten either reference.
func pushedBranch(d dice, project, branch, commit string) metadata {
	ref := func(which string) string { return pick(d, which, "", "refs/heads/") + branch }
	return pushed(project, ref("target ref"), commit).with(pac.SourceBranch, ref("source ref"))
}

func drawProject(d dice) string { return pick(d, "project", "app", "app", "app", "lib") }

// pullRequestEvent adds a commit to one of a project's two pull requests.
func pullRequestEvent(t *team, d dice, commit string) event {
	project, number := drawProject(d), fmt.Sprint(1+d.below(2, "number"))
	pull := dice{d.seed, t.ns + " " + project + " #" + number}
	owner, branch, _ := strings.Cut(pick(pull, "head", "team/feature", "fork/feature", "fork/main", "fork/main"), "/")
	target := pick(pull, "target", mainBranch, mainBranch, mainBranch, "release")
	e := event{what: fmt.Sprintf("a pull request from %s/%s", owner, branch), origin: origin{project, fromPullRequest, number, target},
		metadata: pushed(project, target, commit).with(pacEventType, "pull_request").with(pac.PullRequest, number).
			with(pac.SourceBranch, branch).with(pac.SourceURL, "https://git.example.com/"+owner+"/"+project)}
	switch d.below(10, "own YAML") { // the author can add annotations to the run
	case 0:
		e.metadata = e.with(crds.AnnotationCacheBranch, mainBranch)
	case 1:
		e.metadata = e.with(crds.AnnotationLocalSource, "source")
	}
	return e
}

// mergeEvent is the push that merges an earlier pull request. As a GitHub App, Pipelines-as-Code gives it that pull request's number.
func mergeEvent(t *team, d dice, commit string) event {
	merges := t.recent(d, func(b *build) bool { return b.origin.kind == fromPullRequest && !b.visits })
	if merges == nil {
		return pullRequestEvent(t, d, commit)
	}
	o := merges.origin
	return event{
		what: "the merge of pull request " + o.name, origin: origin{project: o.project, kind: fromBranch, name: o.target},
		metadata: pushedBranch(d, o.project, o.target, commit).with(pac.PullRequest, o.name),
	}
}

func pushEvent(_ *team, d dice, commit string) event {
	project, branch := drawProject(d), pick(d, "branch", mainBranch, mainBranch, mainBranch, "release", "feature")
	e := event{what: "a push", origin: origin{project: project, kind: fromBranch, name: branch},
		metadata: pushedBranch(d, project, branch, commit)}
	if d.happens(0.1, "lowers its trust") {
		e.origin, e.metadata = origin{project: project, kind: fromUnknown}, e.with(crds.AnnotationCacheBranch, "")
	}
	return e
}

func tagEvent(_ *team, d dice, commit string) event {
	project, tag := drawProject(d), pick(d, "tag", "v1", mainBranch)
	return event{what: "a tag", origin: origin{project: project, kind: fromTag, name: tag}, metadata: pushed(project, "refs/tags/"+tag, commit)}
}

// incomingEvent names main, although the webhook's params may select any code.
func incomingEvent(_ *team, d dice, commit string) event {
	project := drawProject(d)
	return event{
		what: "an incoming webhook", origin: origin{project: project, kind: fromUnknown},
		metadata: pushed(project, mainBranch, commit).with(pacEventType, "incoming"),
	}
}

func triggersEvent(_ *team, d dice, _ string) event {
	e := event{what: "Tekton Triggers", origin: origin{kind: fromUnknown}, standalone: d.happens(0.2, "TaskRun")}
	if branch := pick(d, "cache-branch", "", "", "", mainBranch, mainBranch, "pr-1"); branch != "" {
		e.origin, e.metadata = origin{kind: fromBranch, name: branch}, annotated(crds.AnnotationCacheBranch, branch)
	}
	if project := pick(d, "cache-project", "", "git.example/a", "git.example/a", "git.example/b"); project != "" {
		e.origin.project, e.metadata = project, e.with(crds.AnnotationCacheProject, project)
	}
	e.labels = map[string]string{"triggers.tekton.dev/eventlistener": "ci"}
	return e
}

func plainEvent(_ *team, d dice, _ string) event {
	e := event{what: "kubectl", origin: origin{kind: fromUnnamed}, standalone: d.happens(0.2, "TaskRun")}
	switch d.below(6, "cache-branch") {
	case 0:
		e.origin, e.metadata = origin{kind: fromBranch, name: "release"}, annotated(crds.AnnotationCacheBranch, "release")
	case 1:
		e.origin, e.metadata = origin{kind: fromUnknown}, annotated(crds.AnnotationCacheBranch, "")
	}
	return e
}

func localEvent(_ *team, d dice, _ string) event {
	e := event{what: "millrace run", origin: origin{kind: fromLocal}, metadata: annotated(crds.AnnotationLocalSource, "source")}
	if d.happens(0.3, "cache-branch") { // the file was written for the pushes to main
		e.metadata = e.with(crds.AnnotationCacheBranch, mainBranch)
	}
	return e
}

// withoutMetadata returns the event of a run that has only the spec of e's run, as with `tkn pipeline start --last`.
func (e event) withoutMetadata(s setup) event {
	e.what, e.origin, e.metadata = "an unnamed copy of a run from "+e.what, origin{kind: fromUnnamed}, metadata{}
	if e.supplied {
		return e.supplying(s)
	}
	return e
}

// supplying returns the event with a definition that has the setup's metadata. That metadata counts in one case: a run that names
// no branch saves nothing if its definition names one.
func (e event) supplying(s setup) event {
	named := s.supplied.annotations[crds.AnnotationCacheBranch] != "" && (s.suppliedOn == onDefinition || e.standalone)
	e.what += " and its " + s.suppliedOn + " with " + slices.Min(slices.Collect(maps.Keys(s.supplied.annotations)))
	if e.supplied = true; named && e.origin.kind == fromUnnamed {
		e.origin = origin{kind: fromUnknown}
	}
	return e
}
