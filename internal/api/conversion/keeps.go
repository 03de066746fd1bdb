package conversion

import "strings"

// Keeps reports whether an annotation preserves fields of another API version. Do not copy such an
// annotation to other objects, or a TaskRun would show its Task's v1beta1 fields as its own.
func Keeps(annotation string) bool {
	return strings.HasPrefix(annotation, "tekton.dev/v1beta1") || annotation == AnnotationKeptV1
}
