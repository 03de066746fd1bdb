package pipelinerun

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"
	"unsafe"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"millrace/crds"
	"millrace/fifo"
	"millrace/indexer"
	"millrace/test/util/reconciletest"
	"millrace/wire"
)

func TestThrottledMatrixNeedsOneCreateAndTwoStatusPatchesPerCombination(t *testing.T) {
	const combinations = 64
	h := newHarness(t, wideMatrix(combinations))
	h.Do("reconcile")
	h.Do("complete taskrun run-a\nresults: [{name: r, value: x}]")
	decodes := strings.Count(h.Do("reconcile show=decodes"), "decode taskrun")
	before, appends := len(h.Requests), 0
	for i := range combinations {
		h.Do(fmt.Sprintf("complete taskrun run-m-%d", i))
		output := h.Do("reconcile show=(requests,decodes)")
		decodes += strings.Count(output, "decode taskrun")
		appends += strings.Count(output, "append only")
	}
	h.wantOutput("get pipelinerun", "run has succeeded (Succeeded): Tasks Completed: 2 (Failed: 0, Cancelled 0), Skipped: 0")
	if requests := len(h.Requests) - before; requests != 169 || decodes != 1 {
		t.Errorf("got %d requests and %d decoded TaskRuns, want 169 (56 submissions, 56 creates, 56 status writes and the final one) and 1", requests, decodes)
	}
	if appends < 52 { // a status write sends the whole childReferences list only when the Go slice was reallocated
		t.Errorf("%d of 56 status writes append to childReferences, want at least 52", appends)
	}
}

// wideMatrix returns a run whose matrix has n combinations, which use the result of task a and run 8 at a time.
func wideMatrix(n int) string {
	values := make([]string, n)
	for i := range values {
		values[i] = fmt.Sprintf("v%d", i)
	}
	return runOfTasks(`millrace.dev/matrix-max-parallel: "8"`, `
    - {name: a, taskSpec: &task {results: [{name: r}], steps: [{image: x}]}}
    - {name: m, params: [{name: p, value: $(tasks.a.results.r)}], matrix: {params: [{name: x, value: `+text(values)+`}]}, taskSpec: *task}`)
}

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

// BenchmarkLimitedMatrix is like BenchmarkReconciles, for a matrix that runs 8 combinations at a time.
func BenchmarkLimitedMatrix(b *testing.B) {
	for _, n := range []int{32, 256} {
		b.Run(strconv.Itoa(n), func(b *testing.B) {
			runtime.LockOSThread()
			defer runtime.UnlockOSThread()
			var spent time.Duration
			for b.Loop() {
				spent += reconcilerCPUTime(b, wideMatrix(n), n+1)
			}
			b.ReportMetric(float64(spent.Microseconds())/float64(b.N*n), "cpu-µs/combination")
		})
	}
}

// reconcilerCPUTime runs a PipelineRun to completion and returns the CPU time spent in the reconciler.
func reconcilerCPUTime(b *testing.B, document string, tasks int) (spent time.Duration) {
	b.Helper()
	h := newHarness(b, document)
	parts := h.reconciler().parts
	client := &timedClient{Client: parts.Client, h: h}
	var done Done
	decodes := 0
	parts.Client, parts.Trace = client, Trace{Done: func(d Done) { done = d }}
	parts.Caches.PipelineRun = func(key types.NamespacedName) (crds.PipelineRun, bool, error) {
		decodes++
		return h.caches.PipelineRun(key)
	}
	r := New(Config{}, parts, h.features(nil))
	for ended := 0; done.Status == ""; ended++ {
		client.inServer = 0
		from := threadTime()
		if _, err := r.Reconcile(b.Context(), runKey); err != nil {
			b.Fatal(err)
		}
		spent += threadTime() - from - client.inServer
		if ended < len(client.created) {
			mustSucceed(h.complete(crds.KindTaskRun, client.created[ended], "Succeeded", "results: [{name: r, type: string, value: v}]"))
		}
	}
	if done.Status != corev1.ConditionTrue || len(client.created) != tasks || decodes > 1 {
		b.Fatalf("got %+v after %d tasks and %d decodings of the run, want success after %d tasks and 1", done, len(client.created), decodes, tasks)
	}
	return spent
}

// A timedClient measures the thread CPU time that the fake server uses.
type timedClient struct {
	Client

	h        *harness
	created  []string // the TaskRuns, in order
	inServer time.Duration
}

func (c *timedClient) addTimeSince(from time.Duration) { c.inServer += threadTime() - from }

func (c *timedClient) CreateTaskRun(_ context.Context, run *crds.TaskRun) (string, error) {
	body := must(json.Marshal(run)) // encoding is the client's work, so it is not counted as server time
	defer c.addTimeSince(threadTime())
	c.created = append(c.created, run.Name)
	_, err := c.h.Serve(&reconciletest.Request{Verb: "create", Kind: crds.KindTaskRun, Name: run.Name, Body: body})
	return c.h.taskRun(run.Name).ResourceVersion, err
}

func (c *timedClient) PatchPipelineRun(ctx context.Context, key types.NamespacedName, patch []byte) (string, error) {
	defer c.addTimeSince(threadTime())
	return c.Client.PatchPipelineRun(ctx, key, patch)
}

// PatchPipelineRunStatus only checks and increments the cached resourceVersion. Applying the patch to a large run in this
// process would evict the CPU caches and distort the benchmark.
func (c *timedClient) PatchPipelineRunStatus(_ context.Context, key types.NamespacedName, kind types.PatchType, patch []byte) (string, error) {
	defer c.addTimeSince(threadTime())
	uid, version, _ := c.h.caches.Known(key)
	precondition := `{"metadata":{"resourceVersion":%q}`
	if kind == types.JSONPatchType {
		precondition = `[{"op":"test","path":"/metadata/resourceVersion","value":%q}`
	}
	if !bytes.HasPrefix(patch, fmt.Appendf(nil, precondition, version)) {
		return "", fmt.Errorf("the patch does not start with a precondition on version %s", version)
	}
	version = strconv.Itoa(must(strconv.Atoi(version)) + 1)
	raw := fmt.Appendf(nil, `{"kind":"PipelineRun","metadata":{"name":"run","namespace":"default","uid":%q,"resourceVersion":%q}}`, uid, version)
	run := must(wire.NewScanner(InnerFacets().List()...).Scan(wire.JSON, raw)).Own()
	c.h.caches.PipelineRuns.(*indexer.Indexer).Apply(fifo.Entry{Key: key, Deltas: []fifo.Delta{{Type: fifo.Updated, Object: run, UID: uid}}})
	return version, nil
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
