package prune

import (
	"cmp"
	"fmt"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/wire"
)

// Positions in Facets.
const (
	atStatus = iota
	atDeleting
	atParentUID
	atParentLabel
	atCreated
	atCompleted
	atDefinition
	atNameLabelKey
	atTTL
	atSuccessful
	atFailed
	facetCount
)

// Facets returns the facets that the pruner needs in the cache of a resource.
func Facets(resource string) []wire.Facet {
	label := "tekton.dev/pipeline"
	if resource == crds.ResourceTaskRuns {
		label = crds.LabelTask
	}
	annotation := func(name setting) wire.Facet {
		return wire.NewFacet(`metadata.annotations["` + annotationPrefix + string(name) + `"]`)
	}
	return []wire.Facet{
		atStatus:       wire.NewFacet("status.conditions[type=Succeeded].status"),
		atDeleting:     wire.NewFacet("metadata.deletionTimestamp"),
		atParentUID:    wire.NewFacet("metadata.ownerReferences[kind=PipelineRun].uid"),
		atParentLabel:  wire.NewFacet(`metadata.labels["tekton.dev/pipelineRun"]`),
		atCreated:      wire.NewFacet("metadata.creationTimestamp"),
		atCompleted:    wire.NewFacet("status.completionTime"),
		atDefinition:   wire.NewFacet(`metadata.labels["` + label + `"]`),
		atNameLabelKey: annotation("resourceNameLabelKey"),
		atTTL:          annotation(ttl),
		atSuccessful:   annotation(successfulHistory),
		atFailed:       annotation(failedHistory),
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
	peeked   *wire.Object
}

// read extracts the facets, and reports whether all are known.
func (r *run) read(facets []wire.Facet) bool {
	if r.object.Facets(facets, r.facets[:]) {
		return true
	}
	// Other facets, such as a long spec.statusMessage, can use up the space in the cache.
	o, err := wire.NewScanner(facets...).Scan(wire.JSON, r.whole().Bytes())
	return err == nil && o.Facets(facets, r.facets[:])
}

// whole gives access to arbitrary labels and annotations. It may decompress, but does not decode.
func (r *run) whole() *wire.Object {
	if r.peeked == nil {
		r.peeked = r.object.Peek()
	}
	return r.peeked
}

// definition returns the name of the run's Pipeline or Task.
func (r *run) definition() string {
	if key := r.facets[atNameLabelKey]; key != "" {
		name, _ := r.whole().Label(key)
		return name
	}
	return r.facets[atDefinition]
}

func (r *run) matches(s selector) bool {
	return hasAll(s.MatchLabels, r.whole().Label) && hasAll(s.MatchAnnotations, r.whole().Annotation)
}

func hasAll(want map[string]string, lookup func(string) (string, bool)) bool {
	for key, value := range want {
		if got, ok := lookup(key); !ok || got != value {
			return false
		}
	}
	return true
}

func (r *run) annotations() (limits, error) {
	var first error
	parse := func(s setting, at int, least int64) *int32 {
		if r.facets[at] == "" {
			return nil
		}
		n, err := strconv.ParseInt(r.facets[at], 10, 32)
		if err != nil || n < least {
			first = cmp.Or(first, fmt.Errorf("annotation %s%s: %q is invalid: use a 32-bit integer of %d or more", annotationPrefix, s, r.facets[at], least))
		}
		return new(int32(n))
	}
	l := limits{TTL: parse(ttl, atTTL, -1), Successful: parse(successfulHistory, atSuccessful, 0), Failed: parse(failedHistory, atFailed, 0)}
	return l, first
}

func (r *run) problem(message string) Problem {
	key, kind := r.object.Key(), crds.KindPipelineRun
	if r.resource == crds.ResourceTaskRuns {
		kind = crds.KindTaskRun
	}
	return Problem{corev1.ObjectReference{APIVersion: crds.APIVersion, Kind: kind, Namespace: key.Namespace, Name: key.Name, UID: r.object.UID()}, message}
}
