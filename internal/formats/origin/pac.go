package origin

import (
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/formats/pac"
)

// fromPAC returns the origin of a run that Pipelines-as-Code created.
//
// A number does not prove a pull request: a GitHub App also gives one to the push of a merged commit. Nor does the event's type,
// which is the same for comments on commits and on pull requests. But no pull request has its target's repository and branch.
func fromPAC(annotations map[string]string) Origin {
	number, source := annotations[pac.PullRequest], annotations[pac.SourceBranch]
	event, branch := annotations[pac.EventType], fromRef(strings.TrimSpace(annotations[crds.AnnotationCacheBranch]))
	pushed, sameRef := targetOf(annotations)
	if isBitbucketCloudPush(annotations) {
		number = ""
	}
	looksLikePush := sameRef && sameRepository(annotations) && mayBePush(event)
	o := Origin{Source: pushed, Creator: PAC}
	switch {
	case annotations[pac.Repository] == "":
		o = unknown(PAC, "the annotations of Pipelines-as-Code are missing")
	case event == pac.Incoming && branch != pushed: // the caller names the branch that has the YAML, and may pass any commit as a param
		o = unknown(PAC, "an incoming webhook can build any commit; if this one builds its branch, "+setBranch)
		o.Target = pushed.Name
	case event == pac.Incoming && sameRef:
	case number != "" && !looksLikePush:
		o.Source = Source{Kind: PullRequest, Name: limited(number) + " (" + fromRef(source).Name + ")", Target: pushed.Name}
	case !sameRef, event != "" && !mayBePush(event):
		o = unknown(PAC, "the event of Pipelines-as-Code is neither a push nor a pull request")
	case isComment(event): // Pipelines-as-Code does not record the comment's text
		o = o.distrust("a comment on a commit started the run, and can replace its revision and other params")
	case isCheckRerun(annotations):
		o = o.distrust("a re-run of a check does not say whether it builds a branch or a tag")
	case annotations[crds.AnnotationLocalSource] != "":
		o = o.distrust("the run has uploaded files")
	case branch.Name != "" && branch != pushed && !IsDefaultBranch(branch.Name): // naming the default branch could only raise the trust
		o = o.distrust(crds.AnnotationCacheBranch + " is not the pushed branch; remove it")
	}
	o.Project = limited(annotations[pac.Repository])
	return o
}

// targetOf returns the branch or tag that an event targets, and whether the event's source is the same reference.
//
// For a push, both annotations start as the pushed reference. Each time Pipelines-as-Code evaluates an on-cel-expression of any
// file in .tekton, it may remove BranchPrefix from either one. So the longer one is closer to the truth.
func targetOf(annotations map[string]string) (_ Source, sameRef bool) {
	source, target, event := annotations[pac.SourceBranch], annotations[pac.TargetBranch], annotations[pac.EventType]
	sameRef = source == target
	if (isPush(event) || event == pac.Incoming) && withoutPrefixes(source) == withoutPrefixes(target) {
		sameRef = true
		if len(source) > len(target) {
			target = source
		}
	}
	if isBitbucketCloudPush(annotations) {
		// The source is the state before the push, which a new branch or tag lacks. Only a tag's target is a full reference.
		if sameRef || !strings.HasPrefix(target, TagPrefix) {
			return Source{Kind: Branch, Name: limited(target)}, target != ""
		}
		sameRef = true
	}
	return fromRef(target), sameRef && target != ""
}

func withoutPrefixes(ref string) string {
	for strings.HasPrefix(ref, BranchPrefix) {
		ref = ref[len(BranchPrefix):]
	}
	return ref
}

func isBitbucketCloudPush(annotations map[string]string) bool {
	return annotations[pac.GitProvider] == "bitbucket-cloud" && annotations[pac.EventType] == "push"
}

// isCheckRerun reports whether an event that looks like a push is GitHub's "Re-run" on a check. Its references are short, even a
// tag's. Unlike a push whose references were both shortened, it has no source repository.
func isCheckRerun(annotations map[string]string) bool {
	return strings.HasPrefix(annotations[pac.GitProvider], "github") && !sameRepository(annotations) &&
		!strings.HasPrefix(annotations[pac.SourceBranch], "refs/") && !strings.HasPrefix(annotations[pac.TargetBranch], "refs/")
}

// mayBePush reports whether Pipelines-as-Code uses this type of event for a pushed commit, or for a comment on one.
func mayBePush(event string) bool { return isPush(event) || isComment(event) }

func isPush(event string) bool { return event == "push" || event == "Push" || event == "Tag Push" }

func isComment(event string) bool { return strings.HasSuffix(event, "-comment") }

func sameRepository(annotations map[string]string) bool {
	source := annotations[pac.SourceURL]
	return source != "" && (source == annotations[pac.URL] || source == annotations[pac.URL]+"/browse") // Bitbucket Data Center adds the suffix
}

// writtenForPAC reports whether a run that Pipelines-as-Code did not create comes from a file in .tekton, or from a copy of
// a run's spec. "tkn pipeline start --last" copies no metadata, but the spec usually names the original's git Secret.
func writtenForPAC(run metav1.Object) bool {
	var workspaces []crds.WorkspaceBinding
	var params crds.Params
	switch run := run.(type) {
	case *crds.PipelineRun:
		workspaces, params = run.Spec.Workspaces, run.Spec.Params
	case *crds.TaskRun:
		workspaces, params = run.Spec.Workspaces, run.Spec.Params
	}
	isGitSecret := func(name string) bool { return strings.HasPrefix(name, pac.GitSecretPrefix) }
	return slices.ContainsFunc(slices.Collect(maps.Keys(run.GetAnnotations())), isTrigger) ||
		slices.ContainsFunc(workspaces, func(b crds.WorkspaceBinding) bool { return b.Secret != nil && isGitSecret(b.Secret.SecretName) }) ||
		slices.ContainsFunc(params, func(p crds.Param) bool { return isGitSecret(p.Value.StringVal) })
}

// isTrigger reports whether an annotation, such as on-event, makes Pipelines-as-Code create runs from a file.
func isTrigger(annotation string) bool { return strings.HasPrefix(annotation, pac.Prefix+"on-") }
