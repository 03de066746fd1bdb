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
	"millrace/crds/validation"
	"millrace/reconcile/call"
	"millrace/reconcile/variables"
)

const (
	// Label holds a hash of the group's name.
	Label = "millrace.dev/queue"

	// slotPrefix, followed by the value of Label, is a label that holds the UID of a member.
	// The member's child runs and pods inherit it.
	slotPrefix = "slot.millrace.dev/"

	annotationTicket  = "millrace.dev/queue-ticket"
	annotationParents = "millrace.dev/parent-queues" // the Label values of a child's ancestors
)

// A ticket fixes a run's group and its place in the queue.
type ticket struct {
	UID    types.UID `json:"uid"` // invalidates the ticket in a copy of the run
	Group  string    `json:"group"`
	Limit  int       `json:"limit"`
	Cancel bool      `json:"cancel,omitempty"`
	Joined time.Time `json:"joined"`
	// Version is the run's arrival. It orders runs created in the same second.
	Version string `json:"version"`
}

func labelOf(group string) string {
	sum := sha256.Sum256([]byte(group))
	return hex.EncodeToString(sum[:10])
}

func ticketOf(run metav1.Object) (t ticket, ok bool) {
	label := run.GetLabels()[Label]
	ok = label != "" && json.Unmarshal([]byte(run.GetAnnotations()[annotationTicket]), &t) == nil
	return t, ok && t.UID == run.GetUID() && t.Limit > 0 && label == labelOf(t.Group)
}

// Joined reports whether a run is a member of a group.
func Joined(run metav1.Object) bool {
	_, ok := ticketOf(run)
	return ok
}

// Join returns the labels and annotations that add a run to its group. They are nil if
// the run has no group, has joined it, or shares the slot of an ancestor. arrival is from
// [Groups.Arrival].
func Join(kind string, run metav1.Object, arrival string, vars func() variables.Set, now time.Time) (labels, annotations map[string]string, err error) {
	runAnnotations := run.GetAnnotations()
	groupTemplate := runAnnotations[crds.AnnotationConcurrencyGroup]
	if err := validation.Annotations(kind, runAnnotations).ToAggregate(); err != nil || groupTemplate == "" || Joined(run) {
		return nil, nil, err
	}
	group, err := expand(groupTemplate, vars())
	if err != nil {
		return nil, nil, err
	}
	if errs := validation.Annotations(kind, map[string]string{crds.AnnotationConcurrencyGroup: group}); len(errs) > 0 {
		return nil, nil, fmt.Errorf("after substitution: %w", errs[0])
	}
	if slices.Contains(parentGroups(run), labelOf(group)) {
		return nil, nil, nil
	}
	limit, _ := strconv.Atoi(runAnnotations[crds.AnnotationConcurrencyLimit]) // the annotation was validated above
	raw, err := json.Marshal(ticket{
		UID: run.GetUID(), Group: group, Limit: cmp.Or(limit, 1), Cancel: runAnnotations[crds.AnnotationConcurrencyPolicy] == crds.ConcurrencyCancel,
		Joined: now.UTC(), Version: cmp.Or(arrival, run.GetResourceVersion()),
	})
	labels = map[string]string{Label: labelOf(group), slotPrefix + labelOf(group): string(run.GetUID())}
	return labels, map[string]string{annotationTicket: string(raw)}, err
}

// WithArrival returns the status annotations for a run that waits for a resolver.
func WithArrival(status map[string]string, arrival string) map[string]string {
	if arrival == "" {
		return status
	}
	return call.Merged(status, map[string]string{AnnotationArrival: arrival})
}

// expand rejects an unknown variable, which would put unrelated runs into one group.
func expand(group string, vars variables.Set) (string, error) {
	for _, rest := range strings.Split(group, "$(")[1:] {
		name, _, closed := strings.Cut(rest, ")")
		if ref := "$(" + name + ")"; !closed || vars.Text(ref) == ref {
			return "", fmt.Errorf("metadata.annotations[%s]: cannot substitute %s; use a string param or a context variable of the run", crds.AnnotationConcurrencyGroup, ref)
		}
	}
	return strings.TrimSpace(vars.Text(group)), vars.Overspent()
}

func parentGroups(run metav1.Object) []string {
	if metav1.GetControllerOfNoCopy(run) == nil {
		return nil
	}
	return strings.Fields(run.GetAnnotations()[annotationParents])
}

// Inherit copies a run's labels and annotations to a child, except for its membership.
// The child learns which slots its ancestors hold, so that it does not wait for them.
func Inherit(labels, annotations map[string]string, parent metav1.Object) {
	maps.Copy(labels, parent.GetLabels())
	for name, value := range parent.GetAnnotations() {
		if !strings.HasPrefix(name, crds.AnnotationConcurrencyPrefix) {
			annotations[name] = value
		}
	}
	Strip(labels, annotations)
	ancestorGroups := parentGroups(parent)
	if Joined(parent) {
		ancestorGroups = append(ancestorGroups, parent.GetLabels()[Label])
	}
	for _, label := range ancestorGroups {
		if holder := parent.GetLabels()[slotPrefix+label]; holder != "" {
			labels[slotPrefix+label] = holder
		}
	}
	if len(ancestorGroups) > 0 {
		annotations[annotationParents] = strings.Join(ancestorGroups, " ")
	}
}

// Strip removes the metadata that this package writes.
func Strip(labels, annotations map[string]string) {
	maps.DeleteFunc(labels, func(name, _ string) bool { return name == Label || strings.HasPrefix(name, slotPrefix) })
	delete(annotations, annotationTicket)
	delete(annotations, annotationParents)
}
