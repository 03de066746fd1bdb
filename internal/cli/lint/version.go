package lint

import (
	"fmt"
	"strings"
)

// labelVersion distinguishes the versions of a definition in a catalog.
const labelVersion = "app.kubernetes.io/version"

// requestedVersions returns each taskRef.version of a Pipeline, by the path of its task. Tekton has no
// such field. Konflux's build replaces it with a reference to a bundle, so a Task of another version
// says nothing about the reference.
func requestedVersions(fields map[string]any) map[string]string {
	versions := map[string]string{}
	spec, _ := fields["spec"].(map[string]any)
	for _, list := range []string{"tasks", "finally"} {
		tasks, _ := spec[list].([]any)
		for i, item := range tasks {
			task, _ := item.(map[string]any)
			ref, _ := task["taskRef"].(map[string]any)
			if requested, ok := ref["version"].(string); ok {
				versions[fmt.Sprintf("spec.%s[%d]", list, i)] = requested
			}
		}
	}
	return versions
}

// hasVersion reports whether the object's label is the requested version or a patch release of it.
// Every object has the version "".
func (o *Object) hasVersion(requested string) bool {
	return requested == "" || strings.HasPrefix(o.Typed.GetLabels()[labelVersion]+".", requested+".")
}
