//go:build e2e

package e2efaults

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/test/faultproxy"
)

// A testEnv holds one scenario's resources: a namespace, a controller that handles only the scenario's runs, and a
// fault proxy between that controller and the API server.
type testEnv struct {
	*replica // the controller replica that every scenario has

	t        *testing.T
	ctx      context.Context //nolint:containedctx // the test's context
	cluster  *cluster
	ns       string
	dir      string
	replicas []*replica
	parts    sync.WaitGroup
	stop     context.CancelFunc

	podCounts    map[string]int       // the expected number of pods, by run name
	created      map[string]time.Time // when each run name was last created
	allowedExits int                  // how many times the controller may exit without being signalled
	leaseless    bool                 // leader election is disabled
	restoredAt   time.Time            // when the etcd backup was restored
	failed       string               // the scenario's failure message
	began        time.Time
}

// waitLimit is the default timeout of a wait. It is long enough for a busy machine.
const waitLimit = 4 * time.Minute

func newTestEnv(t *testing.T, c *cluster, name string) *testEnv {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	s := &testEnv{t: t, ctx: ctx, stop: stop, cluster: c, ns: "f-" + name, dir: filepath.Join(c.root, ".build/e2e-faults", name),
		podCounts: map[string]int{}, created: map[string]time.Time{}, began: time.Now()}
	s.must(os.RemoveAll(s.dir))
	s.must(os.MkdirAll(s.dir, 0o755))
	s.must(c.createNamespace(ctx, s.ns))
	t.Cleanup(s.tearDown)
	s.replica = s.newReplica("a")
	s.eventually("the namespace's default ServiceAccount", func() bool {
		_, err := c.core.ServiceAccounts(s.ns).Get(ctx, "default", metav1.GetOptions{})
		return err == nil
	})
	return s
}

// newReplica creates a replica and starts its proxy, but not its controller process.
func (s *testEnv) newReplica(name string) *replica {
	s.t.Helper()
	r, err := newReplica(s.cluster, s.dir, s.ns, name)
	s.must(err)
	s.giveToken(r, nil)
	s.parts.Go(func() {
		if err := r.proxy.Run(s.ctx); err != nil {
			s.t.Errorf("%v", err)
		}
	})
	s.replicas = append(s.replicas, r)
	return r
}

// giveToken writes a new ServiceAccount token to the replica's token file, optionally bound to an object.
func (s *testEnv) giveToken(r *replica, to *authenticationv1.BoundObjectReference) {
	s.t.Helper()
	lasts := int64(3600)
	token, err := s.cluster.core.ServiceAccounts(s.ns).CreateToken(s.ctx, account,
		&authenticationv1.TokenRequest{Spec: authenticationv1.TokenRequestSpec{ExpirationSeconds: &lasts, BoundObjectRef: to}}, metav1.CreateOptions{})
	s.must(err)
	s.must(os.WriteFile(r.token, []byte(token.Status.Token), 0o600))
}

// begin starts a replica's process without waiting for anything.
func (s *testEnv) begin(r *replica) {
	s.parts.Go(func() {
		if err := r.supervise(s.ctx); err != nil {
			s.t.Errorf("%v", err)
		}
	})
}

// start starts the first replica, and waits until it is the leader and its caches have synced.
func (s *testEnv) start() {
	s.t.Helper()
	s.begin(s.replica)
	s.ready(s.replica)
}

func (s *testEnv) ready(r *replica) {
	s.t.Helper()
	s.eventually("the controller to become the leader and sync its caches", func() bool {
		code, _ := r.get(s.ctx, "/readyz")
		return code == 200 && (s.leaseless || s.holder() == s.ns+"-"+r.name)
	})
}

func (s *testEnv) holder() string {
	lease, err := s.cluster.leases.Leases(s.ns).Get(s.ctx, "millrace-controller", metav1.GetOptions{})
	if err != nil || lease.Spec.HolderIdentity == nil {
		return ""
	}
	return *lease.Spec.HolderIdentity
}

// tearDown stops the scenario's processes and, unless KEEP=1, deletes its namespace.
func (s *testEnv) tearDown() {
	s.writeTimeline()
	s.stop()
	s.parts.Wait()
	if os.Getenv("KEEP") == "1" {
		return
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(s.ctx), 30*time.Second)
	defer cancel()
	if err := s.cluster.deleteNamespace(ctx, s.ns); err != nil {
		s.t.Logf("cleaning up: %v", err)
	}
}

// writeTimeline saves the scenario's requests, process exits and TaskRuns in timeline.txt, next to the
// controller's logs.
func (s *testEnv) writeTimeline() {
	var text strings.Builder
	fmt.Fprintf(&text, "%s\n%s\n\n", s.ns, s.failed)
	for _, r := range s.replicas {
		for _, x := range r.proxy.Exchanges() {
			fmt.Fprintf(&text, "%8.3f  %s\n", x.Sent.Sub(s.began).Seconds(), x)
		}
		for _, l := range r.history {
			fmt.Fprintf(&text, "%s: began %.3f, ended %.3f: %s\n", r.name, l.began.Sub(s.began).Seconds(), l.ended.Sub(s.began).Seconds(), l.reason)
		}
	}
	runs, err := s.cluster.tekton.Get().Namespace(s.ns).Resource(crds.ResourceTaskRuns).Do(context.WithoutCancel(s.ctx)).Raw()
	fmt.Fprintf(&text, "\n%s %v\n", runs, err)
	if err := os.WriteFile(filepath.Join(s.dir, "timeline.txt"), []byte(text.String()), 0o600); err != nil {
		s.t.Log(err)
	}
}

