package crcache

import (
	"encoding/json"
	"fmt"
	"net/http"
	"reflect"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	toolscache "k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"millrace/wire"
)

// A form is the way in which a controller reads a kind. As in the stock cache, each form has its own watch.
type form string

const (
	typedForm        form = "typed"
	unstructuredForm form = "unstructured"
	metadataForm     form = "metadata"
)

func formOf(object runtime.Object) form {
	switch object.(type) {
	case runtime.Unstructured:
		return unstructuredForm
	case *metav1.PartialObjectMetadata, *metav1.PartialObjectMetadataList:
		return metadataForm
	default:
		return typedForm
	}
}

type informerKey struct {
	gvk  schema.GroupVersionKind
	form form
}

// A codec converts between an informer's bytes and its Go type.
type codec struct {
	informerKey
	goType reflect.Type // a struct
}

func newCodec(key informerKey, scheme *runtime.Scheme) (codec, error) {
	switch key.form {
	case unstructuredForm:
		return codec{key, reflect.TypeFor[unstructured.Unstructured]()}, nil
	case metadataForm:
		return codec{key, reflect.TypeFor[metav1.PartialObjectMetadata]()}, nil
	default:
		object, err := scheme.New(key.gvk)
		if err != nil {
			return codec{}, err
		}
		if _, ok := object.(client.Object); !ok {
			return codec{}, fmt.Errorf("crcache: %T has no metadata; embed metav1.ObjectMeta", object)
		}
		return codec{key, reflect.TypeOf(object).Elem()}, nil
	}
}

// format returns protobuf if the Go type is known to support it, and the client is not configured for another content type.
func (c codec) format(contentType string) wire.Format {
	if c.form == metadataForm || strings.HasPrefix(c.goType.PkgPath(), "k8s.io/api/") && (contentType == "" || contentType == runtime.ContentTypeProtobuf) {
		return wire.Protobuf
	}
	return wire.JSON
}

func (c codec) newObject() client.Object {
	object, _ := reflect.TypeAssert[client.Object](reflect.New(c.goType))
	return object
}

// A version is an object's bytes and its decoded value. Readers and handlers share the value, so it is never modified.
type version struct {
	bytes *wire.Object
	value client.Object
}

// decode decodes o. If before is another version of the same object, the result shares their unchanged fields.
func (c codec) decode(o *wire.Object, before version) (_ version, err error) {
	value := c.newObject()
	if u, ok := value.(*unstructured.Unstructured); ok {
		err = o.DecodeInto(&u.Object)
	} else if before.value != nil {
		reflect.ValueOf(value).Elem().Set(reflect.ValueOf(before.value).Elem())
		err = o.DecodeChangesInto(value, before.bytes)
	} else {
		err = o.DecodeInto(value)
	}
	if err != nil {
		return version{}, err
	}
	if c.form == typedForm {
		value.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{}) // as client-go does
	} else {
		value.GetObjectKind().SetGroupVersionKind(c.gvk)
	}
	return version{o, value}, nil
}

// transform returns the bytes to store for o, which may be borrowed. It encodes the result of change, so that the
// fields that change removes take no memory.
func (c codec) transform(o *wire.Object, change toolscache.TransformFunc, scanner *wire.Scanner) (*wire.Object, error) {
	if change == nil {
		return o.Own(), nil
	}
	decoded, err := c.decode(o, version{})
	if err != nil {
		return o.Own(), nil //nolint:nilerr // As without a transform, the reads of this object report the error.
	}
	changed, err := change(decoded.value)
	if err != nil {
		return nil, fmt.Errorf("transform %s: %w", o.Key(), err)
	}
	if reflect.TypeOf(changed) != reflect.PointerTo(c.goType) {
		return nil, fmt.Errorf("transform %s: got %T, want %T; return the same type, or remove this kind from crcache.For", o.Key(), changed, decoded.value)
	}
	raw, err := c.encode(changed, o.Format())
	if err != nil {
		return nil, fmt.Errorf("encode %s after its transform: %w", o.Key(), err)
	}
	result, err := scanner.Scan(o.Format(), raw)
	if err == nil && (result.Key() != o.Key() || result.ResourceVersion() != o.ResourceVersion() && result.ResourceVersion() != "") {
		err = fmt.Errorf("transform %s: it changed the namespace, name or resourceVersion; keep them, or remove this kind from crcache.For", o.Key())
	}
	return result, err
}

func (c codec) encode(object any, format wire.Format) ([]byte, error) {
	message, ok := object.(interface{ Marshal() ([]byte, error) })
	if !ok || format == wire.JSON {
		return json.Marshal(object)
	}
	body, err := message.Marshal()
	if err != nil {
		return nil, err
	}
	envelope := runtime.Unknown{TypeMeta: runtime.TypeMeta{APIVersion: c.gvk.GroupVersion().String(), Kind: c.gvk.Kind}, Raw: body}
	raw, err := envelope.Marshal()
	return append([]byte("k8s\x00"), raw...), err
}

// metadataOnly is a transport that requests only the metadata of objects.
type metadataOnly struct{ next http.RoundTripper }

func (t metadataOnly) RoundTrip(r *http.Request) (*http.Response, error) {
	kind := "PartialObjectMetadata"
	if !r.URL.Query().Has("watch") {
		kind += "List"
	}
	as := ";as=" + kind + ";g=meta.k8s.io;v=v1"
	r = r.Clone(r.Context())
	r.Header.Set("Accept", runtime.ContentTypeProtobuf+as+","+runtime.ContentTypeJSON+as+","+runtime.ContentTypeJSON)
	return t.next.RoundTrip(r)
}
