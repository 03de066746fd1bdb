package concurrency

import (
	"bytes"
	"encoding/json"
	"io"
	"net/http"
	"path"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/rest/fake"

	"millrace/crds"
	"millrace/fifo"
	"millrace/indexer"
	"millrace/internal/base/collect"
	"millrace/internal/engine/variables"
	"millrace/wire"
)

// A fixture wires Groups to real TaskRun and pod caches and a fake API server.
type fixture struct {
	Groups
	t                   *testing.T
	cache               *indexer.Indexer
	podCache            *indexer.Indexer
	podHandler          func(indexer.Change)
	listedPods          []*corev1.Pod
	afterPodList        func()
	beforeRequest       func() error
	handler             func(indexer.Change)
	version             int
	runs                map[string]*crds.TaskRun
	listed              []*crds.TaskRun
	enqueued, cancelled []string
	queued              func() int
	waits               []time.Duration
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func withFixture(t *testing.T, test func(*fixture)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		r := &fixture{t: t, cache: indexer.New(crds.ResourceTaskRuns), runs: map[string]*crds.TaskRun{}}
		api := &fake.RESTClient{NegotiatedSerializer: scheme.Codecs, Client: fake.CreateHTTPClient(func(request *http.Request) (*http.Response, error) {
			if r.beforeRequest != nil {
				if err := r.beforeRequest(); err != nil {
					return nil, err
				}
			}
			if request.Method == http.MethodPatch {
				r.cancelled = append(r.cancelled, path.Base(request.URL.Path))
			}
			var items any = r.listed
			if strings.HasSuffix(request.URL.Query().Get("labelSelector"), ","+crds.LabelEngine) {
				items = slices.DeleteFunc(slices.Clone(r.listed), func(run *crds.TaskRun) bool { return run.Labels[crds.LabelEngine] == "" })
			}
			if path.Base(request.URL.Path) == "pods" {
				items = r.listedPods
				if r.afterPodList != nil {
					r.afterPodList()
				}
			}
			return &http.Response{StatusCode: http.StatusOK, Body: io.NopCloser(bytes.NewReader(must(json.Marshal(map[string]any{"items": items}))))}, nil
		})}
		r.handler = r.Watch(r.cache, api, func(key types.NamespacedName) { r.enqueued = append(r.enqueued, key.Name) },
			func(_ string, queued func() int) func(time.Duration) {
				r.queued = queued
				return func(d time.Duration) { r.waits = append(r.waits, d) }
			})
		r.podCache = indexer.New("pods")
		r.podHandler = r.WatchPods(r.podCache, api, "tekton.dev/taskRun")
		test(r)
	})
}

func (r *fixture) store(run *crds.TaskRun) {
	r.version++
	run.ResourceVersion, r.runs[run.Name] = strconv.Itoa(r.version), run
	o := must(wire.NewScanner(r.runKinds[0].statusField, r.runKinds[0].reasonField).Scan(wire.JSON, must(json.Marshal(run)))).Own()
	for _, change := range r.cache.Apply(fifo.Entry{Key: o.Key(), Deltas: []fifo.Delta{{Type: fifo.Updated, Object: o, UID: o.UID()}}}) {
		r.handler(change)
	}
}

// create creates one run in group "g" for each letter of names, all with the same creationTimestamp.
func (r *fixture) create(names, limit, policy string) {
	for name := range strings.SplitSeq(names, "") {
		run := &crds.TaskRun{}
		run.Namespace, run.Name, run.UID = "ns", name, types.UID(name)
		run.CreationTimestamp.Time = time.Now()
		run.Annotations = map[string]string{crds.AnnotationConcurrencyGroup: "g",
			crds.AnnotationConcurrencyLimit: limit, crds.AnnotationConcurrencyPolicy: policy}
		r.store(run)
	}
}

// createIn creates a run in the given concurrency group, or in no group if group is empty.
func (r *fixture) createIn(group, name string) {
	run := &crds.TaskRun{}
	run.Namespace, run.Name, run.UID = "ns", name, types.UID(name)
	run.CreationTimestamp.Time = time.Now()
	if group != "" {
		run.Annotations = map[string]string{crds.AnnotationConcurrencyGroup: group}
	}
	r.store(run)
}

