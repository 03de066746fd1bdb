//go:build e2e

package e2e

import (
	"os"
	"os/exec"
	"testing"
)

// TestUpgradeKeepsRegistryWorkspaces starts runs on an earlier release, and then upgrades Millrace with the shell command in $UPGRADE.
// $HAS_RECORDS is set if that release has caches, shared pins and reuse, and $HAS_REPORTS if it has kept logs and usage figures.
// $HAS_READS is set if it records the logins that a task has read.
func TestUpgradeKeepsRegistryWorkspaces(t *testing.T) {
	if os.Getenv("UPGRADE") == "" {
		t.Skip("run make e2e-install")
	}
	s := newRegistrySpace(newSpace(t), startPlainRegistry(t))
	s.configure("config-defaults", "workspace-plain-http="+s.host) // the changelog's upgrade step
	s.create(s.pipelineRun("failed", "", fileTask("a", "", "echo $(context.taskRun.name) >file")+
		fileTask("b", "runAfter: [a]", "cat file; test $(context.taskRun.name) != failed-b"), ""))
	// Task "during" pulls the workspace before the upgrade and pushes it afterwards. Task "join" pulls files that the old and new versions pushed.
	s.create(s.pipelineRun("r", "", fileTask("before", "", "echo before >file; touch gone; mkdir -m 750 dir")+
		fileTask("sibling", "runAfter: [before]", "echo sibling >dir/sibling")+
		fileTask("during", "runAfter: [before]", "until test -e /tmp/upgraded; do sleep 0.2; done; echo during >>file; rm gone")+
		fileTask("after", "runAfter: [during]", "echo after >>file")+
		fileTask("join", "runAfter: [after, sibling]", "cat file dir/sibling; ls; stat -c %a dir"), ""))
	s.completes("pipelinerun/failed", "", "Failed")
	s.untilReason("r-sibling", "Succeeded")
	s.untilReason("r-during", "Running")
	records, checkRecords, checkReports := newRegistrySpace(newSpace(t), s.testRegistry), func() {}, func() {}
	if os.Getenv("HAS_RECORDS") != "" {
		checkRecords = records.holdRecords()
	}
	if os.Getenv("HAS_REPORTS") != "" {
		checkReports = records.holdReports()
	}

	if out, err := exec.CommandContext(t.Context(), "bash", "-c", os.Getenv("UPGRADE")).CombinedOutput(); err != nil {
		t.Fatalf("upgrade: %v\n%s", err, out)
	}
	s.must("exec", "r-during-pod", "-c", "step-s", "--", "touch", "/tmp/upgraded")
	s.completes("pipelinerun/r", "", "Succeeded")
	s.wantOut("r-join", "before\nduring\nafter\nsibling\ndir\nfile\n750")
	rerun := s.rerunFailed(program(t), "failed")
	message, writer := "has a login that a succeeded task did not record", rerun+"-a" // so the login may have changed
	if os.Getenv("HAS_READS") != "" {
		message, writer = `reused from PipelineRun "failed": a`, "failed-a"
	}
	s.completes("pipelinerun/"+rerun, "", "Succeeded", message)
	s.wantOut(rerun+"-b", writer)
	checkRecords()
	checkReports()
}
