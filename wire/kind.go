package wire

import (
	"cmp"
	"fmt"
	"reflect"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"
)

// conflictingKinds is the required kind of a Scanner whose requirements no kind can meet.
const conflictingKinds = "\x00"

// Only restricts the Scanner to one kind, such as "Pod", and must be called before first use. An
// object of another kind then causes a *ScanError, instead of possibly decoding as an empty Pod.
func (s *Scanner) Only(kind string) {
	s.onlyKind, s.requiredKind = kind, kind
	for _, f := range s.typedFacets {
		s.requiredKind = cmp.Or(s.requiredKind, f.def.APIType.Name())
		if s.requiredKind != f.def.APIType.Name() {
			s.requiredKind = conflictingKinds
		}
	}
}

// CheckType returns ErrWrongKind if objects of this apiVersion and kind do not match Only, or the
// type of a facet from NewFacetOf. An empty apiVersion matches any. A scan checks only the kind, so
// call CheckType once for each resource.
func (s *Scanner) CheckType(apiVersion, kind string) error {
	if s.onlyKind != "" && kind != s.onlyKind {
		return fmt.Errorf("%w: got %.100q, want %q", ErrWrongKind, kind, s.onlyKind)
	}
	for _, f := range s.typedFacets {
		if t := f.def.APIType; t.Name() != kind || !packageMatches(t.PkgPath(), apiVersion) {
			return fmt.Errorf("%w: facet %q is declared for %s.%s, not for %.100q; pass that kind's Go type to wire.NewFacetOf, or use wire.NewFacet",
				ErrWrongKind, f, t.PkgPath(), t.Name(), strings.TrimSpace(apiVersion+" "+kind))
		}
	}
	return nil
}

// packageMatches reports whether a Go package may hold the types of apiVersion. Field numbers differ
// between groups and versions of one kind. Only k8s.io/api has a known layout: <group>/<version>.
func packageMatches(pkgPath, apiVersion string) bool {
	dir, builtIn := strings.CutPrefix(pkgPath, "k8s.io/api/")
	if !builtIn || apiVersion == "" {
		return true
	}
	group, version, hasGroup := strings.Cut(apiVersion, "/")
	switch {
	case !hasGroup:
		group, version = "core", apiVersion
	case group == "internal.apiserver.k8s.io":
		group = "apiserverinternal"
	}
	group, _, _ = strings.Cut(group, ".")
	return dir == group+"/"+version
}

// requiredAPIType returns t if the field numbers of path apply only to the kind that t is named
// after. It returns nil for object metadata, which all kinds share, and for a handwritten struct,
// whose name says nothing about the kind.
func requiredAPIType(t reflect.Type, path string) reflect.Type {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t.Kind() != reflect.Struct {
		return nil
	}
	if _, ok := t.FieldByName("ObjectMeta"); ok && strings.HasPrefix(path, "metadata.") {
		return nil
	}
	if reflect.PointerTo(t).Implements(reflect.TypeFor[runtime.Object]()) || strings.HasPrefix(t.PkgPath(), "k8s.io/") {
		return t
	}
	return nil
}
