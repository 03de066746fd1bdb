package wire

import (
	"fmt"
	"strings"
	"unsafe"

	"millrace/wire/internal/fieldpath"
)

// Path is the sequence of field names from an object's root to a field. A path through a list
// applies to every item, so spec.containers.env names the env of each container.
type Path []string

// ParsePath parses dot-separated field names. A name that contains dots needs brackets and quotes,
// as in metadata.annotations["example.com/owner"].
func ParsePath(text string) (Path, error) {
	var p Path
	for rest := text; rest != ""; {
		name, after, err := cutFieldName(rest)
		if err != nil {
			return nil, fmt.Errorf("parse path %q: %w", text, err)
		}
		p, rest = append(p, name), after
	}
	if len(p) == 0 {
		return nil, fmt.Errorf("parse path %q: the path is empty", text)
	}
	return p, nil
}

// cutFieldName splits a path into its first field name and the rest, without the separating dot.
func cutFieldName(text string) (name, rest string, err error) {
	if inner, ok := strings.CutPrefix(text, `["`); ok {
		name, rest, ok = strings.Cut(inner, `"]`)
		if !ok {
			return "", "", fmt.Errorf(`path segment %q is missing its closing "]`, text)
		}
	} else {
		end := strings.IndexAny(text, ".[")
		if end < 0 {
			end = len(text)
		}
		name, rest = text[:end], text[end:]
	}
	if name == "" {
		return "", "", fmt.Errorf("empty field name before %q", rest)
	}
	if after, ok := strings.CutPrefix(rest, "."); ok {
		if after == "" {
			return "", "", fmt.Errorf("the path ends with a dot; remove it or add a field name")
		}
		return name, after, nil
	}
	if rest != "" && !strings.HasPrefix(rest, `["`) {
		return "", "", fmt.Errorf(`expected '.' or '["' in the path at %q`, rest)
	}
	return name, rest, nil
}

// String formats p in the syntax of ParsePath.
func (p Path) String() string {
	var b strings.Builder
	for i, name := range p {
		switch {
		case strings.ContainsAny(name, `.[`):
			b.WriteString(`["` + name + `"]`)
		case i > 0:
			b.WriteString("." + name)
		default:
			b.WriteString(name)
		}
	}
	return b.String()
}

// toFieldPaths converts paths to the scanners' path type without allocating.
func toFieldPaths(paths []Path) []fieldpath.Path {
	return unsafe.Slice((*fieldpath.Path)(unsafe.SliceData(paths)), len(paths)) //nolint:gosec // The compiler checks that both types are []string.
}
