// Package origin decides where the code of a run comes from. Caches, reuse, concurrency groups and "millrace rerun" use its
// answer to decide which runs may affect each other. It does no I/O.
//
// # Guarantees
//
//  1. Only what the creator of the top-level run wrote can give a run trust. A Pipeline, a Task or a step cannot.
//  2. The origin is decided once, and stored in the run's status. Later edits of the run do not change it.
//  3. A run with an empty crds.AnnotationCacheBranch saves nothing, regardless of its creator.
//  4. A run that can be recognised as a copy gets no more trust than the original.
package origin

import (
	"cmp"
	"fmt"
	"regexp"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/formats/pac"
)

// A Kind says what a run builds.
type Kind string

// The kinds of Origin. Runs and the record of caches store these values.
const (
	Branch      Kind = "branch"
	Tag         Kind = "tag"
	PullRequest Kind = "pull request"
	Local       Kind = "local"   // files that "millrace run" uploaded; the name identifies their checkout
	Unnamed     Kind = "unnamed" // a user's run that names no branch, and so may be a copy of any run
	Unknown     Kind = "unknown"
)

// A Creator is the kind of program that created a run.
type Creator int

// The creators, ordered by how many people rely on the outcome of their runs. Runs store these values.
const (
	User Creator = iota
	Triggers
	PAC
)

func (c Creator) String() string {
	switch c {
	case Triggers:
		return "Tekton Triggers"
	case PAC:
		return "Pipelines-as-Code"
	default:
		return "a user"
	}
}

// A Source names the code that a run builds.
type Source struct {
	Project string `json:"project,omitempty"` // the Repository of Pipelines-as-Code, or else crds.AnnotationCacheProject or crds.AnnotationRepository
	Kind    Kind   `json:"kind"`
	Name    string `json:"name,omitempty"`
	Target  string `json:"target,omitempty"` // the branch that a pull request would change
}

func (s Source) String() string {
	text := strings.TrimSpace(string(s.Kind) + " " + s.Name)
	if s.Project != "" {
		text += " of " + s.Project
	}
	return text
}

// An Origin says where the code of a run comes from.
type Origin struct {
	Source

	Creator Creator `json:"creator,omitempty"`
	// Untrusted is set if other runs must not use the run's files. It says why. It is always set for the kind Unknown.
	Untrusted string `json:"untrusted,omitempty"`
}

func (o Origin) String() string {
	if o.Untrusted != "" && o.Kind != Unknown {
		return o.Source.String() + ", untrusted"
	}
	return o.Source.String()
}

// SameTrust reports whether two runs build code from the same source, and both or neither are trusted.
func (o Origin) SameTrust(other Origin) bool {
	return o.Source == other.Source && (o.Untrusted == "") == (other.Untrusted == "")
}

// MayContinue reports whether a run with the origin o may take the files of an earlier run: both build code from the same
// source, and the earlier run has at least as much trust.
func (o Origin) MayContinue(earlier Origin) bool {
	return o.Source == earlier.Source && (o.Untrusted != "" || earlier.Untrusted == "")
}

// distrust returns o with a reason not to trust it. The first reason stays.
func (o Origin) distrust(why string) Origin {
	o.Untrusted = cmp.Or(o.Untrusted, why)
	return o
}

func unknown(creator Creator, why string) Origin {
	return Origin{Kind: Unknown, Creator: creator, Untrusted: why}
}

const (
	labelEventListener = "triggers.tekton.dev/eventlistener"
	labelTrigger       = "triggers.tekton.dev/trigger"

	setBranch   = "set " + crds.AnnotationCacheBranch + " on the run"
	emptyBranch = crds.AnnotationCacheBranch + " is empty, which it also is on a copy of a pull request's run"
	copyOfPAC   = "the run is a copy of one for Pipelines-as-Code, which may build a pull request"
)

// pullRequestName matches the values of crds.AnnotationCacheBranch that the manual gives for a pull request.
var pullRequestName = regexp.MustCompile(`^(pr-)?\d+$`)

// IsCopy reports whether a run says that a user copied it from another, whose metadata it keeps.
func IsCopy(run metav1.Object) bool {
	annotations := run.GetAnnotations()
	return annotations[crds.AnnotationCopied] != "" || annotations[crds.AnnotationRerunOf] != "" || run.GetLabels()[crds.LabelDashboardRerunOf] != ""
}

// IsRepeat reports whether a user has asked for a run of a commit that may have had one before, with a copy, a comment or a check's button.
func IsRepeat(run metav1.Object) bool {
	annotations := run.GetAnnotations()
	event := annotations[pac.EventType]
	repeatedByComment := isComment(event) && event != "ok-to-test-comment"
	repeatedByCheck := isPush(event) && isCheckRerun(annotations)
	return IsCopy(run) || repeatedByComment || repeatedByCheck
}

