package layers

import (
	"path"
	"regexp"
	"slices"
	"strings"
)

// An Exclusion is a list of path patterns, such as those of the paths whose changes a task does not push. The syntax is that of .gitignore, without
// negation, and with ** only at the start or end.
type Exclusion []string

var comment = regexp.MustCompile(`(^|[\s,])#.*`)

// ParseExclusion reads patterns that are separated by commas or line breaks. A comment runs from # to the end of the line.
func ParseExclusion(text string) (e Exclusion) {
	for pattern := range strings.FieldsFuncSeq(comment.ReplaceAllString(text, ""), func(r rune) bool { return r == ',' || r == '\n' }) {
		if pattern = strings.TrimSpace(pattern); pattern != "" {
			e = append(e, pattern)
		}
	}
	return e
}

// covers reports whether a pattern matches a file or a directory above it.
func (e Exclusion) covers(file string) bool {
	for name := file; name != "."; name = path.Dir(name) {
		if e.matches(name, name != file) {
			return true
		}
	}
	return false
}

// matches reports whether a pattern matches name. It does not check name's parent directories, because the caller never enters a matching directory.
func (e Exclusion) matches(name string, isDir bool) bool {
	return name != "." && slices.ContainsFunc(e, func(pattern string) bool {
		pattern, onlyDirs := strings.CutSuffix(pattern, "/")
		pattern, anyDepth := strings.CutPrefix(pattern, "**/")
		anyDepth = anyDepth || !strings.Contains(pattern, "/")
		for rest, more := name, isDir || !onlyDirs; more; more = more && anyDepth {
			if matched, _ := path.Match(strings.TrimPrefix(pattern, "/"), rest); matched { // admission has already rejected invalid patterns
				return true
			}
			_, rest, more = strings.Cut(rest, "/")
		}
		return false
	})
}
