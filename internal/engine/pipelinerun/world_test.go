package pipelinerun

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/yaml"

	"millrace/crds"
	"millrace/internal/base/collect"
	"millrace/internal/engine/pipelinerun/check"
	"millrace/internal/engine/pipelinerun/dag"
	"millrace/internal/engine/pipelinerun/planner"
	"millrace/internal/engine/pipelinerun/runinfo"
	"millrace/internal/engine/resolution"
)

// A world holds one PipelineRun and its related objects in memory, and applies the planner's actions to them directly.
// It serves the tests of the planner alone. Tests of the whole reconciler are transcripts, or use a harness.
type world struct {
	t      testing.TB
	config Config
	start  time.Time
	now    time.Time

	run       *crds.PipelineRun
	pipeline  *crds.Pipeline
	request   *crds.ResolutionRequest
	tasks     map[string]*crds.TaskSpec
	children  []dag.Child
	results   map[string][]crds.TaskRunResult
	deleted   map[string]bool
	taskRuns  map[string]*crds.TaskRun
	customs   map[string]*crds.CustomRun
	pipelines map[string]*crds.PipelineRun
	created   []string // names of the created children, in order
	statuses  int      // number of status writes
	cancelled map[string]string
}

func newWorld(tb testing.TB, run *crds.PipelineRun) *world {
	tb.Helper()
	if run.Namespace == "" {
		run.Namespace = "default"
	}
	if run.UID == "" {
		run.UID = types.UID("uid-of-" + run.Name)
	}
	start := time.Date(2026, 1, 1, 0, 0, 0, 0, time.UTC)
	run.CreationTimestamp = metav1.NewTime(start)
	return &world{
		t: tb, start: start, now: start, run: run,
		tasks: map[string]*crds.TaskSpec{}, results: map[string][]crds.TaskRunResult{}, deleted: map[string]bool{},
		taskRuns: map[string]*crds.TaskRun{}, customs: map[string]*crds.CustomRun{}, pipelines: map[string]*crds.PipelineRun{},
		cancelled: map[string]string{},
	}
}

// observe builds the planner's input from the stored objects alone, as a freshly started controller would.
func (w *world) observe() planner.Observation {
	o := planner.Observation{
		Run: clone(w.run), Confirmed: true, Children: pointers(w.children),
		Gone: map[string]bool{}, Results: map[string][]crds.TaskRunResult{}, Rejected: planner.Rejections{},
		Definitions: check.Definitions{Tasks: map[string]check.LocalTask{}, Pipelines: map[types.NamespacedName]error{}, Remote: map[string]check.Remote{}},
	}
	ref := runinfo.PipelineRef(w.run)
	if ref == nil || w.run.Status.PipelineSpec != nil {
		return o
	}
	find := func(context.Context, types.NamespacedName) (_ *crds.Pipeline, none, err error) {
		if w.pipeline == nil {
			none = fmt.Errorf("pipelines.tekton.dev %q not found", ref.Name)
		}
		return w.pipeline, none, nil
	}
	scope := &resolution.Scope{
		Run: w.run, Owner: runinfo.OwnerReference(w.run), External: w.config.Resolver, Now: w.now,
		GetRequest: func(context.Context, types.NamespacedName) (*crds.ResolutionRequest, error) {
			if w.request == nil {
				return &crds.ResolutionRequest{}, nil // the run does not own this request, so it plans to create one
			}
			return w.request, nil
		},
	}
	var err error
	if ref.Resolver == "" {
		o.Pipeline, o.Lookup.Err, err = find(context.Background(), types.NamespacedName{})
	} else {
		o.Pipeline, o.Lookup, err = resolution.Lookup(context.Background(), scope, crds.KindPipeline, ref.ResolverRef, find)
		o.Lookup.Pinned = o.Lookup.Document != nil // a world stores no pins; the transcripts in testdata/resolvers test them
	}
	mustSucceed(err)
	return o
}

// answer fetches the objects that the plan p asks for and adds them to the planner's input o.
func (w *world) answer(o *planner.Observation, p planner.Plan) {
	for _, name := range p.Tasks {
		o.Definitions.Tasks[name] = check.LocalTask{Spec: w.tasks[name]}
		if w.tasks[name] == nil {
			o.Definitions.Tasks[name] = check.LocalTask{Err: fmt.Errorf("tasks.tekton.dev %q not found", name)}
		}
	}
	for _, r := range p.Remote {
		o.Definitions.Remote[r.Task] = check.Remote{}
	}
	for _, key := range p.Pipelines {
		o.Definitions.Pipelines[key] = nil
	}
	for _, name := range p.Results {
		o.Results[name] = w.results[name]
	}
	for _, name := range p.Missing {
		o.Gone[name] = w.deleted[name]
	}
	if _, ok := p.Lookup.(planner.ReadFinishTimes); ok { // a world has no steps
		o.Finished = map[dag.ChildID]time.Time{}
		for _, c := range o.Children {
			o.Finished[c.ID()] = time.Time{}
		}
	}
	if len(p.Kinds) > 0 {
		o.ChildrenListed, o.AllChildrenKnown = true, true // o.Children already holds every child
	}
}

