package cli

import (
	"os"
	"os/exec"
	"testing"

	"k8s.io/klog/v2"

	"millrace/internal/controller/config"
)

// The test re-executes its own binary, because SIGPIPE would kill the whole process.
func TestClosedStderrDoesNotKillTheProcess(t *testing.T) {
	const child = "MILLRACE_TEST_CHILD_LOG_FORMAT"
	if format := os.Getenv(child); format != "" {
		setUpLog(config.Config{LogFormat: format})
		klog.InfoS("Nobody reads this")
		klog.Flush()
		os.Exit(7)
	}
	for _, format := range []string{"text", "json"} {
		read, write, err := os.Pipe()
		must(t, err)
		_ = read.Close()
		cmd := exec.Command(os.Args[0], "-test.run=^TestClosedStderrDoesNotKillTheProcess$")
		cmd.Env = append(os.Environ(), child+"="+format)
		cmd.Stderr = write
		_ = cmd.Run()
		_ = write.Close()
		if cmd.ProcessState.ExitCode() != 7 {
			t.Errorf("%s: %s", format, cmd.ProcessState)
		}
	}
}
