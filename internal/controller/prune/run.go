package prune

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/wire"
)

// These are the positions of the extracted fields in the slice that Facets returns.
const (
	fieldSucceeded = iota
	fieldDeletionTimestamp
	fieldParentUID
	fieldParentLabel
	fieldCreationTimestamp
	fieldCompletionTime
	fieldDefinitionName
	fieldCount
)

// Facets returns the fields that a cache of runs must extract for the pruner.
func Facets(resource string) []wire.Facet {
	label := crds.LabelPipeline
	if resource == crds.ResourceTaskRuns {
		label = crds.LabelTask
	}
	return []wire.Facet{
		fieldSucceeded:         wire.NewFacet("status.conditions[type=Succeeded].status"),
		fieldDeletionTimestamp: wire.NewFacet("metadata.deletionTimestamp"),
		fieldParentUID:         wire.NewFacet("metadata.ownerReferences[kind=PipelineRun].uid"),
		fieldParentLabel:       wire.NewFacet(`metadata.labels["` + crds.LabelPipelineRun + `"]`),
		fieldCreationTimestamp: wire.NewFacet("metadata.creationTimestamp"),
		fieldCompletionTime:    wire.NewFacet("status.completionTime"),
		fieldDefinitionName:    wire.NewFacet(`metadata.labels["` + label + `"]`),
	}
}

// A runObject is an undecoded run, from either a cache or a list response.
type runObject interface {
	Key() types.NamespacedName
	UID() types.UID
	ResourceVersion() string
	Facets(list []wire.Facet, values []string) (known bool)
	Peek() *wire.Object
}

// A candidateRun is a run that the planner is examining, with the fields extracted from it.
type candidateRun struct {
	resource         string
	object           runObject
	fieldValues      [fieldCount]string
	annotations      *runAnnotations
	cachedFullObject *wire.Object
}

// readFields fills in r.fieldValues, and reports whether all of the fields could be read.
func (r *candidateRun) readFields(facets []wire.Facet) bool {
	if r.object.Facets(facets, r.fieldValues[:]) {
		return true
	}
	// The cache has limited space for extracted fields. If they did not fit, scan the object.
	o, err := wire.NewScanner(facets...).Scan(wire.JSON, r.fullObject().Bytes())
	return err == nil && o.Facets(facets, r.fieldValues[:])
}

// fullObject returns the whole run, for reading any label or annotation. It may decompress the run,
// but does not decode it.
func (r *candidateRun) fullObject() *wire.Object {
	if r.cachedFullObject == nil {
		r.cachedFullObject = r.object.Peek()
	}
	return r.cachedFullObject
}

func (r *candidateRun) definitionName() string {
	if r.annotations.nameLabel != "" {
		return r.annotations.nameLabelValue
	}
	return r.fieldValues[fieldDefinitionName]
}

func (r *candidateRun) matches(s runSelector) bool {
	return hasAllEntries(s.MatchLabels, r.fullObject().Label) && hasAllEntries(s.MatchAnnotations, r.fullObject().Annotation)
}

func hasAllEntries(want map[string]string, lookup func(string) (string, bool)) bool {
	for key, value := range want {
		if got, ok := lookup(key); !ok || got != value {
			return false
		}
	}
	return true
}

func (r *candidateRun) reference() corev1.ObjectReference {
	key, kind := r.object.Key(), crds.KindPipelineRun
	if r.resource == crds.ResourceTaskRuns {
		kind = crds.KindTaskRun
	}
	return corev1.ObjectReference{APIVersion: crds.APIVersion, Kind: kind, Namespace: key.Namespace, Name: key.Name, UID: r.object.UID()}
}