// reconcile calls the planner and applies its actions until it needs no more lookups. Each call is made twice, to check for determinism.
func (w *world) reconcile() []planner.Plan {
	w.t.Helper()
	o := w.observe()
	var plans []planner.Plan
	for range 20 {
		before := text(o)
		p := plan(o, w.now, w.config)
		again := plan(o, w.now, w.config)
		if a, b := text(p), text(again); a != b {
			w.t.Errorf("the planner is not deterministic:\n%s", cmp.Diff(a, b))
		}
		if after := text(o); before != after {
			w.t.Errorf("plan has changed its arguments:\n%s", cmp.Diff(before, after))
		}
		plans = append(plans, p)
		w.act(&o, p)
		if !planner.HasLookups(p) {
			return plans
		}
		w.answer(&o, p)
	}
	w.t.Fatalf("planning did not finish; the last plan is\n%s", plans[len(plans)-1])
	return nil
}

func (w *world) act(o *planner.Observation, p planner.Plan) {
	for _, action := range p.Actions {
		w.do(o, action)
	}
}

func (w *world) do(o *planner.Observation, action planner.Action) {
	switch a := action.(type) {
	case planner.PatchMetadata:
		w.run.Labels, w.run.Annotations = collect.Merged(w.run.Labels, a.Labels), collect.Merged(w.run.Annotations, a.Annotations)
		o.Run = clone(w.run)
	case planner.PatchStatus:
		w.statuses++
		w.run.Status = *clone(&a.Status)
		o.Run = clone(w.run)
	case planner.CreateRequest:
		w.request = clone(a.Request)
		w.request.CreationTimestamp = metav1.NewTime(w.now)
	case planner.CreateTaskRun:
		w.create(o, crds.KindTaskRun, a.Run.ObjectMeta, func() { w.taskRuns[a.Run.Name] = clone(a.Run) })
	case planner.CreateCustomRun:
		w.create(o, crds.KindCustomRun, a.Run.ObjectMeta, func() { w.customs[a.Run.Name] = clone(a.Run) })
	case planner.CreatePipelineRun:
		w.create(o, crds.KindPipelineRun, a.Run.ObjectMeta, func() { w.pipelines[a.Run.Name] = clone(a.Run) })
	case planner.CancelChild:
		c := w.child(a.Name)
		if c == nil || c.UID != a.UID || c.Kind != a.Kind {
			w.t.Errorf("%s: there is no such child", a)
			return
		}
		c.SpecStatus = a.As
		c.Cancelled, c.TimedOut = a.As == "" || a.As == crds.PipelineRunSpecStatusCancelled, crds.CancelledByTimeout(a.Message)
		w.cancelled[a.Name] = a.Message
	}
}

func (w *world) create(o *planner.Observation, kind string, meta metav1.ObjectMeta, keep func()) {
	if w.child(meta.Name) != nil {
		w.t.Errorf("%s %s is created a second time", kind, meta.Name)
		return
	}
	if len(meta.Name) > 63 || !metav1.IsControlledBy(&meta, w.run) {
		w.t.Errorf("%s %s: its name or its owner is wrong", kind, meta.Name)
	}
	keep()
	w.created = append(w.created, meta.Name)
	w.children = append(w.children, dag.Child{
		Kind: kind, Name: meta.Name, UID: types.UID(fmt.Sprintf("uid-%d", len(w.created))), PipelineTask: meta.Labels[crds.LabelPipelineTask],
	})
	o.Children = append(o.Children, pointers(w.children[len(w.children)-1:])...)
}

// pointers returns pointers to copies of the children.
func pointers(children []dag.Child) []*dag.Child {
	all := make([]*dag.Child, len(children))
	for i, c := range slices.Clone(children) {
		all[i] = &c
	}
	return all
}

func (w *world) child(name string) *dag.Child {
	i := slices.IndexFunc(w.children, func(c dag.Child) bool { return c.Name == name })
	if i < 0 {
		return nil
	}
	return &w.children[i]
}

// end completes a child with the given reason and results.
func (w *world) end(name, reason string, results ...crds.TaskRunResult) {
	w.t.Helper()
	c := w.child(name)
	if c == nil {
		w.t.Fatalf("there is no child %q to end; there are %v", name, w.created)
	}
	c.Status, c.Reason = corev1.ConditionFalse, reason
	if reason == "Succeeded" {
		c.Status = corev1.ConditionTrue
	}
	w.results[name] = results
}

func (w *world) deleteChild(name string) {
	w.children = slices.DeleteFunc(w.children, func(c dag.Child) bool { return c.Name == name })
	w.deleted[name] = true
}

func clone[T any](value *T) *T {
	out := new(T)
	mustSucceed(json.Unmarshal([]byte(text(value)), out))
	return out
}

func values(children []*dag.Child) (all []dag.Child) {
	for _, c := range children {
		all = append(all, *c)
	}
	return all
}

// text serializes a value for comparison.
func text(value any) string {
	switch v := value.(type) {
	case planner.Plan:
		var out strings.Builder
		out.WriteString(v.String())
		for _, action := range v.Actions {
			out.WriteString("\n" + text(action))
		}
		return out.String()
	case planner.Observation:
		return text(v.Run) + text(v.Pipeline) + fmt.Sprint(values(v.Children), v.Results, slices.Sorted(maps.Keys(v.Definitions.Tasks)))
	}
	return string(must(json.Marshal(value)))
}

func parse(tb testing.TB, text string) *crds.PipelineRun {
	tb.Helper()
	run := &crds.PipelineRun{}
	if err := yaml.UnmarshalStrict([]byte(text), run); err != nil {
		tb.Fatal(err)
	}
	return run
}

func mustSucceed(err error) {
	if err != nil {
		panic(err)
	}
}

func must[T any](value T, err error) T {
	mustSucceed(err)
	return value
}
