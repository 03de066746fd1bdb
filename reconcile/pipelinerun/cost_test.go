package pipelinerun

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"runtime"
	"strconv"
	"syscall"
	"testing"
	"time"
	"unsafe"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/fifo"
)

// BenchmarkReconciles measures the reconciler's CPU time for a whole run, with one reconcile per completed child.
// It excludes the fake server's time. cpu-µs/task should be about the same for 25 tasks as for 200.
func BenchmarkReconciles(b *testing.B) {
	for _, shape := range []string{"chain", "fanout"} {
		for _, n := range []int{25, 50, 100, 200} {
			b.Run(fmt.Sprintf("%s/%d", shape, n), func(b *testing.B) {
				runtime.LockOSThread()
				defer runtime.UnlockOSThread()
				run := &crds.PipelineRun{Spec: crds.PipelineRunSpec{PipelineSpec: &crds.PipelineSpec{Tasks: shapes[shape](n)}}}
				run.Kind, run.Name = crds.KindPipelineRun, "run"
				document := string(must(json.Marshal(run)))
				var spent time.Duration
				for b.Loop() {
					spent += reconcilerCPUTime(b, document, n)
				}
				b.ReportMetric(float64(spent.Microseconds())/float64(b.N*n), "cpu-µs/task")
			})
		}
	}
}

// reconcilerCPUTime runs a PipelineRun to completion and returns the CPU time spent in the reconciler.
func reconcilerCPUTime(b *testing.B, document string, tasks int) (spent time.Duration) {
	b.Helper()
	c := newCluster(b, document)
	c.rec.parts.Client = &versionOnlyServer{server: c.server}
	for ended := 0; len(c.done) == 0; ended++ {
		c.inServer = 0
		from := threadTime()
		if _, err := c.rec.Reconcile(context.Background(), runKey); err != nil {
			b.Fatal(err)
		}
		spent += threadTime() - from - c.inServer
		if ended < len(c.created) {
			c.patch(crds.ResourceTaskRuns, c.created[ended], `{"status":{"results":[{"name":"r","type":"string","value":"v"}],`+
				`"conditions":[{"type":"Succeeded","status":"True","reason":"Succeeded"}]}}`)
		}
	}
	if c.done[0].Status != corev1.ConditionTrue || len(c.created) != tasks || c.decodedPRs > 1 {
		b.Fatalf("%+v, of %d tasks, and the run was decoded %d times", c.done, len(c.created), c.decodedPRs)
	}
	return spent
}

// versionOnlyServer handles a status patch by checking and incrementing the resourceVersion. Applying the patch to
// a large run in this process would evict the CPU caches and distort the benchmark.
type versionOnlyServer struct{ *server }

func (e *versionOnlyServer) PatchPipelineRunStatus(_ context.Context, key types.NamespacedName, kind types.PatchType, patch []byte) (string, error) {
	defer e.timed(threadTime())
	precondition := `{"metadata":{"resourceVersion":"%d"}`
	if kind == types.JSONPatchType {
		precondition = `[{"op":"test","path":"/metadata/resourceVersion","value":"%d"}`
	}
	if !bytes.HasPrefix(patch, fmt.Appendf(nil, precondition, e.runVersion())) {
		return "", apierrors.NewConflict(schema.GroupResource{}, key.Name, errors.New("the object has been modified"))
	}
	e.Version++
	e.sendEvent(crds.ResourcePipelineRuns, fmt.Appendf(nil,
		`{"kind":"PipelineRun","metadata":{"name":"run","namespace":"default","uid":"pipelineruns-1","resourceVersion":"%d"}}`, e.Version), fifo.Updated)
	return strconv.Itoa(e.Version), nil
}

// runVersion returns the run's resourceVersion from the cache, which is updated synchronously.
func (e *versionOnlyServer) runVersion() int {
	_, version, _ := e.caches[crds.ResourcePipelineRuns].Known(runKey)
	return must(strconv.Atoi(version))
}

// threadTime returns the calling thread's CPU time. It avoids getrusage, which is only accurate to a clock tick.
func threadTime() time.Duration {
	const ofThread = 3 // CLOCK_THREAD_CPUTIME_ID
	var at syscall.Timespec
	if _, _, err := syscall.RawSyscall(syscall.SYS_CLOCK_GETTIME, ofThread, uintptr(unsafe.Pointer(&at)), 0); err != 0 {
		panic(err)
	}
	return time.Duration(at.Nano())
}
