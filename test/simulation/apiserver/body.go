package apiserver

import (
	"bytes"
	"encoding/json"
	"fmt"
	"mime"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	serializerjson "k8s.io/apimachinery/pkg/runtime/serializer/json"
	"k8s.io/apimachinery/pkg/runtime/serializer/protobuf"
	"k8s.io/apimachinery/pkg/util/validation/field"
	"k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/yaml"
)

// A body is the decoded object of a write request.
type body struct {
	*unstructured.Unstructured

	typed   runtime.Object  // set only for built-in kinds
	unknown []string        // warnings for the unknown fields that were pruned
	invalid field.ErrorList // schema violations
}

type bodies struct {
	strict, proto runtime.Decoder
	shapes        map[*Resource]func() *shape
}

func newBodies(all map[string]*Resource) *bodies {
	b := &bodies{
		strict: serializerjson.NewSerializerWithOptions(serializerjson.DefaultMetaFactory, scheme.Scheme, scheme.Scheme,
			serializerjson.SerializerOptions{Strict: true}),
		proto:  protobuf.NewSerializer(scheme.Scheme, scheme.Scheme),
		shapes: map[*Resource]func() *shape{},
	}
	for _, r := range all {
		if r.custom != nil && r.crd == nil {
			b.shapes[r] = sync.OnceValue(func() *shape { return shapes{}.of(reflect.TypeOf(r.custom())) })
		}
	}
	return b
}

// read decodes a request body according to its content type.
func (b *bodies) read(a call, contentType string, raw []byte) (*body, *apierrors.StatusError) {
	media, _, _ := mime.ParseMediaType(contentType)
	switch {
	case media == "application/yaml":
		asJSON, err := yaml.YAMLToJSON(raw)
		if err != nil {
			return nil, apierrors.NewBadRequest(err.Error())
		}
		raw = asJSON
	case media == runtime.ContentTypeProtobuf && a.resource.builtIn():
		return b.typed(a, b.proto, raw)
	case media != "" && media != runtime.ContentTypeJSON:
		return nil, unsupported("application/json, application/yaml, application/vnd.kubernetes.protobuf")
	}
	return b.readJSON(a, raw)
}

func unsupported(accepted string) *apierrors.StatusError {
	return status(http.StatusUnsupportedMediaType, metav1.StatusReasonUnsupportedMediaType,
		"the body of the request was in an unknown format - accepted media types include: "+accepted)
}

func (b *bodies) readJSON(a call, raw []byte) (*body, *apierrors.StatusError) {
	if a.resource.builtIn() {
		return b.typed(a, b.strict, raw)
	}
	return b.custom(a, raw)
}

// typed decodes a built-in kind and applies its defaults.
func (b *bodies) typed(a call, from runtime.Decoder, raw []byte) (*body, *apierrors.StatusError) {
	r, gvk := a.resource, a.resource.gvk()
	object, is, err := from.Decode(raw, &gvk, nil)
	strict, lenient := runtime.AsStrictDecodingError(err)
	switch {
	case err != nil && !lenient:
		return nil, undecodable(r, is, err, raw)
	case *is != gvk:
		return nil, undecodable(r, is, fmt.Errorf("converting (v1.%s) to (core.%s): unknown conversion", is.Kind, r.Kind), raw)
	}
	to := &body{typed: object}
	if lenient {
		for _, unknown := range strict.Errors() {
			to.unknown = append(to.unknown, unknown.Error())
		}
	}
	if r.rules.fill != nil {
		r.rules.fill(object)
	}
	to.Unstructured = untype(r, object)
	return to, a.checkUnknownFields(to.unknown)
}

func untype(r *Resource, object runtime.Object) *unstructured.Unstructured {
	u := &unstructured.Unstructured{Object: must(runtime.DefaultUnstructuredConverter.ToUnstructured(object))}
	u.SetAPIVersion(r.apiVersion())
	u.SetKind(r.Kind)
	return u
}

