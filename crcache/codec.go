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
	// standard is true for Kubernetes' own types. They decode every field, always in the same way, and copy themselves exactly.
	standard bool
}

func newCodec(key informerKey, scheme *runtime.Scheme) (codec, error) {
	switch key.form {
	case unstructuredForm:
		return codec{key, reflect.TypeFor[unstructured.Unstructured](), true}, nil
	case metadataForm:
		return codec{key, reflect.TypeFor[metav1.PartialObjectMetadata](), true}, nil
	default:
		object, err := scheme.New(key.gvk)
		if err != nil {
			return codec{}, err
		}
		if _, ok := object.(client.Object); !ok {
			return codec{}, fmt.Errorf("crcache: %T has no metadata; embed metav1.ObjectMeta", object)
		}
		goType := reflect.TypeOf(object).Elem()
		return codec{key, goType, strings.HasPrefix(goType.PkgPath(), "k8s.io/api/")}, nil
	}
}

// format returns protobuf if the Go type is known to support it, and the client is not configured for another content type.
func (c codec) format(contentType string) wire.Format {
	if c.form == metadataForm || c.form == typedForm && c.standard && (contentType == "" || contentType == runtime.ContentTypeProtobuf) {
		return wire.Protobuf
	}
	return wire.JSON
}

func (c codec) newObject() client.Object {
	object, _ := reflect.TypeAssert[client.Object](reflect.New(c.goType))
	return object
}

func (c codec) decode(o *wire.Object) (_ client.Object, err error) {
	value := c.newObject()
	if u, ok := value.(*unstructured.Unstructured); ok {
		err = o.DecodeInto(&u.Object)
	} else {
		err = o.DecodeInto(value)
	}
	if err != nil {
		return nil, err
	}
	if c.form == typedForm {
		value.GetObjectKind().SetGroupVersionKind(schema.GroupVersionKind{}) // as client-go does
	} else {
		value.GetObjectKind().SetGroupVersionKind(c.gvk)
	}
	return value, nil
}

// encode calls methods that the stock cache never calls, so it tolerates their panics. It marshals a copy, because
// marshaling may modify a value, as that of resource.Quantity does.
func (c codec) encode(value client.Object, format wire.Format) (_ []byte, err error) {
	defer func() {
		if v := recover(); v != nil {
			err = fmt.Errorf("encoding panicked: %v", v)
		}
	}()
	object := value.DeepCopyObject()
	message, ok := object.(interface{ Marshal() ([]byte, error) })
	if !ok || format == wire.JSON {
		return json.Marshal(object)
	}
	body, err := message.Marshal()
	if err != nil {
		return nil, err
	}
	envelope := runtime.Unknown{APIVersion: c.gvk.GroupVersion().String(), Kind: c.gvk.Kind, Raw: body}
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