func (s *testEnv) must(err error) {
	s.t.Helper()
	if err != nil {
		s.fatalf("%v", err)
	}
}

func (s *testEnv) fatalf(format string, args ...any) {
	s.t.Helper()
	s.failed = fmt.Sprintf(format, args...)
	s.t.Fatal(s.failed)
}

// eventually polls a condition, and fails the scenario if it is still false after waitLimit.
func (s *testEnv) eventually(what string, is func() bool) {
	s.t.Helper()
	s.within(waitLimit, what, is)
}

func (s *testEnv) within(limit time.Duration, what string, is func() bool) {
	s.t.Helper()
	poll := time.NewTicker(time.Second / 4)
	defer poll.Stop()
	for end := time.After(limit); !is(); {
		select {
		case <-poll.C:
		case <-end:
			s.fatalf("timed out after %v waiting for %s", limit, what)
		case <-s.ctx.Done():
			s.fatalf("interrupted, waiting for %s", what)
		}
	}
}

// sleep waits for d, or until the scenario is cancelled.
func (s *testEnv) sleep(d time.Duration) {
	select {
	case <-time.After(d):
	case <-s.ctx.Done():
	}
}

// create creates a TaskRun from a YAML spec, and records that it should get exactly one pod.
func (s *testEnv) create(name, spec string) { s.t.Helper(); s.createIn(s.ns, name, spec) }

func (s *testEnv) createIn(ns, name, spec string) {
	s.t.Helper()
	run := fmt.Sprintf(`{apiVersion: tekton.dev/v1, kind: TaskRun, metadata: {name: %s}, spec: {managedBy: %s, %s}}`, name, s.ns, spec)
	s.created[name] = time.Now()
	s.post(ns, crds.ResourceTaskRuns, run)
	s.podCounts[name] = 1
}

func (s *testEnv) post(ns, resource, text string) {
	s.t.Helper()
	body, err := yaml.YAMLToJSON([]byte(text))
	s.must(err)
	s.must(s.cluster.tekton.Post().Namespace(ns).Resource(resource).Body(body).Do(s.ctx).Error())
}

// TaskRun specs that the scenarios share.
const (
	quick = `taskSpec: {steps: [{name: s, image: busybox, script: "true"}]}`
	fails = `taskSpec: {steps: [{name: s, image: busybox, script: "exit 3"}]}`
	// fromTask is a TaskRun spec that refers to a labelled Task. The controller makes one extra write to copy the labels to the run.
	fromTask = `taskRef: {name: labelled}`
)

// sleep15s is a TaskRun spec for faults that are injected while the step runs. On a busy machine, a shorter step
// could complete before the test sees it start.
const sleep15s = `taskSpec: {steps: [{name: s, image: busybox, script: "sleep 15"}]}`

// slow returns a TaskRun spec whose step sleeps for the given number of seconds.
func slow(seconds int) string {
	return fmt.Sprintf(`taskSpec: {steps: [{name: s, image: busybox, script: "sleep %d"}]}`, seconds)
}

// createTask creates the Task that fromTask refers to. Its step sleeps long enough to be seen running.
func (s *testEnv) createTask() {
	s.t.Helper()
	s.post(s.ns, crds.ResourceTasks, `{apiVersion: tekton.dev/v1, kind: Task, metadata: {name: labelled, labels: {of: task}}, `+
		`spec: {steps: [{name: s, image: busybox, script: "sleep 15"}]}}`)
}

func (s *testEnv) get(name string) (crds.TaskRun, error) {
	var run crds.TaskRun
	raw, err := s.cluster.tekton.Get().Namespace(s.ns).Resource(crds.ResourceTaskRuns).Name(name).Do(s.ctx).Raw()
	if err != nil {
		return run, err
	}
	return run, json.Unmarshal(raw, &run)
}

func (s *testEnv) mustGet(name string) crds.TaskRun {
	s.t.Helper()
	run, err := s.get(name)
	s.must(err)
	return run
}

// reason returns the reason of a run's Succeeded condition, and whether the run has completed.
func reason(run crds.TaskRun) (string, bool) {
	for _, c := range run.Status.Conditions {
		if c.Type == "Succeeded" {
			return c.Reason, c.Status != corev1.ConditionUnknown
		}
	}
	return "", false
}

