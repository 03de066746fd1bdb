package lint

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
)

// An objectIndex holds the objects of all files, by kind and name.
type objectIndex map[string]map[string][]*Object

func newObjectIndex(files []*file) objectIndex {
	x := objectIndex{}
	for _, f := range files {
		for _, o := range f.objects {
			if x[o.Kind] == nil {
				x[o.Kind] = map[string][]*Object{}
			}
			x[o.Kind][o.Name] = append(x[o.Kind][o.Name], o)
		}
	}
	return x
}

// findDefinition returns the decoded Task, Pipeline or StepAction that referrer names, or nil if it
// is missing or ambiguous. An object without a namespace matches every namespace.
func (x objectIndex) findDefinition(referrer *Object, kind, name string, resolver crds.ResolverRef, at *field.Path) any {
	if name == "" || resolver.Resolver != "" || strings.Contains(name, "$(") || len(x[kind]) == 0 {
		return nil
	}
	found := x.nearest(referrer, kind, name)
	switch len(found) {
	case 1:
		return found[0].Typed
	case 0:
		referrer.addFinding(Warning, at.Child("name").String(), fmt.Sprintf("%s %q is not in these files, so its use is not checked", kind, name))
	default:
		referrer.addFinding(Warning, at.Child("name").String(), fmt.Sprintf("%s %q is defined in %s and again in %s, so its use is not checked",
			kind, name, found[0].document.file.name, found[1].document.file.name))
	}
	return nil
}

func filterObjects(objects []*Object, keep func(*Object) bool) []*Object {
	return slices.DeleteFunc(slices.Clone(objects), func(o *Object) bool { return !keep(o) })
}

// nearest returns the definitions of a name that are closest to referrer.
func (x objectIndex) nearest(referrer *Object, kind, name string) []*Object {
	found := filterObjects(x[kind][name], func(o *Object) bool {
		return o.Namespace == referrer.Namespace || o.Namespace == "" || referrer.Namespace == ""
	})
	for _, isCloser := range []func(*Object) bool{
		func(o *Object) bool { return o.document.file == referrer.document.file },
		func(o *Object) bool { return o.Namespace == referrer.Namespace },
		func(o *Object) bool {
			return filepath.Dir(o.document.file.name) == filepath.Dir(referrer.document.file.name)
		},
	} {
		if closer := filterObjects(found, isCloser); len(closer) > 0 {
			found = closer
		}
	}
	return found
}
