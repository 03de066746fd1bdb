package oracle

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/rest"

	"millrace/test/simulation/apiserver"
	"millrace/wire"
)

// resource describes the API resource that a server serves, and its encoding.
type resource struct {
	name string
	schema.GroupVersionResource
	kind string
	// typed makes both informers request protobuf and decode into a Go type. Otherwise they request JSON and
	// decode into maps.
	typed bool
	// format is the encoding of responses. It may be JSON even if the client prefers protobuf.
	format wire.Format
	// label is the label key to index. The tests look up each entry of the values field; the last entry matches no object.
	label  string
	values []string
	// facets are the fields that Millrace extracts from each raw object without decoding it.
	facets []wire.Facet
	// recording is the traffic to replay, sorted by resourceVersion. If it is nil, the server generates objects.
	recording []*apiserver.Object
}

func (r resource) String() string { return r.name }

var colours = []string{"red", "green", "", "none"}

var things = schema.GroupVersionResource{Group: "example.com", Version: "v1", Resource: "things"}

// arbitraryJSON returns a custom resource whose objects have random JSON in spec and status.
func arbitraryJSON() resource {
	return resource{
		name: "anything", GroupVersionResource: things, kind: "Thing", format: wire.JSON,
		label: "colour", values: colours,
		facets: []wire.Facet{wire.NewFacet(`metadata.labels["colour"]`), wire.NewFacet("spec.a"), wire.NewFacet("status")},
	}
}

// pods returns a resource of generated pods, served as protobuf.
func pods() resource {
	r := arbitraryJSON()
	r.name, r.typed, r.format = "pods", true, wire.Protobuf
	r.GroupVersionResource, r.kind = corev1.SchemeGroupVersion.WithResource("pods"), "Pod"
	r.facets = []wire.Facet{
		wire.NewFacetOf[corev1.Pod]("status.phase"), wire.NewFacetOf[corev1.Pod](`status.conditions[type=Ready].status`),
		wire.NewFacetOf[corev1.Pod]("spec.containers[].name"), wire.NewFacetOf[corev1.Pod]("status.containerStatuses[#]"),
	}
	return r
}

func podsInJSON() resource {
	r := pods()
	r.name, r.format = "pods in JSON", wire.JSON
	return r
}

func (r resource) restConfig() *rest.Config {
	cfg := &rest.Config{Host: "http://api", QPS: -1}
	if r.typed {
		cfg.ContentType = runtime.ContentTypeProtobuf
		cfg.AcceptContentTypes = runtime.ContentTypeProtobuf + "," + runtime.ContentTypeJSON
	}
	return cfg
}

func (r resource) apiVersion() string { return r.GroupVersion().String() }
