package origin

import (
	"encoding/json"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"millrace/crds"
	"millrace/internal/formats/pac"
)

// Parent returns the PipelineRun whose origin a run shares, or nil if the run has its own.
func Parent(kind string, run metav1.Object) *metav1.OwnerReference {
	owner := metav1.GetControllerOfNoCopy(run)
	// A pull request's YAML can name any owner. A real nested run lacks this label; see pac.Hide.
	mayBeForged := kind == crds.KindPipelineRun && run.GetLabels()[pac.Repository] != ""
	if owner == nil || owner.Kind != crds.KindPipelineRun || mayBeForged {
		return nil
	}
	return owner
}

// Of returns the origin of a run that has no [Parent]. status holds its status annotations.
// If the run has not started, or an earlier release started it, its metadata decides.
func Of(run metav1.Object, status map[string]string) Origin { return Decide(run, status, nil, nil) }

// Decide is like [Of], for a run that is about to start. definition holds the annotations of its Pipeline or Task, and defaults
// those of its namespace.
func Decide(run metav1.Object, status, definition, defaults map[string]string) Origin {
	if owner := metav1.GetControllerOfNoCopy(run); owner != nil && owner.Kind == crds.KindPipelineRun {
		return Orphan()
	}
	if stored, ok := status[crds.StatusCodeOrigin]; ok {
		var o Origin
		if json.Unmarshal([]byte(stored), &o) != nil || o.Kind == "" {
			return unknown(User, "status.annotations["+crds.StatusCodeOrigin+"] was modified")
		}
		return o
	}
	unnamed := Origin{Kind: Unnamed}
	if branch, ok := defaults[crds.AnnotationCacheBranch]; ok {
		if unnamed = fromBranchName(User, branch); unnamed.Untrusted != "" {
			unnamed.Untrusted = "the namespace's default names no branch; " + setBranch
		}
	}
	// The definition's value is ignored, but its author did not mean the run to replace the caches of other runs.
	if _, ok := definition[crds.AnnotationCacheBranch]; ok {
		unnamed = unknown(User, "a Pipeline or Task cannot name the branch; "+setBranch)
	}
	return fromMetadata(run, unnamed)
}

// Orphan returns the origin of a run whose top-level PipelineRun cannot be identified.
func Orphan() Origin { return unknown(User, "the run's top-level PipelineRun is unknown") }

// Record returns the status annotations that store o.
func (o Origin) Record() map[string]string {
	raw, _ := json.Marshal(o) //nolint:errchkjson // strings and a number always encode
	return map[string]string{crds.StatusCodeOrigin: string(raw)}
}

// Undecided reports whether a run has its own origin, and has not stored it.
func Undecided(run metav1.Object, status map[string]string) bool {
	owner := metav1.GetControllerOfNoCopy(run)
	return status[crds.StatusCodeOrigin] == "" && (owner == nil || owner.Kind != crds.KindPipelineRun)
}

// Reads reports whether an origin is read from the label or annotation with this key. A run must not inherit such a key from
// its Pipeline or Task.
func Reads(key string) bool {
	return isTrigger(key) || slices.Contains([]string{
		labelEventListener, labelTrigger, crds.LabelPipelineRun, crds.AnnotationCacheBranch, crds.AnnotationLocalSource,
		crds.AnnotationCacheProject, crds.AnnotationCopied, crds.LabelDashboardRerunOf, crds.AnnotationRepository, crds.AnnotationUploadedFrom,
		pac.Repository, pac.PullRequest, pac.SourceBranch, pac.TargetBranch, pac.URL, pac.SourceURL, pac.EventType, pac.GitProvider,
	}, key)
}

// Continuing returns the origin of a run that takes the pipeline and the files of an earlier run.
func (o Origin) Continuing(earlier Origin) Origin {
	if o.MayContinue(earlier) {
		return o
	}
	return o.distrust("the run reuses the tasks of a run with the origin " + earlier.String())
}

// LimitCopy edits the metadata of a new run that was copied from a run with the origin o, so that it keeps that origin
// if it can, and gets no more trust. A copy loses the keys of Pipelines-as-Code and the original's status.
func (o Origin) LimitCopy(copied *metav1.ObjectMeta) {
	if _, triggered := copied.Labels[labelEventListener]; triggered || copied.Annotations[crds.AnnotationConcurrencyPolicy] == crds.ConcurrencyCancel {
		metav1.SetMetaDataAnnotation(copied, crds.AnnotationCopied, "true")
	}
	own := Of(copied, nil)
	named := o.Kind == Branch || o.Kind == Tag || o.Kind == PullRequest
	mayBeDefault := o.Creator != PAC && o.Project == declaredProject(copied) && o.Untrusted == ""
	switch {
	case own.Untrusted != "", own.SameTrust(o):
	case own.Kind == Unnamed && o == fromBranchName(User, "main"):
		// Release 0.7.0 stored this origin for every run that named no branch. If it is the namespace's default, the copy gets it too.
	case own.Kind == Unnamed && named && mayBeDefault:
		// The original had the namespace's default.
		metav1.SetMetaDataAnnotation(copied, crds.AnnotationCacheBranch, o.ref())
	default:
		metav1.SetMetaDataAnnotation(copied, crds.AnnotationCacheBranch, "")
	}
}
