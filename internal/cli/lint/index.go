package lint

import (
	"path/filepath"
	"slices"
	"strings"

	"millrace/internal/base/collect"
)

// An objectIndex finds the definition that a name refers to. It is not safe for concurrent use.
type objectIndex struct {
	kinds   map[string]bool
	byTree  map[treeKey][]*Object
	byPlace map[placeKey][]*Object
	matches map[placeKey]match // results of find, by the referrer's place

	overrides map[nameKey]*Object // the definitions from the files that Config.Overrides lists
}

type nameKey struct{ kind, name string }

// A treeKey selects the objects of one name in a directory and its subdirectories.
type treeKey struct {
	nameKey

	directory string // "" selects all files
}

func treeOf(name nameKey, f *file, depth int) treeKey {
	return treeKey{name, strings.Join(f.directories[:depth], "/")}
}

type placeKey struct {
	nameKey

	file      *file
	namespace string
}

// A match is the result of looking up a name.
type match struct {
	// nearest holds the definitions that are equally near. Identical copies count as one.
	nearest []*Object
	// likeliest is the only one of nearest, a guess among several, or nil.
	likeliest *Object
}

func newObjectIndex(objects []*Object) *objectIndex {
	x := &objectIndex{
		kinds: map[string]bool{}, byTree: map[treeKey][]*Object{}, byPlace: map[placeKey][]*Object{},
		matches: map[placeKey]match{}, overrides: map[nameKey]*Object{},
	}
	for _, o := range objects {
		name := nameKey{o.Kind, o.Name}
		place := placeKey{nameKey: name, file: o.document.file, namespace: o.Namespace}
		x.kinds[o.Kind], x.byPlace[place] = true, append(x.byPlace[place], o)
		for depth := range len(o.document.file.directories) + 1 {
			tree := treeOf(name, o.document.file, depth)
			x.byTree[tree] = append(x.byTree[tree], o)
		}
		if rank, other := o.document.file.overrideRank, x.overrides[name]; rank > 0 && (other == nil || rank < other.document.file.overrideRank) {
			x.overrides[name] = o
		}
	}
	return x
}

func (x *objectIndex) find(referrer *Object, kind, name string) match {
	place := placeKey{nameKey: nameKey{kind, name}, file: referrer.document.file, namespace: referrer.Namespace}
	m, known := x.matches[place]
	if known {
		return m
	}
	if override := x.overrides[place.nameKey]; override != nil {
		m.nearest = []*Object{override}
	} else if m.nearest = x.byPlace[place]; len(m.nearest) == 0 {
		m.nearest = nearest(referrer, x.candidates(referrer, place.nameKey))
	}
	if len(m.nearest) > 0 {
		m.nearest = collapseCopies(m.nearest)
		m.likeliest = likeliest(m.nearest)
	}
	x.matches[place] = m
	return m
}

// candidates returns the definitions in the smallest directory tree around referrer that has one in referrer's namespace, or else all.
// No definition outside that tree is nearer, so a lookup need not visit every directory that uses the same name.
func (x *objectIndex) candidates(referrer *Object, name nameKey) []*Object {
	from := referrer.document.file
	for depth := len(from.directories); ; depth-- {
		found := x.byTree[treeOf(name, from, depth)]
		if depth == 0 || slices.ContainsFunc(found, func(o *Object) bool { return o.Namespace == referrer.Namespace }) {
			return found
		}
	}
}

// nearest returns the candidates that are closest to referrer. An object without a namespace matches
// every namespace.
func nearest(referrer *Object, candidates []*Object) []*Object {
	from := referrer.document.file
	found := collect.Filter(candidates, referrer.mayShareNamespace)
	found = collect.Prefer(found, func(o *Object) bool { return o.document.file == from })
	found = collect.Prefer(found, func(o *Object) bool { return o.Namespace == referrer.Namespace })
	// Search the referrer's directory, then its subdirectories, then likewise for each parent.
	for depth := len(from.directories); depth >= 0; depth-- {
		below := func(o *Object) bool {
			path := o.document.file.directories
			return len(path) >= depth && slices.Equal(path[:depth], from.directories[:depth])
		}
		if slices.ContainsFunc(found, below) {
			return collect.Prefer(collect.Prefer(found, below), func(o *Object) bool { return len(o.document.file.directories) == depth })
		}
	}
	return nil
}

// mayShareNamespace is false only if both objects name a namespace, and the two differ.
func (o *Object) mayShareNamespace(other *Object) bool {
	return o.Namespace == other.Namespace || o.Namespace == "" || other.Namespace == ""
}

// likeliest guesses which of several equally near definitions is installed. It prefers the least
// deeply nested, which excludes samples and tests, and then the latest version.
func likeliest(candidates []*Object) *Object {
	depth := func(o *Object) int { return len(o.document.file.directories) }
	least := depth(slices.MinFunc(candidates, func(a, b *Object) int { return depth(a) - depth(b) }))
	found := collect.Prefer(candidates, func(o *Object) bool { return depth(o) == least })
	if !slices.ContainsFunc(found, func(o *Object) bool { return o.version == nil }) {
		latest := found[0].version
		for _, o := range found {
			if o.version.GreaterThan(latest) {
				latest = o.version
			}
		}
		found = collect.Prefer(found, func(o *Object) bool { return o.version.EqualTo(latest) })
	}
	if found = collapseCopies(found); len(found) > 1 {
		return nil
	}
	return found[0]
}

// collapseCopies removes the objects that are identical to the first.
func collapseCopies(objects []*Object) []*Object {
	first := objects[0]
	return collect.Prefer(objects, func(o *Object) bool { return o == first || o.digest != first.digest })
}

// directoriesOf splits the path of a file's directory.
func directoriesOf(name string) []string {
	return strings.FieldsFunc(filepath.Dir(name), func(r rune) bool { return r == filepath.Separator })
}