// task creates a child run of parent, and gives the child its own concurrency group.
func (r *fixture) task(parent, name, group, policy string) {
	r.child(parent, name)
	run := r.runs[name]
	run.CreationTimestamp.Time = time.Now()
	run.Annotations[crds.AnnotationConcurrencyGroup], run.Annotations[crds.AnnotationConcurrencyPolicy] = group, policy
	r.store(run)
}

// admit calls Join and Admit for each one-letter run name, and checks that exactly the runs in want may start.
func (r *fixture) admit(names, want string) {
	r.t.Helper()
	var got []string
	for name := range strings.SplitSeq(names, "") {
		run := r.runs[name]
		if labels, annotations, _ := Join(crds.KindTaskRun, run, r.Arrival(run, run.Status.Annotations), variables.New, time.Now()); labels != nil {
			run.Labels, run.Annotations = collect.Merged(run.Labels, labels), collect.Merged(run.Annotations, annotations)
			r.store(run)
		}
		if wait := must(r.Admit(r.t.Context(), run)); wait == nil {
			got = append(got, name)
		} else if wait.Message != "" {
			run.Status.Conditions = crds.Conditions{{Type: crds.ConditionSucceeded, Status: corev1.ConditionUnknown,
				Reason: crds.ReasonQueued, Message: wait.Message}}
			r.store(run)
		}
	}
	if strings.Join(got, "") != want {
		r.t.Fatalf("of %q, admitted %v, want %q", names, got, want)
	}
}

func (r *fixture) set(name string, status corev1.ConditionStatus, reason string) {
	r.runs[name].Status.Conditions = crds.Conditions{{Type: crds.ConditionSucceeded, Status: status, Reason: reason}}
	r.store(r.runs[name])
}

func TestOldestRunIsAdmittedFirstInAnyReconcileOrder(t *testing.T) {
	withFixture(t, func(r *fixture) {
		r.create("dcba", "2", crds.ConcurrencyQueue)
		r.admit("abcd", "d")
		r.admit("abc", "c")
		time.Sleep(time.Minute)
		r.enqueued = nil
		r.set("d", corev1.ConditionTrue, "Succeeded")
		if !slices.Equal(r.enqueued, []string{"d", "b"}) || r.queued() != 2 {
			r.t.Errorf("enqueued %v, queue length %d", r.enqueued, r.queued())
		}
		r.admit("ab", "b")
		if !slices.Equal(r.waits, []time.Duration{0, 0, time.Minute}) {
			r.t.Errorf("the runs waited %v, want 0s, 0s and 1m", r.waits)
		}
	})
}

func (r *fixture) wantMessage(name, want string) {
	r.t.Helper()
	if got := r.runs[name].Succeeded().Message; !strings.Contains(got, want) {
		r.t.Errorf("message of %s:\n got %s\nwant %s", name, got, want)
	}
}

func TestQueuedRunMessageNamesTheRunThatBlocksIt(t *testing.T) {
	withFixture(t, func(r *fixture) {
		r.create("abcd", "1", crds.ConcurrencyQueue)
		r.admit("abcd", "a")
		r.wantMessage("b", `Waiting for a slot in concurrency group "g" (limit 1), held by TaskRun "a"; `)
		r.wantMessage("d", `held by TaskRun "a" when this run was queued; `)

		r.pod("a")
		r.set("a", corev1.ConditionFalse, "TaskRunCancelled")
		r.admit("b", "")
		r.wantMessage("b", `held by the remaining pods of TaskRun "a"; `)

		r.runs["a"].Labels = nil
		r.store(r.runs["a"])
		r.admit("bcd", "b")
		r.wantMessage("c", `held by TaskRun "b"; `)
		r.wantMessage("d", `held by TaskRun "a" when this run was queued; `) // runs further back in the queue keep their message, which saves status writes
	})
}

