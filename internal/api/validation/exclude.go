package validation

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation/field"
)

const maxExcludedPathsBytes = 4096

var excludeComment = regexp.MustCompile(`(^|[\s,])#.*`)

// validateExcludedPaths rejects the patterns of crds.AnnotationWorkspaceExclude or crds.AnnotationWorkspaceIdentical that could never match.
func (r *validationReport) validateExcludedPaths(fldPath *field.Path, value string) {
	if len(value) > maxExcludedPathsBytes {
		r.addInvalidf(fldPath, field.OmitValueType{}, "use at most %d bytes; wildcards such as *.pyc can shorten the list", maxExcludedPathsBytes)
		return
	}
	for pattern := range strings.FieldsFuncSeq(excludeComment.ReplaceAllString(value, ""), func(r rune) bool { return r == ',' || r == '\n' }) {
		pattern = strings.TrimSpace(pattern)
		elements := strings.Split(pattern, "/")
		switch _, err := path.Match(pattern, ""); {
		case strings.ContainsAny(pattern, " \t;{}\"'"):
			r.addInvalidf(fldPath, pattern, "write plain patterns with commas between them, such as node_modules/.cache, *.pyc; ? matches a space")
		case strings.HasPrefix(pattern, "!"), len(elements) > 2 && slices.Contains(elements[1:len(elements)-1], "**"):
			r.addInvalidf(fldPath, pattern, "! and ** in the middle of a path are not supported; list the paths, or start the pattern with **/")
		case err != nil:
			r.addInvalidf(fldPath, pattern, "use a pattern as in .gitignore, and close each [")
		case slices.Contains(elements, "."), slices.Contains(elements, ".."), strings.Contains(pattern, "$"), strings.HasPrefix(pattern, "/workspace/"),
			elements[0] == "~":
			r.addInvalidf(fldPath, pattern, "use a path inside the workspace without ./ or variables, such as node_modules/.cache")
		}
	}
}
