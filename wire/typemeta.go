package wire

import (
	"fmt"
	"go/token"
	"path"
	"reflect"
	"regexp"
	"strings"
	"sync"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"millrace/wire/internal/jsonscan"
)

// CheckKind returns a *DecodeError that wraps ErrWrongKind if T, or the type that T points to, is the Go type of
// another kind than o's. [Decode] does not check that, and can return an object whose fields are empty or mixed up.
//
//	T                                                  must match
//	a kind in k8s.io/api or millrace/crds              the group and kind
//	a runtime.Object in a package such as api/v1       the kind
//
// Any other type may be a partial view of several kinds, so it matches every object. That includes handwritten
// structs, structs that embed an API type, metav1.PartialObjectMetadata and the duck types of Knative. An object that
// has no kind, or has only metadata, matches every type. The version need not match, because the versions of a kind
// often have the same fields.
func CheckKind[T any](o *Object) error {
	t := reflect.TypeFor[T]()
	want := apiTypeOf(t)
	if want == nil {
		return nil
	}
	apiVersion, kind := o.borrowType()
	if kind == "" || kind == metadataOnlyKind || want.matches(apiVersion, kind) {
		return nil
	}
	return &DecodeError{Key: o.key, Type: t.String(), Err: fmt.Errorf("%w: the object is %.200q, not %s.%s; use the Go type of the object's kind",
		ErrWrongKind, strings.TrimSpace(apiVersion+" "+kind), want.pkgPath, want.kind)}
}

// borrowType returns o's apiVersion and kind. The strings point into o's bytes.
func (o *Object) borrowType() (apiVersion, kind string) {
	if o.format == Protobuf {
		version, name, _ := o.protobufParts()
		return unsafeString(version), unsafeString(name)
	}
	version, name := jsonscan.Type(o.Bytes())
	return unsafeString(version), unsafeString(name)
}

const (
	metadataOnlyKind = "PartialObjectMetadata"
	tektonPackage    = "millrace/crds" // its types have no DeepCopy methods, and belong to several versions
)

// An apiType is a Go type that is named after the only kind that it describes.
type apiType struct{ pkgPath, kind string }

func (t *apiType) matches(apiVersion, kind string) bool {
	group, _, hasGroup := strings.Cut(apiVersion, "/")
	switch {
	case kind != t.kind:
		return false
	case apiVersion == "":
		return true
	case t.pkgPath == tektonPackage:
		return group == "tekton.dev" || strings.HasSuffix(group, ".tekton.dev")
	case strings.HasPrefix(t.pkgPath, "k8s.io/api/"):
		// packageMatches compares only a group's first label, which apps.kruise.io shares with apps.
		isCustom := hasGroup && strings.Contains(group, ".") && !strings.HasSuffix(group, ".k8s.io")
		inVersionOfType := apiVersion[:strings.IndexByte(apiVersion, '/')+1] + path.Base(t.pkgPath)
		return !isCustom && packageMatches(t.pkgPath, inVersionOfType)
	default:
		return true
	}
}

// apiTypes caches the results of apiTypeOf.
var apiTypes sync.Map //nolint:gochecknoglobals // A result depends only on the type.

// apiTypeOf returns the apiType of t or of the type that t points to, or nil if there is none.
func apiTypeOf(t reflect.Type) *apiType {
	cached, ok := apiTypes.Load(t)
	if !ok {
		cached, _ = apiTypes.LoadOrStore(t, newAPIType(t))
	}
	result, _ := cached.(*apiType)
	return result
}

var versionedPackage = regexp.MustCompile(`/v\d+((alpha|beta)\d+)?$`)

func newAPIType(t reflect.Type) *apiType {
	for t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t.Kind() != reflect.Struct || !token.IsExported(t.Name()) || t.Name() == metadataOnlyKind ||
		!embeds[metav1.TypeMeta](t) || !embeds[metav1.ObjectMeta](t) {
		return nil
	}
	generated := reflect.PointerTo(t).Implements(reflect.TypeFor[runtime.Object]()) && versionedPackage.MatchString(t.PkgPath())
	if t.PkgPath() == tektonPackage || generated && !strings.Contains(t.PkgPath(), "/duck/") {
		return &apiType{t.PkgPath(), t.Name()}
	}
	return nil
}

// embeds reports whether the struct t itself embeds E, and not through another struct.
func embeds[E any](t reflect.Type) bool {
	for field := range t.Fields() {
		if field.Anonymous && field.Type == reflect.TypeFor[E]() {
			return true
		}
	}
	return false
}