func TestTasksOfOnePipelineRunDoNotCancelEachOther(t *testing.T) {
	withFixture(t, func(r *fixture) {
		r.createIn("", "old")
		r.createIn("", "new")
		r.child("new", "nested")
		for _, task := range [][2]string{{"old", "a"}, {"new", "b"}, {"new", "c"}, {"nested", "d"}} {
			r.task(task[0], task[1], "g", crds.ConcurrencyCancel)
		}
		r.admit("abcd", "a")
		if cancelled := slices.Compact(r.cancelled); !slices.Equal(cancelled, []string{"a"}) {
			r.t.Errorf("cancelled %v, want only the other run's task a", cancelled)
		}
		for _, next := range []string{"ab", "bc", "cd"} {
			r.set(next[:1], corev1.ConditionTrue, "Succeeded")
			r.admit(next[1:], next[1:])
		}
	})
}

func TestLowestConcurrencyLimitInAGroupApplies(t *testing.T) {
	withFixture(t, func(r *fixture) {
		r.create("a", "1", crds.ConcurrencyQueue)
		r.create("bc", "5", crds.ConcurrencyQueue)
		r.admit("abc", "a")
		r.runs["a"].Spec.Status = "TaskRunPending" // a run that becomes pending before it starts releases its slot
		r.store(r.runs["a"])
		r.admit("bc", "bc")
	})
}

func TestCancelInProgressCancelsTheOldestRunsOverTheConcurrencyLimit(t *testing.T) {
	withFixture(t, func(r *fixture) {
		r.create("zabc", "2", crds.ConcurrencyCancel)
		r.runs["z"].CreationTimestamp.Time = time.Now().Add(-time.Minute)
		r.set("z", corev1.ConditionUnknown, "ResolvingTaskRef")
		r.admit("abcz", "")
		if !slices.Equal(r.cancelled, []string{"a", "z"}) {
			r.t.Errorf("cancelled %v", r.cancelled)
		}
	})
}

func TestNoQueuedRunStartsWhileTheRunCacheIsStale(t *testing.T) {
	withFixture(t, func(r *fixture) {
		r.create("a", "1", crds.ConcurrencyQueue)
		r.listed = []*crds.TaskRun{{}}
		r.listed[0].Name, r.listed[0].ResourceVersion = "uncached", "99"
		r.admit("a", "")
		r.listed = nil
		r.admit("a", "a")
	})
}

func FuzzJoin(f *testing.F) {
	vars := variables.New()
	vars.SetParams(map[string]crds.ParamValue{"p": crds.NewString("$(x)"), "empty": crds.NewString(""), "list": crds.NewArray("a")})
	known := map[string]string{"a/b c": "a/b c", "a-$(params.p)\n": "a-$(x)", "$(params.empty)": "",
		"$(params.none)": "", "$(params.list[*])": "", "$(params.p": ""}
	for group := range known {
		f.Add(group)
	}
	f.Fuzz(func(t *testing.T, group string) {
		run := &crds.TaskRun{}
		run.Annotations = map[string]string{crds.AnnotationConcurrencyGroup: strings.ToValidUTF8(group, "")} // strings decoded from JSON are always valid UTF-8
		vars.Budget = variables.NewBudget()
		var err error
		run.Labels, run.Annotations, err = Join(crds.KindTaskRun, run, "", func() variables.Set { return vars }, time.Unix(0, 0))
		got, joined := membershipOf(run)
		if want, ok := known[group]; ok && got.Group != want || joined != (err == nil) {
			t.Errorf("%q: group %q, error %v", group, got.Group, err)
		}
		if run.UID = "copy"; Joined(run) {
			t.Error("a copy of the run has its ticket")
		}
	})
}

func TestCopiedRunDropsTheOriginalsCancellationMessage(t *testing.T) {
	for parent, cleared := range map[string]bool{"": true, "CronJob": true, crds.KindPipelineRun: false} {
		run := &metav1.ObjectMeta{Annotations: map[string]string{crds.AnnotationConcurrencyGroup: "g", crds.AnnotationStatusMessage: "why"}}
		if parent != "" {
			run.OwnerReferences = []metav1.OwnerReference{{Kind: parent, Controller: new(true)}}
		}
		_, annotations, err := Join(crds.KindPipelineRun, run, "", variables.New, time.Now())
		if got := collect.Merged(run.Annotations, annotations)[crds.AnnotationStatusMessage]; err != nil || (got == "") != cleared {
			t.Errorf("owner %q: message %q, error %v", parent, got, err)
		}
	}
}
