package tektonnames

import (
	"cmp"
	"maps"
	"slices"
	"strings"
)

// A crd holds the parts of a CustomResourceDefinition that have names.
type crd struct {
	Spec struct {
		Names    struct{ Kind string }
		Versions []crdVersion
	}
}

type crdVersion struct {
	Name            string
	Served, Storage bool
	Schema          struct{ OpenAPIV3Schema *schema }
}

type schema struct {
	Properties           map[string]*schema
	Items                *schema
	AdditionalProperties *schema
	KeepsUnknownFields   bool `json:"x-kubernetes-preserve-unknown-fields"`
}

// element returns the schema of a list's items or a map's values, and the suffix that marks them in a path.
func (s *schema) element() (element *schema, suffix string) {
	switch {
	case s.Items != nil:
		return s.Items, "[]"
	case s.AdditionalProperties != nil:
		return s.AdditionalProperties, "{}"
	default:
		return s, ""
	}
}

// versionsByName returns the served versions by names such as Task/v1.
func versionsByName(crds []crd) map[string]crdVersion {
	versions := map[string]crdVersion{}
	for _, c := range crds {
		for _, v := range c.Spec.Versions {
			if v.Served {
				versions[c.Spec.Names.Kind+"/"+v.Name] = v
			}
		}
	}
	return versions
}

// crdLines returns the lines "version" and "fields".
func crdLines(crds []crd) (lines []string) {
	versions := versionsByName(crds)
	// An object is listed under the first path that has it. Sorting by length puts v1 first, and Task before TaskRun.
	names := slices.SortedFunc(maps.Keys(versions), func(a, b string) int { return cmp.Or(len(a)-len(b), cmp.Compare(a, b)) })
	l := fieldLister{versions: versions, firstPath: map[string]string{}}
	for _, name := range names {
		lines = append(lines, "version "+name+" served")
		if versions[name].Storage {
			lines = append(lines, "version "+name+" stored")
		}
		l.list(name, versions[name].Schema.OpenAPIV3Schema)
	}
	slices.Sort(l.lines)
	return append(lines, l.lines...)
}

// A fieldLister lists the fields of each distinct object once.
type fieldLister struct {
	versions  map[string]crdVersion
	firstPath map[string]string // by the result of shape
	lines     []string
}

// list adds the line of the object at path, and the lines of the objects in it.
func (l *fieldLister) list(path string, s *schema) {
	words := []string{"fields", path}
	for _, name := range slices.Sorted(maps.Keys(s.Properties)) {
		child, suffix := s.Properties[name].element()
		childPath := path + "." + name + suffix
		if len(child.Properties) == 0 {
			words = append(words, name+l.schemaless(path, name))
			continue
		}
		// A kind's spec is always listed, because schemaless refers to it.
		if first, listed := l.firstPath[l.shape(childPath, child)]; listed && strings.Contains(path, ".") {
			words = append(words, name+suffix+"="+first)
			continue
		}
		words = append(words, name+suffix)
		l.firstPath[l.shape(childPath, child)] = childPath
		l.list(childPath, child)
	}
	l.lines = append(l.lines, strings.Join(words, " "))
}

// shape returns a string that is equal for two objects if they have the same fields at every depth.
func (l *fieldLister) shape(path string, s *schema) (shape string) {
	for _, name := range slices.Sorted(maps.Keys(s.Properties)) {
		if child, suffix := s.Properties[name].element(); len(child.Properties) > 0 {
			shape += name + suffix + "(" + l.shape(path, child) + ")"
		} else {
			shape += name + l.schemaless(path, name) + " "
		}
	}
	return shape
}

// schemaless returns a reference to the schema of a field that Tekton's CRDs leave open, or "" if no CRD has that schema.
// A field such as taskSpec holds the spec of that kind.
func (l *fieldLister) schemaless(path, field string) string {
	root, _, _ := strings.Cut(path, ".")
	_, version, _ := strings.Cut(root, "/")
	kind, isSpec := strings.CutSuffix(strings.ToUpper(field[:1])+field[1:], "Spec")
	if _, exists := l.versions[kind+"/"+version]; isSpec && exists {
		return "=" + kind + "/" + version + ".spec"
	}
	return ""
}