// Trigger returns EVENTLISTENER/TRIGGER for a run of Tekton Triggers, or "".
func Trigger(run metav1.Object) string {
	return strings.Trim(run.GetLabels()[labelEventListener]+"/"+run.GetLabels()[labelTrigger], "/")
}

// fromMetadata returns the origin of a top-level run. unnamed is the origin of a user's run that names no branch.
func fromMetadata(run metav1.Object, unnamed Origin) Origin {
	_, isTaskRun := run.(*crds.TaskRun)
	branch, named := run.GetAnnotations()[crds.AnnotationCacheBranch]
	_, triggered := run.GetLabels()[labelEventListener]
	creator := User
	if triggered && !IsCopy(run) {
		creator = Triggers
	}
	var o Origin
	switch {
	case run.GetLabels()[crds.LabelPipelineRun] != "", isTaskRun && run.GetLabels()[pac.Repository] != "":
		return unknown(User, "the run is a copy of a pipeline's task, and a pipeline can choose the metadata of its tasks")
	case pac.Created(run) && triggered: // earlier releases let a run inherit either from its Pipeline
		o = fromPAC(run.GetAnnotations()).distrust("the run has the labels of both Tekton Triggers and Pipelines-as-Code")
	case pac.Created(run):
		o = fromPAC(run.GetAnnotations())
	case run.GetAnnotations()[crds.AnnotationLocalSource] != "":
		o = Origin{Kind: Local, Name: fmt.Sprintf("%.12s", run.GetAnnotations()[crds.AnnotationUploadedFrom]), Creator: creator}
	case writtenForPAC(run):
		o = unknown(creator, copyOfPAC)
	case named:
		o = fromBranchName(creator, branch)
	case triggered:
		o = unknown(creator, "the run's branch is unknown; "+setBranch)
	default:
		o = unnamed
	}
	if triggered && o.Kind == Unknown { // a trigger for pushes must not reuse the tasks of one for pull requests
		o.Name = "(trigger " + Trigger(run) + ")"
	}
	if !pac.Created(run) {
		o.Project = declaredProject(run)
	}
	if o.Project == "" && (o.Kind == Local || o.Kind == Unnamed) { // a run joins the branches of a repository only if the user says so
		o.Project = limited(run.GetAnnotations()[crds.AnnotationRepository])
	}
	if named && strings.TrimSpace(branch) == "" {
		return o.distrust(emptyBranch)
	}
	return o
}

func declaredProject(run metav1.Object) string {
	if project := strings.TrimSpace(run.GetAnnotations()[crds.AnnotationCacheProject]); !hasVariable(project) {
		return limited(project)
	}
	return ""
}

// LacksProject reports whether a top-level run with this origin could build any git repository. One trigger can serve many
// repositories, and Tekton Triggers does not record which one has sent an event.
func (o Origin) LacksProject(run metav1.Object) bool {
	_, triggered := run.GetLabels()[labelEventListener]
	return triggered && o.Project == ""
}

func hasVariable(text string) bool {
	return strings.Contains(text, "$(") || strings.Contains(text, "{{")
}

// fromBranchName returns the origin of a run with this value of crds.AnnotationCacheBranch.
func fromBranchName(creator Creator, name string) Origin {
	switch name = strings.TrimSpace(name); {
	case name == "":
		return unknown(creator, emptyBranch)
	case hasVariable(name):
		return unknown(creator, crds.AnnotationCacheBranch+" has a variable; write the branch's name")
	case pullRequestName.MatchString(name):
		return Origin{Kind: PullRequest, Name: name, Creator: creator}
	default:
		return Origin{Source: fromRef(name), Creator: creator}
	}
}

// These prefixes start the full names of git references.
const (
	BranchPrefix = "refs/heads/"
	TagPrefix    = "refs/tags/"
)

// fromRef returns the branch or tag that a git reference names. A short name is a branch's.
func fromRef(ref string) Source {
	if tag, ok := strings.CutPrefix(ref, TagPrefix); ok {
		return Source{Kind: Tag, Name: limited(tag)}
	}
	return Source{Kind: Branch, Name: limited(strings.TrimPrefix(ref, BranchPrefix))}
}

// ref returns the value of crds.AnnotationCacheBranch that names s.
func (s Source) ref() string {
	switch {
	case s.Kind == Tag:
		return TagPrefix + s.Name
	case fromBranchName(User, s.Name).Source != s: // such as a branch whose name is a number
		return BranchPrefix + s.Name
	default:
		return s.Name
	}
}

func limited(name string) string { return fmt.Sprintf("%.255s", name) }

// IsDefaultBranch reports whether a branch has one of the names that a repository's default branch usually has.
func IsDefaultBranch(name string) bool { return name == "main" || name == "master" }
