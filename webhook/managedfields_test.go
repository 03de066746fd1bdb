package webhook

import (
	"testing"

	jsonpatch "gopkg.in/evanphx/json-patch.v4"
	admissionv1 "k8s.io/api/admission/v1"
)

// Guarantee 3: only managedFields is removed, and only from a new object.
func TestManagedFieldsAreRemovedFromNewObjects(t *testing.T) {
	const (
		tracked   = `{"metadata":{"name":"a","managedFields":[{"manager":"millrace","operation":"Update"}]},"spec":{"nodeName":"n"}}`
		untracked = `{"metadata":{"name":"a"},"spec":{"nodeName":"n"}}`
	)
	h := NewHandler(Config{})
	for _, object := range []string{tracked, untracked} {
		response := ask(t, h, PathManagedFields, review{kind: "Pod", object: object})
		patch, err := jsonpatch.DecodePatch(response.Patch)
		if err != nil || !response.Allowed {
			t.Fatalf("response %v, error %v", response, err)
		}
		if got, err := patch.Apply([]byte(object)); err != nil || !jsonpatch.Equal(got, []byte(untracked)) {
			t.Errorf("%s became %s, error %v", object, got, err)
		}
	}
	update := ask(t, h, PathManagedFields, review{kind: "Pod", operation: admissionv1.Update, object: tracked, old: tracked})
	if !update.Allowed || update.Patch != nil {
		t.Errorf("response to an update: %v", update)
	}
}
