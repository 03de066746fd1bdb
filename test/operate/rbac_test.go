//go:build e2e

package operate

import "strings"

// checkUserRoles binds Kubernetes' built-in edit and view roles to two users in one namespace. The editor must be able to run an example
// TaskRun there, and the viewer to watch it. Other actions, such as a write by the viewer, must be forbidden.
func (p *installTest) checkUserRoles() {
	p.t.Helper()
	sh(p.t, p.new.dir, `kubectl create namespace try
		kubectl -n try create rolebinding edits --clusterrole=edit --user=ed
		kubectl -n try create rolebinding views --clusterrole=view --user=vi`)
	p.wantForbidden("kubectl --as=vi -n try create -f examples/hello.yaml")
	p.wantForbidden("kubectl --as=ed -n default create -f examples/hello.yaml")
	sh(p.t, p.new.dir, "kubectl --as=ed -n try create -f examples/hello.yaml")
	// Run kubectl wait as the editor and as the viewer before the run completes, to check that both roles may watch TaskRuns.
	const ended = " -n try wait --for=condition=Succeeded taskrun --all --timeout=180s"
	sh(p.t, p.new.dir, "kubectl --as=vi"+ended+" & kubectl --as=ed"+ended+" && wait $!")
	if out := sh(p.t, p.new.dir, "kubectl --as=vi -n try get tasks,taskruns -o name"); strings.Count(out, "hello") != 2 {
		p.t.Errorf("the viewer sees %q, want the Task and its TaskRun", out)
	}
	p.wantForbidden("kubectl --as=vi -n try annotate task hello seen-by=vi")
	p.wantForbidden("kubectl --as=vi -n try delete taskrun --all")
	p.wantForbidden(`kubectl --as=ed -n try patch "$(kubectl -n try get taskrun -o name)" --subresource=status --type=merge -p '{"status":{"podName":"mine"}}'`)
	sh(p.t, p.new.dir, "kubectl --as=ed -n try annotate task hello seen-by=ed && kubectl --as=ed -n try delete task,taskrun --all")
	logf("the edit and view roles grant the expected permissions")
	sh(p.t, p.new.dir, "kubectl delete namespace try")
}

// wantForbidden checks that a command fails with a Forbidden error.
func (p *installTest) wantForbidden(line string) {
	p.t.Helper()
	if s := shell(p.t, p.new.dir, line); s.err == nil || !strings.Contains(s.stderr, "(Forbidden)") {
		p.t.Errorf("%s is not forbidden: %v\n%s\n%s", line, s.err, s.out, s.stderr)
	}
}
