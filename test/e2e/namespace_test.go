//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"millrace/test/util/audit"
)

// localOwner is the spec.managedBy value of the runs that the single-namespace installation handles.
const localOwner = "e2e.millrace.dev/one-namespace"

// installNamespaced installs a second controller in the test's namespace, from the kustomize overlay "namespaced". The second
// controller uses the same image as the first, and handles only runs whose managedBy is localOwner.
func (s space) installNamespaced(externalResolvers ...string) {
	s.t.Helper()
	s.installWith(nil, "--resolvers="+strings.Join(externalResolvers, ","))
}

// installWith is like installNamespaced, but adds kustomize components and a controller flag. The fields argument is YAML to append to kustomization.yaml.
func (s space) installWith(components []string, flag string, fields ...string) {
	s.t.Helper()
	image := s.kubectl("-n", "tekton-pipelines", "get", "deployment", "millrace-controller", "-o", "jsonpath={.spec.template.spec.containers[0].image}")
	dir, err := filepath.EvalSymlinks(s.t.TempDir())
	if err != nil {
		s.t.Fatal(err)
	}
	overlay, err := filepath.Abs("../../manifests/overlays/namespaced")
	if err == nil {
		overlay, err = filepath.Rel(dir, overlay)
	}
	if err != nil {
		s.t.Fatal(err)
	}
	for i, name := range components {
		components[i] = filepath.Join(overlay, "../../components", name)
	}
	text := fmt.Sprintf(`apiVersion: kustomize.config.k8s.io/v1beta1
kind: Kustomization
resources: [%s]
components: [%s]
namespace: %s
patches:
- target: {kind: Deployment}
  patch: |
    - {op: replace, path: /spec/template/spec/containers/0/image, value: %q}
    - {op: add, path: /spec/template/spec/containers/0/args/-, value: --managed-by=%s}
    - {op: add, path: /spec/template/spec/containers/0/args/-, value: %q}
`, overlay, strings.Join(components, ", "), s.ns, image, localOwner, flag) + strings.Join(fields, "\n")
	if err := os.WriteFile(filepath.Join(dir, "kustomization.yaml"), []byte(text), 0o644); err != nil {
		s.t.Fatal(err)
	}
	s.kubectl("apply", "-k", dir, "--validate=strict", "--warnings-as-errors")
	s.waitForRollout(s.ns)
}

// auditRequests starts collecting a user's requests from the audit log. The returned function stops collecting. It returns each
// request that got HTTP 403 or was not limited to the given namespace.
func auditRequests(t *testing.T, user, namespace string) (violations func() []audit.Request) {
	t.Helper()
	log := os.Getenv("AUDIT_LOG")
	if log == "" {
		t.Fatal("AUDIT_LOG is not set: it names the audit log of the API server")
	}
	tail, err := audit.FromNow(log)
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(context.Background())
	var outsideRole []audit.Request
	total := 0
	ended := make(chan error, 1)
	go func() {
		ended <- tail.Follow(ctx, func(r audit.Request) {
			if r.User != user {
				return
			}
			total++
			discovery := r.Path == "/apis/security.openshift.io" // every authenticated user may read this discovery path
			if r.Code == 403 || r.Namespace != namespace && !discovery {
				outsideRole = append(outsideRole, r)
			}
		})
	}()
	return func() []audit.Request {
		stop()
		if err := <-ended; err != nil && ctx.Err() == nil {
			t.Error(err)
		}
		if total < 20 {
			t.Errorf("the audit log shows that %s made only %d requests, want at least 20", user, total)
		}
		return outsideRole
	}
}

// A single-namespace installation executes only the runs in its own namespace, and makes only the API requests that its Role allows.
func TestNamespacedInstallNeedsOnlyARole(t *testing.T) {
	s := newSpace(t)
	other := newNamedSpace(t, s.ns+"-not")
	violations := auditRequests(t, "system:serviceaccount:"+s.ns+":millrace-controller", s.ns)
	s.installNamespaced()

	const task = `{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: one}, spec: {steps: [{name: s, image: busybox, script: "true"}]}}`
	const runs = `
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: ours}
spec: {managedBy: ` + localOwner + `, taskRef: {name: one}}
---
apiVersion: tekton.dev/v1
kind: PipelineRun
metadata: {name: pipe}
spec: {managedBy: ` + localOwner + `, pipelineSpec: {tasks: [{name: a, taskRef: {name: one}}]}}
`
	for _, in := range []space{other, s} {
		in.create(task)
		in.create(runs)
	}
	s.untilReason("ours", "Succeeded")
	s.untilPipelineRun("pipe", "Succeeded")
	s.create(`
apiVersion: tekton.dev/v1
kind: TaskRun
metadata: {name: reaches-out}
spec:
  managedBy: ` + localOwner + `
  taskRef: {resolver: cluster, params: [{name: kind, value: task}, {name: name, value: one}, {name: namespace, value: ` + other.ns + `}]}
`)
	s.untilReason("reaches-out", "TaskRunResolutionFailed")

	if left := other.get("ours"); len(left.Status.Conditions) > 0 || other.field("pipelinerun/pipe", "{.status.conditions}") != "" ||
		other.must("get", "pods", "-o", "name") != "" {
		t.Errorf("the controller reconciled runs in another namespace: %s", left)
	}
	for _, r := range violations() {
		t.Errorf("request beyond the Role: %s %s in namespace %q returned %d", r.Verb, r.Resource, r.Namespace, r.Code)
	}
}
