//go:build e2e

package operate

import (
	"fmt"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"

	"millrace/test/util/testcluster"
)

const (
	system      = testcluster.SystemNamespace
	controller  = testcluster.ControllerUser
	leaderLease = "millrace-controller"
)

// A cluster is the devcluster that operate.sh started.
type cluster struct {
	*testcluster.Cluster

	audit string // path of the API server's audit log
	disk  string // the local directory that the node mounts at /tmp/hostpath_pv
}

func newCluster(t *testing.T) *cluster {
	t.Helper()
	c := &cluster{Cluster: testcluster.FromEnv(t), audit: os.Getenv("AUDIT_LOG"), disk: os.Getenv("DISK")}
	if c.audit == "" || c.disk == "" {
		t.Fatal("AUDIT_LOG and DISK must be set; run make e2e-kill or make e2e-install")
	}
	return c
}

func must(tb testing.TB, err error) {
	tb.Helper()
	if err != nil {
		tb.Fatal(err)
	}
}

// load returns the machine's one-minute load average.
func load() string {
	text, err := os.ReadFile("/proc/loadavg")
	if err != nil {
		return "?"
	}
	one, _, _ := strings.Cut(string(text), " ")
	return one
}

// envInt reads a positive integer from an environment variable, or returns the default if the variable is unset.
func envInt(t *testing.T, name string, otherwise int) int {
	t.Helper()
	text := os.Getenv(name)
	if text == "" {
		return otherwise
	}
	n, err := strconv.Atoi(text)
	if err != nil || n < 1 {
		t.Fatalf("%s=%s must be a positive integer", name, text)
	}
	return n
}

// logf prints a progress message with a timestamp.
func logf(format string, args ...any) {
	fmt.Printf("%s  "+format+"\n", append([]any{time.Now().Format("15:04:05")}, args...)...)
}
