package concurrency

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/internal/api/validation"
	"millrace/internal/base/collect"
	"millrace/internal/engine/variables"
)

// Label is the key of the label that holds a hash of a run's group name.
const Label = crds.LabelQueue

// A membership records a run's group and its place in the queue. It is stored in an annotation.
type membership struct {
	UID    types.UID `json:"uid"` // a copy of the run has another UID, so it is not a member
	Group  string    `json:"group"`
	Limit  int       `json:"limit"`
	Cancel bool      `json:"cancel,omitempty"`
	Joined time.Time `json:"joined"`
	// Subject is set with Cancel; see subjectOf.
	Subject string `json:"subject,omitempty"`
	// Version is the run's first known resourceVersion. It breaks ties in creation time.
	Version string `json:"version"`
}

func hashGroupName(group string) string {
	sum := sha256.Sum256([]byte(group))
	return hex.EncodeToString(sum[:10])
}

func membershipOf(run metav1.Object) (t membership, ok bool) {
	label := run.GetLabels()[Label]
	ok = label != "" && json.Unmarshal([]byte(run.GetAnnotations()[crds.AnnotationQueueTicket]), &t) == nil
	isOwn := t.UID == run.GetUID() // a copy of a run has the annotation too
	isValid := ok && t.Limit > 0 && label == hashGroupName(t.Group)
	return t, isValid && isOwn
}

// Joined reports whether a run has its own, valid queue ticket. The ticket that a copy of a run inherits does not count.
func Joined(run metav1.Object) bool {
	_, ok := membershipOf(run)
	return ok
}

// Join returns the labels and annotations that add a run to its group. They are nil if the run has
// no group, has already joined, or has an ancestor in the same group. Get arrival from
// [Groups.Arrival].
func Join(kind string, run metav1.Object, arrival string, vars func() variables.Set, now time.Time) (labels, annotations map[string]string, err error) {
	runAnnotations := run.GetAnnotations()
	if Joined(run) {
		return nil, nil, nil
	}
	if validation.InFlight(run) {
		runAnnotations = validation.ValidAnnotations(kind, runAnnotations)
	}
	groupTemplate := runAnnotations[crds.AnnotationConcurrencyGroup]
	if err := validation.Annotations(kind, runAnnotations).ToAggregate(); err != nil || groupTemplate == "" {
		return nil, nil, err
	}
	values := vars()
	group, err := expandGroupName(groupTemplate, values)
	if err != nil {
		return nil, nil, err
	}
	if errs := validation.Annotations(kind, map[string]string{crds.AnnotationConcurrencyGroup: group}); len(errs) > 0 {
		return nil, nil, fmt.Errorf("after substitution: %w", errs[0])
	}
	if slices.Contains(ancestorGroupHashes(run), hashGroupName(group)) {
		return nil, nil, nil
	}
	limit, _ := strconv.Atoi(runAnnotations[crds.AnnotationConcurrencyLimit]) // the annotation was validated above
	t := membership{
		UID: run.GetUID(), Group: group, Limit: cmp.Or(limit, 1), Cancel: runAnnotations[crds.AnnotationConcurrencyPolicy] == crds.ConcurrencyCancel,
		Joined: now.UTC(), Version: cmp.Or(arrival, run.GetResourceVersion()),
	}
	if t.Cancel {
		t.Subject = subjectOf(run, values)
	}
	raw, err := json.Marshal(t)
	labels = map[string]string{Label: hashGroupName(group), crds.LabelSlot + hashGroupName(group): string(run.GetUID())}
	annotations = map[string]string{crds.AnnotationQueueTicket: string(raw)}
	// AnnotationStatusMessage says why a parent or a group cancelled a run. This run has no parent and is only now joining its group, so
	// the value was copied from another run. The admission webhook normally clears it, but may have been unavailable.
	if runAnnotations[crds.AnnotationStatusMessage] != "" && !hasParent(run) {
		annotations[crds.AnnotationStatusMessage] = ""
	}
	return labels, annotations, err
}

func hasParent(run metav1.Object) bool {
	owner := metav1.GetControllerOfNoCopy(run)
	return owner != nil && owner.Kind == crds.KindPipelineRun
}

// WithArrival returns a run's status annotations with [crds.StatusArrival] added.
func WithArrival(status map[string]string, arrival string) map[string]string {
	if arrival == "" {
		return status
	}
	return collect.Merged(status, map[string]string{crds.StatusArrival: arrival})
}

// expandGroupName substitutes the variables in a group name. An unknown variable is an error,
// because it would put unrelated runs into one group.
func expandGroupName(group string, vars variables.Set) (string, error) {
	for _, rest := range strings.Split(group, "$(")[1:] {
		name, _, closed := strings.Cut(rest, ")")
		if ref := "$(" + name + ")"; !closed || vars.Text(ref) == ref {
			return "", fmt.Errorf("metadata.annotations[%s]: cannot substitute %s; use a string param or a context variable of the run",
				crds.AnnotationConcurrencyGroup, ref)
		}
	}
	return strings.TrimSpace(vars.Text(group)), vars.Overspent()
}

func ancestorGroupHashes(run metav1.Object) []string {
	if metav1.GetControllerOfNoCopy(run) == nil {
		return nil
	}
	return strings.Fields(run.GetAnnotations()[crds.AnnotationParentQueues])
}

// Inherit copies a run's labels and annotations to a child, except for the run's group membership.
// It also records which slots the child's ancestors hold, so that the child does not wait for them.
func Inherit(labels, annotations map[string]string, parent metav1.Object) {
	maps.Copy(labels, parent.GetLabels())
	for name, value := range parent.GetAnnotations() {
		if !strings.HasPrefix(name, crds.AnnotationConcurrencyPrefix) {
			annotations[name] = value
		}
	}
	crds.StripGroupMembership(labels, annotations)
	ancestorGroups := ancestorGroupHashes(parent)
	if Joined(parent) {
		ancestorGroups = append(ancestorGroups, parent.GetLabels()[Label])
	}
	for _, label := range ancestorGroups {
		if holder := parent.GetLabels()[crds.LabelSlot+label]; holder != "" {
			labels[crds.LabelSlot+label] = holder
		}
	}
	if len(ancestorGroups) > 0 {
		annotations[crds.AnnotationParentQueues] = strings.Join(ancestorGroups, " ")
	}
}
