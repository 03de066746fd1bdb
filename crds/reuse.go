package crds

import (
	"strings"
	"unicode"
)

// ReusableTasks returns the names in AnnotationReusableTasks.
func ReusableTasks(annotations map[string]string) []string {
	return strings.FieldsFunc(annotations[AnnotationReusableTasks], func(r rune) bool { return r == ',' || unicode.IsSpace(r) })
}

// DropReuse removes AnnotationReuseKey and AnnotationReusableTasks from the annotations of a run that is no retest.
func DropReuse(annotations map[string]string) {
	delete(annotations, AnnotationReuseKey)
	delete(annotations, AnnotationReusableTasks)
}
