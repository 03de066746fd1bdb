//go:build e2e

package e2e

import (
	"strings"
	"testing"
)

const misspeltMaskingRun = `apiVersion: tekton.dev/v1
kind: TaskRun
metadata:
  name: login
  annotations: {millrace.dev/mask-secret: "true"}
spec:
  taskSpec:
    steps:
    - {name: login, image: busybox, envFrom: [{secretRef: {name: login}}], script: 'set -x; test -n "$TOKEN"'}
`

func TestRunWithMisspelledAnnotationIsRejected(t *testing.T) {
	t.Parallel()
	s := newSpace(t)
	for _, version := range []string{"tekton.dev/v1", "tekton.dev/v1beta1"} {
		out, err := s.try(strings.Replace(misspeltMaskingRun, "tekton.dev/v1", version, 1), "create", "-f", "-")
		if err == nil || !strings.Contains(out, "did you mean millrace.dev/mask-secrets?") {
			t.Errorf("%s: got %v with %q, want a rejection that names the right key", version, err, out)
		}
	}
}
