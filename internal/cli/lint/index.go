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
type objectIndex map[string]map[string][]*tektonObject

func newObjectIndex(files []*file) objectIndex {
	x := objectIndex{}
	for _, f := range files {
		for _, o := range f.objects {
			if x[o.kind] == nil {
				x[o.kind] = map[string][]*tektonObject{}
			}
			x[o.kind][o.name] = append(x[o.kind][o.name], o)
		}
	}
	return x
}

// findDefinition returns the decoded Task, Pipeline or StepAction that referrer names, or nil if it
// is missing or ambiguous. An object without a namespace matches every namespace.
func (x objectIndex) findDefinition(referrer *tektonObject, kind, name string, resolver crds.ResolverRef, at *field.Path) any {
	if name == "" || resolver.Resolver != "" || strings.Contains(name, "$(") || len(x[kind]) == 0 {
		return nil
	}
	found := filterObjects(x[kind][name], func(o *tektonObject) bool {
		return o.namespace == referrer.namespace || o.namespace == "" || referrer.namespace == ""
	})
	for _, isCloser := range []func(*tektonObject) bool{
		func(o *tektonObject) bool { return o.document.file == referrer.document.file },
		func(o *tektonObject) bool { return o.namespace == referrer.namespace },
		func(o *tektonObject) bool {
			return filepath.Dir(o.document.file.name) == filepath.Dir(referrer.document.file.name)
		},
	} {
		if closer := filterObjects(found, isCloser); len(closer) > 0 {
			found = closer
		}
	}
	switch len(found) {
	case 1:
		return found[0].typed
	case 0:
		referrer.addFinding(Warning, at.Child("name").String(), fmt.Sprintf("%s %q is not in these files, so its use is not checked", kind, name))
	default:
		referrer.addFinding(Warning, at.Child("name").String(), fmt.Sprintf("%s %q is defined in %s and again in %s, so its use is not checked",
			kind, name, found[0].document.file.name, found[1].document.file.name))
	}
	return nil
}

func filterObjects(objects []*tektonObject, keep func(*tektonObject) bool) []*tektonObject {
	return slices.DeleteFunc(slices.Clone(objects), func(o *tektonObject) bool { return !keep(o) })
}
