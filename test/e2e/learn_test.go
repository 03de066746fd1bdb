//go:build e2e

package e2e

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// The test runs the solution to the "make learn" exercises in a namespace with a quota and Pod Security "restricted". The solution must clean up its objects.
func TestCourseSolutionPassesOnARealCluster(t *testing.T) {
	slow(t) // it compiles the solution
	t.Parallel()
	s, module := newSpace(t), filepath.Join(t.TempDir(), "my-informer")
	s.kubectl("label", "namespace", s.ns, "pod-security.kubernetes.io/enforce=restricted")
	s.must("create", "quota", "small", "--hard=limits.memory=1Gi,requests.cpu=1")
	s.must("wait", "--for=create", "serviceaccount/default", "--timeout="+patience.String())
	s.must("wait", "--for=jsonpath={.status.used}", "quota/small", "--timeout="+patience.String())
	learn := func(args ...string) string {
		cmd := exec.CommandContext(t.Context(), "make", append([]string{"-C", "../..", "learn", "MODULE=" + module}, args...)...)
		cmd.Stderr = t.Output()
		out, err := cmd.Output()
		if err != nil {
			t.Fatalf("make learn %v: %v\n%s", args, err, out)
		}
		return string(out)
	}
	learn()
	solutions, _ := filepath.Glob("../../examples/learn/exercises/program/ch?_*.go")
	for _, file := range solutions {
		if text, err := os.ReadFile(file); err != nil {
			t.Fatal(err)
		} else if !strings.HasSuffix(file, "_test.go") && os.WriteFile(filepath.Join(module, filepath.Base(file)), text, 0o644) != nil {
			t.Fatalf("cannot copy %s", file)
		}
	}

	out := learn("WHAT=cluster", "NAMESPACE="+s.ns)
	for _, want := range []string{"POST /api/v1/namespaces/" + s.ns + "/configmaps: 201 Created", "directory: unregisters", "passed on a real cluster"} {
		if !strings.Contains(out, want) {
			t.Errorf("the output lacks %q:\n%s", want, out)
		}
	}
	if left := s.must("get", "pods,configmaps", "-o", "name"); strings.Trim(left, "\n") != "configmap/kube-root-ca.crt" {
		t.Errorf("the namespace still has:\n%s", left)
	}
}
