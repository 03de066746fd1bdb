//go:debug randseednop=0

package oracle

import (
	"context"
	"flag"
	"io"
	"os"
	"runtime/debug"
	"testing"

	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	"k8s.io/klog/v2"
)

// TestMain silences client-go's log and removes its rate-limiting error handler. That handler records the real
// time at process start, so under synctest, whose clock starts in 2000, its first call would sleep for decades.
func TestMain(m *testing.M) {
	utilruntime.ErrorHandlers = utilruntime.ErrorHandlers[:1] //nolint:reassign // The variable is exported so that callers can replace it.
	flags := flag.NewFlagSet("klog", flag.PanicOnError)
	klog.InitFlags(flags)
	_ = flags.Set("logtostderr", "false")
	_ = flags.Set("stderrthreshold", "FATAL")
	klog.SetOutput(io.Discard)
	// Use a fixed seed so that runs are reproducible. Command-line flags override these values.
	_ = flag.Set("rapid.checks", "5000")
	_ = flag.Set("rapid.seed", "1")
	_ = flag.Set("rapid.nofailfile", "true")
	debug.SetGCPercent(400) // collect less often: the tests allocate a lot but have a small live heap
	os.Exit(m.Run())
}

// quietContext returns a context whose logger discards all output.
func quietContext(t *testing.T) context.Context {
	t.Helper()
	return klog.NewContext(t.Context(), klog.Logger{})
}
