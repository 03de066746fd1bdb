package oracle

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"fmt"
	"strconv"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/rest"

	"millrace/wire"
)

// resource describes the API resource that a fake server serves, and its encoding.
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
	// recording is the traffic to replay. If it is nil, the server generates objects.
	recording *recording
}

func (r resource) String() string { return r.name }

var colours = []string{"red", "green", "", "none"}

// arbitraryJSON returns a resource whose objects have random JSON in spec and status.
func arbitraryJSON() resource {
	return resource{
		name: "anything", GroupVersionResource: corev1.SchemeGroupVersion.WithResource("pods"), kind: "Pod", format: wire.JSON,
		label: "colour", values: colours,
		facets: []wire.Facet{wire.NewFacet(`metadata.labels["colour"]`), wire.NewFacet("spec.a"), wire.NewFacet("status")},
	}
}

// pods returns a resource of generated pods, served as protobuf.
func pods() resource {
	r := arbitraryJSON()
	r.name, r.typed, r.format = "pods", true, wire.Protobuf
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

func (r resource) custom() bool { return r.Group != "" }

func (r resource) protobuf() bool { return r.format == wire.Protobuf }

func (r resource) apiVersion() string { return r.GroupVersion().String() }

// contentType returns the Content-Type of a watch stream or a regular response.
func (r resource) contentType(stream bool) string {
	switch {
	case !r.protobuf():
		return runtime.ContentTypeJSON
	case stream:
		return runtime.ContentTypeProtobuf + ";stream=watch"
	}
	return runtime.ContentTypeProtobuf
}

// item converts a standalone object to a list item. List items of built-in kinds omit kind and apiVersion.
func (r resource) item(standalone []byte) []byte {
	switch {
	case r.protobuf():
		var u runtime.Unknown
		if err := u.Unmarshal(standalone[4:]); err != nil {
			panic(err)
		}
		return u.Raw
	case r.custom():
		return standalone
	}
	return append([]byte("{"), bytes.TrimPrefix(standalone, []byte(r.head()))...)
}

// standalone converts a list item to the form used in watch events, which includes kind and apiVersion.
func (r resource) standalone(item []byte) []byte {
	switch {
	case r.protobuf():
		return envelope(r.apiVersion(), r.kind, item)
	case r.custom():
		return item
	}
	return append([]byte(r.head()), item[1:]...)
}

// head returns the kind and apiVersion prefix of a built-in object's JSON.
func (r resource) head() string {
	return fmt.Sprintf(`{"kind":%q,"apiVersion":%q,`, r.kind, r.apiVersion())
}

// envelope wraps a protobuf message in the Kubernetes magic number and runtime.Unknown.
func envelope(apiVersion, kind string, body []byte) []byte {
	u := runtime.Unknown{TypeMeta: runtime.TypeMeta{APIVersion: apiVersion, Kind: kind}, Raw: body}
	return append([]byte("k8s\x00"), marshal(&u)...)
}

func marshal(m interface{ Marshal() ([]byte, error) }) []byte {
	raw, err := m.Marshal()
	if err != nil {
		panic(err)
	}
	return raw
}

// event encodes one watch event.
func (r resource) event(kind string, object []byte) []byte {
	if !r.protobuf() {
		return fmt.Appendf(nil, `{"type":%q,"object":%s}`+"\n", kind, object)
	}
	frame := marshal(&metav1.WatchEvent{Type: kind, Object: runtime.RawExtension{Raw: object}})
	return append(binary.BigEndian.AppendUint32(nil, uint32(len(frame))), frame...)
}

// bookmark encodes the object of a BOOKMARK event.
func (r resource) bookmark(version int, endsInitial bool) []byte {
	meta := metav1.ObjectMeta{ResourceVersion: strconv.Itoa(version)}
	if endsInitial {
		meta.Annotations = map[string]string{metav1.InitialEventsAnnotationKey: "true"}
	}
	if r.protobuf() {
		return envelope(r.apiVersion(), r.kind, marshal(&corev1.Pod{ObjectMeta: meta}))
	}
	return mustMarshal(map[string]any{"kind": r.kind, "apiVersion": r.apiVersion(), "metadata": meta})
}

// status encodes a failure Status for an error response or an ERROR event.
func (r resource) status(code int, reason, message string) []byte {
	s := metav1.Status{Status: metav1.StatusFailure, Code: int32(code), Reason: metav1.StatusReason(reason), Message: message}
	if r.protobuf() {
		return envelope("v1", "Status", marshal(&s))
	}
	s.TypeMeta = metav1.TypeMeta{Kind: "Status", APIVersion: "v1"}
	return mustMarshal(s)
}

// list encodes one page of a list response.
func (r resource) list(meta metav1.ListMeta, items [][]byte) []byte {
	if r.protobuf() {
		body := appendBlock(nil, 1, marshal(&meta))
		for _, each := range items {
			body = appendBlock(body, 2, each)
		}
		return envelope(r.apiVersion(), r.kind+"List", body)
	}
	raw := mustMarshal(meta)
	all := bytes.Join(items, []byte(","))
	if r.custom() {
		return fmt.Appendf(nil, `{"apiVersion":%q,"items":[%s],"kind":%q,"metadata":%s}`+"\n", r.apiVersion(), all, r.kind+"List", sorted(raw))
	}
	return fmt.Appendf(nil, `{"kind":%q,"apiVersion":%q,"metadata":%s,"items":[%s]}`+"\n", r.kind+"List", r.apiVersion(), raw, all)
}

// appendBlock appends a length-delimited protobuf field.
func appendBlock(to []byte, number byte, value []byte) []byte {
	to = binary.AppendUvarint(append(to, number<<3|2), uint64(len(value)))
	return append(to, value...)
}

// sorted re-encodes a JSON object with sorted keys, as the API server does for custom resources.
func sorted(raw []byte) []byte {
	var members map[string]any
	if err := json.Unmarshal(raw, &members); err != nil {
		panic(err)
	}
	return mustMarshal(members)
}

// truncatedEvent returns the first bytes of a watch event.
func (r resource) truncatedEvent() []byte {
	if r.protobuf() {
		return r.event("MODIFIED", envelope(r.apiVersion(), r.kind, nil))[:9]
	}
	return []byte(`{"type":"MODIFIED","object":{"kind":"Pod","metadata":{"na`)
}

// at returns a copy of item with its resourceVersion replaced.
func (r resource) at(item []byte, from, to int) []byte {
	if !r.protobuf() {
		return bytes.Replace(item, fmt.Appendf(nil, `"resourceVersion":"%d"`, from), fmt.Appendf(nil, `"resourceVersion":"%d"`, to), 1)
	}
	var pod corev1.Pod
	if err := pod.Unmarshal(item); err != nil {
		panic(err)
	}
	pod.ResourceVersion = strconv.Itoa(to)
	return marshal(&pod)
}

// corrupted returns a copy of item that cannot be decoded but still has a readable key and resourceVersion. In
// JSON, generation becomes a string. In protobuf, metadata gets an invalid field.
func (r resource) corrupted(item []byte) []byte {
	if r.protobuf() {
		return appendBlock(bytes.Clone(item), 1, []byte{7})
	}
	return bytes.Replace(item, []byte(`"generation":`), []byte(`"generation":"many","was":`), 1)
}
