package lint

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"

	"millrace/crds"
)

// An index holds the objects of all files, by kind and name.
type index map[string]map[string][]*object

func newIndex(files []*file) index {
	x := index{}
	for _, f := range files {
		for _, o := range f.objects {
			if x[o.kind] == nil {
				x[o.kind] = map[string][]*object{}
			}
			x[o.kind][o.name] = append(x[o.kind][o.name], o)
		}
	}
	return x
}

// find returns the value of the definition that an object refers to, or nil if that is
// unknown. An object without a namespace can be applied to any.
func (x index) find(from *object, kind, name string, resolver crds.ResolverRef, at *field.Path) any {
	if name == "" || resolver.Resolver != "" || strings.Contains(name, "$(") || len(x[kind]) == 0 {
		return nil
	}
	found := filter(x[kind][name], func(o *object) bool {
		return o.namespace == from.namespace || o.namespace == "" || from.namespace == ""
	})
	for _, isCloser := range []func(*object) bool{
		func(o *object) bool { return o.document.file == from.document.file },
		func(o *object) bool { return o.namespace == from.namespace },
		func(o *object) bool {
			return filepath.Dir(o.document.file.name) == filepath.Dir(from.document.file.name)
		},
	} {
		if closer := filter(found, isCloser); len(closer) > 0 {
			found = closer
		}
	}
	switch len(found) {
	case 1:
		return found[0].value
	case 0:
		from.report(Warning, at.Child("name").String(), fmt.Sprintf("%s %q is not in these files, so its use is not checked", kind, name))
	default:
		from.report(Warning, at.Child("name").String(), fmt.Sprintf("%s %q is defined in %s and again in %s, so its use is not checked",
			kind, name, found[0].document.file.name, found[1].document.file.name))
	}
	return nil
}

func filter(objects []*object, keep func(*object) bool) []*object {
	return slices.DeleteFunc(slices.Clone(objects), func(o *object) bool { return !keep(o) })
}
