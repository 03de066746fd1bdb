//go:build e2e

package operate

import (
	"context"
	_ "embed"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/test/util/require"
	"millrace/test/util/testcluster"
)

var (
	//go:embed testdata/task.yaml
	taskYAML string
	//go:embed testdata/taskrun.yaml
	taskRunYAML string
	//go:embed testdata/pipelinerun.yaml
	pipelineRunYAML string
)

const (
	// keep is how long a completed run is kept, so that the test can detect late writes to it.
	keep = 20 * time.Second
	// patience is how long runs may take to complete after the last disruption.
	patience = 10 * time.Minute
)

// templates holds the YAML of a workload's Task and runs.
type templates struct {
	task, taskRun, pipelineRun string
	pipelineEvery              int // every nth run is a PipelineRun with two tasks; the others are TaskRuns
}

// A workload keeps a fixed number of runs in flight in one namespace. It checks each run once a second, and
// deletes it shortly after completion.
type workload struct {
	templates

	c      *cluster
	ns     string
	ledger string // local path of the file to which every step appends a line
	want   int    // the number of runs to keep in flight

	mu          sync.Mutex
	running     map[string]*job // runs that have not completed
	completed   []*job          // completed runs that have not been deleted yet
	all         []*job
	finalStatus map[string]string // each completed run's final status, by resource/name
	uids        map[string]string // the UID of every pod and run seen, by resource/name
	failure     error
}

// A job is one TaskRun or PipelineRun that the workload created.
type job struct {
	resource, name string
	taskRuns       []string // the names of the TaskRuns that the job should have
	result         string
	ended          time.Time
}

func newWorkload(t *testing.T, c *cluster, ns string, want int) *workload {
	t.Helper()
	return newWorkloadOf(t, c, ns, want, templates{taskYAML, taskRunYAML, pipelineRunYAML, 5})
}

func newWorkloadOf(t *testing.T, c *cluster, ns string, want int, texts templates) *workload {
	t.Helper()
	c.Namespace(t, metav1.ObjectMeta{Name: ns})
	w := &workload{templates: texts, c: c, ns: ns, want: want, ledger: filepath.Join(c.disk, "ledger", ns),
		running: map[string]*job{}, finalStatus: map[string]string{}, uids: map[string]string{}}
	must(t, os.MkdirAll(filepath.Dir(w.ledger), 0o755))
	must(t, os.WriteFile(w.ledger, nil, 0o644))
	must(t, w.post(t.Context(), crds.ResourceTasks, w.task))
	return w
}

// begin runs each workload in a goroutine. The returned function tells the workloads to stop creating runs, and waits until the existing
// runs have completed and been deleted.
func begin(t *testing.T, all ...*workload) (end func()) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	drain := make(chan struct{})
	var doing sync.WaitGroup
	for _, w := range all {
		doing.Go(func() {
			err := w.run(ctx, drain)
			w.mu.Lock()
			defer w.mu.Unlock()
			w.failure = err
		})
	}
	t.Cleanup(func() { cancel(); doing.Wait() })
	return func() {
		t.Helper()
		close(drain)
		doing.Wait()
		for _, w := range all {
			must(t, w.failed())
		}
	}
}

// failed returns the error that stopped the workload, if any.
func (w *workload) failed() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.failure
}

// run keeps creating runs until the drain channel is closed, and then waits for the remaining runs.
func (w *workload) run(ctx context.Context, drain <-chan struct{}) error {
	poll := time.NewTicker(time.Second)
	defer poll.Stop()
	var last <-chan time.Time
	for {
		select {
		case <-drain:
			drain, last = nil, time.After(patience)
		case <-last:
			return fmt.Errorf("runs are still incomplete or not deleted %v after the last disruption: %v", patience, w.names())
		case <-ctx.Done():
			return ctx.Err()
		case <-poll.C:
		}
		there, err := w.checkRuns(ctx)
		if err != nil {
			return err
		}
		if err := w.clear(ctx); err != nil {
			return err
		}
		if drain == nil && there == 0 && w.inFlight() == 0 {
			return nil
		}
		for drain != nil && w.inFlight() < w.want {
			if err := w.start(ctx); err != nil {
				return err
			}
		}
	}
}

func (w *workload) post(ctx context.Context, resource, text string) error {
	body, err := yaml.YAMLToJSON([]byte(text))
	if err != nil {
		return err
	}
	return w.c.Tekton.Post().Namespace(w.ns).Resource(resource).Body(body).Do(ctx).Error()
}

