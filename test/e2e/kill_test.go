//go:build e2e

package e2e

import (
	"errors"
	"strings"
	"syscall"
	"testing"

	"millrace/test/util/cgroup"
)

// killController sends SIGKILL to the controller, whose node is the local machine. It finds the process through
// the pod's cgroup, so it cannot kill another process with the same name. If the container is restarting, it waits.
func killController(t *testing.T) {
	t.Helper()
	eventually(t, "a controller's process to kill", func() bool {
		uids, err := kubectl("", "-n", "tekton-pipelines", "get", "pods", "-l", "app.kubernetes.io/name=millrace",
			"-o", "jsonpath={.items[*].metadata.uid}")
		killed := 0
		for uid := range strings.FieldsSeq(uids) {
			pids, err := cgroup.Find(uid, "millrace")
			if err != nil {
				t.Fatal(err)
			}
			for _, pid := range pids {
				switch err := syscall.Kill(pid, syscall.SIGKILL); {
				case err == nil:
					killed++
				case !errors.Is(err, syscall.ESRCH): // ESRCH means that the process has already exited
					t.Fatalf("kill -9 of the controller: %v", err)
				}
			}
		}
		return err == nil && killed > 0
	})
}
