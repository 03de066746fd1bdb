package concurrency

import (
	"cmp"
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/indexer"
	"millrace/internal/engine/variables"
	"millrace/internal/formats/pac"
	"millrace/wire"
)

// This file keeps the run of an old commit from cancelling the run of a newer commit. A run that was created later need not
// be for a later commit: a webhook can be redelivered, and a user can repeat any run.

// subjectOf returns a hash of what a run builds: its reuse key, or its commit, or else its definition and params.
func subjectOf(run metav1.Object, vars variables.Set) string {
	annotations := run.GetAnnotations()
	if annotations[crds.AnnotationLocalSource] != "" { // each upload may have other files
		return hashGroupName(string(run.GetUID()))
	}
	if commit := cmp.Or(vars.Text(annotations[crds.AnnotationReuseKey]), annotations[pac.SHA]); commit != "" {
		return hashGroupName(commit)
	}
	var inputs []any
	switch run := run.(type) {
	case *crds.PipelineRun:
		inputs = []any{run.Spec.PipelineRef, run.Spec.PipelineSpec, run.Spec.Params}
	case *crds.TaskRun:
		inputs = []any{run.Spec.TaskRef, run.Spec.TaskSpec, run.Spec.Params}
	}
	raw, _ := json.Marshal(inputs) //nolint:errchkjson // they were decoded from JSON
	return hashGroupName(string(raw))
}

// subjectKey returns the index key of a group's runs with one subject. Completed runs keep it.
func subjectKey(namespace, label, subject string) groupKey {
	return groupKey{namespace: strings.Clone(namespace), nameHash: label + "/" + subject}
}

func addSubjectKey(run *wire.Object, add func(groupKey)) {
	label, _ := run.Label(Label)
	if label == "" {
		return
	}
	var t membership
	if raw, _ := run.Annotation(crds.AnnotationQueueTicket); json.Unmarshal([]byte(raw), &t) == nil && t.UID == run.UID() && t.Subject != "" {
		add(subjectKey(run.Key().Namespace, label, t.Subject))
	}
}

// noteRepeats marks each waiting member that has the subject of an earlier run. The mark stays if cleanup deletes that run.
func noteRepeats(group groupKey, members map[types.UID]*member) {
	for _, m := range members {
		if m.Subject == "" || m.repeats || m.holdsSlot() {
			continue
		}
		isEarlier := func(other indexer.Metadata) bool {
			unfinished := members[other.UID()]
			return unfinished == nil || compareByAge(unfinished, m) < 0
		}
		m.repeats = slices.ContainsFunc(m.kind.byGroup.ListMetadata(subjectKey(group.namespace, group.nameHash, m.Subject)), isEarlier)
	}
}

// declaredOrder returns the value of crds.AnnotationConcurrencyOrder, or 0 if there is none.
func declaredOrder(run metav1.Object) uint64 {
	order, _ := strconv.ParseUint(run.GetAnnotations()[crds.AnnotationConcurrencyOrder], 10, 64) // an invalid value fails the run
	return order
}

// mayBeOutdatedBy reports whether m may be for an earlier commit than a member that was created before it. Without a declared
// order, a redelivered webhook looks like a force-push back to an earlier commit. Both get the right outcome if m waits.
func (m *member) mayBeOutdatedBy(older *member) bool {
	if m.order != 0 && older.order != 0 && m.order != older.order {
		return m.order < older.order
	}
	return m.repeats && m.Subject != older.Subject
}