// start creates the next run.
func (w *workload) start(ctx context.Context) error {
	w.mu.Lock()
	n := len(w.all) + 1
	w.mu.Unlock()
	name := fmt.Sprintf("t-%d", n)
	j, text := &job{resource: crds.ResourceTaskRuns, name: name, taskRuns: []string{name}, result: name + "-done"}, w.taskRun
	if n%w.pipelineEvery == 0 {
		name = fmt.Sprintf("p-%d", n)
		j = &job{resource: crds.ResourcePipelineRuns, name: name, taskRuns: []string{name + "-a", name + "-b"}, result: name + "-done-done"}
		text = w.pipelineRun
	}
	if err := w.post(ctx, j.resource, strings.ReplaceAll(text, "NAME", name)); err != nil {
		return fmt.Errorf("create %s: %w", name, err)
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	w.running[name] = j
	w.all = append(w.all, j)
	return nil
}

// observedRun holds the fields of a TaskRun or PipelineRun that the workload checks.
type observedRun struct {
	Metadata struct{ Name, UID string }
	Status   json.RawMessage
}

// checkRuns lists and checks the namespace's runs and pods. It returns the number of runs plus the number of pods.
func (w *workload) checkRuns(ctx context.Context) (there int, err error) {
	for _, resource := range []string{crds.ResourceTaskRuns, crds.ResourcePipelineRuns} {
		runs, err := testcluster.List[observedRun](ctx, w.c.Tekton, w.ns, resource)
		if err != nil {
			return 0, err
		}
		there += len(runs)
		for _, each := range runs {
			if err := w.see(resource, each); err != nil {
				return 0, err
			}
		}
	}
	pods, err := w.c.CoreV1().Pods(w.ns).List(ctx, metav1.ListOptions{})
	if err != nil {
		return 0, err
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, pod := range pods.Items {
		if err := w.checkNotRecreated("pods/"+pod.Name, string(pod.UID)); err != nil {
			return 0, err
		}
	}
	return there + len(pods.Items), nil
}

// checkNotRecreated returns an error if an object with this name was seen earlier with another UID. The workload sees
// every object, because each exists for longer than the workload's polling interval.
func (w *workload) checkNotRecreated(name, uid string) error {
	if first, known := w.uids[name]; known && first != uid {
		return fmt.Errorf("%s was created twice: %s and %s", name, first, uid)
	}
	w.uids[name] = uid
	return nil
}

func (w *workload) see(resource string, run observedRun) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	name := resource + "/" + run.Metadata.Name
	if err := w.checkNotRecreated(name, run.Metadata.UID); err != nil {
		return err
	}
	if before, ended := w.finalStatus[name]; ended {
		if before != string(run.Status) {
			return fmt.Errorf("the status of %s changed after completion:\n%s\n%s", name, before, run.Status)
		}
		return nil
	}
	var s testcluster.RunStatus
	if len(run.Status) > 0 {
		if err := json.Unmarshal(run.Status, &s); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	if len(s.Conditions) != 1 || s.Conditions[0].Status == "Unknown" {
		return nil
	}
	if c := s.Conditions[0]; c.Reason != "Succeeded" && c.Reason != "Completed" || len(s.RetriesStatus) > 0 {
		return fmt.Errorf("%s ended with %s: %s", name, c.Reason, run.Status)
	}
	w.finalStatus[name] = string(run.Status)
	j := w.running[run.Metadata.Name]
	if j == nil {
		return nil // a child TaskRun, whose result is checked through its PipelineRun
	}
	if len(s.Results) != 1 || s.Result(s.Results[0].Name) != j.result {
		return fmt.Errorf("%s: want the result %s, got %s", name, j.result, s.Results)
	}
	j.ended = time.Now()
	delete(w.running, j.name)
	w.completed = append(w.completed, j)
	return nil
}

// clear deletes the runs that completed long enough ago (see the constant keep).
func (w *workload) clear(ctx context.Context) error {
	for {
		w.mu.Lock()
		if len(w.completed) == 0 || time.Since(w.completed[0].ended) < keep {
			w.mu.Unlock()
			return nil
		}
		j := w.completed[0]
		w.completed = w.completed[1:]
		w.mu.Unlock()
		err := w.c.Tekton.Delete().Namespace(w.ns).Resource(j.resource).Name(j.name).Do(ctx).Error()
		if apierrors.IsNotFound(err) {
			return fmt.Errorf("%s was deleted unexpectedly", j.name)
		} else if err != nil {
			return err
		}
	}
}

func (w *workload) inFlight() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.running)
}

// ended returns the number of runs that have completed.
func (w *workload) ended() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return len(w.all) - len(w.running)
}

func (w *workload) names() (names []string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for name := range w.running {
		names = append(names, name)
	}
	return names
}

// checkExactlyOnce checks that each step ran once, using the file that the steps append to. It also checks in the audit log that
// each pod and child TaskRun was created once.
func (w *workload) checkExactlyOnce(t *testing.T, audited *auditRecorder) {
	t.Helper()
	steps, pods, children := map[string]int{}, map[string]int{}, map[string]int{}
	for _, j := range w.all {
		for _, taskRun := range j.taskRuns {
			steps[taskRun+" one"], steps[taskRun+" two"] = 1, 1
			pods[taskRun+"-pod"] = 1
			if j.resource == crds.ResourcePipelineRuns {
				children[taskRun] = 1
			}
		}
	}
	text := require.ReadFile(t, w.ledger)
	done := map[string]int{}
	for line := range strings.Lines(text) {
		done[strings.TrimSuffix(line, "\n")]++
	}
	checkCounts(t, "steps in the ledger", done, steps)
	checkCounts(t, "pods in the audit log", audited.creations(w.ns, "pods"), pods)
	checkCounts(t, "TaskRuns of PipelineRuns in the audit log", audited.creations(w.ns, crds.ResourceTaskRuns), children)
	logf("%d runs (including %d PipelineRuns): %d steps each ran once, %d pods were each created once", len(w.all), len(children)/2, len(done), len(pods))
}

// checkCounts reports every key whose count differs between got and want.
func checkCounts(t *testing.T, what string, got, want map[string]int) {
	t.Helper()
	if len(want) == 0 {
		t.Errorf("%s: no entries are expected, so nothing was checked", what)
	}
	for each, n := range want {
		if got[each] != n {
			t.Errorf("%s: %s occurs %d times, want %d", what, each, got[each], n)
		}
	}
	for each, n := range got {
		if want[each] == 0 {
			t.Errorf("%s: unexpected entry %s (%d times)", what, each, n)
		}
	}
}
