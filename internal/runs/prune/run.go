package prune

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/wire"
)

const labelParent = "tekton.dev/pipelineRun"

// These are indexes into the result of Facets.
const (
	facetStatus = iota
	facetDeleting
	facetParentUID
	facetParentLabel
	facetCreated
	facetCompleted
	facetDefinition
	facetCount
)

// Facets returns the facets that the pruner needs in the cache of a resource.
func Facets(resource string) []wire.Facet {
	label := "tekton.dev/pipeline"
	if resource == crds.ResourceTaskRuns {
		label = crds.LabelTask
	}
	return []wire.Facet{
		facetStatus:      wire.NewFacet("status.conditions[type=Succeeded].status"),
		facetDeleting:    wire.NewFacet("metadata.deletionTimestamp"),
		facetParentUID:   wire.NewFacet("metadata.ownerReferences[kind=PipelineRun].uid"),
		facetParentLabel: wire.NewFacet(`metadata.labels["` + labelParent + `"]`),
		facetCreated:     wire.NewFacet("metadata.creationTimestamp"),
		facetCompleted:   wire.NewFacet("status.completionTime"),
		facetDefinition:  wire.NewFacet(`metadata.labels["` + label + `"]`),
	}
}

// An object is a run in a cache (indexer.Glance) or in a list response.
type object interface {
	Key() types.NamespacedName
	UID() types.UID
	ResourceVersion() string
	Facets(list []wire.Facet, values []string) (known bool)
	Peek() *wire.Object
}

// A run is an object and the values of its facets.
type run struct {
	resource string
	object   object
	facets   [facetCount]string
	marks    *marks
	peeked   *wire.Object
}

// read extracts the facets, and reports whether all are known.
func (r *run) read(facets []wire.Facet) bool {
	if r.object.Facets(facets, r.facets[:]) {
		return true
	}
	// Other facets, such as a long spec.statusMessage, can use up the space in the cache.
	o, err := wire.NewScanner(facets...).Scan(wire.JSON, r.fullObject().Bytes())
	return err == nil && o.Facets(facets, r.facets[:])
}

// fullObject gives access to arbitrary labels and annotations. It may decompress, but does not
// decode.
func (r *run) fullObject() *wire.Object {
	if r.peeked == nil {
		r.peeked = r.object.Peek()
	}
	return r.peeked
}

// definition returns the name of the run's Pipeline or Task.
func (r *run) definition() string {
	if r.marks.nameLabel != "" {
		return r.marks.name
	}
	return r.facets[facetDefinition]
}

func (r *run) matches(s selector) bool {
	return hasAll(s.MatchLabels, r.fullObject().Label) && hasAll(s.MatchAnnotations, r.fullObject().Annotation)
}

func hasAll(want map[string]string, lookup func(string) (string, bool)) bool {
	for key, value := range want {
		if got, ok := lookup(key); !ok || got != value {
			return false
		}
	}
	return true
}

func (r *run) reference() corev1.ObjectReference {
	key, kind := r.object.Key(), crds.KindPipelineRun
	if r.resource == crds.ResourceTaskRuns {
		kind = crds.KindTaskRun
	}
	return corev1.ObjectReference{APIVersion: crds.APIVersion, Kind: kind, Namespace: key.Namespace, Name: key.Name, UID: r.object.UID()}
}