// until waits for a TaskRun to satisfy a condition. It fails if the run completes without doing so.
func (s *testEnv) until(name, what string, is func(crds.TaskRun) bool) crds.TaskRun {
	s.t.Helper()
	var last crds.TaskRun
	var failure error
	end := time.Now().Add(waitLimit)
	for {
		run, err := s.get(name)
		if failure = err; err == nil {
			if last = run; is(run) {
				return run
			}
			if why, over := reason(run); over {
				s.fatalf("waiting for run %s to be %s, but it completed with %s: %+v", name, what, why, run.Status.Conditions)
			}
		}
		if time.Now().After(end) {
			s.fatalf("timed out after %v waiting for run %s to be %s: %v, %+v", waitLimit, name, what, failure, last.Status.Conditions)
		}
		if s.sleep(time.Second / 4); s.ctx.Err() != nil {
			s.fatalf("interrupted, waiting for run %s to be %s", name, what)
		}
	}
}

func (s *testEnv) ends(name, with string) {
	s.t.Helper()
	s.until(name, with, func(run crds.TaskRun) bool {
		why, over := reason(run)
		return over && why == with
	})
}

func (s *testEnv) succeeds(name string) { s.t.Helper(); s.ends(name, "Succeeded") }

// awaitRunning waits until the TaskRun's status shows that its first step is running.
func (s *testEnv) awaitRunning(name string) crds.TaskRun {
	s.t.Helper()
	return s.until(name, "running its step", func(run crds.TaskRun) bool {
		return len(run.Status.Steps) > 0 && run.Status.Steps[0].Running != nil
	})
}

func (s *testEnv) patch(name, patch string) error {
	return s.cluster.tekton.Patch(types.MergePatchType).Namespace(s.ns).Resource(crds.ResourceTaskRuns).Name(name).Body([]byte(patch)).Do(s.ctx).Error()
}

func (s *testEnv) deleteRun(name string) {
	s.t.Helper()
	s.must(s.cluster.tekton.Delete().Namespace(s.ns).Resource(crds.ResourceTaskRuns).Name(name).Do(s.ctx).Error())
}

func (s *testEnv) deletePod(run string) {
	s.t.Helper()
	now := int64(0)
	err := s.cluster.core.Pods(s.ns).Delete(s.ctx, run+"-pod", metav1.DeleteOptions{GracePeriodSeconds: &now})
	if !apierrors.IsNotFound(err) {
		s.must(err)
	}
}

// awaitPodDeleted waits until the pod no longer exists.
func (s *testEnv) awaitPodDeleted(pod string) {
	s.t.Helper()
	s.eventually("pod "+pod+" to be gone", func() bool {
		_, err := s.cluster.core.Pods(s.ns).Get(s.ctx, pod, metav1.GetOptions{})
		return apierrors.IsNotFound(err)
	})
}

// annotate patches a TaskRun's annotations 20 times per second until stop is closed.
func (s *testEnv) annotate(run string, stop <-chan struct{}) {
	tick := time.NewTicker(50 * time.Millisecond)
	defer tick.Stop()
	for n := 0; ; n++ {
		select {
		case <-stop:
			return
		case <-tick.C:
			s.patch(run, fmt.Sprintf(`{"metadata":{"annotations":{"n":"%d"}}}`, n)) //nolint:errcheck // a failed patch is retried 50 ms later
		}
	}
}

// plan activates faults. The returned function deactivates them, and fails the scenario if any was never injected.
func (s *testEnv) plan(faults ...faultproxy.Fault) (endFaults func()) {
	end := s.proxy.Plan(faults...)
	return func() {
		s.t.Helper()
		for i, hits := range end() {
			if hits == 0 {
				s.fatalf("the fault was never injected: %s", faults[i].On)
			}
		}
	}
}

// awaitFault waits until the proxy has injected the named fault.
func (s *testEnv) awaitFault(fault string) {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.ctx, waitLimit)
	defer cancel()
	err := s.proxy.Await(ctx, func(all []faultproxy.Exchange) bool {
		return slices.ContainsFunc(all, func(x faultproxy.Exchange) bool { return strings.Contains(x.Fault, fault) })
	})
	if err != nil {
		s.fatalf("timed out waiting for the fault to be injected: %s", fault)
	}
}

// awaitRequest waits for a matching request that was sent after the given time and got HTTP 200.
func (s *testEnv) awaitRequest(from time.Time, within time.Duration, on faultproxy.Selector) {
	s.t.Helper()
	ctx, cancel := context.WithTimeout(s.ctx, time.Until(from.Add(within)))
	defer cancel()
	err := s.proxy.Await(ctx, func(all []faultproxy.Exchange) bool {
		return slices.ContainsFunc(all, func(x faultproxy.Exchange) bool { return x.Sent.After(from) && on.Matches(x.Request) && x.Code == 200 })
	})
	if err != nil {
		s.fatalf("no request %s succeeded within %v", on, within)
	}
}

// awaitExit waits for a controller process to exit, and returns it.
func (s *testEnv) awaitExit(r *replica, l *process) *process {
	s.t.Helper()
	s.eventually("a process of replica "+r.name+" to end", l.over)
	return l
}

// kill sends SIGKILL to the first controller replica.
func (s *testEnv) kill() { s.signal(syscall.SIGKILL) }