// custom decodes a custom resource and prunes unknown fields.
func (b *bodies) custom(a call, raw []byte) (*body, *apierrors.StatusError) {
	u := &unstructured.Unstructured{}
	gvk, err := serializerjson.DefaultMetaFactory.Interpret(raw)
	if err == nil && gvk.Kind == "" {
		err = runtime.NewMissingKindErr(string(raw))
		gvk = nil
	}
	if err == nil {
		err = u.UnmarshalJSON(raw)
	}
	if err != nil {
		return nil, undecodable(a.resource, gvk, err, raw)
	}
	if want := a.gv.String(); u.GetAPIVersion() != want {
		return nil, apierrors.NewBadRequest(fmt.Sprintf("the API version in the data (%s) does not match the expected API version (%s)",
			u.GetAPIVersion(), want))
	}
	to := &body{Unstructured: u}
	if gvk.Kind != a.resource.Kind {
		to.invalid = field.ErrorList{field.Invalid(field.NewPath("kind"), gvk.Kind, "must be "+a.resource.Kind)}
		return to, nil
	}
	u.SetAPIVersion(a.resource.apiVersion())
	if a.resource.crd != nil {
		to.unknown, to.invalid = a.resource.checkSchema(u, a.Subresource)
	} else {
		to.unknown, to.invalid = b.shapes[a.resource]().prune(u.Object, nil)
	}
	for i, path := range to.unknown {
		to.unknown[i] = fmt.Sprintf("unknown field %q", path)
	}
	slices.Sort(to.unknown)
	return to, a.checkUnknownFields(to.unknown)
}

// checkUnknownFields rejects unknown fields if the request has fieldValidation=Strict.
func (a call) checkUnknownFields(unknown []string) *apierrors.StatusError {
	if len(unknown) == 0 || a.query.Get("fieldValidation") != metav1.FieldValidationStrict {
		return nil
	}
	return apierrors.NewBadRequest(fmt.Sprintf("%s in version %q cannot be handled as a %s: strict decoding error: %s",
		a.resource.Kind, a.resource.Version, a.resource.Kind, strings.Join(unknown, ", ")))
}

// undecodable returns the error for a body that cannot be decoded as the resource's kind.
func undecodable(r *Resource, is *schema.GroupVersionKind, err error, raw []byte) *apierrors.StatusError {
	if is != nil && is.Kind != "" {
		return apierrors.NewBadRequest(fmt.Sprintf("%s in version %q cannot be handled as a %s: %v", is.Kind, is.Version, r.Kind, err))
	}
	const most = 30
	summary := string(raw)
	switch {
	case len(raw) == 0:
		summary = "<empty>"
	case len(raw) > most:
		summary = summary[:most] + " ..."
	}
	return apierrors.NewBadRequest(fmt.Sprintf("the object provided is unrecognized (must be of type %s): %v (%s)", r.Kind, err, summary))
}

// matchPath checks that the object's name and namespace match the URL, and fills in a missing namespace. For a create, it does not check the name.
func (b *body) matchPath(a call) *apierrors.StatusError {
	ns := b.GetNamespace()
	switch name := b.GetName(); {
	case a.Verb == "create":
	case name == "":
		return apierrors.NewBadRequest(fmt.Sprintf("the name of the object (%s based on URL) was undeterminable: name must be provided", a.Key.Name))
	case name != a.Key.Name:
		return apierrors.NewBadRequest(fmt.Sprintf("the name of the object (%s) does not match the name on the URL (%s)", name, a.Key.Name))
	}
	if ns != "" && ns != a.Key.Namespace && !a.resource.global {
		return apierrors.NewBadRequest("the namespace of the provided object does not match the namespace sent on the request")
	}
	b.SetNamespace(a.Key.Namespace)
	return nil
}

func decodeOptions(raw []byte) (metav1.DeleteOptions, error) {
	var o metav1.DeleteOptions
	if !bytes.HasPrefix(raw, []byte("k8s\x00")) {
		if _, err := serializerjson.DefaultMetaFactory.Interpret(raw); err != nil {
			return o, err
		}
		return o, json.Unmarshal(raw, &o)
	}
	decoded, _, err := scheme.Codecs.UniversalDeserializer().Decode(raw, nil, nil)
	if err != nil {
		return o, err
	}
	options, ok := decoded.(*metav1.DeleteOptions)
	if !ok {
		return o, fmt.Errorf("got a %T in the body of a delete request, want DeleteOptions", decoded)
	}
	return *options, nil
}
