package webhook

import (
	"strings"
	"testing"
)

// Guarantee 3: the webhook must preserve managedFields. Without them, a server-side apply would remove the fields of other controllers.
func TestManagedFieldsAreKept(t *testing.T) {
	const run = `{"metadata":{"name":"a","managedFields":[{"manager":"kubectl","operation":"Update"}]},"spec":{"taskRef":{"name":"t"}}}`
	h := NewHandler(Config{})
	if response := admit(t, h, PathDefault, review{kind: "TaskRun", object: run}); !response.Allowed ||
		strings.Contains(string(response.Patch), "managedFields") {
		t.Errorf("defaulting: allowed %t, patch %s", response.Allowed, response.Patch)
	}
}
